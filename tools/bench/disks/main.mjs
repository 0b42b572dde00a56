// `npm run bench:disks`: device reads per request, and the rate of GETs on disks as slow as spinning ones.
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { workspaceRoot } from '../../setup/commands.mjs'
import { required } from '../lists.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { Scope } from '../scope.mjs'
import { blobBytes } from '../store/blobs.mjs'
import { kinds } from './contenders.mjs'
import { countedRows } from './counted-rows.mjs'
import { checkMachine } from './disks.mjs'
import { scannedBytes, scannedTimes, scanRows } from './scan-rows.mjs'
import { startSubject } from './subject.mjs'
import { graceMs, throttledRows } from './throttled-rows.mjs'
/** @import { Line, Report, Session } from '../types.js' */
/** @import { Kind } from './contenders.mjs' */

/**
 * With `rival`, a figure is compared with the same row of the contender that has this label.
 * @typedef {Omit<Line, 'key' | 'value' | 'notes'> & { notes?: string[], rival?: string }} Figure
 * @typedef {{ appliesTo?: (kind: Kind) => boolean,
 *   measure: (subject: import('./subject.mjs').Subject, seconds: number) => Promise<Figure[]> }} Row
 */

const rows = { ...countedRows, ...throttledRows, ...scanRows }
const flags = {
  only: Object.keys(rows).join(','),
  contenders: Object.keys(kinds)
    .filter((key) => key !== 'wide')
    .join(','),
  checkout: workspaceRoot,
  seconds: '5',
  photos: '3000',
  'reads-per-second': '100',
  runs: '1',
}

const usage = `Usage: npm run bench:disks -- [options]
It needs root, loop devices, mkfs.ext4, and control groups with the blkio controller (version 2, with io, is untested).
SeaweedFS (weed) and Garage come from PATH, or else micromamba installs them from conda-forge.
  --only ROWS       some rows only (all: ${flags.only})
  --contenders LIST some contenders only (${flags.contenders}): backpack start with
                    one disk, two copies, and three shards of two; a cluster with three shards of two; and the rivals.
                    wide is backpack start with 24 disks, and runs only if it is named
  --checkout DIR    run the Backpack of this checkout instead, which must be built
  --seconds N       how long a rate is measured (${flags.seconds}); writes take about 30 s to pile up on a frozen disk
  --photos N        photos in each shard; a load requests none twice, so longer ones need more (${flags.photos})
  --reads-per-second N
                    what a throttled disk allows, best a multiple of 10; lower it if the cores are the limit (${flags['reads-per-second']})
  --runs N          rounds of the row rate, whose figure is their median (${flags.runs})`

const footnote = `Reads are counted at the devices, after the page cache is emptied and Backpack is restarted.
With a sick disk, rates leave out the first ${graceMs / 1000} s, and errors do not.
SeaweedFS and Garage keep two copies, and nginx one. The filer of SeaweedFS is not on the disks, and Garage's mapped database stays cached.
The rows scan, export and visit have their own photos of 50 KB, four times as many. Backpack is scanned, and SeaweedFS listed and read.
With so few files, Garage and nginx soon have most folders and inodes cached. The throttle counts each block of ext4's inode
readahead, so compare these two by their reads, not by their rates.`

await runBench({
  usage,
  footnote,
  flags,
  parse(values) {
    const contenders = String(values['contenders']).split(',')
    const unknown = contenders.filter((key) => !Object.hasOwn(kinds, key))
    if (unknown.length > 0)
      throw new TypeError(
        `--contenders: no ${unknown.join(', ')}; contenders are ${Object.keys(kinds).join(', ')}`,
      )
    const checkout = resolve(String(values['checkout']))
    if (!existsSync(join(checkout, 'packages/store/dist')))
      throw new TypeError(`--checkout: ${checkout} is not a built checkout`)
    return {
      ...rowOptions(values, rows),
      contenders,
      checkout,
      seconds: wholeNumber(values, 'seconds', 1, 120),
      photos: wholeNumber(values, 'photos', 300, 100_000),
      readsPerSecond: wholeNumber(values, 'reads-per-second', 10, 1_000),
      runs: wholeNumber(values, 'runs', 1, 40),
    }
  },
  programs({ contenders }) {
    // Nothing is installed on a machine that cannot run the benchmark.
    checkMachine()
    return contenders.flatMap((key) => required(kinds[key]).programs)
  },
  needs({ contenders, photos }) {
    const diskCount = Math.max(
      ...contenders.map((key) => required(kinds[key])).map(({ shards, copies }) => shards * copies),
    )
    return {
      memoryBytes: 1.5e9,
      diskBytes: diskCount * (0.2e9 + photos * (4 * blobBytes + 2 * scannedTimes * scannedBytes)),
    }
  },
  startSystem: async (_, scope) => scope,
  async measure(context) {
    /** @type {Required<Report>} */
    const report = { lines: [], failures: [] }
    for (const key of context.contenders) {
      const scope = new Scope()
      // A signal closes only the scope of the whole benchmark.
      context.system.defer(() => scope.close())
      const work = scope.directory(join(context.work, key))
      await measureContender({ ...context, work, report }, required(kinds[key]), scope).finally(() =>
        scope.close(),
      )
    }
    return {
      ...report,
      lines: context.only.flatMap((key) => report.lines.filter((line) => line.key === key).map(withRival)),
    }
  },
})

/** If the rival has not run, there is no goal. @param {Line & Pick<Figure, 'rival'>} figure @param {number} _ @param {Line[]} row @returns {Line} */
function withRival({ rival, ...line }, _, row) {
  if (rival === undefined) return line
  const theirs = row.find(({ work }) => work.endsWith(`: ${rival}`))?.ours
  return theirs === undefined
    ? { ...line, goal: undefined }
    : { ...line, theirs, against: rival, value: line.ours / theirs }
}

/**
 * Adds to `report`. A row that fails does not stop the others.
 * @param {Session & { only: string[], checkout: string, photos: number, readsPerSecond: number, runs: number, seconds: number, report: Required<Report> }} context
 * @param {Kind} kind @param {Scope} scope
 */
async function measureContender(context, kind, scope) {
  const { say, seconds, report } = context
  const keys = context.only.filter((key) => required(rows[key]).appliesTo?.(kind) ?? true)
  if (keys.length === 0) return
  say(`\n• ${kind.label}`)
  const subject = await startSubject(context, kind, scope)
  for (const key of keys) {
    try {
      for (const { notes = [], goal, ...figure } of await required(rows[key]).measure(subject, seconds)) {
        const { work, unit, ours, theirs } = figure
        say(`  ${[`${work}: ${Number(ours.toFixed(2))} ${unit}`, ...notes].join('; ')}`)
        const isOurs = kind.role === 'server' || kind.role === 'cluster'
        report.lines.push({
          ...figure,
          key,
          work: `${work}: ${kind.label}`,
          value: ours / (theirs ?? 1),
          goal: isOurs ? goal : undefined,
          notes,
        })
      }
    } catch (error) {
      if (!subject.disks.areMounted()) throw error
      const reason = `${kind.label}: ${error instanceof Error ? error.message : String(error)}`
      say(`  ${key} failed with ${reason}`)
      report.failures.push({ key, reason })
    } finally {
      subject.disks.heal()
    }
  }
}
