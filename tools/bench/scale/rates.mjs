// The rates of uncached requests. The page cache is emptied before each round, and no round requests a photo twice.
// Linux keeps the pages that LevelDB has mapped, so the small server lists from memory. Each row reports the bytes from the disk.
import assert from 'node:assert/strict'
import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { range, repeat, required } from '../lists.mjs'
import { makeCertificate } from '../rivals/certificate.mjs'
import { HttpConnection, requestHead } from '../store/load/http-client.mjs'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { dropCaches } from '../store/measure/memory.mjs'
import { readCpu, readDeviceBytes } from '../store/measure/process-cpu.mjs'
import { compare, speed } from '../store/report/row.mjs'
import {
  checkPage,
  folderPhotos,
  isBodyOf,
  isDeleted,
  keyOf,
  largeBytes,
  largeStep,
  uploadCount,
} from './photos.mjs'
import { defineSite } from './site.mjs'
/** @import { Shape } from './photos.mjs' */
/** @import { Site } from './site.mjs' */

/**
 * `check` is called at once, and `checkLater` after the round, so that it takes no CPU from the server.
 * @typedef {{ target: string, upload?: Buffer, status?: number, check?: (body: Buffer) => boolean, checkLater?: (body: Buffer) => void }} Request
 */

const smallPhotos = 100_000
const goals = { ratio: { least: 0.8 }, gigabits: { least: 1.6 } }
const rounds = 15
const uploaded = randomBytes(20_000)

/** The small server has so few pages of photos that a longer round would find them cached. @type {Record<string, { connections: number, requests(shape: Shape): Request[] }>} */
const loads = {
  GET: {
    connections: 32,
    requests: (shape) => spread(uploadCount(shape), 1_000).map((number) => getOf(shape, number)),
  },
  'PUT of 20 KB': {
    connections: 32,
    requests: () => range(500).map(() => ({ target: `photos/new/${randomUUID()}.jpg`, upload: uploaded })),
  },
  'a name that does not exist': {
    connections: 32,
    requests: (shape) =>
      spread(uploadCount(shape), 3_000).map((number) => ({
        target: `photos/${keyOf(number)}x`,
        status: 404,
      })),
  },
  'a page of 1,000 names': {
    connections: 4,
    // The last folder is left out, so that every page is full.
    requests: (shape) =>
      spread(Math.max(folderPhotos, uploadCount(shape) - 2 * folderPhotos), 40).map((number) => ({
        target: `photos?list-type=2&start-after=${keyOf(number)}`,
        checkLater: (body) => checkPage(shape, number, body.toString()),
      })),
  },
}

/** @param {Site} site */
export async function rates(site) {
  const small = await defineSite(site, join(site.root, 'small'), {
    ...site.shape,
    photos: smallPhotos,
    large: 20,
  })
  await small.fill()
  await small.start()
  await small.untilIndexed()
  // The indexes of a restarted server are in files, like those of the large one.
  await small.stop()
  await small.start()
  await site.ensureRunning()
  for (const [name, { connections, requests }] of Object.entries(loads)) {
    const play = (/** @type {Site} */ each) => runRound(each, requests(each.shape), connections)
    await interleave({ site, small }, { runs: 5 }, play)
    const runs = await interleave({ ours: site, theirs: small }, { runs: rounds }, play)
    const heading = { key: '', work: `${name}, uncached`, ...speed, goal: goals.ratio }
    const notes = [`${describe(runs.ours)}, against ${describe(runs.theirs)}`]
    site.report(compare(heading, runs, `${smallPhotos} photos`, notes))
  }
  await small.stop()
}

/** @param {Site} site */
export async function https(site) {
  const { certFile, keyFile } = await makeCertificate(site.root)
  const { shape } = site
  await site.stop()
  site.launch('--tls-cert', certFile, '--tls-key', keyFile)
  await site.until('backpack start', async () => site.child().output().includes('Ctrl-C stops it'))
  await site.untilSettled()
  const tls = { ca: readFileSync(certFile), servername: 'localhost' }
  const requests = () => spread(shape.large, shape.large).map((at) => getOf(shape, at * largeStep(shape)))
  const runs = await repeat(3, () => runRound(site, requests(), 32, tls))
  await site.stop()
  const heading = { work: 'photos of 200 KB over HTTPS, uncached', unit: 'Gbit/s', goal: goals.gigabits }
  site.note(heading, (medianOf(runs, 'perSecond') * largeBytes * 8) / 1e9, describe(runs))
}

/** Numbers below `end` with equal distances, in random order. @param {number} end @param {number} count */
function spread(end, count) {
  const step = Math.floor(end / count)
  const first = randomInt(step)
  const rest = range(count).map((at) => first + at * step)
  return range(count).map(() => required(rest.splice(randomInt(rest.length), 1)[0]))
}

/** @param {Shape} shape @param {number} wanted @returns {Request} */
function getOf(shape, wanted) {
  const number = isDeleted(wanted) ? wanted - 1 : wanted
  return { target: `photos/${keyOf(number)}`, check: (body) => isBodyOf(shape, number, body) }
}

/** @param {Site} site @param {Request[]} requests @param {number} count of connections @param {import('node:tls').ConnectionOptions} [tls] */
async function runRound({ port, disks, child }, requests, count, tls) {
  dropCaches(disks, { inodes: false })
  const connections = await Promise.all(range(count).map(() => HttpConnection.open(port, tls)))
  const queue = requests.values()
  /** @type {(() => void)[]} */
  const checks = []
  /** @param {HttpConnection} connection */
  const work = async (connection) => {
    for (const { target, upload, status = 200, check, checkLater } of queue) {
      const response = await (upload === undefined
        ? connection.send(requestHead('GET', port, target))
        : connection.send(requestHead('PUT', port, target, `Content-Length: ${upload.length}\r\n`), upload))
      assert.ok(
        response.status === status && check?.(response.body) !== false,
        `${target} got a wrong response, ${response.status}`,
      )
      if (checkLater !== undefined) checks.push(() => checkLater(response.body))
    }
  }
  const read = () => ({
    atMs: performance.now(),
    cpuUs: readCpu([child().pid]).totalUs,
    bytes: readDeviceBytes([child().pid]),
  })
  const before = read()
  await Promise.all(connections.map((connection) => work(connection).finally(() => connection.close())))
  const after = read()
  for (const check of checks) check()
  return {
    perSecond: (1e3 * requests.length) / (after.atMs - before.atMs),
    cpuUs: (after.cpuUs - before.cpuUs) / requests.length,
    deviceBytes: (after.bytes - before.bytes) / requests.length,
  }
}

/** @param {Awaited<ReturnType<typeof runRound>>[]} runs */
function describe(runs) {
  return `${medianOf(runs, 'cpuUs').toFixed(0)} µs of CPU and ${(medianOf(runs, 'deviceBytes') / 1e3).toFixed(1)} KB from the disk each`
}
