// The rows, and how one is measured: fill, warm up, then the contenders in turns.
import { spawnSync } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { required, sum } from '../lists.mjs'
import { withScope } from '../scope.mjs'
import { blobBytes } from '../store/blobs.mjs'
import { runWrk, wrkFaultReason } from '../store/load/wrk.mjs'
import { interleave } from '../store/measure/interleave.mjs'
import { dropCaches, syncDisks } from '../store/measure/memory.mjs'
import { readCpu, readCpuByProgram, readCpuByThread } from '../store/measure/process-cpu.mjs'
import { measureLoad } from '../store/measure/run-load.mjs'
import { isWrite, loadOf, pageKeys } from './loads.mjs'
/** @import { Contender, Kind } from './contenders.mjs' */
/** @import { Objects, Plan } from './loads.mjs' */

/**
 * `count` objects are read, or at most so many are uploaded in a run. `warmUp` requests come first, for Node's compiler.
 * `warmUpAgain` requests precede each run, if a run has too few to outweigh the code that V8 discards while others are measured.
 * A row with `sample` is uncached: the page cache is emptied before each run. `deletedRatio` adds names that are uploaded and deleted first.
 * @typedef {Objects & Pick<Plan, 'mode' | 'connections' | 'sample'> & { work: string, deletedRatio?: number, warmUp: number, warmUpAgain?: number, least?: number, group?: Contender['group'] }} Row
 * @typedef {import('../types.js').Session & { runs: number, seconds: number }} Context
 */

const largeBytes = 2 * 2 ** 20
const put = /** @type {const} */ ({ mode: 'put', folder: 'new', bytes: blobBytes, warmUp: 6_000 })
const get = /** @type {const} */ ({
  mode: 'get',
  folder: 'small',
  bytes: blobBytes,
  count: 4_000,
  warmUp: 12_000,
})
const large = { folder: 'large', bytes: largeBytes, connections: 8 }
const list = /** @type {const} */ ({
  mode: 'list',
  folder: 'names',
  bytes: 64,
  count: 20_000,
  warmUp: 3_000,
  warmUpAgain: 200,
})

/** @type {Record<string, Row>} */
export const rows = {
  put: { ...put, work: 'PUT 20 KB, 32 at once', connections: 32, count: 5_000 },
  'put-serial': { ...put, work: 'PUT 20 KB, one by one', connections: 1, count: 2_000 },
  delete: { ...put, work: 'DELETE, 32 at once', mode: 'delete', connections: 32, count: 5_000 },
  get: { ...get, work: 'GET 20 KB, 32 at once', connections: 32 },
  'get-uncached': {
    ...get,
    work: 'GET 20 KB, 32 at once',
    connections: 32,
    folder: 'uncached',
    sample: 4_000,
    warmUpAgain: 2_000,
  },
  'get-serial': { ...get, work: 'GET 20 KB, one by one', connections: 1 },
  miss: { ...get, work: 'a name that does not exist, 32 at once', mode: 'miss', connections: 32 },
  'large-put': { ...large, work: 'PUT 2 MB, 8 at once', mode: 'put', count: 100, warmUp: 100 },
  'large-get': {
    ...large,
    work: 'GET 2 MB, 8 at once',
    mode: 'download',
    count: 100,
    warmUp: 2_000,
    least: 1,
  },
  list: { ...list, work: 'a page of 1,000 names, 8 at once', connections: 8 },
  'list-four': { ...list, work: 'a page of 1,000 names, 4 at once', connections: 4 },
  'list-deleted': {
    ...list,
    work: 'a page of 1,000 names among 100 deleted ones, 4 at once',
    connections: 4,
    folder: 'thinned',
    deletedRatio: 0.1,
  },
  ...serverRows('http'),
  ...serverRows('https'),
}

