import { changeCopyRecord, planMissedWrite, readCopyRecord } from '@backpack/cluster-model'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { begin, snapshotOf } from './repair/loop-of-stores.js'
import { startNodes } from './repair/store-nodes.js'

test('a node that is computing its sums becomes current by them, without a full comparison', async () => {
  const stores = await startNodes(2)
  const { start, openTree, watch } = await begin(stores)
  const nodes = stores.map(({ id, host, port, url, path }) => ({ id, host, port, url, localDirectory: path }))
  watch.snapshot = snapshotOf({ '1': nodes })
  const tree = await openTree()
  const { loop, reports } = start(tree)
  const isCurrent = async () => (await readCopyRecord(tree)).stores['2']?.state === 'current'
  await until(
    async () =>
      (await isCurrent()) &&
      loop.running.length === 0 &&
      stores.every(({ store }) => store.lineage.report().node !== undefined),
    'the first comparison has ended',
  )

  // The scan lasts for eight checks of half a second each. Without progress, a repair would begin after five.
  const { leases } = (stores[1] as StoreNode).store
  const report = leases.report.bind(leases)
  let scanSteps = 0
  leases.report = (after) =>
    ++scanSteps > 8 ? report(after) : { ...report(after), sums: undefined, scanSteps }
  const holders = { shard: watch.snapshot.shards.get('1')!, nodes: nodes.slice(0, 1) }
  const repairs = reports.length
  await changeCopyRecord(tree, (record) => planMissedWrite(record, holders, Date.now())!)
  await until(isCurrent, 'the node is current')
  expect(scanSteps).toBeGreaterThan(8)
  expect(reports).toHaveLength(repairs)
})
