// A bucket that accepts only images, by every way in. The coordinator has no image options, so it starts its workers on demand.
import { type AcceptedImages, setBucketSettings } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { isDeepStrictEqual } from 'node:util'
import { crc32, gzipSync } from 'node:zlib'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { partXml } from '../s3/begin-upload.js'
import { formOf, formType } from '../s3/forms.js'
import { anonymous, type S3Plan, smallS3 } from '../s3/small-s3.js'
import { jpegOf } from './small-images.js'

const accepted = { types: ['image/jpeg', 'image/png', 'image/gif'], bytesMax: 400_000, pixelsMax: 250_000 }
const html = Buffer.from('<html><script>alert(1)</script></html>')
const svg = Buffer.from('<svg xmlns="http://www.w3.org/2000/svg" width="8" height="8"><circle r="4"/></svg>')
const [unsupported, tooLarge] = ['415 UnsupportedMediaType', '400 EntityTooLarge']
const asHtml = { 'content-type': 'text/html' }

const noiseOf = (side: number) =>
  sharp(randomBytes(3 * side * side), { raw: { width: side, height: side, channels: 3 } })
const jpeg = await jpegOf(40, 30)
/** Large enough to be forwarded while it arrives. */
const png = await noiseOf(300).png().toBuffer()

async function start(plan: S3Plan = {}) {
  const buckets = { photos: { wendy: 2, '*': 3 }, files: { wendy: 2 }, later: { wendy: 2 } }
  const limits = { memoryBodyBytesMax: 65_536, quickBodyBytesMax: 65_536, partBytesMin: 1 }
  const s3 = await smallS3({ buckets, lists: true, limits, ...plan })
  const { ask, coordinator, tree } = s3
  const accept = async (name: string, acceptedImages: AcceptedImages | undefined) => {
    await setBucketSettings(tree, { name, settings: { acceptedImages } })
    const present = () => coordinator.snapshot.buckets.get(name)?.acceptedImages
    await until(() => isDeepStrictEqual(present(), acceptedImages), 'the setting is known')
  }
  await accept('photos', accepted)
  const begin = async (path: string, headers: Record<string, string> = asHtml) => {
    const target = `${path}?uploadId=${(await ask(`POST ${path}?uploads`, { headers })).all('UploadId')[0]}`
    const parts: string[] = []
    const add = async (sent: Parameters<typeof ask>[1]) => {
      const number = parts.length + 1
      const { outcome, headers, all } = await ask(`PUT ${target}&partNumber=${number}`, sent)
      if (outcome === '200') parts.push(partXml(number, headers['etag'] ?? all('ETag')[0]!))
      return outcome
    }
    const complete = () =>
      s3.outcome(`POST ${target}`, {
        body: `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`,
      })
    return { target, add, complete }
  }
  return { ...s3, accept, begin }
}

const shared = sharedFixture(start)
type Cluster = Awaited<ReturnType<typeof start>>

async function copySourceOf({ ask }: Cluster, body: Buffer) {
  await ask('PUT /files/source', { body, headers: asHtml })
  return { 'x-amz-copy-source': 'files/source' }
}

/** Each declares the type text/html, and returns the outcome of its last request. */
const ways: Record<string, (s3: Cluster, key: string, body: Buffer) => Promise<string>> = {
  put: (s3, key, body) => s3.outcome(`PUT /photos/${key}`, { body, headers: asHtml }),
  framed: (s3, key, body) => s3.outcome(`PUT /photos/${key}`, { body, headers: asHtml, framing: 'unsigned' }),
  presigned: (s3, key, body) => s3.outcome(`PUT /photos/${key}`, { body, headers: asHtml, expiresIn: 600 }),
  conditional: async (s3, key, body) => {
    const condition: Record<string, string> =
      (await s3.outcome(`HEAD /photos/${key}`)) === '200' ? { 'if-match': '*' } : { 'if-none-match': '*' }
    return s3.outcome(`PUT /photos/${key}`, { body, headers: { ...asHtml, ...condition } })
  },
  form: (s3, key, body) =>
    s3.outcome('POST /photos', {
      ...anonymous,
      headers: { 'content-type': formType },
      body: formOf([
        ['key', key],
        ['Content-Type', 'text/html'],
        ['success_action_status', '200'],
        ['file', body, 'a.html'],
      ]),
    }),
  copy: async (s3, key, body) => s3.outcome(`PUT /photos/${key}`, { headers: await copySourceOf(s3, body) }),
  replace: async (s3, key, body) =>
    s3.outcome(`PUT /photos/${key}`, {
      headers: { ...(await copySourceOf(s3, body)), ...asHtml, 'x-amz-metadata-directive': 'REPLACE' },
    }),
  multipart: async (s3, key, body) => {
    const { add, complete } = await s3.begin(`/photos/${key}`)
    await add({ body: body.subarray(0, 2) })
    const outcome = await add({ body: body.subarray(2) })
    return outcome === '200' ? complete() : outcome
  },
  partCopy: async (s3, key, body) => {
    const { add, complete } = await s3.begin(`/photos/${key}`)
    const outcome = await add({ headers: await copySourceOf(s3, body) })
    return outcome === '200' ? complete() : outcome
  },
}

