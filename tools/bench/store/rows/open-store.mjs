// Opens a store of five million blobs. Their locations are rebuilt from the index logs alone.
import { fileURLToPath } from 'node:url'
import { indexDirectory } from '../data-sets.mjs'
import { distPath, distPathIn } from '../engine/build-parts.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { dropCaches } from '../measure/memory.mjs'
import { compare, single } from '../report/row.mjs'
import { runProgram } from '../servers/child.mjs'

const blobCount = 5_000_000
const openTimeoutMs = 300_000
const workerPath = fileURLToPath(new URL('../engine/open-worker.mjs', import.meta.url))

/** @type {import('../report/row.mjs').Row[]} */
export const openRows = [
  { key: 'open', programs: [], measure: measureWarm },
  { key: 'open-cold', programs: [], measure: measureCold },
]

async function measureWarm(context) {
  const { earlier } = context
  const contenders = [{ key: 'ours', modulePath: distPath }]
  if (earlier !== undefined) contenders.push({ key: 'earlier', modulePath: distPathIn(earlier) })
  const directory = await indexDirectory(context, blobCount)
  const runs = await interleave({
    contenders,
    rounds: context.runs + 1,
    measure: ({ modulePath }) => openOnce(directory, modulePath),
  })
  // The first round brings the logs into memory.
  const [ours, theirs] = contenders.map(({ key }) => runs.get(key).slice(1))
  const alone = lineOf('open', 'logs in memory', ours)
  if (theirs === undefined) return [alone]
  const both = { ours, theirs, against: 'the earlier release' }
  return [
    alone,
    compare({ key: 'open', work: 'the same', unit: 's', field: 'seconds', goal: { most: 0.5 } }, both),
    compare({ key: 'open', work: 'the same, whole process', unit: 's CPU', field: 'cpuSeconds' }, both),
  ]
}

async function measureCold(context) {
  const directory = await indexDirectory(context, blobCount)
  await openOnce(directory)
  const runs = []
  for (let round = 0; round < context.runs; round++) {
    dropCaches([directory])
    runs.push(await openOnce(directory))
  }
  return [lineOf('open-cold', 'caches dropped', runs)]
}

function lineOf(key, state, runs) {
  const mebibytes = Math.round(Math.max(...runs.map((run) => run.maxRssBytes)) / 2 ** 20)
  return single({
    key,
    work: `open 5 M blobs from index logs, ${state}`,
    unit: 's',
    value: medianOf(runs, 'seconds'),
    goal: { most: 4 },
    notes: [`${medianOf(runs, 'cpuSeconds').toFixed(1)} s CPU, ${mebibytes} MiB at most`],
  })
}

async function openOnce(directory, modulePath = distPath) {
  const args = [workerPath, modulePath, directory]
  const run = JSON.parse(await runProgram(process.execPath, args, { timeoutMs: openTimeoutMs }))
  if (run.names !== blobCount || run.adopted !== 0)
    throw new Error(`opened with ${run.names} names, ${run.adopted} of them not from the index logs`)
  return run
}
