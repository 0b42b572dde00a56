// Frontend, two caches, storage edge and stores, all real: nothing is cached twice.
// @module-tag nginx
import { StoreNode } from '@backpack/test-cluster/store-node'
import type { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import type { NginxOptions } from '../../../src/admin/nginx/nginx-options.js'
import { keysOf } from './cached-keys.js'
import { imageSize } from './image-size.js'
import { snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'
import { requestBlob, deleteFrom, putOn } from './blob-requests.js'

const photo = new URL('../../../../store/test/fixtures/images/food/an_apple_01.jpg', import.meta.url)
const namesMax = 60

interface Edge {
  readonly node: StoreNode
  readonly storage: NginxProcess
  readonly caches: readonly [NginxProcess, NginxProcess]
  readonly frontend: NginxProcess
}

async function startEdge(cacheOptions: Partial<NginxOptions> = {}): Promise<Edge> {
  const node = await StoreNode.start()
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const cache = () => startTier({ tier: 'cache', storage: [storage.address], ...cacheOptions })
  const caches = [await cache(), await cache()] as const
  const frontend = await startTier({ tier: 'frontend', caches: caches.map(({ address }) => address) })
  return { node, storage, caches, frontend }
}

const statusOf = ({ headers }: Awaited<ReturnType<typeof requestBlob>>) => headers['x-backpack-cache']

describe('nothing is cached twice', () => {
  test('each URL is cached by one of two caches and fetched once, however often it is requested', async () => {
    const { node, caches, frontend } = await startEdge()
    const names = Array.from({ length: namesMax }, (_, index) => `photo//${index}?of=${index}:x%2F..`)
    for (const name of names) await putOn(node, `/${name}`, Buffer.from(name))
    for (let round = 0; round < 3; round++) {
      const responses = await Promise.all(names.map((name) => requestBlob(frontend.port, `/1:${name}`)))
      expect(responses.map(({ body }) => body.toString())).toEqual(names)
    }
    await expect.poll(() => caches.flatMap(keysOf).sort()).toEqual(names.map((name) => `/1:${name}`).sort())
    for (const cache of caches) await expect.poll(() => keysOf(cache).length).toBeGreaterThan(0)
    expect(node.store.gets.count).toBe(namesMax)
  })

  test('a photo that a hundred clients request at once is fetched once', async () => {
    const { node, caches, frontend } = await startEdge()
    await putOn(node, '/a', Buffer.alloc(100_000, 'x'))
    const responses = await Promise.all(Array.from({ length: 100 }, () => requestBlob(frontend.port, '/1:a')))
    expect(new Set(responses.map(({ status, body }) => `${status} ${body.length}`))).toEqual(
      new Set(['200 100000']),
    )
    expect(node.store.gets.count).toBe(1)
    await expect.poll(() => caches.flatMap(keysOf)).toEqual(['/1:a'])
  })

  test('GET, HEAD, ranges and conditions are served from one copy', async () => {
    const { node, caches, frontend } = await startEdge()
    await putOn(node, '/a', Buffer.from('0123456789'))
    const part = await requestBlob(frontend.port, '/1:a', { headers: { Range: 'bytes=3-5' } })
    expect([part.status, part.body.toString()]).toEqual([206, '345'])
    const head = await requestBlob(frontend.port, '/1:a', { method: 'HEAD' })
    expect([head.status, head.headers['content-length'], statusOf(head)]).toEqual([200, '10', 'HIT'])
    const etag = String(head.headers['etag'])
    expect((await requestBlob(frontend.port, '/1:a', { headers: { 'If-None-Match': etag } })).status).toBe(
      304,
    )
    expect((await requestBlob(frontend.port, '/1:a', { headers: { Range: 'bytes=99-' } })).status).toBe(416)
    expect((await requestBlob(frontend.port, '/1:a')).body.toString()).toBe('0123456789')
    expect(node.store.gets.count).toBe(1)
    await expect.poll(() => caches.flatMap(keysOf)).toEqual(['/1:a'])
  })

  test('a new cache takes only its share from the others', async () => {
    const { node, storage, caches } = await startEdge()
    const third = await startTier({ tier: 'cache', storage: [storage.address] })
    const names = Array.from({ length: namesMax }, (_, index) => `photo-${index}`)
    for (const name of names) await putOn(node, `/${name}`, Buffer.from(name))
    const requestAll = async (members: readonly NginxProcess[]) => {
      const frontend = await startTier({ tier: 'frontend', caches: members.map(({ address }) => address) })
      let misses = 0
      for (const name of names)
        if (statusOf(await requestBlob(frontend.port, `/1:${name}`)) === 'MISS') misses++
      return misses
    }
    await requestAll(caches)
    await expect.poll(() => caches.flatMap(keysOf)).toHaveLength(namesMax)
    const moved = await requestAll([...caches, third])
    expect(moved).toBeGreaterThan(0)
    expect(moved).toBeLessThan(namesMax * 0.7)
    // Only what moved to the third cache is now cached twice; nothing moved between the first two.
    await expect.poll(() => caches.flatMap(keysOf).sort()).toEqual(names.map((name) => `/1:${name}`).sort())
    await expect.poll(() => keysOf(third)).toHaveLength(moved)
  })
})

test('a cache is down: its share goes to the other one, no client sees an error', async () => {
  const { node, caches, frontend } = await startEdge()
  const names = Array.from({ length: namesMax }, (_, index) => `photo-${index}`)
  for (const name of names) await putOn(node, `/${name}`, Buffer.from(name))
  await caches[0].stop()
  const responses = await Promise.all(names.map((name) => requestBlob(frontend.port, `/1:${name}`)))
  expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]))
  await expect.poll(() => keysOf(caches[1]).length).toBe(namesMax)
})

