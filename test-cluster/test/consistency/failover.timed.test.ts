// @module-tag curl
// @module-tag flock
// @module-tag haproxy
// @module-tag namespaces
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// The hardest single failure of the cluster in docs/machines/cluster.md. failover.release.test.ts has the others, and judges the times.
import { test } from 'vitest'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { FaultyMachines } from './harness/faulty-machines.js'
import { electDataMachine, generousMs, takeAway } from './harness/single-failure.js'

test('requests succeed within seconds when the data machine that leads ZooKeeper dies, and it later serves alone', async () => {
  const machines = await FaultyMachines.start(printedRandom('failover'))
  machines.probes.start()
  const leader = await electDataMachine(machines)
  await takeAway(machines, leader, 'dies', generousMs)
  await machines.verify([leader])
})
