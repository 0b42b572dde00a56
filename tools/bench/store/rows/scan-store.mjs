// Measures scan() with data, and `dd` over the same volumes, from disk and from memory.
import { statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { storeDirectory } from '../data-sets.mjs'
import { distPathIn } from '../engine/build-parts.mjs'
import { interleave } from '../measure/interleave.mjs'
import { holdInMemory, volumesOf } from '../measure/lock-pages.mjs'
import { dropCaches } from '../measure/memory.mjs'
import { compare } from '../report/row.mjs'
import { runProgram } from '../servers/child.mjs'
import { sum } from '../../lists.mjs'

const scanTimeoutMs = 600_000
const workerPath = fileURLToPath(new URL('../engine/scan-worker.mjs', import.meta.url))

/** @type {import('../../types.js').Measure} */
export async function measureScan(context, scope) {
  const data = await storeDirectory(context)
  const files = volumesOf(data)
  const contenders = { ours: () => scanAll(data, context.blobs), theirs: () => readAll(files) }
  const cold = await interleave(contenders, context, async (read) => {
    dropCaches([data])
    return read()
  })
  await holdInMemory(scope, { work: context.work, files })
  const hot = await interleave(contenders, context, async (read) => read())
  return Object.entries({ disk: cold, memory: hot }).map(([source, runs]) => {
    const line = { key: 'scan', work: `scan() with data, from ${source}`, unit: 'MB/s' }
    return compare({ ...line, field: 'megabytesPerSecond' }, runs, 'dd bs=4M of the same volumes')
  })
}

/** @param {string} data @param {number} blobs */
async function scanAll(data, blobs) {
  /** @type {{ blobs: number, bytes: number, seconds: number }} */
  const run = JSON.parse(await runProgram(process.execPath, [workerPath, distPathIn(), data], scanTimeoutMs))
  if (run.blobs !== blobs) throw new Error(`scan() gave ${run.blobs} of ${blobs} blobs`)
  return { ...run, megabytesPerSecond: run.bytes / run.seconds / 1e6 }
}

/** @param {string[]} volumes */
async function readAll(volumes) {
  const startedAtMs = performance.now()
  for (const volume of volumes)
    await runProgram('dd', [`if=${volume}`, 'of=/dev/null', 'bs=4M', 'status=none'], scanTimeoutMs)
  const seconds = (performance.now() - startedAtMs) / 1000
  const bytes = sum(volumes.map((volume) => statSync(volume).size))
  return { bytes, seconds, megabytesPerSecond: bytes / seconds / 1e6 }
}
