// Large bodies pass through reused memory. No client may get or store bytes of another one, however slowly it reads.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { hash, randomBytes } from 'node:crypto'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { flipBit, volumePath } from '../../../../store/test/helpers/volume-on-disk.js'
import { SpoolFile } from '../../../src/core/receive/spool-file.js'
import { formOf, formType, signPolicy } from './forms.js'
import { bytesOf, headOf, prepare } from './signing.js'
import { replacing, type Sent, smallS3 } from './small-s3.js'

const forms: Sent[] = [{}, { expiresIn: 60 }, { framing: 'signed with trailer' }, { framing: 'unsigned' }]

/** The requests that reach node:http on a port, and so have left the fast path. */
function watchRequests(port: number): IncomingMessage[] {
  const requests: IncomingMessage[] = []
  const onStart = (message: unknown) => {
    const { request } = message as { request: IncomingMessage }
    if (request.socket.localPort === port) requests.push(request)
  }
  subscribe('http.server.request.start', onStart)
  onTestFinished(() => void unsubscribe('http.server.request.start', onStart))
  return requests
}

test.each([false, true])('only a writer gets memory for a large upload (combined: %s)', async (combined) => {
  const buckets = { photos: { wendy: 2, rita: 0 } }
  // No sweep hands a slow body over to node:http.
  const { s3, outcome, metrics } = await smallS3({ combined, buckets, limits: { checkEveryMs: 600_000 } })
  const requests = watchRequests(s3.port)
  const body = Buffer.alloc(2_000_000)
  expect([await outcome('PUT /photos/a', { body }), requests.length]).toEqual(['200', 0])
  for (const user of [undefined, 'stranger', 'rita', 'wendy']) {
    const request = await prepare('PUT', '/photos/a', { user, body, headers: { host: 'localhost' } })
    const client = await RawConnection.open(s3.port)
    // wendy's signature is for another key.
    client.write(headOf({ ...request, target: '/photos/b' }))
    expect((await client.read())?.status, user).toBe(403)
    expect(await metrics()).toContain('_body_memory_bytes 0\n')
    client.close()
  }
})

test('an upload with Expect and Connection: close stays on the fast path, which then closes', async () => {
  const { ask, s3 } = await smallS3({ limits: { quickBodyMs: 600_000 } })
  const requests = watchRequests(s3.port)
  // More than one piece for the thread that hashes it.
  const body = randomBytes(5_000_000)
  const request = await prepare('PUT', '/photos/a', { user: 'wendy', body })
  const client = await RawConnection.open(s3.port)
  const ended = once(client.socket, 'end')
  client.write(
    headOf({ ...request, headers: { ...request.headers, expect: '100-continue', connection: 'close' } }),
  )
  expect((await client.read())?.status).toBe(100)
  client.write(body)
  expect((await client.read())?.headers).toEqual(
    expect.arrayContaining([
      ['ETag', `"${hash('md5', body)}"`],
      ['Connection', 'close'],
    ]),
  )
  await ended
  expect(requests).toEqual([])
  expect((await ask('GET /photos/a')).body.equals(body)).toBe(true)
})

test('a quick form and ten parts of 8 MiB need no spool file', async () => {
  const { ask, outcome } = await smallS3({
    limits: { quickBodyMs: 600_000, bodyMemoryBytesMax: 192 * 2 ** 20 },
  })
  const append = vi.spyOn(SpoolFile.prototype, 'append')
  onTestFinished(() => append.mockRestore())
  const file = randomBytes(3_000_000)
  const fields = Object.entries({ key: 'form', ...signPolicy([{ key: 'form' }, { bucket: 'photos' }]) })
  const body = formOf([...fields, ['file', file, 'a.jpg']])
  expect(
    await outcome('POST /photos', { user: undefined, body, headers: { 'content-type': formType } }),
  ).toBe('204')
  expect((await ask('GET /photos/form')).body.equals(file)).toBe(true)
  const [id] = (await ask('POST /photos/parts?uploads')).all('UploadId')
  const part = { body: Buffer.alloc(8 * 2 ** 20), expiresIn: 60 }
  const sent = Array.from({ length: 10 }, (_, at) =>
    outcome(`PUT /photos/parts?partNumber=${at + 1}&uploadId=${id}`, part),
  )
  expect([new Set(await Promise.all(sent)), append.mock.calls.length]).toEqual([new Set(['200']), 0])
})

test.each([3_000_000, 1_100_000])(
  'concurrent copies and taggings keep their bytes, and a damaged source stores nothing (memory up to %i bytes)',
  async (quickBodyBytesMax) => {
    const { ask, outcome, node } = await smallS3({ limits: { quickBodyBytesMax } })
    const bodies = [0, 1, 2, 3].map(() => randomBytes(2_000_000))
    for (const [at, body] of bodies.entries()) await ask(`PUT /photos/${at}`, { body })
    const copy = (from: number, to: string) =>
      outcome(`PUT /photos/${to}`, { headers: { 'x-amz-copy-source': `photos/${from}` } })
    const tags = { body: '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>' }
    const copyAndTag = async (_: Buffer, at: number) => {
      expect([await copy(at, `copy-${at}`), await outcome(`PUT /photos/copy-${at}?tagging`, tags)]).toEqual([
        '200',
        '200',
      ])
    }
    await Promise.all(bodies.map(copyAndTag))
    for (const [at, body] of bodies.entries()) {
      const { headers, body: read } = await ask(`GET /photos/copy-${at}`)
      expect([headers['etag'], read.equals(body)]).toEqual([`"${hash('md5', body)}"`, true])
    }
    const { store, path } = node('11')
    for await (const { info } of store.scan())
      if (info.name.endsWith('/0'))
        flipBit(volumePath(path, info.location.volumeId), info.location.offsetBytes + 1_500_000, 0)
    expect([await copy(0, 'damaged'), await outcome('PUT /photos/0?tagging', tags)]).not.toContain('200')
    expect(await outcome('GET /photos/damaged')).toBe('404 NoSuchKey')
  },
)

