// A generation on separate stores. The server's generate.release.test.ts has the command.
import { expect, test } from 'vitest'
import { type Core, readGeneration, startGeneration } from '../../../src/core/index.js'
import { jpegOf, smallImages, takesWebp } from './small-images.js'

test('it waits for a shard that is down, and covers every shard', async () => {
  const { coordinator, tree, photos, get, stop, restart } = await smallImages({}, { nodesPerShard: [2, 2] })
  const photo = await jpegOf(80, 60)
  const shards = new Set<string>()
  const names: string[] = []
  while (shards.size < 2 || names.length < 6) {
    names.push(`cat-${names.length}`)
    shards.add((await photos.put(names.at(-1)!, photo)).shardId)
  }
  const request = { bucket: 'photos', prefix: '', variants: ['w=20'] }
  const plan = await (coordinator.core as Core).variants.planGeneration(request)
  expect(plan).toMatchObject({ objects: names.length, missingVariants: names.length, fits: true })
  const [, second = ''] = [...shards].sort()
  await stop(second)
  await startGeneration(tree, plan)
  await expect.poll(async () => (await readGeneration(tree))?.reason).toMatch(/^It is waiting/)
  await restart(second)
  await expect.poll(() => readGeneration(tree)).toMatchObject({ state: 'finished', progress: { failed: 0 } })
  for (const name of names)
    expect((await get(`/photos/${name}?w=20`, takesWebp)).headers['x-backpack-size']).toBe('kept')
})

test('it stops if the bucket is no longer the one of its plan', async () => {
  const { tree } = await smallImages()
  await startGeneration(tree, {
    bucket: 'photos',
    namespace: 'former',
    prefix: '',
    variants: ['w=20'],
    objects: 1,
  })
  await expect
    .poll(() => readGeneration(tree))
    .toMatchObject({ state: 'stopped', reason: 'Bucket photos was removed' })
})
