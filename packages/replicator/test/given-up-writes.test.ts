// A forced removal takes several steps, and a task can be tried between any two of them.
import {
  changeCopyRecord,
  type CopyEntries,
  dropCopies,
  removeServer,
  setLocalStores,
} from '@backpack/cluster-model'
import { LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'

const current = { shard: '1', state: 'current', revision: 1 } as const
const outdated = { ...current, state: 'outdated' } as const
const promoted = { ...current, isPromoted: true } as const
const unmerged = { ...outdated, isUnmerged: true } as const

async function clusterWith(stores: CopyEntries): Promise<LocalCluster> {
  const cluster = await LocalCluster.start({ shards: { '1': Object.keys(stores) }, spare: ['9'] })
  // The record applies only if `backpack start` runs a store, so the spare one is registered in that way.
  await removeServer(cluster.tree, { id: '9' })
  const { path: directory, port, store } = cluster.store('9')
  await setLocalStores(cluster.tree, [{ id: '9', directory, port, storeUuid: store.uuid }])
  await changeCopyRecord(cluster.tree, () => stores)
  return cluster
}

/** One failure is enough to park the task, as it is after a long outage. */
async function untilTried(cluster: LocalCluster) {
  const replicator = await cluster.replicate({ limits: { attemptsWithoutSource: 1, probeEveryMs: 50 } })
  await until(async () => {
    const { failed, closed } = await replicator.stats()
    return failed + closed > 0
  }, 'the task was tried')
  return replicator
}

test.each<[string, CopyEntries, CopyEntries]>([
  ['the record still has its source', { 1: unmerged, 2: promoted }, { 2: promoted }],
  ['its source has left only the shard', { 1: outdated, 2: current }, { 2: current }],
  ['its target is not current yet', { 1: outdated, 2: outdated, 3: promoted }, { 2: current, 3: promoted }],
])('a task waits while %s, and is closed after the removal', async (_, during, after) => {
  const cluster = await clusterWith(during)
  await cluster.upload('blob', patternBytes(100))
  await dropCopies(cluster.tree, { id: '1', nodes: ['1'] })
  const replicator = await untilTried(cluster)
  expect(await replicator.stats()).toMatchObject({ closed: 0, parked: 0 })
  await removeServer(cluster.tree, { id: '1' })
  await changeCopyRecord(cluster.tree, () => after)
  await cluster.drained()
  expect(await replicator.stats()).toMatchObject({ closed: 1, parked: 0 })
})

test('a task for a promoted store waits for a source that is only unreachable', async () => {
  const cluster = await clusterWith({ 1: current, 2: promoted })
  await cluster.upload('blob', patternBytes(100))
  await cluster.store('1').stop()
  await untilTried(cluster)
  await cluster.store('1').restart()
  await cluster.drained()
  expect(await cluster.read('2', 'blob')).toBeDefined()
})

test('the task of a lost write that nobody has given up is parked', async () => {
  const cluster = await clusterWith({ 1: current, 2: current })
  await cluster.queue.push([cluster.copyTask('blob', { version: versionOf(0) })])
  const replicator = await untilTried(cluster)
  expect(await replicator.stats()).toMatchObject({ closed: 0, parked: 1 })
})
