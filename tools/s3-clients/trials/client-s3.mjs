import { paginateListObjectsV2, S3 } from '@aws-sdk/client-s3'
import assert from 'node:assert/strict'
import { createReadStream, writeFileSync } from 'node:fs'
import { config, s3 } from '../s3.mjs'
import { assertEmpty, assertStored, small } from './photos.mjs'

const client = new S3(config)
const Bucket = 'photos'
const cat = { Bucket, Key: 'pets/Kätzchen + 100% (1)?.jpg' }

const { ETag } = await client.putObject({
  ...cat,
  Body: small,
  ContentType: 'image/jpeg',
  Metadata: { by: 'me' },
})
assert.equal((await assertStored(cat.Key, small)).ETag, ETag)
await assert.rejects(client.putObject({ ...cat, Body: 'x', IfNoneMatch: '*' }), {
  name: 'PreconditionFailed',
})
const { Body } = await client.getObject({ ...cat, Range: 'bytes=10-19' })
assert.deepEqual(Buffer.from(await Body.transformToByteArray()), small.subarray(10, 20))

// A stream is sent in frames, with its checksum behind it.
writeFileSync('stream.jpg', small)
await client.putObject({ Bucket, Key: 'stream.jpg', Body: createReadStream('stream.jpg') })
assert.equal((await assertStored('stream.jpg', small)).ContentEncoding, undefined)

await client.copyObject({ Bucket, Key: 'copy.jpg', CopySource: `photos/${encodeURIComponent(cat.Key)}` })
const { ContentType, Metadata } = await assertStored('copy.jpg', small)
assert.deepEqual([ContentType, Metadata], ['image/jpeg', { by: 'me' }])

const keys = []
for await (const { Contents } of paginateListObjectsV2({ client: s3, pageSize: 2 }, { Bucket }))
  keys.push(...Contents.map(({ Key }) => Key))
assert.deepEqual(keys, ['copy.jpg', cat.Key, 'stream.jpg'])

const stranger = new S3({ ...config, credentials: { accessKeyId: 'app', secretAccessKey: 'wrong' } })
await assert.rejects(stranger.deleteObject(cat), { name: 'SignatureDoesNotMatch' })
await client.deleteObjects({ Bucket, Delete: { Objects: keys.map((Key) => ({ Key })) } })
await assert.rejects(client.getObject(cat), { name: 'NoSuchKey' })
await assertEmpty()
