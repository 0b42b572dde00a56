// Bodies above 1 MiB. If they arrive quickly, they are written once; otherwise they are spooled to a file.
import { incomingFiles } from '@backpack/test-cluster/incoming-files'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { expect, test } from 'vitest'
import { BodySums } from '../src/engine/blob/incoming/body-sums.js'
import { heldMsMax } from '../src/engine/blob/incoming/receive-body.js'
import { chunkBytes } from '../src/engine/volume/needle-format.js'
import { httpPaths, runDaemon } from './helpers/daemon.js'
import { openStore } from './helpers/open-store.js'
import { skippableTime } from './helpers/test-time.js'
import { patternBytes, request } from './http/corpus-request.js'

const megabyte = 1_000_000

/** Yields a body in chunks, and waits for `goOn` in the middle. */
async function* inParts(data: Buffer, goOn?: () => Promise<void>) {
  const middle = Math.floor(data.length / 2)
  for (let at = 0; at < data.length; at += 50_000) {
    if (at <= middle && middle < at + 50_000) await goOn?.()
    yield data.subarray(at, at + 50_000)
  }
}

/** A store, and its incoming files. */
async function watchedStore(options: Parameters<typeof openStore>[0] = {}) {
  const path = temporaryDirectory()
  const store = await openStore({ path, ...options })
  const incoming = () => incomingFiles(path)
  return { store, path, incoming }
}

test('the checksums of a body do not depend on how it arrives', () => {
  const random = new SeededRandom(7)
  for (const lengthBytes of [1, chunkBytes, 1024 * 1024, 1024 * 1024 + 1, 3 * megabyte]) {
    const data = random.bytes(lengthBytes)
    const sums = new BodySums()
    for (let at = 0; at < data.length;) {
      const end = at + random.between(1, 400_000)
      sums.add(data.subarray(at, end))
      at = end
    }
    const { dataLength, dataChecksum, chunkChecksums } = sums.finish()
    expect([dataLength, dataChecksum]).toEqual([lengthBytes, crc32(data)])
    const chunks = lengthBytes > 1024 * 1024 ? Math.ceil(lengthBytes / chunkBytes) : 0
    expect(chunkChecksums).toEqual(
      Array.from({ length: chunks }, (_, chunk) =>
        crc32(data.subarray(chunk * chunkBytes, (chunk + 1) * chunkBytes)),
      ),
    )
  }
})

test('a large body that arrives quickly needs no file', async () => {
  const { store, incoming } = await watchedStore()
  const data = patternBytes(3 * megabyte)
  const files: string[] = []
  const look = async () => void files.push(...incoming())
  await store.put('stream', inParts(data, look), { sizeBytes: data.length })
  await store.put('buffer', data)
  expect(files).toEqual([])
  for (const name of ['stream', 'buffer']) expect((await store.get(name))?.data.equals(data)).toBe(true)
  expect((await store.stats()).bodyMemoryBytes).toBe(0)
})

test('a large body that pauses is spooled to a file, and releases its memory', async () => {
  const skip = skippableTime('timers')
  const { store, path, incoming } = await watchedStore()
  const data = patternBytes(3 * megabyte)
  const pause = async () => {
    await skip(heldMsMax)
    await until(async () => {
      const [name = ''] = incoming()
      const { bodyMemoryBytes } = await store.stats()
      return (
        name !== '' && statSync(join(path, 'incoming', name)).size > megabyte && bodyMemoryBytes < megabyte
      )
    }, 'the first half is in a file')
  }
  await store.put('slow', inParts(data, pause), { sizeBytes: data.length })
  expect((await store.get('slow'))?.data.equals(data)).toBe(true)
  expect([incoming(), (await store.stats()).bodyMemoryBytes]).toEqual([[], 0])
})

test('a body that would take more than half of the memory is spooled to a file', async () => {
  const { store, incoming } = await watchedStore({ memoryBytesMax: 5 * megabyte })
  const data = patternBytes(3 * megabyte)
  const files: string[] = []
  const look = async () => void files.push(...incoming())
  await store.put('large', inParts(data, look), { sizeBytes: data.length })
  expect(files.length).toBe(1)
  expect((await store.get('large'))?.data.equals(data)).toBe(true)
  expect(incoming()).toEqual([])
})

test.each([
  ['before a file', false],
  ['in a file', true],
])('a large body that is interrupted %s leaves nothing', async (_, isLate) => {
  const skip = skippableTime('timers')
  const { store, incoming } = await watchedStore()
  const { usedBytes } = await store.stats()
  const breakOff = async () => {
    if (isLate) {
      await skip(heldMsMax)
      await until(() => incoming().length > 0, 'it is in a file')
    }
    throw new Error('the source has failed')
  }
  const put = store.put('broken', inParts(patternBytes(3 * megabyte), breakOff), { sizeBytes: 3 * megabyte })
  await expect(put).rejects.toThrow('the source has failed')
  const stats = await store.stats()
  expect([incoming(), stats.bodyMemoryBytes, stats.usedBytes]).toEqual([[], 0, usedBytes])
  expect(await store.get('broken')).toBeUndefined()
})

test.each(httpPaths)(
  'a client that pauses for long keeps little memory ($httpPath)',
  async ({ fastLane }) => {
    const skip = skippableTime('clock', 'timers')
    const { port, path, store } = await runDaemon({ fastLane })
    const data = patternBytes(3 * megabyte)
    const client = await RawConnection.open(port)
    client.write(request('PUT', '/slow', `Content-Length: ${data.length}`))
    client.write(data.subarray(0, megabyte))
    await until(async () => (await store.stats()).bodyMemoryBytes === data.length, 'it is held in memory')
    await skip(heldMsMax)
    await until(async () => {
      const { bodyMemoryBytes } = await store.stats()
      return incomingFiles(path).length === 1 && bodyMemoryBytes < megabyte
    }, 'it goes on in a file')
    client.write(data.subarray(megabyte))
    expect((await client.read())?.status).toBe(201)
    expect((await store.get('slow'))?.data.equals(data)).toBe(true)
  },
)
