import { addBucket, removeBucket, treePaths } from '@backpack/cluster-model'
import { msOfVersion } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { expect, test, vi } from 'vitest'
import { bucketCluster, storedParts, textOf, uploadOf } from '../../bucket/bucket-cluster.js'

const bytes = (text: string) => Buffer.from(text)
const gone = { details: { code: 'VERSION_GONE' } }

test.each([undefined, 'the secret of this cluster'])(
  'a deleted photo of any name is restored unchanged on all nodes (secret: %s)',
  async (clusterSecret) => {
    const { photos, holders } = await bucketCluster({
      options: { clusterSecret },
      daemonOptions: clusterSecret === undefined ? {} : { clusterSecret },
    })
    const about = { contentType: 'text/x-test', headers: { 'x-amz-meta-a': 'b' } }
    for (const name of ['cat.jpg', 'stats', '../a\n?%']) {
      await photos.put(name, bytes(name), about)
      await photos.delete(name)
      const { etag } = await photos.undelete(name)
      expect(await photos.head(name)).toMatchObject({ ...about, etag })
      expect(await textOf(photos, name)).toBe(name)
      expect(await holders(name)).toHaveLength(2)
    }
    await expect(photos.undelete('never')).rejects.toMatchObject(gone)
  },
)

test('a photo that was overwritten in another shard replaces its successor', async () => {
  const { photos, another, holders, setWritable, stop } = await bucketCluster()
  const reader = await another(0)
  const first = await reader.put('a', bytes('old'))
  await setWritable('1', false)
  const second = await photos.put('a', bytes('new'))
  expect(await textOf(reader, 'a')).toBe('new')
  expect((await photos.deletedVersions('a')).versions).toMatchObject([
    { version: second.version, deleted: false },
    { version: first.version, deleted: false },
  ])
  await photos.undelete('a')
  expect([await textOf(reader, 'a'), await holders('a')]).toEqual(['old', ['11', '12']])
  await photos.undelete('a', { version: second.version })
  expect([await textOf(reader, 'a'), await holders('a')]).toEqual(['new', ['21', '22']])
  await stop('2')
  await expect(photos.undelete('a')).rejects.toMatchObject({ code: 'NODES_AWAY' })
})

test('an undelete skips only versions that equal the current one in content and headers', async () => {
  const { photos } = await bucketCluster({ nodesPerShard: [1] })
  const put = async (text: string, headers = {}) => {
    const { version } = await photos.put('a', bytes(text), { headers })
    await until(() => Date.now() > msOfVersion(version) + 5, 'the next version is not taken for a tagging')
  }
  await put('old')
  await put('old')
  await photos.undelete('a')
  await put('new', { 'x-amz-meta-a': 'b' })
  await put('new')
  await photos.undelete('a')
  expect([await textOf(photos, 'a'), (await photos.head('a'))?.headers]).toEqual([
    'new',
    { 'x-amz-meta-a': 'b' },
  ])
  await put('last')
  await photos.delete('a')
  await put('last')
  await photos.undelete('a')
  expect(await textOf(photos, 'a')).toBe('last')
})

test('a multipart photo is restored with its parts, and those of its successor are removed', async () => {
  const limits = { partsGraceMs: 100, nameLockMs: 60_000, sameShardBytesMax: 0 }
  const cluster = await bucketCluster({ nodesPerShard: [1, 1], limits })
  const { photos } = cluster
  for (const texts of [['he', 'llo'], ['next']]) {
    const { upload, parts } = await uploadOf(photos, 'a', texts)
    await photos.uploads.complete(upload, parts)
  }
  await until(async () => (await storedParts(cluster)) === 'list next', 'the first parts are gone')
  const [, listed] = (await photos.deletedVersions('a')).versions
  expect([listed?.sizeBytes, listed?.headers]).toEqual([5, { 'x-amz-meta-a': 'b' }])
  const { etag, sizeBytes } = await photos.undelete('a')
  expect(await photos.head('a')).toMatchObject({ etag, sizeBytes })
  await until(async () => (await storedParts(cluster)) === 'he list llo', 'the other parts are gone')
  expect(await textOf(photos, 'a')).toBe('hello')
})

test('a photo is not restored while its parts are being removed', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [1], limits: { partsGraceMs: 100, nameLockMs: 200 } })
  const { photos } = cluster
  const { store } = cluster.nodes.get('11')!
  const { upload, parts } = await uploadOf(photos, 'a', ['he', 'llo'])
  await photos.uploads.complete(upload, parts)
  const removal = { hasBegun: false, mayGoOn: false }
  const deleteNow = store.delete.bind(store)
  vi.spyOn(store, 'delete').mockImplementation(async (name, options) => {
    if (name.startsWith('-/p/')) {
      removal.hasBegun = true
      await until(() => removal.mayGoOn, 'the store goes on')
    }
    return deleteNow(name, options)
  })
  await photos.delete('a')
  await until(() => removal.hasBegun, 'the removal has begun')
  const early = photos.undelete('a').finally(() => (removal.mayGoOn = true))
  await expect(early).rejects.toMatchObject({ code: 'COORDINATOR_BUSY' })
  await until(() => photos.undelete('a').then(Boolean), 'the photo is back')
  expect(await textOf(photos, 'a')).toBe('hello')
})

test('an undelete that has lost its lock does not report the photo as restored', async () => {
  const cluster = await bucketCluster({
    nodesPerShard: [1],
    limits: { partsGraceMs: 100, nameLockMs: 60_000 },
  })
  const { photos, tree } = cluster
  const { store } = cluster.nodes.get('11')!
  const { upload, parts } = await uploadOf(photos, 'a', ['hello'])
  await photos.uploads.complete(upload, parts)
  await photos.delete('a')
  const untilGone = () => until(async () => (await storedParts(cluster)) === '', 'the parts are gone')
  await untilGone()
  const undeleteNow = store.undelete.bind(store)
  vi.spyOn(store, 'undelete').mockImplementation(async (name, options) => {
    const result = await undeleteNow(name, options)
    if (name.includes('/00001.'))
      await tree.remove(`${treePaths.nameLocks}/${hash('sha256', `-/p/photos/${upload.uploadId}/`)}`)
    return result
  })
  await expect(photos.undelete('a')).rejects.toMatchObject({ code: 'TREE_AWAY' })
  expect(await photos.head('a')).toBeUndefined()
  await untilGone()
})

test('a new bucket does not inherit the photos of an earlier one with the same name', async () => {
  const { photos, tree, coordinator } = await bucketCluster({ nodesPerShard: [1] })
  await photos.put('a', bytes('private'))
  await photos.delete('a')
  const { present = '' } = await photos.deletedVersions('a')
  await removeBucket(tree, { name: 'photos' })
  await until(
    () => coordinator.snapshot.buckets.size === 0 && Date.now() > msOfVersion(present),
    'it is gone',
  )
  await addBucket(tree, { name: 'photos', namespace: 'photos' })
  await until(() => coordinator.snapshot.buckets.has('photos'), 'the new one is known')
  expect((await photos.deletedVersions('a')).versions).toEqual([])
  await expect(photos.undelete('a')).rejects.toMatchObject(gone)
})
