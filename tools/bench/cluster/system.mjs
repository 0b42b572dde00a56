// The measured system: one shard of two stores, coordinator and replicator, ZooKeeper, and two Redis servers. Another store
// is alone, behind a bare proxy. With --earlier, a second cluster runs the programs of that checkout.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { workspaceRoot } from '../../setup/commands.mjs'
import { startBackpack } from '../store/servers/backpack.mjs'
import { freePort, startServer, untilListening } from '../store/servers/child.mjs'
import { startBase, storedCount, untilStored } from './daemons.mjs'
/** @import { Context, Endpoint, Scope } from '../types.js' */

export const shardId = '1'
const proxyPath = fileURLToPath(new URL('undici-proxy.mjs', import.meta.url))

/**
 * @param {Context} context @param {Scope} scope
 * @returns {Promise<{ ours: Endpoint, earlier?: Endpoint, direct: Endpoint, proxy: Endpoint }>}
 */
export async function startSystem({ work, earlier }, scope) {
  const folder = scope.directory(join(work, 'system'))
  const startCluster = async (/** @type {string} */ label, checkout = workspaceRoot) => {
    const base = await startBase(
      { work: join(folder, label), shards: { [shardId]: [1, 2] }, checkout },
      scope,
    )
    const { port, pids } = await base.startCoordinator()
    return { label, port, pids: [...pids, ...base.pids], stores: base.stores, prefix: `${shardId}:` }
  }
  const ours = await startCluster('ours')
  // Not one of the cluster: the replicator would copy what it gets, while the cluster is measured.
  const store = await scope.use(startBackpack({ data: join(folder, 'direct') }))
  const port = await freePort()
  const child = startServer(process.execPath, [proxyPath, String(port), String(store.port)])
  const proxy = await scope.use(untilListening(child, { port, label: 'bare undici proxy', path: '-/live' }))
  return {
    ours,
    ...(earlier !== undefined && { earlier: await startCluster('earlier', earlier) }),
    direct: { ...store, stores: [store] },
    proxy: { ...proxy, pids: [...proxy.pids, ...store.pids], stores: [store], prefix: '' },
  }
}

/** Returns a function that waits until each store has got so many more photos than now. @param {Endpoint} server */
export async function watchCopies({ stores }) {
  const before = await Promise.all(stores.map(async ({ port }) => ({ port, count: await storedCount(port) })))
  return (/** @type {number} */ photos) =>
    Promise.all(before.map(({ port, count }) => untilStored(port, count + photos)))
}
