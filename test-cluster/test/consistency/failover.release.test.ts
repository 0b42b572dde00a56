// @module-tag curl
// @module-tag flock
// @module-tag haproxy
// @module-tag namespaces
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// Follows docs/machines/cluster.md on network namespaces, and takes its machines away under load.
import { expect, test } from 'vitest'
import { faultCount } from '../../src/helpers/fault-count.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { until } from '../../src/helpers/until.js'
import { clusterMachines } from '../../src/machines/guide-cluster.js'
import { addresses } from '../../src/machines/network.js'
import { passed } from '../helpers/at-once.js'
import { FaultyMachines } from './harness/faulty-machines.js'
import { electDataMachine, type Recovery, takeAway } from './harness/single-failure.js'

const startOrders = [
  ['two', 'one', 'three'],
  ['three', 'one', 'two'],
  ['one', 'three', 'two'],
  ['one', 'two', 'three'],
  ['three', 'two', 'one'],
  ['two', 'three', 'one'],
] as const
/** Longer than a machine's attempt to connect to ZooKeeper. */
const startGapMs = 8_000

test('requests succeed again within seconds when any machine dies or is cut off', async () => {
  const random = printedRandom('failover')
  const count = faultCount('failures', { short: 4, full: 20 })
  const machines = await FaultyMachines.start(random)
  machines.probes.start()
  const recoveries: Recovery[] = []
  for (let done = 0; done < count; done++) {
    // Each round takes every machine, and then a data machine that leads ZooKeeper.
    const name = clusterMachines[done % 4] ?? (await electDataMachine(machines))
    // Failures come at any phase of the health checks and heartbeats.
    await passed(random.between(2_000, 4_000))
    const fate = (done + Math.floor(done / 4)) % 2 === 1 ? 'dies' : 'is cut off'
    recoveries.push(await takeAway(machines, name, fate))
  }
  const groups = { 'All failures': recoveries, 'Of the leader': recoveries.filter(({ hasLed }) => hasLed) }
  for (const [title, group] of Object.entries(groups))
    for (const kind of ['read', 'upload', 'conditional', 'current'] as const) {
      const timesMs = group.flatMap((each) => each.timesMs[kind] ?? []).sort((one, other) => one - other)
      const [medianMs, worstMs] = [timesMs[timesMs.length >> 1], timesMs.at(-1)]
      console.log(`${title} (${timesMs.length}), ${kind}: median ${medianMs} ms, worst ${worstMs} ms`)
    }
  await machines.verify()
})

test('after a power cut of everything, the machines come back in any order', async () => {
  const machines = await FaultyMachines.start(printedRandom('power cuts'))
  const { network, cluster, probes } = machines
  probes.start()
  for (const port of [2181, 6379, 12_011]) {
    const connect = `timeout 1 bash -c ': <>/dev/tcp/${addresses.one}/${port}'; echo $?`
    expect(await cluster.run('two', `set +e; ${connect}`)).toBe('0\n')
    expect(await cluster.run('app', `set +e; ${connect}`), 'the firewall drops it').toBe('124\n')
  }
  for (const order of startOrders.slice(0, faultCount('power cuts', { short: 1, full: 6 }))) {
    const before = probes.acknowledged.length
    await until(() => probes.acknowledged.length > before + 50, 'uploads succeed')
    const startMs = machines.observe()
    await Promise.all(clusterMachines.map((name) => network.cutPower(name)))
    await Promise.all(
      order.map(async (name, at) => {
        await passed(at * startGapMs)
        await cluster.boot(name)
        if (name !== 'three') await machines.untilReady(name)
        machines.log(`${name} is off`, startMs)
      }),
    )
    console.log(`${order.join(', ')}: ready after ${Math.round(machines.observe() - startMs)} ms`)
    await machines.untilQuiet()
  }
  await machines.verify()
})
