// The operations of a photo application, as the AWS SDK for JavaScript and boto3 send them. The clients are in tools/s3-clients/bench.
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { workspaceRoot } from '../../setup/commands.mjs'
import { python, s3ClientsFolder } from '../../setup/programs.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { required } from '../lists.mjs'
import { interleave, median, medianOf } from '../store/measure/interleave.mjs'
import { syncDisks } from '../store/measure/memory.mjs'
import { readCpu, readCpuByThread, readDeviceBytes } from '../store/measure/process-cpu.mjs'
import { compare, cpu, single } from '../store/report/row.mjs'
import { runProgram } from '../store/servers/child.mjs'
import { programIn } from './backpack.mjs'
import { earlierKey, kinds, startContenders } from './contenders.mjs'
import { indexDelayMs, untilQuiet, withFreshServers } from './rows.mjs'
/** @import { Contender } from './contenders.mjs' */
/** @import { Line } from '../types.js' */

/**
 * `stored` objects are uploaded first. A run ends after `countMax` operations, each of which lists or deletes `entries` names.
 * `least` is the goal for the SDK for JavaScript with one copy over HTTP. Otherwise the goal is 1, unless the row is `isRewrite`.
 * @typedef {{ work: string, operation: string, bytes: number, atOnce: number, countMax: number, stored?: number, entries?: number, least?: number, isRewrite?: boolean }} Operation
 * @typedef {Operation & { client: keyof typeof clients }} SdkRow
 * @typedef {import('./rows.mjs').Context & { only: string[], contenders: string[], earlier?: string | undefined }} Context
 * @typedef {{ requests: number, seconds: number }} Done
 */

const loadMsMax = 300_000
/** How many requests warm a server up. */
const warmUps = { cheap: 15_000, other: 1_500 }
const small = { bytes: 20_000, atOnce: 8, countMax: 10_000 }
const photo = { bytes: 3_000_000, atOnce: 8, countMax: 80 }
const video = { bytes: 100_000_000, atOnce: 1, countMax: 3 }
const read = { stored: 16, countMax: 100_000 }
/** An object is stored together with its tags, ACL and headers, so these rows write it again. */
const rewrite = { ...photo, stored: 16, atOnce: 1, countMax: 40, isRewrite: true }

/** @type {Record<string, Operation>} */
const operations = {
  'put-small': { ...small, work: 'PUT 20 KB', operation: 'put', least: 2 },
  create: { ...small, work: 'PUT 20 KB with If-None-Match', operation: 'create', least: 1.5 },
  put: { ...photo, work: 'PUT 3 MB', operation: 'put', least: 2 },
  stream: { ...photo, work: 'PUT 3 MB from a file', operation: 'stream', least: 2 },
  form: { ...photo, work: 'a form of 3 MB', operation: 'form' },
  slow: { ...photo, work: 'PUT 3 MB to a link at 2 MB/s', operation: 'slow', atOnce: 16 },
  parts: { ...video, work: 'upload 100 MB in parts', operation: 'parts', least: 2 },
  'get-small': { ...small, ...read, work: 'GET 20 KB', operation: 'get', least: 2.5 },
  get: { ...photo, ...read, work: 'GET 3 MB', operation: 'get', least: 2 },
  'get-parts': { ...video, ...read, work: 'GET 100 MB in parts', operation: 'get', stored: 1 },
  range: {
    ...video,
    ...read,
    work: 'a range of 64 KB',
    operation: 'range',
    stored: 1,
    atOnce: 8,
    least: 1.5,
  },
  head: { ...photo, ...read, work: 'HEAD', operation: 'head', least: 2 },
  copy: { ...photo, work: 'copy 3 MB', operation: 'copy', stored: 16, least: 2 },
  tag: { ...rewrite, work: 'tag 3 MB', operation: 'tag' },
  acl: { ...rewrite, work: 'publish and withdraw 3 MB by its ACL', operation: 'acl', countMax: 20 },
  headers: { ...rewrite, work: 'change a header of 3 MB', operation: 'headers' },
  delete: { ...small, work: 'delete 300 objects', operation: 'delete', entries: 300, atOnce: 1, countMax: 5 },
  folders: {
    ...small,
    work: 'a page of 500 folders',
    operation: 'folders',
    ...{ stored: 500, entries: 500, atOnce: 1, least: 1.5 },
  },
}