test.each(['11', '12'])('a photo with a damaged last chunk on node %s is read from the other', async (id) => {
  const { ask, outcome, node } = await smallS3({ nodesPerShard: [2], limits: { furtherCopiesMs: 600_000 } })
  const body = randomBytes(2_000_000)
  const { store, path } = node(id)
  // The name decides which node is asked first.
  const keys = ['read', 'copied', 'tagged'].flatMap((use) => [1, 2, 3].map((at) => `${use}-${at}`))
  for (const key of keys) await ask(`PUT /photos/${key}`, { body })
  for await (const { info } of store.scan())
    flipBit(volumePath(path, info.location.volumeId), info.location.offsetBytes + 1_900_000, 0)
  const tags = { body: '<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>' }
  for (const at of [1, 2, 3]) {
    const copy = { headers: { 'x-amz-copy-source': `photos/copied-${at}` } }
    expect(await outcome(`PUT /photos/copy-${at}`, copy)).toBe('200')
    expect(await outcome(`PUT /photos/tagged-${at}?tagging`, tags)).toBe('200')
    for (const use of ['read', 'copy', 'tagged'])
      expect((await ask(`GET /photos/${use}-${at}`)).body.equals(body)).toBe(true)
  }
})

test('node:http writes a download in pieces that a slow client finishes within a window', async () => {
  const { ask, s3 } = await smallS3({ fastLane: false })
  const body = randomBytes(12_000_000)
  await ask('PUT /photos/a', { body, expiresIn: 60 })
  const requests = watchRequests(s3.port)
  const client = await RawConnection.open(s3.port)
  client.write(bytesOf(await prepare('GET', '/photos/a', { user: 'wendy' })))
  client.socket.pause()
  await until(() => (requests[0]?.socket.writableLength ?? 0) > 0, 'a write waits for the client')
  // The first write includes the head.
  expect(requests[0]?.socket.writableLength).toBeLessThan(65 * 1024)
  client.socket.resume()
  expect((await client.read())?.body.equals(body)).toBe(true)
})

describe.each([true, false])('with fastLane %s', (fastLane) => {
  test('concurrent uploads are stored unchanged', async () => {
    const limits = { quickBodyMs: 600_000 }
    const { ask, outcome } = await smallS3({ fastLane, limits, nodesPerShard: [2] })
    const uploads = [1_500_000, 400_000, 1_400_000].map((sizeBytes) =>
      forms.map((form, at) => ({ ...form, key: `${sizeBytes}-${at}`, body: randomBytes(sizeBytes) })),
    )
    for (const round of uploads) {
      const responses = await Promise.all(round.map((each) => ask(`PUT /photos/${each.key}`, each)))
      expect(responses.map(({ headers }) => headers['etag'])).toEqual(
        round.map(({ body }) => `"${hash('md5', body)}"`),
      )
    }
    for (const { key, body } of uploads.flat())
      expect((await ask(`GET /photos/${key}`)).body.equals(body), key).toBe(true)
    const damaged = { body: `${'-'.repeat(1_500_000)}meow`, tamper: replacing('meow', 'woof') }
    expect(await outcome('PUT /photos/damaged', damaged)).toBe('400 XAmzContentSHA256Mismatch')
    expect(await outcome('GET /photos/damaged')).toBe('404 NoSuchKey')
  })

  test('a client that pauses gets its own bytes, while others download and disconnect', async () => {
    const { ask, s3 } = await smallS3({ fastLane })
    // More than the kernel buffers.
    const [slow, quick] = [randomBytes(12_000_000), randomBytes(2_000_000)]
    await ask('PUT /photos/slow', { body: slow, expiresIn: 60 })
    await ask('PUT /photos/quick', { body: quick, expiresIn: 60 })
    const begin = async () => {
      const client = await RawConnection.open(s3.port)
      client.write(bytesOf(await prepare('GET', '/photos/slow', { user: 'wendy' })))
      await once(client.socket, 'data')
      client.socket.pause()
      return client
    }
    const [staying, leaving] = [await begin(), await begin()]
    for (let round = 0; round < 6; round++) {
      if (round === 3) leaving.close()
      for (const { body } of await Promise.all([ask('GET /photos/quick'), ask('GET /photos/quick')]))
        expect(body.equals(quick)).toBe(true)
    }
    staying.socket.resume()
    expect((await staying.read())?.body.equals(slow)).toBe(true)
    staying.write(bytesOf(await prepare('GET', '/photos/quick', { user: 'wendy' })))
    expect((await staying.read())?.body.equals(quick)).toBe(true)
  })
})
