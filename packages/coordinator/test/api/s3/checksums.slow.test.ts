// Checksums with parts of the minimum size. tools/s3-clients/trials/checksums.mjs has the ordinary cases, with the AWS SDK.
import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { partXml } from './begin-upload.js'
import { crc32Of } from './signing.js'
import { smallS3 } from './small-s3.js'

const blobBytesMax = 6 * 2 ** 20
const sharedS3 = sharedFixture(() => smallS3({ lists: true, limits: { blobBytesMax } }))
const sha256 = (bytes: Buffer | string) => hash('sha256', bytes, 'base64')
const compositeOf = (part: string) => `${sha256(hash('sha256', part, 'buffer'))}-1`
const withSha256 = { 'x-amz-checksum-algorithm': 'SHA256' }

async function checksumsOf(target: string) {
  const { ask } = await sharedS3()
  const { headers } = await ask(`HEAD /photos/${target}`, { headers: { 'x-amz-checksum-mode': 'ENABLED' } })
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      name.startsWith('x-amz-checksum-') ? [[name.slice('x-amz-checksum-'.length), value]] : [],
    ),
  )
}

async function begin(key: string, headers: Record<string, string>) {
  const { ask } = await sharedS3()
  const [uploadId = ''] = (await ask(`POST /photos/${key}?uploads`, { headers })).all('UploadId')
  const upload = `/photos/${key}?uploadId=${uploadId}`
  const part = async (number: number, body: string) =>
    partXml(number, (await ask(`PUT ${upload}&partNumber=${number}`, { body })).headers['etag']!)
  const complete = (parts: string, sent = {}) =>
    ask(`POST ${upload}`, {
      headers: sent,
      body: `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`,
    })
  return { uploadId, part, complete }
}

const listing = (part: string, value: string) =>
  part.replace('<ETag>', `<ChecksumSHA256>${value}</ChecksumSHA256><ETag>`)

test('an upload refuses a type that its algorithm does not have', async () => {
  const { outcome } = await sharedS3()
  for (const headers of [
    { 'x-amz-checksum-type': 'COMPOSITE' },
    { ...withSha256, 'x-amz-checksum-type': 'FULL_OBJECT' },
    { ...withSha256, 'x-amz-checksum-type': 'OTHER' },
    { 'x-amz-checksum-algorithm': 'CRC64NVME', 'x-amz-checksum-type': 'COMPOSITE' },
  ])
    expect(await outcome('POST /photos/a?uploads', { headers })).toBe('400 InvalidRequest')
})

test('parts get the checksum of their upload without declaring it, and a completion must agree', async () => {
  const { part, complete } = await begin('computed', withSha256)
  const one = await part(3, 'one')
  const cases: [string, string, object?][] = [
    ['InvalidPart', listing(one, sha256('two'))],
    ['BadDigest', one, { 'x-amz-checksum-sha256': compositeOf('two') }],
    ['BadDigest', one, { 'x-amz-checksum-type': 'FULL_OBJECT' }],
  ]
  for (const [code, parts, headers] of cases)
    expect((await complete(parts, headers)).outcome).toBe(`400 ${code}`)
  for (const _ of ['first', 'repeated'])
    expect((await complete(one)).all('ChecksumSHA256')).toEqual([compositeOf('one')])
  expect((await complete(one, { 'x-amz-checksum-sha256': compositeOf('two') })).outcome).toBe('400 BadDigest')
  expect(await checksumsOf('computed')).toEqual({ sha256: compositeOf('one'), type: 'COMPOSITE' })
  expect(await checksumsOf('computed?partNumber=1')).toEqual({ sha256: sha256('one'), type: 'COMPOSITE' })
  const { ask } = await sharedS3()
  const { all } = await ask('GET /photos/computed?attributes', {
    headers: { 'x-amz-object-attributes': 'Checksum' },
  })
  expect(`${all('ChecksumSHA256').join()}-1`).toBe(compositeOf('one'))
})

