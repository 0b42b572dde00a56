// Shortened deadlines and limits, which must not affect other clients.
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { dueTasks, type SmallCluster, smallCluster } from '@backpack/test-cluster/small-cluster'
import { readdirSync } from 'node:fs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { headerOf, RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { send } from '@backpack/test-cluster/http-request'
import { type CoordinatorLimits, coordinatorLimits } from '../../../src/core/limits.js'
import { watchAccepted } from '../../helpers/accepted-sockets.js'
import { endlessNode, etagOf, falseNode } from '../../helpers/false-node.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const mebibyte = 1024 * 1024

function request(method: string, target: string, ...headers: string[]): string {
  return [`${method} ${target} HTTP/1.1`, 'Host: x', ...headers, '', ''].join('\r\n')
}

function run(limits: Partial<CoordinatorLimits> = {}): Promise<SmallCluster> {
  return smallCluster({ nodesPerShard: [1], limits })
}

const sharedCluster = sharedFixture(() => run())

async function metric({ port }: SmallCluster, name: string): Promise<number> {
  const { body } = await send(port, 'GET', '/-/metrics', { headers: { Connection: 'close' } })
  return Number(new RegExp(`^backpack_coordinator_${name} (\\d+)$`, 'm').exec(body.toString())?.[1])
}

function codeIn(reply: { body: Buffer } | undefined): unknown {
  return (JSON.parse(reply!.body.toString()) as { code: unknown }).code
}

