// Real photos resized on the fly: client → resizer → storage edge → stores.
// @module-tag nginx
import { StoreNode } from '@backpack/test-cluster/store-node'
import type { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { readFileSync } from 'node:fs'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { defaultSizes, resizeSideMax } from '../../../src/admin/nginx/nginx-tiers.js'
import { imageSize } from './image-size.js'
import { snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'
import { requestBlob, deleteFrom, putOn } from './blob-requests.js'

const images = new URL('../../../../store/test/fixtures/images/', import.meta.url)
const jpeg = readFileSync(new URL('animals/clown_loach_01.jpg', images))
const png = readFileSync(new URL('food/lemon1.png', images))

interface Edge {
  readonly node: StoreNode
  readonly storage: NginxProcess
  readonly resizer: NginxProcess
}

async function startEdge(sizes: readonly number[] = defaultSizes): Promise<Edge> {
  const node = await StoreNode.start()
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address], sizes })
  return { node, storage, resizer }
}

test('a photo is scaled down as requested, keeping its aspect ratio', async () => {
  const { node, resizer } = await startEdge([1, 10, 50, 90, 100, 2000])
  await putOn(node, '/a.jpg', jpeg)
  const { width, height } = imageSize(jpeg)
  const sizeOf = async (query: string) => {
    const response = await requestBlob(resizer.port, `/1:a.jpg${query}`)
    expect({ query, status: response.status }).toEqual({ query, status: 200 })
    expect(response.headers['content-type']).toBe('image/jpeg')
    return imageSize(response.body)
  }
  expect(await sizeOf('?w=100')).toEqual({
    kind: 'jpeg',
    width: 100,
    height: Math.floor((100 * height) / width),
  })
  expect((await sizeOf('?h=50')).height).toBe(50)
  expect((await sizeOf('?w=90&h=10')).height).toBe(10)
  expect((await sizeOf('?w=1&h=2000')).width).toBe(1)
})

test('a dimension that is not on the list is rounded up to the next listed one, or becomes the largest', async () => {
  const { node, resizer } = await startEdge([7, 64, 100, 305])
  await putOn(node, '/a.jpg', jpeg)
  const sideOf = async (query: string, side: 'width' | 'height') => {
    const response = await requestBlob(resizer.port, `/1:a.jpg?${query}`)
    return [query, response.status, imageSize(response.body)[side]]
  }
  const made = [
    [1, 7],
    [7, 7],
    [8, 64],
    [10, 64],
    [59, 64],
    [64, 64],
    [65, 100],
    [99, 100],
    [100, 100],
    [101, 305],
    [299, 305],
    [304, 305],
    [305, 305],
    [306, 305],
    [1000, 305],
    [2000, 305],
  ] as const
  for (const [requested, side] of made) {
    expect(await sideOf(`w=${requested}`, 'width')).toEqual([`w=${requested}`, 200, side])
    expect(await sideOf(`h=${requested}`, 'height')).toEqual([`h=${requested}`, 200, side])
  }
  expect(await sideOf('w=60&h=2000', 'width')).toEqual(['w=60&h=2000', 200, 64])
  expect(await sideOf('w=2000&h=60', 'height')).toEqual(['w=2000&h=60', 200, 64])
})

test('a resized photo has no metadata, and one that already fits is the unchanged original', async () => {
  const { node, resizer } = await startEdge([100, 2000])
  for (const format of ['jpeg', 'png'] as const) {
    const original = await sharp(jpeg)
      .withExif({ IFD0: { Copyright: 'Private' } })
      .withXmp('<x:xmpmeta xmlns:x="adobe:ns:meta/">Private</x:xmpmeta>')
      .toFormat(format)
      .toBuffer()
    await putOn(node, '/a', original)
    const { exif, xmp, width } = await sharp((await requestBlob(resizer.port, '/1:a?w=100')).body).metadata()
    expect({ exif, xmp, width }).toEqual({ width: 100 })
    expect((await requestBlob(resizer.port, '/1:a?w=2000')).body.equals(original)).toBe(true)
  }
})

test('a photo is never enlarged', async () => {
  const { node, resizer } = await startEdge()
  await putOn(node, '/a.png', png)
  const response = await requestBlob(resizer.port, `/1:a.png?w=${resizeSideMax}&h=${resizeSideMax}`)
  expect(imageSize(response.body)).toEqual(imageSize(png))
})

test('sizes from 1 to 2000 are allowed', async () => {
  const queries = ['?w=1', '?w=9', '?w=10', '?w=999', '?w=1000', '?w=1999', '?w=2000', '?w=1&h=2000', '?h=1']
  const { node, resizer } = await startEdge()
  await putOn(node, '/a.png', png)
  for (const query of queries)
    expect((await requestBlob(resizer.port, `/1:a.png${query}`)).status, query).toBe(200)
})

