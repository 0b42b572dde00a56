// The SDK computes the checksum of each upload, and verifies that of each download.
import { S3 } from '@aws-sdk/client-s3'
import assert from 'node:assert/strict'
import { createHash, randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { config } from '../s3.mjs'

const client = new S3(config)
const Bucket = 'photos'
const pieces = [randomBytes(5 * 2 ** 20), randomBytes(1_000)]
const [large, small] = pieces

async function read(request) {
  const response = await client.getObject({ Bucket, ChecksumMode: 'ENABLED', ...request })
  return { ...response, bytes: Buffer.from(await response.Body.transformToByteArray()) }
}

for (const ChecksumAlgorithm of ['CRC32', 'CRC32C', 'CRC64NVME', 'SHA1', 'SHA256']) {
  const field = `Checksum${ChecksumAlgorithm}`
  // A buffer has its checksum in a header, a stream in a trailer.
  for (const body of [{ Body: small }, { Body: Readable.from([small]), ContentLength: small.length }]) {
    const put = await client.putObject({ Bucket, Key: 'one', ChecksumAlgorithm, ...body })
    const copy = await client.copyObject({ Bucket, Key: 'copy', CopySource: 'photos/one' })
    assert.ok(put[field])
    for (const result of [
      put,
      copy.CopyObjectResult,
      await read({ Key: 'one' }),
      await read({ Key: 'copy' }),
    ])
      assert.deepEqual([result[field], result.ChecksumType], [put[field], 'FULL_OBJECT'])
  }
}

await client.putObject({ Bucket, Key: 'small', Body: small })
for (const [ChecksumAlgorithm, ChecksumType] of [
  ['CRC32', 'COMPOSITE'],
  ['CRC32C', 'FULL_OBJECT'],
  ['CRC64NVME', 'FULL_OBJECT'],
  ['SHA256', 'COMPOSITE'],
]) {
  const field = `Checksum${ChecksumAlgorithm}`
  const object = { Bucket, Key: 'parts' }
  const { UploadId } = await client.createMultipartUpload({ ...object, ChecksumAlgorithm, ChecksumType })
  const upload = { ...object, UploadId }
  const results = [
    await client.uploadPart({ ...upload, PartNumber: 1, Body: large, ChecksumAlgorithm }),
    (await client.uploadPartCopy({ ...upload, PartNumber: 2, CopySource: 'photos/small' })).CopyPartResult,
  ]
  const listed = await client.listParts(upload)
  assert.deepEqual([listed.ChecksumAlgorithm, listed.ChecksumType], [ChecksumAlgorithm, ChecksumType])
  assert.deepEqual(
    listed.Parts.map((part) => part[field]),
    results.map((result) => result[field]),
  )
  const Parts = results.map((result, at) => ({
    PartNumber: at + 1,
    ETag: result.ETag,
    [field]: result[field],
  }))
  const done = await client.completeMultipartUpload({ ...upload, MultipartUpload: { Parts } })
  assert.equal(done[field].endsWith('-2'), ChecksumType === 'COMPOSITE')
  const whole = await read(object)
  assert.deepEqual([whole[field], whole.ChecksumType], [done[field], ChecksumType])
  const last = await read({ ...object, PartNumber: 2 })
  assert.deepEqual([last.bytes, last.PartsCount, last[field]], [small, 2, Parts[1][field]])
  const ObjectAttributes = ['Checksum', 'ObjectParts', 'ObjectSize']
  const attributes = await client.getObjectAttributes({ ...object, ObjectAttributes, MaxParts: 1 })
  const withoutPartCount = done[field].replace(/-2$/, '')
  assert.deepEqual(
    [attributes.Checksum[field], attributes.ObjectSize],
    [withoutPartCount, whole.bytes.length],
  )
  assert.deepEqual(attributes.ObjectParts, {
    TotalPartsCount: 2,
    PartNumberMarker: '0',
    NextPartNumberMarker: '1',
    MaxParts: 1,
    IsTruncated: true,
    Parts: [{ PartNumber: 1, Size: large.length, [field]: Parts[0][field] }],
  })
}

// A copy has no parts, so its checksum covers all bytes.
const { CopyObjectResult } = await client.copyObject({ Bucket, Key: 'copy', CopySource: 'photos/parts' })
assert.equal(
  CopyObjectResult.ChecksumSHA256,
  createHash('sha256').update(Buffer.concat(pieces)).digest('base64'),
)
await client.copyObject({ Bucket, Key: 'small', CopySource: 'photos/small', ChecksumAlgorithm: 'SHA1' })
assert.ok((await read({ Key: 'small' })).ChecksumSHA1)
