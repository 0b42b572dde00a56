// The first view of a phone's photo through `backpack start`, against a shell loop around vipsthumbnail.
import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { basename, extname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { bucket } from '../gateway/system.mjs'
import { inParallel, range } from '../lists.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { readCpuWithEndedUs, readEndedChildrenUs } from '../store/measure/process-cpu.mjs'
import { compare } from '../store/report/row.mjs'
import { sharp, upload, webpQuality } from './system.mjs'
/** @import { Line } from '../types.js' */
/** @import { Ours } from './system.mjs' */

/**
 * A round has `copies` uploads of the photo, because /proc counts in steps of 10 ms. `least` is the goal.
 * @typedef {{ format: 'heic' | 'jpeg', widths: number[], isSerial?: boolean, copies: number, least: number }} Row
 */

const fiveWidths = [200, 400, 800, 1_280, 1_920]
const suffixes = { heic: /^\.(heic|heif|hif)$/i, jpeg: /^\.jpe?g$/i }
const quietMs = 150
const quietChecksMax = 40
const attemptsMax = 10
const programMsMax = 120_000

/** @type {Record<string, Row>} */
export const phoneRows = {
  'heic-five': { format: 'heic', widths: fiveWidths, copies: 1, least: 2.5 },
  'heic-serial': { format: 'heic', widths: fiveWidths, isSerial: true, copies: 1, least: 2.5 },
  'heic-400': { format: 'heic', widths: [400], copies: 1, least: 1.25 },
  'jpeg-five': { format: 'jpeg', widths: fiveWidths, copies: 1, least: 1.3 },
  'jpeg-400': { format: 'jpeg', widths: [400], copies: 4, least: 1.7 },
}

/**
 * A line for each photo of the row's format. Its ratio is vipsthumbnail's time divided by ours, as a ratio of speeds is.
 * @param {{ server: Ours, photos: string, work: string, runs: number, say: (text: string) => void }} context
 * @param {string} key @param {Row} row @returns {Promise<Line[]>}
 */
export async function measurePhones({ server, photos, work, runs, say }, key, row) {
  const names = readdirSync(photos).filter((name) => suffixes[row.format].test(extname(name)))
  if (names.length === 0) say(`• ${key} is left out: give --photos a folder with ${row.format} files`)
  const widths =
    row.widths.length === 1
      ? `${row.widths[0]} px`
      : `five widths ${row.isSerial ? 'one after the other' : 'together'}`
  const lines = []
  for (const name of names.toSorted()) {
    const path = join(photos, name)
    const contenders = { ours: () => view(server, path, row), theirs: () => runProgram(work, path, row) }
    // The first photo starts the image workers, and compiles their code.
    if (lines.length === 0) await contenders.ours()
    const results = await interleave(contenders, { runs }, (measure) => measure())
    const heading = { key, work: `${name}, ${widths}`, unit: 'ms CPU', goal: { least: row.least } }
    const sizes = `${results.ours[0]?.bytes} against ${results.theirs[0]?.bytes} bytes`
    const line = compare({ ...heading, field: 'cpuMs' }, results, 'vipsthumbnail', [sizes])
    say(`• ${line.work}: ${Math.round(line.ours)} against ${Math.round(line.theirs)} ms`)
    lines.push({ ...line, value: 1 / line.value })
  }
  return lines
}

/** @param {Ours} server @param {string} path @param {Row} row */
async function view(server, path, { format, widths, isSerial, copies }) {
  const keys = range(copies).map(() => `public/${randomUUID()}${extname(path)}`)
  for (const key of keys) await upload(server, key, readFileSync(path), `image/${format}`)
  const beforeUs = await cpuWhenQuiet(server)
  let bytes = 0
  for (const key of keys)
    await inParallel(isSerial ? 1 : widths.length, widths, async (width) => {
      const variant = await fetchPatiently(server, `/${bucket}/${key}?w=${width}&fm=webp&q=${webpQuality}`)
      bytes += await checkedLength(variant, width, `${server.label}, for ${basename(path)},`)
    })
  return { cpuMs: ((await cpuWhenQuiet(server)) - beforeUs) / 1000 / copies, bytes: bytes / copies }
}

/** On a busy machine, a request can wait so long that it is refused. @param {Ours} server @param {string} target */
async function fetchPatiently({ port }, target) {
  for (let attempt = 1; ; attempt++) {
    const response = await fetch(`http://127.0.0.1:${port}${target}`)
    const body = Buffer.from(await response.arrayBuffer())
    if (response.ok) return body
    if (attempt === attemptsMax || !body.includes('COORDINATOR_BUSY'))
      throw new Error(`${target}: ${response.status} ${body.toString()}`)
  }
}

/** Work goes on after a response, such as storing the variant. @param {Ours} server */
async function cpuWhenQuiet({ pids }) {
  let lastUs = readCpuWithEndedUs(pids)
  for (let check = 0; check < quietChecksMax; check++) {
    await delay(quietMs)
    const earlierUs = lastUs
    lastUs = readCpuWithEndedUs(pids)
    if (lastUs === earlierUs) break
  }
  return lastUs
}

/** @param {string} work @param {string} path @param {Row} row */
async function runProgram(work, path, { widths, copies }) {
  const output = join(work, 'thumbnail.webp')
  const target = `${output}[Q=${webpQuality},effort=2,strip]`
  // Loading sharp sets VIPSHOME, which would hide the system's HEIC module.
  const env = { PATH: process.env['PATH'] }
  const beforeUs = readEndedChildrenUs()
  let bytes = 0
  for (const width of range(copies).flatMap(() => widths)) {
    const args = [path, '--size', `${width}x`, '--output', target]
    await promisify(execFile)('vipsthumbnail', args, { env, timeout: programMsMax })
    bytes += await checkedLength(readFileSync(output), width, `vipsthumbnail, for ${basename(path)},`)
  }
  return { cpuMs: (readEndedChildrenUs() - beforeUs) / 1000 / copies, bytes: bytes / copies }
}

/** @param {Buffer} variant @param {number} width @param {string} label */
async function checkedLength(variant, width, label) {
  const found = await sharp(variant).metadata()
  if (found.width !== width || found.format !== 'webp')
    throw new Error(`${label} gives a ${found.format} of ${found.width} pixels instead of a WebP of ${width}`)
  return variant.length
}
