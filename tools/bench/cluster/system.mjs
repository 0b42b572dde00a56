// The measured system: one shard of two stores, coordinator and replicator, ZooKeeper, and two Redis servers. Another store
// is alone, behind a bare proxy. With --earlier, a second cluster runs the programs of that checkout.
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { probe } from '../store/load/http-client.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { startBackpack } from '../store/servers/backpack.mjs'
import { freePort, startServer, waitUntilReady } from '../store/servers/child.mjs'
import { startBase, startCoordinator, storedCount, untilStored } from './daemons.mjs'

export const shardId = '1'
const readyMs = 30_000
const proxyPath = fileURLToPath(new URL('undici-proxy.mjs', import.meta.url))

/**
 * Calls `use` with the servers `ours`, `direct`, `proxy` and perhaps `earlier`. Then it ends them and removes their data. `pids` of
 * a server are all processes that work for its requests, and `stores` are those that get its uploads.
 */
export async function withSystem({ work, earlier }, use) {
  const folder = join(work, 'system')
  const started = []
  const startCluster = async (label, checkout) => {
    const base = await startBase({ work: join(folder, label), shards: { [shardId]: [1, 2] }, checkout })
    started.push(base)
    const coordinator = await startCoordinator(base.zookeeper, { checkout })
    started.push(coordinator)
    const pids = [...coordinator.pids, ...base.pids]
    return { label, port: coordinator.port, pids, stores: base.stores, prefix: `${shardId}:` }
  }
  try {
    const ours = await startCluster('ours')
    // Not one of the cluster: the replicator would copy what it gets, while the cluster is measured.
    const store = await startBackpack({ data: join(folder, 'direct') })
    started.push(store)
    const proxy = await startProxy(store)
    started.push(proxy)
    return await use({
      ours,
      ...(earlier === undefined ? {} : { earlier: await startCluster('earlier', earlier) }),
      direct: { ...store, stores: [store] },
      proxy: { ...proxy, pids: [...proxy.pids, ...store.pids], stores: [store] },
    })
  } finally {
    for (const part of started.reverse()) await part.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Measures the servers in turn, after a round that warms them. Returns the runs of each under its key. */
export async function measureEach(servers, runs, measure) {
  const measured = await interleave({
    contenders: Object.keys(servers).map((key) => ({ key })),
    rounds: runs + 1,
    measure: ({ key }, round) => measure(servers[key], round),
  })
  return Object.fromEntries([...measured].map(([key, all]) => [key, all.slice(1)]))
}

/** Returns a function that waits until each store of a server has got so many more photos than now. */
export async function watchCopies({ stores }) {
  const before = await Promise.all(stores.map(({ port }) => storedCount(port)))
  return (photos) => Promise.all(stores.map(({ port }, at) => untilStored(port, before[at] + photos)))
}

async function startProxy({ port: storePort }) {
  const port = await freePort()
  const server = startServer(process.execPath, [proxyPath, String(port), String(storePort)])
  await waitUntilReady(server, async () => (await probe(port, '-/live')).status === 200, {
    timeoutMs: readyMs,
    what: 'proxy',
  })
  return { port, pids: [server.pid], label: 'bare undici proxy', prefix: '', stop: () => server.stop() }
}
