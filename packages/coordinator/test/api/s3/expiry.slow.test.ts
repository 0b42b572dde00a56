// The table "Expiry" of docs/reference/s3.md, for the operations of S3 and of the library.
import { expect, test } from 'vitest'
import { advanceClock } from '../../helpers/advance-clock.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { partXml } from './begin-upload.js'
import { smallS3 } from './small-s3.js'

type Headers = Record<string, string>

const body = 'photo'
const [early, late] = ['Sun, 06 Nov 2044 08:49:37 GMT', 'Sat, 06 Nov 2055 08:49:37 GMT']
const at = (date: string) => ({ 'x-backpack-expires-at': date })
const after = (duration: string) => ({ 'x-backpack-expire-after': duration })
const replace = { 'x-amz-metadata-directive': 'REPLACE' }
const storageClass = { 'x-amz-storage-class': 'STANDARD' }

async function start() {
  const s3 = await smallS3({ lists: true, buckets: { photos: { wendy: 2 }, others: { wendy: 2 } } })
  const { ask, outcome } = s3
  const put = async (path: string, headers: Headers) =>
    expect(await outcome(`PUT ${path}`, { body, headers })).toBe('200')
  const copy = (source: string, path: string, headers: Headers) =>
    outcome(`PUT ${path}`, { headers: { 'x-amz-copy-source': source, ...headers } })
  const expiryOf = async (path: string) => {
    const { text, headers } = await ask(`GET ${path}`)
    expect(text).toBe(body)
    return headers['x-backpack-expires-at']
  }
  /** Uploads one part, which is a copy of the object that the upload replaces. */
  const begin = async (path: string, headers: Headers) => {
    const [id] = (await ask(`POST ${path}?uploads`, { headers })).all('UploadId')
    const upload = `${path}?uploadId=${id}`
    const part = await ask(`PUT ${upload}&partNumber=1`, { headers: { 'x-amz-copy-source': path } })
    const list = `<CompleteMultipartUpload>${partXml(1, part.all('ETag')[0]!)}</CompleteMultipartUpload>`
    return { upload, complete: (headers: Headers) => outcome(`POST ${upload}`, { headers, body: list }) }
  }
  return { ...s3, put, copy, expiryOf, begin }
}

const sharedS3 = sharedFixture(start)

test.each([
  [{}, undefined],
  [at(late), late],
  [after('never'), undefined],
])('PutObject with %j over an object that expires gives the expiry %s', async (headers, expiry) => {
  const { put, expiryOf } = await sharedS3()
  await put('/photos/a', at(early))
  await put('/photos/a', headers)
  expect(await expiryOf('/photos/a')).toBe(expiry)
})

test.each([
  ['/photos/b', {}, undefined],
  ['/photos/b', replace, undefined],
  ['/others/a', {}, undefined],
  ['/photos/b', at(late), late],
  ['/photos/b', { ...replace, ...at(late) }, late],
  ['/photos/a', storageClass, early],
  ['/photos/a', replace, early],
  ['/photos/a', at(late), late],
  ['/photos/a', { ...replace, ...at(late) }, late],
  ['/photos/a', after('never'), undefined],
  ['/photos/a', { ...replace, ...after('never') }, undefined],
])('CopyObject of /photos/a to %s with %j gives the expiry %s', async (path, headers, expiry) => {
  const { put, copy, expiryOf } = await sharedS3()
  for (const each of ['/photos/a', path]) await put(each, at(early))
  expect(await copy('/photos/a', path, headers)).toBe('200')
  expect(await expiryOf(path)).toBe(expiry)
  if (path !== '/photos/a') expect(await expiryOf('/photos/a')).toBe(early)
})

test('a copy with an invalid expiry is refused, and changes nothing', async () => {
  const { put, copy, outcome } = await sharedS3()
  await put('/photos/a', {})
  for (const headers of [after('soon'), at(new Date(0).toUTCString()), { ...after('never'), ...at(late) }])
    expect(await copy('/photos/a', '/photos/refused', headers)).toBe('400 InvalidArgument')
  expect(await outcome('GET /photos/refused')).toBe('404 NoSuchKey')
})

test.each([
  [{}, {}, undefined],
  [at(late), {}, late],
  [{}, at(late), late],
  [at(early), at(late), late],
  [at(early), after('never'), undefined],
])(
  'a multipart upload created with %j and completed with %j has the expiry %s',
  async (first, last, expiry) => {
    const { put, begin, expiryOf } = await sharedS3()
    await put('/photos/a', at(early))
    expect(await (await begin('/photos/a', first)).complete(last)).toBe('200')
    expect(await expiryOf('/photos/a')).toBe(expiry)
  },
)

test('a part may repeat the expiry header of its upload, but cannot introduce one', async () => {
  const { put, begin, copy, outcome } = await sharedS3()
  await put('/photos/a', {})
  for (const [headers, wanted] of [
    [after('30d'), '200'],
    [{}, '400 InvalidRequest'],
  ] as const) {
    const part = `${(await begin('/photos/a', headers)).upload}&partNumber=2`
    expect(await outcome(`PUT ${part}`, { body, headers: after('30d') })).toBe(wanted)
    expect(await copy('/photos/a', part, after('30d'))).toBe(wanted)
  }
})

test('an upload whose expiry has passed replaces nothing, and can be completed with a new one', async () => {
  const { put, begin, expiryOf } = await start()
  await put('/photos/a', {})
  const { complete } = await begin('/photos/a', after('5m'))
  advanceClock(6 * 60_000)
  expect(await complete({})).toBe('400 InvalidArgument')
  expect(await expiryOf('/photos/a')).toBeUndefined()
  expect(await complete(at(late))).toBe('200')
  expect(await expiryOf('/photos/a')).toBe(late)
})

test('the library sets the expiry of its options, and undelete restores that of the version', async () => {
  const { coordinator, expiryOf } = await sharedS3()
  const photos = coordinator.bucket('photos')
  const bytes = Buffer.from(body)
  const { version } = await photos.put('c', bytes, { expiresAtMs: Date.parse(early) })
  await photos.put('c', bytes)
  expect(await expiryOf('/photos/c')).toBeUndefined()
  await photos.undelete('c', { version })
  expect(await expiryOf('/photos/c')).toBe(early)
  for (const [options, expiry] of [
    [{}, early],
    [{ expiresAtMs: Date.parse(late) }, late],
    [{ expiresAtMs: null }, undefined],
  ] as const) {
    const upload = await photos.uploads.begin('c', { expiresAtMs: Date.parse(early) })
    const part = await photos.uploads.putPart({ ...upload, number: 1 }, bytes)
    await photos.uploads.complete(upload, [part], options)
    expect(await expiryOf('/photos/c')).toBe(expiry)
  }
  await coordinator.put('plain', bytes, { expiresAtMs: Date.parse(early) })
  expect((await coordinator.head('1', 'plain'))?.expiresAtMs).toBe(Date.parse(early))
  await coordinator.put('plain', bytes)
  expect((await coordinator.head('1', 'plain'))?.expiresAtMs).toBeUndefined()
})

test('compaction keeps the expiry', async () => {
  const { put, expiryOf, node } = await start()
  for (const date of [early, late]) await put('/photos/a', at(date))
  expect((await node('11').store.compact()).volumes).not.toEqual([])
  expect(await expiryOf('/photos/a')).toBe(late)
})