test('a checksum that only the client has computed is refused', async () => {
  const { coordinator } = await sharedS3()
  const { uploadId, complete } = await begin('claimed', withSha256)
  const address = { name: 'claimed', uploadId, number: 1 }
  const { etag } = await coordinator.bucket('photos').uploads.putPart(address, Buffer.from('one'))
  const done = await complete(listing(partXml(1, etag), sha256('lie')), {
    'x-amz-checksum-sha256': compositeOf('lie'),
  })
  expect(done.outcome).toBe('400 InvalidPart')
  expect((await complete(partXml(1, etag))).outcome).toBe('200')
  for (const target of ['claimed', 'claimed?partNumber=1'])
    expect(await checksumsOf(target)).toEqual({ crc32: crc32Of('one'), type: 'FULL_OBJECT' })
})

test('an object whose part list has no checksums is read by part, and copied in parts with a new checksum', async () => {
  const { ask, outcome, coordinator } = await sharedS3()
  const { uploads } = coordinator.bucket('photos')
  const upload = await uploads.begin('old')
  const pieces = [Buffer.alloc(blobBytesMax, 'a'), Buffer.from('end'), Buffer.alloc(0)]
  const parts = await Promise.all(
    pieces.map((piece, at) => uploads.putPart({ ...upload, number: at + 1 }, piece)),
  )
  await uploads.complete(upload, parts)
  expect(await ask('GET /photos/old?partNumber=2')).toMatchObject({
    outcome: '206',
    text: 'end',
    headers: {
      'x-amz-mp-parts-count': '3',
      'content-range': `bytes ${blobBytesMax}-${blobBytesMax + 2}/${blobBytesMax + 3}`,
    },
  })
  expect(await checksumsOf('old?partNumber=2')).toEqual({})
  expect(await ask('GET /photos/old?partNumber=3')).toMatchObject({ outcome: '200', text: '' })
  expect(await outcome('GET /photos/old?partNumber=4')).toBe('416 InvalidPartNumber')
  await ask('PUT /photos/new', { headers: { ...withSha256, 'x-amz-copy-source': 'photos/old' } })
  expect(await checksumsOf('new')).toEqual({ sha256: sha256(Buffer.concat(pieces)), type: 'FULL_OBJECT' })
})

test('an overwrite does not inherit a checksum, and unknown names are refused', async () => {
  const { ask, outcome } = await sharedS3()
  await ask('PUT /photos/a', { body: 'one', headers: { 'x-amz-checksum-sha256': sha256('one') } })
  await ask('PUT /photos/a', { body: 'two' })
  expect(await checksumsOf('a')).toEqual({ crc32: crc32Of('two'), type: 'FULL_OBJECT' })
  const copy = { 'x-amz-copy-source': 'photos/a', 'x-amz-checksum-algorithm': 'SHA3' }
  expect(await outcome('PUT /photos/b', { headers: copy })).toBe('400 InvalidRequest')
  const headers = { 'x-amz-object-attributes': 'ETag, Colour' }
  expect(await outcome('GET /photos/a?attributes', { headers })).toBe('400 InvalidArgument')
})

test.each([
  ['8.5.17', 0],
  ['8.6.0', 1],
])('minio-java %s gets %i checksums in the result, because only 8.6 can read one', async (version, count) => {
  const { ask } = await sharedS3()
  const [uploadId = ''] = (await ask('POST /photos/plain?uploads')).all('UploadId')
  const upload = `/photos/plain?uploadId=${uploadId}`
  const { headers } = await ask(`PUT ${upload}&partNumber=1`, { body: 'one' })
  const body = `<CompleteMultipartUpload>${partXml(1, headers['etag']!)}</CompleteMultipartUpload>`
  const done = await ask(`POST ${upload}`, {
    body,
    headers: { 'user-agent': `MinIO (Linux; amd64) minio-java/${version}` },
  })
  expect(['ETag', 'ChecksumType', 'ChecksumCRC32'].map((name) => done.all(name).length)).toEqual([
    1,
    count,
    count,
  ])
  expect(await checksumsOf('plain')).toEqual({ crc32: crc32Of(Buffer.from('one')), type: 'FULL_OBJECT' })
})
