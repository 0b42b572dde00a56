import { addBucket, massDeletionCodec, readIfValid, treePaths, writeNode } from '@backpack/cluster-model'
import { isInSample } from '@backpack/protocol'
import { patientLimits, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Coordinator } from '../../../src/coordinator.js'
import { LossTally } from '../../../src/core/mass-deletion/loss-tally.js'

const dayMs = 86_400_000
const photo = Buffer.from('photo')
const dated = (ms: number) => ({ version: BigInt(ms) << 16n })

/** A store with photos that are two days old. The coordinator of `start` would rest for ever after a reading, if it could. */
async function withPhotos(count: number) {
  const storeOptions = { keepDeletedMs: 7 * dayMs, durability: 'os', nameIndex: true } as const
  const { node, tree, queue, coordinator } = await smallCluster({ nodesPerShard: [1], storeOptions })
  await addBucket(tree, { name: 'photos' })
  await expect.poll(() => coordinator.snapshot.buckets.has('photos')).toBe(true)
  const { namespace } = coordinator.snapshot.buckets.get('photos')!
  await coordinator.close()
  const { store } = node('11')
  const names = Array.from({ length: count }, (_, at) => `-/b/${namespace}/${at}.jpg`)
  for (let at = 0; at < count; at += 1_000)
    await Promise.all(
      names.slice(at, at + 1_000).map((name) => store.put(name, photo, dated(Date.now() - 2 * dayMs))),
    )
  const judged = vi.spyOn(LossTally.prototype, 'judge')
  onTestFinished(() => judged.mockRestore())
  const start = async () => {
    const limits = {
      ...patientLimits,
      sizesEveryMs: 100,
      massDeletionEveryMs: 50,
      massDeletionRestFactor: 1e6,
    }
    const started = await Coordinator.open({ cluster: tree, queue, limits })
    onTestFinished(() => started.close())
  }
  const found = async () =>
    (await readIfValid(tree, `${treePaths.massDeletions}/${namespace}`, massDeletionCodec))?.found
  const setThreshold = (objects: number) =>
    writeNode(
      tree,
      `${treePaths.massDeletions}/${namespace}`,
      massDeletionCodec.encode({ format: 2, bucket: 'photos', threshold: { objects } }),
    )
  return { store, names, start, found, setThreshold, tallies: () => judged.mock.contexts as LossTally[] }
}

test('the rest after a reading hides no wipe, even if the wipe comes in parts', async () => {
  const { store, names, start, found, tallies } = await withPhotos(1_000)
  for (const name of names.slice(0, 150)) await store.delete(name, dated(Date.now() - dayMs / 24))
  await start()
  await expect.poll(tallies).toHaveLength(1)
  await Promise.all(names.slice(150, 210).map((name) => store.delete(name)))
  // The rest ends after 30 s at the latest.
  await expect.poll(found, { timeout: 120_000 }).toMatchObject({ objects: 1_000, lost: 210 })
  // Only the later changes were read, until they could have made a mass deletion.
  expect(tallies().map(({ changed }) => changed)).toEqual([150, 60, 210])
})

test('after a start, a large wipe is judged by a sample, and the time for its rewind is exact', async () => {
  const { store, names, start, found, tallies } = await withPhotos(40_000)
  const firstMs = Date.now() - dayMs / 24
  // The wipe begins slowly, with names that are in no sample.
  const early = names.filter((name) => !isInSample(name, 2)).slice(0, 6)
  for (const [at, name] of early.entries())
    await store.delete(name, dated(firstMs + (at === 5 ? -300_000 : 2_000 * at)))
  await Promise.all(names.slice(20_000).map((name, at) => store.delete(name, dated(firstMs + 10_000 + at))))
  await start()
  await expect.poll(found, { timeout: 120_000 }).toMatchObject({ versionMs: firstMs - 1, isEstimate: true })
  expect(((await found())?.lost ?? 0) / 20_000).toBeCloseTo(1, 1)
  expect(Math.max(...tallies().map(({ changed, sample }) => changed / sample))).toBeLessThan(11_000)
})

test('a low threshold is judged exactly among many harmless changes, and a new threshold applies at once', async () => {
  const { store, names, start, found, setThreshold, tallies } = await withPhotos(20_000)
  const hourAgo = dated(Date.now() - dayMs / 24)
  await Promise.all(names.slice(100).map((name) => store.put(name, photo, hourAgo)))
  await Promise.all(names.slice(0, 100).map((name) => store.delete(name)))
  await setThreshold(100)
  await start()
  await expect.poll(() => tallies().at(-1)?.sample, { timeout: 120_000 }).toBe(1)
  expect(await found()).toBeUndefined()
  const earlierCount = tallies().length
  await setThreshold(99)
  // A rest would last 30 s. The first sample is quick, but the exact count can take that long on a busy machine.
  await expect.poll(() => tallies().length, { timeout: 20_000 }).toBeGreaterThan(earlierCount)
  await expect.poll(found, { timeout: 120_000 }).toMatchObject({ objects: 20_000, lost: 100 })
})
