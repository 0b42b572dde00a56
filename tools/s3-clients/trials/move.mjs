// Usage: node move.mjs fill|change|describe ENDPOINT. `describe` prints all that a client sees of the objects in a bucket.
import { createHash, randomBytes } from 'node:crypto'
import * as sdk from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'

const [step, endpoint, Bucket = 'photos'] = process.argv.slice(2)
const client = new sdk.S3Client({ endpoint, region: 'us-east-1', forcePathStyle: true })
const send = (name, input) => client.send(new sdk[`${name}Command`]({ Bucket, ...input }))
const put = (Key, input) => send('PutObject', { Key, Body: Key, ContentType: 'image/jpeg', ...input })

if (step === 'fill') {
  for (const name of [Bucket, 'back']) await send('CreateBucket', { Bucket: name })
  const keys = [
    'Kätzchen + 100% & co.jpg',
    "a b/<?#'(*)=;.png",
    '-/stats',
    '日本/😀',
    'old.jpg',
    'public/a.jpg',
  ]
  for (const key of keys) await put(key)
  await put('empty', { Body: '' })
  await put('large.jpg', { Body: randomBytes(1_500_000), Tagging: 'size=large' })
  await put('cat.jpg', {
    CacheControl: 'max-age=5',
    ContentDisposition: 'attachment; filename="cat.jpg"',
    ContentLanguage: 'de',
    Metadata: { by: 'me', mtime: '1500000000.123456789' },
    Tagging: 'kind=cat&with=a%20space%2Bplus',
  })
  const params = {
    Bucket,
    Key: 'film.mp4',
    ContentType: 'video/mp4',
    Metadata: { by: 'you' },
    Tagging: 'kind=film',
  }
  await new Upload({ client, params: { ...params, Body: randomBytes(6_000_000) } }).done()
} else if (step === 'change') {
  await put('new.jpg')
  await send('DeleteObject', { Key: 'old.jpg' })
  await send('PutObjectTagging', { Key: 'cat.jpg', Tagging: { TagSet: [{ Key: 'kind', Value: 'pet' }] } })
} else {
  const objects = {}
  for (const { Key, LastModified, ETag } of (await send('ListObjectsV2')).Contents) {
    const found = await send('GetObject', { Key })
    const fields = [
      'ETag',
      'LastModified',
      'ContentType',
      'CacheControl',
      'ContentDisposition',
      'ContentLanguage',
      'Metadata',
    ]
    const { TagSet = [] } = await send('GetObjectTagging', { Key })
    objects[Key] = {
      listed: { LastModified, ETag },
      ...Object.fromEntries(fields.map((name) => [name, found[name]])),
      tags: Object.fromEntries(TagSet.map((tag) => [tag.Key, tag.Value])),
      sha256: createHash('sha256')
        .update(await found.Body.transformToByteArray())
        .digest('hex'),
    }
  }
  console.log(JSON.stringify(objects))
}
