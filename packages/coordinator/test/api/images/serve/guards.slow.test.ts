import { addBucket, allowUser, importBuckets } from '@backpack/cluster-model'
import { signLink } from '../../../../src/client/sign-link.js'
import { Secret, signedText, signText } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { prepare, tokenOf } from '../../s3/signing.js'
import { jpegOf, shown, slowDrawing, smallImages } from '../small-images.js'

test('access lists and signed links apply to variants as to originals', async () => {
  const { coordinator, photos, tree, get } = await smallImages()
  await coordinator.put('a', await jpegOf(400, 200))
  await photos.put('a', await jpegOf(400, 200))
  const paths = ['/1:a', '/get/1/a', '/photos/a']
  for (const path of paths) expect(await shown(get(`${path}?w=10`))).toBe('jpeg 10x5')
  const [user, token] = ['reader', tokenOf('reader')]
  await importBuckets(tree, {
    file: { buckets: { 1: { groups: [11, 12], acl: [{ user, token, flags: 0 }] } } },
    update: false,
  })
  await allowUser(tree, { name: 'photos', user, token: new Secret(token), flags: 0 })
  await until(() => coordinator.snapshot.buckets.get('photos')?.access !== 'open', 'the lists are known')
  const expiresAtSeconds = Math.floor(Date.now() / 1000) + 3_600
  for (const path of paths) {
    const link = { method: 'GET', path, user, token, expiresAtSeconds }
    const response = await get(`${signLink(link)}&w=10`)
    expect([await shown(response), response.headers['cache-control']]).toEqual([
      'jpeg 10x5',
      'private, no-store',
    ])
    const signedLink = (parameters: Record<string, string>) => {
      const query = new URLSearchParams({ ...parameters, user, expires: String(expiresAtSeconds) })
      return `${path}?${query.toString()}&signature=${signText(new Secret(token), signedText({ method: 'GET', path, query }))}`
    }
    const forOneSize = signedLink({ w: '10' })
    expect(await shown(get(forOneSize))).toBe('jpeg 10x5')
    const refused = [
      ...[
        path,
        `${path}?w=10`,
        `${signLink({ ...link, token: 'wrong' })}&w=10`,
        `${signLink({ ...link, expiresAtSeconds: 1 })}&w=10`,
      ],
      // At the gateway this link grants access only to the end of the photo.
      signedLink({ offset: '100' }),
      ...['', 'w=400&', 'w=&w=10&', 'w=10&dpr=5&'].map((other) => forOneSize.replace('w=10&', other)),
    ]
    for (const target of refused) expect(await shown(get(target)), target).toBe('403 ACCESS_DENIED')
  }
  for (const [given, result] of [
    [token, 'jpeg 10x5'],
    ['wrong', '403 ACCESS_DENIED'],
  ] as const) {
    const { target, headers } = await prepare('GET', '/photos/a', { user, token: given, expiresIn: 600 })
    expect(await shown(get(`${target}&w=10`, headers))).toBe(result)
  }
})

test('an S3 signature grants access only to the same object as at the S3 port', async () => {
  const { coordinator, photos, tree, get } = await smallImages()
  await photos.put('a', await jpegOf(400, 200))
  const user = 'reader'
  await addBucket(tree, { name: 'other' })
  await allowUser(tree, { name: 'photos', user, token: new Secret(tokenOf(user)), flags: 0 })
  await until(() => {
    const { buckets } = coordinator.snapshot
    return buckets.has('other') && buckets.get('photos')?.access !== 'open'
  }, 'the list is known')
  const results = async (query: string, signedHeaders = {}) => {
    const signing = { user, headers: signedHeaders }
    const link = await prepare('GET', `/photos/a?${query}`, { ...signing, expiresIn: 600 })
    const request = await prepare('GET', `/photos/a?${query}`, signing)
    const responses = [link, request].flatMap(({ target, headers }) =>
      ['', '&w=10'].map(async (size) => (await get(target + size, headers)).status),
    )
    return Promise.all(responses)
  }
  const ofGetObject = [
    'x-id=GetObject&x-amz-checksum-mode=ENABLED',
    'response-content-disposition=attachment&response-content-type=image/jpeg',
    'versionId=null',
    'v=1',
  ]
  for (const query of ofGetObject) expect.soft(await results(query), query).toEqual([200, 200, 200, 200])
  expect.soft(await results('h=10')).toEqual([200, 403, 200, 403])
  const ofOthers = [
    'uploadId=1',
    'acl',
    'tagging',
    'attributes',
    'future',
    'versionId=7',
    'partNumber=1',
    'partNumber=2',
  ]
  for (const query of ofOthers) expect.soft(await results(query), query).toEqual([403, 403, 403, 403])
  expect.soft(await results('', { range: 'bytes=0-9' })).toEqual([206, 403, 206, 403])
  // At the S3 port this is the key `photos/a` in the bucket `other`.
  expect.soft(await results('', { host: 'other.localhost:9000' })).toEqual([403, 403, 403, 403])
})

