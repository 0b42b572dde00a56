import { addBucket, watchCluster } from '@backpack/cluster-model'
import { type BucketDigests, ClusterError } from '@backpack/protocol'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ModelVersion } from '../../../src/core/consistency/model-version.js'
import { resolveLimits } from '../../../src/core/limits.js'

/** As after a migration: a store reports a version of the earlier tree, and has no digests for it. */
async function coordinatorBehind(modelCatchUpMs: number) {
  const { tree } = await LocalCluster.start({ shards: { 1: ['11'] } })
  await addBucket(tree, { name: 'photos', namespace: 'photos' })
  const watch = await watchCluster(tree)
  onTestFinished(() => watch.close())
  const fetchDigests = vi.fn(() => Promise.resolve<BucketDigests | undefined>(undefined))
  const model = new ModelVersion({ tree, watch, limits: resolveLimits({ modelCatchUpMs }), fetchDigests })
  return { tree, model, fetchDigests }
}

async function behindWithoutTree(modelCatchUpMs: number) {
  const { tree, model, fetchDigests } = await coordinatorBehind(modelCatchUpMs)
  const state = vi.spyOn(tree, 'state', 'get').mockReturnValue('away')
  model.noteNewer(7)
  return { model, fetchDigests, reconnect: () => state.mockRestore() }
}

test('a coordinator catches up from a tree that returns while it waits for digests', async () => {
  const { model, fetchDigests, reconnect } = await behindWithoutTree(20_000)
  const caughtUp = model.catchUp()
  await expect.poll(() => fetchDigests.mock.calls.length).toBeGreaterThan(1)
  reconnect()
  await caughtUp
  expect(model.current).toBe(8)
})

test('the wait ends if the tree stays unreachable', async () => {
  const { model } = await behindWithoutTree(100)
  await expect(model.catchUp()).rejects.toMatchObject({ code: 'MODEL_OUTDATED' })
  expect(model.isBehind).toBe(true)
})

test('a coordinator catches up from a tree that is lost during the first read, and returns', async () => {
  const { tree, model } = await coordinatorBehind(20_000)
  vi.spyOn(tree, 'get').mockRejectedValueOnce(new ClusterError('TREE_AWAY', 'The connection is lost'))
  model.noteNewer(7)
  await model.catchUp()
  expect(model.current).toBe(8)
})

test('a coordinator uses the digests if the tree is lost before its watch has delivered the version', async () => {
  const { tree, model, fetchDigests } = await coordinatorBehind(100)
  fetchDigests.mockResolvedValue({ model: 7, digests: '' })
  vi.spyOn(tree, 'create').mockImplementationOnce(async () => {
    vi.spyOn(tree, 'state', 'get').mockReturnValue('away')
  })
  model.noteNewer(7)
  await model.catchUp()
  expect(model.current).toBe(7)
})
