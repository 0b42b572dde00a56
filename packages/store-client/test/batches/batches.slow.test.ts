import { Secret } from '@backpack/protocol'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { until } from '@backpack/test-cluster/until'
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import type { HttpNodeClient } from '../../src/http-node-client.js'
import type { PutNodeOptions, StoreNode as Node } from '../../src/node-client.js'
import { httpNode } from '../listening-node.js'
import { openClient } from '../open-client.js'

const secretText = 'the secret of this cluster'
const version = '0196f0a1b2c30001'
const meow = Buffer.from('meow')

interface Photo {
  readonly path: string
  readonly body: Buffer
  readonly options: Partial<PutNodeOptions>
}

function photo(path: string, options: Partial<PutNodeOptions> = {}, body = meow): Photo {
  return { path, body, options }
}

function put(client: HttpNodeClient, node: Node, { path, body, options }: Photo) {
  const checksum = crc32(body).toString(16).padStart(8, '0')
  const plain = { sizeBytes: body.length, contentType: 'image/jpeg', version, checksum }
  return client.put(node, path, body, { ...plain, ...options })
}

/** What the sender of each photo sees, without the address of the store. */
async function outcomesOf(sent: readonly Promise<unknown>[], { url }: Node): Promise<unknown[]> {
  const settled = await Promise.allSettled(sent)
  return settled.map((each) => {
    if (each.status === 'fulfilled') return each.value
    const { code, message, details } = each.reason as Error & { code: string; details: object }
    return { code, message: message.replaceAll(url, 'URL'), details }
  })
}

/** How many requests of this method the store has responded to. */
async function responded({ url }: Pick<Node, 'url'>, method: string): Promise<number> {
  const text = await (await fetch(`${url}/-/metrics`)).text()
  const counts = text.matchAll(new RegExp(`^backpack_requests_total\\{method="${method}".* (\\d+)$`, 'gm'))
  return [...counts].reduce((sum, [, count]) => sum + Number(count), 0)
}

let names = 0

/** Sends the photos while another one is in flight. */
function putConcurrently(client: HttpNodeClient, node: Node, photos: readonly Photo[]) {
  const first = put(client, node, photo(`/first-${names++}`))
  const others = photos.map((each) => put(client, node, each))
  // Not every test waits for it.
  first.catch(() => undefined)
  return { all: () => Promise.all([first, ...others]), others }
}

async function untilBatches(client: HttpNodeClient, node: Node, answering: Pick<Node, 'url'> = node) {
  const some = () => [photo(`/begin-${names++}`), photo(`/begin-${names++}`), photo(`/begin-${names++}`)]
  await until(async () => {
    await putConcurrently(client, node, some()).all()
    return (await responded(answering, 'POST')) > 0
  }, 'photos go together')
}

const metadata = {
  headers: { 'cache-control': 'max-age=5', 'x-amz-meta-by': 'voil\u00c3\u00a0' },
  expiresAtMs: 4_000_000_000_000,
}

describe.each([{ secret: undefined }, { secret: secretText }])('with the secret $secret', ({ secret }) => {
  async function start(daemon = {}) {
    const options = secret === undefined ? {} : { clusterSecret: secret }
    const node = await StoreNode.start({ daemon: { ...options, ...daemon } })
    const client = openClient(secret === undefined ? {} : { clusterSecret: new Secret(secret) })
    const { id, url } = node
    return { node, client, target: { id, url, storeUuid: node.store.uuid } }
  }

  test('batched photos are stored just like photos sent singly', async () => {
    const { node, client, target } = await start()
    await untilBatches(client, target)
    const before = await responded(node, 'PUT')
    const photos = [
      photo('/a%20b/%C3%BC?x=1'),
      photo('/typed', { contentType: ' image/png ' }),
      photo('/guessed.gif', { contentType: undefined }),
      photo('/with-details', { metadata }),
      photo('/empty', {}, Buffer.alloc(0)),
      photo('/large', {}, Buffer.alloc(200_000, 'abc')),
    ]
    await putConcurrently(client, target, photos).all()
    expect(await responded(node, 'PUT')).toBe(before + 1)
    const { store } = node
    const infos = await Promise.all(
      ['a b/ü?x=1', 'typed', 'guessed.gif', 'with-details', 'empty', 'large'].map((name) => store.head(name)),
    )
    expect(infos.map((info) => info?.contentType)).toEqual([
      ...['image/jpeg', 'image/png', 'image/gif', 'image/jpeg', 'image/jpeg', 'image/jpeg'],
    ])
    expect(infos.map((info) => info?.etag.slice(1, 17))).toEqual(photos.map(() => version))
    expect(infos[3]).toMatchObject(metadata)
    expect((await store.get('large'))?.data.equals(photos[5]!.body)).toBe(true)
  })

  test('each batched photo gets the same response as when sent singly', async () => {
    const photos = [
      photo('/there'),
      photo('/there-newer'),
      photo('/deleted'),
      photo('/new'),
      photo('/%2D/reserved'),
      photo('/-/reserved'),
      photo('/stats'),
      photo('/bad%00name'),
      photo('/not-utf8%FF'),
      photo(`/${'long'.repeat(257)}`),
      photo('/late', { version: 'ffffffffffff0000' }),
      photo('/no-version', { version: 'x' }),
      // An unsigned PUT carries no checksum.
      ...(secret === undefined ? [] : [photo('/wrong-sum', { checksum: '00000000' })]),
      photo('/type', { contentType: 'x'.repeat(300) }),
      photo('/line', { contentType: 'image/png\r\nA: b' }),
      photo('/ended', { metadata: { headers: undefined, expiresAtMs: 1_000 } }),
    ]
    const outcomes: unknown[][] = []
    for (const together of [false, true]) {
      const { node, client, target } = await start()
      await node.store.put('there', meow, { version: BigInt(`0x${version}`), contentType: 'image/jpeg' })
      await node.store.put('there-newer', meow, { version: BigInt(`0x${version}`) + 1n })
      await node.store.delete('deleted', { version: BigInt(`0x${version}`) + 1n })
      if (together) {
        await untilBatches(client, target)
        outcomes.push(await outcomesOf(putConcurrently(client, target, photos).others, target))
        continue
      }
      const alone: unknown[] = []
      for (const each of photos) alone.push(...(await outcomesOf([put(client, target, each)], target)))
      outcomes.push(alone)
    }
    expect(outcomes[1]).toEqual(outcomes[0])
    expect(outcomes[0]?.slice(0, 4)).toMatchObject([
      { outcome: 'stored', created: false },
      { outcome: 'older', version: '0196f0a1b2c30002' },
      { outcome: 'older' },
      { outcome: 'stored', created: true },
    ])
  })
})

