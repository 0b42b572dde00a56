// Many photos in one request: each of them is stored or refused individually, and a body that is not a batch changes nothing.
import {
  type BatchRecord,
  encodeBatch,
  onlyNewStatus,
  readBatch,
  Secret,
  signDaemonRequest,
} from '@backpack/protocol'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import {
  httpPaths,
  runDaemon,
  type RunningDaemon,
  type RunOptions,
  untilDelivered,
} from '../../helpers/daemon.js'

const target = '/-/blobs'
const secretText = 'the secret of this cluster'
const version = 0x0196_f0a1_b2c3_0001n
const photos: BatchRecord[] = ['a', 'b', 'c'].map((name) => ({
  name,
  version,
  data: Buffer.from(`of ${name}`),
}))

function requestOf(body: Buffer, ...more: string[]): Buffer {
  return requestFor(target, body, ...more)
}

function requestFor(requested: string, body: Buffer, ...more: string[]): Buffer {
  const head = [`POST ${requested} HTTP/1.1`, 'Host: a', `Content-Length: ${body.length}`, ...more]
  return Buffer.concat([Buffer.from(`${head.join('\r\n')}\r\n\r\n`), body])
}

/** The store's result for each photo. */
async function send({ port }: Pick<RunningDaemon, 'port'>, body: Buffer, ...more: string[]) {
  const response = await requestOnce(port, requestOf(body, ...more))
  if (response.status !== 200) {
    const { code } = JSON.parse(response.body.toString()) as { code: string }
    return [response.status, code]
  }
  const batch = readBatch(response.body)
  if (typeof batch === 'string') throw new Error(batch)
  return batch.records.map(({ status, data }) =>
    data.length === 0 ? status : [status, (JSON.parse(data.toString()) as { code: string }).code],
  )
}

async function namesIn({ store }: RunningDaemon): Promise<string[]> {
  const names: string[] = []
  for await (const { info } of store.scan()) names.push(info.name)
  return names
}

