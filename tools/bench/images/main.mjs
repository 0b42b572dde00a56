// `npm run bench:images`: first variants of a 12-megapixel photo against ipx and nginx's image_filter, and stored variants against
// objects with the same bytes. phone-rows.mjs compares with imgproxy.
import { writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, resolve } from 'node:path'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket } from '../gateway/system.mjs'
import { inParallel, range, required } from '../lists.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { readCpu } from '../store/measure/process-cpu.mjs'
import { startProfile } from '../store/measure/profile.mjs'
import { measureLoad } from '../store/measure/run-load.mjs'
import { compare, cpu, speed } from '../store/report/row.mjs'
import { measurePhones, phoneRows, warmUp } from './phone-rows.mjs'
import {
  fetchBytes,
  jpegQuality,
  sharp,
  startImgproxy,
  startOthers,
  startOwn,
  upload,
  webpQuality,
} from './system.mjs'
/** @import { Line, Session } from '../types.js' */
/** @import { Ours, Peer } from './system.mjs' */

/** @typedef {Session & { system: Awaited<ReturnType<typeof startOwn>> & Awaited<ReturnType<typeof startOthers>>, runs: number, seconds: number }} Context */

const atOnce = availableParallelism()
const photosPerRun = 8
const storedPhotos = 8
const connections = 32
/** Until then, compiling the code costs more than running it. */
const warmUpRequests = 20_000

/** @type {Record<string, (context: Context) => Promise<Line[]>>} */
const rows = {
  first: (context) => measureFirst(context, { key: 'first', width: 400, format: 'webp' }),
  large: (context) => measureFirst(context, { key: 'large', width: 1_600, format: 'webp' }),
  jpeg: (context) => measureFirst(context, { key: 'jpeg', width: 400, format: 'jpeg' }),
  stored: (context) => measureStored(context, 'public'),
  signed: (context) => measureStored(context, 'signed'),
}

const allRows = { ...rows, ...phoneRows }
const needsOthers = (/** @type {string[]} */ only) => only.some((key) => key in rows)

const usage = `Usage: npm run bench:images -- [options]
  --only ROWS       of ${Object.keys(allRows).join(', ')} (all)
  --photos DIR      HEIC, JPEG, PNG and WebP files, for the rows against imgproxy (a synthetic JPEG)
  --runs N          rounds; a figure is the median over them (5)
  --seconds N       length of one run for stored variants (2)`

const footnote = `ours: all daemons, with the image workers. The cluster has one shard of two stores. ipx and nginx read a file, make a
picture of the same size, format and quality, and keep nothing. A stored variant is compared with an object of the same bytes at the S3
port, with ${connections} requests at once. Medians over the runs, after warming; CPU by /proc.
imgproxy comes from PATH, and reads a file too. In its rows, the ratio is its time divided by ours, and each round uploads a new key.`

/** @param {Context} context @param {{ key: string, width: number, format: 'webp' | 'jpeg' }} row */
async function measureFirst(
  { system: { photo, start, cluster, ipx, imageFilter }, runs },
  { key, width, format },
) {
  const quality = format === 'webp' ? webpQuality : jpegQuality
  const keys = range(photosPerRun).map((number) => `public/${number}.jpg`)
  const ours = (/** @type {Ours} */ server) => async () => {
    // An upload makes the stored variants obsolete.
    for (const each of keys) await upload(server, each, photo, 'image/jpeg')
    const targets = keys.map((each) => `/${bucket}/${each}?w=${width}&fm=${format}&q=${quality}`)
    return requestAll(server, targets, { width, format })
  }
  const theirs = (/** @type {Peer} */ server, /** @type {string} */ target) => () =>
    requestAll(
      server,
      keys.map(() => target),
      { width, format },
    )
  const contenders = {
    start: ours(start),
    ipx: theirs(ipx, `/w_${width},f_${format},q_${quality}/photo.jpg`),
    cluster: ours(cluster),
    ...(format === 'jpeg' && { nginx: theirs(imageFilter, `/photo.jpg?w=${width}`) }),
  }
  const results = await interleave(contenders, { runs, warmUp: true }, (measure) => measure())
  const peers = Object.entries({ ipx: results.ipx, image_filter: results.nginx })
  return /** @type {const} */ ([
    [start, results.start],
    [cluster, results.cluster],
  ]).flatMap(([{ label }, own]) =>
    peers.flatMap(([against, other]) => {
      if (other === undefined) return []
      const heading = { key, work: `first ${width} px ${format}, ${label}`, goal: { most: 1 } }
      const sizes = `${own[0]?.bytes} against ${other[0]?.bytes} bytes`
      return compare({ ...heading, unit: 'ms CPU', field: 'cpuMs' }, { ours: own, theirs: other }, against, [
        sizes,
      ])
    }),
  )
}