test.each(Object.entries(ways))(
  '%s stores the true type, and a refusal leaves the object unchanged',
  async (key, way) => {
    const s3 = await shared()
    for (const [body, type] of [
      [jpeg, 'image/jpeg'],
      [png, 'image/png'],
    ] as const) {
      expect(await way(s3, key, body)).toBe('200')
      const stored = await s3.ask(`GET /photos/${key}`)
      expect([stored.headers['content-type'], stored.body.equals(body)]).toEqual([type, true])
    }
    const before = await s3.coordinator.bucket('photos').head(key)
    expect(await way(s3, key, html)).toBe(unsupported)
    expect(await way(s3, key, Buffer.concat([jpeg.subarray(0, 20), Buffer.alloc(100_000, html)]))).toBe(
      unsupported,
    )
    expect(await way(s3, key, await jpegOf(501, 500))).toBe(tooLarge)
    expect(await way(s3, key, Buffer.concat([png], accepted.bytesMax + 1))).toBe(tooLarge)
    expect(await s3.coordinator.bucket('photos').head(key)).toEqual(before)
  },
)

function asApng(still: Buffer, frames: number): Buffer {
  const chunk = Buffer.from('\0\0\0\x08acTL'.padEnd(20, '\0'), 'latin1')
  chunk.writeUInt32BE(frames, 8)
  chunk.writeUInt32BE(crc32(chunk.subarray(4, 16)), 16)
  return Buffer.concat([still.subarray(0, 33), chunk, still.subarray(33)])
}

test('a refusal names its cause and stores nothing', async () => {
  const { ask, storedNames } = await shared()
  const raw = { width: 300, height: 900, channels: 1, pageHeight: 300 } as const
  const frames = Buffer.concat([0, 128, 255].map((value) => Buffer.alloc(300 * 300, value)))
  const causes: [Buffer, string][] = [
    [Buffer.alloc(0), 'this file is empty'],
    [html, 'accepts only image/jpeg, image/png, image/gif, and this file is not a known kind of image'],
    [svg, 'this file is image/svg+xml'],
    [gzipSync(jpeg), 'this file is application/gzip'],
    [await noiseOf(8).webp().toBuffer(), 'this file is image/webp'],
    [Buffer.concat([jpeg.subarray(0, 4), html]), 'images that it can decode'],
    // The header is intact.
    [Buffer.concat([png.subarray(0, 200), Buffer.alloc(png.length, html)]), 'images that it can decode'],
    [
      await sharp(frames, { raw }).gif({ effort: 1 }).toBuffer(),
      '250000 pixels, and this one has 3 frames of 300x300',
    ],
    [asApng(png, 3), '3 frames of 300x300'],
    [Buffer.alloc(accepted.bytesMax + 1), 'at most 400000 bytes'],
  ]
  for (const [body, cause] of causes)
    expect((await ask('PUT /photos/refused', { body })).all('Message')[0]).toContain(cause)
  expect((await storedNames()).filter((name) => name.includes('refused'))).toEqual([])
})

test('the limits are inclusive, and an SVG is accepted if it is listed, but not compressed', async () => {
  const { accept, ask, outcome } = await shared()
  await accept('later', { types: ['image/svg+xml'], bytesMax: svg.length, pixelsMax: 64 })
  expect(await outcome('PUT /later/drawing', { body: svg })).toBe('200')
  expect((await ask('HEAD /later/drawing')).headers['content-type']).toBe('image/svg+xml')
  await accept('later', { ...accepted, types: ['image/svg+xml'] })
  expect(await outcome('PUT /later/drawing', { body: gzipSync(svg) })).toBe(unsupported)
})

