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
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { finished } from 'node:stream/promises'
import { pino } from 'pino'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { single } from '../store/report/row.mjs'

const shardCounts = [1, 8, 64]
const photosPerRun = 320
const works = {
  put: 'PUT',
  first: 'first GET',
  again: 'repeated GET',
  miss: 'miss',
  list: 'name in a listing',
}

export async function measureBuckets({ work, pool, connections, runs }) {
  const stops = []
  try {
    const [writer, reader] = await startShards(join(work, 'buckets'), stops)
    const measure = async ({ key }, round) => {
      const photos = reader.bucket(key)
      const each = (call) =>
        cpuUsOf(() => forAll(connections, (number) => call(`${round}/${number}.jpg`, number)))
      const read = async (name) => finished((await photos.get(name)).body.resume())
      return {
        put: await each((name, number) => writer.bucket(key).put(name, pool[number % pool.length])),
        first: await each(read),
        again: await each(read),
        miss: await each((name) => photos.head(`${name}.missing`)),
        list: await cpuUsOf(() => photos.list({ prefix: `${round}/` })),
      }
    }
    const contenders = shardCounts.map((count) => ({ key: `shards-${count}`, count }))
    const all = await interleave({ contenders, rounds: runs + 1, measure })
    return Object.entries(works).flatMap(([field, what]) =>
      contenders.map(({ key, count }) => {
        const value = medianOf(all.get(key).slice(1), field)
        return single({
          key: 'buckets',
          work: `bucket over ${count} × 1 store: ${what}`,
          unit: 'µs CPU',
          value,
        })
      }),
    )
  } finally {
    for (const stop of stops.reverse()) await stop()
  }
}

/** Returns two coordinators. */
async function startShards(folder, stops) {
  mkdirSync(folder)
  const opened = async (opening, end = (part) => part.close()) => {
    const part = await opening
    stops.push(() => end(part))
    return part
  }
  const cluster = await opened(FileTree.open({ path: join(folder, 'cluster.json') }))
  const queue = await opened(LocalQueue.open({ directory: join(folder, 'queue') }))
  await initCluster(cluster, { queueKey: 'bench', queueServers: [] })
  const ids = Array.from({ length: Math.max(...shardCounts) }, (_, at) => String(at + 1))
  const log = pino({ level: 'silent' })
  for (const id of ids) {
    const store = await opened(Store.open({ path: join(folder, id), durability: 'os', reserveBytes: 0 }))
    await store.list()
    const { port } = await opened(startDaemon({ store, host: '127.0.0.1', port: 0, log }), (daemon) =>
      daemon.drain(),
    )
    await addServer(cluster, { id, url: `http://127.0.0.1:${port}`, ifExists: 'refuse' })
    await addShard(cluster, { id, nodes: [id], capacityBytes: 2 ** 36, ifExists: 'refuse', writable: true })
  }
  for (const count of shardCounts)
    await addBucket(cluster, { name: `shards-${count}`, shardIds: ids.slice(0, count) })
  return [
    await opened(Coordinator.open({ cluster, queue })),
    await opened(Coordinator.open({ cluster, queue })),
  ]
}

async function forAll(atOnce, call) {
  let next = 0
  const run = async () => {
    while (next < photosPerRun) await call(next++)
  }
  await Promise.all(Array.from({ length: atOnce }, run))
}

/** For each photo. */
async function cpuUsOf(run) {
  const before = process.cpuUsage()
  await run()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / photosPerRun
}
