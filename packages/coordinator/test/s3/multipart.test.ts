import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { expect, test } from 'vitest'
import { checksumKinds } from '../../src/s3/body/checksums.js'
import { crc32Of } from './signing.js'
import { smallS3 } from './small-s3.js'

async function begun() {
  const s3 = await smallS3({ lists: true, nodesPerShard: [1, 1] })
  const [id] = (await s3.ask('POST /photos/film?uploads', { headers: { 'x-amz-meta-a': 'b' } })).all(
    'UploadId',
  )
  const upload = `/photos/film?uploadId=${id}`
  const part = async (number: number, body: Buffer | string) =>
    partXml(
      number,
      (await s3.ask(`PUT ${upload}&partNumber=${number}`, { body, framing: 'unsigned' })).headers['etag']!,
    )
  const complete = (parts: string, headers = {}) =>
    s3.ask(`POST ${upload}`, { headers, body: `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>` })
  return { ...s3, id, upload, part, complete }
}

function partXml(number: number, etag: string): string {
  return `<Part><PartNumber>${number}</PartNumber><ETag>${etag}</ETag></Part>`
}

test('uploaded and copied parts become one object', async () => {
  const { ask, id, upload, part, complete } = await begun()
  const first = patternBytes(5 * 2 ** 20)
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

test('a wrong part makes no object', async () => {
  const { outcome, upload, part, complete } = await begun()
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

test('the checksum of the whole may be that of the checksums of its parts', async () => {
  const { part, complete } = await begun()
  const headers = { 'x-amz-checksum-crc32': `${crc32Of(Buffer.from(crc32Of('one'), 'base64'))}-1` }
  expect((await complete(await part(1, 'one'), headers)).outcome).toBe('200')
})

test('uploads end with their bucket', async () => {
  const { outcome, ask } = await smallS3({ buckets: { photos: {} }, lists: true })
  for (const line of ['POST /photos/film?uploads', 'DELETE /photos', 'PUT /photos'])
    expect(await outcome(line)).toMatch(/^20/)
  expect(['IsTruncated', 'Key'].flatMap((await ask('GET /photos?uploads')).all)).toEqual(['false'])
})

test('parts go with their bucket', async () => {
  const { outcome, part, complete, nodes } = await begun()
  expect((await complete(await part(1, 'one'))).outcome).toBe('200')
  expect([await outcome('DELETE /photos/film'), await outcome('DELETE /photos')]).toEqual(['204', '204'])
  for (const { store } of nodes.values()) expect(await store.list()).toEqual([])
})

test.each([
  ['CRC32C', 'FULL_OBJECT'],
  ['CRC64NVME', 'FULL_OBJECT'],
  ['CRC32C', 'COMPOSITE'],
  ['SHA256', 'COMPOSITE'],
])('%s of the type %s shows that a part was left out', async (algorithm, type) => {
  const { outcome, part, complete } = await begun()
  const [header, field] = [`x-amz-checksum-${algorithm.toLowerCase()}`, `Checksum${algorithm}`]
  const digestOf = async (data: Buffer) => {
    const digester = await checksumKinds.get(header)!.begin!()
    digester.update(data)
    return digester.digest()
  }
  const pieces = [patternBytes(5 * 2 ** 20), patternBytes(12_345, 2)]
  const digests = await Promise.all(pieces.map(digestOf))
  const listed: string[] = []
  for (const [at, piece] of pieces.entries())
    listed.push(
      (await part(at + 1, piece)).replace(
        '<ETag>',
        `<${field}>${digests[at]!.toString('base64')}</${field}><ETag>`,
      ),
    )
  const isFull = type === 'FULL_OBJECT'
  const whole =
    (await digestOf(Buffer.concat(isFull ? pieces : digests))).toString('base64') + (isFull ? '' : '-2')
  expect((await complete(listed[0]!, { [header]: whole })).outcome).toBe('400 BadDigest')
  expect(await outcome('HEAD /photos/film')).toBe('404')
  const done = await complete(listed.join(''), { [header]: whole })
  expect([field, 'ChecksumType'].flatMap(done.all)).toEqual([whole, type])
  expect((await complete(listed.join(''), { [header]: whole })).all('ETag')).toEqual(done.all('ETag'))
})

test('the size is that of the parts that are named, not of later ones with their numbers', async () => {
  const { part, complete } = await begun()
  const first = await part(1, 'one')
  await part(1, 'a longer one')
  expect((await complete(first, { 'x-amz-mp-object-size': '3' })).outcome).toBe('200')
})
