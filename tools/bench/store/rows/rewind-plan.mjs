// Plans a rewind in a store of ten million objects: for one folder, and for the whole bucket.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { indexDirectory } from '../data-sets.mjs'
import { single } from '../report/row.mjs'
import { runProgram } from '../servers/child.mjs'
/** @import { PlanResult } from '../engine/plan-worker.mjs' */
/** @import { Measure } from '../../types.js' */

export const plannedObjects = 10_000_000
const bucket = 'photos'
const timeoutMs = 900_000
const workerPath = fileURLToPath(new URL('../engine/plan-worker.mjs', import.meta.url))

/** @type {Measure} */
export async function measureRewindPlan(context, scope) {
  const data = await indexDirectory(context, plannedObjects, 'bucket', `-/b/${bucket}/`)
  const work = scope.directory(join(context.work, 'rewind-plan'))
  /** @type {PlanResult} */
  const result = JSON.parse(await runProgram(process.execPath, [workerPath, data, work, bucket], timeoutMs))
  if (result.folder.restored !== result.deletedCount || result.bucket.unchanged !== plannedObjects)
    throw new Error(`the plans are wrong: ${JSON.stringify(result)}`)
  return [lineOf('one folder', result.folder, { most: 60 }), lineOf('the whole bucket', result.bucket)]
}

/** @param {string} what @param {PlanResult['folder']} plan @param {{ most: number }} [goal] */
function lineOf(what, { seconds, cpuSeconds, beforeBytes, peakBytes, restored, unchanged }, goal) {
  const [before, peak] = [beforeBytes, peakBytes].map((bytes) => Math.round(bytes / 2 ** 20))
  const work = `plan a rewind of ${what} among 10 M objects`
  const notes = [
    `${restored} restored, ${unchanged} unchanged`,
    `${cpuSeconds.toFixed(1)} s CPU, memory from ${before} to ${peak} MiB`,
  ]
  return single({ key: 'rewind-plan', work, unit: 's', goal }, seconds, notes)
}
