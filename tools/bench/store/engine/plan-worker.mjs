// Runs in its own process. Puts a coordinator in front of a store, deletes objects in one folder, and prints as JSON what the plans of
// a rewind cost. Arguments: data directory, an empty directory, the bucket whose names the store has.
import { join } from 'node:path'
import * as cluster from '@backpack/coordinator'
import { startDaemon, Store } from '@backpack/store'
import { pino } from 'pino'

const deletedCount = 10_000
const writesAtOnce = 50
/** It has one in 256 names. */
const folder = '00/'

const [path = '', work = '', bucketName = ''] = process.argv.slice(2)
const store = await Store.open({ path, durability: 'os', reserveBytes: 0, keepDeletedMs: 3_600_000 })
const daemon = await startDaemon({ store, host: '127.0.0.1', port: 0, log: pino({ level: 'silent' }) })
const tree = await cluster.openTree({ file: join(work, 'cluster.json') })
await cluster.initCluster(tree, { queueKey: 'queue', queueServers: [] })
await cluster.addServer(tree, { id: '1', url: `http://127.0.0.1:${daemon.port}`, ifExists: 'refuse' })
await cluster.addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 2 ** 50, ifExists: 'refuse' })
await cluster.setShardWritable(tree, { id: '1', writable: true })
await cluster.addBucket(tree, { name: bucketName, namespace: bucketName })
// A leader would count the objects, and so make the store build its name index meanwhile.
const options = { cluster: tree, queue: { directory: join(work, 'queue') }, mayLead: false }
const coordinator = await cluster.Coordinator.open(options)
const bucket = coordinator.bucket(bucketName)

const body = Buffer.alloc(1_000)
const written = await forEachName((name) => bucket.put(name, body))
const toMs = Math.max(...written.map(({ modifiedAtMs }) => modifiedAtMs))
await forEachName((name) => bucket.delete(name))
const result = { deletedCount, folder: await measurePlan(folder), bucket: await measurePlan('') }
await coordinator.close()
await daemon.drain()
await Promise.all([store.close(), tree.close()])
/** @typedef {typeof result} PlanResult */
process.stdout.write(JSON.stringify(result))

/** @template Result @param {(name: string) => Promise<Result>} write */
async function forEachName(write) {
  const results = []
  for (let first = 0; first < deletedCount; first += writesAtOnce) {
    const names = Array.from({ length: writesAtOnce }, (_, at) => `${folder}deleted/${first + at}.jpg`)
    results.push(...(await Promise.all(names.map(write))))
  }
  return results
}

/** @param {string} prefix */
async function measurePlan(prefix) {
  const [startedAtMs, cpuBefore, beforeBytes] = [
    performance.now(),
    process.cpuUsage(),
    process.memoryUsage.rss(),
  ]
  let peakBytes = beforeBytes
  const sampling = setInterval(() => (peakBytes = Math.max(peakBytes, process.memoryUsage.rss())), 20)
  const { restored, unchanged } = await bucket.planRewind({ prefix, toMs })
  clearInterval(sampling)
  const { user, system } = process.cpuUsage(cpuBefore)
  const seconds = (performance.now() - startedAtMs) / 1000
  return { seconds, cpuSeconds: (user + system) / 1e6, beforeBytes, peakBytes, restored, unchanged }
}
