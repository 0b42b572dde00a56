// `npm run bench:visitors`: how long reads take during the owner's jobs, and how long those jobs take without visitors.
import { randomInt } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { workspaceRoot } from '../../setup/commands.mjs'
import { range, required } from '../lists.mjs'
import { programIn } from '../rivals/backpack.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { startClients } from '../scale/clients.mjs'
import { isBodyOf, isDeleted, isForSteps, keyOf, uploadCount } from '../scale/photos.mjs'
import { mountDisks } from '../scale/recovery.mjs'
import { costOf, defineSite } from '../scale/site.mjs'
import { restoreDeleted } from '../scale/year.mjs'
import { buildEngineParts } from '../store/engine/build-parts.mjs'
import { HttpConnection, requestHead } from '../store/load/http-client.mjs'
import { median } from '../store/measure/interleave.mjs'
import { startProfile } from '../store/measure/profile.mjs'
import { compare, single } from '../store/report/row.mjs'
import { fillGallery, jobs } from './jobs.mjs'
/** @import { Site } from '../scale/site.mjs' */
/** @import { Line } from '../types.js' */

/** @typedef {{ seconds: number, cpuSeconds: number, p50Ms?: number, p99Ms?: number }} Run */

const goals = { p99Ms: { most: 50 }, duration: { most: 1.1 } }
const visitorsRatio = 0.1
const highest = { connections: 32, rounds: 3, ms: 3_000 }
/** A new process has not compiled the code for reads yet. */
const warmUpMs = 2_000
const parts = { visitors: true, alone: true }
const flags = {
  photos: '1000000',
  only: Object.keys(jobs).join(),
  parts: Object.keys(parts).join(),
  runs: '1',
  rate: undefined,
  earlier: undefined,
  directory: undefined,
}

await runBench({
  usage: `Usage: npm run bench:visitors -- [options]
  --photos N        photos on each of the two disks (${flags.photos})
  --only JOBS       some of ${flags.only}; trash includes the rewind
  --parts PARTS     run the jobs beside visitors, alone, or both (${flags.parts})
  --runs N          of each job; the table has the medians (${flags.runs})
  --rate N          reads a second (a tenth of the highest rate, which is measured first)
  --earlier DIR     another built checkout, with which the durations without visitors are compared
  --directory DIR   keep the filled server here for the next run`,
  footnote: `Visitors read random photos at a fixed rate, and upload two a second. A read counts from the moment at which it was due.
Most photos have 4 bytes, so the CPU limits every job. CPU time covers the server, its child processes and the command.`,
  flags,
  parse: (values) => ({
    ...rowOptions(values, jobs),
    parts: rowOptions({ only: values['parts'] }, parts).only,
    photos: wholeNumber(values, 'photos', 100_000, 1e8),
    runs: wholeNumber(values, 'runs', 1, 100),
    rate: values['rate'] === undefined ? undefined : wholeNumber(values, 'rate', 1, 100_000),
  }),
  programs: () => [],
  needs: ({ photos }) => ({ memoryBytes: 1.5e9, diskBytes: 1e9 + 2_000 * photos }),
  async measure({ photos, only, parts, runs, rate, earlier, work, say }) {
    const shape = { photos, large: photos / 1_000, shards: 1, copies: 2 }
    /** @type {{ key: string, reason: string }[]} */
    const failures = []
    const fail = (/** @type {string} */ reason) => {
      say(`  FAILED: ${reason}`)
      failures.push({ key: 'visitors', reason })
    }
    const setting = { say, partsPath: await buildEngineParts(work), report: () => undefined, fail }
    /** Both builds take turns on the same directory. @param {string} checkout */
    const siteOf = (checkout) =>
      defineSite({ ...setting, bin: programIn(checkout) }, join(work, `site-${photos}`), shape)
    const ours = await siteOf(workspaceRoot)
    const theirs = earlier === undefined ? undefined : await siteOf(earlier)
    /** @type {Line[]} */
    const lines = []
    try {
      await prepare(ours)
      const perSecond = parts.includes('visitors')
        ? (rate ?? Math.round(visitorsRatio * (await measureHighestRate(ours))))
        : undefined
      if (perSecond !== undefined) say(`Visitors read ${perSecond} photos a second.`)
      for (const key of only) {
        if (perSecond !== undefined) {
          const beside = new Map()
          await theirs?.stop()
          for (const _ of range(runs)) await runJob(ours, key, beside, perSecond)
          for (const [name, all] of beside) lines.push(latencyLine(key, name, all, perSecond))
        }
        if (!parts.includes('alone') || key === 'none') continue
        const results = { ours: new Map(), theirs: new Map() }
        const other = jobs[key]?.isNew === true ? undefined : theirs
        // The order alternates, because each run leaves a longer history.
        for (const round of range(runs))
          for (const site of round % 2 === 0 ? [other, ours] : [ours, other]) {
            if (site === undefined) continue
            await Promise.all([ours.stop(), theirs?.stop()])
            await runJob(site, key, site === ours ? results.ours : results.theirs)
          }
        for (const [name, all] of results.ours)
          lines.push(durationLine(key, name, all, results.theirs.get(name)))
      }
    } finally {
      await Promise.all([ours.stop(), theirs?.stop()])
    }
    return { lines, failures }
  },
})

