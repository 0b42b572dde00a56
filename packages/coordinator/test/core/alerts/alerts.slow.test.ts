// Alerts and heartbeats of coordinators with real stores.
import { FileTree, registerDaemon } from '@backpack/cluster-model'
import { send } from '@backpack/test-cluster/http-request'
import { coordinate, patientLimits, smallCluster } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { webhookReceiver } from '@backpack/test-cluster/webhook-receiver'
import { inspect } from 'node:util'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Core } from '../../../src/core/index.js'

const limits = {
  sizesEveryMs: 50,
  alertsEveryMs: 20,
  heartbeatEveryMs: 60,
  probeFailedEveryMs: 50,
  alertQuietMs: 2_000,
}

async function setUp() {
  const logged: unknown[] = []
  const note = (...line: unknown[]) => void logged.push(line)
  const cluster = await smallCluster({ limits, options: { log: { info: note, warn: note, error: note } } })
  const replicator = await registerDaemon(cluster.tree, { kind: 'replicator', packageVersion: '1' })
  onTestFinished(() => replicator.close())
  return { cluster, replicator, logged, receiver: await webhookReceiver() }
}

test('two coordinators send each alert once, and the second sends the end of what the first has sent', async () => {
  const { cluster, receiver } = await setUp()
  const tree = await FileTree.open({ path: cluster.treeFile })
  onTestFinished(() => tree.close())
  const second = await coordinate({ tree, queue: cluster.queue }, { limits: { ...patientLimits, ...limits } })
  cluster.coordinator.notify({ alertUrl: receiver.alertUrl })
  await until(async () => (await tree.get('/alert-sender')) !== undefined, 'the first one is the sender')
  second.notify({ alertUrl: receiver.alertUrl })
  let secondKnows = false
  second.onAlarms(({ begun }) => (secondKnows ||= begun.some(({ code }) => code === 'NODE_DOWN')))

  await cluster.node('12').stop()
  await receiver.untilLine(/WARNING: Store 12 .* is unreachable\. Start the store/)
  const isRecorded = async () => (await tree.get('/alerts'))?.data.includes('NODE_DOWN') === true
  await until(async () => secondKnows && (await isRecorded()), 'both know of it')
  await cluster.coordinator.close()
  await cluster.node('11').stop()
  await receiver.untilLine(/CRITICAL: All stores of shard 1/)
  await cluster.node('12').restart()
  await receiver.untilLine(/RESOLVED: Store 12 .* is unreachable/)
  // With rounds this short, a store that is stopping may also be reported as not ready.
  const texts = receiver.alerts.map(({ text }) => text).join('\n')
  expect(texts.match(/\w+(?=: Store 12 \S+ is unreachable)/g), texts).toEqual(['WARNING', 'RESOLVED'])
})

test('an alarm that returns does not stay resolved because a coordinator has sent for itself', async () => {
  const { cluster, receiver } = await setUp()
  const node = cluster.node('12')
  const changes = () => receiver.changesOf('NODE_DOWN')
  cluster.coordinator.notify({ alertUrl: receiver.alertUrl })
  // After this outage, the sender holds back the end of the next one.
  await node.stop()
  await receiver.untilLine(/WARNING: Store 12 .* is unreachable/)
  await node.restart()
  await receiver.untilLine(/RESOLVED: Store 12 .* is unreachable/)

  const tree = await FileTree.open({ path: cluster.treeFile })
  onTestFinished(() => tree.close())
  const second = await coordinate(
    { tree, queue: cluster.queue },
    { limits: { ...patientLimits, ...limits, failingAfterMs: 100 } },
  )
  second.notify({ alertUrl: receiver.alertUrl })
  const { status } = second.core as Core
  const isDown = () => status.alarms.codes.includes('NODE_DOWN')
  const state = vi.spyOn(tree, 'state', 'get').mockReturnValue('away')
  await node.stop()
  await expect.poll(() => changes().slice(2)).toEqual(['+NODE_DOWN', '+NODE_DOWN'])
  state.mockReturnValue('connected')
  await node.restart()
  await until(() => !isDown(), 'the second coordinator has seen the end')
  state.mockClear()
  await until(() => state.mock.calls.length > 50, 'it has had several chances to send the end')

  await node.stop()
  await until(isDown, 'the alarm has returned')
  await expect.poll(() => changes().at(-1)).toBe('+NODE_DOWN')
  await node.restart()
  await expect.poll(() => changes().at(-1)).toBe('-NODE_DOWN')
})

test('an alert is sent again until it is accepted, and the log has no part of the URL', async () => {
  const { cluster, receiver, logged } = await setUp()
  receiver.status = 302
  cluster.coordinator.notify({ alertUrl: receiver.alertUrl })
  await cluster.node('12').stop()
  await until(() => receiver.requests >= 2, 'it was tried twice')
  expect((await send(cluster.port, 'POST', '/-/alerts/test')).body.toString()).toContain(
    'redirects are not followed',
  )
  receiver.status = 200
  await expect.poll(() => receiver.changesOf('NODE_DOWN')).toEqual(['+NODE_DOWN'])
  const log = inspect(logged, { depth: 10 })
  expect(log).toContain('HTTP_302')
  expect(log).not.toContain('secret-topic')
})

test('the heartbeat stops while a store is missing or an alarm is critical', async () => {
  const { cluster, receiver, replicator } = await setUp()
  const look = vi.spyOn((cluster.coordinator.core as Core).status.alarms, 'look')
  /** Only a heartbeat of a ready coordinator looks at the alarms, and one follows the other. */
  async function untilAttempts(count: number): Promise<void> {
    look.mockClear()
    await until(() => look.mock.calls.length > count, `${count} attempts have ended`)
  }
  async function expectSilence(code: string): Promise<void> {
    const { alarms } = (cluster.coordinator.core as Core).status
    await until(() => alarms.codes.some((each) => each === code), `${code} has begun`)
    await untilAttempts(1)
    const beats = receiver.heartbeats
    await untilAttempts(3)
    expect(receiver.heartbeats).toBe(beats)
  }
  cluster.coordinator.notify({ heartbeatUrl: receiver.heartbeatUrl })
  await until(() => receiver.heartbeats >= 2, 'it beats')
  await cluster.node('12').stop()
  await expectSilence('NODE_DOWN')
  const beats = receiver.heartbeats
  await cluster.node('12').restart()
  await until(() => receiver.heartbeats > beats, 'it beats again')
  await replicator.close()
  await expectSilence('NO_REPLICATOR')
})

test('a receiver that hangs delays neither requests nor the shutdown', async () => {
  const { cluster, receiver } = await setUp()
  receiver.status = 'hang'
  cluster.coordinator.notify(receiver)
  await until(() => receiver.requests > 0, 'the heartbeat hangs')
  await cluster.node('12').stop()
  await until(() => receiver.requests > 1, 'the alert hangs')
  expect((await send(cluster.port, 'GET', '/-/cluster')).body.toString()).toContain(
    '"name":"alerts","running":true',
  )
  await cluster.coordinator.close()
  expect(() => cluster.coordinator.notify({})).toThrow('closed')
})

test('a refused alert arrives in brief, and a heartbeat that the monitor does not know fails', async () => {
  const { cluster, receiver, logged } = await setUp()
  Object.assign(receiver, { bodyLengthMax: 400, response: 'OK (not found)' })
  cluster.coordinator.notify(receiver)
  await expect.poll(() => inspect(logged, { depth: 5 })).toContain('does not know this check')
  await cluster.node('12').stop()
  await receiver.untilLine(/WARNING: NODE_DOWN.*The full alert was refused/)
})
