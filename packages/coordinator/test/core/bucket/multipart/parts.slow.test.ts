import { setBucketSettings, setOrigin } from '@backpack/cluster-model'
import { msOfVersion, namespaceOf } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test, vi } from 'vitest'
import { bucketCluster, storedParts, textOf, uploadOf } from '../bucket-cluster.js'
import { advanceClock } from '../../../helpers/advance-clock.js'
import { Coordinator } from '../../../../src/coordinator.js'
import { UploadSearch } from '../../../../src/core/bucket/multipart/upload-search.js'
import { coordinatorLimits } from '../../../../src/core/limits.js'

const uploadExpiryMs = coordinatorLimits.partUploadMs + 60_000

test('parts in any shards form one photo, whose bytes are stored once', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [1, 1], limits: { sameShardBytesMax: 0 } })
  const { photos } = cluster
  const { upload, parts } = await uploadOf(photos, 'a', ['he', 'l', '', 'lo'])
  expect(await photos.uploads.parts(upload)).toEqual(parts)
  expect((await photos.list()).photos).toEqual([])
  const photo = await photos.uploads.complete(upload, parts, { checksum: '3610a686' })
  expect(await photos.uploads.complete(upload, parts)).toEqual(photo)
  await expect(photos.uploads.complete(upload, parts.slice(1))).rejects.toMatchObject({
    code: 'UPLOAD_UNKNOWN',
  })
  expect(await photos.head('a')).toEqual({
    ...photo,
    sizeBytes: 5,
    contentType: 'text/x-test',
    headers: { 'x-amz-meta-a': 'b' },
  })
  expect((await photos.list()).photos).toEqual([photo])
  expect(await textOf(photos, 'a')).toBe('hello')
  for (let start = 0; start < 5; start++) {
    for (let end = start; end < 6; end++)
      expect(await textOf(photos, 'a', { range: { start, end } })).toBe('hello'.slice(start, end + 1))
  }
  expect(await storedParts(cluster)).toBe(' he l list lo')
  await expect(photos.uploads.abort(upload)).rejects.toMatchObject({ code: 'UPLOAD_UNKNOWN' })
})

test('a completion interrupted before closing its upload can be retried, with its condition', async () => {
  const { photos, nodes } = await bucketCluster({ nodesPerShard: [1] })
  const { store } = nodes.get('11')!
  const { upload, parts } = await uploadOf(photos, 'a', ['x', 'y'])
  const recordName = `${namespaceOf({ namespace: 'photos' }, 'upload')}a\u0001${upload.uploadId}`
  const record = await store.get(recordName)
  const photo = await photos.uploads.complete(upload, parts, { ifNoneMatch: '*' })
  await store.put(recordName, record!.data)
  expect(await photos.uploads.complete(upload, parts, { ifNoneMatch: '*' })).toEqual(photo)
  expect((await photos.uploads.list()).uploads).toEqual([])
})

test('invalid parts create no photo', async () => {
  const { photos } = await bucketCluster({ nodesPerShard: [1] })
  const { uploads } = photos
  const { upload, parts } = await uploadOf(photos, 'a', ['x', 'y'])
  const rejections = [
    ['PART_INVALID', () => uploads.complete(upload, [])],
    ['PART_INVALID', () => uploads.complete(upload, parts.toReversed())],
    ['PART_INVALID', () => uploads.complete(upload, [{ ...parts[0]!, number: 2 }])],
    ['PART_INVALID', () => uploads.putPart({ ...upload, number: 10_001 }, Buffer.from('x'))],
    ['PART_TOO_SMALL', () => uploads.complete(upload, parts, { partBytesMin: 2 })],
    ['CHECKSUM_MISMATCH', () => uploads.complete(upload, parts, { checksum: '00000000' })],
    ['PRECONDITION_FAILED', () => uploads.complete(upload, parts, { ifMatch: '*' })],
    ['UPLOAD_UNKNOWN', () => uploads.complete({ ...upload, name: 'b' }, parts)],
    ['UPLOAD_UNKNOWN', () => uploads.parts({ name: 'a', uploadId: '../x' })],
    [
      'HEADERS_INVALID',
      () => photos.put('b', Buffer.alloc(0), { headers: { 'X-Amz-Meta-Backpack-Parts': 'x' } }),
    ],
  ] as const
  for (const [code, call] of rejections) await expect(call(), String(call)).rejects.toMatchObject({ code })
  expect((await photos.list()).photos).toEqual([])
})

