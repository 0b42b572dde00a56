// Medusa, flydrive and a form store public and private files in one bucket. A stranger then tries every key of the bucket.
import { ListObjectsV2Command } from '@aws-sdk/client-s3'
import { createPresignedPost } from '@aws-sdk/s3-presigned-post'
import { Disk } from 'flydrive'
import { S3Driver } from 'flydrive/drivers/s3'
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { s3 } from '../s3.mjs'
import { assertAnswer, assertWidth, large, photo } from './photos.mjs'

const { hostname, port } = await s3.config.endpoint()
const endpoint = `http://${hostname}:${port}`
const credentials = await s3.config.credentials()
const [Provider] = createRequire(import.meta.url)('@medusajs/file-s3').default.services
const medusa = new Provider(
  { logger: console },
  {
    file_url: `${endpoint}/photos`,
    access_key_id: credentials.accessKeyId,
    secret_access_key: credentials.secretAccessKey,
    region: 'us-east-1',
    bucket: 'photos',
    endpoint,
    additional_client_config: { forcePathStyle: true },
  },
)
const disk = new Disk(new S3Driver({ client: s3, bucket: 'photos', visibility: 'private' }))

for (const access of ['public', 'private']) {
  const file = { filename: `${access}-medusa.jpg`, mimeType: 'image/jpeg', access }
  const { key, url } = await medusa.upload({ ...file, content: photo.toString('base64') })
  await assertAnswer(await fetch(await medusa.getPresignedDownloadUrl({ fileKey: key })), 200, photo)
  if (access === 'public') await assertWidth(`${url}?w=400`, 400)
  const { writeStream, promise } = await medusa.getUploadStream(file)
  writeStream.end(large)
  await promise
  const link = await medusa.getPresignedUploadUrl(file)
  assert.equal((await fetch(link.url, { method: 'PUT', body: photo })).status, 200)

  await disk.put(`${access}-flydrive`, photo, { visibility: access })
  await disk.copy(`${access}-flydrive`, `${access}-copy`)
  await disk.put(`${access}-changed`, photo, { visibility: access === 'public' ? 'private' : 'public' })
  await disk.setVisibility(`${access}-changed`, access)
  assert.equal(await disk.getVisibility(`${access}-changed`), access)

  const Fields = { acl: access === 'public' ? 'public-read' : 'private' }
  const post = await createPresignedPost(s3, { Bucket: 'photos', Key: `${access}-form`, Fields })
  const form = new FormData()
  for (const [name, value] of Object.entries({ ...post.fields, file: new Blob([photo]) }))
    form.set(name, value)
  assert.equal((await fetch(post.url, { method: 'POST', body: form })).status, 204)
}

const { Contents } = await s3.send(new ListObjectsV2Command({ Bucket: 'photos' }))
for (const { Key } of Contents) {
  const response = await fetch(`${endpoint}/photos/${Key}`)
  await response.arrayBuffer()
  console.log(`stranger: ${Key.split('-')[0]} ${response.status}`)
}
