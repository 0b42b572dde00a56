// The rows of uploads and reads: PUTs with syncs until all copies are there, and GETs of photos in memory.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { blobBytes, runStride } from '../store/blobs.mjs'
import { fillOverHttp, warmAll } from '../store/load/fill.mjs'
import { LargePhotos, sendLarge } from '../store/load/large-load.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { measureCpu, measureLoad } from '../store/measure/run-load.mjs'
import { compare } from '../store/report/row.mjs'
import { measureEach, shardId, watchCopies, withSystem } from './system.mjs'

const large = { photoBytes: 2_000_000, count: 150, readsEach: 3, connections: 8 }
const others = {
  earlier: 'the earlier release',
  direct: 'straight to one store',
  proxy: 'a bare proxy before one store',
}
const speed = { unit: 'per s', field: 'perSecond' }
const cpu = { unit: 'µs CPU', field: 'cpuUs' }

export async function measurePuts(context) {
  const { say, work, pool, connections, seconds } = context
  const poolPath = join(work, 'bodies')
  writeFileSync(poolPath, Buffer.concat(pool))
  let started = 0
  let untilCopied
  const measure = (server) =>
    measureLoad({
      server,
      load: { script: 'wrk-put.lua', connections, threads: 1, seconds },
      folder: work,
      say,
      prepare: async () => {
        syncDisks()
        untilCopied = await watchCopies(server)
        return { args: [++started * runStride, poolPath, blobBytes] }
      },
      finish: (requests) => untilCopied(requests),
    })
  const runs = await withSystem(context, (servers) => measureEach(servers, context.runs, measure))
  const line = { key: 'put', work: 'PUT of 20 KB until two copies are synced' }
  return [
    ...compareAll({ ...line, ...speed }, runs, { earlier: { least: 5 } }),
    ...compareAll({ ...line, ...cpu }, runs, { earlier: { most: 0.15 } }),
  ]
}

export async function measureGets(context) {
  const { say, work, pool, connections, seconds, blobs: count } = context
  const measure = (server, round) =>
    measureLoad({
      server,
      load: {
        script: 'wrk-get.lua',
        connections,
        threads: 1,
        seconds,
        prefix: server.prefix,
        args: [count, 'random', round + 1],
      },
      folder: work,
      say,
      bytesPerAnswerMin: blobBytes,
    })
  const runs = await withSystem(context, async (servers) => {
    // Both nodes must have the photos. Otherwise reads would ask twice, and have copies made.
    for (const cluster of [servers.ours, servers.earlier, servers.direct].filter(Boolean)) {
      const untilCopied = await watchCopies(cluster)
      await fillOverHttp({ port: cluster.port, pool, count })
      await untilCopied(count)
      for (const { port } of cluster.stores) await warmAll({ port, count })
    }
    return measureEach(servers, context.runs, measure)
  })
  const line = { key: 'get', work: 'hot GET of 20 KB' }
  return [
    ...compareAll({ ...line, ...speed }, runs, { direct: { least: 0.5 } }),
    ...compareAll({ ...line, ...cpu }, runs),
  ]
}

export function measureLarge(context) {
  const { photoBytes, count, readsEach, connections } = large
  const photos = new LargePhotos(context.pool, photoBytes)
  let started = 0
  const put = async (server, round) => {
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
    for (const store of stores) await photos.check({ port: store.port, numbers: [first, first + count - 1] })
    return run
  }
  const get = (server) => {
    const { port, prefix } = server
    const next = photos.gets({ port, prefix, count, goOn: (sent) => sent < count * readsEach })
    return measureCpu(server, () => sendLarge({ port, connections, next }))
  }
  return withSystem(context, async ({ ours, earlier, direct }) => {
    const servers = earlier === undefined ? { ours, direct } : { ours, earlier, direct }
    const puts = await measureEach(servers, context.runs, put)
    const gets = await measureEach(servers, context.runs, get)
    const line = { key: 'large', ...cpu }
    return [
      ...compareAll({ ...line, work: 'PUT of 2 MB until two copies are synced' }, puts, {
        direct: { most: 2.5 },
      }),
      ...compareAll({ ...line, work: 'hot GET of 2 MB' }, gets),
    ]
  })
}

/** A line for each other server that was measured. `goals` has the same keys. */
function compareAll(line, { ours, ...rest }, goals = {}) {
  return Object.entries(rest).map(([key, theirs]) =>
    compare({ ...line, goal: goals[key] }, { ours, theirs, against: others[key] }),
  )
}