test('open uploads are listed by name, in pages and folders', async () => {
  const { uploads } = (await bucketCluster({ nodesPerShard: [1] })).photos
  for (const name of ['c', 'b/2', 'a', 'a', 'b/1']) await uploads.begin(name)
  await uploads.abort(await uploads.begin('d'))
  const seen: string[] = []
  for (let next: object | undefined = {}; next !== undefined;) {
    const page = await uploads.list({ ...next, limit: 1, delimiter: '/' })
    seen.push(...page.uploads.map(({ name }) => name), ...page.prefixes)
    next = page.next
  }
  expect(seen).toEqual(['a', 'a', 'b/', 'c'])
})

test('parts are removed when they were left out, or their photo or upload is gone', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [1, 1], limits: { partsGraceMs: 200 } })
  const { photos } = cluster
  for (const name of ['kept', 'replaced', 'deleted']) {
    const { upload, parts } = await uploadOf(photos, name, [name, 'unused'])
    await photos.uploads.complete(upload, parts.slice(0, 1))
  }
  await until(async () => !(await storedParts(cluster)).includes('unused'), 'unused parts are gone')
  await uploadOf(photos, 'kept', ['open'])
  await photos.uploads.abort((await uploadOf(photos, 'kept', ['aborted'])).upload)
  await photos.put('replaced', Buffer.from('x'))
  await photos.delete('deleted')
  await until(async () => (await storedParts(cluster)) === 'kept list open', 'the others are gone')
  expect(await textOf(photos, 'kept')).toBe('kept')
})

test('the sweep finds abandoned uploads, and parts whose photo disappeared unnoticed', async () => {
  const limits = { partsGraceMs: 100, partsSweepEveryMs: 100 }
  const cluster = await bucketCluster({ nodesPerShard: [1], limits })
  const { photos, nodes } = cluster
  await photos.list()
  // Its photo may be in a shard that is being restored.
  await nodes.get('11')!.store.put(`-/p/photos/${'0'.repeat(32)}/00001.0`, Buffer.from('aged'))
  for (const name of ['kept', 'unnoticed']) {
    const { upload, parts } = await uploadOf(photos, name, [name])
    await photos.uploads.complete(upload, parts)
  }
  await uploadOf(photos, 'kept', ['abandoned'])
  advanceClock(uploadExpiryMs)
  await until(
    async () => (await storedParts(cluster)) === 'aged kept list list unnoticed',
    'the upload is gone',
  )
  await nodes.get('11')!.store.delete('-/b/photos/unnoticed')
  await until(async () => (await storedParts(cluster)) === 'aged kept list', 'the other parts are gone')
  expect(await textOf(photos, 'kept')).toBe('kept')
})

test.each([
  ['sweep', {}, uploadExpiryMs],
  ['search for erasure', { eraseAfterMs: 86_400_000 }, 120_000],
])(
  'the %s finds an unnoticed deletion in the history, without checking every upload',
  async (_, storeOptions, ageMs) => {
    const limits = { partsGraceMs: 100, partsSweepEveryMs: 300 }
    const cluster = await bucketCluster({ nodesPerShard: [1], limits, storeOptions })
    const { photos, nodes } = cluster
    const ids: string[] = []
    for (let at = 0; at < 20; at++) {
      const { upload, parts } = await uploadOf(photos, `photo-${at}`, [`part-${at}`])
      await photos.uploads.complete(upload, parts)
      ids.push(upload.uploadId)
    }
    const check = vi.spyOn(UploadSearch.prototype, 'check')
    const round = vi.spyOn(UploadSearch.prototype, 'runRound')
    onTestFinished(() => void vi.restoreAllMocks())
    /** The ids that each finished round has checked. The sweep runs beside the search, but then has nothing to check. */
    const rounds = () => {
      const starts = round.mock.invocationCallOrder.filter(
        (_, at) => round.mock.contexts[at] === check.mock.contexts[0],
      )
      const countBefore = (start: number) =>
        check.mock.invocationCallOrder.filter((order) => order < start).length
      return starts
        .slice(1)
        .map((end, at) => check.mock.calls.slice(countBefore(starts[at]!), countBefore(end)).flat())
    }
    advanceClock(ageMs)
    await expect.poll(rounds).toContainEqual(ids.slice(16))
    await nodes.get('11')!.store.delete('-/b/photos/photo-5')
    // A round checks what has changed before it continues its slow pass.
    await expect.poll(() => rounds().some((each) => each[0] === ids[5] && each.length <= 17)).toBe(true)
    await expect.poll(() => storedParts(cluster)).not.toContain('part-5')
  },
)

