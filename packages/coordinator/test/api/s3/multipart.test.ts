import { HttpNodeClient } from '@backpack/store-client'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { expect, onTestFinished, test, vi } from 'vitest'
import { makePartListCache } from '../../../src/core/bucket-caches.js'
import { textOf, uploadOf } from '../../core/bucket/bucket-cluster.js'
import { crc32Of } from './signing.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { beginUpload, ownS3, partXml } from './begin-upload.js'
import { smallS3 } from './small-s3.js'

const sharedS3 = sharedFixture(ownS3)

test('uploaded and copied parts become one object', async () => {
  const { ask, id, upload, part, complete } = await beginUpload(ownS3, 'film')
  const first = Buffer.alloc(5 * 2 ** 20, patternBytes(99_991))
  await ask('PUT /photos/source', { body: 'the end.' })
  const headers = { 'x-amz-copy-source': 'photos/source', 'x-amz-copy-source-range': 'bytes=4-6' }
  const copied = await ask(`PUT ${upload}&partNumber=7`, { headers })
  const parts = (await part(1, first)).replaceAll('"', '') + partXml(7, copied.all('ETag')[0]!)
  expect((await ask('GET /photos?uploads')).all('UploadId')).toEqual([id])
  expect(['PartNumber', 'IsTruncated'].flatMap((await ask(`GET ${upload}&max-parts=1`)).all)).toEqual([
    '1',
    'true',
  ])
  expect((await ask(`GET ${upload}&part-number-marker=1`)).all('Size')).toEqual(['3'])
  const whole = Buffer.concat([first, Buffer.from('end')])
  const said = { 'x-amz-checksum-crc32': crc32Of(whole), 'x-amz-mp-object-size': String(whole.length) }
  const done = await complete(parts, said)
  expect(done.all('Location')).toEqual(['http://backpack.test/photos/film'])
  expect((await complete(parts, said)).all('ETag')).toEqual(done.all('ETag'))
  const read = await ask('GET /photos/film')
  expect([read.body.equals(whole), read.headers['x-amz-meta-a']]).toEqual([true, 'b'])
  expect((await ask('GET /photos/film', { headers: { range: 'bytes=-5' } })).body).toEqual(whole.subarray(-5))
  expect((await ask('GET /photos?uploads')).all('UploadId')).toEqual([])
})

test('a wrong part creates no object', async () => {
  const { outcome, upload, part, complete } = await beginUpload(sharedS3, 'film')
  const [one, two] = [await part(1, 'one'), await part(2, 'two')]
  const cases: [string, string, object?][] = [
    ['MalformedXML', ''],
    ['EntityTooSmall', one + two],
    ['InvalidPartOrder', two + one],
    ['InvalidPart', partXml(1, '"other"')],
    ['InvalidPart', one.replace('>1<', '>3<')],
    ['InvalidPart', one.replace('<ETag>', '<ChecksumCRC32>AAAAAA==</ChecksumCRC32><ETag>')],
    ['BadDigest', one, { 'x-amz-checksum-crc32': 'AAAAAA==' }],
    ['BadDigest', one, { 'x-amz-checksum-crc32': 'AAAAAA==-1' }],
    ['InvalidRequest', one, { 'x-amz-mp-object-size': '4' }],
  ]
  for (const [code, parts, headers] of cases)
    expect((await complete(parts, headers)).outcome, parts).toBe(`400 ${code}`)
  for (const number of ['0', '10001', 'x'])
    expect(await outcome(`PUT ${upload}&partNumber=${number}`)).toBe('400 InvalidArgument')
  expect(await outcome(`PUT ${upload.replace('film', 'other')}&partNumber=1`)).toBe('404 NoSuchUpload')
  expect(await outcome(`DELETE ${upload}`)).toBe('204')
  for (const line of [
    `GET ${upload}`,
    `PUT ${upload}&partNumber=1`,
    'DELETE /photos/film?uploadId=',
    'DELETE /photos/film?uploadId=1',
  ])
    expect(await outcome(line), line).toBe('404 NoSuchUpload')
  expect((await complete(one)).outcome).toBe('404 NoSuchUpload')
  expect(await outcome('GET /photos/film')).toBe('404 NoSuchKey')
})

test('the object’s checksum may be the checksum of its parts’ checksums', async () => {
  const { part, complete } = await beginUpload(sharedS3, 'composite')
  const headers = { 'x-amz-checksum-crc32': `${crc32Of(Buffer.from(crc32Of('one'), 'base64'))}-1` }
  expect((await complete(await part(1, 'one'), headers)).outcome).toBe('200')
})

test('the size is that of the listed parts, not of later ones with the same numbers', async () => {
  const { part, complete } = await beginUpload(sharedS3, 'replaced-part')
  const first = await part(1, 'one')
  await part(1, 'a longer one')
  expect((await complete(first, { 'x-amz-mp-object-size': '3' })).outcome).toBe('200')
})

test('a page of ListParts reads about as many names as it has, and shows the last upload of each number', async () => {
  const { ask, coordinator } = await smallS3({ lists: true })
  const photos = coordinator.bucket('photos')
  const { upload } = await uploadOf(photos, 'a', Array<string>(80).fill('x'))
  const page = async (query: string) => {
    const { all } = await ask(`GET /photos/a?uploadId=${upload.uploadId}&${query}`)
    return ['PartNumber', 'Size', 'IsTruncated'].flatMap(all).join(' ')
  }
  const requests = vi.spyOn(HttpNodeClient.prototype, 'getNames')
  onTestFinished(() => requests.mockRestore())
  expect(await page('max-parts=2&part-number-marker=9')).toBe('10 11 1 1 true')
  const limits = requests.mock.calls.flatMap(([, path]) => /limit=(\d+)/.exec(path)?.[1] ?? []).map(Number)
  expect(limits).toHaveLength(1)
  expect(limits[0]).toBeLessThan(30)
  for (const text of ['xx', 'xxx', 'xxxx', 'xxxxx'])
    await photos.uploads.putPart({ ...upload, number: 10 }, Buffer.from(text))
  expect(await page('max-parts=1&part-number-marker=9')).toBe('10 5 true')
  expect(await page('max-parts=2&part-number-marker=78')).toBe('79 80 1 1 false')
  for (const query of ['part-number-marker=80', 'part-number-marker=100000', 'max-parts=0'])
    expect(await page(query)).toBe('false')
})

test('the list of parts is read for the first range only', async () => {
  const { coordinator, node, storedNames } = await smallS3({ lists: true })
  const photos = coordinator.bucket('photos')
  const { upload, parts } = await uploadOf(photos, 'a', ['he', 'l', '', 'lo'])
  await photos.uploads.complete(upload, parts)
  expect(await textOf(photos, 'a', { range: { start: 0, end: 0 } })).toBe('h')
  await node('11').store.delete((await storedNames()).find((name) => name.includes('/list.'))!)
  expect(await textOf(photos, 'a', { range: { start: 2, end: 3 } })).toBe('ll')
})

test('the cache of part lists drops the least recently used', () => {
  const cache = makePartListCache()
  const list = Array.from({ length: 10_000 }, (_, offset) => ({ id: '', shardId: '1', offset, sizeBytes: 1 }))
  const names = [...'abcdefghijk']
  for (const name of names) {
    cache.get('a')
    cache.set(name, list)
  }
  expect(names.filter((name) => cache.get(name) === undefined)).toEqual(['b'])
})
