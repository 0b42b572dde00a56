// @module-tag curl
// @module-tag flock
// @module-tag haproxy
// @module-tag namespaces
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// S3 clients use the cluster of docs/machines/cluster.md while its faults overlap, and its owner runs commands. Each key must be
// linearizable. README.md describes the checker.
import { test } from 'vitest'
import { expectExercised } from '../../src/helpers/expect-exercised.js'
import { faultCount } from '../../src/helpers/fault-count.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { until } from '../../src/helpers/until.js'
import { FaultyMachines } from './harness/faulty-machines.js'
import { MachineNemesis } from './harness/machine-nemesis.js'

const faultsPerBurst = 10
const clientPauseMs = 300
/** A status may be this old when it arrives. */
const statusAgeMs = 3_000
/** A cluster that refuses everything is linearizable too. Only requests that begin and end during a burst count. */
const leastPerFault = { reads: 10, writes: 3 }
const kinds = ['reads', 'writes'] as const
/** A slow machine gets further bursts to reach these counts, up to this multiple of the faults. */
const faultsFactorMax = 2

test('no machine gives a stale answer, loses a write or revives a photo under overlapping faults', async () => {
  const random = printedRandom('machines history')
  const count = faultCount('faults', { short: 40, full: 200 })
  const machines = await FaultyMachines.start(random, clientPauseMs)
  const nemesis = new MachineNemesis(machines, random)
  const succeeded = { reads: 0, writes: 0 }
  const isEnough = (counts: typeof succeeded, faults: number) =>
    kinds.every((kind) => counts[kind] >= faults * leastPerFault[kind])
  const untilServing = async () => {
    await machines.untilCurrent()
    const healedMs = machines.observe()
    await until(() => isEnough(countSuccesses(machines, healedMs), 1), 'the healed cluster reads and writes')
  }
  let done = 0
  while (done < count || (!isEnough(succeeded, count) && done < faultsFactorMax * count)) {
    const { fromMs, toMs } = await nemesis.burst(faultsPerBurst)
    done += faultsPerBurst
    const during = countSuccesses(machines, fromMs, toMs)
    for (const kind of kinds) succeeded[kind] += during[kind]
    await untilServing().catch((error: unknown) => {
      machines.checkHistory()
      throw error
    })
    machines.checkDisks(machines.observe() - statusAgeMs)
    console.log(`${done} faults, healed in ${Math.round(machines.observe() - toMs)} ms`, succeeded)
  }
  console.log(nemesis.counts)
  await nemesis.repeatFailedBackups()
  await machines.verify()
  for (const kind of kinds)
    expectExercised(`${kind} during faults`, succeeded[kind], count * leastPerFault[kind])
})

function countSuccesses({ workload }: FaultyMachines, fromMs: number, toMs = Infinity) {
  const counts = { reads: 0, writes: 0 }
  for (const { label, startMs, endMs, writes, isIndeterminate } of workload.operations)
    if (startMs > fromMs && endMs < toMs && isIndeterminate !== true && !label.startsWith('list'))
      counts[writes === undefined ? 'reads' : 'writes']++
  return counts
}
