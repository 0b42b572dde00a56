// Repairs requested through the tree: real stores, with a tree and a queue in files.
import {
  requestRepair,
  type ClusterTree,
  repairRequestCodec,
  type RepairState,
  repairStateCodec,
} from '@backpack/cluster-model'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { begin } from '../loop-of-stores.js'
import { contentsOf, hoursAgo, startNodes } from '../store-nodes.js'

async function stateOf(tree: ClusterTree): Promise<RepairState | undefined> {
  const node = await tree.get('/repair-state/1')
  return node && repairStateCodec.decode('', node.data)
}

async function untilResponded(tree: ClusterTree, path: string): Promise<void> {
  const isAnswered = async () => {
    const node = await tree.get(path)
    return node !== undefined && repairRequestCodec.decode(path, node.data).result !== undefined
  }
  await until(isAnswered, 'the request is answered')
}

/** A shard that was compared already, so that nothing happens by itself. */
async function settledShard(count: number) {
  const nodes = (await startNodes(count)) as [StoreNode, StoreNode, ...StoreNode[]]
  const cluster = await begin(nodes)
  const tree = await cluster.openTree()
  const first = cluster.start(tree)
  await until(
    async () =>
      nodes.every(({ store }) => store.lineage.report().node !== undefined) &&
      first.loop.running.length === 0,
    'all nodes are known',
  )
  const ask = async (request: { node?: string; dryRun?: boolean } = {}) => {
    const { dryRun = false, node } = request
    const { path } = await requestRepair(tree, { shard: '1', node, dryRun })
    await untilResponded(tree, path)
    return (await stateOf(tree))!
  }
  return { ...cluster, ...first, nodes, tree, ask }
}

test('a comparison reports what each node lacks and copies nothing; the repair after it does', async () => {
  const { nodes, ask, names } = await settledShard(3)
  const [one, two, three] = nodes as [StoreNode, StoreNode, StoreNode]
  for (const name of ['a', 'b', 'c']) await one.store.put(name, Buffer.from(name), { version: hoursAgo(2) })
  for (const name of ['a', 'b']) await two.store.put(name, Buffer.from('old'), { version: hoursAgo(3) })
  await three.store.put('d', Buffer.from('d'), { version: hoursAgo(3) })
  await one.store.delete('d', { version: hoursAgo(1) })

  const { phase, lastDryRun, last } = await ask({ dryRun: true })
  const found = {
    1: { missing: 0, extra: 0, different: 0, damaged: 0 },
    2: { missing: 1, extra: 0, different: 2, damaged: 0 },
    3: { missing: 3, extra: 1, different: 0, damaged: 0 },
  }
  expect(phase).toBe('done')
  expect(lastDryRun).toMatchObject({ equal: false, copied: 0, nodes: found, problems: [] })
  expect(last?.nodes).not.toEqual(found)
  expect(names()).toEqual([])

  const targets = await ask()
  expect(targets).toMatchObject({ phase: 'done', dryRun: false, restMs: 0 })
  expect(targets.last).toMatchObject({ equal: true, copied: 6, deleted: 2, failed: 0, nodes: found })
  expect(targets.lastDryRun).toEqual(lastDryRun)
  for (const { store } of [two, three]) expect(await contentsOf(store)).toEqual(await contentsOf(one.store))
  expect((await ask({ dryRun: true })).lastDryRun).toMatchObject({ equal: true })
})

test('a lost version is copied from a node that has it, and otherwise recorded on every node', async () => {
  const { nodes, ask } = await settledShard(3)
  const [one, two] = nodes
  const version = hoursAgo(2)
  await two.store.put('lost', Buffer.from('replaced'), { version: hoursAgo(3) })
  // The digests of the first and the third node are empty.
  await one.store.losses.record('lost', version)
  expect((await ask()).last).toMatchObject({ equal: false, hasOnlyLosses: true })
  for (const node of nodes) await expect(node.read('lost')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })

  await two.store.put('lost', Buffer.from('intact'), { version })
  expect((await ask()).last).toMatchObject({ equal: true })
  for (const node of nodes) expect(String(await node.read('lost'))).toBe('intact')
})

test('a single node can be repaired', async () => {
  const { nodes, ask } = await settledShard(3)
  const [one, two, three] = nodes as [StoreNode, StoreNode, StoreNode]
  await one.store.put('a', Buffer.from('a'))
  expect((await ask({ node: '3' })).last).toMatchObject({ equal: true, copied: 1, node: '3' })
  expect([await two.read('a'), (await three.read('a'))?.toString()]).toEqual([undefined, 'a'])
})

test('an unreachable node is reported, and so are failed copies', async () => {
  const { nodes, ask } = await settledShard(3)
  await nodes[1].stop()
  const { last } = await ask()
  expect(last).toMatchObject({ equal: false })
  expect(last?.problems).toEqual([expect.stringMatching(/^store 2 was not compared completely: /)])
})

test('when the leader stops midway, the next one continues and copies only the rest', async () => {
  const nodes = (await startNodes(2)) as [StoreNode, StoreNode]
  const { start, openTree, copyTask, tasks } = await begin(nodes)
  const trees = [await openTree(), await openTree()] as const
  let mayCopy = 3
  const first = start(trees[0], {
    copyTask: (task, signal) => {
      if (mayCopy-- > 0) return copyTask(task, signal)
      return new Promise((_resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true })
      })
    },
  })
  await until(() => nodes.every(({ store }) => store.lineage.report().node !== undefined), 'all are known')
  for (let number = 0; number < 10; number++) await nodes[0].store.put(`n${number}`, Buffer.from('photo'))
  const { path } = await requestRepair(trees[1], { shard: '1', node: undefined, dryRun: false })
  await until(() => mayCopy < 0, 'the first one is in the middle')
  await first.loop.close()
  expect(await stateOf(trees[1])).toMatchObject({ phase: 'copying', done: 3, total: 10 })
  start(trees[1])
  await untilResponded(trees[1], path)
  expect(await contentsOf(nodes[1].store)).toEqual(await contentsOf(nodes[0].store))
  expect(tasks.length).toBe(10)
})

test('scheduled repairs are not recorded individually', async () => {
  const nodes = await startNodes(2)
  const { start, openTree } = await begin(nodes)
  const tree = await openTree()
  const { loop, reports } = start(tree, { repairEveryMs: 20, limits: { writeStateEveryMs: 3_600_000 } })
  await until(() => reports.length > 10, 'some rounds are done')
  expect(await stateOf(tree)).toBeUndefined()
  await loop.close()
  expect(await stateOf(tree)).toMatchObject({ last: { equal: true } })
  expect((await tree.get('/repair-state/1'))?.version).toBe(0)
})

test('a result that is not written yet outlives a repair that ends early', async () => {
  const { start, openTree } = await begin(await startNodes(2))
  const tree = await openTree()
  let closing: Promise<void> | undefined
  const { loop, reports } = start(tree, {
    repairEveryMs: 20,
    limits: { writeStateEveryMs: 3_600_000 },
    prepare(shard) {
      if (reports.length > 0) closing ??= Promise.resolve().then(() => loop.close())
      return Promise.resolve(shard)
    },
  })
  await until(() => closing !== undefined, 'the second round begins')
  await closing
  expect(await stateOf(tree)).toMatchObject({ last: { equal: true } })
})
