// S3 clients use `backpack start` while it grows, its disks are replaced or missing, and it and its replicas are killed, paused and cut off.
// Each key must be linearizable. README.md describes the checker.
import { expect, test } from 'vitest'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { type ServerFaultKind, serverFaultWeights } from './harness/faulty-server.js'
import { drawWeighted, runServerHistory, saveReport } from './harness/run-history.js'

const faultsPerRun = 100
const operationsPerFault = fullFaults ? 350 : 100
const everyKind = Object.keys(serverFaultWeights) as ServerFaultKind[]
const shortKinds: ServerFaultKind[] = [
  'grow',
  'pause a replica',
  'cut a link to a replica',
  'start without some copies',
  'wipe a replica',
  'start without some copies',
]

test('every key of a server with several shards is linearizable under faults', async () => {
  const random = printedRandom('server history')
  const count = faultCount('faults', { short: shortKinds.length, release: 60, full: 300 })
  const total = { completed: 0, steps: 0, exemptObjects: 0 }
  for (let done = 0; done < count; done += faultsPerRun) {
    const first: ServerFaultKind[] = count > everyKind.length ? ['grow', ...everyKind] : shortKinds
    const drawn = drawWeighted(serverFaultWeights, random, Math.min(faultsPerRun, count) - first.length)
    const seed = random.between(0, 2 ** 31)
    const report = await runServerHistory({ seed, faults: [...first, ...drawn], operationsPerFault })
    total.completed += report.completed
    total.exemptObjects += report.exemptObjects
    total.steps += report.history.operations.length
    if (report.violations.length > 0) saveReport(seed, report)
    console.log(`${done + first.length + drawn.length} faults, ${report.violations.length} violations`, total)
    expect(
      report.violations.length,
      `Seed ${random.seed}\n${report.violations.slice(0, 3).join('\n\n')}\n`,
    ).toBe(0)
  }
  expect(total.completed).toBeGreaterThanOrEqual(count * operationsPerFault)
  // An object that has lost a part is not excused either.
  expect(total.exemptObjects).toBe(0)
})
