// @module-tag ffmpeg
import { setBucketSettings } from '@backpack/cluster-model'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { dueTasks } from '@backpack/test-cluster/small-cluster'
import { HttpNodeClient, StoredVariants } from '@backpack/store-client'
import { randomBytes } from 'node:crypto'
import sharp from 'sharp'
import { thumbHashToAverageRGBA } from 'thumbhash'
import { expect, onTestFinished, test, vi } from 'vitest'
import { picture } from '../../../../images/test/fixtures/altered-pictures.js'
import { heicGrid } from '../../../../images/test/fixtures/heic-files.js'
import { Coordinator } from '../../../src/coordinator.js'
import type { ImageFacts } from '../../../src/core/image-options.js'
import { acceptOnly, jpegOf, shown, smallImages, takesAvif, takesWebp } from './small-images.js'

test('a variant is made once for all requests, found by any image server at any node, and removed with its original', async () => {
  const clusterSecret = 'the secret of this cluster'
  const cluster = await smallImages({}, { options: { clusterSecret }, daemonOptions: { clusterSecret } })
  const { photos, get, made, tree, queue, stop } = cluster
  const target = '/photos/cat.jpg?w=100'
  await photos.put('cat.jpg', await jpegOf(400, 200))
  const responses = await Promise.all(Array.from({ length: 20 }, () => get(target)))
  expect(new Set(await Promise.all(responses.map(shown)))).toEqual(new Set(['jpeg 100x50']))
  expect([await made(), await dueTasks(queue), (await photos.list()).photos.length]).toEqual([1, [], 1])
  const known = { 'If-None-Match': responses[0]!.headers.etag! }
  expect((await get(target, known)).status).toBe(304)
  const other = await Coordinator.open({ cluster: tree, queue, clusterSecret })
  onTestFinished(() => other.close())
  const { port } = await other.listenImages({ host: '127.0.0.1', port: 0 })
  await stop('11')
  expect((await send(port, 'GET', target)).headers['x-backpack-size']).toBe('kept')
  await photos.put('cat.jpg', await jpegOf(200, 400))
  expect(await shown(get(target, known))).toBe('jpeg 100x200')
  await photos.delete('cat.jpg')
  // This node has missed both, and still has the first variant.
  await cluster.restart('11')
  expect([(await get(target)).status, (await send(port, 'GET', target)).status]).toEqual([404, 404])
})

test('a stored variant comes with the lookup of its original, and a large one by a request of its own', async () => {
  const { photos, get } = await smallImages({}, { nodesPerShard: [1] })
  const raw = { width: 700, height: 700, channels: 3 } as const
  const original = await sharp(randomBytes(700 * 700 * 3), { raw })
    .png()
    .toBuffer()
  await photos.put('noise.png', original)
  const [lookUps, gets] = [
    vi.spyOn(HttpNodeClient.prototype, 'lookUp'),
    vi.spyOn(StoredVariants.prototype, 'get'),
  ]
  onTestFinished(() => void vi.restoreAllMocks())
  for (const [width, getCount] of [
    [50, 0],
    [690, 1],
  ]) {
    const first = await get(`/photos/noise.png?w=${width}`)
    vi.clearAllMocks()
    const { headers, body } = await get(`/photos/noise.png?w=${width}`)
    expect([headers['x-backpack-size'], headers.etag, body.equals(first.body)]).toEqual([
      'kept',
      first.headers.etag,
      true,
    ])
    expect([lookUps.mock.calls.length, gets.mock.calls.length]).toEqual(getCount === 0 ? [1, 0] : [2, 1])
  }
  expect((await get('/photos/noise.png')).body.equals(original)).toBe(true)
})

test('a soft variant that 1.3.0 made from the thumbnail of a HEIC is replaced once', async () => {
  const { photos, get } = await smallImages({}, { nodesPerShard: [1] })
  const thumbnail = { file: picture('blue-thumbnail.heic') }
  await photos.put(
    'a.HEIC',
    heicGrid({ width: 1_024, height: 768, tiles: [picture('red-tile.heic')], thumbnail }),
  )
  const resized = async (width: number) => {
    const { headers, body } = await get(`/photos/a.HEIC?w=${width}`)
    const { r, b } = (await sharp(body).stats()).dominant
    return [headers['x-backpack-size'], headers['content-type'], r > b ? 'photo' : 'thumbnail'].join(' ')
  }
  expect(await resized(256)).toBe('made image/jpeg thumbnail')
  const soft = { contentType: 'image/jpeg; metadata=2', data: await jpegOf(300, 225, 'blue') }
  const store = StoredVariants.prototype.put
  const asEarlier = vi.spyOn(StoredVariants.prototype, 'put').mockImplementation(function (
    this: StoredVariants,
    node,
    address,
  ) {
    return store.call(this, node, address, soft)
  })
  await resized(300)
  asEarlier.mockRestore()
  expect([await resized(300), await resized(300)]).toEqual(['made image/jpeg photo', 'kept image/jpeg photo'])
})

test('a variant of 1.7.0 is made again only if it was wrong', async () => {
  const { photos, get } = await smallImages({}, { nodesPerShard: [1] })
  const earlier = { contentType: 'image/jpeg', data: await jpegOf(30, 20, 'blue') }
  const store = StoredVariants.prototype.put
  const states: unknown[] = []
  for (const original of [picture('adobe-rgb-in-exif.jpg'), await jpegOf(600, 400)]) {
    await photos.put('a', original)
    const asEarlier = vi.spyOn(StoredVariants.prototype, 'put').mockImplementation(function (
      this: StoredVariants,
      node,
      address,
    ) {
      return store.call(this, node, address, earlier)
    })
    await get('/photos/a?w=30')
    asEarlier.mockRestore()
    for (const { headers, body } of [await get('/photos/a?w=30'), await get('/photos/a?w=30')])
      states.push([headers['x-backpack-size'], headers['content-type'], body.equals(earlier.data)].join(' '))
  }
  expect(states).toEqual([
    'made image/jpeg false',
    'kept image/jpeg false',
    'kept image/jpeg true',
    'kept image/jpeg true',
  ])
})

