// minio-js makes one folder of a private bucket public, and private again. Then it makes the calls in which MinIO differs from S3.
import { Client } from 'minio'
import assert from 'node:assert/strict'
import { config } from '../s3.mjs'
import { assertAnswer, assertWidth, photo } from './photos.mjs'

const { hostname, port } = new URL(config.endpoint)
const address = { endPoint: hostname, port: Number(port), useSSL: false }
const { accessKeyId: accessKey, secretAccessKey: secretKey } = config.credentials
const minio = new Client({ ...address, accessKey, secretKey })
const urlOf = (key) => `${config.endpoint}/photos/${key}`
const policy = {
  Version: '2012-10-17',
  Statement: [
    {
      Effect: 'Allow',
      Principal: { AWS: ['*'] },
      Action: ['s3:GetObject'],
      Resource: ['arn:aws:s3:::photos/public/*'],
    },
  ],
}

for (const key of ['public/cat.jpg', 'cat.jpg']) await minio.putObject('photos', key, photo)
await minio.setBucketPolicy('photos', JSON.stringify(policy))
assert.deepEqual(JSON.parse(await minio.getBucketPolicy('photos')), policy)
await assertAnswer(await fetch(urlOf('public/cat.jpg')), 200, photo)
await assertWidth(urlOf('public/cat.jpg?w=40'), 40)
assert.equal((await fetch(urlOf('cat.jpg'))).status, 403)

await minio.setBucketPolicy('photos', '')
await assert.rejects(minio.getBucketPolicy('photos'), { code: 'NoSuchBucketPolicy' })
assert.equal((await fetch(urlOf('public/cat.jpg'))).status, 403)

for (const key of ['public', 'public/'])
  await assert.rejects(minio.removeObject('photos', key, { forceDelete: true }), { code: 'NotImplemented' })
await minio.removeObject('photos', 'cat.jpg', { forceDelete: true })
const listed = await minio.extensions.listObjectsV2WithMetadata('photos', 'public/', true).toArray()
assert.deepEqual(
  listed.map(({ name, metadata }) => [name, metadata]),
  [['public/cat.jpg', null]],
)
await assert.rejects(minio.statObject('photos', 'cat.jpg'), { code: 'NotFound' })
await minio.setBucketTagging('photos', { team: 'web' })
assert.deepEqual(await minio.getBucketTagging('photos'), [{ Key: 'team', Value: 'web' }])
await minio.removeBucketTagging('photos')
