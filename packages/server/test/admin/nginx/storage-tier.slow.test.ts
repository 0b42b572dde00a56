// The edge directly in front of real stores: which requests it accepts, and which name it requests.
// @module-tag nginx
import { aclFlags } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { expect, test } from 'vitest'
import { shardOf, snapshotOf } from './snapshots.js'
import { startTier } from './start-tier.js'
import { requestBlob, putOn } from './blob-requests.js'
import { startResponding } from './misbehaving-server.js'

/** As a client writes them into the target. */
const oddNames = [
  'plain.jpg',
  'a/b/c.jpg',
  'photo.jpg?size=big',
  'photo.jpg?',
  '?',
  '?w=100',
  'two?questions?here',
  'a%2Fb.jpg',
  'a//b.jpg',
  '/leading.jpg',
  '//',
  'x/../y.jpg',
  'x/./y.jpg',
  '..',
  '../up.jpg',
  '%2E%2E/up.jpg',
  'x:y.jpg',
  ':',
  '::a:',
  '2:a',
  'a%20space.jpg',
  'a+plus.jpg',
  '100%25.jpg',
  '%2525.jpg',
  encodeURIComponent('кот 😀.jpg'),
  encodeURIComponent('ü'.repeat(512)),
  'a'.repeat(1000),
  `q?${'b'.repeat(998)}`,
  'quo"te\'s\\back',
  'a;b{c}d$e$uri$backpack_name',
  'statsx',
  'stats%3Fx',
  'x?stats',
  '-',
  '-x/y',
  '~tilde*star(paren)!',
  'http://other/x',
]

test('a shard is served only if its access list lets strangers read', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a.jpg', Buffer.from('photo'))
  const listing = (user: string, flags: number) => ({
    users: new Map([[user, { user, token: new Secret('token'), flags }]]),
  })
  const lists = [
    'open',
    listing('*', aclFlags.unsigned),
    listing('mary', aclFlags.write),
    listing('*', 0),
    'closed',
  ] as const
  const shards = new Map(lists.map((access, at) => [`${at}`, { ...shardOf(`${at}`, [node]), access }]))
  const edge = await startTier({}, { shards })
  const statusOf = async (id: string) => (await requestBlob(edge.port, `/${id}:a.jpg`)).status
  expect(await Promise.all([...shards.keys()].map(statusOf))).toEqual([200, 200, 403, 403, 403])
})

test('unusual names pass through the edge byte for byte', async () => {
  const node = await StoreNode.start()
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  for (const name of oddNames) {
    await putOn(node, `/${name}`, Buffer.from(`of ${name}`))
    const { status, body } = await requestBlob(edge.port, `/1:${name}`)
    expect({ name, status, body: body.toString() }).toEqual({ name, status: 200, body: `of ${name}` })
  }
})

test('photos are cached for as long as their shard specifies', async () => {
  const nodes = await Promise.all(['1', 'A', 'a'].map(() => StoreNode.start()))
  const shards = nodes.map((node, index) => shardOf(['1', 'A', 'a'][index] ?? '', [node]))
  const times: Readonly<Record<string, number>> = { 1: 3_600, A: 0 }
  const timed = shards.map((shard) => [shard.id, { ...shard, maxAgeSeconds: times[shard.id] }] as const)
  const edge = await startTier({}, { shards: new Map(timed) })
  const told = async (target: string) => (await requestBlob(edge.port, target)).headers['cache-control']
  for (const node of nodes) await putOn(node, '/x', Buffer.from('x'))
  expect(await told('/1:x')).toBe('max-age=3600')
  expect(await told('/A:x')).toBe('max-age=0')
  expect(await told('/a:x')).toBe('max-age=300')
  expect(await told('/1:none')).toBe('max-age=5')
})

test('nginx responds with 400 to a name that leads above the root, whatever the configuration', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a/../../b', Buffer.from('reachable through the coordinator only'))
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  expect((await requestBlob(edge.port, '/1:a/../../b')).status).toBe(400)
})

test('HEAD gets the same response as GET, without a body', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('12345'))
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  const response = await requestBlob(edge.port, '/1:a', { method: 'HEAD' })
  expect(response).toMatchObject({ status: 200, headers: { 'content-length': '5' }, body: Buffer.alloc(0) })
})

test('methods other than GET and HEAD are refused with 403', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  for (const method of ['PUT', 'POST', 'DELETE', 'OPTIONS', 'PATCH', 'PROPFIND']) {
    const responses = [
      await requestBlob(edge.port, '/1:a', { method }),
      await requestBlob(edge.port, '/1:b', { method, body: Buffer.alloc(1000) }),
      await requestBlob(edge.port, '/unknown:b', { method }),
    ]
    expect(
      responses.map(({ status }) => status),
      method,
    ).toEqual([403, 403, 403])
    expect((await requestBlob(node.port, '/a')).status, method).toBe(200)
    expect((await requestBlob(node.port, '/b')).status, method).toBe(404)
  }
})

