// Multipart uploads when their bucket is deleted, and checksums over parts of the minimum size.
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { expect, test } from 'vitest'
import { checksumKinds } from '../../../src/api/s3/body/checksums.js'
import { smallS3 } from './small-s3.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { beginUpload, ownS3 } from './begin-upload.js'

const sharedS3 = sharedFixture(ownS3)

test('uploads are aborted when their bucket is deleted', async () => {
  const { outcome, ask } = await smallS3({ buckets: { photos: {} }, lists: true })
  for (const line of ['POST /photos/film?uploads', 'DELETE /photos', 'PUT /photos'])
    expect(await outcome(line)).toMatch(/^20/)
  expect(['IsTruncated', 'Key'].flatMap((await ask('GET /photos?uploads')).all)).toEqual(['false'])
})

test('parts are deleted with their bucket', async () => {
  const { outcome, part, complete, nodes } = await beginUpload(ownS3, 'film')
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
  const { outcome, part, complete } = await beginUpload(sharedS3, algorithm + type)
  const [header, field] = [`x-amz-checksum-${algorithm.toLowerCase()}`, `Checksum${algorithm}`]
  const digestOf = async (data: Buffer) => {
    const digester = await checksumKinds.get(header)!.begin!()
    digester.update(data)
    return digester.digest()
  }
  const pieces = [Buffer.alloc(5 * 2 ** 20, patternBytes(99_991)), patternBytes(12_345, 2)]
  const digests = await Promise.all(pieces.map(digestOf))
  const listed: string[] = []
  for (const [at, piece] of pieces.entries())
    listed.push(
      (await part(at + 1, piece, { [header]: digests[at]!.toString('base64') })).replace(
        '<ETag>',
        `<${field}>${digests[at]!.toString('base64')}</${field}><ETag>`,
      ),
    )
  const isFull = type === 'FULL_OBJECT'
  const whole =
    (await digestOf(Buffer.concat(isFull ? pieces : digests))).toString('base64') + (isFull ? '' : '-2')
  expect((await complete(listed[0]!, { [header]: whole })).outcome).toBe('400 BadDigest')
  expect(await outcome(`HEAD /photos/${algorithm}${type}`)).toBe('404')
  const done = await complete(listed.join(''), { [header]: whole })
  expect([field, 'ChecksumType'].flatMap(done.all)).toEqual([whole, type])
  expect((await complete(listed.join(''), { [header]: whole })).all('ETag')).toEqual(done.all('ETag'))
})
