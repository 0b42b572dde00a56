// The rows of uploads and reads: PUTs with syncs until all copies are there, and GETs of photos in memory.
import { range } from '../lists.mjs'
import { blobBytes, runStride, writePool } from '../store/blobs.mjs'
import { fillOverHttp, readOverHttp } from '../store/load/fill.mjs'
import { LargePhotos, sendLarge } from '../store/load/large-load.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { getLoad, measureCpu, measureLoad } from '../store/measure/run-load.mjs'
import { compare, cpu, speed } from '../store/report/row.mjs'
import { shardId, startSystem, watchCopies } from './system.mjs'
/** @import { Goal, Heading, MeasureCluster, Runs } from '../types.js' */

export const large = { photoBytes: 2_000_000, count: 150, readsEach: 3, connections: 8 }
const others = /** @type {const} */ ([
  ['earlier', 'the other checkout'],
  ['direct', 'straight to one store'],
  ['proxy', 'a bare proxy before one store'],
])

/** @type {MeasureCluster} */
export async function measurePuts(context, scope) {
  const { connections, seconds, runs, uploads } = context
  const poolPath = writePool(context)
  let started = 0
  const measured = await interleave(await startSystem(context, scope), { runs, warmUp: true }, (server) => {
    /** @type {(photos: number) => Promise<unknown>} */
    let untilCopied
    const prepare = async () => {
      syncDisks()
      untilCopied = await watchCopies(server)
      return [++started * runStride, poolPath, blobBytes, uploads]
    }
    const finish = (/** @type {number} */ requests) => untilCopied(requests)
    return measureLoad(context, server, { script: 'wrk-put.lua', connections, seconds, prepare, finish })
  })
  const line = { key: 'put', work: 'PUT of 20 KB until two copies are synced' }
  return [
    ...compareAll({ ...line, ...speed }, measured, { earlier: { least: 5 } }),
    ...compareAll({ ...line, ...cpu }, measured, { earlier: { most: 0.15 } }),
  ]
}

/** @type {MeasureCluster} */
export async function measureGets(context, scope) {
  const { pool, connections, seconds, runs, blobs: count } = context
  const servers = await startSystem(context, scope)
  // Both nodes must have the photos. Otherwise reads would ask twice, and have copies made.
  for (const cluster of [servers.ours, servers.earlier ?? [], servers.direct].flat()) {
    const untilCopied = await watchCopies(cluster)
    await fillOverHttp({ port: cluster.port, pool, count })
    await untilCopied(count)
    for (const { port } of cluster.stores) await readOverHttp(port, range(count))
  }
  const measured = await interleave(servers, { runs, warmUp: true }, (server, round) =>
    measureLoad(context, server, { ...getLoad(count, round), connections, seconds, prefix: server.prefix }),
  )
  const line = { key: 'get', work: 'hot GET of 20 KB' }
  return [
    ...compareAll({ ...line, ...speed }, measured, { direct: { least: 0.5 } }),
    ...compareAll({ ...line, ...cpu }, measured),
  ]
}

/** @type {MeasureCluster} */
export async function measureLarge(context, scope) {
  const { photoBytes, count, readsEach, connections } = large
  const photos = new LargePhotos(context.pool, photoBytes)
  const { ours, earlier, direct } = await startSystem(context, scope)
  const servers = { ours, ...(earlier && { earlier }), direct }
  const plan = { runs: context.runs, warmUp: true }
  let started = 0
  const puts = await interleave(servers, plan, async (server, round) => {
    const { port, prefix, stores } = server
    // Every server gets the photos from 0 on, which are read later.
    const first = round === 0 ? 0 : ++started * count
    const answerBytes = prefix === undefined ? 0 : JSON.stringify({ shard_id: shardId }).length
    const untilCopied = await watchCopies(server)
    const run = await measureCpu(server, async () => {
      await sendLarge({ port, connections, next: photos.puts({ port, first, count, answerBytes }) })
      await untilCopied(count)
      return count
    })
    for (const store of stores) await photos.check(store.port, [first, first + count - 1])
    return run
  })
  const gets = await interleave(servers, plan, (server) => {
    const { port, prefix } = server
    const next = photos.gets({ port, prefix, count, goOn: (sent) => sent < count * readsEach })
    return measureCpu(server, () => sendLarge({ port, connections, next }))
  })
  const line = { key: 'large', ...cpu, work: 'PUT of 2 MB until two copies are synced' }
  return [
    ...compareAll(line, puts, { direct: { most: 2.5 } }),
    ...compareAll({ ...line, work: 'hot GET of 2 MB' }, gets),
  ]
}

/**
 * A line for each other server that was measured. `goals` has the same keys.
 * @template {string} Field @param {Heading & { field: Field }} line
 * @param {{ ours: Runs<NoInfer<Field>> } & Record<string, Runs<NoInfer<Field>>>} runs @param {Record<string, Goal>} goals
 */
function compareAll(line, runs, goals = {}) {
  return others.flatMap(([key, against]) => {
    const theirs = runs[key]
    return theirs ? [compare({ ...line, goal: goals[key] }, { ours: runs.ours, theirs }, against)] : []
  })
}
