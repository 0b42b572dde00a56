// When shards are repaired, and by whom: real stores, a tree and a queue in files.
import type { ReplicationQueue } from '@backpack/cluster-model'
import { pathOfName } from '@backpack/protocol'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { begin, neverMs, snapshotOf } from './loop-of-stores.js'
import { contentsOf, hoursAgo, startNodes } from './store-nodes.js'

/** Queues more tasks for the node than its limit. */
async function overflow(queue: ReplicationQueue, to: string): Promise<void> {
  for (let number = 0; number < 4; number++) {
    await queue.push([{ op: 'copy', shard: '1', path: `/n${number}`, version: undefined, from: ['1'], to }])
  }
  expect(Object.keys((await queue.figures()).needsRepair)).toEqual([to])
}

const needing = async (queue: ReplicationQueue) => Object.keys((await queue.figures()).needsRepair)

test('a needs-repair node is refilled immediately, including the newest photos, and is then unmarked', async () => {
  const nodes = await startNodes(3)
  const [one, two, three] = nodes as [StoreNode, StoreNode, StoreNode]
  for (let number = 0; number < 20; number++) await one.store.put(`n${number}`, Buffer.from('photo'))
  await one.store.put('old', Buffer.from('photo'), { version: hoursAgo(100) })
  const { queue, start, openTree } = await begin(nodes)
  await overflow(queue, '3')
  const { reports } = start(await openTree())
  await until(async () => (await needing(queue)).length === 0, 'no node needs a repair')
  expect(await contentsOf(three.store)).toEqual(await contentsOf(one.store))
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
  // A node that first responds after this repair has begun causes another one.
  expect(reports[0]).toMatchObject({ shard: '1', copied: 42, failed: 0, complete: true })
})

test('an unreachable needs-repair node waits until it is back; until then no tasks are stored for it', async () => {
  const nodes = await startNodes(2)
  const [one, two] = nodes as [StoreNode, StoreNode]
  await one.store.put('a', Buffer.from('photo'))
  await two.stop()
  const { queue, start, openTree } = await begin(nodes)
  await overflow(queue, '2')
  const before = (await queue.figures()).total
  const said: string[] = []
  const log = { info: (_details: object, message: string) => said.push(message), warn() {} }
  const { reports } = start(await openTree(), { log })
  await until(() => said.length > 2, 'the node was asked a few times')
  expect(reports).toEqual([])
  await overflow(queue, '2')
  expect((await queue.figures()).total).toBe(before)
  await two.restart()
  await until(async () => (await needing(queue)).length === 0, 'no node needs a repair')
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
})

test('a repair with failures is retried', async () => {
  const nodes = await startNodes(2)
  const [one, two] = nodes as [StoreNode, StoreNode]
  for (const name of ['a', 'b', 'c']) await one.store.put(name, Buffer.from('photo'))
  const { queue, start, openTree, copyTask } = await begin(nodes)
  await overflow(queue, '2')
  let failures = 0
  const { reports } = start(await openTree(), {
    copyTask: async (task, signal) => {
      if (task.path === pathOfName('b') && failures++ < 2) return 'failed'
      return copyTask(task, signal)
    },
  })
  await until(async () => (await needing(queue)).length === 0, 'no node needs a repair')
  expect(reports.slice(0, 3).map(({ copied, failed }) => [copied, failed])).toEqual([
    [2, 1],
    [0, 1],
    [1, 0],
  ])
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
})

test('a repair that fails because a node was restarted meanwhile resumes immediately', async () => {
  const nodes = await startNodes(2)
  const [one, two] = nodes as [StoreNode, StoreNode]
  const { queue, start, openTree, copyTask } = await begin(nodes)
  const tree = await openTree()
  const isNoted = async () =>
    (await tree.get('/lineage/2'))?.data.includes(two.store.lineage.report().run) === true
  let tries = 0
  start(tree, {
    limits: { retryMsMin: neverMs, retryMsMax: neverMs },
    copyTask: async (task, signal) => {
      if (tries++ > 0) return copyTask(task, signal)
      await two.restart()
      await until(isNoted, 'the restart is noticed')
      return 'failed'
    },
  })
  await until(isNoted, 'the node is known')
  await one.store.put('a', Buffer.from('photo'))
  await overflow(queue, '2')
  await until(async () => (await needing(queue)).length === 0, 'no node needs a repair')
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
})

test('a scheduled repair fixes old differences and leaves recent ones to the queue', async () => {
  const nodes = await startNodes(2)
  const [one, two] = nodes as [StoreNode, StoreNode]
  const { start, openTree, names } = await begin(nodes)
  const { reports } = start(await openTree(), { repairEveryMs: 100 })
  await until(
    () => nodes.every(({ store }) => store.lineage.report().node !== undefined),
    'all nodes are known',
  )
  await one.store.put('young', Buffer.from('photo'))
  await one.store.put('old', Buffer.from('photo'), { version: hoursAgo(1) })
  const before = reports.length
  await until(() => reports.length >= before + 4, 'some rounds are done')
  expect(names()).toEqual(['old'])
  expect([...(await contentsOf(two.store)).keys()]).toEqual(['old'])
})

