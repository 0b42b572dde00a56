// The daemon's deadlines and limits, shortened; each applies on both paths.
// @module-tag linux
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { headerOf, RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import type { HttpLimits } from '../../src/http/http-limits.js'
import { httpPaths, runDaemon, untilDelivered } from '../helpers/daemon.js'
import { get, put, request } from './corpus-request.js'
import { openConnections } from './open-connections.js'

/** Checks deadlines often, so that the tests need not wait for them. */
function run(fastLane: boolean, limits: Partial<HttpLimits>) {
  return runDaemon({ fastLane, limits: { checkEveryMs: 20, ...limits } })
}

describe.each(httpPaths)('through the $httpPath', ({ fastLane }) => {
  test('a connection that sends nothing is closed', async () => {
    const { port } = await run(fastLane, { headersMs: 200 })
    await (await RawConnection.open(port)).ended()
  })

  test('headers that do not end in time get 408, though they keep arriving', async () => {
    const { port } = await run(fastLane, { headersMs: 300 })
    // The fast path closes a connection whose first byte is late. It uses Date, and node:http does not.
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const connection = await RawConnection.open(port)
    connection.write('GET /plain HTTP/1.1\r\nHost: x\r\n')
    const drip = setInterval(() => connection.write('X-Drip: 1\r\n'), 20)
    onTestFinished(() => clearInterval(drip))
    const response = await connection.read()
    expect(response?.status).toBe(408)
    expect(JSON.parse(response!.body.toString())).toMatchObject({ code: 'REQUEST_TOO_SLOW' })
    await connection.ended()
  })

  test('an idle connection is closed after the keep-alive time, not before its first request', async () => {
    const { port, store } = await run(fastLane, { keepAliveMs: 200 })
    await store.put('plain', Buffer.from('hello'))
    const idle = await RawConnection.open(port)
    const used = await RawConnection.open(port)
    used.write(get('/plain'))
    const response = await used.read()
    expect(headerOf(response!, 'Connection')).toBe('keep-alive')
    await used.ended()
    idle.write(get('/plain'))
    expect((await idle.read())?.status).toBe(200)
  })

  test.each([
    ['in memory', 100_000],
    ['in a file', 3_000_000],
  ])('a body that comes too slowly gets 408 and leaves nothing (%s)', async (_, sizeBytes) => {
    const daemon = await run(fastLane, { bodyWindowMs: 300, bodyBytesPerSecondMin: 10_000 })
    const connection = await RawConnection.open(daemon.port)
    connection.write(request('PUT', '/slow', `Content-Length: ${sizeBytes}`))
    const drip = setInterval(() => connection.write('d'), 20)
    onTestFinished(() => clearInterval(drip))
    const response = await connection.read()
    expect(response?.status).toBe(408)
    expect(JSON.parse(response!.body.toString())).toMatchObject({ code: 'BODY_TOO_SLOW' })
    await connection.ended()
    await expect.poll(async () => (await daemon.store.stats()).bodyMemoryBytes).toBe(0)
    expect((await requestOnce(daemon.port, get('/slow'))).status).toBe(404)
  })

  test('a reader that stops reading is closed and releases its memory', async () => {
    const { port, store } = await run(fastLane, { stalledMs: 300 })
    await store.put('large', Buffer.alloc(14_000_000))
    await store.put('small', Buffer.alloc(1_000_000))
    const large = await RawConnection.open(port)
    large.socket.pause()
    large.write(get('/large'))
    const small = await RawConnection.open(port)
    small.socket.pause()
    for (let count = 0; count < 20; count++) {
      small.write(get('/small'))
      await untilDelivered()
    }
    await until(async () => (await openConnections(port)) === 0, 'both connections are closed')
    await until(async () => (await store.stats()).bodyMemoryBytes === 0, 'their memory is free')
  })

  test('a reader that continues too slowly is closed', async () => {
    const { port, store } = await run(fastLane, { answerBytesPerSecondMin: 100_000_000, answerWindowMs: 300 })
    await store.put('large', Buffer.alloc(30_000_000))
    const { socket } = await RawConnection.open(port)
    socket.pause()
    socket.write(get('/large'))
    const readOn = setInterval(() => socket.resume().once('data', () => socket.pause()), 10)
    onTestFinished(() => clearInterval(readOn))
    await until(async () => (await openConnections(port)) === 0, 'it is closed')
  })

  test('connections past the maximum get 503 if all are busy, health checks and other clients a response', async () => {
    const daemon = await run(fastLane, { connectionsMax: 2 })
    const put = request('PUT', '/held', 'Content-Length: 4', 'Expect: 100-continue')
    const busy = [await RawConnection.open(daemon.port), await RawConnection.open(daemon.port)]
    for (const connection of busy) {
      connection.write(put)
      expect((await connection.read())?.status).toBe(100)
    }
    const third = await RawConnection.open(daemon.port)
    third.write(get('/plain'))
    const response = await third.read()
    expect([response?.status, headerOf(response!, 'Retry-After')]).toEqual([503, '1'])
    await third.ended()
    for (const path of ['/-/live', '/-/ready'])
      expect((await requestOnce(daemon.port, get(path))).status).toBe(200)
    const other = await RawConnection.open(daemon.port, { from: '127.0.0.2' })
    other.write(get('/plain'))
    expect((await other.read())?.status).toBe(404)
    for (const connection of busy) connection.write('meow')
    for (const connection of busy) expect((await connection.read())?.status).toBeLessThan(300)
    // The refused client keeps its side open; that must not hold the daemon.
    await daemon.drain()
  })

  test('an idle connection is closed to make room for a new one', async () => {
    const { port, store } = await run(fastLane, { connectionsMax: 2 })
    await store.put('plain', Buffer.from('hello'))
    const idle = [await RawConnection.open(port), await RawConnection.open(port)]
    for (const connection of idle) {
      connection.write(get('/plain'))
      expect((await connection.read())?.status).toBe(200)
    }
    await until(async () => (await tryGet(port)) === 200, 'there is room')
    await Promise.any(idle.map((connection) => connection.ended()))
  })

  test('an upload that is silent for long gets 408', async () => {
    const { port } = await run(fastLane, { bodySilenceMs: 300 })
    const phone = await RawConnection.open(port)
    phone.write(request('PUT', '/phone', 'Content-Length: 8') + 'half')
    const response = await phone.read()
    expect([response?.status, response?.body.toString()]).toEqual([
      408,
      expect.stringContaining('BODY_TOO_SLOW'),
    ])
  })

  test('an upload that waits for memory gets 503 when none is released; another client has some left', async () => {
    const daemon = await runDaemon({
      fastLane,
      storeOptions: { memoryBytesMax: 2 * 1024 * 1024, waitMsMax: 50 },
    })
    const holders = await Promise.all([RawConnection.open(daemon.port), RawConnection.open(daemon.port)])
    for (const holder of holders) holder.write(request('PUT', '/held', 'Content-Length: 1000000'))
    await until(async () => (await daemon.store.stats()).bodyMemoryBytes === 2_000_000, 'the memory is held')
    const response = await requestOnce(daemon.port, put('/waits', 'x'.repeat(200_000)))
    expect(response.status).toBe(503)
    expect(headerOf(response, 'Retry-After')).toBe('1')
    expect(JSON.parse(response.body.toString())).toMatchObject({ code: 'STORE_BUSY' })
    const other = await RawConnection.open(daemon.port, { from: '127.0.0.2' })
    other.write(put('/other', 'x'.repeat(200_000)))
    expect((await other.read())?.status).toBe(201)
  })
})

async function tryGet(port: number): Promise<number> {
  return (await requestOnce(port, get('/plain'))).status
}
