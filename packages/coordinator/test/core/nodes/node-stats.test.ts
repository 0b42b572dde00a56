import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import type { ChoiceExplanation, NodeExplanation } from '../../../src/core/placement/explain-choice.js'
import { falseNode } from '../../helpers/false-node.js'

const often = { sizesEveryMs: 20 }
const seldom = { sizesEveryMs: 3_600_000 }

async function nodeOf({ port }: SmallCluster, id: string): Promise<NodeExplanation | undefined> {
  const { shards } = jsonOf<ChoiceExplanation & Record<string, unknown>>(
    await send(port, 'GET', '/-/explain'),
  )
  return shards.flatMap(({ nodes }) => nodes ?? []).find(({ node }) => node === id)
}

function untilKnown(cluster: SmallCluster, id: string): Promise<void> {
  return until(async () => (await nodeOf(cluster, id))?.usedBytes !== null, `node ${id} has answered`)
}

test('a node reports its own statistics: bytes used, disk space available, blobs without deleted ones', async () => {
  const cluster = await smallCluster({ nodesPerShard: [1], limits: often })
  const { store } = cluster.node('11')
  for (const name of ['a', 'b', 'c']) await store.put(name, patternBytes(1_000))
  await store.delete('b')
  const { availableBytes } = await store.stats()
  // A response from between the puts can have two blobs, too. The store writes its index log a little later.
  await until(
    async () => (await nodeOf(cluster, '11'))?.usedBytes === (await store.stats()).usedBytes,
    'the last answer is in',
  )
  const known = await nodeOf(cluster, '11')
  expect(known?.blobs).toBe(2)
  expect(known?.availableBytes).toBeGreaterThan(0)
  expect(known?.availableBytes).toBeLessThan(2 * availableBytes)
})

test('uploads are counted at once, without waiting for the next poll of the node', async () => {
  const cluster = await smallCluster({ nodesPerShard: [1], limits: seldom })
  await untilKnown(cluster, '11')
  const before = (await nodeOf(cluster, '11'))!
  for (const name of ['a', 'b']) await cluster.coordinator.put(name, patternBytes(50_000))
  const after = (await nodeOf(cluster, '11'))!
  expect(after.blobs).toBe(before.blobs! + 2)
  const grownBytes = (await cluster.node('11').store.stats()).usedBytes - before.usedBytes!
  expect(after.usedBytes! - before.usedBytes!).toBeGreaterThanOrEqual(grownBytes)
  expect(after.usedBytes! - before.usedBytes!).toBeLessThan(grownBytes + 1_000)
  expect(before.availableBytes! - after.availableBytes!).toBe(after.usedBytes! - before.usedBytes!)
})

test('copies made before the response are counted and measured like first copies', async () => {
  const cluster = await smallCluster({ nodesPerShard: [2], limits: seldom })
  for (const id of ['11', '12']) await untilKnown(cluster, id)
  await cluster.coordinator.put('a', patternBytes(1_000), { copies: 2 })
  for (const id of ['11', '12']) {
    const { blobs, usPerByte, confidence } = (await nodeOf(cluster, id))!
    expect({ blobs, confidence }).toEqual({ blobs: 1, confidence: 1 })
    expect(usPerByte).toBeGreaterThan(0)
  }
})

test('the statistics of a node that stops responding are dropped after some rounds', async () => {
  const cluster = await smallCluster({ nodesPerShard: [2], limits: often })
  await untilKnown(cluster, '12')
  await cluster.node('12').stop()
  await until(async () => (await nodeOf(cluster, '12'))?.usedBytes === null, 'it is unknown')
  expect(await nodeOf(cluster, '12')).toMatchObject({ up: false, blobs: null, availableBytes: null })
})

test('idle nodes are polled rarely, until there is an upload', async () => {
  const limits = { sizesEveryMs: 20, statsQuietRounds: 3, restFactor: 100_000 }
  const cluster = await smallCluster({ nodesPerShard: [1], limits })
  const { store } = cluster.node('11')
  await untilKnown(cluster, '11')
  const isCurrent = async () => (await nodeOf(cluster, '11'))?.blobs === (await store.stats()).keyMap.names
  let photos = 0
  await until(async () => {
    await delay(200)
    await store.put(`past the coordinator ${photos++}`, patternBytes(1_000))
    await delay(200)
    return !(await isCurrent())
  }, 'the coordinator does not ask any more')
  await cluster.coordinator.put('a', patternBytes(1_000))
  await until(isCurrent, 'it asks again')
})

describe('a response', () => {
  test.each<[string, object, Partial<NodeExplanation>]>([
    [
      'of a store with a Redis key map has no count of blobs',
      { usedBytes: 7, availableBytes: 9, keyMap: { names: -1, tombstones: -1 } },
      { usedBytes: 7, availableBytes: 9, blobs: null },
    ],
    [
      'of a disk that was never looked at is no limit',
      { usedBytes: 7, availableBytes: null },
      { usedBytes: 7, availableBytes: null },
    ],
  ])('%s', async (_, stats, expected) => {
    const url = await falseNode((_request, response) => response.end(), { stats })
    const cluster = await smallCluster({ nodesPerShard: [1], otherNodes: { 11: url }, limits: often })
    await untilKnown(cluster, '11')
    expect(await nodeOf(cluster, '11')).toMatchObject(expected)
  })

  test('that is not from a store counts as no response', async () => {
    const url = await falseNode((_request, response) => response.end(), { stats: { usedBytes: -1 } })
    const cluster = await smallCluster({ nodesPerShard: [1, 1], otherNodes: { 11: url }, limits: often })
    await untilKnown(cluster, '21')
    expect(await nodeOf(cluster, '11')).toMatchObject({ usedBytes: null })
  })
})
