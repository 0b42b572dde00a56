// Readers get the stored headers of a photo, and no cache keeps it beyond its expiry.
import { type BufferedResponse, send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { setMaxAge } from '@backpack/cluster-model'
import { describe, expect, it } from 'vitest'
import { aclLine, linkOf, smallGateway, type SmallGateway } from '../../api/gateway/small-gateway.js'
import { advanceClock } from '../../helpers/advance-clock.js'

const kept = {
  'content-disposition': 'attachment; filename="cat \u00c3\u00a0.jpg"',
  'content-encoding': 'gzip',
  'content-language': 'de, en',
  expires: 'Sun, 06 Nov 2044 08:49:37 GMT',
  'x-amz-meta-by': 'me',
}
const own = 'public, max-age=60'
const hourMs = 3_600_000
const data = Buffer.from('0123456789')
const notForClients = ['x-backpack-cache-control', 'x-backpack-details']

interface Photo {
  readonly headers?: Record<string, string>
  readonly expiresAtMs?: number
}

async function withPhoto({ nodes }: SmallGateway, photo: Photo, name = 'a'): Promise<void> {
  for (const { store } of nodes.values())
    await store.put(name, data, { ...photo, version: 0x018b_cfe5_6800_0001n })
}

const doors = ({ port, gatewayPort }: SmallGateway) =>
  [
    [port, '/1:a'],
    [gatewayPort, '/get/1/a'],
  ] as const

describe('a photo with headers', () => {
  it('is given with them, whole, in part, unchanged and to HEAD', async () => {
    const gateway = await smallGateway()
    await withPhoto(gateway, { headers: { ...kept, 'cache-control': own } })
    for (const [port, target] of doors(gateway)) {
      const request = (headers: Record<string, string> = {}, method = 'GET') =>
        send(port, method, target, { headers })
      const whole = await request()
      const responses: [number, BufferedResponse][] = [
        [200, whole],
        [200, await request({}, 'HEAD')],
        [206, await request({ Range: 'bytes=2-4' })],
        [304, await request({ 'If-None-Match': String(whole.headers.etag) })],
        ...(target.startsWith('/get')
          ? ([
              [206, await request({ Range: 'bytes=0-1,4-5' })],
              [304, await request({ Range: 'bytes=0-1,4-5', 'If-None-Match': String(whole.headers.etag) })],
            ] as [number, BufferedResponse][])
          : []),
      ]
      for (const [status, response] of responses) {
        expect(response.status).toBe(status)
        expect(response.headers).toMatchObject({ ...(status === 304 ? {} : kept), 'cache-control': own })
        for (const name of notForClients) expect(response.headers).not.toHaveProperty(name)
      }
    }
  })

  it('has them at the store to which a redirect leads', async () => {
    const redirectToken = 'a redirect token of many letters'
    const proxy = { 'redirect-port': 'node', 'redirect-token': redirectToken }
    const gateway = await smallGateway({ proxy, daemonOptions: { redirectToken } })
    await withPhoto(gateway, { headers: kept })
    const { headers } = await send(gateway.gatewayPort, 'GET', '/redirect/1/a')
    const { port, pathname, search } = new URL(String(headers.location))
    expect((await send(Number(port), 'GET', pathname + search)).headers).toMatchObject(kept)
  })

  it('has no type from bytes that are encoded', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    const gzip = Buffer.from('1f8b0800000000000003', 'hex')
    await gateway.node('11').store.put('plain', gzip)
    await gateway.node('11').store.put('encoded', gzip, { headers: { 'content-encoding': 'gzip' } })
    const typeOf = async (name: string) =>
      (await send(gateway.gatewayPort, 'GET', `/get/1/${name}`)).headers['content-type']
    expect(await typeOf('plain')).toBe('application/gzip')
    expect(await typeOf('encoded')).toBe('application/octet-stream')
  })
})

describe('the cache lifetime of a photo', () => {
  const told = async (port: number, target: string) =>
    (await send(port, 'GET', target)).headers['cache-control']

  it('comes from the first of: signature, gateway configuration, stored header, versioned URL, shard', async () => {
    const proxy = { headers: { 'Cache-Control': 'max-age=7' } }
    const gateway = await smallGateway({ nodesPerShard: [1, 1], acls: { 2: [aclLine('mary')] }, proxy })
    await withPhoto(gateway, { headers: { 'cache-control': own } })
    await withPhoto(gateway, {}, 'plain')
    await setMaxAge(gateway.tree, { id: '1', maxAgeSeconds: 3_600 })
    await until(
      () => gateway.coordinator.snapshot.shards.get('1')?.maxAgeSeconds === 3_600,
      'the time is seen',
    )
    const { port, gatewayPort } = gateway
    expect(await told(gatewayPort, linkOf({ user: 'mary', method: 'GET', path: '/get/2/a' }))).toBe(
      'private, no-store',
    )
    expect(await told(gatewayPort, '/get/1/a')).toBe('max-age=7')
    expect(await told(port, '/1:a')).toBe(own)
    expect(await told(port, '/1:a?v=018bcfe568000001')).toBe(own)
    expect(await told(port, '/1:plain?v=018bcfe568000001')).toBe('max-age=31536000, immutable')
    expect(await told(port, '/1:plain')).toBe('max-age=3600')
  })

  it.each([{}, { headers: { 'Cache-Control': 'public, max-age=999999' } }])(
    'never exceeds its expiry, with the configuration %j',
    async (proxy) => {
      const gateway = await smallGateway({ nodesPerShard: [1], proxy })
      const expiresAtMs = Math.ceil(Date.now() / 1000) * 1000 + hourMs / 2
      await withPhoto(gateway, { expiresAtMs, headers: { 'cache-control': 'max-age=999999' } })
      for (const [port, target] of doors(gateway)) {
        for (const headers of [{}, { Range: 'bytes=1-2' }, { Range: 'bytes=1-2,4-5' }]) {
          const response = await send(port, 'GET', target, { headers })
          expect(response.headers['x-backpack-expires-at']).toBe(new Date(expiresAtMs).toUTCString())
          const seconds = Number(/max-age=(\d+)/.exec(response.headers['cache-control'] ?? '')?.[1])
          expect(seconds).toBeGreaterThan(0)
          expect(seconds * 1000).toBeLessThanOrEqual(hourMs / 2 + 1_000)
          expect(response.headers['x-accel-expires']).toBe('300')
        }
      }
    },
  )
})

it('a photo that has ended is gone', async () => {
  const gateway = await smallGateway()
  await withPhoto(gateway, { expiresAtMs: Date.now() + hourMs })
  const responses = () => Promise.all(doors(gateway).map(([port, target]) => send(port, 'GET', target)))
  const statuses = async () => (await responses()).map(({ status }) => status)
  expect(await statuses()).toEqual([200, 200])
  advanceClock(2 * hourMs)
  expect(await statuses()).toEqual([410, 404])
  expect((await responses())[0]?.headers['cache-control']).toBe('max-age=300')
  expect(await gateway.coordinator.head('1', 'a')).toBeUndefined()
  const again = await send(gateway.port, 'PUT', '/a', { body: 'new', headers: { 'X-Backpack-Shard': '1' } })
  expect(again.status).toBe(200)
  expect((await send(gateway.port, 'GET', '/1:a')).body.toString()).toBe('new')
})
