// The rows that visit every photo of a folder: the device reads of a scan and of an export, and the rate on throttled disks.
import { hash } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { bucket, token, user } from '../gateway/system.mjs'
import { range, required } from '../lists.mjs'
import { runProgram } from '../store/servers/child.mjs'
import { sendAll } from './load.mjs'
import { rampMs, rateOf, runGets, windowOf } from './throttled-rows.mjs'
/** @import { Call } from './load.mjs' */
/** @import { Figure, Row } from './main.mjs' */
/** @import { Subject } from './subject.mjs' */

export const scannedBytes = 50_000
/** Relative to --photos. A scan must last several seconds, because the throttle allows a burst at first. */
export const scannedTimes = 4
const prefix = 'scanned/'
const fewReads = { most: 0.1 }
const commandMsMax = 600_000

/** @type {NonNullable<Row['appliesTo']>} */
const isOurs = ({ role }) => role === 'server'
/** @type {WeakMap<Subject, number>} */
const photoCounts = new WeakMap()

/** @type {Record<string, Row>} */
export const scanRows = {
  scan: { appliesTo: isOurs, measure: (subject) => countReads('scan', subject, () => scan(subject)) },
  export: {
    appliesTo: isOurs,
    measure: (subject) => countReads('first export', subject, () => exportAll(subject)),
  },
  visit: {
    appliesTo: (kind) => isOurs(kind) || kind.label === 'SeaweedFS',
    async measure(subject, seconds) {
      const count = await prepare(subject)
      subject.disks.throttle(subject.readsPerSecond)
      const heading = { work: 'visiting all photos, throttled', unit: 'per s' }
      if (!isOurs(subject)) return [{ ...heading, ours: await listAndRead(subject, seconds) }]
      const startedMs = performance.now()
      requireAll(await scan(subject), count)
      const ours = (count * 1000) / (performance.now() - startedMs)
      return [
        {
          ...heading,
          ours,
          ...(subject.disks.paths.length === 2 && { rival: 'SeaweedFS', goal: { least: 10 } }),
        },
      ]
    },
  },
}

/** It begins with its own name, so that a mix-up shows. @param {string} name */
const bodyOf = (name) => Buffer.alloc(scannedBytes, hash('sha512', name, 'buffer')).fill(name, 0, name.length)

/** Uploads the photos once, and empties the caches. Returns their number. @param {Subject} subject */
async function prepare(subject) {
  const count = scannedTimes * subject.photos * subject.shards
  function* uploads() {
    for (const number of range(count)) {
      const name = `${prefix}${hash('md5', `${number}`).slice(0, 16)}.jpg`
      yield { method: 'PUT', name, body: bodyOf(name) }
    }
  }
  if (!photoCounts.has(subject)) {
    await sendAll(subject.target(), uploads(), 32)
    // Otherwise each start searches the last day for a mass deletion, and reads the headers of up to 16,000 new photos on each disk.
    if (isOurs(subject)) await administer(subject, 'alarm', 'dismiss', bucket, '--always')
  }
  photoCounts.set(subject, count)
  await subject.forget()
  return count
}

/** @param {string} work @param {Subject} subject @param {() => Promise<number>} visit @returns {Promise<Figure[]>} */
async function countReads(work, subject, visit) {
  const count = await prepare(subject)
  const { disks } = subject
  const now = () => [disks.readCount(), disks.readBytes(), subject.cpuUs() ?? Number.NaN, performance.now()]
  const before = now()
  requireAll(await visit(), count)
  const [, , serverUs = 0, tookMs = 0] = now().map((value, at) => (value - required(before[at])) / count)
  await disks.untilQuiet()
  const [ours = 0, bytes = 0] = now().map((value, at) => (value - required(before[at])) / count)
  const notes = [
    `${Math.round(bytes / 1000)} KB read each`,
    `${Math.round(1000 / tookMs)} per s`,
    ...(Number.isNaN(serverUs) ? [] : [`${Math.round(serverUs)} µs in the server`]),
  ]
  return [{ work: `${work}, for each photo`, unit: 'reads', ours, goal: fewReads, notes }]
}

/** @param {number} found @param {number} count */
function requireAll(found, count) {
  if (found !== count) throw new Error(`${found} of ${count} photos have arrived`)
}

/** Returns the number of distinct photos. @param {Subject} subject */
async function scan({ checkout, target }) {
  const { scanBucket } = await import(
    pathToFileURL(join(checkout, 'packages/coordinator/dist/client.js')).href
  )
  const endpoint = `http://127.0.0.1:${target().port}`
  const credentials = { accessKeyId: user, secretAccessKey: token }
  const keys = new Set()
  for await (const entry of scanBucket({ endpoint, credentials, bucket, prefix, retryForMs: 0 }))
    if (entry.type === 'object' && (await entry.bytes()).equals(bodyOf(entry.key))) keys.add(entry.key)
  return keys.size
}

/** The server runs meanwhile, and the files go to another disk. @param {Subject} subject */
async function exportAll(subject) {
  const folder = join(subject.work, 'exported')
  try {
    return JSON.parse(await administer(subject, 'export', bucket, folder, '--prefix', prefix, '--json'))
      .counts.exported
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** @param {Subject} subject @param {string[]} words */
function administer({ work, checkout }, ...words) {
  const args = [join(checkout, 'packages/store/bin/backpack.cjs'), ...words, '--file', join(work, 'data')]
  return runProgram(process.execPath, args, commandMsMax)
}

/** The photos a second, in the order of the listing. The time of the listing does not count. @param {Subject} subject @param {number} seconds */
async function listAndRead(subject, seconds) {
  /** @type {string[]} */
  const names = []
  for (let isTruncated = true; isTruncated;) {
    /** @param {Buffer} page */
    const isRight = (page) => {
      names.push(...[...String(page).matchAll(/<Key>([^<]*)/g)].map(([, name]) => required(name)))
      isTruncated = page.includes('<IsTruncated>true')
      return true
    }
    const query = { 'list-type': '2', prefix, 'start-after': names.at(-1) ?? prefix }
    await sendAll(subject.target(), [{ method: 'GET', name: '', query, isRight }].values(), 1)
  }
  requireAll(names.length, required(photoCounts.get(subject)))
  /** @type {Call[]} */
  const calls = names.map((name) => ({ method: 'GET', name, isRight: (body) => body.equals(bodyOf(name)) }))
  const window = windowOf(rampMs, seconds)
  const outcomes = await runGets({ ...subject, gets: () => calls }, window)
  const failure = outcomes.find(({ error }) => error !== undefined)
  if (failure !== undefined) throw new Error(`a GET has failed: ${failure.error}`)
  return rateOf(outcomes, window)
}
