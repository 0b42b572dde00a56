// The alarms of a coordinator with real stores, in its JSON and its metrics.
import { epochRecordCodec, registerDaemon } from '@backpack/cluster-model'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, onTestFinished, test } from 'vitest'
import type { Alarm } from '../../../src/core/alarms/alarm.js'

const often = { sizesEveryMs: 20, queueFiguresMs: 0, parkedCountedMs: 0 }

interface Shown {
  readonly alarms: readonly Alarm[]
  readonly underReplicated: number | null
  readonly shards: readonly { readonly photos: number | null; readonly underReplicated: number | null }[]
  readonly traffic: { readonly uploads: number; readonly reads: number }
}

async function show({ port }: SmallCluster): Promise<Shown> {
  return jsonOf<Shown & Record<string, unknown>>(await send(port, 'GET', '/-/cluster'))
}

async function codes(cluster: SmallCluster): Promise<string[]> {
  return (await show(cluster)).alarms.map(({ code }) => code)
}

async function metrics({ port }: SmallCluster): Promise<string> {
  return (await send(port, 'GET', '/-/metrics')).body.toString()
}

/** Registers a replicator, because a cluster without one is unhealthy. */
async function wellCluster(): Promise<SmallCluster> {
  const cluster = await smallCluster({ limits: often })
  const replicator = await registerDaemon(cluster.tree, { kind: 'replicator', packageVersion: '1' })
  onTestFinished(() => replicator.close())
  await until(async () => (await codes(cluster)).length === 0, 'nothing is wrong')
  return cluster
}

test('a node that goes down raises an alarm, and all photos of its shard are under-replicated until it is back', async () => {
  const cluster = await wellCluster()
  for (const name of ['a', 'b', 'c']) await send(cluster.port, 'PUT', `/${name}`, { body: 'meow' })
  await send(cluster.port, 'GET', '/1:a')
  await expect
    .poll(() => show(cluster))
    .toMatchObject({
      alarms: [],
      underReplicated: 0,
      shards: [{ photos: 3 }],
      traffic: { uploads: 3, reads: 1 },
    })
  await expect.poll(() => metrics(cluster)).toContain('backpack_coordinator_under_replicated_photos 0\n')

  await cluster.node('12').stop()
  await expect
    .poll(() => show(cluster))
    .toMatchObject({
      alarms: [{ code: 'NODE_DOWN', shard: '1', node: '12', sinceMs: expect.any(Number) as number }],
      underReplicated: 3,
      shards: [{ photos: 3, underReplicated: 3 }],
    })
  for (const line of [
    'backpack_coordinator_alarms{code="NODE_DOWN",severity="warning",shard="1",node="12"} 1\n',
    'backpack_coordinator_under_replicated_photos 3\n',
    'backpack_coordinator_shard_under_replicated_photos{shard="1"} 3\n',
  ])
    await expect.poll(() => metrics(cluster)).toContain(line)

  await cluster.node('12').restart()
  await expect.poll(() => show(cluster)).toMatchObject({ alarms: [], underReplicated: 0 })
})

test('the state that replicators record for a node is shown', async () => {
  const cluster = await wellCluster()
  await cluster.tree.create('/lineage', Buffer.alloc(0))
  await cluster.tree.create('/lineage/11', epochRecordCodec.encode({ problem: 'misplaced', sinceMs: 7 }))
  await expect
    .poll(() => show(cluster))
    .toMatchObject({ alarms: [{ code: 'NODE_MISPLACED', node: '11', sinceMs: 7 }] })
})

test('/-/ready lists the alarms, and stays 200 while the coordinator can work', async () => {
  const cluster = await smallCluster({ limits: often })
  const ready = async () => jsonOf(await send(cluster.port, 'GET', '/-/ready'))
  await expect.poll(ready).toEqual({ ready: true, reasons: [], alarms: ['NO_REPLICATOR'] })
  const replicator = await registerDaemon(cluster.tree, { kind: 'replicator', packageVersion: '1' })
  onTestFinished(() => replicator.close())
  await expect.poll(ready).toEqual({ ready: true, reasons: [], alarms: [] })
})

test('parked copies count as missing', async () => {
  const cluster = await wellCluster()
  const { queue } = cluster
  const task = { op: 'copy', shard: '1', path: '/a', version: undefined, from: ['11'], to: '12' } as const
  await queue.push([task])
  await expect.poll(() => show(cluster)).toMatchObject({ underReplicated: 1 })
  const [claim] = await queue.claim({ limit: 1, leaseMs: 60_000 })
  await queue.park(claim!.id, 'no source has it')
  await expect
    .poll(() => show(cluster))
    .toMatchObject({ alarms: [{ code: 'TASKS_PARKED' }], underReplicated: 1 })
})

test('listeners are notified once of an alarm that persists, and when it clears', async () => {
  const cluster = await wellCluster()
  const heard: string[] = []
  const stop = cluster.coordinator.onAlarms(({ begun, ended }) => {
    // With rounds this short, a store that is stopping may also be reported as not ready.
    const ofNode = (alarms: readonly Alarm[]) =>
      alarms.filter(({ node, code }) => node === '12' && code !== 'NODE_NOT_READY')
    heard.push(...ofNode(begun).map(({ code }) => `+${code}`), ...ofNode(ended).map(({ code }) => `-${code}`))
  })
  await cluster.node('12').stop()
  await until(() => heard.length > 0, 'it begins')
  await cluster.node('12').restart()
  await until(() => heard.length > 1, 'it ends')
  stop()
  expect(heard).toEqual(['+NODE_DOWN', '-NODE_DOWN'])
})