test('storage is unreachable: cached photos are served, even if stale', async () => {
  const { node, storage, frontend } = await startEdge({ cacheValidSeconds: 1 })
  await putOn(node, '/a', Buffer.from('here'))
  await requestBlob(frontend.port, '/1:a')
  await storage.stop()
  await expect.poll(async () => statusOf(await requestBlob(frontend.port, '/1:a'))).toBe('STALE')
  expect((await requestBlob(frontend.port, '/1:a')).body.toString()).toBe('here')
  expect((await requestBlob(frontend.port, '/1:b')).status).toBe(502)
})

test('all nodes of a shard are unreachable: caches and edges stay in use for the other shards', async () => {
  const [node, dead] = [await StoreNode.start(), await StoreNode.start()]
  await putOn(node, '/a', Buffer.from('here'))
  await dead.stop()
  const model = snapshotOf({ 1: [node], 2: [dead] })
  const storage = [await startTier({}, model), await startTier({}, model)].map(({ address }) => address)
  const caches = [await startTier({ tier: 'cache', storage }), await startTier({ tier: 'cache', storage })]
  const frontend = await startTier({ tier: 'frontend', caches: caches.map(({ address }) => address) })
  for (let round = 0; round < 20; round++) {
    expect((await requestBlob(frontend.port, `/2:lost-${round}`)).status).toBe(502)
    expect((await requestBlob(frontend.port, `/1:a?${round}`)).status).toBe(404)
  }
  expect((await requestBlob(frontend.port, '/1:a')).status).toBe(200)
})