const clients = {
  js: {
    label: 'SDK for JavaScript',
    /** @param {object} load */
    async run(load) {
      /** @type {{ runLoad(load: object): Promise<Done> }} */
      const { runLoad } = await import(pathToFileURL(join(s3ClientsFolder, 'bench/sdk.mjs')).href)
      return runLoad(load)
    },
  },
  boto: {
    label: 'boto3',
    /** @param {object} load @returns {Promise<Done>} */
    async run(load) {
      const args = [join(s3ClientsFolder, 'bench/boto3_load.py'), JSON.stringify(load)]
      return JSON.parse(await runProgram(python, args, loadMsMax, '.', { AWS_EC2_METADATA_DISABLED: 'true' }))
    },
  },
}

/** Such as `js-put` and `boto-put-serial`. @type {Record<string, SdkRow>} */
export const sdkRows = {}
for (const client of /** @type {const} */ (['js', 'boto']))
  for (const [key, row] of Object.entries(operations)) {
    sdkRows[`${client}-${key}`] = { ...row, client }
    if (row.atOnce > 1) sdkRows[`${client}-${key}-serial`] = { ...row, client, atOnce: 1 }
  }

/** Each Backpack, and the rival with the same number of copies and the same protocol. */
const rivals = { start: 'weed', 'start-tls': 'weed-tls', two: 'seaweedfs', 'two-tls': 'seaweedfs-tls' }

/** Servers take long to start, so rows share them until they have stored this much in each copy. */
export const sharedBytesMax = 2e9

/** The most that a row stores in each copy. @param {SdkRow} row @param {number} runs */
export const sdkBytesMax = ({ bytes, stored = 0, countMax, entries = 1, operation }, runs) =>
  bytes * (stored + (/^(?:get|range|head|folders)$/.test(operation) ? 0 : (runs + 1) * countMax * entries))

/** @param {Context} context @returns {Promise<Line[]>} */
export async function measureSdkRows(context) {
  /** @type {Line[]} */
  const lines = []
  for (const pair of Object.entries(rivals).filter(([ours]) => context.contenders.includes(ours))) {
    const chosen = Object.entries(kinds).filter(
      ([key]) => pair.includes(key) && context.contenders.includes(key),
    )
    const left = Object.entries(sdkRows).filter(([key]) => context.only.includes(key))
    while (left.length > 0)
      await withFreshServers(context, async (scope) => {
        const contenders = await startContenders(context, chosen, scope)
        for (let bytes = 0; bytes < sharedBytesMax && left.length > 0; left.shift()) {
          const [key, row] = required(left[0])
          lines.push(...(await measureRow(context, contenders, { ...row, key, name: pair[0] })))
          bytes += sdkBytesMax(row, context.runs)
        }
      })
  }
  return lines
}

/**
 * `name` is that of our contender.
 * @param {Context} context @param {Record<string, Contender>} all @param {SdkRow & { key: string, name: string }} row
 * @returns {Promise<Line[]>}
 */
async function measureRow(context, all, row) {
  const { key, name } = row
  // SeaweedFS 4.18 responds to these ACLs with 500.
  const contenders = Object.fromEntries(
    Object.entries(all).filter(([, { role }]) => role === 'ours' || row.operation !== 'acl'),
  )
  const { group, copies } = required(kinds[name])
  const setting = [
    clients[row.client].label,
    group?.startsWith('https') ? 'HTTPS' : 'HTTP',
    `copies: ${copies}`,
  ]
  const work = `${row.work}, ${row.atOnce === 1 ? 'one by one' : `${row.atOnce} at once`} (${setting.join(', ')})`
  context.say(`\n• ${work}`)
  const path = join(context.work, 'body')
  writeFileSync(path, randomBytes(row.bytes))
  const load = { ...row, path, folder: key }
  for (const contender of Object.values(contenders)) await fill(contender, load, 0, row.stored)
  if (row.operation === 'acl')
    for (const { folder } of Object.values(contenders)) {
      const words = ['bucket', 'object-acls', bucket, '--yes', '--file', join(folder, 'data')]
      await runProgram(process.execPath, [programIn(workspaceRoot), ...words], loadMsMax)
    }
  for (const contender of Object.values(contenders)) await warmUp(contender, load)
  const measured = await interleave(contenders, { runs: context.runs, warmUp: true }, (contender, round) =>
    measureRun(context, contender, load, round),
  )
  const ours = required(measured[name])
  const least = row.client === 'js' && name === 'start' ? (row.least ?? 1) : 1
  /** @param {(typeof ours)[]} series */
  const notesOf = (...series) => {
    const each = (/** @type {'perSecond' | 'writtenKb'} */ field) =>
      series.map((runs) => Number(medianOf(runs, field).toPrecision(3))).join(' against ')
    const share = Math.round(medianOf(ours, 'mainPercent'))
    return [`${each('perSecond')} per s`, `${each('writtenKb')} KB written`, `${share} % on the main thread`]
  }
  const others = Object.entries(contenders).filter(([other]) => other !== name)
  if (others.length === 0) return [single({ key, work, ...cpu }, medianOf(ours, 'cpuUs'), notesOf(ours))]
  return others.map(([other, { label }]) => {
    const theirs = required(measured[other])
    const goal = row.isRewrite || other === earlierKey(name) ? undefined : { least }
    const line = compare({ key, work, ...cpu, goal }, { ours, theirs }, label, notesOf(ours, theirs))
    return { ...line, value: median(ours.map((run, round) => required(theirs[round]).cpuUs / run.cpuUs)) }
  })
}

