// The stored headers of a photo pass through every tier, and no tier caches it beyond its expiry.
// @module-tag nginx
import type { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { smallGateway } from '../../../../coordinator/test/api/gateway/small-gateway.js'
import { requestBlob } from './blob-requests.js'
import { keysOf } from './cached-keys.js'
import { imageSize } from './image-size.js'
import { shardOf } from './snapshots.js'
import { startTier } from './start-tier.js'

const photo = readFileSync(
  new URL('../../../../store/test/fixtures/images/food/an_apple_01.jpg', import.meta.url),
)
const kept = {
  'content-disposition': 'attachment; filename="cat \u00c3\u00a0.jpg"',
  'content-language': 'de, en',
  expires: 'Sun, 06 Nov 2044 08:49:37 GMT',
  'x-amz-meta-by': 'me',
}
const own = 'public, max-age=60'
const hourMs = 3_600_000

/** Stops the clock of the stores, which run in this process, so that no photo expires before the test moves it. */
function freezeDate(): void {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
}

/** Frontend, cache, resizer and storage, each in front of the next. */
async function startTiers(
  node: StoreNode,
): Promise<Record<'frontend' | 'cache' | 'resizer' | 'storage', NginxProcess>> {
  const shard = { ...shardOf('1', [node]), maxAgeSeconds: 86_400 }
  const storage = await startTier({}, { shards: new Map([['1', shard]]) })
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address] })
  const cache = await startTier({ tier: 'cache', resizers: [resizer.address] })
  const frontend = await startTier({ tier: 'frontend', caches: [cache.address] })
  return { frontend, cache, resizer, storage }
}

test('every tier returns the headers of a photo for full, range, HEAD, variant and cached responses', async () => {
  const node = await StoreNode.start()
  await node.store.put('a.jpg', photo, {
    headers: { ...kept, 'cache-control': own },
    contentType: 'image/jpeg',
  })
  await node.store.put('plain.jpg', photo)
  await node.store.put('five-minutes.jpg', photo, { headers: { 'cache-control': 'max-age=300' } })
  await node.store.put('ending.jpg', photo, { expiresAtMs: Date.now() + hourMs })
  const tiers = await startTiers(node)
  for (const { port } of Object.values(tiers)) {
    const replies = [
      await requestBlob(port, '/1:a.jpg'),
      await requestBlob(port, '/1:a.jpg'),
      await requestBlob(port, '/1:a.jpg', { method: 'HEAD' }),
      await requestBlob(port, '/1:a.jpg', { headers: { Range: 'bytes=2-4' } }),
    ]
    expect(replies.map(({ status }) => status)).toEqual([200, 200, 200, 206])
    for (const { headers } of replies) {
      expect(headers).toMatchObject({ ...kept, 'cache-control': own })
      expect(headers).not.toHaveProperty('x-backpack-cache-control')
    }
    // The cache time of the shard applies to photos that set none themselves.
    expect((await requestBlob(port, '/1:plain.jpg')).headers['cache-control']).toBe('max-age=86400')
    expect((await requestBlob(port, '/1:five-minutes.jpg')).headers['cache-control']).toBe('max-age=300')
    expect((await requestBlob(port, '/1:ending.jpg')).headers['cache-control']).toMatch(
      /^max-age=300$|^no-cache$/,
    )
  }
  const small = await requestBlob(tiers.resizer.port, '/1:a.jpg?w=100')
  expect(small.headers).toMatchObject({ ...kept, 'cache-control': own })
  expect(imageSize(small.body).width).toBe(100)
})

