// The library. packages/server/test/admin/strip-slashes.slow.test.ts has the other ways into such a bucket.
import { setBucketSettings } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { smallS3 } from './small-s3.js'

test('the library strips leading slashes in a bucket that does', async () => {
  const { coordinator, tree, outcome } = await smallS3({ lists: true })
  await setBucketSettings(tree, { name: 'photos', settings: { stripsSlashes: true } })
  await expect.poll(() => outcome('HEAD /photos//')).toBe('400')
  const photos = coordinator.bucket('photos')
  expect(await photos.put('//a', Buffer.from('a'))).toMatchObject({ name: 'a' })
  expect(await photos.head('/a')).toMatchObject({ name: 'a' })
  expect(await photos.uploads.begin('/b')).toMatchObject({ name: 'b' })
  await expect(photos.put('/', Buffer.from('a'))).rejects.toMatchObject({ code: 'NAME_INVALID' })
  await photos.delete('/a')
  expect(await outcome('HEAD /photos/a')).toBe('404')
})