/** @param {'http' | 'https'} group @returns {Record<string, Row>} */
function serverRows(group) {
  const scheme = group.toUpperCase()
  const medium = { group, folder: 'medium', bytes: 200 * 1024, connections: 32, count: 1_000 }
  return {
    [`${group}-get`]: { ...get, group, work: `${scheme} GET 20 KB`, connections: 32, least: 2 },
    [`${group}-get-200`]: { ...medium, work: `${scheme} GET 200 KB`, mode: 'download', warmUp: 4_000 },
    [`${group}-put-200`]: { ...medium, work: `${scheme} PUT 200 KB`, mode: 'put', warmUp: 1_000 },
    [`${group}-crowd`]: { ...get, group, work: `${scheme} GET 20 KB, 4,000 connections`, connections: 4_000 },
  }
}

/** @param {Omit<Row, 'count'>} row */
export const titleOf = (row) =>
  isWrite(row) ? row.work : `${row.work}, ${row.sample === undefined ? 'cached' : 'uncached'}`

/**
 * Rows with the same value share their servers. Uploads are removed with them, which bounds the disk space. An emptied cache or
 * deleted names would slow other rows.
 * @param {Row} row
 */
export const stageOf = (row) =>
  `${row.group} ${isWrite(row) || row.sample || row.deletedRatio ? row.folder : 'reads'}`

/** An uncached row warms up on other objects, so that its own reach no cache inside a server. @param {{ bytes: number }} objects */
export const warmUpObjectsOf = ({ bytes }) => ({ folder: 'warm-up', bytes, count: 2 * pageKeys })

/** Each worker and each store compiles for itself, and gets only a part of the requests. @param {Row} row @param {Kind} kind */
const warmUpOf = ({ warmUp, mode, bytes }, { parts = 1 }) =>
  warmUp * (mode === 'put' && bytes > blobBytes ? Math.min(parts, 3) : parts)

/** @param {Row} row @param {Kind} kind @param {number} runs */
export const bytesStoredMax = (row, kind, runs) =>
  kind.copies * row.bytes * (isWrite(row) ? warmUpOf(row, kind) + runs * row.count : row.count)

/** The rivals are compiled ahead of time, and only need their caches and connections. */
const warmUpSecondsMax = { ours: 30, bare: 15, rival: 1 }
const fillSecondsMax = 300
const commandMs = 60_000
/** A store writes its index up to a second after an upload. */
export const indexDelayMs = 1_100
const quiet = { windowMs: 100, cpuUsMax: 10_000, windowsMax: 50 }
/** A window is longer than the interval at which Backpack checks for a mass deletion. */
const settled = { windowMs: 6_000, cpuUsMax: 600_000, windowsMax: 20 }

/** `weed server` sometimes begins to use all cores for nothing. Its figures would flatter Backpack. */
export class BusyRival extends Error {}
const attemptsMax = 4

/**
 * Repeats `work`, which starts its servers, if a rival stays busy.
 * @template Result @param {Pick<Context, 'say'>} context @param {(scope: import('../types.js').Scope) => Promise<Result>} work
 */
export async function withFreshServers({ say }, work) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await withScope(work)
    } catch (error) {
      if (!(error instanceof BusyRival) || attempt === attemptsMax) throw error
      say(`  ${error.message}; starting again`)
    }
  }
}

