// One corpus of raw requests to one coordinator gets the same responses through the fast path and through node:http.
import { FastPathConnections } from '@backpack/http-server'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { headerOf, RawConnection, type RawResponse } from '@backpack/test-cluster/raw-http'
import { type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { expect, onTestFinished, test, vi } from 'vitest'

const mebibyte = 1024 * 1024

type Entry = readonly [title: string, httpPath: 'fast' | 'slow', ...parts: (string | Buffer)[]]

function request(method: string, target: string, ...headers: string[]): string {
  return [`${method} ${target} HTTP/1.1`, 'Host: x', ...headers, '', ''].join('\r\n')
}

function put(target: string, body: string | Buffer = 'meow', ...headers: string[]): Buffer {
  const head = request('PUT', target, `Content-Length: ${body.length}`, ...headers)
  return Buffer.concat([Buffer.from(head, 'latin1'), Buffer.from(body)])
}

/** The ports of one coordinator's fast path and node:http path. */
async function bothPaths(cluster: SmallCluster) {
  const slow = await cluster.coordinator.listen({ host: '127.0.0.1', port: 0, fastLane: false })
  return { fast: cluster.port, slow: slow.port }
}

/** A response without the parts that vary: its dates and the versions of uploads. */
function comparable({ status, headers, body }: RawResponse) {
  const lines = headers.map(([name, value]) =>
    name === 'Date'
      ? name
      : `${name}: ${status === 200 && name === 'X-Backpack-Version' ? '' : value.replace(/^"[0-9a-f]{16}-(?=[0-9a-f]{8}"$)/, '"')}`,
  )
  // A store's two paths order their headers differently, and either may have responded.
  return { status, lines: lines.sort(), body: body.toString('latin1') }
}

/** Sends one entry, then a plain read to see whether the connection stays open. */
async function outcomeOf(port: number, [title, , ...parts]: Entry) {
  const connection = await RawConnection.open(port)
  for (const [at, part] of parts.entries()) {
    connection.write(part)
    if (at === parts.length - 1) break
    await new Promise((resolve) => setTimeout(resolve, 5))
    // On a busy machine the time runs out before the coordinator has had a chance to accept and to read.
    for (let turn = 0; turn < 4; turn++) await new Promise(setImmediate)
  }
  const head = title.startsWith('HEAD')
  const response = await connection.read({ head })
  if (response === undefined) throw new Error(`${title}: no answer`)
  if (headerOf(response, 'Connection') === 'close') return { ...comparable(response), next: 'closed' }
  connection.write(request('GET', '/1:next'))
  const next = await connection.read()
  connection.close()
  return { ...comparable(response), next: next?.body.toString() }
}

async function compare(cluster: SmallCluster, entries: readonly Entry[]): Promise<void> {
  const ports = await bothPaths(cluster)
  /** By port, because the stores have fast paths, too. */
  const handedOver = new Set<number | undefined>()
  const { handOver } = FastPathConnections.prototype
  const spy = vi.spyOn(FastPathConnections.prototype, 'handOver').mockImplementation(function (
    this: unknown,
    ...args
  ) {
    handedOver.add(args[0].socket.localPort)
    handOver.apply(this, args)
  })
  onTestFinished(() => spy.mockRestore())
  const wrong: string[] = []
  for (const entry of entries) {
    const expected = await outcomeOf(ports.slow, entry)
    handedOver.clear()
    const found = await outcomeOf(ports.fast, entry)
    const httpPath = handedOver.has(ports.fast) ? 'slow' : 'fast'
    if (httpPath !== entry[1]) wrong.push(`${entry[0]}: went through the ${httpPath} path`)
    if (JSON.stringify(found) !== JSON.stringify(expected)) {
      wrong.push(
        `${entry[0]}:\n${JSON.stringify(found).slice(0, 900)}\n${JSON.stringify(expected).slice(0, 900)}`,
      )
    }
  }
  spy.mockRestore()
  expect(wrong).toEqual([])
}

test('uploads get the same responses with and without the fast path', async () => {
  const cluster = await smallCluster({
    nodesPerShard: [2, 1],
    capacityBytes: 10 * mebibyte,
    limits: { quickBodyMs: 600_000 },
  })
  await cluster.node('11').store.put('next', Buffer.from('next'))
  const photo = patternBytes(100_000)
  const largest = patternBytes(mebibyte)
  const whole = put('/in-pieces', photo, 'X-Backpack-Shard: 1')
  const shard = 'X-Backpack-Shard: 1'
  await compare(cluster, [
    ['a small one', 'fast', put('/a.jpg', 'meow', shard)],
    [
      'one with usual headers',
      'fast',
      put('/b', 'meow', shard, 'Content-Type: image/png', 'User-Agent: x', 'Accept: */*'),
    ],
    ['a name in UTF-8 with a query', 'fast', put('/%C3%A9t%C3%A9%20+?a=1&b', 'meow', shard)],
    ['one copy', 'fast', put('/c', 'meow', shard, 'X-Backpack-Copies: 1')],
    ['the other shard', 'fast', put('/c', 'meow', 'X-Backpack-Shard: 2')],
    ['more copies than nodes', 'fast', put('/c', 'meow', shard, 'X-Backpack-Copies: 3')],
    ['100 KB', 'fast', put('/d', photo, shard)],
    ['100 KB in pieces', 'fast', whole.subarray(0, 150), whole.subarray(150, 60_000), whole.subarray(60_000)],
    ['1 MiB', 'fast', put('/e', largest, shard)],
    ['more than 1 MiB', 'fast', put('/f', Buffer.concat([largest, photo]), shard)],
    ['a head in pieces', 'slow', whole.subarray(0, 20), whole.subarray(20)],
    ['an unknown shard', 'slow', put('/g', 'meow', 'X-Backpack-Shard: 9')],
    ['wrong copies', 'slow', put('/g', 'meow', 'X-Backpack-Copies: 0')],
    ['an empty one', 'slow', put('/g', '')],
    [
      'one in chunks',
      'slow',
      `${request('PUT', '/g', shard, 'Transfer-Encoding: chunked')}4\r\nmeow\r\n0\r\n\r\n`,
    ],
    ['a kept header', 'slow', put('/g', 'meow', shard, 'Cache-Control: max-age=7')],
    ['a condition', 'slow', put('/g', 'meow', 'If-None-Match: *')],
    ['a form', 'slow', put('/g', 'meow', 'Content-Type: multipart/form-data; boundary=x')],
    ['a digest', 'slow', put('/g', 'meow', 'Content-MD5: AAAAAAAAAAAAAAAAAAAAAA==')],
    ['a reserved name', 'slow', put('/-/g')],
    ['a name that is too long', 'slow', put(`/${'n'.repeat(1_025)}`)],
    ['a wrong name', 'slow', put('/%FF')],
    ['an explanation', 'slow', put('/g', 'meow', shard, 'X-Backpack-Explain: 0')],
  ])
  for (const id of ['11', '12']) expect((await cluster.node(id).read('in-pieces'))?.equals(photo)).toBe(true)
  expect((await cluster.node('11').read('e'))?.equals(largest)).toBe(true)
})

test('uploads that no shard accepts get the same responses with and without the fast path', async () => {
  const full = await smallCluster({ nodesPerShard: [1], capacityBytes: 1 })
  await full.node('11').store.put('next', Buffer.from('next'))
  const entries: Entry[] = [
    ['no room', 'fast', put('/a')],
    ['no room in a shard', 'fast', put('/a', 'meow', 'X-Backpack-Shard: 1')],
    ['no room for a larger one', 'fast', put('/a', patternBytes(200_000))],
  ]
  await compare(full, entries)
})

test('reads get the same responses with and without the fast path', async () => {
  const cluster = await smallCluster({ nodesPerShard: [2] })
  const photos: [string, Buffer, object?][] = [
    ['next', Buffer.from('next')],
    ['cat.jpg', Buffer.from('meow'), { contentType: 'image/jpeg' }],
    ['été +', Buffer.from('summer')],
    ['page.html', Buffer.from('<p>'), { contentType: 'text/html' }],
    ['picture.svg', Buffer.from('<svg/>'), { contentType: 'image/svg+xml' }],
    ['kept', Buffer.from('kept'), { headers: { 'cache-control': 'max-age=7', 'x-amz-meta-a': 'b' } }],
    ['ending', Buffer.from('ends'), { expiresAtMs: Date.now() + 3_600_000 }],
    ['empty', Buffer.alloc(0)],
    ['medium', patternBytes(300_000)],
    ['large', patternBytes(3 * mebibyte)],
    ['deleted', Buffer.from('gone')],
  ]
  for (const [name, data, options] of photos) await cluster.coordinator.put(name, data, options ?? {})
  await cluster.coordinator.delete('1', 'deleted')
  const targets = [
    'cat.jpg',
    '%C3%A9t%C3%A9%20+',
    'page.html',
    'picture.svg',
    'kept',
    'empty',
    'medium',
    'large',
    'deleted',
    'none',
  ]
  await compare(cluster, [
    ...targets.flatMap((target): Entry[] => [
      [`GET ${target}`, 'fast', request('GET', `/1:${target}`, 'Accept: */*')],
      [`HEAD ${target}`, 'fast', request('HEAD', `/1:${target}`)],
    ]),
    ['a range', 'slow', request('GET', '/1:cat.jpg', 'Range: bytes=1-2')],
    ['a condition', 'slow', request('GET', '/1:cat.jpg', 'If-None-Match: *')],
    ['a query', 'slow', request('GET', '/1:cat.jpg?fbclid=1')],
    ['an unknown shard', 'slow', request('GET', '/9:cat.jpg')],
    ['no shard', 'slow', request('GET', '/cat.jpg')],
    ['no name', 'slow', request('GET', '/1:')],
    ['a connection that ends', 'slow', request('GET', '/1:cat.jpg', 'Connection: close')],
  ])
  await cluster.node('11').stop()
  await compare(cluster, [
    ['GET with a node away', 'fast', request('GET', '/1:cat.jpg')],
    ['GET of nothing with a node away', 'fast', request('GET', '/1:none')],
  ])
})
