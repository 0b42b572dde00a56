// The metadata of an upload reaches every node: the stored headers of the photo, and its expiry.
import { type BufferedResponse, jsonOf, send } from '@backpack/test-cluster/http-request'
import type { SmallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, it } from 'vitest'
import { GatewayClient } from '../../../src/client.js'
import { smallGateway, type SmallGateway } from '../../api/gateway/small-gateway.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const said = {
  'cache-control': 'public, max-age=60',
  'content-disposition': 'attachment; filename="cat \u00c3\u00a0.jpg"',
  'content-encoding': 'gzip',
  'content-language': 'de, en',
  expires: 'Sun, 06 Nov 2044 08:49:37 GMT',
  'x-amz-meta-by': 'me',
}
const hourMs = 3_600_000

/** What each node of a shard has of a photo. */
async function keptBy({ nodes }: SmallCluster, name: string, shard = '1') {
  const ofShard = [...nodes.values()].filter(({ id }) => id.startsWith(shard))
  const infos = await Promise.all(ofShard.map(({ store }) => store.head(name)))
  return infos.map((info) => info && { headers: info.headers, expiresAtMs: info.expiresAtMs })
}

const twoCopies = { nodesPerShard: [2], options: { copies: 2 } }

const emptyGateway = sharedFixture(() => smallGateway(twoCopies))

const doors: readonly [
  string,
  (gateway: SmallGateway, headers: Record<string, string>) => Promise<BufferedResponse>,
][] = [
  ['the plain API', ({ port }, headers) => send(port, 'PUT', '/a', { body: 'x', headers })],
  [
    'the gateway',
    ({ gatewayPort }, headers) => send(gatewayPort, 'PUT', '/upload/1/a', { body: 'x', headers }),
  ],
  [
    'the gateway, which chooses the bucket',
    ({ gatewayPort }, headers) => send(gatewayPort, 'POST', '/nobucket_upload/a', { body: 'x', headers }),
  ],
]

it.each(doors)('every node gets the headers and the same expiry through %s', async (_, put) => {
  const gateway = await smallGateway(twoCopies)
  const beforeMs = Date.now()
  const { status } = await put(gateway, { ...said, 'X-Backpack-Expire-After': '1h' })
  expect(status).toBe(200)
  const [first, second] = await keptBy(gateway, 'a')
  expect(first?.headers).toEqual(said)
  expect(second).toEqual(first)
  const { expiresAtMs = 0 } = first ?? {}
  expect(expiresAtMs).toBeGreaterThanOrEqual(beforeMs + hourMs)
  expect(expiresAtMs).toBeLessThanOrEqual(Date.now() + hourMs + 1_000)
})

it.each(doors)('metadata that cannot be stored gives 400 and stores nothing through %s', async (_, put) => {
  const gateway = await emptyGateway()
  const at = new Date(Date.now() + hourMs).toUTCString()
  for (const headers of [
    { 'X-Backpack-Expire-After': '1 hour' },
    { 'X-Backpack-Expires-At': 'tomorrow' },
    { 'X-Backpack-Expires-At': new Date(Date.now() - hourMs).toUTCString() },
    { 'X-Backpack-Expire-After': '1h', 'X-Backpack-Expires-At': at },
    { 'X-Amz-Meta-A': 'x'.repeat(9_000) },
  ] as Record<string, string>[]) {
    expect([headers, (await put(gateway, headers)).status]).toEqual([headers, 400])
  }
  expect(await keptBy(gateway, 'a')).toEqual([undefined, undefined])
})

it('a program sets the same headers by options', async () => {
  const { coordinator, ...cluster } = await smallGateway(twoCopies)
  const expiresAtMs = Date.now() + hourMs
  await coordinator.put('a', Buffer.from('x'), { headers: said, expiresAtMs })
  const kept = { headers: said, expiresAtMs: Math.ceil(expiresAtMs / 1000) * 1000 }
  expect(await keptBy({ coordinator, ...cluster }, 'a')).toEqual([kept, kept])
  expect(await coordinator.head('1', 'a')).toMatchObject(kept)
  const found = await coordinator.get('1', 'a')
  found?.body.destroy()
  expect(found?.blob).toMatchObject(kept)
  for (const options of [{ headers: { Host: 'x' } }, { expiresAtMs: 1 }, { expiresAtMs: Number.NaN }]) {
    const put = coordinator.put('b', Buffer.from('x'), options)
    await expect(put).rejects.toMatchObject({ code: 'HEADERS_INVALID' })
  }
  expect(await coordinator.head('1', 'b')).toBeUndefined()
})

it('so does a program that uses the client of the gateway, and a lookup shows it', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  await using client = new GatewayClient({ url: gateway.gatewayUrl })
  const expiresAtMs = Math.ceil(Date.now() / 1000) * 1000 + hourMs
  await client.upload('a', Buffer.from('x'), { headers: said, expiresAtMs })
  expect(await keptBy(gateway, 'a')).toEqual([{ headers: said, expiresAtMs }])
  await expect(client.upload('b', Buffer.from('x'), { headers: { Host: 'x' } })).rejects.toMatchObject({
    code: 'HEADERS_INVALID',
  })
  const lookup = jsonOf<{ info: object[] }>(await send(gateway.gatewayPort, 'GET', '/lookup/1/a'))
  expect(lookup.info).toMatchObject([{ headers: said, expires: new Date(expiresAtMs).toISOString() }])
})

it('of a form, only the headers of the file are stored', async () => {
  const gateway = await smallGateway({ nodesPerShard: [1] })
  const form = new FormData()
  form.set('photo', new File(['meow'], 'cat.jpg', { type: 'image/jpeg' }))
  // A browser sends max-age=0 with every form.
  const headers = { 'Cache-Control': 'max-age=0', 'X-Amz-Meta-By': 'me', 'X-Backpack-Expire-After': '1h' }
  const response = await fetch(`${gateway.gatewayUrl}/upload/1/a`, { method: 'POST', body: form, headers })
  expect(response.status).toBe(200)
  expect(await keptBy(gateway, 'a')).toEqual([
    { headers: { 'x-amz-meta-by': 'me' }, expiresAtMs: expect.any(Number) as number },
  ])
})

it('an empty photo is stored by programs and the gateway, not by the plain API', async () => {
  const gateway = await smallGateway(twoCopies)
  const { coordinator, gatewayPort, port } = gateway
  await coordinator.put('library', new Uint8Array())
  await coordinator.put('stream', (async function* () {})())
  expect((await send(gatewayPort, 'PUT', '/upload/1/gateway', { body: '' })).status).toBe(200)
  const form = new FormData()
  form.set('photo', new File([], 'empty.txt'))
  expect((await fetch(`${gateway.gatewayUrl}/upload/1/form`, { method: 'POST', body: form })).status).toBe(
    200,
  )
  for (const name of ['library', 'stream', 'gateway', 'form']) {
    for (const node of gateway.nodes.values())
      expect([name, await node.read(name)]).toEqual([name, Buffer.alloc(0)])
    for (const [door, target] of [
      [port, `/1:${name}`],
      [gatewayPort, `/get/1/${name}`],
    ] as const) {
      const response = await send(door, 'GET', target)
      expect([response.status, response.headers['content-length'], response.body.length]).toEqual([
        200,
        '0',
        0,
      ])
    }
  }
  expect((await send(port, 'PUT', '/plain', { body: '' })).status).toBe(411)
})
