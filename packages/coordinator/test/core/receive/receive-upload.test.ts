// Bodies over real HTTP into memory or spool files, and nothing left of those that do not arrive whole.
// @module-tag linux
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import type { ResendableBody } from '@backpack/store-client'
import { ClusterError } from '@backpack/protocol'
import { SpaceGuard } from '@backpack/system'
import { BodyReader } from '@backpack/http-server'
import { hash } from 'node:crypto'
import { readdirSync, readlinkSync, statSync } from 'node:fs'
import { createServer, type IncomingMessage, request as httpRequest } from 'node:http'
import { Readable } from 'node:stream'
import { crc32 } from 'node:zlib'
import { describe, expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { type CoordinatorLimits, resolveLimits } from '../../../src/core/limits.js'
import { bodyErrors, type ReceivedBody, UploadReceiver } from '../../../src/core/receive/receive-upload.js'

const mebibyte = 1024 * 1024

interface Rig {
  readonly receiver: UploadReceiver
  readonly spoolDirectory: string
  /** Sends a request and returns the result of the receiver; `end` false leaves it open. */
  send(body: Buffer, options?: { chunked?: boolean; announce?: number; end?: boolean }): Sent
}

interface Sent {
  readonly received: Promise<ReceivedBody>
  readonly client: ReturnType<typeof httpRequest>
}

async function rig(
  changed: Partial<CoordinatorLimits> = {},
  diskBytes = Number.POSITIVE_INFINITY,
): Promise<Rig> {
  const limits = resolveLimits({ checkEveryMs: 10, ...changed })
  const spoolDirectory = temporaryDirectory()
  const bodies = new BodyReader(limits, bodyErrors)
  const receiver = new UploadReceiver({
    limits,
    spoolDirectory,
    spoolSpace: new SpaceGuard({
      look: async () => ({ freeBytes: diskBytes - openBytesIn(spoolDirectory), totalBytes: diskBytes }),
      reserveBytes: () => 0,
      full: () => new ClusterError('SPOOL_FAILED', 'full'),
    }),
    bodies,
  })
  const waiting: ((request: IncomingMessage) => void)[] = []
  const server = createServer((request) => waiting.shift()?.(request))
  const port = await listenOnFreePort(server)
  onTestFinished(() => bodies.close())
  return {
    receiver,
    spoolDirectory,
    send(body, { chunked = false, announce = body.length, end = true } = {}) {
      const headers = chunked ? {} : { 'Content-Length': announce }
      const client = httpRequest({ port, host: '127.0.0.1', method: 'PUT', headers, agent: false })
      client.on('error', () => undefined)
      onTestFinished(() => void client.destroy())
      const received = new Promise<ReceivedBody>((resolve, reject) => {
        waiting.push((request) => {
          receiver
            .receiveRequest(request, chunked ? undefined : announce, { client: '127.0.0.1' })
            .then(resolve, reject)
        })
      })
      received.catch(() => undefined)
      if (end) client.end(body)
      else client.write(body)
      return { received, client }
    },
  }
}

async function bytesOf(body: ResendableBody): Promise<Buffer> {
  if (Buffer.isBuffer(body)) return body
  const parts: Buffer[] = []
  for await (const part of body()) parts.push(part as Buffer)
  return Buffer.concat(parts)
}

/** The sizes of the files of the directory that this process has open, named or not. */
function openSizesIn(directory: string): number[] {
  return readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const file = `/proc/self/fd/${fd}`
      return readlinkSync(file).startsWith(directory) ? [statSync(file).size] : []
    } catch {
      return []
    }
  })
}

function openFilesIn(directory: string): number {
  return openSizesIn(directory).length
}

function openBytesIn(directory: string): number {
  return openSizesIn(directory).reduce((sum, sizeBytes) => sum + sizeBytes, 0)
}

async function expectNothingLeft({ receiver, spoolDirectory }: Rig): Promise<void> {
  expect(receiver.memoryBytes).toBe(0)
  expect(receiver.spoolFiles).toBe(0)
  expect(readdirSync(spoolDirectory)).toEqual([])
  await until(() => openFilesIn(spoolDirectory) === 0, 'its spool files are closed')
}

async function codeOf(received: Promise<ReceivedBody>): Promise<string> {
  const error: unknown = await received.then(
    () => undefined,
    (thrown: unknown) => thrown,
  )
  if (error instanceof ClusterError) return error.code
  throw new Error('No ClusterError', { cause: error })
}

