// The daemons of a measured cluster: ZooKeeper, two Redis servers, stores in shards, a replicator and a coordinator. Each has its
// own process and is started as a user starts it.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { setTimeout as delay } from 'node:timers/promises'
import { RedisProcess, ZooKeeperEnsemble } from '../../../test-cluster/dist/index.js'
import { probe } from '../store/load/http-client.mjs'
import { startBackpack } from '../store/servers/backpack.mjs'
import { freePort, runProgram, startServer, waitUntilReady } from '../store/servers/child.mjs'

const root = '/bench'
const readyMs = 30_000
const commandMs = 30_000
const drainMs = 120_000
const storedMs = 300_000
const pollMs = 50
const workspace = fileURLToPath(new URL('../../../', import.meta.url))

/**
 * Starts everything but the coordinator, and describes it in ZooKeeper. The shards are writable.
 * @param {{ work: string, shards: Readonly<Record<string, readonly number[]>>, durability?: 'sync' | 'os',
 *   withReplicator?: boolean, checkout?: string }} settings
 *   `shards`: the stores of each one, counted from 1. `durability`: of every store. `checkout`: whose programs run, by default
 *   those of this one.
 */
export async function startBase({ work, shards, durability = 'sync', withReplicator = true, checkout }) {
  const stops = []
  const zookeeper = await ZooKeeperEnsemble.start()
  stops.push(() => zookeeper.close())
  const redises = [await RedisProcess.start(), await RedisProcess.start()]
  stops.push(...redises.map((redis) => () => redis.close()))
  const stores = []
  for (const id of Object.values(shards).flat().sort())
    stores.push(await startBackpack({ data: join(work, `store-${id}`), durability, root: checkout }))
  stops.push(...stores.map((store) => () => store.stop()))
  await describeCluster(zookeeper, { redises, stores, shards, checkout })
  const pids = [...zookeeper.ids.map((id) => zookeeper.pidOf(id)), ...redises.map(({ pid }) => pid)]
  if (withReplicator) {
    const replicator = await startReplicator(zookeeper, [], checkout)
    pids.push(replicator.pid)
    stops.push(() => replicator.stop())
  }
  return {
    zookeeper,
    stores,
    pids: [...pids, ...stores.flatMap((store) => store.pids)],
    async stop() {
      for (const stop of stops.reverse()) await stop()
    },
  }
}

async function describeCluster(zookeeper, { redises, stores, shards, checkout }) {
  const command = (name, ...args) => {
    const bin = binOf('packages/coordinator', `backpack-coordinator-${name}`, checkout)
    const whole = [bin, zookeeper.connectString, root, ...args]
    return runProgram(process.execPath, whole, { timeoutMs: commandMs })
  }
  await command('init', 'bench-queue', redises.map(({ address }) => address).join(','))
  for (const [index, { port }] of stores.entries())
    await command('add-server', String(index + 1), `http://127.0.0.1:${port}`)
  for (const [shardId, nodes] of Object.entries(shards)) {
    await command('add-shard', shardId, nodes.join(','), '100gb')
    await command('enable-shard', shardId)
  }
}

/** Runs `backpack-cluster …` on the cluster of `zookeeper`. */
export async function administer(zookeeper, ...args) {
  const where = ['--zookeeper', zookeeper.connectString, '--root', root]
  const whole = [binOf('packages/coordinator', 'backpack-cluster'), ...args, ...where]
  return runProgram(process.execPath, whole, { timeoutMs: commandMs })
}

/** @param {{ args?: readonly string[], checkout?: string }} [settings] `args` follow the four of 2013 */
export async function startCoordinator(zookeeper, { args = [], checkout } = {}) {
  const port = await freePort()
  const bin = binOf('packages/coordinator', 'backpack-coordinator', checkout)
  const whole = [bin, zookeeper.connectString, root, '127.0.0.1', String(port), ...args]
  const server = startServer(process.execPath, whole)
  await waitUntilReady(server, async () => (await probe(port, '-/ready')).status === 200, {
    timeoutMs: readyMs,
    what: 'coordinator',
  })
  return { port, pids: [server.pid], label: 'coordinator', stop: () => server.stop() }
}

/** @param {readonly string[]} [options] of its command line */
export async function startReplicator(zookeeper, options = [], checkout = workspace) {
  const bin = binOf('packages/replicator', 'backpack-replicator', checkout)
  const server = startServer(process.execPath, [bin, zookeeper.connectString, root, ...options])
  await waitUntilReady(server, async () => server.output().includes('Replicator started!'), {
    timeoutMs: readyMs,
    what: 'replicator',
  })
  return server
}

/** What a coordinator reports of the queue. */
async function queueFigures(port) {
  const { body } = await probe(port, '-/cluster')
  return JSON.parse(body.toString()).queue.figures
}

/** Waits until all copies are made. Returns how long that took, in ms. */
export async function untilDrained(port) {
  const startedMs = performance.now()
  while ((await queueFigures(port)).total > 0) {
    if (performance.now() - startedMs > drainMs) throw new Error('the queue did not drain')
    await delay(pollMs)
  }
  return performance.now() - startedMs
}

/** How many photos a store has taken since its start. */
export async function storedCount(port) {
  const { body } = await probe(port, '-/stats')
  return JSON.parse(body.toString()).puts.count
}

export async function untilStored(port, count) {
  const endsMs = performance.now() + storedMs
  while ((await storedCount(port)) < count) {
    if (performance.now() > endsMs) throw new Error(`the node did not get ${count} photos in time`)
    await delay(pollMs)
  }
}

function binOf(folder, bin, checkout = workspace) {
  return join(checkout, folder, 'bin', `${bin}.cjs`)
}
