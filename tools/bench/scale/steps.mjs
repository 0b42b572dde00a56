// The steps of the benchmark, in their order. Each one checks what it reads, and returns its lines of the table.
import { linkSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { required } from '../lists.mjs'
import { withScope } from '../scope.mjs'
import { paceNote, percentiles, runPacedLoad } from '../store/load/paced-load.mjs'
import { readProcBytes } from '../store/measure/memory.mjs'
import { processTree, readCpu, readDeviceBytes } from '../store/measure/process-cpu.mjs'
import { single } from '../store/report/row.mjs'
import { folderBytes, measureWork, randomPhoto, startNode, write } from './node.mjs'
import { compactedPhotos, nameOfKey, numberOf, photo } from './photos.mjs'
/** @import { Line, Say } from '../types.js' */
/** @import { Node } from './node.mjs' */

/**
 * `data` is the store's directory. `node()` starts its daemon unless it runs, and `stop()` stops it.
 * @typedef {{ data: string, photos: number, seconds: number, say: Say, node(): Promise<Node>, stop(): Promise<void> }} StepContext
 * @typedef {(context: StepContext) => Promise<Line[]>} Step
 */

const mebibyte = 2 ** 20
const pageNames = 1_000
const pages = 200
const pollMs = 250

/** @type {Step} */
async function fill({ data, photos, say }) {
  const { written, peakBytes, ...usage } = await write(data, 'put', photos, say)
  if (written === 0) return []
  const notes = [`${mebibytes(folderBytes(join(data, 'volumes')))} on disk`, `peak ${mebibytes(peakBytes)}`]
  return [timeLine('fill', `store ${written} photos`, usage, written, notes)]
}

/** @type {Step} */
async function open(context) {
  const node = await context.node()
  const { photos } = node
  const residentBytes = memoryOf(node, 'VmRSS')
  const notes = [
    `${(node.keyMapBytes / photos).toFixed(1)} in the key map`,
    `${mebibytes(residentBytes)} in all`,
    peakOf(node),
  ]
  return [
    timeLine('open', `open ${photos} photos`, node.opening, photos),
    single({ key: 'open', work: 'resident memory per photo', unit: 'bytes' }, residentBytes / photos, notes),
  ]
}

/** @type {Step} */
async function get(context) {
  const { port, pids, photos } = await context.node()
  /** @param {number} seconds @param {number[]} latenciesMs */
  const load = (seconds, latenciesMs) =>
    runPacedLoad(port, seconds, () => ({ ...randomPhoto(photos), latenciesMs }))
  await load(Math.min(2, context.seconds), [])
  const [beforeUs, beforeBytes] = [readCpu(pids).totalUs, readDeviceBytes(pids)]
  /** @type {number[]} */
  const timesMs = []
  await load(context.seconds, timesMs)
  const { p50Ms, p99Ms } = percentiles(timesMs)
  const [cpuUs, bytes] = [readCpu(pids).totalUs - beforeUs, readDeviceBytes(pids) - beforeBytes]
  const each = `${(cpuUs / timesMs.length).toFixed(0)} µs CPU and ${(bytes / timesMs.length).toFixed(0)} bytes from the disk each`
  const notes = [`median ${p50Ms.toFixed(2)} ms`, each, paceNote]
  return [single({ key: 'get', work: 'GET of a random photo, p99', unit: 'ms' }, p99Ms, notes)]
}

/** The first listing starts the build. @type {Step} */
async function index(context) {
  const node = await context.node()
  const { result: peakBytes, ...usage } = await measureWork([node], context.say, (report) =>
    untilIndexed(node, report),
  )
  const { photos } = node
  const sizeBytes = folderBytes(join(node.data, 'names', 'level'))
  const notes = [`peak of its process ${mebibytes(peakBytes)} without mapped files`]
  const size = { key: 'index', work: 'name index on disk per photo', unit: 'bytes' }
  return [
    timeLine('index', 'build the name index', usage, photos, notes),
    single(size, sizeBytes / photos, [`${mebibytes(sizeBytes)} in all`]),
  ]
}

/** @type {Step} */
async function list(context) {
  const node = await context.node()
  await measureWork([node], context.say, (report) => untilIndexed(node, report))
  const beforeUs = readCpu(node.pids).totalUs
  const timesMs = []
  while (timesMs.length < pages) {
    // From the first half, so that the page is full.
    const afterKey = Math.floor(Math.random() * 2 ** 31)
    const startedMs = performance.now()
    const text = await (await node.send(`-/names?limit=${pageNames}&after=${nameOfKey(afterKey)}`)).text()
    timesMs.push(performance.now() - startedMs)
    checkPage(node, afterKey, text)
  }
  const { p50Ms, p99Ms } = percentiles(timesMs)
  const cpuMs = (readCpu(node.pids).totalUs - beforeUs) / pages / 1000
  const heading = {
    key: 'list',
    work: `a page of ${pageNames} names from a random one on, median`,
    unit: 'ms',
  }
  return [single(heading, p50Ms, [`p99 ${p99Ms.toFixed(1)} ms`, `${cpuMs.toFixed(1)} ms CPU each`])]
}

/** The scan with which a store answers its first read lease. @type {Step} */
async function sums(context) {
  const node = await context.node()
  const usage = await measureWork([node], context.say, async () => {
    while (!(await (await node.send('-/lease', { method: 'POST' })).text()).includes('"sums"'))
      await delay(pollMs)
  })
  return [timeLine('sums', 'compute the sums for read leases', usage, node.photos)]
}

/** As a replicator does, it asks both nodes for the totals of their digests. @type {Step} */
async function compare({ data, say, ...context }) {
  const first = await context.node()
  return withScope(async (scope) => {
    // Neither store gets a write or compacts during this step, so they can share their files.
    const volumes = join(scope.directory(`${data}-replica`), 'volumes')
    mkdirSync(volumes)
    for (const name of readdirSync(join(data, 'volumes')))
      linkSync(join(data, 'volumes', name), join(volumes, name))
    const second = await scope.use(startNode(`${data}-replica`))
    const target = `-/digest?before=${Date.now()}&total=1`
    const totalOf = async (/** @type {Node} */ node) => (await (await node.send(target)).text()).trim()
    const usage = await measureWork([first, second], say, () =>
      Promise.all([totalOf(first), totalOf(second)]),
    )
    const [one, other] = usage.result
    const { photos } = first
    if (one !== other || JSON.parse(one).live.count !== photos)
      throw new Error(`the digests of ${photos} photos are ${one} and ${other}`)
    return [timeLine('compare', 'compare two equal nodes, CPU of both', usage, photos, [peakOf(first)])]
  })
}

/** Adds a volume of which half is garbage, and compacts it. That includes measuring the garbage of all volumes. @type {Step} */
async function compact({ data, say, ...context }) {
  await context.stop()
  await write(data, 'replace', compactedPhotos, say)
  const node = await context.node()
  const indexedSince = () => statSync(join(data, 'names', 'index.json'), { throwIfNoEntry: false })?.mtimeMs
  const sinceMs = indexedSince()
  if (sinceMs !== undefined) await measureWork([node], say, (report) => untilIndexed(node, report))
  const usage = await measureWork([node], say, async (report) => {
    const volume = await compactVolume(node, report)
    report('the volume is being removed')
    while ((await node.stats()).volumes.some(({ id }) => id === volume.volumeId)) await delay(pollMs)
    if (sinceMs !== undefined) await untilIndexed(node, report)
    return volume
  })
  if (indexedSince() !== sinceMs) throw new Error('the compaction made the store rebuild its name index')
  const { movedNeedles, movedBytes } = usage.result
  const work = `compact a volume, ${sinceMs === undefined ? 'without' : 'with'} a name index`
  const notes = [`${movedNeedles} photos and ${mebibytes(movedBytes)} moved`, peakOf(node)]
  return [timeLine('compact', work, usage, node.photos, notes)]
}

export const steps = { fill, open, get, index, list, sums, compare, compact }

/** Call it before the daemon starts. @param {string} data */
export function removeNameIndex(data) {
  rmSync(join(data, 'names'), { recursive: true, force: true })
}

/** @param {Node} node @param {(progress: string) => void} report @returns {Promise<import('@backpack/store').CompactedVolume>} */
async function compactVolume(node, report) {
  const body = JSON.stringify({ garbageRatioMin: 0.4 })
  const response = await node.send('-/compact', {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json' },
  })
  const input = Readable.fromWeb(/** @type {import('node:stream/web').ReadableStream} */ (response.body))
  for await (const line of createInterface({ input })) {
    const { progress, result, error } = JSON.parse(line || '{}')
    if (progress) report(`${mebibytes(progress.movedBytes)} of ${mebibytes(progress.totalBytes)} moved`)
    if (result?.volumes.length === 1 && result.volumes[0].outcome === 'removed') return result.volumes[0]
    if (result || error) throw new Error(`one volume with replaced photos was to be removed, but: ${line}`)
  }
  throw new Error('the compaction ended without a result')
}

/** Returns the most private memory that the process of the index had meanwhile. @param {Node} node @param {(progress: string) => void} report */
async function untilIndexed(node, report) {
  await node.send('-/names?limit=1').catch(() => undefined)
  for (let peakBytes = 0; ; await delay(pollMs)) {
    const { nameIndex } = await node.stats()
    if (nameIndex.reason !== undefined)
      throw new Error(`the name index is ${nameIndex.state}: ${nameIndex.reason}`)
    for (const pid of processTree(node.pids).slice(1))
      peakBytes = Math.max(peakBytes, readProcBytes(`${pid}/status`, 'RssAnon'))
    if (nameIndex.state === 'making') report(`${(nameIndex.progress * 100).toFixed(1)} % of the name index`)
    if (nameIndex.state !== 'ready') continue
    // A listing waits for the last few blocks.
    await node.send('-/names?limit=1')
    if (!('attributes' in (await node.stats()).nameIndex)) return peakBytes
  }
}

/** A page must have exactly the stored names after the key, with their MD5s. @param {Node} node @param {number} afterKey @param {string} text */
function checkPage({ photos }, afterKey, text) {
  const lines = text.trimEnd().split('\n')
  if (lines.length !== pageNames)
    throw new Error(`the page after ${nameOfKey(afterKey)} has ${lines.length} names`)
  let key = afterKey
  for (const line of lines) {
    do key++
    while (numberOf(key) >= photos)
    const { name, etagAttribute } = photo(numberOf(key))
    const listed = JSON.parse(line)
    if (listed.name !== name || listed.attributes?.etag !== etagAttribute)
      throw new Error(`a page has ${line} in the place of ${name}`)
  }
}

/**
 * @param {string} key @param {string} work @param {{ seconds: number, cpuUs: number, latenciesMs?: number[] }} usage
 * @param {number} photos @param {string[]} notes
 */
function timeLine(key, work, { seconds, cpuUs, latenciesMs }, photos, notes = []) {
  const all = [`${(cpuUs / 1e6).toFixed(1)} s CPU, ${(cpuUs / photos).toFixed(2)} µs per photo`, ...notes]
  if (latenciesMs !== undefined) {
    const longestMs = latenciesMs.reduce((most, ms) => Math.max(most, ms), 0)
    all.push(
      `GET meanwhile: p99 ${percentiles(latenciesMs).p99Ms.toFixed(1)} ms, longest ${longestMs.toFixed(0)} ms`,
    )
  }
  return single({ key, work, unit: 's' }, seconds, all)
}

/** @param {Node} node @param {string} field */
function memoryOf({ pids }, field) {
  return readProcBytes(`${required(pids[0])}/status`, field)
}

/** @param {Node} node */
function peakOf(node) {
  return `peak ${mebibytes(memoryOf(node, 'VmHWM'))}`
}

/** @param {number} bytes */
function mebibytes(bytes) {
  return `${Math.round(bytes / mebibyte)} MiB`
}