describe('a body above 1 MiB with its length', () => {
  const body = patternBytes(mebibyte + 1)

  test('stays in memory if it arrives quickly, and keeps that memory until it is released', async () => {
    const it = await rig({ quickBodyMs: 600_000 })
    const received = await it.send(body).received
    const other = await it.send(Buffer.alloc(body.length)).received
    expect([it.receiver.spoolFiles, it.receiver.memoryBytes]).toEqual([0, 2 * body.length])
    expect((await bytesOf(received.body)).equals(body)).toBe(true)
    for (const each of [received, received, other]) each.release()
    await expectNothingLeft(it)
  })

  test('from a store keeps its known MD5, unless its CRC-32 differs', async () => {
    const it = await rig()
    const sums = { sizeBytes: body.length, checksum: crc32(body).toString(16).padStart(8, '0'), md5: 'known' }
    const received = await it.receiver.receiveStored(Readable.from([body]), sums, true)
    received.release()
    expect(received.md5).toBe('known')
    const other = Readable.from([Buffer.alloc(body.length)])
    await expect(it.receiver.receiveStored(other, sums, true)).rejects.toMatchObject({ code: 'COPY_DAMAGED' })
    await expectNothingLeft(it)
  })

  test('has the right MD5 if it has moved to a file halfway', async () => {
    const { receiver } = await rig({ quickBodyMs: 20 })
    async function* pausing() {
      yield body.subarray(0, 100_000)
      await until(() => receiver.spoolFiles === 1, 'it has moved')
      yield body.subarray(100_000)
    }
    const received = await receiver.receiveFrom(pausing(), body.length, true)
    received.release()
    expect(received.md5).toBe(hash('md5', body))
  })

  test('moves to a file when its client pauses', async () => {
    const it = await rig({ quickBodyMs: 20 })
    const sent = it.send(body.subarray(0, 100_000), { announce: body.length, end: false })
    await until(() => it.receiver.spoolFiles === 1 && it.receiver.memoryBytes === 0, 'it has moved')
    sent.client.end(body.subarray(100_000))
    const received = await sent.received
    expect((await bytesOf(received.body)).equals(body)).toBe(true)
    received.release()
    await expectNothingLeft(it)
  })
})

describe.each([
  ['with its length', false],
  ['in chunks', true],
])('a body sent %s', (_, chunked) => {
  test.each([1, 1000, mebibyte])('of %i bytes is held in memory', async (sizeBytes) => {
    const it = await rig()
    const body = patternBytes(sizeBytes)
    const received = await it.send(body, { chunked }).received
    expect(received.sizeBytes).toBe(sizeBytes)
    expect(Buffer.isBuffer(received.body)).toBe(true)
    expect((await bytesOf(received.body)).equals(body)).toBe(true)
    expect(it.receiver.memoryBytes).toBeGreaterThanOrEqual(sizeBytes)
    received.release()
    received.release()
    await expectNothingLeft(it)
  })

  test('above 1 MiB goes to an unnamed file, and can be read several times at once', async () => {
    const it = await rig({ quickBodyBytesMax: mebibyte })
    const body = patternBytes(mebibyte + 1)
    const received = await it.send(body, { chunked }).received
    expect(it.receiver.spoolFiles).toBe(1)
    expect(readdirSync(it.spoolDirectory)).toEqual([])
    const copies = await Promise.all([bytesOf(received.body), bytesOf(received.body)])
    for (const copy of copies) expect(copy.equals(body)).toBe(true)
    received.release()
    received.release()
    await expectNothingLeft(it)
  })

  test('goes to a file instead of waiting when the memory for bodies is used up', async () => {
    const it = await rig({ bodyMemoryBytesMax: 1000 })
    const holder = it.send(Buffer.alloc(10), { announce: 1000, end: false })
    await until(() => it.receiver.memoryBytes === 1000, 'the memory is taken')
    const received = await it.send(patternBytes(500), { chunked }).received
    expect(it.receiver.spoolFiles).toBe(1)
    expect((await bytesOf(received.body)).equals(patternBytes(500))).toBe(true)
    received.release()
    holder.client.destroy()
    expect(await codeOf(holder.received)).toBe('LENGTH_MISMATCH')
    await expectNothingLeft(it)
  })

  test('above the maximum blob size is refused', async () => {
    const it = await rig({ blobBytesMax: 2 * mebibyte })
    expect(await codeOf(it.send(patternBytes(2 * mebibyte + 1), { chunked }).received)).toBe('BLOB_TOO_LARGE')
    await expectNothingLeft(it)
  })

  test('of zero bytes is refused', async () => {
    const it = await rig()
    expect(await codeOf(it.send(Buffer.alloc(0), { chunked }).received)).toBe('LENGTH_REQUIRED')
    await expectNothingLeft(it)
  })

  test.each([
    ['in memory', 100_000],
    ['in a file', 3 * mebibyte],
  ])('leaves nothing when its client disconnects (%s)', async (__, sizeBytes) => {
    const it = await rig()
    const { received, client } = it.send(patternBytes(sizeBytes / 2), {
      chunked,
      announce: sizeBytes,
      end: false,
    })
    await until(() => it.receiver.memoryBytes + it.receiver.spoolFiles > 0, 'it is under way')
    client.destroy()
    expect(await codeOf(received)).toBe('LENGTH_MISMATCH')
    await expectNothingLeft(it)
  })

  test.each([
    ['in memory', 100_000],
    ['in a file', 3 * mebibyte],
  ])('that arrives too slowly is aborted (%s)', async (__, sizeBytes) => {
    const it = await rig({ bodyWindowMs: 100, bodyBytesPerSecondMin: 100_000_000 })
    const { received } = it.send(patternBytes(sizeBytes / 2), { chunked, announce: sizeBytes, end: false })
    expect(await codeOf(received)).toBe('BODY_TOO_SLOW')
    await expectNothingLeft(it)
  })
})