describe('an upload', () => {
  test.each([
    ['in memory', 100_000],
    ['in a file', 3 * mebibyte],
  ])('that arrives too slowly gets 408 and leaves nothing (%s)', async (_, sizeBytes) => {
    const cluster = await run({ bodyWindowMs: 200, bodyBytesPerSecondMin: 10_000 })
    const connection = await RawConnection.open(cluster.port)
    connection.write(request('PUT', '/slow', `Content-Length: ${sizeBytes}`))
    const drip = setInterval(() => connection.write('d'), 20)
    onTestFinished(() => clearInterval(drip))
    const reply = await connection.read()
    expect([reply?.status, codeIn(reply)]).toEqual([408, 'BODY_TOO_SLOW'])
    await connection.ended()
    await expect.poll(() => metric(cluster, 'body_memory_bytes')).toBe(0)
    await expect.poll(() => metric(cluster, 'spool_files')).toBe(0)
    expect((await send(cluster.port, 'GET', '/1:slow')).status).toBe(404)
  })

  test.each([
    ['in memory', 100_000, 'uploads_under_way'],
    // A large body begins in memory on the fast path, and begins again in a file when it is late.
    ['in a file', 3 * mebibyte, 'spool_files'],
  ])('whose client disconnects midway leaves nothing (%s)', async (_, sizeBytes, gauge) => {
    const cluster = await run()
    for (const [earlier, leave] of (['close', 'reset', 'end'] as const).entries()) {
      const { socket, write } = await RawConnection.open(cluster.port).then((connection) => ({
        socket: connection.socket,
        write: connection.write.bind(connection),
      }))
      write(request('PUT', `/${leave}`, `Content-Length: ${sizeBytes}`))
      write(Buffer.alloc(sizeBytes / 2, leave))
      await until(async () => (await metric(cluster, gauge)) === 1, 'it has begun')
      if (leave === 'close') socket.destroy()
      else if (leave === 'reset') socket.resetAndDestroy()
      else socket.end()
      await expect.poll(() => metric(cluster, 'files_refused_total')).toBe(earlier + 1)
      await until(async () => (await metric(cluster, 'uploads_under_way')) === 0, 'it has ended')
      await expect.poll(() => metric(cluster, 'body_memory_bytes')).toBe(0)
      await expect.poll(() => metric(cluster, 'spool_files')).toBe(0)
      await expect.poll(() => readdirSync(cluster.spoolDirectory)).toEqual([])
      expect(await cluster.node('11').read(leave)).toBeUndefined()
      socket.destroy()
    }
    expect(await dueTasks(cluster.queue)).toEqual([])
  })

  test('over the blob size limit gets 413, announced or not', async () => {
    const { port } = await run({ blobBytesMax: 2 * mebibyte })
    const announced = await requestOnce(port, request('PUT', '/a', `Content-Length: ${2 * mebibyte + 1}`))
    expect([announced.status, codeIn(announced)]).toEqual([413, 'BLOB_TOO_LARGE'])
    expect(headerOf(announced, 'Connection')).toBe('close')
    const connection = await RawConnection.open(port)
    connection.write(request('PUT', '/a', 'Transfer-Encoding: chunked'))
    const chunk = Buffer.alloc(mebibyte)
    for (let chunks = 0; chunks < 3; chunks++) {
      connection.write(`${chunk.length.toString(16)}\r\n`)
      connection.write(chunk)
      connection.write('\r\n')
    }
    const reply = await connection.read()
    expect([reply?.status, codeIn(reply)]).toEqual([413, 'BLOB_TOO_LARGE'])
  })

  test('is rejected at 1 GiB and one byte, just over the maximum size', async () => {
    const { port } = await sharedCluster()
    const reply = await requestOnce(port, request('PUT', '/a', `Content-Length: ${1024 * mebibyte + 1}`))
    expect(reply.status).toBe(413)
  })

  test('with Expect gets 100 Continue once it is admitted, and not when it is rejected', async () => {
    const { port } = await sharedCluster()
    const wanted = await RawConnection.open(port)
    wanted.write(request('PUT', '/a', 'Content-Length: 4', 'Expect: 100-continue'))
    expect((await wanted.read())?.status).toBe(100)
    wanted.write('meow')
    expect((await wanted.read())?.status).toBe(200)
    const refused = await RawConnection.open(port)
    refused.write(request('PUT', '/a', 'Content-Length: 4', 'Expect: 100-continue', 'X-Backpack-Copies: x'))
    expect((await refused.read())?.status).toBe(400)
  })

  test('beyond the in-flight limit gets 503 with Retry-After; later ones are accepted again', async () => {
    const cluster = await run({ uploadsMax: 2 })
    const holders = [await RawConnection.open(cluster.port), await RawConnection.open(cluster.port)]
    for (const holder of holders) holder.write(request('PUT', '/held', 'Content-Length: 4'))
    await until(async () => (await metric(cluster, 'uploads_under_way')) === 2, 'two are under way')
    const reply = await send(cluster.port, 'PUT', '/third', { body: 'x' })
    expect([reply.status, reply.headers['retry-after'], codeIn(reply)]).toEqual([
      503,
      '1',
      'COORDINATOR_BUSY',
    ])
    for (const holder of holders) {
      holder.write('meow')
      expect((await holder.read())?.status).toBe(200)
    }
    expect((await send(cluster.port, 'PUT', '/third', { body: 'x' })).status).toBe(200)
  })
})

test('an upload to a slow node is not mistaken for a stalled client', async () => {
  // Long enough for the request itself: a connection that is idle for this long is closed.
  const stalledMs = 1_000
  const slow = await falseNode((request, response) => {
    request.resume().on('end', () => {
      setTimeout(() => response.writeHead(201, { ETag: etagOf(request, 'meow') }).end(), 3 * stalledMs)
    })
  })
  const { port } = await smallCluster({
    nodesPerShard: [1],
    otherNodes: { 11: slow },
    limits: { stalledMs },
  })
  expect((await send(port, 'PUT', '/a', { body: 'meow' })).status).toBe(200)
})

