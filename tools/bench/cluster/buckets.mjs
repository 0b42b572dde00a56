// What a bucket of 1, 8 and 64 shards costs. So many daemons would not fit on one machine, so the coordinator and a store for each shard
// run in this process, and talk over sockets.
import {
  addBucket,
  addServer,
  addShard,
  Coordinator,
  FileTree,
  initCluster,
  LocalQueue,
} from '@backpack/coordinator'
import { startDaemon, Store } from '@backpack/store'
import { join } from 'node:path'
import { finished } from 'node:stream/promises'
import { pino } from 'pino'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { single } from '../store/report/row.mjs'
import { inParallel, range, required } from '../lists.mjs'
/** @import { MeasureCluster, Scope } from '../types.js' */

const shardCounts = [1, 8, 64]
const photosPerRun = 320
const works = /** @type {const} */ ([
  ['put', 'PUT'],
  ['first', 'first GET'],
  ['again', 'repeated GET'],
  ['miss', 'miss'],
  ['list', 'name in a listing'],
])

/** @type {MeasureCluster} */
export async function measureBuckets({ work, pool, connections, runs }, scope) {
  const { writer, reader } = await startShards(scope.directory(join(work, 'buckets')), scope)
  const buckets = Object.fromEntries(shardCounts.map((count) => [count, `shards-${count}`]))
  const all = await interleave(buckets, { runs, warmUp: true }, async (bucket, round) => {
    const photos = reader.bucket(bucket)
    const each = (/** @type {(name: string, number: number) => Promise<unknown>} */ call) =>
      cpuUsOf(() => inParallel(connections, range(photosPerRun), (at) => call(`${round}/${at}.jpg`, at)))
    const read = () => each(async (name) => finished(required(await photos.get(name)).body.resume()))
    return {
      put: await each((name, at) => writer.bucket(bucket).put(name, required(pool[at % pool.length]))),
      first: await read(),
      again: await read(),
      miss: await each((name) => photos.head(`${name}.missing`)),
      list: await cpuUsOf(() => photos.list({ prefix: `${round}/` })),
    }
  })
  return works.flatMap(([field, what]) =>
    Object.entries(all).map(([count, each]) => {
      const work = `bucket over ${count} × 1 store: ${what}`
      return single({ key: 'buckets', work, unit: 'µs CPU' }, medianOf(each, field))
    }),
  )
}

/** Returns two coordinators. @param {string} folder @param {Scope} scope */
async function startShards(folder, scope) {
  const cluster = await scope.use(FileTree.open({ path: join(folder, 'cluster.json') }))
  const queue = await scope.use(LocalQueue.open({ directory: join(folder, 'queue') }))
  await initCluster(cluster, { queueKey: 'bench', queueServers: [] })
  const ids = Array.from({ length: Math.max(...shardCounts) }, (_, at) => String(at + 1))
  const log = pino({ level: 'silent' })
  for (const id of ids) {
    const store = await scope.use(Store.open({ path: join(folder, id), durability: 'os', reserveBytes: 0 }))
    await store.list()
    const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0, log })
    scope.defer(() => daemon.drain())
    const url = `http://127.0.0.1:${daemon.port}`
    await addServer(cluster, { id, url, ifExists: 'refuse' })
    await addShard(cluster, { id, nodes: [id], capacityBytes: 2 ** 36, ifExists: 'refuse', writable: true })
  }
  for (const count of shardCounts)
    await addBucket(cluster, { name: `shards-${count}`, shardIds: ids.slice(0, count) })
  const open = () => scope.use(Coordinator.open({ cluster, queue }))
  return { writer: await open(), reader: await open() }
}

/** For each photo. @param {() => Promise<unknown>} run */
async function cpuUsOf(run) {
  const before = process.cpuUsage()
  await run()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / photosPerRun
}
