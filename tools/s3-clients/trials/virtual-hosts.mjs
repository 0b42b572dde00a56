// The SDK's default addresses, with the bucket in the host name. The server has the domain s3.test.
import { GetObjectCommand, S3 } from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { config } from '../s3.mjs'
import { assertStored, large, localAgent } from './photos.mjs'

const s3 = new S3({
  endpoint: config.endpoint.replace('127.0.0.1', 's3.test'),
  region: config.region,
  credentials: config.credentials,
  requestHandler: { httpAgent: localAgent() },
})
const { Location } = await new Upload({
  client: s3,
  params: { Bucket: 'photos', Key: '-/metrics', Body: large },
}).done()
assert.equal(Location, `${config.endpoint.replace('127.0.0.1', 'photos.s3.test')}/-/metrics`)
await assertStored('-/metrics', large)

const copy = { Bucket: 'more.photos', Key: 'a/b.jpg' }
await s3.createBucket({ Bucket: copy.Bucket })
await s3.copyObject({ ...copy, CopySource: 'photos/-/metrics' })
assert.equal((await s3.listBuckets()).Buckets.length, 2)
assert.equal((await s3.listObjectsV2({ Bucket: copy.Bucket })).Contents[0].Key, copy.Key)
const link = await getSignedUrl(s3, new GetObjectCommand(copy))
assert.equal(new URL(link).hostname, 'more.photos.s3.test')
const [response] = await once(get(link, { agent: localAgent() }), 'response')
assert.ok(large.equals(await buffer(response)))
await s3.deleteObject(copy)
await s3.deleteBucket({ Bucket: copy.Bucket })
