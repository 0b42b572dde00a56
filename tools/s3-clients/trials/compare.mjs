// Usage: node compare.mjs ENDPOINT BUCKET fill|run. `run` makes the ordinary requests of minio-js and the AWS SDK, and prints the outcome
// of each, and the message of each refusal. It leaves the objects of `fill` as they are. The names are those in docs/reference/minio.md.
import * as sdk from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { createPresignedPost } from '@aws-sdk/s3-presigned-post'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { Client, CopyDestinationOptions, CopySourceOptions } from 'minio'
import { createHash } from 'node:crypto'
import { Agent } from 'node:http'
import { text } from 'node:stream/consumers'

const [endpoint, Bucket, step] = process.argv.slice(2)
const { hostname, port } = new URL(endpoint)
const { AWS_ACCESS_KEY_ID: accessKey, AWS_SECRET_ACCESS_KEY: secretKey } = process.env
// MinIO closes a connection after some refusals, without saying so.
const agent = new Agent({ keepAlive: false })
const minio = new Client({
  ...{ endPoint: hostname, port: Number(port), useSSL: false, accessKey, secretKey },
  transportAgent: agent,
  partSize: 5 * 1024 * 1024,
  retryOptions: { disableRetry: true },
})
const client = new sdk.S3Client({
  endpoint,
  region: 'us-east-1',
  forcePathStyle: true,
  maxAttempts: 1,
  requestHandler: { httpAgent: agent },
})
const commandOf = (name, input) => new sdk[`${name}Command`]({ Bucket, ...input })
const send = (name, input) => client.send(commandOf(name, input))
const put = (Key, input) => send('PutObject', { Key, Body: 'cat', ...input })
const read = async (Key, input) => (await send('GetObject', { Key, ...input })).Body.transformToString()
const has = async (key) => (await list(key)).includes(key)
const list = async (Prefix, input) => {
  const { Contents = [], CommonPrefixes = [] } = await send('ListObjectsV2', { Prefix, ...input })
  return [...Contents, ...CommonPrefixes].map((entry) => entry.Key ?? entry.Prefix)
}
const pick = (object, ...names) => names.map((name) => object[name])
const works = (promise) => promise.then(() => 'Works')
const large = Buffer.alloc(6_000_000, 'film')
const md5Of = (bytes) => createHash('md5').update(bytes).digest('hex')
const link = (key, parameters) => minio.presignedGetObject(Bucket, key, 3_600, parameters)
const headerOf = async (name, url) => (await fetch(await url)).headers.get(name) ?? 'None'
const policyFor = (pattern, Principal = { AWS: ['*'] }) => {
  const Resource = [`arn:aws:s3:::${Bucket}/${pattern}`]
  const Statement = [{ Effect: 'Allow', Principal, Action: ['s3:GetObject'], Resource }]
  return JSON.stringify({ Version: '2012-10-17', Statement })
}

/** The status, the headers that clients act on, and the body or its error code. */
async function seen(url, init) {
  const response = await fetch(await url, init)
  const body = await response.text()
  if (response.status >= 400) return [response.status, /<Code>(\w+)/.exec(body)?.[1]]
  if (response.status === 304) return [304, response.headers.get('etag')]
  const names =
    'accept-ranges content-disposition content-language content-range content-type etag x-amz-meta-by'
  return [response.status, body, ...names.split(' ').map((name) => response.headers.get(name))]
}

/** For requests that no client of this file can make. */
async function raw(request, body = '') {
  return text(await minio.makeRequestAsync(request, body))
}

async function submit(url, fields) {
  const body = new FormData()
  for (const [name, value] of Object.entries(fields)) body.append(name, value)
  body.append('file', new Blob(['cat']), 'cat.jpg')
  const response = await fetch(url, { method: 'POST', body })
  return [response.status, /<Code>(\w+)/.exec(await response.text())?.[1]]
}

async function submitWithMinio(key, bytesMax) {
  const policy = minio.newPostPolicy()
  policy.setBucket(Bucket)
  policy.setKey(key)
  policy.setContentLengthRange(1, bytesMax)
  policy.setExpires(new Date(Date.now() + 600_000))
  const { postURL, formData } = await minio.presignedPostPolicy(policy)
  return submit(postURL, formData)
}

/** A tar archive with one empty file. */
function archiveOf(name) {
  const archive = Buffer.alloc(3 * 512)
  archive.write(name)
  archive.write(['0000644', '0000000', '0000000', '00000000000', '00000000000', '        0'].join('\0'), 100)
  archive.write(
    `${archive
      .reduce((sum, byte) => sum + byte)
      .toString(8)
      .padStart(6, '0')}\0`,
    148,
  )
  return archive
}

