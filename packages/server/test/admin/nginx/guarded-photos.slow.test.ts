// Photos with an access list behind caches: generated tiers in front of a gateway or stores, and a third-party cache.
// @module-tag nginx
import { pathOfName, Secret, signedText, signText } from '@backpack/protocol'
import { NginxProcess } from '@backpack/test-cluster/servers/nginx-process'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { withBlob } from '../../../../coordinator/test/api/gateway/blob-reads.js'
import {
  aclLine,
  authorizationOf,
  inSeconds,
  linkOf,
  type SmallGateway,
  smallGateway,
} from '../../../../coordinator/test/api/gateway/small-gateway.js'
import { requestBlob } from './blob-requests.js'
import { keysOf } from './cached-keys.js'
import { imageSize } from './image-size.js'
import { snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'

const photo = readFileSync(
  new URL('../../../../store/test/fixtures/images/animals/clown_loach_01.jpg', import.meta.url),
)
const key = 'cat.jpg'
const path = `/get/1/${key}`
const mary = { user: 'mary', method: 'GET', path }
const personal = 'private, no-store'

/** Only mary may read shard 1; shard 2 is open. */
async function guardedGateway(): Promise<
  SmallGateway & { readonly address: { host: string; port: number } }
> {
  const gateway = await smallGateway({ nodesPerShard: [1, 1], acls: { 1: [aclLine('mary')] } })
  await withBlob(gateway, { key, data: photo })
  return { ...gateway, address: { host: '127.0.0.1', port: gateway.gatewayPort } }
}

/** Other spellings that the gateway treats as the same link. */
function spellingsOf(link: string): string[] {
  return [
    link,
    link.replace('signature', '%73ignature'),
    `${link}&signature=0&expires=9999999999`,
    link.replace('?', '?&&'),
  ]
}

test('a signed link stops working once its user may not read, however it is spelled', async () => {
  const gateway = await guardedGateway()
  const cache = await startTier({ tier: 'cache', storage: [gateway.address] })
  const links = spellingsOf(linkOf(mary))
  for (const link of links) {
    const { status, headers, body } = await requestBlob(cache.port, link)
    expect([link, status, headers['cache-control']]).toEqual([link, 200, personal])
    expect(body.equals(photo)).toBe(true)
  }
  await gateway.setAcl('1', [aclLine('john')])
  await expect.poll(async () => (await requestBlob(gateway.gatewayPort, linkOf(mary))).status).toBe(403)
  for (const link of links) expect([link, (await requestBlob(cache.port, link)).status]).toEqual([link, 403])
  expect(keysOf(cache)).toEqual([])
})

test('HEAD, ranges and conditions of a signed link reach the gateway, and its error responses the client', async () => {
  const gateway = await guardedGateway()
  const cache = await startTier({ tier: 'cache', storage: [gateway.address] })
  const link = linkOf(mary)
  const head = await requestBlob(cache.port, link, { method: 'HEAD' })
  expect([head.status, head.headers['content-length']]).toEqual([200, String(photo.length)])
  const part = await requestBlob(cache.port, link, { headers: { Range: 'bytes=3-5' } })
  expect([part.status, part.body]).toEqual([206, photo.subarray(3, 6)])
  const etag = String(head.headers['etag'])
  expect((await requestBlob(cache.port, link, { headers: { 'If-None-Match': etag } })).status).toBe(304)
  expect((await requestBlob(cache.port, link, { headers: { Range: 'bytes=999999999-' } })).status).toBe(416)
  expect((await requestBlob(cache.port, linkOf({ ...mary, path: '/get/1/none' }))).status).toBe(404)
  expect((await requestBlob(cache.port, linkOf({ ...mary, expires: inSeconds(-9) }))).status).toBe(403)
  expect((await requestBlob(cache.port, path)).status).toBe(403)
  expect(keysOf(cache)).toEqual([])
})

test('open photos of the same gateway are cached', async () => {
  const gateway = await guardedGateway()
  const cache = await startTier({ tier: 'cache', storage: [gateway.address] })
  for (const target of [`/get/2/${key}`, `/get/2/${key}?v=2`]) {
    const seen = [
      await requestBlob(cache.port, target),
      await requestBlob(cache.port, target, { headers: { Range: 'bytes=0-1' } }),
    ]
    expect(seen.map(({ status, headers }) => [status, headers['x-backpack-cache']])).toEqual([
      [200, 'MISS'],
      [206, 'HIT'],
    ])
  }
})

test('variants and error responses of a resizer for a signed link are not cached either', async () => {
  const gateway = await guardedGateway()
  await gateway.node('11').store.put('text.txt', Buffer.from('no picture'))
  const resizer = await startTier({ tier: 'resizer', storage: [gateway.address] })
  const cache = await startTier({ tier: 'cache', resizers: [resizer.address] })
  const links = [
    [linkOf(mary), 200],
    [linkOf({ ...mary, path: '/get/1/none' }), 404],
    [linkOf({ ...mary, path: '/get/1/text.txt' }), 415],
    [linkOf({ ...mary, expires: inSeconds(-9) }), 403],
  ] as const
  for (const [link, status] of links) {
    for (const spelling of spellingsOf(link)) {
      for (const { port } of [cache, resizer]) {
        const response = await requestBlob(port, `${spelling}?w=100`)
        expect([spelling, response.status, response.headers['cache-control']]).toEqual([
          spelling,
          status,
          personal,
        ])
        if (status === 200) expect(imageSize(response.body).width).toBe(100)
      }
    }
  }
  expect(keysOf(cache)).toEqual([])
})

test("a store's link is fetched again each time, through all tiers", async () => {
  const redirectToken = 'the token of redirects'
  const node = await StoreNode.start({ daemon: { redirectToken, refuseUnsignedReads: true } })
  await node.store.put(key, photo)
  const query = [['expires', String(inSeconds(3600))]] as const
  const text = signedText({ method: 'GET', path: `/${key}`, query })
  const signature = signText(new Secret(redirectToken), text)
  const link = `/1:${pathOfName(key).slice(1)}?expires=${query[0][1]}&signature=${signature}`
  const storage = await startTier({}, snapshotOf({ 1: [node] }))
  const cache = await startTier({ tier: 'cache', storage: [storage.address] })
  const frontend = await startTier({ tier: 'frontend', caches: [cache.address] })
  for (const headers of [{}, { Range: 'bytes=0-9' }, {}]) {
    const response = await requestBlob(frontend.port, link, { headers })
    expect([response.status, response.headers['cache-control']]).toEqual([
      'Range' in headers ? 206 : 200,
      personal,
    ])
  }
  expect((await requestBlob(frontend.port, `/1:${key}`)).status).toBe(403)
  expect(keysOf(cache)).toEqual([])
})

test('a cache that stores all it may never shares a signed response, or serves a denial to an authorized reader', async () => {
  const gateway = await guardedGateway()
  const cache = await NginxProcess.start(
    ({ directory, port }) => `pid "${directory}/nginx.pid"; events {}
      http {
        access_log off; proxy_temp_path "${directory}/proxy"; proxy_cache_path "${directory}/cache" keys_zone=all:1m;
        server {
          listen 127.0.0.1:${port};
          location / { proxy_pass http://127.0.0.1:${gateway.gatewayPort}; proxy_cache all; proxy_cache_valid any 10m; }
        }
      }`,
  )
  onTestFinished(() => cache.close())
  const headers = { Authorization: authorizationOf(mary) }
  const statusOf = async (options = {}) => (await requestBlob(cache.port, path, options)).status
  expect(await statusOf({ headers })).toBe(200)
  expect(await statusOf()).toBe(403)
  expect(await statusOf({ headers })).toBe(200)
  expect((await requestBlob(cache.port, `/get/2/${key}`)).status).toBe(200)
  await expect.poll(() => keysOf(cache)).toEqual([`http://127.0.0.1:${gateway.gatewayPort}/get/2/${key}`])
})
