// The rows that measure the rate of GETs on throttled disks: healthy, with a slow or frozen one, and beside background work.
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { interleave, medianOf } from '../store/measure/interleave.mjs'
import { readMachineBusyUs } from '../store/measure/process-cpu.mjs'
import { runProgram } from '../store/servers/child.mjs'
import { oneRead } from './counted-rows.mjs'
import { runLoad } from './load.mjs'
/** @import { Outcome } from './load.mjs' */
/** @import { Figure, Row } from './main.mjs' */
/** @import { Subject } from './subject.mjs' */

/** How long a server may take to notice a sick disk. */
export const graceMs = 5_000
/** The throttle allows a burst at first. */
export const rampMs = 1_000
/** The pause leaves the CPU to the GETs. */
const uploadPlan = { clients: 16, pauseMs: 200 }
/** Unlike a real store, this one fits in memory, so readahead, a scrub or a backup would cache photos before they are requested. */
const dropEveryMs = { usual: 1_000, background: 250 }
const backupEndMs = 120_000

/** @typedef {{ fromMs: number, toMs: number }} Window The part of a load that counts. */
/** @param {number} fromMs @param {number} seconds @returns {Window} */
export const windowOf = (fromMs, seconds) => ({ fromMs, toMs: fromMs + seconds * 1000 })
/** @type {NonNullable<Row['appliesTo']>} */
const hasCopies = ({ copies }) => copies > 1

/** @type {Record<string, Row>} */
export const throttledRows = {
  rate: {
    async measure(subject, seconds) {
      const { subject: runs } = await interleave({ subject }, { runs: subject.runs }, () =>
        measureHealthy(subject, seconds),
      )
      const [ours, reads, serverUs] = [
        medianOf(runs, 'ours'),
        medianOf(runs, 'reads'),
        medianOf(runs, 'serverUs'),
      ]
      const notes = [
        `${Math.round(medianOf(runs, 'machineUs'))} µs of the machine's CPU each`,
        ...(Number.isNaN(serverUs) ? [] : [`${Math.round(serverUs)} µs in the server`]),
        ...runs.flatMap(({ failures }) => failures),
      ]
      const theirs = subject.readsPerSecond * subject.disks.paths.length
      return [
        {
          work: 'throttled GETs',
          unit: 'per s',
          ours,
          theirs,
          against: 'all disks',
          goal: { least: 0.85 },
          notes,
        },
        { work: 'GET, throttled', unit: 'reads', ours: reads, goal: oneRead },
      ]
    },
  },
  slow: {
    appliesTo: hasCopies,
    async measure(subject, seconds) {
      const window = windowOf(graceMs, seconds)
      await subject.forget()
      subject.disks.throttle(subject.readsPerSecond, 1)
      return sickFigures('one disk at 1 read/s', subject, await runGets(subject, window), window)
    },
  },
  frozen: {
    appliesTo: hasCopies,
    async measure(subject, seconds) {
      const window = windowOf(graceMs, seconds)
      await subject.forget()
      subject.disks.throttle(subject.readsPerSecond)
      // After a signal, the disk must thaw before the server can end.
      subject.scope.defer(subject.disks.heal)
      subject.disks.freeze()
      const [gets, puts] = await Promise.all([
        runGets(subject, window),
        runLoad(subject.target(), subject.uploads(Number.POSITIVE_INFINITY), {
          ...uploadPlan,
          durationMs: window.toMs,
        }),
      ])
      const work = 'one disk frozen'
      const offered = `at most ${(uploadPlan.clients * 1000) / uploadPlan.pauseMs} are offered`
      const longest = Math.max(...puts.map(({ tookMs }) => tookMs)) / 1000
      return [
        ...sickFigures(work, subject, gets, window),
        { work: `${work}, uploads`, unit: 'per s', ours: rateOf(puts, window), notes: [offered] },
        errorFigure(`${work}, failed uploads`, puts),
        {
          work: `${work}, longest upload`,
          unit: 's',
          ours: longest,
          notes: [`thawed after ${window.toMs / 1000} s`],
        },
      ]
    },
  },
  background: { appliesTo: ({ role }) => role === 'server', measure: measureBackground },
}

/** Heals the disks at the end of the window, so that the last requests end too. @param {Subject} subject @param {Window} window */
export async function runGets(subject, { toMs }, dropMs = dropEveryMs.usual) {
  const calls = subject.gets()
  const dropPages = subject.hasFilePerPhoto ? undefined : subject.disks.pageDropper()
  const endsMs = performance.now() + toMs
  async function keepCacheEmpty() {
    while (performance.now() < endsMs) await Promise.all([dropPages?.(), delay(dropMs)])
  }
  const [outcomes] = await Promise.all([
    runLoad(subject.target(), calls.values(), { clients: subject.clients, durationMs: toMs }),
    delay(toMs).then(subject.disks.heal),
    keepCacheEmpty(),
  ])
  if (outcomes.length === calls.length)
    throw new Error(
      `all photos were requested early, with ${errorsOf(outcomes).length} errors; raise --photos`,
    )
  return outcomes
}

