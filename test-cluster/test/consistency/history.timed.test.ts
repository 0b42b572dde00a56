// S3 clients use two coordinators while daemons are killed and paused, links are cut, clocks jump, and shards are added, emptied
// and restored. Each key must be linearizable. README.md describes the checker.
// @module-tag redis
// @module-tag zookeeper
import { expect, test } from 'vitest'
import { faultCount, fullFaults } from '../../src/helpers/fault-count.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { type FaultKind, faultWeights } from './harness/fault-kinds.js'
import { drawFaults, runHistory, saveReport } from './harness/run-history.js'

const faultsPerRun = 125
const operationsPerFault = 100
const everyKind = Object.keys(faultWeights) as FaultKind[]

test('every key of a bucket is linearizable under faults, and listings equal reads', async () => {
  const random = printedRandom('history')
  const count = faultCount('faults', { short: everyKind.length + 1, release: 125, full: 1_000 })
  const total = { completed: 0, steps: 0, exemptObjects: 0 }
  const violations: string[] = []
  for (let done = 0; done < count; done += faultsPerRun) {
    // Every run begins with a second shard, and the short one has every kind of fault.
    const first: FaultKind[] = fullFaults ? ['add a shard'] : ['add a shard', ...everyKind]
    const faults = [...first, ...drawFaults(random, Math.min(faultsPerRun, count) - first.length)]
    const seed = random.between(0, 2 ** 31)
    const report = await runHistory({ seed, faults, operationsPerFault })
    for (const name of ['completed', 'exemptObjects'] as const) total[name] += report[name]
    total.steps += report.history.operations.length
    violations.push(...report.violations)
    if (report.violations.length > 0) saveReport(seed, report)
    console.log(`${done + faults.length} faults, ${violations.length} violations`, total)
  }
  expect(violations.length, `Seed ${random.seed}\n${violations.slice(0, 5).join('\n\n')}\n`).toBe(0)
  expect(total.exemptObjects).toBe(0)
  expect(total.completed).toBeGreaterThanOrEqual(count * operationsPerFault)
})
