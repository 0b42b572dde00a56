// The lifecycle of a photo in the smallest real cluster: ZooKeeper, Redis, two stores, a coordinator and a replicator.
// @module-tag redis
// @module-tag zookeeper
import { rmSync } from 'node:fs'
import { expect, test } from 'vitest'
import { pollUntil } from '../src/cluster/poll-until.js'
import { TestCluster } from '../src/cluster/test-cluster.js'

const [shardId, name, photo] = ['1', 'pets/cat 1?.jpg', 'the bytes of a cat']

test('a photo is uploaded, copied, read without a store, repaired and deleted', async () => {
  await using cluster = await TestCluster.start({
    shardCount: 1,
    redises: 1,
    coordinators: 1,
    replicators: 1,
  })
  const stored = { status: 200, text: photo }
  const read = async (storeId?: number) => {
    const response = storeId === undefined ? cluster.read(shardId, name) : cluster.getFrom(storeId, name)
    const { status, body } = await response
    return { status, text: body.toString() }
  }

  // The coordinator makes one copy, and the replicator takes the other one from the queue.
  const uploaded = await cluster.put(name, photo, { headers: { 'X-Backpack-Copies': '1' } })
  expect(uploaded.shardId).toBe(shardId)
  await cluster.untilCopied(shardId, name)
  expect([await read(1), await read(2), await read()]).toEqual([stored, stored, stored])
  await pollUntil(async () => (await cluster.queueLength()) === 0, 'the queue is empty')

  const lost = cluster.store(2)
  await lost.kill()
  rmSync(lost.directory, { recursive: true })
  expect(await read()).toEqual(stored)

  await lost.restart()
  expect(await cluster.admin('repair', '--node', '2', '--watch')).toContain('store 2 has everything')
  await expect.poll(() => read(2)).toEqual(stored)

  const path = `/${shardId}:pets/cat%201%3F.jpg`
  expect((await cluster.request(cluster.coordinator(1), { method: 'DELETE', path })).status).toBe(204)
  const statuses = async () => (await Promise.all([read(1), read(2), read()])).map(({ status }) => status)
  await expect.poll(statuses).toEqual([410, 410, 410])
})
