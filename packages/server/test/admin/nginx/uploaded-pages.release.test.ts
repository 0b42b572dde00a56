// An uploaded page runs no script, whichever tier of the edge sends it, and from the cache too.
// @module-tag chromium
// @module-tag nginx
import { openBrowser } from '@backpack/test-cluster/browser'
import type { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { expect, test } from 'vitest'
import { requestBlob } from './blob-requests.js'
import { snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'
import { startResponding } from './misbehaving-server.js'

const mark = 'document.documentElement.id = "ran"'
const pages = [
  [
    'page.svg',
    'image/svg+xml',
    `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><script>${mark}</script></svg>`,
  ],
  ['page.html', 'text/html', `<!doctype html><img src="x" onerror='${mark}'><script>${mark}</script>`],
  [
    'page.xhtml',
    'application/xhtml+xml',
    `<html xmlns="http://www.w3.org/1999/xhtml"><script>${mark}</script></html>`,
  ],
] as const
const policy = /^sandbox; default-src 'none'/

/** Frontend, cache, resizer and storage, each in front of the next. */
async function startTiers(node: StoreNode): Promise<readonly NginxProcess[]> {
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const resizer = await startTier({ tier: 'resizer', storage: [storage.address] })
  const cache = await startTier({ tier: 'cache', resizers: [resizer.address], cacheValidSeconds: 1 })
  const frontend = await startTier({ tier: 'frontend', caches: [cache.address] })
  return [frontend, cache, resizer, storage]
}

test('every tier sends the policy of a page with full, range, HEAD and cached responses', async () => {
  const node = await StoreNode.start()
  for (const [name, contentType, text] of pages) {
    await node.store.put(name, Buffer.from(text), { contentType })
  }
  const tiers = await startTiers(node)
  for (const { port } of tiers) {
    for (const [name, contentType] of pages) {
      const whole = await requestBlob(port, `/1:${name}`)
      const etag = String(whole.headers['etag'])
      const responses = [
        whole,
        await requestBlob(port, `/1:${name}`),
        await requestBlob(port, `/1:${name}`, { method: 'HEAD' }),
        await requestBlob(port, `/1:${name}`, { headers: { Range: 'bytes=0-20' } }),
      ]
      expect(responses.map(({ status }) => status)).toEqual([200, 200, 200, 206])
      for (const { headers } of responses) {
        expect(headers).toMatchObject({ 'content-type': contentType, 'x-content-type-options': 'nosniff' })
        expect(headers['content-security-policy']).toMatch(policy)
      }
      const unchanged = await requestBlob(port, `/1:${name}`, { headers: { 'If-None-Match': etag } })
      expect(unchanged.status).toBe(304)
      // A browser's cached copy keeps its policy, unless a 304 brings another one.
      expect(
        unchanged.headers['content-security-policy'] ?? whole.headers['content-security-policy'],
      ).toMatch(policy)
    }
  }
  const [, cache] = tiers
  const later = () => requestBlob(cache?.port ?? 0, '/1:page.html')
  await expect.poll(async () => (await later()).headers['x-backpack-cache']).toBe('REVALIDATED')
  expect((await later()).headers['content-security-policy']).toMatch(policy)
})

test('Chromium runs no script of the page through any tier, and shows an SVG as an image', async () => {
  const node = await StoreNode.start()
  for (const [name, contentType, text] of pages) {
    await node.store.put(name, Buffer.from(text), { contentType })
  }
  const tiers = await startTiers(node)
  const browser = await openBrowser()
  const page = await browser.newPage()
  for (const { url } of tiers) {
    for (const [name] of pages) {
      const link = `${url}/1:${name}`
      expect((await page.goto(link))?.status()).toBe(200)
      expect([link, await page.locator(':root').getAttribute('id')]).toEqual([link, null])
    }
    const other = await browser.newPage()
    await other.setContent(`<img src="${url}/1:page.svg">`)
    expect(await other.evaluate("document.querySelector('img').naturalWidth")).toBe(40)
  }
})

test('a page that was stored or cached without a policy gets the policy at the edge', async () => {
  const type = { 'Content-Type': 'text/html', ETag: '"1"' }
  const old = await startResponding(200, type)
  const photos = await startResponding(200, { ...type, 'Content-Type': 'image/jpeg' })
  const storage = await startTier({}, snapshotOf({ 1: [old], 2: [photos] }))
  // The cache fetches directly from the old store, as it did before the storage edge was upgraded.
  const cache = await startTier({ tier: 'cache', storage: [old] })
  for (const { port } of [storage, cache, cache]) {
    expect((await requestBlob(port, '/1:page')).headers['content-security-policy']).toMatch(policy)
  }
  expect((await requestBlob(storage.port, '/2:cat.jpg')).headers['content-security-policy']).toBeUndefined()
})
