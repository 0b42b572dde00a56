// Photos copied from one store to another in batches, through nodes and proxies of all kinds.
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { Secret } from '@backpack/protocol'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { Agent, request as httpRequest } from 'node:http'
import { afterEach, expect, test } from 'vitest'
import type { HttpNodeClient } from '../../src/http-node-client.js'
import type { StoreNode as Node } from '../../src/node-client.js'
import { httpNode, socketNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

const version = '0196f0a1b2c30001'
const names = Array.from({ length: 100 }, (_, at) => `ü/${at}`)
const wanted = names.map((name) => ({ name, version }))

/** For the requests that proxies pass on. */
const agent = new Agent({ keepAlive: true })
afterEach(() => agent.destroy())

const bodyOf = (at: number) => Buffer.alloc(at * 900, `${at} `)

async function filledStore(daemon = {}): Promise<StoreNode> {
  const node = await StoreNode.start({ daemon })
  const put = (name: string, at: number) =>
    node.store.put(name, bodyOf(at), { version: BigInt(`0x${version}`) })
  await Promise.all(names.map(put))
  return node
}

/** Copies everything in as many requests as it takes. Returns how many that were. */
async function copyAll(client: HttpNodeClient, source: Node, target: Node): Promise<number> {
  let requests = 0
  for (let left = wanted; left.length > 0; requests++) {
    const photos = await client.batches.fetch(source, left)
    const stored = await client.batches.store(target, photos!)
    expect([...stored!].sort()).toEqual([...photos!.responded].sort())
    photos!.release()
    left = left.filter((_, place) => !stored!.includes(place))
  }
  return requests
}

async function expectAll(node: StoreNode): Promise<void> {
  for (const [at, name] of names.entries())
    expect((await node.read(name))?.equals(bodyOf(at)), name).toBe(true)
}

test.each([undefined, 'the secret of this cluster'])('with the secret %s', async (clusterSecret) => {
  const daemon = clusterSecret === undefined ? {} : { clusterSecret }
  const [source, target] = [await filledStore(daemon), await StoreNode.start({ daemon })]
  const client = openClient(clusterSecret === undefined ? {} : { clusterSecret: new Secret(clusterSecret) })
  const nodes = [source, target].map(({ id, url, store }) => ({ id, url, storeUuid: store.uuid }))
  await copyAll(client, nodes[0]!, nodes[1]!)
  await expectAll(target)
})

test('a batch of tombstones needs the secret and versions, and leaves known names alone', async () => {
  const clusterSecret = 'the secret of this cluster'
  const node = await StoreNode.start({ daemon: { clusterSecret } })
  await node.store.put('known', Buffer.from('x'), { version: 1n })
  const tombstones = [
    ...['known', 'new', '\u0001'].map((name) => ({ name, version })),
    { name: 'bare', version: undefined },
  ]
  expect(await openClient().batches.storeTombstones(node, tombstones)).toBeUndefined()
  const { batches } = openClient({ clusterSecret: new Secret(clusterSecret) })
  expect(await batches.storeTombstones(node, tombstones)).toEqual([1])
  expect(await node.store.openBlob('new')).toMatchObject({
    deleted: true,
    info: { version: BigInt(`0x${version}`) },
  })
  expect(String(await node.read('known'))).toBe('x')
})

test('a proxy may send a chunked response', async () => {
  const [source, target] = [await filledStore(), await StoreNode.start()]
  const proxy = await httpNode((incoming, response) => {
    const { method, url: path, headers } = incoming
    const onward = httpRequest(source.url, { method, path, headers, agent }, (reply) => {
      const { 'content-length': _, ...kept } = reply.headers
      response.writeHead(reply.statusCode ?? 500, kept)
      reply.pipe(response)
    })
    incoming.pipe(onward)
  })
  await copyAll(openClient(), proxy, target)
  await expectAll(target)
})

test('a connection that the node has closed is replaced', async () => {
  const [source, target] = [await filledStore(), await StoreNode.start()]
  const used = new WeakSet<object>()
  let closed = 0
  const proxy = await httpNode((incoming, response) => {
    if (used.has(incoming.socket)) {
      closed++
      incoming.socket.destroy()
      return
    }
    used.add(incoming.socket)
    const { method, url: path, headers } = incoming
    const onward = httpRequest(source.url, { method, path, headers, agent }, (reply) => {
      response.writeHead(reply.statusCode ?? 500, reply.headers)
      reply.pipe(response)
    })
    incoming.pipe(onward)
  })
  const requests = await copyAll(openClient(), proxy, target)
  expect(requests).toBeGreaterThan(1)
  expect(closed).toBe(requests - 1)
  await expectAll(target)
})

test('a silent node is unreachable, also in the middle of its response', async () => {
  const clock = new DeadlineClock()
  for (const said of ['', 'HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nPBAT']) {
    const node = await socketNode((socket) => socket.once('data', () => socket.write(said)))
    const fetched = openClient({ idleMs: deadlineMs }).batches.fetch(node, wanted)
    await until(() => [...node.sockets].some(({ bytesRead }) => bytesRead > 0), 'the node has the request')
    const message = expect.stringContaining(`sent no data for ${deadlineMs} ms`) as string
    await expect(clock.expire(fetched)).rejects.toMatchObject({ code: 'NODE_AWAY', message })
    await until(() => node.ended() === 1, 'the connection has ended')
    expect(node.connections()).toBe(1)
  }
})

test.each([
  ['damaged heads', 'HTTP/1.1 200 OK\r\nContent-Length: 16\r\n\r\nPBAT\u0001\0\0\0\0\0\0\0\0\0\0\0'],
  ['an empty body', 'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'],
  ['a refusal', 'HTTP/1.1 503 Busy\r\nContent-Length: 2\r\n\r\n{}'],
])('%s: the node is unreachable', async (_, said) => {
  const node = await socketNode((socket) => socket.on('data', () => socket.write(said)))
  await expect(openClient().batches.fetch(node, wanted)).rejects.toMatchObject({ code: 'NODE_AWAY' })
})

test('aborting closes the connection', async () => {
  const node = await socketNode((socket) => socket.resume())
  const abort = new AbortController()
  const fetched = openClient().batches.fetch(node, wanted, abort.signal)
  await until(() => node.connections() === 1, 'the request is under way')
  abort.abort(new Error('enough'))
  await expect(fetched).rejects.toThrow('enough')
  await until(() => node.ended() === 1, 'the connection has ended')
})
