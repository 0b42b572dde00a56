// A client that is configured wrongly gets an error that says what to change, and stores nothing.
import { S3 } from '@aws-sdk/client-s3'
import assert from 'node:assert/strict'
import { config } from '../s3.mjs'
import { assertEmpty, localAgent, small } from './photos.mjs'

const virtualHosted = new S3({
  ...config,
  endpoint: config.endpoint.replace('127.0.0.1', 's3.localhost'),
  forcePathStyle: false,
  requestHandler: { httpAgent: localAgent() },
})
const cat = { Bucket: 'photos', Key: 'cat.jpg' }
const pathStyle = { name: 'InvalidRequest', message: /forcePathStyle/ }
for (const Body of [small, 'x', ''])
  await assert.rejects(virtualHosted.putObject({ ...cat, Body }), pathStyle)
await assert.rejects(virtualHosted.copyObject({ ...cat, CopySource: 'photos/dog.jpg' }), pathStyle)
await assert.rejects(virtualHosted.deleteObject(cat), pathStyle)
const { Buckets } = await new S3(config).listBuckets()
assert.deepEqual(
  Buckets.map(({ Name }) => Name),
  ['photos'],
)

const plain = new S3({ ...config, endpoint: process.env.PLAIN_URL })
const namesAddress = ({ name, message }) => name === 'NOT_S3_ENDPOINT' && message.includes(config.endpoint)
for (const Body of [small, 'x']) await assert.rejects(plain.putObject({ ...cat, Body }), namesAddress)
await assert.rejects(plain.getObject(cat), namesAddress)
await assertEmpty()
