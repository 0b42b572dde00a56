// MD5 ETags, and the attributes in which objects keep them.
import { setBucketSettings } from '@backpack/cluster-model'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { partXml } from './begin-upload.js'
import { smallS3 } from './small-s3.js'

const buckets = { photos: { wendy: 2 }, switched: { wendy: 2 } }
const limits = { memoryBodyBytesMax: 1_000, quickBodyBytesMax: 1_000, blobBytesMax: 20_000, partBytesMin: 1 }
const shared = sharedFixture(() => smallS3({ lists: true, nodesPerShard: [2], buckets, limits }))
const etagOf = (bytes: string | Buffer) => `"${hash('md5', bytes)}"`
const opaque = /^"[0-9a-f]{16}-[0-9a-f]{8}"$/
const unescaped = (text = '') => text.replace(/&quot;|&#34;/g, '"')

/** The ETags of an object in GetObject, HeadObject, ListObjectsV2 and ListObjectVersions, without duplicates. */
async function shownEtags(key: string, bucket = 'photos'): Promise<string[]> {
  const { ask } = await shared()
  const reads = ['GET', 'HEAD'].map(async (verb) => (await ask(`${verb} /${bucket}/${key}`)).headers['etag'])
  const listings = ['list-type=2', 'versions'].map(
    async (query) => (await ask(`GET /${bucket}?${query}&prefix=${key}`)).all('ETag')[0],
  )
  return [...new Set((await Promise.all([...reads, ...listings])).map((etag) => unescaped(etag)))]
}

async function begin(path: string) {
  const { ask } = await shared()
  const target = `${path}?uploadId=${(await ask(`POST ${path}?uploads`)).all('UploadId')[0]}`
  return {
    put: async (number: number, body: string) =>
      (await ask(`PUT ${target}&partNumber=${number}`, { body })).headers['etag']!,
    listed: async () => (await ask(`GET ${target}`)).all('ETag').map((etag) => unescaped(etag)),
    complete: async (etags: string[]) => {
      const parts = etags.map((etag, at) => partXml(at + 1, etag)).join('')
      const body = `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`
      return unescaped((await ask(`POST ${target}`, { body })).all('ETag')[0])
    },
  }
}

test.each([0, 10, 15_000])('an upload of %i bytes and its copy have the MD5 as their ETag', async (size) => {
  const { ask } = await shared()
  const body = patternBytes(size)
  for (const headers of [{}, { 'content-md5': hash('md5', body, 'base64') }, { 'if-match': etagOf(body) }])
    expect((await ask(`PUT /photos/put-${size}`, { body, headers })).headers['etag']).toBe(etagOf(body))
  expect(await shownEtags(`put-${size}`)).toEqual([etagOf(body)])
  const headers = { 'x-amz-copy-source': `photos/put-${size}`, 'x-amz-copy-source-if-match': etagOf(body) }
  expect(unescaped((await ask(`PUT /photos/copy-${size}`, { headers })).all('ETag')[0])).toBe(etagOf(body))
})

test.each([10, 50_000])('the library keeps its own ETag for %i bytes, and S3 shows the MD5', async (size) => {
  const { coordinator, outcome } = await shared()
  const [photos, name, body] = [coordinator.bucket('photos'), `library-${size}`, patternBytes(size)]
  const forged = { sizeBytes: size, attributes: { etag: 'forged' } }
  const stored = await photos.put(name, body, forged)
  expect(stored.etag).toMatch(opaque)
  expect(JSON.stringify([stored, await photos.head(name), await photos.list()])).not.toMatch(/attr|backpack/)
  expect(await shownEtags(name)).toEqual([etagOf(body)])
  await expect(photos.delete(name, { ifMatch: etagOf(body) })).rejects.toMatchObject({
    code: 'PRECONDITION_FAILED',
  })
  const read = (headers: Record<string, string>) => outcome(`GET /photos/${name}`, { headers })
  expect(await read({ 'if-match': stored.etag })).toBe('412 PreconditionFailed')
  expect(await read({ 'if-none-match': etagOf(body) })).toBe('304')
  expect(await read({ 'if-range': etagOf(body), range: 'bytes=0-1' })).toBe('206')
})

test('a multipart object has the MD5 of the MD5s of its parts, even if one was sent twice', async () => {
  const upload = await begin('/photos/parts')
  const etags = [await upload.put(1, 'one'), await upload.put(2, 'two')]
  await upload.put(1, 'one')
  expect([etags, await upload.listed()]).toEqual([1, 2].map(() => ['one', 'two'].map(etagOf)))
  const md5s = Buffer.concat(['one', 'two'].map((text) => hash('md5', text, 'buffer')))
  const expected = `"${hash('md5', md5s)}-2"`
  expect([await upload.complete(etags), await upload.complete(etags)]).toEqual([expected, expected])
  expect(await shownEtags('parts')).toEqual([expected])
})

test('after a bucket is switched, stored objects keep their ETags, and open uploads complete', async () => {
  const { ask, tree, coordinator } = await shared()
  const switchTo = async (etags: 'md5' | undefined) => {
    await setBucketSettings(tree, { name: 'switched', settings: { etags } })
    await until(() => coordinator.snapshot.buckets.get('switched')?.etags === etags, 'the switch is known')
  }
  await switchTo(undefined)
  const { etag } = (await ask('PUT /switched/old', { body: 'old' })).headers
  expect(etag).toMatch(opaque)
  const upload = await begin('/switched/mixed')
  const first = await upload.put(1, 'one')
  await switchTo('md5')
  expect(await upload.put(2, 'two')).toBe(etagOf('two'))
  expect(await upload.listed()).toEqual([first, etagOf('two')])
  expect(await upload.complete([first, etagOf('two')])).toMatch(opaque)
  expect((await ask('GET /switched/mixed')).text).toBe('onetwo')
  expect(await shownEtags('old', 'switched')).toEqual([etag])
})

test('clients can neither set nor see attributes, and keep all their room for metadata', async () => {
  const { ask, outcome } = await shared()
  for (const name of ['etag', 'modified', 'checksum', 'tags', 'parts']) {
    const headers = { [`x-amz-meta-backpack-${name}`]: 'x' }
    expect(await outcome('PUT /photos/reserved', { body: 'a', headers })).toBe('400 InvalidArgument')
  }
  const name = 'x-amz-meta-backpack-color'
  const headers = { [name]: 'x'.repeat(8 * 1024 - name.length) }
  expect(await outcome('PUT /photos/full', { body: 'a', headers })).toBe('200')
  const shown = Object.keys((await ask('HEAD /photos/full')).headers)
  expect(shown.filter((each) => each.startsWith('x-amz-meta-'))).toEqual([name])
})

test('attribute headers that were stored with other bytes, or are malformed, are ignored', async () => {
  const { ask, nodes, coordinator } = await shared()
  const headers = {
    'x-amz-meta-backpack-etag': `00000000 ${'a'.repeat(32)}`,
    'x-amz-meta-backpack-modified': '3610a686 yesterday',
    'x-amz-meta-backpack-tags': '{"a":',
  }
  const name = `-/b/${coordinator.snapshot.buckets.get('photos')?.namespace}/forged`
  const version = BigInt(Date.now()) << 16n
  for (const { store } of nodes.values()) await store.put(name, Buffer.from('hello'), { headers, version })
  expect(await shownEtags('forged')).toEqual([expect.stringMatching(opaque)])
  expect(JSON.stringify((await ask('GET /photos/forged')).headers)).not.toMatch(/x-amz-meta|Invalid/)
})
