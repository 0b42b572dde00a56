// What a listing requests of the nodes, and that it is right when they disagree. The test writes to the stores directly.
import { batchHeadTarget } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { once } from 'node:events'
import { createServer, type IncomingMessage, request as httpRequest, type ServerResponse } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { expect, test, vi } from 'vitest'
import { bucketCluster, listAll } from '../bucket-cluster.js'

const photo = Buffer.from('photo')
const stored = (name: string) => `-/b/photos/${name}`

/** A store behind a proxy that counts the pages and lookups that it passes on. */
async function watchedNode(id: string) {
  const { store, port } = await StoreNode.start({ id })
  const node = {
    store,
    pages: 0,
    lookups: 0,
    /** Runs once, before the next request for a page is passed on. */
    beforePage: undefined as (() => Promise<void>) | undefined,
  }
  const passOn = async (request: IncomingMessage, response: ServerResponse) => {
    const { method, headers, url: path = '' } = request
    const isListing = path.startsWith('/-/names?prefix=-%2Fb%2F')
    if (path === batchHeadTarget) node.lookups++
    if (isListing) {
      const { beforePage } = node
      node.beforePage = undefined
      await beforePage?.()
    }
    const upstream = request.pipe(httpRequest({ host: '127.0.0.1', port, method, headers, path }))
    upstream.on('error', () => response.destroy())
    const [reply] = (await once(upstream, 'response')) as [IncomingMessage]
    const body = await buffer(reply)
    if (isListing && body.includes('"names"')) node.pages++
    response.writeHead(reply.statusCode ?? 502, reply.headers).end(body)
  }
  const proxy = createServer(
    (request, response) => void passOn(request, response).catch(() => response.destroy()),
  )
  return Object.assign(node, { url: `http://127.0.0.1:${await listenOnFreePort(proxy)}` })
}

test('one page of each shard is enough, until replicas differ, a photo moves or a shard has a newer delete', async () => {
  const nodes = await Promise.all([watchedNode('11'), watchedNode('12'), watchedNode('21')])
  const [first, replica, other] = nodes
  const otherNodes = { 11: first.url, 12: replica.url, 21: other.url }
  const { photos } = await bucketCluster({ nodesPerShard: [2, 1], otherNodes })
  let version = BigInt(Date.now() - 60_000) << 16n
  const put = async (name: string, ...targets: (typeof first)[]) => {
    version++
    for (const { store } of targets) await store.put(stored(name), photo, { version })
  }
  const list = async (limit?: number) => {
    for (const node of nodes) Object.assign(node, { pages: 0, lookups: 0 })
    return (await listAll(photos, { limit })).names.join(' ')
  }
  const untilCheap = (names: string) =>
    until(async () => {
      expect(await list()).toBe(names)
      return nodes.map(({ pages, lookups }) => `${pages} ${lookups}`).join() === '1 0,0 0,1 0'
    }, 'a listing takes one page of each shard, and no lookup')

  await put('a', first, replica)
  await put('b', other)
  await put('moves', first, replica)
  await untilCheap('a b moves')

  await put('c', replica)
  expect(await list()).toBe('a b c moves')
  await first.store.put(stored('c'), photo, { version })
  await untilCheap('a b c moves')

  first.beforePage = async () => {
    await until(() => other.pages === 1, 'the new shard has sent its page')
    version++
    await put('moves', other)
    for (const { store } of [first, replica]) await store.delete(stored('moves'), { version: version - 1n })
  }
  expect(await list()).toBe('a b c moves')
  await untilCheap('a b c moves')

  // The old copy is not deleted yet, so a read under a lease can still return it. The lookup waits for that to end.
  await put('b', first, replica)
  expect(await list()).toBe('a b c moves')
  expect(other.lookups).toBeGreaterThan(0)
  await put('b', other)
  for (const { store } of [first, replica]) await store.delete(stored('b'), { version: version - 1n })

  await other.store.delete(stored('a'), { version: ++version })
  await other.store.put(stored('c'), photo, { version: ++version, expiresAtMs: Date.now() + 1_000 })
  await until(async () => (await other.store.list({ prefix: stored('c') })).length === 0, 'it has expired')
  expect(await list()).toBe('b moves')

  // More deleted names than a short page reports.
  const gone = Array.from({ length: 300 }, (_, number) => stored(`0${number}`))
  await Promise.all(gone.map((name) => other.store.delete(name, { version })))
  expect(await list(1)).toBe('b moves')

  const [listed] = (await photos.list()).photos
  expect(await photos.head('b')).toMatchObject({ ...listed })
})

/** Both nodes have `a`, and know their sums. */
async function shardInSync() {
  const nodes = await Promise.all([watchedNode('11'), watchedNode('12')])
  const [first, replica] = nodes
  const { photos } = await bucketCluster({
    nodesPerShard: [2],
    otherNodes: { 11: first.url, 12: replica.url },
  })
  await photos.put('a', photo)
  await until(async () => {
    replica.pages = 0
    await photos.list()
    return replica.pages === 0
  }, 'the replica sends no page')
  return { first, replica, photos }
}

test('a listing shows a write in flight that a read under a lease may have returned', async () => {
  const { first, replica, photos } = await shardInSync()
  for (let round = 0; round < 5; round++) {
    for (let count = 0; count < 10; count++) await Promise.all([photos.list(), photos.head('a')])
    const [name, version] = [`new-${round}`, BigInt(Date.now()) << 16n]
    await replica.store.put(stored(name), photo, { version })
    expect((await listAll(photos)).names).toContain(name)
    await first.store.put(stored(name), photo, { version })
  }
})

test('a sum does not vouch for a write that arrives while the page is read', async () => {
  const { first, replica, photos } = await shardInSync()
  const { names } = first.store
  const readPage = names.page.bind(names)
  const spy = vi.spyOn(names, 'page').mockImplementation(async (query, format) => {
    if (query.prefix === stored('')) {
      spy.mockRestore()
      await first.store.put(stored('b'), photo)
    }
    return readPage(query, format)
  })
  replica.lookups = 0
  expect((await listAll(photos)).names).toEqual(['a', 'b'])
  // Only the lookup waits until reads under a lease find the name too.
  expect(replica.lookups).toBeGreaterThan(0)
})
