// `npm run bench:store`: measures the store beside nginx and the 2013 package, and prints a table of ratios.
import { SetupError } from '../../setup/setup-error.mjs'
import { required } from '../lists.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { withScope } from '../scope.mjs'
import { blobBytes, runStride } from './blobs.mjs'
import { fileSystemType } from './measure/machine-facts.mjs'
import { measureRedis } from './redis-bytes.mjs'
import { formatTable } from './report/table.mjs'
import { backupBytes, measureBackup } from './rows/backup.mjs'
import { measureColdGets } from './rows/cold-get.mjs'
import { measureCompaction } from './rows/compact.mjs'
import { measureAgainstEarlier } from './rows/earlier.mjs'
import { measureAgainstOriginal, measureHotGets } from './rows/hot-get.mjs'
import { measureLargeGets, measureLargePuts } from './rows/large.mjs'
import { measureMixed } from './rows/mixed-get.mjs'
import { measureIndexedPuts, measurePages } from './rows/names.mjs'
import { measureColdOpen, measureWarmOpen } from './rows/open-store.mjs'
import { measureGroupCommit, measureUnsyncedPuts } from './rows/put.mjs'
import { measureRewindPlan, plannedObjects } from './rows/rewind-plan.mjs'
import { measureScan } from './rows/scan-store.mjs'
import { measureTable } from './rows/table-memory.mjs'
/** @import { Measure, ProgramName } from '../types.js' */

/** In the order of the table. @type {Record<string, { measure: Measure, programs?: ProgramName[] }>} */
const rows = {
  hot: { measure: measureHotGets, programs: ['wrk', 'nginx', 'vmtouch'] },
  original: { measure: measureAgainstOriginal, programs: ['wrk', 'redis', 'vmtouch'] },
  cold: { measure: measureColdGets, programs: ['wrk', 'nginx', 'vmtouch'] },
  mixed: { measure: measureMixed, programs: ['vmtouch'] },
  put: { measure: measureUnsyncedPuts, programs: ['wrk', 'nginx'] },
  sync: { measure: measureGroupCommit, programs: ['wrk'] },
  'large-get': { measure: measureLargeGets, programs: ['nginx'] },
  'large-put': { measure: measureLargePuts, programs: ['nginx'] },
  compact: { measure: measureCompaction },
  backup: { measure: measureBackup },
  earlier: { measure: measureAgainstEarlier },
  names: { measure: measurePages },
  'names-put': { measure: measureIndexedPuts },
  open: { measure: measureWarmOpen },
  'open-cold': { measure: measureColdOpen },
  scan: { measure: measureScan },
  'rewind-plan': { measure: measureRewindPlan },
  table: { measure: measureTable },
  redis: { measure: measureRedis, programs: ['redis'] },
}
const defaults = {
  only: Object.keys(rows).join(','),
  blobs: '40000',
  uploads: '20000',
  names: '2000000',
  runs: '3',
  seconds: '1',
}

await runBench({
  usage: `Usage: npm run bench:store -- [options]
  --only ROWS       some rows only, such as hot,cold,put (all: ${defaults.only})
  --blobs N         blobs per system, 20 KB each (${defaults.blobs})
  --uploads N       the most that one run stores (${defaults.uploads})
  --names N         in the store whose names are listed (${defaults.names})
  --runs N          rounds; a figure is the median over them (${defaults.runs})
  --seconds N       length of one run (${defaults.seconds})
  --directory DIR   work here and keep the data for the next time (a temporary directory, removed at the end)
  --earlier DIR     compare the rows earlier and open with the store in this checkout, which must be built`,
  footnote: `ours, theirs: medians over the runs; ratio: median of the ratios of each round (A B A B …), ours / theirs.
CPU is user and system time of the server's processes from /proc, divided by requests.`,
  flags: { ...defaults, directory: undefined, earlier: undefined },
  parse: (values) => ({
    ...rowOptions(values, rows),
    blobs: wholeNumber(values, 'blobs', 2_000, 9_999_999),
    uploads: wholeNumber(values, 'uploads', 1_000, runStride - 1),
    names: wholeNumber(values, 'names', 10_000, 99_999_999),
    runs: wholeNumber(values, 'runs', 1, 40),
    seconds: wholeNumber(values, 'seconds', 1, 60),
  }),
  programs: ({ only }) => [...new Set(only.flatMap((key) => required(rows[key]).programs ?? []))],
  needs: (options) => needsOf(options),
  settings: ({ blobs, uploads, names, runs, seconds }) => ({
    blobs,
    blobBytes,
    uploads,
    names,
    runs,
    seconds,
  }),
  async startSystem({ work }) {
    if (fileSystemType(work) !== 'tmpfs') return
    const advice = 'Name a folder on a disk with --directory.'
    throw new SetupError(`${work} is in memory (tmpfs): there would be no disk to measure.`, advice)
  },
  async measure(context) {
    const lines = []
    const failures = []
    for (const [key, { measure }] of Object.entries(rows).filter(([key]) => context.only.includes(key))) {
      context.say(`\n• ${key}`)
      try {
        const measured = await withScope((scope) => measure(context, scope))
        lines.push(...measured)
        context.say(formatTable(measured))
      } catch (error) {
        const { message, stack } = error instanceof Error ? error : new Error(String(error))
        failures.push({ key, reason: message })
        context.say(`✗ ${key} could not be measured: ${stack}`)
      }
    }
    return { lines, failures }
  },
})

/**
 * Data sets stay until the end, uploads only for their row. Two data sets at most are locked in memory at a time.
 * @param {{ only: string[] } & Record<'blobs' | 'uploads' | 'names' | 'runs', number>} options
 */
function needsOf({ only, blobs, uploads, names, runs }) {
  const uses = (/** @type {string[]} */ ...keys) => Number(keys.some((key) => only.includes(key)))
  const dataSets = uses('hot', 'original', 'cold', 'mixed', 'scan') + uses('hot', 'cold') + uses('original')
  const locked = Math.max(2 * uses('hot', 'original'), uses('mixed', 'scan'))
  const uploaded = uses('put', 'sync', 'names-put') * 2 * (runs + 1) * uploads
  const [otherBytes, bytesPerName] = [1.5e9, 200]
  const indexed = uses('names') * names + uses('rewind-plan') * plannedObjects
  return {
    memoryBytes: otherBytes + locked * blobs * blobBytes,
    diskBytes:
      otherBytes +
      (dataSets * blobs + uploaded) * blobBytes +
      indexed * bytesPerName +
      uses('backup') * 2 * backupBytes,
  }
}
