// Large blobs are sent from memory that the next download overwrites. Every client must still get its own blob, and no wrong byte.
import { until } from '@backpack/test-cluster/until'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { createCipheriv } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { chunkBytes, wholeChecksumBytesMax } from '../../src/engine/volume/needle-format.js'
import { httpPaths, type RunningDaemon, runDaemon } from '../helpers/daemon.js'
import { flipBit, volumePath } from '../helpers/volume-on-disk.js'
import { WatchedDisk } from '../helpers/watched-disk.js'
import { get } from './corpus-request.js'

/** More than the kernel buffers for a client that does not read. */
const longBytes = 14_000_000
const sizes = [
  70_000,
  200_000,
  chunkBytes,
  chunkBytes + 1,
  700_000,
  wholeChecksumBytesMax,
  wholeChecksumBytesMax + 1,
  2_000_000,
]
let random = Buffer.alloc(0)

beforeAll(() => {
  // A key stream is the fastest source of repeatable bytes without a pattern.
  const stream = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16))
  random = stream.update(Buffer.alloc(longBytes + 10_000))
})

afterAll(() => {
  random = Buffer.alloc(0)
})

/** Different for every size. */
const bodyOf = (sizeBytes: number) => random.subarray(sizeBytes % 9973, (sizeBytes % 9973) + sizeBytes)

async function getTwice({ port }: RunningDaemon, target: string): Promise<void> {
  for (let time = 0; time < 2; time++) expect((await requestOnce(port, get(target))).status).toBe(200)
}

/** Requests a blob and reads nothing until `store` has begun to respond. */
async function requestWithoutReading({ port, store }: RunningDaemon, target: string): Promise<RawConnection> {
  const { count } = store.gets
  const connection = await RawConnection.open(port)
  connection.socket.pause()
  connection.write(get(target))
  await until(() => store.gets.count > count, 'the answer has begun')
  return connection
}

describe.each(httpPaths)('through the $httpPath', ({ fastLane }) => {
  test('blobs of every size arrive whole, repeatedly on one connection', async () => {
    const daemon = await runDaemon({ fastLane })
    for (const size of sizes) await daemon.store.put(`${size}`, bodyOf(size))
    const readAll = async () => {
      const connection = await RawConnection.open(daemon.port)
      for (const size of [...sizes, ...sizes]) {
        connection.write(get(`/${size}`))
        const response = await connection.read()
        expect([response?.status, response?.body.equals(bodyOf(size))], `${size}`).toEqual([200, true])
      }
    }
    await Promise.all(Array.from({ length: 3 }, readAll))
    await expect.poll(async () => (await daemon.store.stats()).bodyMemoryBytes).toBe(0)
  })

  test('ranges of every size arrive whole, repeatedly on one connection', async () => {
    const daemon = await runDaemon({ fastLane })
    for (const size of sizes) await daemon.store.put(`${size}`, bodyOf(size))
    const readAll = async () => {
      const connection = await RawConnection.open(daemon.port)
      for (const size of [...sizes, ...sizes]) {
        for (const [start, end] of [
          [0, size - 1],
          [size - 60_000, size - 1],
          [5, size - 7],
        ] as const) {
          connection.write(get(`/${size}`, `Range: bytes=${start}-${end}`))
          const response = await connection.read()
          const expected = bodyOf(size).subarray(start, end + 1)
          expect([response?.status, response?.body.equals(expected)], `${size}, ${start}`).toEqual([
            206,
            true,
          ])
        }
      }
    }
    await Promise.all(Array.from({ length: 2 }, readAll))
    await until(async () => (await daemon.store.stats()).bodyMemoryBytes === 0, 'the memory is free')
  })

  test('data buffered for a slow client is not overwritten by other downloads', async () => {
    const daemon = await runDaemon({ fastLane })
    const names = [1, 2]
    const bodies = names.map((number) => bodyOf(longBytes - number))
    for (const [index, name] of names.entries()) await daemon.store.put(`${name}`, bodies[index] as Buffer)
    for (const name of names) await getTwice(daemon, `/${name}`)
    const waiting: RawConnection[] = []
    for (const name of names) waiting.push(await requestWithoutReading(daemon, `/${name}`))
    // The second time, the clients are slow for sure, and there are more downloads than ever before. So they need all memory.
    await daemon.store.put('other', bodyOf(2_000_000))
    for (const downloads of [1, 12])
      await Promise.all(Array.from({ length: downloads }, () => getTwice(daemon, '/other')))
    for (const [index, connection] of waiting.entries()) {
      connection.socket.resume()
      expect((await connection.read())?.body.equals(bodies[index] as Buffer), `${index}`).toBe(true)
    }
    await expect.poll(async () => (await daemon.store.stats()).bodyMemoryBytes).toBe(0)
  })

  test('a blob that compaction moves during its download arrives whole', async () => {
    const daemon = await runDaemon({ fastLane })
    const { store } = daemon
    const body = bodyOf(longBytes)
    await store.put('garbage', bodyOf(longBytes - 1))
    const { location } = await store.put('long', body)
    await getTwice(daemon, '/long')
    const connection = await requestWithoutReading(daemon, '/long')
    await store.delete('garbage')
    expect((await store.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
    expect((await store.head('long'))?.location).not.toEqual(location)
    connection.socket.resume()
    expect((await connection.read())?.body.equals(body)).toBe(true)
  })

  test('a damaged chunk ends the response before its first byte, also when the blob was hot', async () => {
    const path = temporaryDirectory()
    const daemon = await runDaemon({ fastLane, storeOptions: { path } })
    const body = bodyOf(2_000_000)
    const { location } = await daemon.store.put('damaged', body)
    await getTwice(daemon, '/damaged')
    const endBytes = location.offsetBytes + location.lengthBytes
    const file = volumePath(path, location.volumeId)
    flipBit(file, endBytes - body.length + 3 * chunkBytes, 1)
    const connection = await RawConnection.open(daemon.port)
    connection.write(get('/damaged'))
    const received = await connection.ended()
    const sent = received.subarray(received.indexOf('\r\n\r\n') + 4)
    expect(sent.length).toBeLessThanOrEqual(3 * chunkBytes)
    expect(sent.equals(body.subarray(0, sent.length))).toBe(true)
    expect((await daemon.store.stats()).damagedReads).toBeGreaterThan(0)

    flipBit(file, endBytes - body.length, 1)
    expect((await requestOnce(daemon.port, get('/damaged'))).status).toBe(500)
  })
})

test('a large blob that was read whole is then read without the thread pool, in whole chunks', async () => {
  const files = new WatchedDisk()
  const daemon = await runDaemon({ storeOptions: { files } })
  await daemon.store.put('large', bodyOf(2_000_000))
  await daemon.store.put('medium', bodyOf(200_000))
  // At the end of a volume, one more read finds that there is nothing more.
  await daemon.store.put('last', bodyOf(10_000))
  files.takePositions()
  for (const target of ['/large', '/medium']) await requestOnce(daemon.port, get(target))
  // The prefix of the large one, its eight chunks, and all of the other one at once.
  expect(files.takePositions()).toHaveLength(10)
  for (const target of ['/large', '/medium', '/large']) await requestOnce(daemon.port, get(target))
  expect(files.takePositions()).toEqual([])
})