/** @param {Peer} server @param {string[]} targets @param {{ width: number, format: string }} expected */
async function requestAll({ label, port, pids }, targets, { width, format }) {
  const endProfile = await startProfile(pids)
  const beforeUs = readCpu(pids).totalUs
  let last = Buffer.alloc(0)
  await inParallel(atOnce, targets, async (target) => (last = await fetchBytes(port, target)))
  const cpuMs = (readCpu(pids).totalUs - beforeUs) / 1000 / targets.length
  await endProfile()
  const found = await sharp(last).metadata()
  if (found.width !== width || found.format !== format) throw new Error(`${label} gives another picture`)
  return { cpuMs, bytes: last.length }
}

/** @param {Context} context @param {'public' | 'signed'} prefix */
async function measureStored(context, prefix) {
  const { system, work, runs, seconds } = context
  const query = { fm: 'webp', w: '400' }
  const keys = range(storedPhotos).map((number) => `${prefix}/stored-${number}`)
  /** @param {number} port @param {string} key @param {Record<string, string>} parameters */
  const targetOf = (port, key, parameters) =>
    prefix === 'signed'
      ? presign({ port, method: 'GET', path: `/${bucket}/${key}`, query: parameters })
      : `/${bucket}/${key}?${new URLSearchParams(parameters).toString()}`.replace(/\?$/, '')
  let bytes = 0
  for (const server of [system.start, system.cluster]) {
    for (const key of keys) {
      await upload(server, `${key}.jpg`, system.photo, 'image/jpeg')
      const variant = await fetchBytes(server.port, targetOf(server.port, `${key}.jpg`, query))
      await upload(server, `${key}.webp`, variant, 'image/webp')
      bytes = variant.length
    }
  }
  /** @param {Peer} server @param {string[]} targets */
  const load = (server, targets) => (/** @type {number} */ round) => {
    const path = join(work, 'targets')
    writeFileSync(path, `${targets.join('\n')}\n`)
    const args = [path, 'GET', 'random', round + 1, '-', 0]
    const settle = async () => undefined
    return measureLoad(context, server, {
      script: 'wrk-targets.lua',
      connections,
      seconds,
      args,
      bytesPerAnswerMin: bytes,
      settle,
    })
  }
  const variants = (/** @type {Ours} */ server) =>
    load(
      server,
      keys.map((key) => targetOf(server.port, `${key}.jpg`, query)),
    )
  const objects = (/** @type {Ours} */ server) =>
    load(
      server,
      keys.map((key) => targetOf(server.port, `${key}.webp`, {})),
    )
  const contenders = {
    start: variants(system.start),
    startObjects: objects(system.start),
    cluster: variants(system.cluster),
    clusterObjects: objects(system.cluster),
    images: variants(system.images),
  }
  for (const measure of Object.values(contenders))
    for (let requests = 0; requests < warmUpRequests;) requests += (await measure(0)).requests
  const results = await interleave(contenders, { runs }, (measure, round) => measure(round))
  return /** @type {const} */ ([
    [system.start, results.start, results.startObjects],
    [system.cluster, results.cluster, results.clusterObjects],
    [system.images, results.images, results.clusterObjects],
  ]).flatMap(([{ label }, ours, theirs]) => {
    const heading = { key: prefix === 'signed' ? 'signed' : 'stored', work: `stored, ${prefix}, ${label}` }
    return [
      compare({ ...heading, ...cpu, goal: { most: 1.3 } }, { ours, theirs }, 'an object', [`${bytes} bytes`]),
      compare({ ...heading, ...speed }, { ours, theirs }, 'an object'),
    ]
  })
}

await runBench({
  usage,
  flags: { only: Object.keys(allRows).join(), photos: '', runs: '5', seconds: '2' },
  parse: (values) => ({
    ...rowOptions(values, allRows),
    // npm runs a script in the root of the repository.
    photos: values['photos'] ? resolve(process.env['INIT_CWD'] ?? '', values['photos']) : undefined,
    runs: wholeNumber(values, 'runs', 1, 40),
    seconds: wholeNumber(values, 'seconds', 1, 60),
  }),
  footnote,
  programs: ({ only }) => [
    ...(needsOthers(only) ? /** @type {const} */ (['redis', 'zookeeper', 'nginx', 'wrk', 'ipx']) : []),
    ...(only.some((key) => key in phoneRows) ? /** @type {const} */ (['imgproxy']) : []),
  ],
  async startSystem(session, scope, { only, photos }) {
    const own = await startOwn(session, scope)
    const imgproxy = only.some((key) => key in phoneRows)
      ? await startImgproxy(photos ?? own.files, scope)
      : undefined
    if (imgproxy !== undefined) await warmUp(own.start)
    return {
      own,
      imgproxy,
      others: needsOthers(only) ? await startOthers(session, scope, own.files) : undefined,
    }
  },
  async measure(context) {
    const lines = []
    const { own, imgproxy, others } = context.system
    for (const key of context.only) {
      const row = phoneRows[key]
      const measured =
        row === undefined
          ? required(rows[key])({ ...context, system: { ...own, ...required(others) } })
          : measurePhones(
              {
                ...context,
                server: own.start,
                imgproxy: required(imgproxy),
                photos: context.photos ?? own.files,
              },
              key,
              row,
            )
      lines.push(...(await measured))
    }
    return { lines }
  },
})