test('a Content-Encoding is refused, also for bytes that are an image', async () => {
  const { outcome } = await shared()
  const headers = { 'content-encoding': 'br' }
  expect(await outcome('PUT /photos/encoded', { body: jpeg, headers })).toBe(unsupported)
  expect(await outcome('POST /photos/encoded?uploads', { headers })).toBe(unsupported)
  expect(await outcome('PUT /photos/encoded', { body: jpeg })).toBe('200')
  const copy = { 'x-amz-copy-source': 'photos/encoded', 'x-amz-metadata-directive': 'REPLACE' }
  expect(await outcome('PUT /photos/encoded', { headers: { ...copy, ...headers } })).toBe(unsupported)
})

test('a part is refused once the parts together are too large', async () => {
  const { begin } = await shared()
  const { add } = await begin('/photos/parts')
  expect([await add({ body: png }), await add({ body: png })]).toEqual(['200', tooLarge])
})

test('uploads that began before the setting are checked, whereas tagging and undelete are not', async () => {
  const { accept, ask, begin, coordinator, outcome } = await shared()
  await accept('later', undefined)
  const [page, encoded, image] = [
    await begin('/later/a'),
    await begin('/later/b', { 'content-encoding': 'br' }),
    await begin('/later/c'),
  ]
  await Promise.all([page.add({ body: html }), encoded.add({ body: jpeg }), image.add({ body: jpeg })])
  await ask('PUT /later/old', { body: html, headers: asHtml })
  await accept('later', accepted)
  expect([await page.complete(), await encoded.complete(), await image.complete()]).toEqual([
    unsupported,
    unsupported,
    '200',
  ])
  expect(await outcome(`DELETE ${page.target}`)).toBe('204')
  const tags = '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>'
  expect(await outcome('PUT /later/old?tagging', { body: tags })).toBe('200')
  await ask('DELETE /later/old')
  await coordinator.bucket('later').undelete('old')
  expect((await ask('GET /later/old')).body).toEqual(html)
})

test('a setting applies to a body that is being forwarded to the stores', async () => {
  const { accept, ask, outcome, s3 } = await shared()
  for (const [body, status] of [
    [Buffer.alloc(png.length, html), 415],
    [png, 200],
  ] as const) {
    await accept('photos', undefined)
    const headers = { ...asHtml, 'content-length': body.length }
    const sending = request({
      host: '127.0.0.1',
      port: s3.port,
      method: 'PUT',
      path: '/photos/slow',
      headers,
    })
    const responding = once(sending, 'response') as Promise<[IncomingMessage]>
    sending.write(body.subarray(0, -1))
    await until(
      async () => /^backpack_\w*spool_files\w* 1/m.test(await (await shared()).metrics()),
      'the body is arriving',
    )
    await accept('photos', accepted)
    sending.end(body.subarray(-1))
    expect((await responding)[0].resume().statusCode).toBe(status)
    if (status !== 200) expect(await outcome('GET /photos/slow')).toBe('404 NoSuchKey')
  }
  expect((await ask('HEAD /photos/slow')).headers['content-type']).toBe('image/png')
})

test('the library obeys the setting, and stops reading a body that is too large', async () => {
  const { coordinator } = await shared()
  const photos = coordinator.bucket('photos')
  await expect(photos.put('library', html)).rejects.toMatchObject({ code: 'IMAGE_UNSUPPORTED' })
  async function* endless() {
    for (;;) yield png
  }
  await expect(photos.put('library', endless())).rejects.toThrow('at most 400000 bytes')
  await photos.put('library.html', jpeg)
  expect((await photos.head('library.html'))?.contentType).toBe('image/jpeg')
  const { namespace } = coordinator.snapshot.buckets.get('photos')!
  await expect(coordinator.put(`-/b/${namespace}/plain`, html)).rejects.toMatchObject({
    code: 'NAME_RESERVED',
  })
})

test('an upload that cannot be inspected is refused with 503', async () => {
  const { ask, outcome } = await start({ options: { images: { limits: { workMs: 1 } } } })
  const refused = await ask('PUT /photos/a', { body: jpeg })
  expect([refused.outcome, refused.headers['retry-after']]).toEqual(['503 ServiceUnavailable', '5'])
  expect(await outcome('GET /photos/a')).toBe('404 NoSuchKey')
})
