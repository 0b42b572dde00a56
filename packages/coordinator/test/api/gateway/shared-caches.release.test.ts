// What a coordinator's responses tell shared caches: only public content may be cached for others.
import { send } from '@backpack/test-cluster/http-request'
import { setMaxAge } from '@backpack/cluster-model'
import { headerOf, requestOnce } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { describe, expect, it } from 'vitest'
import { withBlob } from './blob-reads.js'
import {
  aclLine,
  authorizationOf,
  inSeconds,
  linkOf,
  type SmallGateway,
  smallGateway,
  tokenOf,
} from './small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const key = 'cat.jpg'
const path = `/get/1/${key}`
const mary = { user: 'mary', method: 'GET', path }
const personal = 'private, no-store'
const configured = { headers: { 'Cache-Control': 'public, max-age=600' } }

/** Only mary may read shard 1. */
async function guarded(proxy = {}): Promise<SmallGateway> {
  const gateway = await smallGateway({ nodesPerShard: [1], acls: { 1: [aclLine('mary')] }, proxy })
  await withBlob(gateway, { key })
  return gateway
}

/** Everybody may read shard 1, and mary may write to it. */
async function open(proxy = {}): Promise<SmallGateway> {
  const acls = { 1: [aclLine('*', 'unsigned'), aclLine('mary', 'write')] }
  const gateway = await smallGateway({ nodesPerShard: [1], acls, proxy })
  await withBlob(gateway, { key })
  return gateway
}

async function told(port: number, target: string, headers: Record<string, string> = {}, method = 'GET') {
  const response = await send(port, method, target, { headers })
  return [response.status, response.headers['cache-control']]
}

describe.each([{ proxy: {} }, { proxy: configured }])('a gateway with $proxy', ({ proxy }) => {
  const guardedGateway = sharedFixture(() => guarded(proxy))

  it('forbids caching of content that requires a signature', async () => {
    const gateway = await guardedGateway()
    const link = linkOf(mary)
    const request = (target: string, headers?: Record<string, string>, method?: string) =>
      told(gateway.gatewayPort, target, headers, method)
    expect(await request(link)).toEqual([200, personal])
    expect(await request(link, {}, 'HEAD')).toEqual([200, personal])
    expect(await request(link, { Range: 'bytes=0-9' })).toEqual([206, personal])
    expect(await request(link, { Range: 'bytes=0-9,20-29' })).toEqual([206, personal])
    expect(await request(link, { Range: 'bytes=5000-' })).toEqual([416, personal])
    const etag = String((await send(gateway.gatewayPort, 'GET', link)).headers['etag'])
    expect(await request(link, { 'If-None-Match': etag })).toEqual([304, personal])
    expect(await request(path, { Authorization: authorizationOf(mary) })).toEqual([200, personal])
    expect(await request(linkOf({ ...mary, path: '/get/1/none' }))).toEqual([404, personal])
    expect(await request(linkOf({ ...mary, path: `/lookup/1/${key}` }))).toEqual([200, personal])
  })

  it('also forbids it for a link that is spelled differently', async () => {
    const { gatewayPort } = await guardedGateway()
    const link = linkOf(mary)
    for (const other of [
      link.replace('signature', '%73ignature'),
      link.replace('user=', 'us%65r='),
      `${link}&signature=0&user=nobody`,
      link.replace('?', '?&&'),
      link.replace('/get/1/cat', '/get/%31/%63at'),
    ]) {
      expect([other, ...(await told(gatewayPort, other))]).toEqual([other, 200, personal])
    }
    expect(await told(gatewayPort, link.replace('signature', 'Signature'))).toEqual([403, personal])
  })

  it('forbids caching of an error response, which others would get too', async () => {
    const { gatewayPort } = await guardedGateway()
    expect(await told(gatewayPort, path)).toEqual([403, personal])
    expect(await told(gatewayPort, linkOf({ ...mary, expires: inSeconds(-9) }))).toEqual([403, personal])
    const opened = await open(proxy)
    const port = opened.gatewayPort
    expect(await told(port, path, { Authorization: 'Test nobody:00' })).toEqual([403, personal])
    expect(await told(port, path, { Range: 'bytes=5000-' })).toEqual([416, personal])
    expect(await told(port, path, { 'If-Match': '"other"' })).toEqual([412, personal])
    await opened.node('11').stop()
    expect(await told(port, path)).toEqual([503, personal])
  })

  it('allows caching of open photos, as configured', async () => {
    const { gatewayPort } = await open(proxy)
    const control = proxy === configured ? configured.headers['Cache-Control'] : 'max-age=300'
    expect(await told(gatewayPort, path)).toEqual([200, control])
    expect(await told(gatewayPort, path, {}, 'HEAD')).toEqual([200, control])
    expect(await told(gatewayPort, path, { Range: 'bytes=0-9' })).toEqual([206, control])
    expect(await told(gatewayPort, path, { Authorization: 'Basic bWFyeTptYXJ5' })).toEqual([200, control])
    expect(await told(gatewayPort, path, { Range: 'bytes=0-9,20-29' })).toEqual([206, control])
    const missing = proxy === configured ? control : 'max-age=5'
    expect(await told(gatewayPort, '/get/1/none')).toEqual([404, missing])
  })
})