/** Returns `measureRow` and its steps, for one set of servers. @param {Context} context */
export function rowMeter(context) {
  const { work, say, runs, seconds } = context
  /** @type {Set<string>} */
  const filledFolders = new Set()
  /** @type {Map<Contender, number>} */
  const uploads = new Map()

  /** Writes get new names, which are uploaded first for a delete. @param {Contender} contender @param {Objects} objects @param {Plan} plan */
  async function nextLoad(contender, objects, plan) {
    if (!isWrite(plan)) return loadOf(work, contender, objects, plan)
    const first = uploads.get(contender) ?? 0
    uploads.set(contender, first + objects.count)
    if (plan.mode === 'delete') {
      await writeAll(contender, { ...objects, first })
      await untilQuiet(contender, indexDelayMs)
    }
    return loadOf(work, contender, { ...objects, first }, plan)
  }

  /** @param {Contender} contender @param {Objects} row @param {'put' | 'delete'} mode */
  async function writeAll(contender, row, mode = 'put') {
    const plan = { mode, connections: row.bytes === largeBytes ? 8 : 32, seconds: fillSecondsMax }
    const written = await run(contender, loadOf(work, contender, row, plan))
    if (written < row.count) throw new Error(`${contender.label} took only ${written} of ${row.count} writes`)
  }

  /** @param {Contender} contender @param {Row} row */
  async function fill(contender, row) {
    await writeAll(contender, row)
    if (row.sample !== undefined) await writeAll(contender, warmUpObjectsOf(row))
    if (row.deletedRatio === undefined) return
    const deleted = { ...row, first: row.count, count: Math.round(row.deletedRatio * row.count) }
    await writeAll(contender, deleted)
    await writeAll(contender, deleted, 'delete')
  }

  /**
   * Each row has its own warm-up: concurrent requests reach the stores in batches, so they leave the code for single ones cold.
   * @param {Contender} contender @param {Row} row
   */
  async function warmUp(contender, row, requestsMax = warmUpOf(row, contender)) {
    const plan = {
      mode: row.mode,
      connections: row.connections,
      seconds: warmUpSecondsMax[contender.role],
      requestsMax,
    }
    const read = row.sample === undefined ? row : warmUpObjectsOf(row)
    const objects = isWrite(row) ? { ...row, count: plan.requestsMax } : read
    await run(contender, await nextLoad(contender, objects, plan))
    await untilQuiet(contender)
  }

  /** @param {Contender} contender @param {Row} row @param {number} round */
  async function measureRun(contender, row, round) {
    const { mode, connections, sample, warmUpAgain } = row
    if (warmUpAgain !== undefined) await warmUp(contender, row, warmUpAgain)
    // Thousands of handshakes take seconds.
    const plan = {
      mode,
      connections,
      sample,
      seconds: connections > 1_000 ? (row.group === 'https' ? 10 : 4) * seconds : seconds,
      ...(mode !== 'put' && { seed: round + 1 }),
    }
    /** @type {Record<string, number>} */
    let before = {}
    /** @type {Record<string, number>} */
    let threadsBefore = {}
    const prepare = async () => {
      const { args } = await nextLoad(contender, row, plan)
      // What a rival has left unsynced would slow the syncs of the next contender.
      if (isWrite(row)) syncDisks()
      if (sample !== undefined) dropCaches([contender.folder], { inodes: false })
      before = readCpuByProgram(contender.pids)
      threadsBefore = readCpuByThread(contender.pids)
      return [...args]
    }
    const load = loadOf(work, contender, { ...row, count: 0 }, plan)
    const measured = await measureLoad(context, contender, {
      ...load,
      args: [],
      prepare,
      settle: () =>
        untilQuiet(contender, row.folder === put.folder && contender.role !== 'rival' ? indexDelayMs : 0),
    })
    const programs = Object.entries(readCpuByProgram(contender.pids))
      .map(([name, us]) => ({ name, cpuUs: Math.round((us - (before[name] ?? 0)) / measured.requests) }))
      .filter(({ cpuUs }) => cpuUs >= measured.cpuUs / 100)
    const shares = programs.map(({ name, cpuUs }) => `${name} ${cpuUs}`).join(', ')
    say(
      `  ${contender.label}: ${Math.round(measured.perSecond)}/s, ${Math.round(measured.cpuUs)} µs (${shares})`,
    )
    const threadsUs = Object.entries(readCpuByThread(contender.pids))
      .map(([name, us]) => (us - (threadsBefore[name] ?? 0)) / measured.requests)
      .sort((one, other) => other - one)
    const busyUs = threadsUs.filter((us) => us >= measured.cpuUs / 100).map(Math.round)
    if (row.group !== undefined) say(`    by thread: ${busyUs.join(', ')}`)
    return { ...measured, programs, busiestUs: threadsUs[0] ?? 0 }
  }

  /** @param {Record<string, Contender>} all @param {Row} row */
  async function measureRow(all, row) {
    say(`\n• ${titleOf(row)}`)
    const entries = Object.entries(all).filter(([, contender]) => takesPart(contender, row))
    const contenders = entries.map(([, contender]) => contender)
    if (!isWrite(row) && !filledFolders.has(row.folder)) {
      for (const contender of contenders) await fill(contender, row)
      syncDisks()
      await Promise.all(contenders.map(untilSettled))
    }
    for (const contender of inWarmUpOrder(contenders)) await warmUp(contender, row)
    syncDisks()
    filledFolders.add(row.folder)
    const measured = await interleave(Object.fromEntries(entries), { runs }, (contender, round) =>
      measureRun(contender, row, round),
    )
    for (const [key, contender] of entries) {
      const objects =
        row.mode === 'put' ? sum(required(measured[key]).map(({ requests }) => requests)) : row.count
      if (row.mode !== 'delete') checkCopies(contender, objects * row.bytes)
    }
    return measured
  }

  return { measureRow, writeAll, warmUp, measureRun }
}

