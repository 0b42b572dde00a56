// One contract for the store client against a real store, whether it connects to the port or calls the store in its own process.
import { attributeHeaders, crc32, formatChecksum, noVersion, Secret, uncached } from '@backpack/protocol'
import { HttpNodeClient, StoredVariants, StoreFences, StoreRequests } from '@backpack/store-client'
import { ReusedBuffers } from '@backpack/system'
import { SimulatedDisks } from '@backpack/test-cluster/simulated-disks'
import { until } from '@backpack/test-cluster/until'
import { randomBytes, randomUUID } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { slotsPerStore } from '../../src/engine/disk/thread-share.js'
import { CallResponse } from '../../src/http/direct/call-streams.js'
import { memoryLog, runDaemon, type RunOptions } from '../helpers/daemon.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'
import { flipBit, volumePath } from '../helpers/volume-on-disk.js'

const secret = 'the secret of this cluster'
const small = randomBytes(20_000)
const unchunked = randomBytes(200_000)
const medium = randomBytes(300_000)
const large = randomBytes(2_500_000)
const sizes = [small, unchunked, medium, large].map((data) => ({ sizeBytes: data.length, data }))
const withHeaders = [
  { [attributeHeaders.etag]: 'd41d8cd98f00b204e9800998ecf8427e' },
  { 'cache-control': 'max-age=5', 'x-amz-meta-place': 'Zürich' },
].flatMap((headers: Record<string, string>) => sizes.map((size) => ({ ...size, headers })))
const inBucket = '/-/b/photos/a.jpg'

const versionAt = (step: number) =>
  ((BigInt(Date.UTC(2020, 0)) << 16n) + BigInt(step)).toString(16).padStart(16, '0')
const checksumOf = (data: Buffer) => formatChecksum(crc32(data))
const refused = (status: number, code: string) => ({ code: 'NODE_REFUSED', details: { status, code } })

type PutOptions = Partial<Parameters<HttpNodeClient['put']>[3]>

/** Holds every write until release(). */
function heldDisk() {
  const disk = new FaultyDisk()
  let release = (): void => undefined
  let heldWrites = 0
  return {
    disk,
    hold() {
      const released = new Promise<void>((resolve) => (release = resolve))
      disk.beforeWrite = () => (heldWrites++, released)
      onTestFinished(() => release())
    },
    reached: () => until(() => heldWrites > 0, 'a write has reached the disk'),
    release: () => release(),
  }
}