test('a JPEG has its colours at full resolution from quality 90, or if chromasub says so', async () => {
  const { photos, get } = await smallImages({}, { nodesPerShard: [1] })
  await photos.put('a', await jpegOf(40, 20))
  const found: unknown[] = []
  for (const query of ['q=89', 'q=90', 'q=90&chromasub=420', 'q=89&chromasub=444'])
    found.push((await sharp((await get(`/photos/a?fm=jpg&${query}`)).body).metadata()).chromaSubsampling)
  expect(found).toEqual(['4:2:0', '4:4:4', '4:2:0', '4:4:4'])
})

test('AVIF is served once it is ready', async () => {
  const { coordinator, get } = await smallImages()
  await coordinator.put('cat.jpg', await jpegOf(400, 200))
  const first = await get('/1:cat.jpg?w=100', takesAvif)
  expect([await shown(first), first.headers.vary, first.headers['cache-control']]).toEqual([
    'webp 100x50',
    'Accept',
    'max-age=60',
  ])
  await until(
    async () => (await shown(get('/1:cat.jpg?w=100', takesAvif))) === 'avif 100x50',
    'AVIF is served',
  )
})

test('a stored AVIF is served at once, and no WebP is made', async () => {
  const { photos, get, made } = await smallImages({}, { nodesPerShard: [1] })
  await photos.put('cat.jpg', await jpegOf(400, 200))
  await get('/photos/cat.jpg?w=100&fm=avif')
  const response = await get('/photos/cat.jpg?w=100', takesAvif)
  expect([await shown(response), response.headers['cache-control'], await made()]).toEqual([
    'avif 100x50',
    'max-age=300',
    1,
  ])
})

test('a bucket has its own presets and cache lifetime, also for the videos that it accepts', async () => {
  const cluster = await smallImages({}, { nodesPerShard: [1] })
  const { photos, get, made, tree } = cluster
  await setBucketSettings(tree, {
    name: 'photos',
    settings: { presets: ['w=20&fm=jpg'], maxAgeSeconds: 86_400 },
  })
  await acceptOnly(cluster, 'video/quicktime')
  expect((await photos.put('film', picture('film.mov'))).image).toMatchObject({
    type: 'video/quicktime',
    duration: 0.32,
  })
  expect((await photos.head('film'))?.headers).toMatchObject({ 'x-amz-meta-image-duration': '0.32' })
  await until(async () => (await made()) === 1, 'the preset is made')
  expect((await get('/photos/film?w=20&fm=jpg')).headers).toMatchObject({
    'x-backpack-size': 'kept',
    'cache-control': 'max-age=86400',
  })
})

test('sharp raises the contrast at an edge', async () => {
  const { photos, get } = await smallImages({}, { nodesPerShard: [1] })
  await photos.put(
    'a',
    await sharp(await jpegOf(20, 20, '#666'))
      .extend({ left: 20, background: '#999' })
      .png()
      .toBuffer(),
  )
  const brightestOf = async (amount: number) =>
    (await sharp((await get(`/photos/a?w=40&sharp=${amount}`)).body).stats()).channels[0]!.max
  expect(await brightestOf(50)).toBeGreaterThan((await brightestOf(0)) + 10)
})

test('with presets an upload is measured, and its variants are made in advance', async () => {
  const { port, photos, get, made } = await smallImages({ sizes: { thumb: 'w=20' }, presets: ['thumb'] })
  const body = await sharp(await jpegOf(400, 200, 'red'))
    .withMetadata({ orientation: 6 })
    .toBuffer()
  const { image } = jsonOf<{ image: ImageFacts }>(await send(port, 'PUT', '/cat', { body }))
  expect(image).toMatchObject({ width: 200, height: 400, type: 'image/jpeg' })
  const { r, g } = thumbHashToAverageRGBA(Buffer.from(image.thumbhash, 'base64'))
  expect(r - g).toBeGreaterThan(0.9)
  const kept = { 'x-amz-meta-image-width': '200', 'x-amz-meta-image-thumbhash': image.thumbhash }
  expect((await send(port, 'HEAD', '/1:cat')).headers).toMatchObject(kept)
  expect((await photos.put('whole', body)).image).toEqual(image)
  const upload = await photos.uploads.begin('parts')
  const pieces = [body.subarray(0, 500), body.subarray(500)]
  const parts = await Promise.all(
    pieces.map((piece, at) => photos.uploads.putPart({ ...upload, number: at + 1 }, piece)),
  )
  await photos.uploads.complete(upload, parts)
  expect((await photos.head('parts'))?.headers).toMatchObject(kept)
  expect(String((await send(port, 'PUT', '/note.jpg', { body: 'no picture' })).body)).toBe('{"shard_id":"1"}')
  await until(async () => (await made()) === 3, 'the presets are made')
  for (const path of ['/1:cat', '/photos/whole', '/photos/parts']) {
    const response = await get(`${path}?size=thumb`, takesWebp)
    expect([await shown(response), response.headers['x-backpack-size']]).toEqual(['webp 20x40', 'kept'])
  }
})