test('the sweep keeps the parts of a replaced photo for ongoing reads', async () => {
  const limits = { partsGraceMs: 1_000, partsSweepEveryMs: 100 }
  const cluster = await bucketCluster({ nodesPerShard: [1], limits })
  const { photos } = cluster
  await photos.list()
  const { upload, parts } = await uploadOf(photos, 'a', ['old', 'unused'])
  await photos.uploads.complete(upload, parts.slice(0, 1))
  // The completion schedules a removal of its own, which must be over before the photo is replaced.
  await expect.poll(() => storedParts(cluster)).toBe('list old')
  await uploadOf(photos, 'b', ['abandoned'])
  advanceClock(uploadExpiryMs)
  await until(async () => (await storedParts(cluster)) === 'list old', 'the sweep has come so far')
  const { version } = await photos.put('a', Buffer.from('new'))
  await until(async () => (await storedParts(cluster)) === '', 'the parts are gone')
  expect(Date.now()).toBeGreaterThanOrEqual(msOfVersion(version) + limits.partsGraceMs)
})

test('a body that is too large for a needle is stored in parts, if it has its length', async () => {
  const { photos } = await bucketCluster({ nodesPerShard: [1], limits: { blobBytesMax: 1_000 } })
  const chunks = ['a'.repeat(700), 'b'.repeat(1_500), 'c'.repeat(800)]
  const put = (sizeBytes: number) =>
    photos.put('a', Readable.from(chunks.map((text) => Buffer.from(text))), { sizeBytes })
  for (const wrong of [2_000, 2_999, 3_001])
    await expect(put(wrong)).rejects.toMatchObject({ code: 'LENGTH_MISMATCH' })
  expect(await photos.head('a')).toBeUndefined()
  await put(3_000)
  expect(await textOf(photos, 'a')).toBe(chunks.join(''))
  expect((await photos.uploads.list()).uploads).toEqual([])
})

test('a large file of an origin is fetched in parts, which are removed after their object', async () => {
  const limits = { blobBytesMax: 1_000, partsGraceMs: 100 }
  const cluster = await bucketCluster({ nodesPerShard: [1], limits })
  const { photos, tree, coordinator } = cluster
  const source = temporaryDirectory()
  const film = 'abc'.repeat(900)
  for (const name of ['film', 'raced']) writeFileSync(join(source, name), film)
  const origin = { source, changedAtMs: Date.now(), bytesPerSecond: 1e6, allowsPartialListings: false }
  await setOrigin(tree, { name: 'photos', origin, key: undefined, force: true })
  const setting = () => coordinator.snapshot.buckets.get('photos')?.origin
  await until(() => setting() !== undefined, 'the origin is known')
  await Promise.all([photos.head('raced'), photos.delete('raced')])
  await until(() => setting()?.copiedAtMs !== undefined, 'the copy is verified')
  expect(await textOf(photos, 'film')).toBe(film)
  expect((await photos.list()).photos).toMatchObject([{ name: 'film', sizeBytes: film.length }])
  expect(msOfVersion((await photos.head('film'))!.version)).toBe(setting()?.versionMs)
  expect((await photos.uploads.list()).uploads).toEqual([])
  await photos.delete('film')
  await expect.poll(() => storedParts(cluster)).toBe('')
})

test('the grace period counts from the replacement, also if that follows the completion closely', async () => {
  const limits = { partsGraceMs: 500 }
  const cluster = await bucketCluster({ nodesPerShard: [1], limits })
  const { photos, nodes } = cluster
  const { upload, parts } = await uploadOf(photos, 'a', ['old'])
  const { modifiedAtMs } = await photos.uploads.complete(upload, parts)
  await until(() => Date.now() > modifiedAtMs + 400, 'the check after the completion is nearly due')
  const replacedAtMs = Date.now()
  await photos.put('a', Buffer.from('new'))
  await until(async () => (await storedParts(cluster)) === '', 'the parts are gone')
  expect(Date.now()).toBeGreaterThanOrEqual(replacedAtMs + limits.partsGraceMs)
  await expect.poll(() => nodes.get('11')!.store.list({ prefix: '-/p/' })).toEqual([])
})