test('a target that names no shard gets 404', async () => {
  const targets = [
    '/',
    '/a',
    '/1',
    '/1:',
    '/2:a',
    '/01:a',
    '/1%3Aa',
    '/%31:a',
    '//1:a',
    '/x/1:a',
    '/:a',
    '/1%20:a',
    '/?1:a',
    '/-:a',
    '/backpack-shard-1:a',
    '/default:a',
  ]
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [node], 7: [] }))
  for (const target of targets) expect((await requestBlob(edge.port, target)).status, target).toBe(404)
})

test("a store's own pages are not exposed", async () => {
  const names = [
    'stats',
    'stats?x=1',
    '%73tats',
    's%74at%73?x',
    '-/live',
    '-/metrics',
    '-/stats?x',
    '%2D/metrics',
    '%2d%2Fmetrics',
    '-%2Flive',
  ]
  const node = await StoreNode.start()
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  for (const name of names) {
    const response = await requestBlob(edge.port, `/1:${name}`)
    expect(response.status, name).toBe(404)
    expect(response.body.toString(), name).toContain('nginx')
  }
})

test('ids of every kind lead to their own shard', async () => {
  const ids = ['1', '10', 'a', 'A', 'aB', 'Ab', '-', '_', '-x_', 'default', 'hostnames', 'include', '0', '00']
  const node = await StoreNode.start()
  const others = await StoreNode.start()
  const edge = await startTier({}, snapshotOf(Object.fromEntries(ids.map((id) => [id, [node]]))))
  for (const id of ids) {
    await putOn(node, `/${id}`, Buffer.from(id))
    const { status, body } = await requestBlob(edge.port, `/${id}:${id}`)
    expect({ id, status, body: body.toString() }).toEqual({ id, status: 200, body: id })
  }
  await putOn(others, '/x', Buffer.from('of A'))
  const split = await startTier({}, snapshotOf({ a: [node], A: [others] }))
  expect((await requestBlob(split.port, '/a:x')).status).toBe(404)
  expect((await requestBlob(split.port, '/A:x')).body.toString()).toBe('of A')
})

test('a shard without nodes gets 503, the others are served', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const shards = new Map([
    ['1', shardOf('1', [node])],
    ['2', shardOf('2', [])],
  ])
  const edge = await startTier({}, { shards })
  expect((await requestBlob(edge.port, '/2:a')).status).toBe(503)
  expect((await requestBlob(edge.port, '/1:a')).status).toBe(200)
})

test('a target with scheme and host requests the same photo (RFC 9112, 3.2.2)', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a//b?c', Buffer.from('here'))
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  expect((await requestBlob(edge.port, 'http://photos.example.com/1:a//b?c')).body.toString()).toBe('here')
  expect((await requestBlob(edge.port, 'http://photos.example.com')).status).toBe(404)
})

test('ranges and conditions reach the store', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('0123456789'))
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  const part = await requestBlob(edge.port, '/1:a', { headers: { Range: 'bytes=2-4' } })
  expect([part.status, part.body.toString()]).toEqual([206, '234'])
  const etag = String(part.headers['etag'])
  expect((await requestBlob(edge.port, '/1:a', { headers: { 'If-None-Match': etag } })).status).toBe(304)
})

test('other headers and a body are not forwarded', async () => {
  const node = await startResponding(200)
  const edge = await startTier({}, snapshotOf({ 1: [node] }))
  const response = await requestBlob(edge.port, '/1:a', {
    headers: { 'Content-Length': '5', Cookie: 'a=b', 'X-Backpack-Version': 'nonsense', Range: 'bytes=0-1' },
    body: Buffer.from('12345'),
  })
  expect(response.status).toBe(200)
  expect(node.headers).toEqual([{ host: 'backpack-shard-1', range: 'bytes=0-1' }])
})

test('with a server name, requests for other hosts are refused with 421', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const serverNames = ['photos.example.com', '*.img.example.com']
  const edge = await startTier({ serverNames }, snapshotOf({ 1: [node] }))
  const statusFor = async (host: string) =>
    (await requestBlob(edge.port, '/1:a', { headers: { Host: host } })).status
  expect(await statusFor('photos.example.com')).toBe(200)
  expect(await statusFor('a.img.example.com')).toBe(200)
  expect(await statusFor('example.com')).toBe(421)
})

test('every tier may have the same server name', async () => {
  const node = await StoreNode.start()
  await putOn(node, '/a', Buffer.from('here'))
  const serverNames = ['photos.example.com']
  const storage = await startTier({ serverNames }, snapshotOf({ 1: [node] }))
  const resizer = await startTier({ tier: 'resizer', serverNames, storage: [storage.address] })
  const cache = await startTier({ tier: 'cache', serverNames, resizers: [resizer.address] })
  const frontend = await startTier({ tier: 'frontend', serverNames, caches: [cache.address] })
  const response = await requestBlob(frontend.port, '/1:a', { headers: { Host: 'photos.example.com' } })
  expect([response.status, response.body.toString()]).toEqual([200, 'here'])
})
