// A content type comes back as it was sent, for each size and each way into and out of the server.
import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import {
  contentsOf,
  movingCluster,
  untilListed,
} from '../../../../server/test/admin/transfer/moving-cluster.js'
import { smallGateway } from '../gateway/small-gateway.js'
import { formOf, formType } from '../s3/forms.js'
import { smallS3 } from '../s3/small-s3.js'
import { Machine, serve } from '../../../../server/test/backup/machine.js'

const types = [
  'video/webm;codecs=vp8,opus',
  'video/mp4; codecs="avc1.42E01E, mp4a.40.2"',
  'image/jpeg; name=my photo.jpg',
  'IMAGE/JPEG ;Name="a\\"b;c";',
  'application/json',
  'text/plain',
  'text/html;charset=ISO-8859-1',
  'multipart/mixed; boundary=x',
  'image/png;a=b, text/html',
  'image/x-long; a='.padEnd(255, 'b'),
]
/** Below and above the limits of batched reads, the fast path, a chunk of a volume, and a body in memory. */
const sizes = [10, 70_000, 200_000, 300_000, 1_100_000]

/** Each name has an extension that suggests another type. Without a type, that one is stored. */
const samples = [...types, undefined].flatMap((type, at) =>
  (at === 0 ? sizes : [sizes[at % sizes.length]!]).map((sizeBytes) => ({
    name: `${at}-${sizeBytes}.gif`,
    type,
    stored: type ?? 'image/gif',
    headers: type === undefined ? {} : { 'content-type': type },
    body: Buffer.alloc(sizeBytes, at),
  })),
)
type Sample = (typeof samples)[number]

async function succeeded(request: Promise<BufferedResponse>): Promise<BufferedResponse> {
  const response = await request
  expect(response.status, response.body.toString().slice(0, 300)).toBeLessThan(300)
  return response
}

/** The first read of a large object takes another path through a store than later ones. */
async function expectType(port: number, target: string, type: string): Promise<void> {
  const reads: [string, Record<string, string>][] = [
    ['GET', {}],
    ['GET', {}],
    ['HEAD', {}],
    ['GET', { range: 'bytes=1-5' }],
    ['GET', { 'if-none-match': '"other"' }],
  ]
  for (const [method, headers] of reads) {
    const response = await succeeded(send(port, method, target, { headers }))
    expect.soft(response.headers['content-type'], `${method} ${target} ${JSON.stringify(headers)}`).toBe(type)
  }
}

/** Returns the names of the objects. */
async function writeThroughS3(port: number, { name, type, headers, body }: Sample): Promise<string[]> {
  const write = (method: string, key: string, options: Parameters<typeof send>[3]) =>
    succeeded(send(port, method, `/photos/${key}`, options))
  for (const way of ['put', 'source', 'tagged']) await write('PUT', `${way}-${name}`, { headers, body })
  await write('PUT', `copy-${name}`, { headers: { 'x-amz-copy-source': `photos/source-${name}` } })
  const tagging = '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>'
  await write('PUT', `tagged-${name}?tagging`, { body: tagging })
  await write('PUT', `chunked-${name}`, { headers: { ...headers, 'Transfer-Encoding': 'chunked' }, body })

  const typeField = type === undefined ? [] : [['Content-Type', type] as const]
  const form = formOf([['key', `form-${name}`], ...typeField, ['file', body, 'file']])
  await write('POST', '', { headers: { 'content-type': formType }, body: form })

  const begun = await write('POST', `parts-${name}?uploads`, { headers })
  const upload = `parts-${name}?uploadId=${/<UploadId>([^<]*)/.exec(begun.body.toString())?.[1]}`
  const { etag } = (await write('PUT', `${upload}&partNumber=1`, { body })).headers
  const part = `<Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part>`
  await write('POST', upload, { body: `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>` })
  return ['put', 'copy', 'tagged', 'chunked', 'form', 'parts'].map((way) => `${way}-${name}`)
}

function fileForm({ type, body }: Sample) {
  const typeLine = type === undefined ? '' : `Content-Type: ${type}\r\n`
  const field =
    '--x\r\nContent-Disposition: form-data; name=title\r\nContent-Type: text/x-title\r\n\r\ncat\r\n'
  const head = `${field}--x\r\nContent-Disposition: form-data; name=file; filename=a\r\n${typeLine}\r\n`
  return {
    headers: { 'content-type': 'multipart/form-data; boundary=x' },
    body: Buffer.concat([Buffer.from(head), body, Buffer.from('\r\n--x--\r\n')]),
  }
}

