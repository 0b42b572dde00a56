// S3 requests to a bucket on one shard of two stores, with many connections and with one. Every round has a new coordinator, so that
// it reads each object for the first time.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { s3LinesOf } from '../gateway/s3-targets.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { writeTargets } from '../gateway/targets.mjs'
import { blobBytes, runStride, writePool } from '../store/blobs.mjs'
import { fillOverHttp } from '../store/load/fill.mjs'
import { runWrk } from '../store/load/wrk.mjs'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { measureLoad } from '../store/measure/run-load.mjs'
import { compare, cpu, single, speed } from '../store/report/row.mjs'
import { freePort } from '../store/servers/child.mjs'
import { startBase } from './daemons.mjs'
/** @import { ClusterContext, MeasureCluster, Scope } from '../types.js' */

const repeatedCount = 500
/** Until then, a request costs several times as much. */
const warmUpRequests = 12_000
/** The share of the other objects that are read with many connections. */
const concurrentShare = 0.75
/** More than any contender reaches, because each name is uploaded only once. */
const uploadsPerSecondMax = 10_000
const script = 'wrk-targets.lua'
const works = /** @type {const} */ ([
  ['again', 'repeated S3 GET'],
  ['againSerial', 'repeated S3 GET, serial'],
  ['first', 'first S3 GET'],
  ['firstSerial', 'first S3 GET, serial'],
  ['put', 'S3 PUT'],
  ['putSerial', 'S3 PUT, serial'],
])

/** @type {MeasureCluster} */
export async function measureS3(context, scope) {
  const { work, earlier, runs } = context
  const folder = scope.directory(join(work, 's3'))
  const clusters = {
    ours: await startCluster(context, { work: join(folder, 'ours'), checkout: workspaceRoot }, scope),
    ...(earlier !== undefined && {
      theirs: await startCluster(context, { work: join(folder, 'earlier'), checkout: earlier }, scope),
    }),
  }
  const bodies = writePool(context)
  const all = await interleave(clusters, { runs }, async (start, round) => {
    const server = await start()
    const measured = await measureRound(context, { server, bodies, round })
    await server.stop()
    return measured
  })
  return works.flatMap(([name, what]) => {
    const [ours = [], theirs] = [all.ours, all.theirs].map((rounds) => rounds?.map((round) => round[name]))
    return [speed, cpu].map((figure) => {
      const heading = { key: 's3', work: what, ...figure }
      if (theirs === undefined) return single(heading, medianOf(ours, figure.field))
      const hasGoal = figure === speed && what.includes('GET')
      return compare(
        { ...heading, goal: hasGoal ? { least: 0.85 } : undefined },
        { ours, theirs },
        'the other checkout',
      )
    })
  })
}

/**
 * Returns a function that starts a coordinator. Everybody may read the bucket.
 * @param {ClusterContext} context @param {{ work: string, checkout: string }} place @param {Scope} scope
 */
async function startCluster({ pool, blobs }, { work, checkout }, scope) {
  const base = await startBase({ work, checkout, shards: { 1: [1, 2] }, durability: 'os' }, scope)
  await base.administer('bucket', 'add', bucket)
  const start = async () => {
    const port = await freePort()
    const coordinator = await base.startCoordinator('--s3', `127.0.0.1:${port}`)
    return { ...coordinator, port, pids: [...coordinator.pids, ...base.pids] }
  }
  const filling = await start()
  await fillOverHttp({ port: filling.port, pool, count: blobs, prefix: `${bucket}/` })
  await filling.stop()
  const tokenPath = join(work, 'token')
  writeFileSync(tokenPath, token, { mode: 0o600 })
  await base.administer('bucket', 'allow', bucket, user, '--write', '--token-file', tokenPath)
  await base.administer('bucket', 'allow', bucket, '*')
  return start
}

/**
 * @param {ClusterContext} context
 * @param {{ server: import('../store/measure/run-load.mjs').Target, bodies: string, round: number }} plan
 */
async function measureRound(context, { server, bodies, round }) {
  const { work, pool, blobs, seconds, connections: many } = context
  const { openGet, headerPut } = s3LinesOf(server.port, pool)
  const targets = join(work, 's3', 'targets')
  // A longer wait would count the idle daemons, too.
  const load = /** @type {const} */ ({ script, seconds, settleMs: 100 })
  /** @param {number} connections @param {'random' | 'once'} mode @param {{ first: number, count: number }} range */
  const getLoad = (connections, mode, range) => {
    writeTargets(targets, { line: openGet, ...range })
    return { ...load, connections, args: [targets, 'GET', mode, round, '-', 0], bytesPerAnswerMin: blobBytes }
  }
  let started = 0
  /** @param {number} connections */
  const putLoad = (connections) => {
    const first = runStride + (4 * round + started++) * seconds * uploadsPerSecondMax
    writeTargets(targets, { line: headerPut, first, count: seconds * uploadsPerSecondMax })
    return { ...load, connections, args: [targets, 'PUT', 'once', round, bodies, blobBytes] }
  }
  /** @param {import('../store/measure/run-load.mjs').Load} each */
  const measure = (each) => measureLoad(context, server, each)
  const repeated = { first: 0, count: repeatedCount }
  const count = Math.floor((blobs - repeatedCount) * concurrentShare)
  const rest = { first: repeatedCount + count, count: blobs - repeatedCount - count }
  for (let left = warmUpRequests; left > 0; )
    left -= Math.max(100, (await runWrk(server.port, getLoad(many, 'random', repeated))).requests)
  const gets = {
    again: await measure(getLoad(many, 'random', repeated)),
    againSerial: await measure(getLoad(1, 'random', repeated)),
    first: await measure(getLoad(many, 'once', { first: repeatedCount, count })),
    firstSerial: await measure(getLoad(1, 'once', rest)),
  }
  await runWrk(server.port, putLoad(many))
  return { ...gets, put: await measure(putLoad(many)), putSerial: await measure(putLoad(1)) }
}
