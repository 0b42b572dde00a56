// Several replicators share the shards: real stores, and a tree in a file that each of them opens.
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import type { ClusterSnapshot, DaemonEntry } from '@backpack/cluster-model'
import { begin, snapshotOf } from '../loop-of-stores.js'
import { startNodes } from '../store-nodes.js'

const shardIds = ['1', '2', '3', '4']

function withReplicators(snapshot: ClusterSnapshot, count: number): ClusterSnapshot {
  const replicator: DaemonEntry = {
    ...{ id: 'r', kind: 'replicator', hostname: 'h', pid: 1, startedAtMs: 0 },
    ...{ url: undefined, packageVersion: '1.0.0' },
  }
  return { ...snapshot, daemons: Array.from({ length: count }, () => replicator) }
}

test('a replicator that joins later gets its share, and the first gets all shards when it leaves', async () => {
  const nodes = await startNodes(shardIds.length)
  const { start, openTree, watch } = await begin(nodes)
  const own: Record<string, readonly StoreNode[]> = {}
  for (const [at, node] of nodes.entries()) own[shardIds[at] ?? ''] = [node]
  const shards = snapshotOf(own)
  watch.snapshot = withReplicators(shards, 1)
  const limits = { shareEveryMs: 100 }
  const trees = [await openTree(), await openTree()] as const
  const ledBy = async (at: 0 | 1) => {
    const led = await Promise.all(shardIds.map((id) => trees[at].get(`/repairs/${id}`)))
    return led.filter((node) => node?.ephemeral === 'own').length
  }
  start(trees[0], { limits })
  await until(async () => (await ledBy(0)) === 4, 'the first one leads all shards')
  const second = start(trees[1], { limits })
  watch.snapshot = withReplicators(shards, 2)
  await until(async () => (await ledBy(0)) === 2 && (await ledBy(1)) === 2, 'each one has its share')
  watch.snapshot = withReplicators(shards, 1)
  await second.loop.close()
  await until(async () => (await ledBy(0)) === 4, 'the first one leads all shards again')
  expect(await ledBy(1)).toBe(0)
})