it('a redirect is not cacheable, because its link expires soon', async () => {
  const redirects = { 'redirect-port': 'node', 'redirect-token': 'a redirect token of many letters' }
  const { gatewayPort } = await guarded({ ...configured, ...redirects })
  const link = linkOf({ ...mary, path: `/redirect/1/${key}` })
  expect(await told(gatewayPort, link)).toEqual([302, 'no-store'])
  expect(await told(gatewayPort, link, {}, 'HEAD')).toEqual([302, 'no-store'])
  const opened = await open({ ...configured, ...redirects })
  expect(await told(opened.gatewayPort, `/redirect/1/${key}`)).toEqual([302, 'no-store'])
})

it('a gateway rejects a malformed request without the configured Cache-Control', async () => {
  const { gatewayPort } = await open(configured)
  const headers = Object.fromEntries(Array.from({ length: 2_100 }, (_, index) => [`X-${index}`, '1']))
  expect(await told(gatewayPort, path, headers)).toEqual([431, 'no-store'])
  const response = await requestOnce(gatewayPort, `GET ${path} HTTP/1.1\r\nHost: x\r\nno header\r\n\r\n`)
  expect([response.status, headerOf(response, 'Cache-Control')]).toEqual([400, 'no-store'])
})

it('the plain API has the same cache rules for its shards', async () => {
  const { port, setAcl } = await guarded()
  const plain = { user: 'mary', method: 'GET', path: `/1:${key}` }
  const signed = { Authorization: authorizationOf(plain) }
  expect(await told(port, plain.path, signed)).toEqual([200, personal])
  expect(await told(port, plain.path, signed, 'HEAD')).toEqual([200, personal])
  expect(await told(port, plain.path, { ...signed, Range: 'bytes=0-9' })).toEqual([206, personal])
  const none = { ...plain, path: '/1:none' }
  expect(await told(port, none.path, { Authorization: authorizationOf(none) })).toEqual([404, personal])
  expect(await told(port, plain.path)).toEqual([403, personal])
  await setAcl('1', [{ user: '*', token: tokenOf('*'), flags: 1 }])
  expect(await told(port, plain.path)).toEqual([200, 'max-age=300'])
})