test('a stale photo is revalidated: unchanged, overwritten, deleted, or missing before', async () => {
  const { node, storage, frontend } = await startEdge({ cacheValidSeconds: 1 })
  // A 404 expires after a few seconds even in a cache that keeps photos for minutes. They pass during the steps below.
  const lasting = await startTier({ tier: 'cache', storage: [storage.address] })
  expect((await requestBlob(lasting.port, '/1:late')).status).toBe(404)
  await putOn(node, '/late', Buffer.from('here'))
  await putOn(node, '/a', Buffer.from('first'))
  const seen = async () => {
    const response = await requestBlob(frontend.port, '/1:a')
    return `${statusOf(response)} ${response.status} ${response.status === 200 ? response.body.toString() : ''}`.trim()
  }
  const poll = () => expect.poll(seen, { interval: 50 })
  expect(await seen()).toBe('MISS 200 first')
  await poll().toBe('REVALIDATED 200 first')
  const bytes = node.store.gets.bytes
  await poll().toBe('REVALIDATED 200 first')
  expect(node.store.gets.bytes).toBe(bytes)
  await putOn(node, '/a', Buffer.from('second'))
  await poll().toBe('EXPIRED 200 second')
  await deleteFrom(node, '/a')
  await poll().toBe('EXPIRED 410')
  await poll().toBe('HIT 410')
  await expect.poll(async () => (await requestBlob(lasting.port, '/1:late')).status).toBe(200)
})

test('all four tiers: a variant is created once and cached by one cache', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a?b.jpg', readFileSync(photo))
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address] })
  const cache = () => startTier({ tier: 'cache', resizers: [resizer.address], storage: [storage.address] })
  const caches = [await cache(), await cache()]
  const frontend = await startTier({ tier: 'frontend', caches: caches.map(({ address }) => address) })
  for (let round = 0; round < 5; round++) {
    const response = await requestBlob(frontend.port, '/1:a?b.jpg?w=100')
    expect(imageSize(response.body).width).toBe(100)
    expect(statusOf(response)).toBe(round === 0 ? 'MISS' : 'HIT')
  }
  await expect.poll(() => caches.flatMap(keysOf)).toEqual(['/1:a?b.jpg?w=100'])
  expect(node.store.gets.count).toBe(1)
  expect((await requestBlob(frontend.port, '/1:a?b.jpg?w=5000')).status).toBe(400)
  expect((await requestBlob(frontend.port, '/1:a?b.jpg', { method: 'PUT' })).status).toBe(403)
})

test('originals bypass the resizers if the cache knows the storage edges', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a.jpg', readFileSync(photo))
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address] })
  const cache = await startTier({ tier: 'cache', resizers: [resizer.address], storage: [storage.address] })
  expect((await requestBlob(cache.port, '/1:a.jpg?w=100')).status).toBe(200)
  await resizer.stop()
  expect((await requestBlob(cache.port, '/1:a.jpg')).body.equals(readFileSync(photo))).toBe(true)
  expect((await requestBlob(cache.port, '/1:a.jpg?w=200')).status).toBe(502)
})

test('a variant is created and cached once for all sizes that round to the same one', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a.jpg', readFileSync(photo))
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const sizes = [100, 200]
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address], sizes })
  const cache = await startTier({ tier: 'cache', resizers: [resizer.address], sizes })
  const widths = new Set<number>()
  for (const side of [101, 149, 199, 200, 201, 999, 1_000, 1_973]) {
    for (const query of [`w=${side}`, `w=${side}&h=${side}`, `w=${side}&h=2000`]) {
      widths.add(imageSize((await requestBlob(cache.port, `/1:a.jpg?${query}`)).body).width)
    }
  }
  expect([...widths]).toEqual([200])
  await expect.poll(() => keysOf(cache)).toEqual(['/1:a.jpg?w=200', '/1:a.jpg?w=200&h=200'])
  expect(node.store.gets.count).toBe(2)
  expect((await requestBlob(cache.port, '/1:a.jpg?h=7')).status).toBe(200)
  expect((await requestBlob(cache.port, '/1:a.jpg?w=2001')).status).toBe(400)
  expect((await requestBlob(cache.port, '/1:a.jpg')).body.equals(readFileSync(photo))).toBe(true)
  await expect
    .poll(() => keysOf(cache))
    .toEqual(['/1:a.jpg', '/1:a.jpg?h=100', '/1:a.jpg?w=200', '/1:a.jpg?w=200&h=200'])
})