test('a single photo for an idle store is sent as a PUT', async () => {
  const node = await StoreNode.start()
  const client = openClient()
  await untilBatches(client, node)
  const before = [await responded(node, 'PUT'), await responded(node, 'POST')]
  await put(client, node, photo('/a'))
  await put(client, node, photo('/b'))
  expect([await responded(node, 'PUT'), await responded(node, 'POST')]).toEqual([before[0]! + 2, before[1]])
})

test('a store that rejects signatures rejects each photo', async () => {
  const node = await StoreNode.start({ daemon: { clusterSecret: secretText } })
  const client = openClient({ clusterSecret: new Secret('the secret of another cluster') })
  const photos = Array.from({ length: 20 }, (_, at) => photo(`/${at}`))
  for (let round = 0; round < 3; round++) {
    const sent = outcomesOf(
      photos.map((each) => put(client, node, each)),
      node,
    )
    const refused = { code: 'NODE_AWAY', details: { status: 403 } }
    expect(await sent).toMatchObject(photos.map(() => refused))
  }
})

test('when the connection breaks, each photo fails as unreachable and can be sent again', async () => {
  const node = await StoreNode.start()
  let isDeaf = false
  const proxy = await TcpProxy.start(
    () => node.port,
    (client, server) => {
      client.pipe(server)
      server.on('data', (bytes: Buffer) => {
        if (isDeaf) client.resetAndDestroy()
        else client.write(bytes)
      })
    },
  )
  const target = { id: '1', url: proxy.url }
  const client = openClient()
  await untilBatches(client, target, node)
  const photos = Array.from({ length: 20 }, (_, at) => photo(`/${at}`))
  isDeaf = true
  const outcomes = await outcomesOf(putConcurrently(client, target, photos).others, target)
  expect(outcomes).toMatchObject(photos.map(() => ({ code: 'NODE_AWAY', details: { nodeId: '1' } })))
  isDeaf = false
  const again = await putConcurrently(client, target, photos).all()
  expect(again.every((each) => each.outcome === 'stored')).toBe(true)
})

test('behind a proxy that rejects large bodies, photos are sent one by one', async () => {
  const seen: (string | undefined)[] = []
  const node = await httpNode((request, response) => {
    seen.push(request.method)
    request.resume().on('end', () => {
      if (request.method === 'POST') response.writeHead(413).end('<html>')
      else response.writeHead(201, { ETag: `"${version}-8a106afe"`, 'X-Backpack-Version': version }).end()
    })
  })
  const client = openClient()
  await until(async () => {
    const stored = await putConcurrently(client, node, [photo('/a'), photo('/b'), photo('/c')]).all()
    expect(stored.map(({ outcome }) => outcome)).toEqual(['stored', 'stored', 'stored', 'stored'])
    return seen.includes('POST')
  }, 'a batch was tried')
  await putConcurrently(client, node, [photo('/d'), photo('/e')]).all()
  expect(seen.filter((method) => method === 'POST')).toHaveLength(1)
})

test('a caller that aborts does not wait, and the others get their responses', async () => {
  const node = await StoreNode.start()
  const client = openClient()
  await untilBatches(client, node)
  const abort = new AbortController()
  const given = photo('/given-up', { signal: abort.signal })
  const { all, others } = putConcurrently(client, node, [photo('/a')])
  const up = put(client, node, given)
  abort.abort(new Error('enough'))
  await expect(up).rejects.toThrow('enough')
  await all()
  await others[0]
  await expect(put(client, node, given)).rejects.toThrow('enough')
  expect(await node.read('given-up')).toBeUndefined()
})