/**
 * V8 discards compiled code in an idle process. So the rivals come first, and then the longest warm-up: no Backpack waits long for its run.
 * @param {Contender[]} contenders
 */
function inWarmUpOrder(contenders) {
  const rankOf = (/** @type {Contender} */ { role, parts = 1 }) => (role === 'rival' ? 0 : 1 / parts)
  return contenders.toSorted((one, other) => rankOf(one) - rankOf(other))
}

/** @param {Pick<Contender, 'role' | 'group'>} contender @param {Row} row */
export const takesPart = ({ role, group }, row) =>
  group === row.group && (role !== 'bare' || row.bytes === blobBytes)

/** Returns the number of requests. @param {Contender} contender @param {ReturnType<typeof loadOf>} load */
async function run({ port, label }, load) {
  const result = await runWrk(port, { ...load, args: [...load.args] })
  const fault = wrkFaultReason(result, load.bytesPerAnswerMin)
  if (fault !== undefined) throw new Error(`${label}: ${fault}`)
  return result.requests
}

/** Throws if the contender's files are too small to hold all copies. @param {Contender} contender @param {number} bytes of one */
function checkCopies({ folder, copies, label }, bytes) {
  const options = /** @type {const} */ ({ encoding: 'utf8', timeout: commandMs })
  // The exit code is ignored, because files may vanish meanwhile.
  const usedBytes = Number.parseInt(spawnSync('du', ['-sk', folder], options).stdout, 10) * 1024
  if (!(usedBytes >= copies * bytes))
    throw new Error(`${label} holds ${usedBytes} bytes, less than ${copies} copies of ${bytes}`)
}

/** Waits for the work that follows the responses, such as copies and indexes. @param {Contender} contender */
export async function untilQuiet({ pids, role, label, group }, delayMs = 0) {
  await delay(delayMs)
  if (await becomesQuiet(pids, quiet)) return
  if (role === 'rival' && group !== undefined) throw new BusyRival(`${label} stays busy without requests`)
  if (role === 'rival') warnOfBusy(label)
}

/** Waits for the longer work that follows a start or many writes. @param {Contender} contender */
export async function untilSettled({ pids, label }) {
  if (!(await becomesQuiet(pids, settled))) warnOfBusy(label)
}

/** @param {number[]} pids @param {typeof quiet} limits */
async function becomesQuiet(pids, { windowMs, cpuUsMax, windowsMax }) {
  for (let window = 0; window < windowsMax; window++) {
    const beforeUs = readCpu(pids).totalUs
    await delay(windowMs)
    if (readCpu(pids).totalUs - beforeUs <= cpuUsMax) return true
  }
  return false
}

/** @param {string} label */
function warnOfBusy(label) {
  process.stderr.write(`  Warning: ${label} stays busy without requests, which distorts all figures\n`)
}