describe.each(['socket', 'direct'])('over the %s transport', (transport) => {
  async function start({ idleMs = 5_000, ...options }: RunOptions & { idleMs?: number } = {}) {
    const { log, written } = memoryLog('debug')
    const daemon = await runDaemon({ clusterSecret: secret, refuseUnsignedReads: true, log, ...options })
    const node = { id: '1', url: daemon.url.slice(0, -1), storeUuid: daemon.store.uuid }
    const state = { model: 5 }
    const shared = {
      clusterSecret: new Secret(secret),
      fences: new StoreFences({ model: () => state.model }),
      directStores: transport === 'direct' ? new Map([[node.url, daemon.direct]]) : undefined,
    }
    const client = new HttpNodeClient({ ...shared, idleMs })
    const requests = new StoreRequests({
      ...shared,
      connectionsPerNodeMax: 8,
      connectMs: 5_000,
      silenceMsMax: idleMs,
    })
    onTestFinished(async () => void (await Promise.all([client.close(), requests.close()])))
    const optionsOf = (data: Buffer, more?: PutOptions) => ({
      sizeBytes: data.length,
      contentType: 'image/jpeg',
      version: versionAt(1),
      checksum: checksumOf(data),
      ...more,
    })
    const put = (path: string, data: Buffer, more?: PutOptions) =>
      client.put(node, path, data, optionsOf(data, more))
    const get = (path: string, headers: Record<string, string> = {}) =>
      requests.request(node, { method: 'GET', path, headers, mayRepeat: 'freely' })
    const read = async (path: string) => buffer((await get(path)).body)
    return { daemon, node, client, requests, state, written, optionsOf, put, get, read }
  }

  test('reads that the caller has given up leave the queue of the disk, and the others stay', async () => {
    const disks = new SimulatedDisks()
    const { daemon, node, client, put, written } = await start({ storeOptions: { files: disks.files } })
    disks.recoverAtEnd()
    for (const { sizeBytes, data } of sizes) await put(`/${sizeBytes}`, data)
    const { disk } = daemon.store
    const reads = vi.spyOn(disk, 'forClient')
    disks.at(daemon.path).hang()
    const wanted = Array.from({ length: slotsPerStore() + 2 }, () => daemon.store.get(`${small.length}`))
    const leaving = new AbortController()
    for (const { sizeBytes } of sizes)
      for (const method of ['get', 'head'] as const)
        client[method](node, `/${sizeBytes}`, leaving.signal).catch(() => undefined)
    await until(() => reads.mock.calls.length === wanted.length + 2 * sizes.length, 'all reads wait')
    const { stalledMs } = disk.report()
    await until(() => disk.report().stalledMs > stalledMs + 300, 'an end no longer counts as a half-close')

    leaving.abort()

    await expect
      .poll(() => reads.mock.settledResults.slice(wanted.length).map(({ type }) => type))
      .toEqual(Array(2 * sizes.length).fill('rejected'))
    disks.at(daemon.path).recover()
    for (const read of await Promise.all(wanted)) expect(read?.data.equals(small)).toBe(true)
    expect(written.join()).not.toContain('request failed')
  })

  test('a name that is missing from a bucket is known without a request, or on the fast path', async () => {
    const { node, client, put, get, written } = await start()
    expect(client.lacks(node, inBucket.slice(1))).toBe(transport === 'direct')
    expect(await get(inBucket)).toMatchObject({ status: 404, headers: { 'cache-control': uncached } })
    expect(written.map((line): unknown => JSON.parse(line))).toContainEqual(
      expect.objectContaining({ status: 404, lane: transport === 'direct' ? 'direct' : 'fast' }),
    )
    await put(inBucket, small)
    expect(client.lacks(node, inBucket.slice(1))).toBe(false)
  })

  test.each(withHeaders)(
    'stores and reads $sizeBytes bytes with $headers, cold and hot',
    async ({ data, headers }) => {
      const { node, client, put } = await start()
      const etag = `"${versionAt(1)}-${checksumOf(data)}"`
      expect(await put('/a%20b', data, { metadata: { headers, expiresAtMs: undefined } })).toMatchObject({
        created: true,
        etag,
      })
      expect(await put('/a%20b', data, { metadata: { headers, expiresAtMs: undefined } })).toMatchObject({
        created: false,
        etag,
      })
      const blob = { etag, headers, sizeBytes: data.length, contentType: 'image/jpeg' }
      for (let round = 0; round < 2; round++) {
        const found = await client.get(node, '/a%20b')
        expect(found).toMatchObject({ blob: { ...blob, lastModified: 'Wed, 01 Jan 2020 00:00:00 GMT' } })
        expect(found.outcome === 'found' && (await buffer(found.body)).equals(data)).toBe(true)
        expect(await client.head(node, '/a%20b')).toMatchObject({ blob })
        expect(await client.lookUp(node, 'a b')).toMatchObject({ blob })
      }
    },
  )

  test('serves the reads of a bucket without the routes', async () => {
    const { daemon, get } = await start()
    const routed = vi.spyOn(CallResponse.prototype, 'writeHead')
    for (const [at, data] of [small, unchunked, large].entries()) {
      await daemon.store.put(`${inBucket.slice(1)}${at}`, data)
      for (const _ of ['cold', 'recent'])
        expect((await buffer((await get(inBucket + at)).body)).equals(data)).toBe(true)
    }
    const range = await get(`${inBucket}2`, { Range: 'bytes=262000-' })
    expect((await buffer(range.body)).equals(large.subarray(262_000))).toBe(true)
    expect(routed).not.toHaveBeenCalled()
  })

  test('gives each of many concurrent readers its own photo', async () => {
    const { put, read } = await start()
    const photos = Array.from({ length: 12 }, (_, at) => randomBytes(70_000 + 17_000 * at))
    await Promise.all(photos.map((data, at) => put(`/${at}`, data)))
    for (let round = 0; round < 2; round++) {
      const results = await Promise.all(photos.map((_, at) => read(`/${at}`)))
      expect(results.map(checksumOf)).toEqual(photos.map(checksumOf))
    }
  })

  test('serves ranges and conditions', async () => {
    const { put, get, read } = await start()
    await put('/a', small)
    await read('/a')
    const part = await get('/a', { Range: 'bytes=10-19' })
    expect([part.status, await buffer(part.body)]).toEqual([206, small.subarray(10, 20)])
    expect((await get('/a', { Range: 'bytes=20000-' })).status).toBe(416)
    expect((await get('/a', { 'If-Match': '"other"' })).status).toBe(412)
    expect((await get('/a', { 'If-None-Match': String(part.headers['etag']) })).status).toBe(304)
  })

  test('serves short ranges of a large blob, and none from a damaged chunk', async () => {
    const { daemon, put, get } = await start()
    await put('/a', large, { metadata: { headers: { 'x-amz-meta-place': 'Bern' }, expiresAtMs: undefined } })
    const whole = await get('/a')
    await buffer(whole.body)
    const { etag, 'content-type': type } = whole.headers
    const ranges = [
      [0, 0],
      [262_000, 327_535],
      [1, 262_144],
      [2_499_990, 2_499_999],
      [2_499_990, 2_500_010],
    ] as const
    for (const [first, last] of ranges) {
      const part = await get('/a', { Range: `bytes=${first}-${last}`, 'If-Match': String(etag) })
      const wanted = large.subarray(first, last + 1)
      expect([part.status, (await buffer(part.body)).equals(wanted)]).toEqual([206, true])
      expect(part.headers).toMatchObject({
        etag,
        'x-amz-meta-place': 'Bern',
        'content-type': type,
        'content-range': `bytes ${first}-${first + wanted.length - 1}/${large.length}`,
      })
    }
    expect((await get('/a', { Range: 'bytes=0-9', 'If-Match': '"other"' })).status).toBe(412)
    expect((await get('/a', { Range: 'bytes=2500000-2500009' })).status).toBe(416)

    const { location } = (await daemon.store.head('a'))!
    flipBit(volumePath(daemon.path, location.volumeId), location.offsetBytes + 100_000, 1)
    expect((await get('/a', { Range: 'bytes=0-9' })).status).toBe(500)
    await daemon.store.delete('a')
    expect((await get('/a', { Range: 'bytes=300000-300009' })).status).toBe(410)
  })

  test('reports misses, tombstones and newer versions', async () => {
    const { node, client, put, read } = await start()
    expect(await client.get(node, '/a')).toEqual({ outcome: 'missing' })
    expect(await client.lookUp(node, 'a')).toEqual({ outcome: 'missing' })
    await put('/a', small)
    await read('/a')
    const deleted = { outcome: 'deleted', version: versionAt(3) }
    expect(await client.delete(node, '/a', versionAt(3))).toEqual(deleted)
    expect(await client.get(node, '/a')).toEqual(deleted)
    expect(await client.lookUp(node, 'a')).toEqual(deleted)
    expect(await put('/a', small, { version: versionAt(2) })).toEqual({ ...deleted, outcome: 'older' })
  })

  test('stores concurrent uploads, lists them, and copies them in batches', async () => {
    const { node, client, put, read } = await start()
    const names = Array.from({ length: 12 }, (_, at) => `n${at + 10}`)
    await Promise.all(names.map((name) => put(`/${name}`, Buffer.from(name))))
    const lines = String(await buffer(await client.getStream(node, '/-/names?prefix=n1')))
    expect(lines.match(/n1\d/g)).toEqual(names.slice(0, 10))
    const photos = await client.batches.fetch(
      node,
      names.map((name) => ({ name, version: undefined })),
    )
    expect(photos && (await client.batches.store(node, photos))).toHaveLength(names.length)
    for (const name of names) expect(String(await read(`/${name}`))).toBe(name)
    expect(String(await buffer(await client.getStream(node, `/-/digest?before=${Date.now()}`)))).toContain(
      '12',
    )
  })

  test('stores a variant only for the version of its original', async () => {
    const { node, requests, put } = await start()
    await put('/a', small)
    const variants = new StoredVariants(requests)
    const address = { name: 'a', version: versionAt(1), key: 'w400' }
    const variant = { contentType: 'image/webp', data: small.subarray(0, 999) }
    expect(await variants.put(node, address, variant)).toBe(true)
    for (let round = 0; round < 2; round++) expect(await variants.get(node, address)).toMatchObject(variant)
    await put('/a', small, { version: versionAt(2) })
    expect(await variants.get(node, address)).toBeUndefined()
  })

  test('rejects an outdated model, and an unexpected version', async () => {
    const { node, client, state, put, get, read } = await start()
    await put(inBucket, small, { fence: {} })
    await read(inBucket)
    const unexpected = await put(inBucket, medium, { version: versionAt(2), fence: { expected: noVersion } })
    expect(unexpected).toEqual({ outcome: 'older', version: versionAt(1) })
    state.model = 4
    const outdated = { code: 'MODEL_OUTDATED', details: { model: 5 } }
    await expect(get(inBucket)).rejects.toMatchObject(outdated)
    await expect(client.lookUp(node, inBucket.slice(1))).rejects.toMatchObject(outdated)
    await expect(put(inBucket, small, { version: versionAt(2), fence: {} })).rejects.toMatchObject(outdated)
    await expect(client.delete(node, inBucket, versionAt(2), undefined, {})).rejects.toMatchObject(outdated)
  })

  test('rejects a write whose deadline passes while it waits for its name', async () => {
    const { disk, hold, reached, release } = heldDisk()
    const { daemon, put, read } = await start({ storeOptions: { files: disk } })
    await put('/other', small, { fence: {} })
    hold()
    const first = daemon.store.put('a', small, { version: BigInt(`0x${versionAt(1)}`) })
    await reached()
    const deadlineMs = performance.now() + 50
    const late = put('/a', small.subarray(1), { version: versionAt(2), fence: { deadlineMs } }).catch(
      (error: unknown) => error,
    )
    await until(() => performance.now() > deadlineMs + 5, 'the deadline has passed')
    release()
    await first
    expect(await late).toMatchObject({ code: 'DEADLINE_EXCEEDED' })
    expect((await read('/a')).equals(small)).toBe(true)
  })

  test.each(sizes)('refuses $sizeBytes bytes with a wrong checksum, or above the limit', async ({ data }) => {
    const { node, client, put } = await start({ storeOptions: { blobBytesMax: data.length - 1 } })
    const wrong = put('/a', data.subarray(1), { checksum: '00000001' })
    await expect(wrong).rejects.toMatchObject({ details: { code: 'CHECKSUM_MISMATCH' } })
    await expect(put('/a', data)).rejects.toMatchObject(refused(413, 'BLOB_TOO_LARGE'))
    expect(await client.head(node, '/a')).toEqual({ outcome: 'missing' })
  })

  test('applies the rules for names and headers', async () => {
    const { put, get } = await start()
    await expect(put(`/${'a'.repeat(2_000)}`, small)).rejects.toMatchObject({
      details: { code: 'NAME_TOO_LONG' },
    })
    await expect(put('/stats', small)).rejects.toMatchObject({ details: { code: 'NAME_RESERVED' } })
    await expect(put('/a', small, { version: undefined })).rejects.toMatchObject({
      details: { code: 'VERSION_REQUIRED' },
    })
    await expect(put('/a', small, { contentType: 'multipart/form-data' })).rejects.toMatchObject(
      refused(415, 'MEDIA_TYPE_REFUSED'),
    )
    await expect(put('/a', small, { contentType: 'a\r\nb: c' })).rejects.toMatchObject(
      refused(400, 'BAD_REQUEST'),
    )
    expect((await get('/a', { 'X-A': 'a'.repeat(17_000) })).status).toBe(431)
    expect((await get('/%ff')).status).toBe(400)
  })

  test('serves no damaged byte', async () => {
    const { daemon, node, client, read } = await start()
    for (const [name, data] of [
      ['small', small],
      ['unchunked', unchunked],
      ['large', large],
    ] as const) {
      const { location } = await daemon.store.put(name, data)
      await read(`/${name}`)
      flipBit(
        volumePath(daemon.path, location.volumeId),
        location.offsetBytes + location.lengthBytes - 100,
        1,
      )
    }
    for (const path of ['/small', '/unchunked'])
      await expect(client.get(node, path)).rejects.toMatchObject(refused(500, 'BLOB_DAMAGED'))
    await expect(read('/large')).rejects.toMatchObject({ code: 'NODE_AWAY' })
  })

  test('stores a body that is still arriving, and nothing of one that fails', async () => {
    const { node, client, optionsOf, read } = await start()
    const failure = new Error('The client has left')
    function* chunks(isWhole: boolean) {
      yield large.subarray(0, 1_500_000)
      if (!isWhole) throw failure
      yield large.subarray(1_500_000)
    }
    const options = optionsOf(large, { isArriving: true, checksum: '00000000', fence: {} })
    await expect(client.put(node, '/a', () => Readable.from(chunks(false)), options)).rejects.toBe(failure)
    expect(await client.head(node, '/a')).toEqual({ outcome: 'missing' })
    await client.put(node, '/a', () => Readable.from(chunks(true)), options)
    expect((await read('/a')).equals(large)).toBe(true)
  })

  test('gives up on a store whose disk has stalled', async () => {
    const { disk, hold, release } = heldDisk()
    const { put } = await start({ storeOptions: { files: disk }, idleMs: 50 })
    hold()
    await expect(put('/a', small)).rejects.toMatchObject({ code: 'NODE_AWAY' })
    release()
  })

  test.each(sizes)('does not read $sizeBytes bytes of the caller after an abort', async ({ data }) => {
    const { disk, hold, reached, release } = heldDisk()
    const { daemon, put } = await start({ storeOptions: { files: disk } })
    await put('/other', data)
    hold()
    const abort = new AbortController()
    const own = Buffer.from(data)
    const aborted = put('/a', own, { signal: abort.signal }).catch((error: unknown) => error)
    await reached()
    abort.abort()
    expect(await aborted).toBe(abort.signal.reason)
    own.fill(0)
    const other = put('/b', Buffer.alloc(data.length, 1))
    release()
    await other
    // The write may have been completed or not, but never with other bytes.
    await put('/a', data)
    expect((await daemon.store.get('a'))?.data.equals(data)).toBe(true)
  })

  test('keeps a pooled body intact if its caller gives up during the write', async () => {
    const { disk, hold, reached, release } = heldDisk()
    const { daemon, put } = await start({ storeOptions: { files: disk } })
    await put('/other', large)
    hold()
    const pool = new ReusedBuffers({ isReadOnly: true })
    const own = pool.take(large.length).fill(large)
    const abort = new AbortController()
    const aborted = put('/a', own, { signal: abort.signal }).catch((error: unknown) => error)
    await reached()
    abort.abort()
    await aborted
    pool.giveBack(own)
    expect(pool.take(large.length).fill(0).buffer !== own.buffer).toBe(transport === 'direct')
    release()
    await until(async () => (await daemon.store.head('a')) !== undefined, 'the write has ended')
    expect((await daemon.store.get('a'))?.data.equals(large)).toBe(true)
  })

  test.each(sizes)('shares no memory with a caller that has read $sizeBytes bytes', async ({ data }) => {
    const { put, get, read } = await start()
    const own = Buffer.from(data)
    await put('/a', own)
    await put('/b', own.fill(7))
    await read('/a')
    const unread = await get('/a')
    const kept = (await (await get('/a')).body.toArray()) as Buffer[]
    for (const chunk of (await (await get('/a')).body.toArray()) as Buffer[]) chunk.fill(0)
    for (let round = 0; round < 3; round++) expect((await read('/b')).equals(own)).toBe(true)
    for (const bytes of [Buffer.concat(kept), await buffer(unread.body), await read('/a')])
      expect(bytes.equals(data)).toBe(true)
  })

  test.each(sizes)(
    'leaves a chunk of $sizeBytes bytes alone once its handler has paused',
    async ({ data }) => {
      const { node, requests, put, read } = await start()
      await put('/a', data)
      await put('/b', Buffer.alloc(data.length))
      for (const path of ['/a', '/b']) await read(path)
      const views: Buffer[] = []
      const request = { method: 'GET', path: '/a', headers: {}, mayRepeat: 'freely' } as const
      const ends: unknown[] = []
      const controller = requests.dispatch(node, request, {
        onHead: () => undefined,
        onData: ({ memory, start, end }) => views.push(memory.subarray(start, end)) < 0,
        onEnd: () => ends.push('end'),
        onError: (error) => ends.push(error),
      })
      await until(() => views.length > 0, 'a chunk has arrived')
      await read('/b')
      expect([views.length, ends]).toEqual([1, []])
      controller.abort(new Error('Not wanted'))
      expect(ends).toMatchObject([{ message: 'Not wanted' }])
      // A client's socket may still be sending the chunk.
      await Promise.all([read('/b'), read('/b'), read('/b')])
      expect(views[0]?.equals(data.subarray(0, views[0].length))).toBe(true)
    },
  )

  test('finishes a write when the daemon drains, and is unreachable afterwards', async () => {
    const { disk, hold, reached, release } = heldDisk()
    const { daemon, node, client, put } = await start({ storeOptions: { files: disk } })
    await put('/other', small)
    hold()
    const stored = put('/a', small)
    await reached()
    const events: string[] = []
    const drained = daemon.drain().then(() => events.push('drained'))
    await expect(client.getJson(node, '/-/stats')).rejects.toMatchObject({ code: 'NODE_AWAY' })
    expect(events).toEqual([])
    release()
    expect(await stored).toMatchObject({ created: true })
    await drained
    await expect(client.get(node, '/a')).rejects.toMatchObject({ code: 'NODE_AWAY' })
  })

  test('ends a download that is not read when the drain runs out of time', async () => {
    const { daemon, get } = await start({ limits: { drainMs: 20 } })
    await daemon.store.put('a', Buffer.alloc(16_000_000))
    const { body } = await get('/a')
    await daemon.drain()
    await expect(buffer(body)).rejects.toMatchObject({ code: 'NODE_AWAY' })
  })

  test('takes back the memory of a download that is not read', async () => {
    const { daemon, written, get } = await start({ limits: { stalledMs: 200, answerBytesPerSecondMin: 1e9 } })
    await daemon.store.put('a', Buffer.alloc(16_000_000))
    const { body } = await get('/a')
    await until(() => daemon.store.downloads.usedBytes === 0 && written.length > 0, 'the download has ended')
    await expect(buffer(body)).rejects.toMatchObject({ code: 'NODE_AWAY' })
  })

  test('refuses a request that is meant for another store', async () => {
    const { node, client, optionsOf } = await start()
    const put = client.put({ ...node, storeUuid: randomUUID() }, '/a', small, optionsOf(small))
    await expect(put).rejects.toThrow('another store has this address')
  })

  test('counts and logs each request', async () => {
    const { node, client, written, put, read } = await start()
    await put('/a', small)
    for (const path of ['/a', '/a', '/b']) await read(path)
    await until(() => written.length === 4, 'all requests are logged')
    const lines = written.map((line) => JSON.parse(line) as { status: number; lane?: string })
    expect(lines.map(({ status }) => status)).toEqual([201, 200, 200, 404])
    expect(lines.map(({ lane }) => lane === 'direct')).toEqual(Array(4).fill(transport === 'direct'))
    expect(String(await buffer(await client.getStream(node, '/-/metrics')))).toMatch(
      /method="GET",status="200"} 2/,
    )
  })
})