test('a non-image is rejected, or served unchanged', async () => {
  const cut = (await jpegOf(800, 800)).subarray(0, 1_500)
  const files = {
    'a.pdf': Buffer.from('%PDF-1.4'),
    'film.mp4': Buffer.alloc(20_000),
    'empty.jpg': Buffer.alloc(0),
    'cut.jpg': cut,
  }
  for (const unresizable of ['refuse', 'original'] as const) {
    const { photos, get } = await smallImages({ unresizable, limits: { originalBytesMax: 10_000 } })
    for (const [name, data] of Object.entries(files)) {
      await photos.put(name, data)
      const response = await get(`/photos/${name}?w=10`)
      if (unresizable === 'refuse') expect(await shown(response), name).toBe('415 IMAGE_UNSUPPORTED')
      else expect(response.body.equals(data), name).toBe(true)
    }
  }
})

test('bytes, pixels, frames and memory have limits, and the next image is still processed', async () => {
  const limits = {
    originalBytesMax: 100_000,
    originalPixelsMax: 70_000_000,
    framesMax: 2,
    memoryBytesMax: 200 * 1024 ** 2,
  }
  const { photos, get } = await smallImages({ limits })
  // Only their headers say that they are large.
  const claiming = async (side: number) => {
    const data = await sharp(await jpegOf(64, 64))
      .jpeg({ progressive: true, chromaSubsampling: '4:4:4' })
      .toBuffer()
    const at = data.indexOf(Buffer.of(0xff, 0xc2))
    for (const offset of [5, 7]) data.writeUInt16BE(side, at + offset)
    return data
  }
  const files = {
    '100001 bytes': Buffer.alloc(100_001),
    '60000 x 60000 pixels': await claiming(60_000),
    'of memory': await claiming(8_000),
  }
  for (const [reason, data] of Object.entries(files)) {
    await photos.put('a.jpg', data)
    const { status, body } = await get('/photos/a.jpg?w=10')
    expect(`${status} ${String(body)}`).toMatch(new RegExp(`^422 .*${reason}`))
  }
  const frames = await Promise.all(['red', 'lime', 'blue'].map((colour) => jpegOf(20, 20, colour)))
  await photos.put(
    'a.gif',
    await sharp(frames, { join: { animated: true } })
      .gif()
      .toBuffer(),
  )
  const reduced = await get('/photos/a.gif?w=10')
  expect([await shown(reduced), reduced.headers['x-backpack-frames']]).toEqual(['gif 10x10', '2/3'])
  expect((await get('/photos/a.gif?w=10')).headers).toMatchObject({
    'x-backpack-size': 'kept',
    'x-backpack-frames': '2/3',
  })
  expect(await shown(get('/photos/a.gif?w=10&frame=1'))).toBe('png 10x10')
})

test('work that takes too long is aborted, and requests beyond the queue limit get 503', async () => {
  const { photos, get } = await smallImages({ limits: { workMs: 1_000, waitingMax: 1 } })
  await photos.put('slow.svg', slowDrawing)
  const responses = await Promise.all(
    [1, 2, 3, 4, 5, 6].map((more) => get(`/photos/slow.svg?w=${1_990 + more}`)),
  )
  expect(new Set(await Promise.all(responses.map(shown)))).toEqual(
    new Set(['503 IMAGE_FAILED', '503 COORDINATOR_BUSY']),
  )
  for (const { headers } of responses) expect(Number(headers['retry-after'])).toBeGreaterThan(0)
})

test('the variants of one slow image leave a process and queue slots for others', async () => {
  const { photos, get } = await smallImages(
    { limits: { workers: 2, waitingMax: 2 } },
    { limits: { drainMs: 50 } },
  )
  await photos.put('slow.svg', slowDrawing)
  await photos.put('a', await jpegOf(400, 200))
  const slow = [1, 2, 3, 4, 5].map((more) => shown(get(`/photos/slow.svg?w=${1_990 + more}`)))
  expect(await Promise.race(slow)).toBe('503 COORDINATOR_BUSY')
  expect(await shown(get('/photos/a?w=10'))).toBe('jpeg 10x5')
})