const cat = 'old/cat.jpg'
const requests = {
  bucketExists: async () => [await minio.bucketExists(Bucket), await minio.bucketExists('missing')],
  listBuckets: async () => (await minio.listBuckets()).some(({ name }) => name === Bucket),
  'makeBucket and removeBucket': async () => {
    await minio.makeBucket('brief')
    const again = await minio.makeBucket('brief').catch(({ code }) => code)
    await minio.removeBucket('brief')
    return [again, await minio.bucketExists('brief')]
  },
  'removeBucket with objects': () => minio.removeBucket(Bucket),
  statObject: async () => {
    const { size, etag, metaData } = await minio.statObject(Bucket, cat)
    return [size, etag, ...pick(metaData, 'by', 'content-type', 'content-language')]
  },
  'statObject of a missing key': () => minio.statObject(Bucket, 'missing'),
  getObject: async () => text(await minio.getObject(Bucket, cat)),
  'getObject of a missing key': () => minio.getObject(Bucket, 'missing'),
  getPartialObject: async () => text(await minio.getPartialObject(Bucket, cat, 1, 2)),
  'GetObject with conditions': async () => [
    await seen(link(cat), { headers: { 'if-none-match': `"${md5Of('cat')}"` } }),
    await seen(link(cat), { headers: { 'if-match': '"other"' } }),
  ],
  'GetObject with ranges': async () => [
    await seen(link(cat), { headers: { range: 'bytes=-2' } }),
    await seen(link(cat), { headers: { range: 'bytes=9-' } }),
  ],
  'GetObject of a multipart object': async () => {
    const found = await send('GetObject', { Key: 'old/film.mp4' })
    return [found.ETag, md5Of(await found.Body.transformToByteArray())]
  },
  putObject: async () => [
    (await minio.putObject(Bucket, 'new/ä + 1%.jpg', 'dog')).etag,
    await read('new/ä + 1%.jpg'),
  ],
  'putObject in parts': async () => (await minio.putObject(Bucket, 'new/film', large)).etag,
  Upload: async () =>
    (await new Upload({ client, params: { Bucket, Key: 'new/film', Body: large } }).done()).ETag,
  'The result of an upload in parts without checksums': async () => {
    const upload = { bucketName: Bucket, objectName: 'new/parts', method: 'PUT' }
    const query = `uploadId=${await minio.initiateNewMultipartUpload(Bucket, 'new/parts', {})}`
    await raw({ ...upload, query: `partNumber=1&${query}` }, 'cat')
    const parts = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${md5Of('cat')}</ETag></Part></CompleteMultipartUpload>`
    const result = await raw({ ...upload, method: 'POST', query }, parts)
    return result.match(/(?<=<\/)(?!CompleteMultipartUploadResult)\w+/g).join(', ')
  },
  removeIncompleteUpload: async () => {
    const Key = 'new/unfinished'
    const count = async () => (await send('ListMultipartUploads', { Prefix: Key })).Uploads?.length ?? 0
    await send('CreateMultipartUpload', { Key })
    return [await count(), await minio.removeIncompleteUpload(Bucket, Key), await count()]
  },
  'PutObject with If-None-Match': () => put(cat, { IfNoneMatch: '*' }),
  'PutObject with a wrong Content-MD5': () => put('new/wrong', { ContentMD5: '1B2M2Y8AsgTpgAmY7PhCfg==' }),
  'PutObject with SHA-256': async () =>
    (await put('new/sha', { ChecksumAlgorithm: 'SHA256' })).ChecksumSHA256,
  'The type of an upload without `Content-Type`': async () => {
    await fetch(await minio.presignedPutObject(Bucket, 'new/untyped.jpg'), {
      method: 'PUT',
      body: Buffer.from('cat'),
    })
    return (await send('HeadObject', { Key: 'new/untyped.jpg' })).ContentType
  },
  copyObject: async () => {
    await minio.copyObject(Bucket, 'new/copy', `/${Bucket}/${cat}`)
    return [await seen(link('new/copy')), await minio.getObjectTagging(Bucket, 'new/copy')]
  },
  composeObject: async () => {
    const sources = ['old/film.mp4', cat].map((key) => new CopySourceOptions({ Bucket, Object: key }))
    await minio.composeObject(new CopyDestinationOptions({ Bucket, Object: 'new/composed' }), sources)
    return pick(await minio.statObject(Bucket, 'new/composed'), 'size', 'etag')
  },
  'removeObject and removeObjects': async () => {
    for (const key of ['gone/1', 'gone/2', 'gone/3']) await put(key)
    for (const key of ['gone/1', 'gone/missing']) await minio.removeObject(Bucket, key)
    return [await minio.removeObjects(Bucket, ['gone/2', 'gone/missing']), await list('gone/')]
  },
  listObjects: async () =>
    (await minio.listObjects(Bucket, 'old/').toArray()).map((each) =>
      pick(each, 'name', 'prefix', 'size', 'etag'),
    ),
  listObjectsV2: async () =>
    (await minio.listObjectsV2(Bucket, 'old/', true, cat).toArray()).map((each) =>
      pick(each, 'name', 'size'),
    ),
  'ListObjectsV2 in pages': async () => {
    const pages = []
    for await (const { Contents } of sdk.paginateListObjectsV2(
      { client, pageSize: 2 },
      { Bucket, Prefix: 'old/' },
    ))
      pages.push(Contents.map(({ Key }) => Key))
    return pages
  },
  'Listings with leading slashes': async () => [
    await list('/old/'),
    await list('old/', { StartAfter: '/old/z' }),
  ],
  'Object tags': async () => {
    await put('new/tagged')
    await minio.setObjectTagging(Bucket, 'new/tagged', { kind: 'dog' })
    const tags = await minio.getObjectTagging(Bucket, 'new/tagged')
    await minio.removeObjectTagging(Bucket, 'new/tagged')
    return [tags, (await send('GetObjectTagging', { Key: 'new/tagged' })).TagSet]
  },
  'Bucket tags': async () => {
    await minio.setBucketTagging(Bucket, { team: 'web' })
    return [await minio.getBucketTagging(Bucket), await minio.removeBucketTagging(Bucket)]
  },
  'A lifecycle rule': async () => {
    const Rule = [{ ID: 'tmp', Status: 'Enabled', Filter: { Prefix: 'tmp/' }, Expiration: { Days: 1 } }]
    await minio.setBucketLifecycle(Bucket, { Rule })
    const { Expiration } = await put('tmp/a')
    await minio.removeBucketLifecycle(Bucket)
    return /rule-id="\w+"/.exec(Expiration)?.[0]
  },
  presignedGetObject: () => seen(link(cat)),
  'presignedGetObject with headers': () =>
    seen(link(cat, { 'response-content-disposition': 'attachment', 'response-content-type': 'image/png' })),
  getSignedUrl: () => seen(getSignedUrl(client, commandOf('GetObject', { Key: cat }))),
  'A changed link': async () => seen((await link(cat)).replace('cat.jpg', 'film.mp4')),
  'An expired link': () => seen(minio.presignedGetObject(Bucket, cat, 1, {}, new Date(Date.now() - 60_000))),
  '`Cache-Control` of a link, if the object has `private, max-age=60`': () =>
    headerOf('cache-control', link(cat)),
  '`Cache-Control` of a link, if the object has none': () =>
    headerOf('cache-control', link('old/public/a.jpg')),
  presignedPostPolicy: async () => [await submitWithMinio('new/form', 10), await read('new/form')],
  'A form that is too large': async () => [await submitWithMinio('new/large', 2), await has('new/large')],
  createPresignedPost: async () => {
    const { url, fields } = await createPresignedPost(client, { Bucket, Key: 'new/form-${filename}' })
    return [await submit(url, fields), await list('new/form-')]
  },
  'A public folder': async () => {
    await minio.setBucketPolicy(Bucket, policyFor('old/public/*'))
    const paths = ['/old/public/a.jpg', '/old/public/missing', `/${cat}`, '?list-type=2']
    return Promise.all(paths.map((path) => seen(`${endpoint}/${Bucket}${path}`)))
  },
  '`Cache-Control` of a public object that has none': () =>
    headerOf('cache-control', `${endpoint}/${Bucket}/old/public/a.jpg`),
  'Reading `a.jpg` as `/a.jpg`': async () => {
    const urls = [link(`/${cat}`), `${endpoint}/${Bucket}//old/public/a.jpg`]
    const bodies = [await read(`/${cat}`), await text(await minio.getObject(Bucket, `//${cat}`))]
    for (const url of urls) bodies.push((await seen(url))[1])
    await send('CopyObject', { Key: 'new/from-slash', CopySource: `${Bucket}//${cat}` })
    return [...bodies, await read('new/from-slash')].every((body) => body === 'cat') && 'Works'
  },
  'The listed key of an upload to `/a.jpg`': async () => {
    await put('/slash/put')
    await minio.putObject(Bucket, '/slash/parts', large)
    await submitWithMinio('/slash/form', 10)
    const keys = (await list('')).filter((key) => key.includes('slash/'))
    await minio.removeObject(Bucket, '/slash/put')
    await minio.removeObjects(Bucket, ['/slash/parts', '/slash/form'])
    if (keys.length !== 3 || (await list('')).some((key) => key.includes('slash/'))) return keys
    return keys.every((key) => key.startsWith('slash/')) ? 'a.jpg' : '/a.jpg'
  },
  'A key with `//` inside': () => works(put('new/a//b')),
  'Listing `u/1/thumb.jpg` if `u/1` exists': async () => {
    for (const key of ['u/1', 'u/1/thumb.jpg']) await put(key)
    const keys = await list('u/')
    for (const key of ['u/1/thumb.jpg', 'u/1']) await minio.removeObject(Bucket, key)
    return keys.includes('u/1/thumb.jpg') ? 'Works' : 'Left out'
  },
  'A policy with a wildcard inside a key': () =>
    works(minio.setBucketPolicy(Bucket, policyFor('*/pictures/*'))),
  'Removing the policy': async () => {
    await minio.setBucketPolicy(Bucket, '')
    return [
      await seen(`${endpoint}/${Bucket}/old/public/a.jpg`),
      await minio.getBucketPolicy(Bucket).catch(({ code }) => code),
    ]
  },
  '`removeObject()` of a folder, with `forceDelete`': async () => {
    await put('folder/a')
    await minio.removeObject(Bucket, 'folder/', { forceDelete: true })
    return (await has('folder/a')) ? 'Ignored' : 'Works'
  },
  '`listObjectsV2WithMetadata()`': async () => {
    const [{ metadata }] = await minio.extensions.listObjectsV2WithMetadata(Bucket, cat, true).toArray()
    return metadata ? 'Works' : 'No metadata'
  },
  'A batch upload, such as `upload_snowball_objects()`': async () => {
    await put('new/batch.tar', {
      Body: archiveOf('new/unpacked'),
      Metadata: { 'snowball-auto-extract': 'true' },
    })
    return (await has('new/unpacked')) ? 'Works' : 'Ignored'
  },
  'Reading inside a ZIP file, with `x-minio-extract`': async () => {
    const zip =
      'UEsDBBQAAAAAAAAAIQCoQ16eAwAAAAMAAAABAAAAYWNhdFBLAQIUAxQAAAAAAAAAIQCoQ16eAwAAAAMAAAABAAAAAAAAAAAAAACAAQAAAABhUEsFBgAAAAABAAEALwAAACIAAAAAAA=='
    await put('new/a.zip', { Body: Buffer.from(zip, 'base64') })
    const request = { method: 'GET', bucketName: Bucket, objectName: 'new/a.zip/a' }
    return (await raw({ ...request, headers: { 'x-minio-extract': 'true' } })) === 'cat' && 'Works'
  },
  '`selectObjectContent()`': async () => {
    const serialization = { inputSerialization: { CSV: {} }, outputSerialization: { CSV: {} } }
    const query = { expression: 'SELECT * FROM s3object', expressionType: 'SQL', ...serialization }
    return works(minio.selectObjectContent(Bucket, cat, query))
  },
  '`setBucketVersioning()`': async () => {
    await minio.makeBucket('versioned')
    return works(minio.setBucketVersioning('versioned', { Status: 'Enabled' })).finally(() =>
      minio.removeBucket('versioned'),
    )
  },
  '`makeBucket()` with `ObjectLocking`': async () => {
    await minio.makeBucket('locked', 'us-east-1', { ObjectLocking: true })
    return works(minio.removeBucket('locked'))
  },
  '`getBucketNotification()` and related calls': () => works(minio.getBucketNotification(Bucket)),
  'An upload with the ACL `public-read`': async () => {
    await put('new/acl', { ACL: 'public-read' })
    return seen(`${endpoint}/${Bucket}/new/acl`)
  },
}

if (step === 'fill') {
  const headers = { ContentType: 'image/jpeg', ContentLanguage: 'de', CacheControl: 'private, max-age=60' }
  await put(cat, { ...headers, Metadata: { by: 'me' }, Tagging: 'kind=cat' })
  await put('old/public/a.jpg', { ContentType: 'image/jpeg' })
  await minio.putObject(Bucket, 'old/film.mp4', large, { 'Content-Type': 'video/mp4' })
} else {
  const [outcomes, messages] = [{}, {}]
  for (const [name, request] of Object.entries(requests)) {
    try {
      outcomes[name] = await request()
    } catch (error) {
      // A mistake in this file would otherwise count as an outcome that both servers have.
      if (error.$metadata?.httpStatusCode === undefined && error.name !== 'S3Error') throw error
      outcomes[name] = error.code ?? error.name
      messages[name] = error.message
    }
  }
  const upload = await minio.presignedPutObject(Bucket, 'new/browser')
  const form = await createPresignedPost(client, { Bucket, Key: 'new/browser-form' })
  console.log(JSON.stringify({ outcomes, messages, links: { upload, form, download: await link(cat) } }))
}
