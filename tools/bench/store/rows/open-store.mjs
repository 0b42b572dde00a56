// Opens a store of five million blobs. Their locations are rebuilt from the index logs alone.
import { fileURLToPath } from 'node:url'
import { indexDirectory } from '../data-sets.mjs'
import { distPathIn } from '../engine/build-parts.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { dropCaches } from '../measure/memory.mjs'
import { compare, single } from '../report/row.mjs'
import { runProgram } from '../servers/child.mjs'
import { repeat } from '../../lists.mjs'
/** @import { OpenResult } from '../engine/open-worker.mjs' */
/** @import { Measure } from '../../types.js' */

const blobCount = 5_000_000
const openTimeoutMs = 300_000
const workerPath = fileURLToPath(new URL('../engine/open-worker.mjs', import.meta.url))

/** @type {Measure} */
export async function measureWarmOpen(context) {
  const { earlier, runs } = context
  const directory = await indexDirectory(context, blobCount)
  const modules = { ours: distPathIn(), ...(earlier !== undefined && { theirs: distPathIn(earlier) }) }
  // The first round brings the logs into memory.
  const { ours, theirs } = await interleave(modules, { runs, warmUp: true }, (path) =>
    openOnce(directory, path),
  )
  const alone = lineOf('open', 'logs in memory', ours)
  if (theirs === undefined) return [alone]
  const [both, against] = [{ ours, theirs }, 'the other checkout']
  return [
    alone,
    compare(
      { key: 'open', work: 'the same', unit: 's', field: 'seconds', goal: { most: 0.5 } },
      both,
      against,
    ),
    compare(
      { key: 'open', work: 'the same, whole process', unit: 's CPU', field: 'cpuSeconds' },
      both,
      against,
    ),
  ]
}

/** @type {Measure} */
export async function measureColdOpen(context) {
  const directory = await indexDirectory(context, blobCount)
  await openOnce(directory)
  const runs = await repeat(context.runs, () => {
    dropCaches([directory])
    return openOnce(directory)
  })
  return [lineOf('open-cold', 'caches dropped', runs)]
}

/** @param {string} key @param {string} state @param {OpenResult[]} runs */
function lineOf(key, state, runs) {
  const mebibytes = Math.round(Math.max(...runs.map((run) => run.maxRssBytes)) / 2 ** 20)
  const work = `open 5 M blobs from index logs, ${state}`
  const notes = [`${medianOf(runs, 'cpuSeconds').toFixed(1)} s CPU, ${mebibytes} MiB at most`]
  return single({ key, work, unit: 's', goal: { most: 4 } }, medianOf(runs, 'seconds'), notes)
}

/** @param {string} directory */
async function openOnce(directory, modulePath = distPathIn()) {
  /** @type {OpenResult} */
  const run = JSON.parse(
    await runProgram(process.execPath, [workerPath, modulePath, directory], openTimeoutMs),
  )
  if (run.names !== blobCount || run.adopted !== 0)
    throw new Error(`opened with ${run.names} names, ${run.adopted} of them not from the index logs`)
  return run
}
