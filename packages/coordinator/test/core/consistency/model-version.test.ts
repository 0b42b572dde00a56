import { addBucket, watchCluster } from '@backpack/cluster-model'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ModelVersion } from '../../../src/core/consistency/model-version.js'
import { resolveLimits } from '../../../src/core/limits.js'

/** As after a migration: a store reports a version of the earlier tree, and has no digests for it. */
async function behindWithoutTree(modelCatchUpMs: number) {
  const { tree } = await LocalCluster.start({ shards: { 1: ['11'] } })
  await addBucket(tree, { name: 'photos', namespace: 'photos' })
  const watch = await watchCluster(tree)
  onTestFinished(() => watch.close())
  const state = vi.spyOn(tree, 'state', 'get').mockReturnValue('away')
  const fetchDigests = vi.fn(() => Promise.resolve(undefined))
  const model = new ModelVersion({ tree, watch, limits: resolveLimits({ modelCatchUpMs }), fetchDigests })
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
