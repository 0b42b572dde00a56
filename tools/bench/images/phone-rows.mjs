// The first view of a phone's photo through `backpack start`, against imgproxy, which reads a local file and keeps nothing.
import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { extname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { bucket } from '../gateway/system.mjs'
import { inParallel, range } from '../lists.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { readCpuWithEndedUs } from '../store/measure/process-cpu.mjs'
import { compare } from '../store/report/row.mjs'
import { jpegQuality, sharp, upload, webpQuality } from './system.mjs'
/** @import { Line } from '../types.js' */
/** @import { Ours, Peer } from './system.mjs' */

/**
 * A round has `copies` uploads of the photo, because /proc counts in steps of 10 ms. `least` is the goal. The default output is WebP.
 * @typedef {{ format: keyof typeof suffixes, output?: 'jpeg', widths: number[], isSerial?: boolean, copies: number, least: number }} Row
 */

const fiveWidths = [200, 400, 800, 1_280, 1_920]
const suffixes = { heic: /^\.(heic|heif|hif)$/i, jpeg: /^\.jpe?g$/i, png: /^\.png$/i, webp: /^\.webp$/i }
const quietMs = 150
const quietChecksMax = 40
const attemptsMax = 10
/** Until then, compiling the code of the server costs about as much as running it. */
const warmUpViews = 600

/** @type {Record<string, Row>} */
export const phoneRows = {
  'heic-five': { format: 'heic', widths: fiveWidths, copies: 1, least: 2 },
  'heic-serial': { format: 'heic', widths: fiveWidths, isSerial: true, copies: 1, least: 2 },
  'heic-400': { format: 'heic', widths: [400], copies: 1, least: 1 },
  'jpeg-five': { format: 'jpeg', widths: fiveWidths, copies: 2, least: 2 },
  'jpeg-400': { format: 'jpeg', widths: [400], copies: 12, least: 1 },
  'jpeg-jpeg': { format: 'jpeg', output: 'jpeg', widths: [400], copies: 12, least: 1 },
  'jpeg-1280': { format: 'jpeg', widths: [1_280], copies: 4, least: 1 },
  'png-400': { format: 'png', widths: [400], copies: 8, least: 1 },
  'webp-400': { format: 'webp', widths: [400], copies: 8, least: 1 },
}

/**
 * A line for each photo of the row's format. Its ratio is imgproxy's time divided by ours, as a ratio of speeds is.
 * @param {{ server: Ours, imgproxy: Peer, photos: string, runs: number, say: (text: string) => void }} context
 * @param {string} key @param {Row} row @returns {Promise<Line[]>}
 */
export async function measurePhones({ server, imgproxy, photos, runs, say }, key, row) {
  const names = readdirSync(photos).filter((name) => suffixes[row.format].test(extname(name)))
  if (names.length === 0) say(`• ${key} is left out: give --photos a folder with ${row.format} files`)
  const widths =
    row.widths.length === 1
      ? `${row.widths[0]} px ${row.output ?? 'webp'}`
      : `five widths ${row.isSerial ? 'one after the other' : 'together'}`
  /** @type {Line[]} */
  const lines = []
  for (const name of names.toSorted()) {
    const path = join(photos, name)
    // Neither server enlarges.
    if ((await sharp(path).metadata()).autoOrient.width < Math.max(...row.widths)) continue
    const contenders = {
      ours: () => view(server, path, row),
      theirs: () => viewAtImgproxy(imgproxy, name, row),
    }
    // The first photo starts the image workers, and compiles their code.
    const results = await interleave(contenders, { runs, warmUp: lines.length === 0 }, (each) => each())
    const heading = { key, work: `${name}, ${widths}`, unit: 'ms CPU', goal: { least: row.least } }
    const sizes = `${results.ours[0]?.bytes} against ${results.theirs[0]?.bytes} bytes`
    const line = compare({ ...heading, field: 'cpuMs' }, results, 'imgproxy', [sizes])
    say(`• ${line.work}: ${Math.round(line.ours)} against ${Math.round(line.theirs)} ms`)
    lines.push({ ...line, value: 1 / line.value })
  }
  return lines
}

/** Gives Backpack the first views that a server in use has behind it. imgproxy is compiled ahead. @param {Ours} server */
export async function warmUp(server) {
  const create = /** @type {const} */ ({ width: 64, height: 48, channels: 3, background: 'teal' })
  const photo = await sharp({ create }).jpeg().toBuffer()
  await inParallel(2, range(warmUpViews), async (number) => {
    await upload(server, `public/warm-${number}`, photo, 'image/jpeg')
    await fetchPatiently(server, `/${bucket}/public/warm-${number}?w=32&fm=webp`)
  })
}

/** @param {Ours} server @param {string} path @param {Row} row */
async function view(server, path, row) {
  const keys = range(row.copies).map(() => `public/${randomUUID()}${extname(path)}`)
  for (const key of keys) await upload(server, key, readFileSync(path), `image/${row.format}`)
  return measure(
    server,
    row,
    (copy, width) => `/${bucket}/${keys[copy]}?w=${width}&fm=${row.output ?? 'webp'}`,
  )
}

/** Both servers use their default settings, except that imgproxy gets our qualities. @param {Peer} server @param {string} name @param {Row} row */
function viewAtImgproxy(server, name, row) {
  const options = row.output === 'jpeg' ? `f:jpg/q:${jpegQuality}` : `f:webp/q:${webpQuality}`
  const source = Buffer.from(`local:///${encodeURIComponent(name)}`).toString('base64url')
  return measure(server, row, (_, width) => `/unsigned/w:${width}/${options}/${source}`)
}

/** @param {Peer} server @param {Row} row @param {(copy: number, width: number) => string} targetOf */
async function measure(server, { output, widths, isSerial, copies }, targetOf) {
  const beforeUs = await cpuWhenQuiet(server)
  let bytes = 0
  for (const copy of range(copies))
    await inParallel(isSerial ? 1 : widths.length, widths, async (width) => {
      const variant = await fetchPatiently(server, targetOf(copy, width))
      const found = await sharp(variant).metadata()
      if (found.width !== width || found.format !== (output ?? 'webp'))
        throw new Error(
          `${server.label} gives a ${found.format} of ${found.width} pixels instead of ${width}`,
        )
      bytes += variant.length
    })
  return { cpuMs: ((await cpuWhenQuiet(server)) - beforeUs) / 1000 / copies, bytes: bytes / copies }
}

/** On a busy machine, a request can wait so long that it is refused. @param {Peer} server @param {string} target */
async function fetchPatiently({ port }, target) {
  for (let attempt = 1; ; attempt++) {
    const response = await fetch(`http://127.0.0.1:${port}${target}`)
    const body = Buffer.from(await response.arrayBuffer())
    if (response.ok) return body
    if (attempt === attemptsMax || !body.includes('COORDINATOR_BUSY'))
      throw new Error(`${target}: ${response.status} ${body.toString()}`)
  }
}

/** Work goes on after a response, such as storing the variant. @param {Peer} server */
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
