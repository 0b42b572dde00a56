// A shard misses overwrites and deletes while it is unreachable, and the queue loses their tasks.
import { setShardWritable } from '@backpack/cluster-model'
import { Replicator } from '@backpack/replicator'
import { dueTasks, patientLimits, untilSeen } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test } from 'vitest'
import { Coordinator } from '../../../src/coordinator.js'
import { backpackCluster } from '../../../../server/test/admin/backpack-cluster.js'
import { smallS3 } from '../../api/s3/small-s3.js'

const neverMs = 2 ** 40
const limits = { ...patientLimits, probeFailedEveryMs: 50, nameIndexMs: 30_000 }

/** Shard 1 has `folder/deleted`, `replaced` and `kept`. Shard 2 has `other`. */
async function start(nodesPerShard = [1, 1]) {
  const s3 = await smallS3({ nodesPerShard, limits })
  const { tree, queue, coordinator, nodes, outcome } = s3
  async function putOnly(shardId: string, keys: readonly string[]) {
    for (const id of coordinator.snapshot.shards.keys()) {
      const writable = id === shardId
      await setShardWritable(tree, { id, writable })
      await until(() => coordinator.snapshot.shards.get(id)?.readOnly === !writable, 'the change is known')
    }
    for (const key of keys) expect(await outcome(`PUT /photos/${key}`, { body: 'old' })).toBe('200')
  }
  await putOnly('1', ['folder/deleted', 'replaced', 'kept'])
  await putOnly('2', ['other'])
  const idsOf = (shardId: string) => [...nodes.keys()].filter((id) => id.startsWith(shardId))
  const cluster = {
    ...s3,
    async stop(shardId: string) {
      for (const id of idsOf(shardId)) await s3.node(id).stop()
      for (const id of idsOf(shardId)) await untilSeen(s3, id, 'down')
    },
    async restart(shardId: string) {
      for (const id of idsOf(shardId)) await s3.node(id).restart()
      for (const id of idsOf(shardId)) await untilSeen(s3, id, 'up')
    },
    async missChanges() {
      await cluster.stop('1')
      expect(await outcome('PUT /photos/replaced', { body: 'new' })).toBe('200')
      expect(await outcome('PUT /photos/folder/deleted', { body: 'new' })).toBe('200')
      await outcome('DELETE /photos/folder/deleted')
      expect(await dueTasks(queue)).not.toEqual([])
      await cluster.restart('1')
    },
    async replicate() {
      const repairLimits = { lookEveryMs: 50, retryMsMin: neverMs, retryMsMax: neverMs }
      const options = { cluster: tree, queue, repairEveryMs: neverMs, repairLimits }
      const replicator = await Replicator.open(options)
      onTestFinished(() => replicator.close())
      return replicator
    },
    /** The live keys on the first node of shard 1. */
    async keysLeft() {
      const keys: string[] = []
      for await (const { info } of s3.node('11').store.scan())
        keys.push(info.name.split('/').slice(3).join('/'))
      return keys.sort()
    },
    async incomplete() {
      const response = await fetch(`${s3.url}/-/cluster`)
      const { alarms } = (await response.json()) as { alarms: { code: string; shard?: string }[] }
      return alarms.flatMap(({ code, shard }) => (code === 'SHARD_INCOMPLETE' ? shard : []))
    },
    repair: (...args: string[]) => backpackCluster(['repair', '--watch', '--file', s3.treeFile, ...args]),
  }
  return cluster
}

test('a shard that missed changes is not believed without the others, until it has been repaired', async () => {
  const { ask, outcome, tree, queue, ...cluster } = await start([2, 2])
  await cluster.missChanges()
  expect((await ask('GET /photos/kept')).text).toBe('old')
  expect((await ask('GET /photos?list-type=2&delimiter=%2F')).all('Prefix')).not.toContain('folder/')
  await cluster.stop('2')
  for (const line of [
    'GET /photos/folder/deleted',
    'GET /photos/replaced',
    'HEAD /photos/replaced',
    'GET /photos/kept',
  ])
    expect(await outcome(line)).toMatch(/^503/)
  await using later = await Coordinator.open({ cluster: tree, queue, limits })
  await expect(later.bucket('photos').get('replaced')).rejects.toMatchObject({ code: 'NODES_AWAY' })
  expect(await cluster.incomplete()).toEqual(['1'])

  await cluster.replicate()
  const failed = await cluster.repair('--shard', '1')
  expect(failed.code).toBe(1)
  expect(failed.stdout).toContain('not compared with the other shards of its buckets')
  expect(await cluster.incomplete()).toEqual(['1'])

  await cluster.restart('2')
  await until(async () => (await cluster.incomplete()).length === 0, 'the shard is complete')
  expect(await cluster.keysLeft()).toEqual(['kept'])
  await cluster.stop('2')
  expect((await ask('GET /photos/kept')).text).toBe('old')
  expect(await outcome('GET /photos/folder/deleted')).toMatch(/^503/)
})

test('a requested repair of one shard finds missed changes that nobody recorded', async () => {
  const { tree, repair, ...cluster } = await start()
  await cluster.missChanges()
  for (const id of (await tree.children('/incomplete-shards')) ?? [])
    await tree.remove(`/incomplete-shards/${id}`)
  await cluster.replicate()
  expect(await repair('--shard', '1')).toMatchObject({
    code: 0,
    stdout: 'Shard 1: 2 superseded replicas deleted, its stores are equal\n',
  })
  expect(await cluster.keysLeft()).toEqual(['kept'])
})

test('a shard that missed nothing, or that received the changes, serves reads while another is unreachable', async () => {
  const { ask, outcome, ...cluster } = await start([1, 1, 1])
  await cluster.stop('1')
  await cluster.restart('1')
  await cluster.stop('3')
  expect(await outcome('PUT /photos/replaced', { body: 'new' })).toBe('200')
  const read = await Promise.all(['kept', 'other', 'replaced'].map((key) => ask(`GET /photos/${key}`)))
  expect(read.map(({ text }) => text)).toEqual(['old', 'old', 'new'])
  expect(await cluster.incomplete()).toEqual(['3'])
})