describe('a body passed to the library', () => {
  test('as bytes is used as it is', async () => {
    const { receiver } = await rig()
    const bytes = new Uint8Array([1, 2, 3])
    const { body, sizeBytes } = await receiver.receiveFrom(bytes, undefined)
    expect(sizeBytes).toBe(3)
    expect((body as Buffer).buffer).toBe(bytes.buffer)
  })

  test('as a stream that fails is refused with the stream error, and leaves nothing', async () => {
    const it = await rig()
    async function* breaking() {
      yield patternBytes(2 * mebibyte)
      throw new RangeError('broken')
    }
    await expect(it.receiver.receiveFrom(breaking(), undefined)).rejects.toThrow(RangeError)
    await expectNothingLeft(it)
  })

  test.each([99, 101])('of 100 bytes where %i were declared is refused', async (promised) => {
    const it = await rig()
    async function* source() {
      yield patternBytes(100)
    }
    expect(await codeOf(it.receiver.receiveFrom(source(), promised))).toBe('LENGTH_MISMATCH')
    expect(await codeOf(it.receiver.receiveFrom(patternBytes(100), promised))).toBe('LENGTH_MISMATCH')
    await expectNothingLeft(it)
  })
})

test('of bodies that fit on the disk one by one, but not together, some are spooled and the others are refused', async () => {
  const it = await rig({ quickBodyBytesMax: mebibyte }, 10 * mebibyte)
  const half = Buffer.alloc(1.5 * mebibyte)
  const sent = Array.from({ length: 6 }, () => it.send(half, { announce: 2 * half.length, end: false }))
  // The last 16 KiB of each may wait in memory.
  const writtenMin = 6 * (half.length - 16_384)
  await until(() => openBytesIn(it.spoolDirectory) >= writtenMin, 'half of each is there')
  for (const { client } of sent) client.end(half)
  const ends = await Promise.allSettled(sent.map(({ received }) => received))
  const whole = ends.flatMap((end) => (end.status === 'fulfilled' ? [end.value] : []))
  expect(whole.length).toBeGreaterThanOrEqual(1)
  expect(whole.length).toBeLessThanOrEqual(3)
  for (const end of ends) {
    if (end.status === 'rejected') expect(end.reason).toMatchObject({ code: 'SPOOL_FAILED' })
  }
  for (const received of whole) received.release()
  await expectNothingLeft(it)
  const after = await it.send(Buffer.alloc(9 * mebibyte)).received
  after.release()
  expect(await codeOf(it.send(Buffer.alloc(11 * mebibyte)).received)).toBe('SPOOL_FAILED')
  await expectNothingLeft(it)
})