describe('slow clients', () => {
  test('many of them, uploading and downloading, do not stop a fast one', async () => {
    const count = faultCount('slow clients', { short: 20, full: 100 })
    // None of them is closed before all are connected.
    const cluster = await run({ bodyWindowMs: 3_600_000 })
    const small = patternBytes(500_000)
    const large = patternBytes(4 * mebibyte)
    await send(cluster.port, 'PUT', '/small', { body: small })
    await send(cluster.port, 'PUT', '/large', { body: large })
    for (let at = 0; at < count; at++) {
      const slow = await RawConnection.open(cluster.port)
      slow.socket.pause()
      if (at % 4 === 0) slow.write(request('PUT', `/slow-${at}`, 'Content-Length: 1000000'))
      else if (at % 4 === 1) slow.write(request('PUT', `/slow-${at}`, 'Content-Length: 3000000'))
      else slow.write(request('GET', at % 4 === 2 ? '/1:small' : '/1:large'))
    }
    await until(
      async () => (await metric(cluster, 'uploads_under_way')) === count / 2,
      'half of them are uploading',
    )
    for (let at = 0; at < count / 5; at++) {
      expect((await send(cluster.port, 'PUT', `/fast-${at}`, { body: small })).status).toBe(200)
      expect((await send(cluster.port, 'GET', `/1:fast-${at}`)).body.equals(small)).toBe(true)
    }
    expect((await send(cluster.port, 'GET', '/1:large')).body.equals(large)).toBe(true)
  })

  test('one that stops reading puts backpressure on its node instead of filling memory', async () => {
    const sizeBytes = 256 * mebibyte
    const chunk = Buffer.alloc(mebibyte)
    let sentBytes = 0
    const address = await falseNode((_request, response) => {
      response.writeHead(200, { 'Content-Length': String(sizeBytes) })
      const more = () => {
        while (sentBytes < sizeBytes) {
          sentBytes += chunk.length
          if (!response.write(chunk)) return
        }
        response.end()
      }
      response.on('drain', more)
      more()
    })
    const { port } = await smallCluster({ nodesPerShard: [1], otherNodes: { 11: address } })
    const slow = await RawConnection.open(port)
    slow.socket.pause()
    slow.write(request('GET', '/1:large'))
    let before = -1
    let unchanged = 0
    await until(() => {
      unchanged = sentBytes > 0 && sentBytes === before ? unchanged + 1 : 0
      before = sentBytes
      return unchanged > 50
    }, 'nothing moves any more')
    expect(sentBytes).toBeLessThan(64 * mebibyte)
  })

  test('one that reads none of its response is eventually closed', async () => {
    const accepted = watchAccepted()
    const otherNodes = { 11: await endlessNode() }
    const limits = { stalledMs: 300, answerWindowMs: 3_600_000 }
    const cluster = await smallCluster({ nodesPerShard: [1], otherNodes, limits })
    const stalled = await RawConnection.open(cluster.port)
    stalled.socket.pause()
    stalled.write(request('GET', '/1:large'))
    await until(() => accepted(cluster.port).ever.size === 1, 'it is connected')
    await until(() => accepted(cluster.port).open.size === 0, 'it is closed')
  })
})

