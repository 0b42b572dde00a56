// What a killed coordinator sent to only one node reaches the others without waiting for the scheduled repair.
import { writeNode } from '@backpack/cluster-model'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { ExitedCoordinators } from '../../../src/repair/schedule/exited-coordinators.js'
import { begin, neverMs } from '../loop-of-stores.js'
import { contentsOf, startNodes } from '../store-nodes.js'

function coordinators(...ids: string[]) {
  const rest = { hostname: 'one', pid: 1, startedAtMs: 0, url: undefined, packageVersion: '1' }
  return { daemons: ids.map((id) => ({ id, kind: 'coordinator' as const, ...rest })) }
}

test.each(['alone', 'with the leader of the shard', 'with a node'])(
  'the nodes are compared once after a coordinator has exited %s',
  async (how) => {
    const nodes = (await startNodes(2)) as [StoreNode, StoreNode]
    const [one, two] = nodes
    await one.store.put('deleted', Buffer.from('photo'))
    const { start, openTree, watch } = await begin(nodes)
    const tree = await openTree()
    const untilNoted = (running: string[], ended: number) =>
      expect
        .poll(
          async () =>
            JSON.parse((await tree.get('/shard-coordinators/1'))?.data.toString() ?? '{}') as object,
        )
        .toMatchObject({ running, ended })
    watch.snapshot = { ...watch.snapshot, ...coordinators('first') }
    const { loop, reports } = start(await openTree())
    await until(() => nodes.every(({ store }) => store.lineage.report().node !== undefined), 'all are known')
    await untilNoted(['first'], 0)
    const before = reports.length

    await one.store.put('uploaded', Buffer.from('photo'))
    await two.store.delete('deleted')
    if (how === 'with the leader of the shard') await loop.close()
    if (how === 'with a node') await two.stop()
    watch.snapshot = { ...watch.snapshot, ...coordinators('second') }
    if (how === 'with the leader of the shard') start(await openTree())
    if (how === 'with a node') {
      await untilNoted(['second'], 1)
      await two.restart()
    }
    await untilNoted(['second'], 0)
    expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
    if (how === 'alone') expect(reports.slice(before)).toMatchObject([{ copied: 1, deleted: 1 }])
  },
)

test('a coordinator that starts costs nothing, and one that exits during a comparison needs another one', async () => {
  const { openTree } = await begin([])
  const ended = new ExitedCoordinators(await openTree(), '1')
  await ended.follow(coordinators('a'))
  await ended.follow(coordinators('a', 'b'))
  expect(ended.isDue()).toBe(false)
  await ended.follow(coordinators('b'))
  await ended.settleBy(() => Promise.resolve(false))
  expect(ended.isDue()).toBe(true)
  await ended.settleBy(() => ended.follow(coordinators()).then(() => true))
  await until(() => ended.isDue(), 'the rest is over')
})

test.each([
  ['a comparison after an exit has followed the last round', -2 * neverMs],
  ['the last round is dated in the future', neverMs],
])('a new leader begins a round if %s', async (_when, offsetMs) => {
  const nodes = await startNodes(2)
  const { start, openTree } = await begin(nodes)
  const tree = await openTree()
  const first = start(tree)
  await until(() => first.reports.length > 0 && first.loop.running.length === 0, 'the nodes were compared')
  await first.loop.close()
  const note = { running: [], ended: 0, roundAtMs: Date.now() + offsetMs }
  await writeNode(tree, '/shard-coordinators/1', Buffer.from(JSON.stringify(note)))
  start(tree, { repairEveryMs: neverMs })
  await until(() => nodes.every(({ store }) => store.tombstones.safeBeforeMs > 0), 'tombstones are released')
})
