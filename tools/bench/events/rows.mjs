// The measurements. Each row starts its own servers, so that all of them have done the same work before.
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket } from '../gateway/system.mjs'
import { range, required } from '../lists.mjs'
import { loadOf } from '../rivals/loads.mjs'
import { withScope } from '../scope.mjs'
import { blobBytes } from '../store/blobs.mjs'
import { HttpConnection, requestHead } from '../store/load/http-client.mjs'
import { percentiles } from '../store/load/paced-load.mjs'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { measureLoad, noWait } from '../store/measure/run-load.mjs'
import { compare, cpu, single, speed } from '../store/report/row.mjs'
import { startReceiver } from './receiver.mjs'
import * as servers from './servers.mjs'
/** @import { Line, Scope, Session } from '../types.js' */
/** @import { Receiver } from './receiver.mjs' */
/** @import { Subject } from './servers.mjs' */

/** @typedef {Session & { runs: number, seconds: number, rival: string, earlier?: string }} Context */
/** @typedef {Awaited<ReturnType<typeof measureLoad>>[]} LoadRuns */

const connections = 32
const steadyPerSecond = 100
/** Of one run. It bounds the disk space. */
export const uploadsMax = 5_000
const storedPhotos = 1_000
const settleMs = 300

/** @satisfies {Record<string, (context: Context, scope: Scope) => Promise<Line[]>>} */
export const rows = {
  async target(context, scope) {
    const place = (/** @type {string} */ name) => join(context.work, name)
    const receiver = await startReceiver(scope)
    const ours = await servers.startWithTarget(place('target'), scope, receiver.url)
    const plain = await servers.startBackpack(place('plain'), scope)
    const rivals = context.rival === 'minio' && {
      minio: await servers.startMinio(place('minio-target'), scope, receiver.url),
      minioPlain: await servers.startMinio(place('minio'), scope),
    }
    const uploads = await measureUploads(context, { ours, plain, ...rivals }, receiver)
    const lines = linesOf('target', 'PUT with a target', [uploads.ours, uploads.plain], 'no target')
    if (rivals)
      lines.push(
        ...linesOf('target', 'MinIO: PUT with a target', [uploads.minio, uploads.minioPlain], 'no target'),
      )
    for (const perSecond of [steadyPerSecond, Infinity]) {
      const subjects = { ours, ...(rivals && { minio: rivals.minio }) }
      const delays = await interleave(subjects, context, ({ port }, round) =>
        measureDelay(context, receiver, { port, perSecond, folder: `${perSecond}-${round}` }),
      )
      const pace = perSecond === Infinity ? 'full speed' : `${perSecond} per s`
      for (const [name, runs] of Object.entries(delays)) {
        const work = `${name === 'ours' ? '' : 'MinIO: '}delay at ${pace}`
        const heading = { key: 'target', unit: 'ms' }
        const goal = name === 'ours' ? { most: 1_000 } : undefined
        const notes = [`${Math.round(medianOf(runs, 'perSecond'))} uploads per s`]
        lines.push(
          single({ ...heading, work: `${work}, median` }, medianOf(runs, 'p50Ms'), notes),
          single({ ...heading, work: `${work}, p99`, goal }, medianOf(runs, 'p99Ms')),
        )
      }
    }
    return lines
  },

  async down(context, scope) {
    const url = await withScope(async (brief) => (await startReceiver(brief)).url)
    const { ours, plain } = await measureUploads(context, {
      ours: await servers.startWithTarget(join(context.work, 'down'), scope, url),
      plain: await servers.startBackpack(join(context.work, 'plain'), scope),
    })
    return linesOf('down', 'PUT while the receiver is down', [ours, plain], 'no target')
  },

  async neighbor(context, scope) {
    const place = (/** @type {string} */ name) => join(context.work, name)
    const { url } = await startReceiver(scope)
    const { plain, idle, hanging } = await measureUploads(context, {
      plain: await servers.startWithNeighbor(place('plain'), scope),
      idle: await servers.startWithNeighbor(place('idle'), scope, url),
      hanging: await servers.startWithNeighbor(place('hanging'), scope, `${url}/hang`),
    })
    return [
      ...linesOf('neighbor', 'PUT beside an idle target', [idle, plain], 'no target'),
      ...linesOf('neighbor', 'PUT beside a hanging receiver', [hanging, plain], 'no target'),
    ]
  },

  async acls(context, scope) {
    const ours = await servers.startBackpack(join(context.work, 'acls'), scope)
    const plain = await servers.startBackpack(join(context.work, 'plain'), scope)
    await ours.administer('bucket', 'object-acls', bucket)
    await plain.administer('bucket', 'allow', bucket, '*')
    const gets = await measureGets(context, { ours, plain }, true)
    return linesOf('acls', 'GET of a public object', [gets.ours, gets.plain], 'a public bucket')
  },

  async origin(context, scope) {
    const { work, earlier } = context
    const subjects = {
      plain: await servers.startBackpack(join(work, 'plain'), scope),
      origin: await servers.startWithOrigin(join(work, 'origin'), scope),
      ...(earlier !== undefined && {
        earlier: await servers.startBackpack(join(work, 'earlier'), scope, earlier),
      }),
    }
    const { origin: _, ...withoutOrigin } = subjects
    const gets = await measureGets(context, subjects)
    const title = 'GET of a stored photo, with an origin'
    if (earlier === undefined) return linesOf('origin', title, [gets.origin, gets.plain], 'no origin')
    const puts = await measureUploads(context, withoutOrigin)
    return [
      ...linesOf('origin', 'GET without an origin', [gets.plain, gets.earlier], earlier),
      ...linesOf('origin', title, [gets.origin, gets.earlier], earlier),
      ...linesOf('origin', 'PUT without an origin', [puts.plain, puts.earlier], earlier),
    ]
  },
}

