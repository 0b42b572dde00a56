// Takes one machine away from a healthy cluster, and measures how long requests are affected and how soon it is current again.
import { expect } from 'vitest'
import { until } from '../../../src/helpers/until.js'
import { dataMachines, startUnit } from '../../../src/machines/guide-cluster.js'
import type { MachineName } from '../../../src/machines/network.js'
import { describeOutcomes, probeKinds, recoveryMs } from '../../../src/machines/probes.js'
import { passed } from '../../helpers/at-once.js'
import { type DataMachine, type FaultyMachines, numbers, otherThan } from './faulty-machines.js'

/** `current` counts from the last copy that a data machine had missed, and the others from the failure. */
const promisedMs = { read: 10_000, upload: 10_000, conditional: 15_000, current: 10_000 }
/** Longer than the goals, so that the return of a machine cannot be what ends the failures. */
const outageMs = 17_000
/** For a run on a machine of unknown speed: requests must succeed before the outage ends. */
export const generousMs = {
  read: outageMs - 1_000,
  upload: outageMs - 1_000,
  conditional: outageMs - 1_000,
  current: 60_000,
}

export interface Recovery {
  readonly hasLed: boolean
  readonly timesMs: Partial<typeof promisedMs>
}

/** Returns the data machine that leads ZooKeeper. If `three` leads, its server is stopped until another one is elected. */
export async function electDataMachine(machines: FaultyMachines): Promise<DataMachine> {
  const findLeader = async () => {
    const modes = await Promise.all(dataMachines.map((name) => machines.zooKeeperMode(name)))
    return dataMachines[modes.indexOf('leader')]
  }
  if ((await findLeader()) === undefined) {
    await machines.network.machine('three').kill('zookeeper')
    await expect.poll(findLeader, { interval: 500 }).toBeDefined()
    await startUnit(machines.network.machine('three'), 'zookeeper')
    await expect.poll(() => machines.zooKeeperMode('three'), { interval: 500 }).toBe('follower')
    await machines.untilQuiet()
  }
  return (await findLeader()) ?? expect.unreachable('No data machine leads ZooKeeper')
}

/** Resolves when the cluster has healed. A time above its goal fails the test at its end. The probes must be running. */
export async function takeAway(
  machines: FaultyMachines,
  name: MachineName,
  fate: 'dies' | 'is cut off',
  goalsMs = promisedMs,
): Promise<Recovery> {
  const { network, cluster, probes, announced } = machines
  const hasData = name === 'one' || name === 'two'
  const mode = await machines.zooKeeperMode(name)
  const title = `${name} (ZooKeeper ${mode}) ${fate}`
  const fromMs = machines.observe()
  await (fate === 'dies' ? network.cutPower(name) : network.setLink(name, 'down'))
  await passed(outageMs)
  if (fate === 'is cut off' && hasData) expect.soft(await machines.readiness(name), title).toBe('503')
  // The end of an alarm that keeps returning is held back, so an earlier alert can still stand for this outage.
  const code = hasData ? 'NODE_DOWN' : 'ZOOKEEPER_SERVER_AWAY'
  const alarm = () =>
    [...announced.values()].find((each) => each.code === code && each.message.includes(` ${name}`))
  await until(() => alarm() !== undefined, `it is announced that ${title}`)
  const alertMs = Math.round((alarm()?.atMs ?? 0) - fromMs)

  const toMs = machines.observe()
  const timesMs: Recovery['timesMs'] = {}
  const lines = [`${title}: ${alertMs < 0 ? 'still announced' : `announced after ${alertMs} ms`}`]
  for (const kind of probeKinds) {
    const affected = await probes.affected(kind, { fromMs, toMs })
    timesMs[kind] = recoveryMs(affected, fromMs)
    lines.push(`  ${kind}: ${timesMs[kind]} ms (${describeOutcomes(affected)})`)
    expect.soft(timesMs[kind], `${kind} after ${title}`).toBeLessThanOrEqual(goalsMs[kind])
  }

  const returnMs = machines.observe()
  await (fate === 'dies' ? cluster.boot(name) : network.setLink(name, 'up'))
  machines.log(title, fromMs)
  if (hasData) {
    timesMs.current = await measureCatchUp(machines, name)
    const totalMs = Math.round(machines.observe() - returnMs)
    lines.push(`  current: ${timesMs.current} ms after its last missed copy, ${totalMs} ms after its return`)
    expect.soft(timesMs.current, `current after ${title}`).toBeLessThanOrEqual(goalsMs.current)
  }
  await machines.untilQuiet()
  expect(await machines.zooKeeperMode(name), 'no alarm means that it has rejoined').toBeDefined()
  for (const kind of probeKinds) {
    const affected = await probes.affected(kind, { fromMs: returnMs, toMs: machines.observe() })
    if (affected.length === 0) continue
    lines.push(`  ${kind} after the return: ${describeOutcomes(affected)}`)
    const failed = affected.filter(({ outcome }) => outcome !== '200')
    expect
      .soft(recoveryMs(failed, returnMs), `${kind} after ${name} returns`)
      .toBeLessThanOrEqual(Math.max(goalsMs[kind], goalsMs.current))
  }
  console.log(lines.join('\n'))
  return { hasLed: mode === 'leader', timesMs }
}

/**
 * The time from the arrival of the last missed copy until the other machine's alarms end. Missed are the needles that the other machine
 * had when this one stored its first again. Later ones do not count, so a machine that keeps missing writes cannot pass.
 */
async function measureCatchUp(machines: FaultyMachines, name: DataMachine): Promise<number> {
  const returnMs = machines.observe()
  const alarms = () => machines.alarmsOfCopies(otherThan(name))
  await expect.poll(alarms, { interval: 250, timeout: 240_000 }).toEqual([])
  const currentMs = machines.observe()
  const { replicas } = machines.volumes
  const arrived = replicas.filter(({ node, fromMs }) => node === numbers[name] && fromMs > returnMs)
  const firstMs = arrived[0]?.fromMs ?? returnMs
  const earlier = new Set(
    replicas.flatMap(({ key, version, fromMs }) => (fromMs < firstMs ? key + version : [])),
  )
  const last = arrived.findLast(({ key, version }) => earlier.has(key + version))
  return Math.round(currentMs - (last?.fromMs ?? returnMs))
}