describe('an open photo', () => {
  const sharedGateway = sharedFixture(() => smallGateway({ nodesPerShard: [1] }))

  /** Where it is read, and its address there. An unusual header makes a store bypass its fast path. */
  const doors = ({ node, port, gatewayPort }: SmallGateway) =>
    [
      [node('11').port, `/${key}`, {}],
      [node('11').port, `/${key}`, { 'X-Odd': '1' }],
      [port, `/1:${key}`, {}],
      [gatewayPort, path, {}],
    ] as const

  it('is cached for a limited time, and so is a 404', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1] })
    await withBlob(gateway, { key })
    for (const [port, target, odd] of doors(gateway)) {
      const request = (more: Record<string, string> = {}, method = 'GET') =>
        told(port, target, { ...odd, ...more }, method)
      expect(await request()).toEqual([200, 'max-age=300'])
      expect(await request({}, 'HEAD')).toEqual([200, 'max-age=300'])
      expect(await request({ Range: 'bytes=0-9' })).toEqual([206, 'max-age=300'])
      expect(await request({ 'If-None-Match': '*' })).toEqual([304, 'max-age=300'])
      expect(await told(port, `${target}-none`, odd)).toEqual([404, 'max-age=5'])
    }
    expect((await send(gateway.port, 'DELETE', `/1:${key}`)).status).toBe(204)
    const [store, coordinator, proxy] = [gateway.node('11').port, gateway.port, gateway.gatewayPort]
    expect(await told(store, `/${key}`)).toEqual([410, 'max-age=300'])
    expect(await told(coordinator, `/1:${key}`)).toEqual([410, 'max-age=300'])
    expect(await told(proxy, path)).toEqual([404, 'max-age=5'])
  })

  it('is cached as long as its own Expires says', async () => {
    const gateway = await sharedGateway()
    const expires = 'Sun, 06 Nov 2044 08:49:37 GMT'
    await send(gateway.port, 'PUT', `/${key}`, { body: 'x', headers: { Expires: expires } })
    for (const [port, target, odd] of doors(gateway)) {
      for (const headers of [odd, { ...odd, Range: 'bytes=0-0' }, { ...odd, 'If-None-Match': '*' }]) {
        const response = await send(port, 'GET', target, { headers })
        expect([response.headers['cache-control'], response.headers['expires']]).toEqual([undefined, expires])
      }
    }
  })

  it('is cached as long as its shard says, but never if it requires a signature', async () => {
    const gateway = await smallGateway({ nodesPerShard: [1], acls: { 1: [aclLine('*', 'unsigned')] } })
    const { port, gatewayPort, tree, coordinator } = gateway
    await withBlob(gateway, { key })
    const keepFor = async (maxAgeSeconds: number | undefined) => {
      await setMaxAge(tree, { id: '1', maxAgeSeconds })
      await until(
        () => coordinator.snapshot.shards.get('1')?.maxAgeSeconds === maxAgeSeconds,
        'the time is seen',
      )
    }
    await keepFor(3_600)
    expect(await told(port, `/1:${key}`)).toEqual([200, 'max-age=3600'])
    expect(await told(gatewayPort, path)).toEqual([200, 'max-age=3600'])
    expect(await told(gatewayPort, path, { Range: 'bytes=0-1,4-5' })).toEqual([206, 'max-age=3600'])
    await keepFor(undefined)
    expect(await told(port, `/1:${key}`)).toEqual([200, 'max-age=300'])
    await keepFor(0)
    expect(await told(gatewayPort, path)).toEqual([200, 'max-age=0'])
    await gateway.setAcl('1', [aclLine('mary')])
    expect(await told(gatewayPort, linkOf(mary))).toEqual([200, personal])
  })

  it('is cached for long under a URL with its version, and for a limited time under another', async () => {
    const gateway = await sharedGateway()
    const { port, gatewayPort } = gateway
    const put = await send(port, 'PUT', '/a', { body: 'x' })
    const version = String(put.headers['x-backpack-version'])
    for (const [door, target] of [
      [port, '/1:a'],
      [gatewayPort, '/get/1/a'],
    ] as const) {
      expect(await told(door, `${target}?v=${version}`)).toEqual([200, 'max-age=31536000, immutable'])
      expect(await told(door, `${target}?v=${'0'.repeat(16)}`)).toEqual([200, 'max-age=300'])
      expect(await told(door, `${target}?fbclid=1&v=`)).toEqual([200, 'max-age=300'])
    }
  })

  it('is found with a query appended by others, but its full name takes precedence', async () => {
    const { port } = await smallGateway({ nodesPerShard: [2] })
    await send(port, 'PUT', '/a%3Fw=1', { body: 'with a query in its name' })
    await send(port, 'PUT', '/a', { body: 'plain' })
    const read = async (target: string) => (await send(port, 'GET', target)).body.toString()
    expect(await read('/1:a?w=1')).toBe('with a query in its name')
    expect(await read('/1:a?w=2')).toBe('plain')
    expect(await told(port, '/1:none?w=2')).toEqual([404, 'max-age=5'])
    expect(await told(port, '/1:?w=2')).toEqual([404, 'max-age=5'])
  })
})