test.each([true, false])('S3 in a cluster, with the fast path: %s', async (fastLane) => {
  const { s3, coordinator } = await smallS3({
    fastLane,
    buckets: { photos: {} },
    daemonOptions: { fastLane },
  })
  for (const sample of samples) {
    for (const name of await writeThroughS3(s3.port, sample))
      await expectType(s3.port, `/photos/${name}`, sample.stored)
    const name = `put-${sample.name}`
    await coordinator.bucket('photos').delete(name)
    await coordinator.bucket('photos').undelete(name)
    await expectType(s3.port, `/photos/${name}`, sample.stored)
  }
})

test('S3 in a single server, and in one that is restored from its backup', async () => {
  const machine = new Machine()
  const portOf = async (directory: string) => Number(new URL((await serve({ directory })).url).port)
  const port = await portOf(machine.directory)
  for (const sample of samples)
    for (const name of await writeThroughS3(port, sample))
      await expectType(port, `/photos/${name}`, sample.stored)
  await machine.backUp()
  const restored = await portOf(await machine.restore())
  for (const { name, stored } of samples) await expectType(restored, `/photos/put-${name}`, stored)
})

test('the plain API, the gateway and a store', async () => {
  const { port, gatewayPort, node } = await smallGateway({ nodesPerShard: [1] })
  for (const sample of samples) {
    const { name, stored } = sample
    await succeeded(send(node('11').port, 'PUT', `/store-${name}`, sample))
    await expectType(node('11').port, `/store-${name}`, stored)
    await succeeded(send(port, 'PUT', `/plain-${name}`, sample))
    await expectType(port, `/1:plain-${name}`, stored)
    for (const [way, request] of Object.entries({ body: sample, form: fileForm(sample) })) {
      await succeeded(send(gatewayPort, 'POST', `/upload/1/${way}-${name}`, request))
      await expectType(gatewayPort, `/get/1/${way}-${name}`, stored)
    }
  }
})

test.each(['a task', 'a repair'])('the copy that %s makes', async (way) => {
  const cluster = await LocalCluster.start()
  for (const sample of samples)
    await succeeded(send(cluster.store('1').port, 'PUT', `/${sample.name}`, sample))
  if (way === 'a task') await cluster.queue.push(samples.map(({ name }) => cluster.copyTask(name)))
  await cluster.replicate(way === 'a repair' ? { repairEveryMs: 1_000 } : {})
  for (const { name, stored } of samples) {
    const copy = () => cluster.store('2').store.head(name)
    await expect.poll(copy, { timeout: 60_000 }).toBeDefined()
    expect.soft((await copy())?.contentType, name).toBe(stored)
  }
})

test('an export and its import', async () => {
  const { photos, copy, move } = await movingCluster({ nodesPerShard: [1] })
  for (const { name, type, body } of samples) await photos.put(name, body, { contentType: type })
  const directory = temporaryDirectory()
  await untilListed(photos)
  await move('export', 'photos', directory)
  await move('import', directory, 'copy')
  const expected = Object.fromEntries(samples.map(({ name, stored }) => [name, { contentType: stored }]))
  expect(await contentsOf(copy)).toMatchObject(expected)
})

test.each(['image/x-long; a='.padEnd(256, 'b'), 'image/jpeg; name="café.jpg"'])(
  'a type that cannot be stored is refused with the reason: %s',
  async (type) => {
    const { s3, port, storedNames } = await smallS3({ buckets: { photos: {} } })
    const headers = { 'content-type': type }
    const responses = [await send(s3.port, 'POST', '/photos/a?uploads', { headers })]
    for (const body of [Buffer.alloc(10), Buffer.alloc(1_100_000)])
      responses.push(
        await send(s3.port, 'PUT', '/photos/a', { headers, body }),
        await send(port, 'PUT', '/a', { headers, body }),
      )
    for (const { status, body } of responses)
      expect
        .soft([status, body.toString()])
        .toEqual([400, expect.stringContaining('255 printable ASCII bytes')])
    expect(await storedNames()).toEqual([])
  },
)