/** @param {Subject} subject @param {number} seconds */
async function measureHealthy(subject, seconds) {
  const window = windowOf(rampMs, seconds)
  await subject.forget()
  subject.disks.throttle(subject.readsPerSecond)
  const count = () => ({
    reads: subject.disks.readCount(),
    serverUs: subject.cpuUs() ?? Number.NaN,
    machineUs: readMachineBusyUs(),
  })
  const before = count()
  const gets = await runGets(subject, window)
  const after = count()
  const perGet = (/** @type {keyof typeof before} */ field) => (after[field] - before[field]) / gets.length
  return {
    ours: rateOf(gets, window),
    reads: perGet('reads'),
    serverUs: perGet('serverUs'),
    machineUs: perGet('machineUs'),
    failures: failureNotes(gets),
  }
}

/** @type {Row['measure']} */
async function measureBackground(subject, seconds) {
  const { disks } = subject
  const { ours: theirs } = await measureHealthy(subject, seconds)
  const window = windowOf(rampMs, seconds)
  const passFiles = disks.paths.map((path) => join(path, 'scrub.json'))
  // No command starts a scrub, and its shortest period is a day. A pass that is overdue runs at full speed.
  const overdue = { startedAtMs: 0, volumeId: 0, offsetBytes: 0, readBytes: 0, damagedNeedles: 0 }
  await subject.restart(async () => {
    for (const file of passFiles) writeFileSync(file, JSON.stringify(overdue))
    await subject.emptyCache()
    disks.throttle(subject.readsPerSecond)
  })
  await subject.warmUp()
  const endsMs = performance.now() + window.toMs
  // A pass that ends is replaced by a new one in its file.
  const countScrubs = () =>
    passFiles.filter((file) => JSON.parse(readFileSync(file, 'utf8')).startedAtMs === 0).length
  const bytesBefore = disks.readBytes()
  const [gets, backups, { scrubs, bytes }] = await Promise.all([
    runGets(subject, window, dropEveryMs.background),
    backUpUntil(subject, endsMs),
    delay(window.toMs).then(() => ({ scrubs: countScrubs(), bytes: disks.readBytes() - bytesBefore })),
  ])
  await subject.restart(() => passFiles.map((file) => rmSync(file)))
  const notes = [
    `the disks read ${Math.round(bytes / window.toMs / 1000)} MB/s`,
    `backups begun: ${backups}`,
    `scrubs that lasted to the end: ${scrubs} of ${passFiles.length}`,
    ...failureNotes(gets),
  ]
  return [
    {
      work: 'GETs during a scrub and a backup',
      unit: 'per s',
      ours: rateOf(gets, window),
      theirs,
      against: 'without them',
      goal: { least: 0.8 },
      notes,
    },
  ]
}

/** Runs one full backup after the other, and returns their number. @param {Subject} subject @param {number} endsMs */
async function backUpUntil({ work, checkout, disks }, endsMs) {
  const target = join(work, 'backup')
  const args = [
    join(checkout, 'packages/store/bin/backpack.cjs'),
    'backup',
    join(work, 'data'),
    target,
    '--quiet',
  ]
  let count = 0
  for (; performance.now() < endsMs; count++) {
    const timeoutMs = endsMs - performance.now() + backupEndMs
    // In an object, so that this process leaves the group as soon as the command has started.
    const { ended } = await disks.inGroup(() => ({ ended: runProgram(process.execPath, args, timeoutMs) }))
    await ended
    rmSync(target, { recursive: true })
  }
  return count
}

/** @param {string} work @param {Subject} subject @param {Outcome[]} gets @param {Window} window @returns {Figure[]} */
function sickFigures(work, { disks, readsPerSecond }, gets, window) {
  const theirs = readsPerSecond * (disks.paths.length - 1)
  return [
    {
      work: `${work}, GETs`,
      unit: 'per s',
      ours: rateOf(gets, window),
      theirs,
      against: 'the other disks',
      goal: { least: 0.7 },
    },
    errorFigure(`${work}, failed GETs`, gets),
  ]
}

/** @param {string} work @param {Outcome[]} outcomes @returns {Figure} */
function errorFigure(work, outcomes) {
  const errors = errorsOf(outcomes)
  return { work, unit: 'errors', ours: errors.length, goal: { most: 0 }, notes: [...new Set(errors)] }
}

/** @param {Outcome[]} outcomes */
function failureNotes(outcomes) {
  const errors = errorsOf(outcomes)
  return errors.length === 0 ? [] : [`${errors.length} errors, such as ${errors[0]}`]
}

/** @param {Outcome[]} outcomes */
const errorsOf = (outcomes) => outcomes.flatMap(({ error }) => error ?? [])

/** The successful requests per second. @param {Outcome[]} outcomes @param {Window} window */
export function rateOf(outcomes, { fromMs, toMs }) {
  const counted = outcomes.filter(
    ({ error, endedMs }) => error === undefined && endedMs >= fromMs && endedMs < toMs,
  )
  return (counted.length * 1000) / (toMs - fromMs)
}