describe('connections', () => {
  test('beyond the limit get 503 with Retry-After, the others are served, and later ones are accepted again', async () => {
    expect(coordinatorLimits.connectionsMax).toBe(16_384)
    const connectionsMax = fullFaults ? 1_024 : 64
    const count = faultCount('connections', { short: 200, full: 2_000 })
    // All of them are connected before the first sends anything, and served by one process, like the node.
    const cluster = await run({
      ...{ connectionsMax, headersMs: 3_600_000, connectMs: 30_000, readSilenceMsMax: 60_000 },
      // No connection counts as idle, so none is evicted.
      checkEveryMs: 3_600_000,
    })
    await cluster.node('11').store.put('cat.jpg', Buffer.from('meow'))
    const open = await Promise.all(Array.from({ length: count }, () => RawConnection.open(cluster.port)))
    for (const connection of open) connection.write(request('GET', '/1:cat.jpg'))
    const responses = await Promise.all(open.map((connection) => connection.read().catch(() => undefined)))
    const served = responses.filter((reply) => reply?.status === 200)
    const refused = responses.filter((reply) => reply?.status === 503)
    expect(served.length).toBe(connectionsMax)
    // Data that a rejected client has already sent can turn its response into a reset.
    expect(refused.length).toBeGreaterThan(0)
    for (const reply of refused) expect(headerOf(reply!, 'Retry-After')).toBe('1')
    for (const connection of open) connection.close()
    await until(async () => {
      const reply = await send(cluster.port, 'GET', '/1:cat.jpg').catch(() => undefined)
      return reply?.status === 200
    }, 'there is room again')
    expect(await metric(cluster, 'connections_refused_total')).toBeGreaterThanOrEqual(count - connectionsMax)
  })

  test('headers that do not end in time get 408, too many or too large ones 431', async () => {
    const late = await RawConnection.open((await run({ headersMs: 200 })).port)
    late.write('GET /1:x HTTP/1.1\r\nHost: x\r\n')
    const reply = await late.read()
    expect([reply?.status, codeIn(reply)]).toEqual([408, 'REQUEST_TOO_SLOW'])
    const { port } = await sharedCluster()
    const many = Array.from({ length: 100 }, (_, at) => `X-${at}: y`)
    expect((await requestOnce(port, request('GET', '/1:x', ...many))).status).toBe(431)
    expect((await requestOnce(port, request('GET', '/1:x', `X: ${'y'.repeat(17_000)}`))).status).toBe(431)
  })

  test.each([
    ['garbage', 'hello\r\n\r\n', 400],
    ['two Hosts', 'GET /1:x HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n', 400],
    ['CONNECT', 'CONNECT h:1 HTTP/1.1\r\nHost: h\r\n\r\n', 405],
  ])('%s get %s', async (_, bytes, status) => {
    const { port } = await sharedCluster()
    expect((await requestOnce(port, bytes)).status).toBe(status)
  })

  test('an Expect other than 100-continue gets 417 in request order, and its body is not accepted', async () => {
    const { port } = await sharedCluster()
    const reply = await requestOnce(port, request('PUT', '/a', 'Content-Length: 4', 'Expect: wonders'))
    expect([reply.status, codeIn(reply), headerOf(reply, 'Connection')]).toEqual([
      417,
      'EXPECTATION_UNKNOWN',
      'close',
    ])
    const pipelined = await RawConnection.open(port)
    const upload = `${request('PUT', '/b', 'Content-Length: 4')}meow`
    pipelined.write(upload + request('GET', '/1:b', 'Expect: wonders'))
    expect((await pipelined.read())?.status).toBe(200)
    expect((await pipelined.read())?.status).toBe(417)
    // HTTP/1.0 has no Expect (RFC 9110, 10.1.1).
    const old = 'GET /1:b HTTP/1.0\r\nHost: x\r\nExpect: wonders\r\n\r\n'
    expect((await requestOnce(port, old)).status).toBe(200)
  })

  test('invalid HTTP after an upload does not replace its response', async () => {
    const { port } = await sharedCluster()
    const connection = await RawConnection.open(port)
    connection.write(`${request('PUT', '/a', 'Content-Length: 4')}meowgarbage\r\n\r\n`)
    expect((await connection.read())?.status).toBe(200)
    const rejection = await connection.read()
    expect([rejection?.status, codeIn(rejection)]).toEqual([400, 'BAD_REQUEST'])
    expect(Date.parse(headerOf(rejection!, 'Date') ?? '')).not.toBeNaN()
  })

  test('a request after an upload on the same connection sees it', async () => {
    const { port } = await sharedCluster()
    const connection = await RawConnection.open(port)
    connection.write(`${request('PUT', '/cat.jpg', 'Content-Length: 4')}meow${request('GET', '/1:cat.jpg')}`)
    expect((await connection.read())?.status).toBe(200)
    expect((await connection.read())?.body.toString()).toBe('meow')
  })
})
