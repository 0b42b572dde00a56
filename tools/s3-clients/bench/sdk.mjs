// The operations of tools/bench/rivals/sdk-rows.mjs, with the AWS SDK for JavaScript on its defaults. boto3_load.py has the same ones.
import { PutObjectCommand, S3 } from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { createPresignedPost } from '@aws-sdk/s3-presigned-post'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { createReadStream, readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { setDefaultCACertificates } from 'node:tls'

const rangeBytes = 65_536
/** A phone sends so much every 100 ms. */
const slowBytes = 200_000

export async function runLoad(load) {
  const { endpoint, certFile, accessKeyId, secretAccessKey, bucket: Bucket, path, folder, entries } = load
  if (certFile !== undefined) setDefaultCACertificates([readFileSync(certFile, 'latin1')])
  const credentials = { accessKeyId, secretAccessKey }
  const access = { endpoint, credentials, region: 'us-east-1', forcePathStyle: true }
  const s3 = new S3(access)
  // By default, a link would carry the checksum of an empty body.
  const signer = new S3({ ...access, requestChecksumCalculation: 'WHEN_REQUIRED' })
  const Body = readFileSync(path)
  const keyOf = (number) => `${folder}/${number}/photo.jpg`
  const fresh = (number) => ({ Bucket, Key: keyOf(load.first + number) })
  const stored = (number) => ({ Bucket, Key: keyOf(number % load.stored) })
  const source = (number) => `${Bucket}/${stored(number).Key}`
  const page = { Bucket, Prefix: `${folder}/`, MaxKeys: entries }
  const operations = {
    put: (number) => s3.putObject({ ...fresh(number), Body }),
    create: (number) => s3.putObject({ ...fresh(number), Body, IfNoneMatch: '*' }),
    stream: (number) => s3.putObject({ ...fresh(number), Body: createReadStream(path) }),
    parts: (number) =>
      new Upload({ client: s3, params: { ...fresh(number), Body: createReadStream(path) } }).done(),
    async form(number) {
      const { url, fields } = await createPresignedPost(s3, fresh(number))
      const body = new FormData()
      for (const [name, value] of Object.entries(fields)) body.append(name, value)
      body.append('file', new Blob([Body]), 'photo.jpg')
      await send(url, { method: 'POST', body })
    },
    async slow(number) {
      const url = await getSignedUrl(signer, new PutObjectCommand(fresh(number)))
      const headers = { 'content-length': String(Body.length) }
      await send(url, { method: 'PUT', headers, body: slowly(Body), duplex: 'half' })
    },
    get: async (number) => expectCount(await lengthOf(await s3.getObject(stored(number))), Body.length),
    async range(number) {
      const start = (number * 1_000_003) % (Body.length - rangeBytes)
      const Range = `bytes=${start}-${start + rangeBytes - 1}`
      expectCount(await lengthOf(await s3.getObject({ ...stored(number), Range })), rangeBytes)
    },
    head: (number) => s3.headObject(stored(number)),
    copy: (number) => s3.copyObject({ ...fresh(number), CopySource: source(number) }),
    tag: (number) =>
      s3.putObjectTagging({
        ...stored(number),
        Tagging: { TagSet: [{ Key: 'album', Value: String(load.first + number) }] },
      }),
    async acl(number) {
      await s3.putObjectAcl({ ...stored(number), ACL: 'public-read' })
      await s3.putObjectAcl({ ...stored(number), ACL: 'private' })
    },
    headers: (number) =>
      s3.copyObject({
        ...stored(number),
        CopySource: source(number),
        MetadataDirective: 'REPLACE',
        CacheControl: `max-age=${load.first + number}`,
      }),
    async delete(number) {
      const Objects = Array.from({ length: entries }, (_, at) => ({ Key: fresh(number * entries + at).Key }))
      expectCount((await s3.deleteObjects({ Bucket, Delete: { Objects } })).Deleted?.length, entries)
    },
    folders: async () =>
      expectCount((await s3.listObjectsV2({ ...page, Delimiter: '/' })).CommonPrefixes?.length, entries),
  }
  const startMs = performance.now()
  let requests = 0
  const work = async () => {
    while (requests < load.countMax && performance.now() - startMs < 1000 * load.seconds)
      await operations[load.operation](requests++)
  }
  await Promise.all(Array.from({ length: load.atOnce }, work)).finally(() => s3.destroy())
  return { requests, seconds: (performance.now() - startMs) / 1000 }
}

async function send(url, request) {
  const response = await fetch(url, request)
  const text = await response.text()
  if (!response.ok) throw new Error(`Status ${response.status}: ${text}`)
}

async function* slowly(bytes) {
  for (let at = 0; at < bytes.length; at += slowBytes)
    yield await delay(100, bytes.subarray(at, at + slowBytes))
}

async function lengthOf({ Body }) {
  let length = 0
  for await (const chunk of Body) length += chunk.length
  return length
}

function expectCount(found, wanted) {
  if (found !== wanted) throw new Error(`A response has ${found} bytes or entries instead of ${wanted}`)
}
