// @module-tag curl
// @module-tag flock
// @module-tag haproxy
// @module-tag namespaces
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
// Follows docs/guides/failover.md on network namespaces, and takes its machines away under load.
import { expect, test } from 'vitest'
import { faultCount } from '../../src/helpers/fault-count.js'
import { printedRandom } from '../../src/helpers/seeded-random.js'
import { until } from '../../src/helpers/until.js'
import { clusterMachines } from '../../src/machines/guide-cluster.js'
import { addresses, type MachineName } from '../../src/machines/network.js'
import { describeOutcomes, type ProbeKind, probeKinds, recoveryMs } from '../../src/machines/probes.js'
import { passed } from '../helpers/at-once.js'
import { FaultyMachines } from './harness/faulty-machines.js'

const goalsMs = { read: 10_000, upload: 10_000, conditional: 15_000 }
/** Longer than the goals, so that the return of a machine cannot be what ends the failures. */
const outageMs = 22_000
/** How long a store is distrusted after a failure: the limit `nodeRecoveryMs`. */
const distrustMs = 60_000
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
  const count = faultCount('failures', { short: 3, full: 20 })
  const machines = await FaultyMachines.start(random)
  const recoveries: Record<ProbeKind, number>[] = []
  for (let done = 0; done < count; done++) {
    // Failures come at any phase of the health checks and heartbeats.
    await passed(random.between(2_000, 4_000))
    const name = clusterMachines[done % clusterMachines.length] ?? 'one'
    recoveries.push(await takeAway(machines, name, done % 2 === 0 ? 'dies' : 'is cut off'))
  }
  for (const kind of probeKinds) {
    const timesMs = recoveries.map((each) => each[kind]).sort((one, other) => one - other)
    console.log(`${kind}: median ${timesMs[count >> 1]} ms, worst ${timesMs.at(-1)} ms`)
    expect.soft(timesMs.at(-1), kind).toBeLessThanOrEqual(goalsMs[kind])
  }
  await machines.verify()
})

test('after a power cut of everything, the machines come back in any order', async () => {
  const machines = await FaultyMachines.start(printedRandom('power cuts'))
  const { network, cluster, probes } = machines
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
        machines.logOutage(name, startMs)
      }),
    )
    console.log(`${order.join(', ')}: ready after ${Math.round(machines.observe() - startMs)} ms`)
    await machines.untilQuiet()
  }
  await machines.verify()
})

/** Resolves when the cluster has healed, with the time for which each kind of request was affected. */
async function takeAway(
  machines: FaultyMachines,
  name: MachineName,
  fate: 'dies' | 'is cut off',
): Promise<Record<ProbeKind, number>> {
  const { network, cluster, probes, announced } = machines
  const title = `${name} (ZooKeeper ${await machines.zooKeeperMode(name)}) ${fate}`
  const fromMs = machines.observe()
  await (fate === 'dies' ? network.cutPower(name) : network.setLink(name, 'down'))
  await passed(outageMs)
  if (fate === 'is cut off' && name !== 'three')
    expect.soft(await machines.readiness(name), title).toBe('503')
  // The end of an alarm that keeps returning is held back, so an earlier alert can still stand for this outage.
  const code = name === 'three' ? 'ZOOKEEPER_SERVER_AWAY' : 'NODE_DOWN'
  const alarm = () =>
    [...announced.values()].find((each) => each.code === code && each.message.includes(` ${name}`))
  await until(() => alarm() !== undefined, `it is announced that ${title}`)
  const alertMs = Math.round((alarm()?.atMs ?? 0) - fromMs)

  const toMs = machines.observe()
  const timesMs = { read: 0, upload: 0, conditional: 0 }
  const lines = [`${title}: ${alertMs < 0 ? 'still announced' : `announced after ${alertMs} ms`}`]
  for (const kind of probeKinds) {
    const affected = await probes.affected(kind, { fromMs, toMs })
    timesMs[kind] = recoveryMs(affected, fromMs)
    lines.push(`  ${kind}: ${timesMs[kind]} ms (${describeOutcomes(affected)})`)
  }

  const returnMs = machines.observe()
  await (fate === 'dies' ? cluster.boot(name) : network.setLink(name, 'up'))
  if (name !== 'three') await machines.untilReady(name)
  machines.logOutage(name, fromMs)
  if (name !== 'three') await passed(distrustMs)
  await machines.untilQuiet()
  expect(await machines.zooKeeperMode(name), 'no alarm means that it has rejoined').toBeDefined()
  for (const kind of probeKinds) {
    const affected = await probes.affected(kind, { fromMs: returnMs, toMs: machines.observe() })
    if (affected.length === 0) continue
    lines.push(`  ${kind} after the return: ${describeOutcomes(affected)}`)
    const failed = affected.filter(({ outcome }) => outcome !== '200')
    expect
      .soft(recoveryMs(failed, returnMs), `${kind} after ${name} returns`)
      .toBeLessThanOrEqual(goalsMs[kind])
  }
  console.log(lines.join('\n'))
  return timesMs
}