test('while a photo cannot be copied, the nodes are not told that they are equal', async () => {
  const nodes = await startNodes(2)
  const [one, two] = nodes as [StoreNode, StoreNode]
  await one.store.put('a', Buffer.from('photo'), { version: hoursAgo(1) })
  const { start, openTree, copyTask } = await begin(nodes)
  let fails = true
  const { loop, reports } = start(await openTree(), {
    repairEveryMs: 50,
    copyTask: async (task, signal) => (fails ? 'failed' : copyTask(task, signal)),
  })
  await until(
    () => reports.length >= 3 && loop.tombstonesStay['1'] !== undefined,
    'the nodes were compared some times',
  )
  expect(loop.tombstonesStay).toEqual({ '1': 'copies that failed: 1' })
  expect([one, two].map(({ store }) => store.tombstones.safeBeforeMs)).toEqual([0, 0])
  fails = false
  await until(() => [one, two].every(({ store }) => store.tombstones.safeBeforeMs > 0), 'both know a time')
  await until(() => loop.tombstonesStay['1'] === undefined, 'nothing is in the way')
})

// The test above has new nodes, whose first comparison comes before any regular round.
test('when a copy fails in a regular round, the time before which tombstones may be dropped stands still', async () => {
  const nodes = await startNodes(2)
  const safeTimes = () => nodes.map(({ store }) => store.tombstones.safeBeforeMs)
  const { start, openTree } = await begin(nodes)
  const { loop, reports } = start(await openTree(), { repairEveryMs: 50, copyTask: async () => 'failed' })
  const failedRounds = () => reports.filter(({ failed }) => failed > 0).length
  await until(() => safeTimes().every((ms) => ms > 0), 'both know a time')
  await nodes[0]!.store.put('a', Buffer.from('photo'), { version: hoursAgo(1) })
  await until(() => failedRounds() > 0, 'a round has failed')
  const [before, rounds] = [safeTimes(), failedRounds()]
  await until(() => failedRounds() >= rounds + 2, 'further rounds have failed')
  expect([safeTimes(), loop.tombstonesStay]).toEqual([before, { '1': 'copies that failed: 1' }])
})

test('of two replicators one repairs a shard, and the other when the first is gone', async () => {
  const nodes = await startNodes(2)
  const { start, openTree } = await begin(nodes)
  const first = start(await openTree(), { repairEveryMs: 50 })
  await until(() => first.reports.length > 0, 'the first one repairs')
  const second = start(await openTree(), { repairEveryMs: 50 })
  await until(() => first.reports.length > 5, 'some rounds are done')
  expect(second.reports).toEqual([])
  await first.loop.close()
  const done = first.reports.length
  await until(() => second.reports.length > 2, 'the second one repairs')
  expect(first.reports.length).toBe(done)
})

test('a replicator that takes a shard over does not wait for its next check', async () => {
  const nodes = await startNodes(2)
  const { start, openTree } = await begin(nodes)
  const first = start(await openTree(), { repairEveryMs: 50 })
  await until(() => first.reports.length > 0, 'the first one repairs')
  const second = start(await openTree(), { repairEveryMs: 1, limits: { lookEveryMs: neverMs } })
  const done = first.reports.length
  await until(() => first.reports.length > done + 5, 'some rounds are done')
  await first.loop.close()
  await nodes[1]?.restartEmpty()
  await until(() => second.reports.length > 0, 'the second one repairs')
})

test('an added shard is repaired, and a removed one no longer is', async () => {
  const nodes = await startNodes(4)
  const { start, openTree, watch } = await begin(nodes.slice(0, 2))
  const { reports } = start(await openTree(), { repairEveryMs: 50 })
  const shards = () => reports.map(({ shard }) => shard)
  await until(() => shards().includes('1'), 'the first shard is repaired')
  watch.snapshot = snapshotOf({ '2': nodes.slice(2) })
  await until(() => shards().filter((shard) => shard === '2').length > 2, 'the second shard is repaired')
  const count = shards().filter((shard) => shard === '1').length
  await until(() => shards().filter((shard) => shard === '2').length > 6, 'it is repaired again')
  expect(shards().filter((shard) => shard === '1').length).toBe(count)
})

test('closing stops a running repair and releases the lock', async () => {
  const nodes = await startNodes(2)
  const [one] = nodes as [StoreNode]
  for (let number = 0; number < 50; number++) await one.store.put(`n${number}`, Buffer.from('photo'))
  const { queue, start, openTree } = await begin(nodes)
  await overflow(queue, '2')
  const tree = await openTree()
  let begun = 0
  const { loop, reports } = start(tree, {
    copyTask: (_task, signal) => {
      begun++
      return new Promise((_resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true })
      })
    },
  })
  await until(() => begun > 0, 'the repair is under way')
  expect(loop.running).toEqual(['1'])
  expect(await tree.children('/repairs')).toEqual(['1'])
  await loop.close()
  await loop.close()
  expect(reports).toMatchObject([{ copied: 0, failed: 0, complete: false }])
  expect(await needing(queue)).toEqual(['2'])
  expect(await tree.children('/repairs')).toEqual([])
})