/** @param {string} key @param {string} work @param {(LoadRuns | undefined)[]} runs @param {string} against @returns {Line[]} */
function linesOf(key, work, [ours, theirs], against) {
  const runs = { ours: required(ours), theirs: required(theirs) }
  return [speed, cpu].map((figure) => compare({ key, work, ...figure }, runs, against))
}

/** @param {string} work @param {Subject} subject @param {Parameters<typeof loadOf>[2]} objects @param {Parameters<typeof loadOf>[3]} plan */
function loadFor(work, { port }, objects, plan) {
  return loadOf(work, { port, role: 'ours', group: 'http' }, objects, plan)
}

/**
 * The rate is that of the responses. The CPU time includes the delivery of all events.
 * @template {Record<string, Subject>} Subjects @param {Context} context @param {Subjects} subjects @param {Receiver} [receiver]
 */
function measureUploads(context, subjects, receiver) {
  const { work, runs, seconds } = context
  return interleave(subjects, { runs, warmUp: true }, async (subject, round) => {
    const objects = { folder: 'put', bytes: blobBytes, first: round * uploadsMax, count: uploadsMax }
    let uploads = 0
    return measureLoad(context, subject, {
      ...loadFor(work, subject, objects, { mode: 'put', connections, seconds }),
      prepare: async () => receiver?.arrivals.clear(),
      finish: async (requests) => (uploads = requests),
      settle: async () => {
        if (subject.hasTarget) await receiver?.untilArrived(uploads)
        await delay(settleMs)
      },
    })
  })
}

/** @template {Record<string, Subject>} Subjects @param {Context} context @param {Subjects} subjects */
async function measureGets(context, subjects, isAnonymous = false) {
  const acl = isAnonymous && { query: { 'x-amz-acl': 'public-read' } }
  const { work, runs, seconds } = context
  const objects = { folder: 'get', bytes: blobBytes, count: storedPhotos }
  for (const subject of Object.values(subjects)) {
    const load = loadFor(work, subject, objects, { mode: 'put', connections, seconds: 60, ...acl })
    await measureLoad(context, subject, { ...load, settle: noWait })
  }
  return interleave(subjects, { runs, warmUp: true }, (subject, seed) => {
    const load = loadFor(work, subject, objects, { mode: 'get', connections, seconds, seed, isAnonymous })
    return measureLoad(context, subject, { ...load, settle: noWait })
  })
}

/**
 * The time from the response to an upload until its event has arrived. It is 0 for an event that comes first.
 * @param {Context} context @param {Receiver} receiver @param {{ port: number, perSecond: number, folder: string }} plan
 */
async function measureDelay({ pool, seconds }, { arrivals, untilArrived }, { port, perSecond, folder }) {
  /** @type {Map<string, number>} */
  const acknowledged = new Map()
  const startedMs = performance.now()
  const count = Math.min(uploadsMax, perSecond * seconds)
  let next = 0
  const upload = async () => {
    const connection = await HttpConnection.open(port)
    while (next < count && performance.now() < startedMs + seconds * 1_000) {
      const number = next++
      const waitMs = startedMs + (1_000 * number) / perSecond - performance.now()
      if (waitMs > 0) await delay(waitMs)
      const key = `${bucket}/${folder}/${number}.jpg`
      const link = presign({ port, method: 'PUT', path: `/${key}` }).slice(1)
      const head = requestHead('PUT', port, link, `Content-Length: ${blobBytes}\r\n`)
      const { status } = await connection.send(head, required(pool[number % pool.length]))
      if (status !== 200) throw new Error(`An upload failed with status ${status}`)
      acknowledged.set(key, performance.now())
    }
    connection.close()
  }
  arrivals.clear()
  await Promise.all(range(connections).map(upload))
  const reached = (1_000 * acknowledged.size) / (performance.now() - startedMs)
  await untilArrived(acknowledged.size)
  const delaysMs = [...acknowledged].map(([key, atMs]) => Math.max(0, required(arrivals.get(key)) - atMs))
  return { ...percentiles(delaysMs), perSecond: reached }
}