describe.each(httpPaths)('$httpPath', ({ fastLane }) => {
  const run = (options: RunOptions = {}) => runDaemon({ fastLane, ...options })

  test('photos of one request share one write', async () => {
    const daemon = await run()
    const many = Array.from({ length: 1_000 }, (_, at) => ({
      name: `n${at}`,
      version,
      data: Buffer.from(`${at}`),
    }))
    expect(await send(daemon, encodeBatch(many).bytes)).toEqual(many.map(() => 201))
    expect(await namesIn(daemon)).toEqual(many.map(({ name }) => name))
    expect((await daemon.store.stats()).puts).toMatchObject({ count: 1_000 })
  })

  test('photos that arrive twice at once are stored once, and a newer one replaces them', async () => {
    const daemon = await run()
    const { bytes } = encodeBatch(photos)
    const newer = encodeBatch(photos.map((photo) => ({ ...photo, version: version + 1n }))).bytes
    const [first, second] = await Promise.all([send(daemon, bytes), send(daemon, bytes)])
    expect(photos.map((_, at) => [first[at], second[at]].sort())).toEqual(photos.map(() => [201, 204]))
    expect(await send(daemon, newer)).toEqual([201, 201, 201])
    expect(await send(daemon, bytes)).toEqual(photos.map(() => [409, 'VERSION_CONFLICT']))
    expect((await daemon.store.head('b'))?.version).toBe(version + 1n)
    expect((await daemon.store.stats()).keyMap.names).toBe(3)
  })

  test('each photo is refused individually', async () => {
    const daemon = await run({ storeOptions: { reserveBytes: 0 } })
    const damaged = encodeBatch([
      ...photos,
      { name: 'large', version, data: Buffer.alloc(1024 * 1024 + 1) },
      { name: 'bare-header', version, metadata: Buffer.from('host: a\r\n') },
      { name: 'unsorted', version, metadata: Buffer.from('expires: 0\r\ncache-control: a\r\n') },
      { name: 'marked', version, metadata: Buffer.from('!: a\r\n') },
      { name: 'no-version', data: Buffer.from('x') },
      { name: 'ended', data: Buffer.from('x'), expirySeconds: 1 },
      { name: 'empty', data: Buffer.alloc(0) },
      { name: 'twice', version, data: Buffer.from('x') },
      { name: 'twice', version: version - 1n, data: Buffer.from('x') },
    ]).bytes
    // The last byte of the photo b.
    damaged[damaged.indexOf('of b') + 3]! ^= 1
    expect(await send(daemon, damaged)).toEqual([
      ...[201, [400, 'CHECKSUM_MISMATCH'], 201, [413, 'BLOB_TOO_LARGE']],
      ...[
        [400, 'HEADERS_INVALID'],
        [400, 'HEADERS_INVALID'],
        [400, 'HEADERS_INVALID'],
      ],
      ...[201, [400, 'HEADERS_INVALID'], [411, 'LENGTH_REQUIRED'], 201, [409, 'VERSION_CONFLICT']],
    ])
    expect((await namesIn(daemon)).sort()).toEqual(['a', 'c', 'no-version', 'twice'])
  })

  test('a photo is stored only if its name is new, if that is requested', async () => {
    const daemon = await run()
    await daemon.store.put('a', Buffer.from('older'), { version: version - 1n })
    const onlyNew = photos.map((photo) => ({ ...photo, status: onlyNewStatus }))
    expect(await send(daemon, encodeBatch(onlyNew).bytes)).toEqual([[412, 'PRECONDITION_FAILED'], 201, 201])
    expect((await daemon.store.get('a'))?.data.toString()).toBe('older')
  })

  describe('nothing is stored', () => {
    const { bytes } = encodeBatch(photos)
    const changed = (at: number) => {
      const copy = Buffer.from(bytes)
      copy[at]! ^= 1
      return copy
    }
    test.each([
      ['of another kind of body', Buffer.from('{}'), [400, 'BATCH_INVALID']],
      ['of no body', Buffer.alloc(0), [400, 'BATCH_INVALID']],
      ['of another format', changed(4), [400, 'BATCH_INVALID']],
      ['with a damaged head', changed(40), [400, 'BATCH_INVALID']],
      ['without its end', bytes.subarray(0, -1), [400, 'BATCH_INVALID']],
      ['of more than 8 MiB', Buffer.alloc(8 * 1024 * 1024 + 1), [413, 'BLOB_TOO_LARGE']],
    ])('%s', async (_, body, rejection) => {
      const daemon = await run()
      expect(await send(daemon, body)).toEqual(rejection)
      expect(await namesIn(daemon)).toEqual([])
    })

    test('when the client disconnects, and its memory is free again', async () => {
      const daemon = await run()
      const connection = await RawConnection.open(daemon.port)
      connection.write(requestOf(bytes).subarray(0, -1))
      const usedBytes = async () => (await daemon.store.stats()).bodyMemoryBytes
      await until(async () => (await usedBytes()) === bytes.length, 'the store waits for the rest')
      connection.close()
      await until(async () => (await usedBytes()) === 0, 'the store has given it up')
      expect(await namesIn(daemon)).toEqual([])
    })
  })

  describe('with a cluster secret', () => {
    const secret = new Secret(secretText)
    const { bytes, checksum } = encodeBatch(photos)

    function signatureOf(body: Buffer, sum = checksum): string {
      const signed = { sizeBytes: body.length, checksum: sum.toString(16).padStart(8, '0') }
      const request = { method: 'POST', target, version: undefined, contentType: undefined, ...signed }
      return `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signDaemonRequest(secret, request)}`
    }

    test('a signed batch is stored, and no other one', async () => {
      const daemon = await run({ clusterSecret: secretText })
      expect(await send(daemon, bytes)).toEqual([403, 'SIGNATURE_REQUIRED'])
      const other = encodeBatch(photos.map((photo) => ({ ...photo, name: 'x' })))
      expect(await send(daemon, other.bytes, signatureOf(bytes))).toEqual([400, 'CHECKSUM_MISMATCH'])
      expect(await send(daemon, bytes, signatureOf(bytes, crc32(bytes)))).toEqual([400, 'CHECKSUM_MISMATCH'])
      expect(await namesIn(daemon)).toEqual([])
      expect(await send(daemon, bytes, signatureOf(bytes))).toEqual([201, 201, 201])
    })

    test('each photo must state its version', async () => {
      const daemon = await run({ clusterSecret: secretText })
      const batch = encodeBatch([{ name: 'a', data: Buffer.from('x') }, photos[1]!])
      const signature = signatureOf(batch.bytes, batch.checksum)
      expect(await send(daemon, batch.bytes, signature)).toEqual([[400, 'VERSION_REQUIRED'], 201])
    })
  })

  test('the limits of the store apply', async () => {
    const small = await run({ storeOptions: { blobBytesMax: 4 } })
    const batch = encodeBatch([photos[0]!, { ...photos[1], data: Buffer.from('meows') }])
    expect(await send(small, batch.bytes)).toEqual([201, [413, 'BLOB_TOO_LARGE']])
    const full = await run({ storeOptions: { reserveBytes: 2 ** 52 } })
    expect(await send(full, batch.bytes)).toEqual([
      [507, 'DISK_FULL'],
      [507, 'DISK_FULL'],
    ])
    await full.store.close()
    expect(await send(full, batch.bytes)).toEqual([503, 'STORE_CLOSED'])
  })

  test('batches, uploads and reads alternate on a connection', async () => {
    const { port } = await run()
    const connection = await RawConnection.open(port)
    for (let round = 0; round < 12; round++) {
      const { bytes } = encodeBatch([{ name: `${round}`, data: Buffer.from('of a batch') }])
      const request = requestOf(bytes)
      connection.write(request.subarray(0, 90 + round * 5))
      await untilDelivered()
      connection.write(request.subarray(90 + round * 5))
      expect((await connection.read())?.status).toBe(200)
      if (round < 10) continue
      connection.write(`PUT /put-${round} HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx`)
      expect((await connection.read())?.status).toBe(201)
      connection.write(`GET /${round} HTTP/1.1\r\nHost: a\r\n\r\n`)
      expect((await connection.read())?.body.toString()).toBe('of a batch')
    }
  })

  test('a request pipelined after a batch gets a response, or the connection closes after the batch', async () => {
    const { port } = await run()
    const connection = await RawConnection.open(port)
    const request = requestOf(encodeBatch([{ name: 'a', data: Buffer.from('x') }]).bytes)
    connection.write(request.subarray(0, -1))
    await untilDelivered()
    connection.write(Buffer.concat([request.subarray(-1), Buffer.from('GET /a HTTP/1.1\r\nHost: a\r\n\r\n')]))
    expect((await connection.read())?.status).toBe(200)
    const behind = await connection.read()
    expect([undefined, 'x']).toContain(behind?.body.toString())
  })
})
