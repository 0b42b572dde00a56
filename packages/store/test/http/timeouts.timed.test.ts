// Clients that are slow, but within their limits. These deadlines are timers inside Node, so they take real time.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { setTimeout } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { HttpLimits } from '../../src/http/http-limits.js'
import { httpPaths, runDaemon } from '../helpers/daemon.js'
import { get, request } from './corpus-request.js'

function run(fastLane: boolean, limits: Partial<HttpLimits>) {
  return runDaemon({ fastLane, limits: { checkEveryMs: 20, ...limits } })
}

/** At the same time, so that the deadline is waited for once. */
async function onBothPaths(check: (fastLane: boolean) => Promise<void>): Promise<void> {
  await Promise.all(httpPaths.map(({ fastLane }) => check(fastLane)))
}

test('the headers of a second request have a deadline too', () =>
  onBothPaths(async (fastLane) => {
    // Long enough for the first request of a busy machine.
    const { port, store } = await run(fastLane, { headersMs: 2_000 })
    await store.put('plain', Buffer.from('hello'))
    const connection = await RawConnection.open(port)
    connection.write(get('/plain'))
    expect((await connection.read())?.status).toBe(200)
    connection.write('GET /pl')
    expect((await connection.read())?.status).toBe(408)
    await connection.ended()
  }))

test('an upload may be silent for longer than a reader', () =>
  onBothPaths(async (fastLane) => {
    const { port, store } = await run(fastLane, { stalledMs: 1_000 })
    const phone = await RawConnection.open(port)
    phone.write(request('PUT', '/phone', 'Content-Length: 8') + 'half')
    await until(async () => (await store.stats()).bodyMemoryBytes > 0, 'the upload has begun')
    await setTimeout(1_500)
    phone.write('done')
    expect((await phone.read())?.status).toBe(201)
    expect(String((await store.get('phone'))?.data)).toBe('halfdone')
  }))

test('a slow but steady reader gets everything, even if that takes longer than the stall timeout', async () => {
  const { port, store } = await run(true, { stalledMs: 2_000 })
  await store.put('large', Buffer.alloc(16_000_000))
  const { socket } = await RawConnection.open(port)
  // Read at a rate, not with a pause per chunk: the kernel lets the sender continue a megabyte at a time, and on a busy
  // machine pauses would add up to a stall.
  const bytesPerMs = 16_000_000 / 4_000
  const startedAtMs = performance.now()
  let bytes = 0
  socket.on('data', (part: Buffer) => {
    bytes += part.length
    socket.pause()
    void setTimeout(startedAtMs + bytes / bytesPerMs - performance.now()).then(() => socket.resume())
  })
  socket.write(get('/large', 'Connection: close'))
  await new Promise((resolve) => socket.on('end', resolve))
  expect(bytes).toBeGreaterThan(16_000_000)
})