test('the sweep removes the parts of expired photos, and of uploads whose coordinator stopped after the abort', async () => {
  const limits = { partsGraceMs: 100, partsSweepEveryMs: 100 }
  const cluster = await bucketCluster({ nodesPerShard: [1], limits })
  const { photos, tree, queue } = cluster
  const { upload, parts } = await uploadOf(photos, 'a', ['expired'])
  await photos.uploads.complete(upload, parts, { expiresAtMs: Date.now() + 3_600_000 })
  const other = await Coordinator.open({ cluster: tree, queue })
  await other.bucket('photos').uploads.abort((await uploadOf(photos, 'b', ['aborted'])).upload)
  await other.close()
  advanceClock(uploadExpiryMs)
  await expect.poll(() => storedParts(cluster)).toBe('')
})

test('in a bucket with a quota, the parts that a stopped coordinator has left go without waiting for a day', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [1], limits: { partsGraceMs: 100 } })
  const { photos, tree, queue } = cluster
  for (const name of ['kept', 'deleted']) {
    const { upload, parts } = await uploadOf(photos, name, [name])
    await photos.uploads.complete(upload, parts)
  }
  await uploadOf(photos, 'open', ['open'])
  await uploadOf(photos, 'last', ['unused', 'last']).then(({ upload, parts }) =>
    photos.uploads.complete(upload, parts.slice(1)),
  )
  // The leader's own checks, which come in order, must be over.
  await expect.poll(() => storedParts(cluster)).not.toContain('unused')
  const other = await Coordinator.open({ cluster: tree, queue })
  await other.bucket('photos').uploads.abort((await uploadOf(photos, 'b', ['aborted'])).upload)
  await other.bucket('photos').delete('deleted')
  await other.close()
  await setBucketSettings(tree, { name: 'photos', settings: { quotaBytes: 1_000_000 } })
  await expect.poll(() => storedParts(cluster)).toBe('kept last list list open')
  expect(await textOf(photos, 'kept')).toBe('kept')
})

test('uploads without markers, as 1.1.0 begins them, are completed, aborted and cleaned up', async () => {
  const cluster = await bucketCluster({ nodesPerShard: [1], limits: { partsGraceMs: 100 } })
  const { photos, nodes } = cluster
  const begin = async (name: string) => {
    const upload = { name, uploadId: Date.now().toString(16).padStart(12, '0').padEnd(32, name) }
    await nodes.get('11')!.store.put(`-/u/photos/${name}\u0001${upload.uploadId}`, Buffer.from('{}'))
    return { upload, part: await photos.uploads.putPart({ ...upload, number: 1 }, Buffer.from(name)) }
  }
  const { upload, part } = await begin('a')
  await photos.uploads.complete(upload, [part])
  await photos.uploads.abort((await begin('b')).upload)
  await expect.poll(() => storedParts(cluster)).toBe('a list')
  expect(await textOf(photos, 'a')).toBe('a')
  await photos.delete('a')
  await expect.poll(() => storedParts(cluster)).toBe('')
})

test('a multipart photo is in one shard, and spills into only one other', async () => {
  const limits = { sameShardBytesMax: 0, blobBytesMax: 1_000 }
  const { photos, nodes, setWritable } = await bucketCluster({ nodesPerShard: [1, 1, 1], limits })
  const shardsWith = async (pattern: RegExp) => {
    const ids = new Set<string>()
    for (const { id, store } of nodes.values())
      for await (const { info } of store.scan()) if (pattern.test(info.name)) ids.add(id.charAt(0))
    return [...ids]
  }
  const { shardId } = await photos.put('a', Buffer.from('small'))
  await photos.put('a', Buffer.alloc(8_000), { sizeBytes: 8_000 })
  expect(await shardsWith(/./)).toEqual([shardId])
  const upload = await photos.uploads.begin('a')
  await setWritable(shardId, false)
  const parts = []
  for (let number = 1; number <= 8; number++)
    parts.push(await photos.uploads.putPart({ ...upload, number }, Buffer.from('x')))
  const spilled = await photos.uploads.complete(upload, parts)
  expect(await shardsWith(new RegExp(`${upload.uploadId}/`))).toEqual([spilled.shardId])
})