/** @param {Context} context @param {Contender} contender @param {SdkRow & { path: string }} row @param {number} round */
async function measureRun({ say, seconds }, contender, row, round) {
  const { pids, label, role } = contender
  const names = row.countMax * (row.entries ?? 1)
  const first = (row.stored ?? 0) + round * names
  if (row.operation === 'delete') await fill(contender, row, first, names)
  // What a rival has left unsynced would slow the syncs of the next contender.
  syncDisks()
  const read = () => ({
    totalUs: readCpu(pids).totalUs,
    // Without the main threads of its child processes.
    mainThreadUs:
      Object.entries(readCpuByThread(pids)).find(([name]) => name.endsWith(`/${pids[0]}`))?.[1] ?? 0,
    writtenBytes: readDeviceBytes(pids, 'write_bytes'),
  })
  const before = read()
  const done = await clients[row.client].run({ ...row, ...accessOf(contender), first, seconds })
  await untilQuiet(contender, role === 'ours' && row.stored === undefined ? indexDelayMs : 0)
  const after = read()
  const totalUs = after.totalUs - before.totalUs
  const run = {
    perSecond: done.requests / done.seconds,
    cpuUs: totalUs / done.requests,
    mainPercent: (100 * (after.mainThreadUs - before.mainThreadUs)) / totalUs,
    writtenKb: (after.writtenBytes - before.writtenBytes) / 1e3 / done.requests,
  }
  say(`  ${label}: ${done.requests} operations, ${Math.round(run.cpuUs)} µs each`)
  return run
}

/** The operations that a server has been warmed up with. @type {WeakMap<Contender, Set<string>>} */
const warmed = new WeakMap()

/**
 * Node optimizes a function only after thousands of calls, which a busy machine does not reach in a round. Large bodies would take too
 * long, so small ones stand in for them.
 * @param {Contender} contender @param {SdkRow & { path: string, folder: string }} row
 */
async function warmUp(contender, row) {
  const operation = /^(?:slow|parts)$/.test(row.operation) ? 'put' : row.operation
  const done = warmed.get(contender) ?? new Set()
  if (contender.role !== 'ours' || operation === 'delete' || done.has(operation)) return
  warmed.set(contender, done.add(operation))
  let load = { ...row, operation }
  if (operation !== 'range' && operation !== 'folders') {
    load = { ...load, bytes: small.bytes, path: `${row.path}.small`, folder: `${row.folder}.small` }
    writeFileSync(load.path, randomBytes(small.bytes))
    await fill(contender, load, 0, row.stored)
  }
  const countMax = /^(?:put|create|get|head|range)$/.test(operation) ? warmUps.cheap : warmUps.other
  const size = { first: row.stored ?? 0, countMax, atOnce: 8, seconds: loadMsMax / 1000 }
  await clients.js.run({ ...load, ...accessOf(contender), ...size })
}

/** @param {Contender} contender @param {SdkRow & { path: string }} row @param {number} first */
async function fill(contender, row, first, countMax = 0) {
  if (countMax === 0) return
  const load = { ...row, ...accessOf(contender), first, countMax, seconds: loadMsMax / 1000 }
  await clients.js.run({ ...load, operation: row.bytes === video.bytes ? 'parts' : 'put', atOnce: 8 })
  await untilQuiet(contender, indexDelayMs)
}

/** @param {Contender} contender */
function accessOf({ port, group, folder }) {
  const tls = group?.startsWith('https') && {
    endpoint: `https://127.0.0.1:${port}`,
    certFile: join(folder, 'cert.pem'),
  }
  const credentials = { accessKeyId: user, secretAccessKey: token }
  return { endpoint: `http://127.0.0.1:${port}`, ...tls, ...credentials, bucket }
}
