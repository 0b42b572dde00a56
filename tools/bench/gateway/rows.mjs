// The rows of the table: reads of blobs in memory, and uploads while the copies are made.
import { join } from 'node:path'
import { blobBytes, runStride, writePool } from '../store/blobs.mjs'
import { fillOverHttp, readOverHttp } from '../store/load/fill.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { measureLoad, noWait } from '../store/measure/run-load.mjs'
import { compare, cpu, speed } from '../store/report/row.mjs'
import { fillBucket, s3LinesOf } from './s3-targets.mjs'
import { lineOf, writeTargets } from './targets.mjs'
import { range } from '../lists.mjs'
/** @import { ClusterContext, Goal, Runs, UploadContext } from '../types.js' */

const goals = { get: { most: 1.4 }, put: { most: 1.2 }, s3: { most: 1.5 } }

/** @typedef {ClusterContext & UploadContext & { system: Awaited<ReturnType<typeof import('./system.mjs').startSystem>> }} Context */

/** @param {Context} context */
export async function measureGets(context) {
  const { system, say, work, pool, connections, seconds, blobs } = context
  say('\n• GET')
  for (const { port } of system.stores) {
    await fillOverHttp({ port, pool, count: blobs })
    await readOverHttp(port, range(blobs))
  }
  await fillBucket({ port: system.s3.port, pool, count: blobs })
  const s3 = s3LinesOf(system.s3.port, pool)
  const contenders = {
    plain: { server: system.plain, line: lineOf.plainGet },
    link: { server: system.gateway, line: lineOf.linkGet },
    header: { server: system.gateway, line: lineOf.headerGet },
    open: { server: system.gateway, line: lineOf.openGet },
    s3Header: { server: system.s3, line: s3.headerGet },
    s3Open: { server: system.s3, line: s3.openGet },
  }
  const targets = join(work, 'get')
  const runs = await interleave(
    contenders,
    { runs: context.runs, warmUp: true },
    ({ server, line }, round) => {
      writeTargets(targets, { line, count: blobs })
      const args = [targets, 'GET', 'random', round + 1, '-', 0]
      const load = { connections, seconds, args, bytesPerAnswerMin: blobBytes, settle: noWait }
      return measureLoad(context, server, { script: 'wrk-targets.lua', ...load })
    },
  )
  return [
    ...compareBoth('/get by a signed link', runs.link, runs.plain, goals.get),
    ...compareBoth('/get signed by a header', runs.header, runs.plain, goals.get),
    ...compareBoth('/get of a shard without an ACL', runs.open, runs.plain),
    ...compareBoth('S3 GET signed by a header', runs.s3Header, runs.plain, goals.s3),
    ...compareBoth('S3 GET, anonymous', runs.s3Open, runs.plain, goals.s3),
  ]
}

/** @param {Context} context */
export async function measurePuts(context) {
  const { system, say, work, pool, connections, seconds, uploads } = context
  say('\n• PUT')
  const bodies = writePool(context)
  const targets = join(work, 'put')
  const s3 = s3LinesOf(system.s3.port, pool)
  const contenders = {
    plain: { server: system.plain, line: lineOf.plainPut },
    link: { server: system.gateway, line: lineOf.linkPut },
    header: { server: system.gateway, line: lineOf.headerPut },
    s3Header: { server: system.s3, line: s3.headerPut },
  }
  let started = 0
  const runs = await interleave(contenders, { runs: context.runs, warmUp: true }, ({ server, line }) => {
    const prepare = async () => {
      writeTargets(targets, { line, first: ++started * runStride, count: uploads })
      await system.untilDrained()
      syncDisks()
      return [targets, 'PUT', 'once', started, bodies, blobBytes]
    }
    return measureLoad(context, server, { script: 'wrk-targets.lua', connections, seconds, prepare })
  })
  return [
    ...compareBoth('/upload by a signed link', runs.link, runs.plain, goals.put),
    ...compareBoth('/upload signed by a header', runs.header, runs.plain, goals.put),
    ...compareBoth('S3 PUT with a signed body', runs.s3Header, runs.plain, goals.s3),
  ]
}

/** @param {string} work @param {Runs<'cpuUs' | 'perSecond'>} ours @param {typeof ours} theirs @param {Goal} [goal] */
function compareBoth(work, ours, theirs, goal) {
  const key = /get/i.test(work) ? 'get' : 'put'
  return [
    compare({ key, work: `${work}: CPU`, ...cpu, goal }, { ours, theirs }, 'the plain listener'),
    compare({ key, work: `${work}: requests/s`, ...speed }, { ours, theirs }, 'the plain listener'),
  ]
}