test('other sizes are refused with 400, and nothing is fetched for them', async () => {
  const queries = [
    '?w=0',
    '?w=2001',
    '?w=20000',
    '?w=010',
    '?h=0',
    '?h=9999',
    '?w=10&h=0',
    '?w=2001&h=10',
    '?w=99999999999999999999',
  ]
  const { node, resizer } = await startEdge()
  await putOn(node, '/a.png', png)
  for (const query of queries)
    expect((await requestBlob(resizer.port, `/1:a.png${query}`)).status, query).toBe(400)
  expect(node.store.gets.count).toBe(0)
})

test('a query that is not a size is part of the name', async () => {
  const queries = [
    '?w=',
    '?w=1.5',
    '?w=-1',
    '?w=10&h=',
    '?h=10&w=10',
    '?w=10&x=1',
    '?x=1&w=10',
    '?W=10',
    '?w=10&h=10&',
    '??',
    '?w=10?',
    '?width=10',
  ]
  const { node, resizer } = await startEdge()
  for (const query of queries) {
    await putOn(node, `/a.png${query}`, png)
    expect((await requestBlob(resizer.port, `/1:a.png${query}`)).body.equals(png), query).toBe(true)
  }
  expect((await requestBlob(resizer.port, '/1:a.png')).status).toBe(404)
})

test('unusual names are resized too, including one that itself ends in a size', async () => {
  const { node, resizer } = await startEdge()
  for (const name of ['a//b/../c%2Fd:e?f?', 'x?w=5', encodeURIComponent('кот 😀?.jpg'), 'p'.repeat(1000)]) {
    await putOn(node, `/${name}`, jpeg)
    const plain = name.replace('?w=5', '%3Fw=5')
    expect(imageSize((await requestBlob(resizer.port, `/1:${plain}?w=100`)).body).width).toBe(100)
    expect((await requestBlob(resizer.port, `/1:${plain}`)).body.equals(jpeg)).toBe(true)
  }
  const twice = await requestBlob(resizer.port, '/1:x?w=5?w=100')
  expect(imageSize(twice.body).width).toBe(100)
})

test('a non-image is passed through unchanged, and refused with 415 when it is to be resized', async () => {
  const { node, resizer } = await startEdge()
  await putOn(node, '/a.txt', Buffer.from('text'))
  expect((await requestBlob(resizer.port, '/1:a.txt')).body.toString()).toBe('text')
  expect((await requestBlob(resizer.port, '/1:a.txt?w=10')).status).toBe(415)
})

test('an original above 32 MiB is not loaded into memory: 415', async () => {
  const { node, resizer } = await startEdge()
  await putOn(node, '/below', Buffer.concat([jpeg, Buffer.alloc(31 * 2 ** 20)]))
  await putOn(node, '/above', Buffer.concat([jpeg, Buffer.alloc(32 * 2 ** 20)]))
  expect((await requestBlob(resizer.port, '/1:below?w=10')).status).toBe(200)
  expect((await requestBlob(resizer.port, '/1:above?w=10')).status).toBe(415)
})

test('the storage response for a missing photo is passed on, not replaced with 415', async () => {
  const { node, storage, resizer } = await startEdge()
  await putOn(node, '/deleted', jpeg)
  await deleteFrom(node, '/deleted')
  expect((await requestBlob(resizer.port, '/1:none?w=10')).status).toBe(404)
  expect((await requestBlob(resizer.port, '/9:none?w=10')).status).toBe(404)
  expect((await requestBlob(resizer.port, '/1:deleted?w=10')).status).toBe(410)
  await node.stop()
  expect((await requestBlob(resizer.port, '/1:none?w=10')).status).toBe(502)
  await storage.stop()
  expect((await requestBlob(resizer.port, '/1:none?w=10')).status).toBe(502)
})

test('a resized photo has a weak ETag, and is not resent to a client that has it', async () => {
  const { node, resizer } = await startEdge()
  await putOn(node, '/a.jpg', jpeg)
  const original = await requestBlob(resizer.port, '/1:a.jpg')
  const { headers } = await requestBlob(resizer.port, '/1:a.jpg?w=100')
  expect(headers['etag']).toBe(`W/${String(original.headers['etag'])}`)
  const again = await requestBlob(resizer.port, '/1:a.jpg?w=100', {
    headers: { 'If-None-Match': String(headers['etag']) },
  })
  expect(again.status).toBe(304)
})

test('HEAD and ranges of a resized photo', async () => {
  const { node, resizer } = await startEdge()
  await putOn(node, '/a.jpg', jpeg)
  const { headers, body } = await requestBlob(resizer.port, '/1:a.jpg?w=100')
  const head = await requestBlob(resizer.port, '/1:a.jpg?w=100', { method: 'HEAD' })
  expect([head.status, head.headers['content-length']]).toEqual([200, headers['content-length']])
  const ranged = await requestBlob(resizer.port, '/1:a.jpg?w=100', { headers: { Range: 'bytes=0-9' } })
  expect([ranged.status, ranged.body.length]).toEqual([200, body.length])
})

test('the internal resize location cannot be requested', async () => {
  const { resizer } = await startEdge()
  expect((await requestBlob(resizer.port, '/-/resized')).status).toBe(404)
})