/** Fills the site unless an earlier run has done so, and undoes what an interrupted run has left. @param {Site} site */
async function prepare(site) {
  const marker = join(site.root, 'filled')
  if (!existsSync(marker)) {
    site.say('Filling the disks and building the indexes')
    await site.fill()
    await site.start()
    await site.untilIndexed()
    await site.stop()
    writeFileSync(marker, '')
  }
  mountDisks(site)
  await site.start()
  await restoreDeleted(site)
  await fillGallery(site)
}

/** Adds a run to `results` for each row of the job. @param {Site} site @param {string} key @param {Map<string, Run[]>} results @param {number} [perSecond] */
async function runJob(site, key, results, perSecond) {
  await site.ensureRunning()
  await site.untilIndexed()
  await required(jobs[key]).run(site, async (work, task) => {
    await readAtHighestRate(site, warmUpMs)
    const endProfile = await startProfile([site.child().pid])
    const order = { port: site.port, shape: site.shape }
    const stopClients = perSecond === undefined ? undefined : await startClients({ ...order, perSecond })
    const [cost] = await Promise.allSettled([costOf(task)])
    const { failures = [], ...reads } = (await stopClients?.()) ?? {}
    await endProfile()
    if (cost.status === 'rejected') throw cost.reason
    if (failures.length > 0) site.fail(`${work}: ${failures.length} failures, first ${failures[0]}`)
    /** @type {Run} */
    const run = { ...cost.value, ...reads }
    const latency = run.p99Ms === undefined ? '' : `, 99 % of reads in ${run.p99Ms.toFixed(1)} ms`
    const build = site.bin === programIn(workspaceRoot) ? '' : ' (the other checkout)'
    site.say(
      `  ${work}: ${run.seconds.toFixed(1)} s, ${run.cpuSeconds.toFixed(1)} s of CPU${latency}${build}`,
    )
    results.set(work, [...(results.get(work) ?? []), run])
  })
}

/** @param {Site} site */
async function measureHighestRate(site) {
  await site.ensureRunning()
  await site.untilIndexed()
  await readAtHighestRate(site, warmUpMs)
  const rates = []
  for (const _ of range(highest.rounds)) rates.push(await readAtHighestRate(site, highest.ms))
  return Math.max(...rates)
}

/** Returns the reads a second. @param {Site} site @param {number} lengthMs */
async function readAtHighestRate({ port, shape }, lengthMs) {
  const connections = await Promise.all(range(highest.connections).map(() => HttpConnection.open(port)))
  let [reads, isOver] = [0, false]
  /** @param {HttpConnection} connection */
  const read = async (connection) => {
    while (!isOver) {
      const number = randomInt(uploadCount(shape))
      if (isDeleted(number) || isForSteps(number)) continue
      const { status, body } = await connection.send(requestHead('GET', port, `photos/${keyOf(number)}`))
      if (status !== 200 || !isBodyOf(shape, number, body)) throw new Error(`${keyOf(number)} got ${status}`)
      reads++
    }
  }
  await Promise.all([delay(lengthMs).then(() => (isOver = true)), ...connections.map(read)]).finally(() => {
    for (const connection of connections) connection.close()
  })
  return (1e3 * reads) / lengthMs
}

/** @param {string} key @param {string} name @param {Run[]} runs @param {number} perSecond */
function latencyLine(key, name, runs, perSecond) {
  const of = (/** @type {keyof Run} */ field) => median(runs.map((run) => required(run[field])))
  const notes = [
    `median ${of('p50Ms').toFixed(1)} ms`,
    `${of('seconds').toFixed(1)} s at ${perSecond} reads a second`,
  ]
  return single({ key, work: `${name}: 99 % of reads`, unit: 'ms', goal: goals.p99Ms }, of('p99Ms'), notes)
}

/** @param {string} key @param {string} name @param {Run[]} ours @param {Run[] | undefined} theirs */
function durationLine(key, name, ours, theirs) {
  const heading = { key, work: `${name}, alone`, unit: 's' }
  const cpuOf = (/** @type {Run[]} */ runs) => median(runs.map(({ cpuSeconds }) => cpuSeconds)).toFixed(1)
  if (theirs === undefined)
    return single(heading, median(ours.map(({ seconds }) => seconds)), [`${cpuOf(ours)} s of CPU`])
  const notes = [`${cpuOf(ours)} s of CPU, against ${cpuOf(theirs)}`]
  return compare(
    { ...heading, field: 'seconds', goal: goals.duration },
    { ours, theirs },
    'the other checkout',
    notes,
  )
}