test('through the edge, a photo with only an Expires is cached no longer than others', async () => {
  const node = await StoreNode.start()
  await node.store.put('a.jpg', photo, { headers: { expires: kept.expires } })
  for (const { port } of Object.values(await startTiers(node))) {
    for (let round = 0; round < 2; round++) {
      const { headers } = await requestBlob(port, '/1:a.jpg')
      expect(headers).toMatchObject({ expires: kept.expires, 'cache-control': 'max-age=300' })
    }
    expect((await requestBlob(port, '/1:none')).headers['cache-control']).toBe('max-age=5')
  }
  const gateway = await smallGateway({ nodesPerShard: [1] })
  await gateway.node('11').store.put('a.jpg', photo, { headers: { expires: kept.expires } })
  const storage = [{ host: '127.0.0.1', port: gateway.gatewayPort }]
  const cache = await startTier({ tier: 'cache', storage })
  expect((await requestBlob(cache.port, '/get/1/a.jpg')).headers['cache-control']).toBe('max-age=300')
})

test('a photo with the maximum of stored headers and the longest name passes', async () => {
  const node = await StoreNode.start()
  const own = Array.from({ length: 60 }, (_, at) => [`x-amz-meta-${at + 10}`, 'x'.repeat(120)])
  const headers: Record<string, string> = {
    'content-disposition': 'x'.repeat(2_000),
    'cache-control': 'x'.repeat(2_000),
    ...(Object.fromEntries(own) as Record<string, string>),
  }
  const name = 'ü'.repeat(512)
  const contentType = `application/${'x'.repeat(240)}`
  await node.store.put(name, photo, { headers, contentType, expiresAtMs: Date.now() + hourMs })
  for (const { port } of Object.values(await startTiers(node))) {
    for (let round = 0; round < 2; round++) {
      const response = await requestBlob(port, `/1:${encodeURIComponent(name)}`)
      expect(response.status).toBe(200)
      expect(response.headers).toMatchObject({ 'x-amz-meta-69': headers['x-amz-meta-69'] })
    }
  }
})

test('no tier caches a photo or its variants beyond its expiry', async () => {
  const node = await StoreNode.start()
  const tiers = await startTiers(node)
  const { port } = tiers.frontend
  const targets = ['/1:a.jpg', '/1:a.jpg?w=100']
  const secondsLeft = 1
  freezeDate()
  await node.store.put('a.jpg', photo, {
    expiresAtMs: Date.now() + secondsLeft * 1000,
    contentType: 'image/jpeg',
  })
  const responses = await Promise.all(targets.map((target) => requestBlob(port, target)))
  for (const { status, headers } of responses)
    expect([status, headers['cache-control']]).toEqual([200, `max-age=${secondsLeft}`])
  vi.setSystemTime(Date.now() + (secondsLeft + 1) * 1000)
  for (const target of targets)
    await expect.poll(async () => (await requestBlob(port, target)).status).toBe(410)
})

test('a photo with a later expiry is cached, and browsers request it each time', async () => {
  const node = await StoreNode.start()
  await node.store.put('a.jpg', photo, {
    expiresAtMs: Date.now() + hourMs,
    headers: { 'cache-control': own },
  })
  const { frontend, cache } = await startTiers(node)
  const told = async () => {
    const { headers } = await requestBlob(frontend.port, '/1:a.jpg')
    return [headers['x-backpack-cache'], headers['cache-control']]
  }
  expect(await told()).toEqual(['MISS', own])
  expect(await told()).toEqual(['HIT', 'no-cache'])
  await expect.poll(() => keysOf(cache)).toEqual(['/1:a.jpg'])
  expect(node.store.gets.count).toBe(1)
})

test('a cache in front of a gateway caches no photo beyond its expiry either', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  const cache = await startTier({
    tier: 'cache',
    storage: [{ host: '127.0.0.1', port: gateway.gatewayPort }],
  })
  freezeDate()
  await gateway.node('11').store.put('a', photo, { expiresAtMs: Date.now() + 1_000 })
  expect((await requestBlob(cache.port, '/get/1/a')).status).toBe(200)
  vi.setSystemTime(Date.now() + 2_000)
  await expect.poll(async () => (await requestBlob(cache.port, '/get/1/a')).status).toBe(404)
})
