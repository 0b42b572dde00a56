// The memory of the embedded key map per blob, and how long everybody waits when its segments grow.
import { fileURLToPath } from 'node:url'
import { buildEngineParts } from '../engine/build-parts.mjs'
import { median, medianOf } from '../measure/interleave.mjs'
import { single } from '../report/row.mjs'
import { runProgram } from '../servers/child.mjs'
import { repeat, required } from '../../lists.mjs'

const counts = [5_000_000, 7_000_000, 10_000_000]
/** A run takes as long as several rounds of another row, and its sizes hardly vary. */
const roundsPerRun = 3
const timeoutMs = 300_000
const workerPath = fileURLToPath(new URL('../engine/table-worker.mjs', import.meta.url))

/** @type {import('../../types.js').Measure} */
export async function measureTable(context) {
  const bundle = await buildEngineParts(context.work)
  const args = ['--expose-gc', workerPath, bundle, ...counts.map(String)]
  /** @type {{ tableBytes: number, heldBytes: number, pauseMs: number }[][]} */
  const runs = await repeat(Math.ceil(context.runs / roundsPerRun), () =>
    runProgram(process.execPath, args, timeoutMs).then(JSON.parse),
  )
  const lines = counts.map((count, at) => {
    const each = runs.map((run) => required(run[at]))
    const line = {
      key: 'table',
      work: `key map at ${count / 1e6} M names`,
      unit: 'B/blob',
      goal: { most: 18 },
    }
    const notes = [`whole process, heap and buffers: ${medianOf(each, 'heldBytes').toFixed(1)} B/blob`]
    return single(line, medianOf(each, 'tableBytes'), notes)
  })
  const pauses = runs.map((run) => required(run.at(-1)).pauseMs)
  const work = 'key map, longest publication up to 10 M names'
  const note = `growth and collections, without waiting for a core; ${pauses.map((ms) => ms.toFixed(1)).join(', ')} ms`
  return [...lines, single({ key: 'table', work, unit: 'ms', goal: { most: 20 } }, median(pauses), [note])]
}
