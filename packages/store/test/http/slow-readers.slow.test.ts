// Clients that read almost nothing of their responses block neither uploads nor other readers, and hold almost no memory.
import { describe, expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { httpPaths, type RunningDaemon, runDaemon } from '../helpers/daemon.js'
import { get, patternBytes, put } from './corpus-request.js'

const mebibyte = 1024 * 1024
/** With a chunk each, they would need more than the memory for downloads. */
const readers = 20
const storeOptions = {
  memoryBytesMax: 2 * mebibyte,
  downloadMemoryBytesMax: 4 * mebibyte,
}

/** Requests the same blob many times and reads nothing, until the kernel buffers are full. */
async function stalledReaders(daemon: RunningDaemon, target: string, ...headers: string[]) {
  const connections = await Promise.all(
    Array.from({ length: readers }, async () => {
      const connection = await RawConnection.open(daemon.port)
      connection.socket.pause()
      connection.write(get(target, ...headers))
      return connection
    }),
  )
  await until(() => daemon.store.gets.count >= readers, 'all are answered')
  return connections
}

describe.each(httpPaths)('through the $httpPath', ({ fastLane }) => {
  test.each([
    ['a large blob', '/large', []],
    ['a range', '/large', ['Range: bytes=100000-']],
    ['a blob of less than a mebibyte', '/medium', []],
  ])('stalled readers of %s do not block uploads or other readers', async (_, target, headers) => {
    const large = patternBytes(12 * mebibyte)
    const daemon = await runDaemon({ fastLane, storeOptions })
    await daemon.store.put('large', large)
    await daemon.store.put('medium', large.subarray(0, mebibyte - 5))
    const connections = await stalledReaders(daemon, target, ...headers)

    expect((await requestOnce(daemon.port, put('/new', 'x'.repeat(100_000)))).status).toBe(201)
    expect((await requestOnce(daemon.port, put('/new', 'y'.repeat(1_500_000)))).status).toBe(201)
    const other = await requestOnce(daemon.port, get('/large'))
    expect([other.status, other.body.equals(large)]).toEqual([200, true])
    expect((await daemon.store.stats()).bodyMemoryBytes).toBeLessThanOrEqual(4 * mebibyte)

    // They get everything when they resume.
    const [first] = connections
    first!.socket.resume()
    const response = await first!.read()
    const from = headers.length > 0 ? 100_000 : 0
    const to = target === '/large' ? large.length : mebibyte - 5
    expect(response?.body.equals(large.subarray(from, to))).toBe(true)
    for (const { socket } of connections) socket.destroy()
    await until(async () => (await daemon.store.stats()).bodyMemoryBytes === 0, 'the memory is free')
  })
})
