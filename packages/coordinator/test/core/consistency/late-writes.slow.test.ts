// A write is not carried out after its deadline, or after its client has left.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { advanceClock } from '../../helpers/advance-clock.js'
import { bytesOf, prepare } from '../../api/s3/signing.js'
import { type S3Plan, smallS3 } from '../../api/s3/small-s3.js'

/** One store behind a proxy. A connection is held from the first chunk that matches `link.holds`. */
async function heldCluster(plan: S3Plan) {
  const store = await StoreNode.start()
  const link = { holds: undefined as RegExp | undefined, held: [] as (() => void)[] }
  const proxy = await TcpProxy.start(
    () => store.port,
    (client, server) => {
      let isHeld = false
      client.on('data', (chunk: Buffer) => {
        isHeld = link.holds !== undefined && (isHeld || link.holds.test(chunk.toString('latin1', 0, 32)))
        if (isHeld) link.held.push(() => server.write(chunk))
        else server.write(chunk)
      })
      server.pipe(client)
    },
  )
  const cluster = await smallS3({ ...plan, otherNodes: { 11: proxy.url } })
  await cluster.ask('PUT /photos/cat', { body: 'first' })
  return {
    ...cluster,
    link,
    async releaseAfter(waitMs: number) {
      await until(() => link.held.length > 0, 'a request is held')
      const heldAtMs = performance.now()
      await until(() => performance.now() > heldAtMs + waitMs, 'it has waited long enough')
      link.holds = undefined
      for (const send of link.held.splice(0)) send()
    },
  }
}

test('a PUT and a DELETE that reach the store after their deadline get 503, and change nothing', async () => {
  const writeMs = 1_000
  const { link, ask, outcome, releaseAfter } = await heldCluster({ limits: { writeMs } })
  link.holds = /^(?:PUT|DELETE) /
  const outcomes = Promise.all([outcome('PUT /photos/dog', { body: 'late' }), outcome('DELETE /photos/cat')])
  await until(() => link.held.length >= 2, 'both are held')
  await releaseAfter(writeMs + 10)
  expect(await outcomes).toEqual(['503 ServiceUnavailable', '503 ServiceUnavailable'])
  expect((await ask('GET /photos/cat')).text).toBe('first')
  expect(await outcome('GET /photos/dog')).toBe('404 NoSuchKey')
})

test('the deadline of a slow upload begins at the end of its body', async () => {
  const writeMs = 1_000
  const { s3, ask } = await smallS3({ limits: { writeMs, writeBytesPerSecondMin: 2 ** 40 } })
  const body = Buffer.alloc(1_500_000, 'a')
  const bytes = bytesOf(await prepare('PUT', '/photos/film', { user: 'wendy', body }))
  const connection = await RawConnection.open(s3.port)
  connection.write(bytes.subarray(0, -1))
  const sentAtMs = performance.now()
  await until(() => performance.now() > sentAtMs + writeMs + 200, 'a deadline would have passed')
  connection.write(bytes.subarray(-1))
  expect((await connection.read())?.status).toBe(200)
  expect((await ask('GET /photos/film')).body.equals(body)).toBe(true)
})

test.each([true, false])(
  'a client that leaves during a slow lookup changes nothing, and one that half-closes does (fast path: %s)',
  async (fastLane) => {
    const halfCloseMs = 200
    const limits = { halfCloseMs, stallMs: 60_000 }
    const { s3, link, ask, releaseAfter } = await heldCluster({ fastLane, limits })
    link.holds = /^POST \/-\/blobs\/head/
    const [leaving, waiting] = await Promise.all([RawConnection.open(s3.port), RawConnection.open(s3.port)])
    leaving.write(bytesOf(await prepare('DELETE', '/photos/cat', { user: 'wendy' })))
    await until(() => link.held.length > 0, 'the lookup is held')
    waiting.socket.end(bytesOf(await prepare('PUT', '/photos/dog', { user: 'wendy', body: 'wanted' })))
    const sentAtMs = performance.now()
    await until(() => performance.now() > sentAtMs + halfCloseMs + 10, 'the client gives up')
    leaving.socket.end()
    await releaseAfter(20)
    expect([(await leaving.read())?.status, (await waiting.read())?.status]).toEqual([503, 200])
    expect((await ask('GET /photos/cat')).text).toBe('first')
  },
)

test.each([
  ['PUT', true],
  ['DELETE', false],
])('a %s whose client has left is no server error (fast path: %s)', async (method, fastLane) => {
  const halfCloseMs = 200
  const { s3, link, metrics, releaseAfter } = await heldCluster({
    fastLane,
    limits: { halfCloseMs, stallMs: 60_000 },
  })
  link.holds = /^POST \/-\/blobs\/head/
  const leaving = await RawConnection.open(s3.port)
  const sent = { user: 'wendy', ...(method === 'PUT' && { body: 'late', headers: { 'if-match': '*' } }) }
  leaving.write(bytesOf(await prepare(method, '/photos/cat', sent)))
  await until(() => link.held.length > 0, 'the lookup is held')
  const sentAtMs = performance.now()
  await until(() => performance.now() > sentAtMs + halfCloseMs + 10, 'the client gives up')
  leaving.socket.end()
  await releaseAfter(20)
  expect((await leaving.read())?.status).toBe(503)
  await expect.poll(metrics).toContain('bucket_client_errors_total{bucket=""} 1')
  expect(await metrics()).toContain(`coordinator_requests_total{method="${method}",status="499"} 1`)
  expect(await metrics()).toContain('coordinator_files_failed_total 0')
})

test.each([
  ['PUT', { body: 'late' }],
  ['PUT', { body: 'late', headers: { 'if-match': '*' } }],
  ['DELETE', {}],
])('a %s is not sent again after the machine was suspended (%j)', async (method, options) => {
  const { link, ask, outcome, releaseAfter } = await heldCluster({})
  link.holds = /^(?:PUT|DELETE) \/-\/b\//
  const late = outcome(`${method} /photos/cat`, options)
  await until(() => link.held.length > 0, 'the write is held')
  advanceClock(600_000)
  await releaseAfter(0)
  expect([await late, (await ask('GET /photos/cat')).text]).toEqual(['503 ServiceUnavailable', 'first'])
})
