// An import into a store that accepts batches of small photos. Users see the same result as with single uploads.
import { Secret } from '@backpack/protocol'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { utimesSync, writeFileSync } from 'node:fs'
import { createServer, request, type ServerResponse } from 'node:http'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { copyConcurrency, DirectorySource, HttpTarget } from '@backpack/transfer'
import { runDaemon, type RunningDaemon } from '../helpers/daemon.js'
import { runToEnd } from './run.js'

/** More than are sent individually at the same time. */
const few = 2 * copyConcurrency
const taken = new Date('2019-05-04T03:02:01Z')
/** More than fit in one batch. */
const count = 150

function makePhotos(photos = count): string {
  const root = temporaryDirectory()
  for (let photo = 0; photo < photos; photo++) {
    const path = join(root, `ü ${photo}.png`)
    writeFileSync(path, `of ${photo}`)
    utimesSync(path, taken, taken)
  }
  return root
}

function openTarget(url: string, secret?: Secret): HttpTarget {
  const target = new HttpTarget(new URL(url), { connectionsMax: copyConcurrency, secret })
  onTestFinished(() => target.close())
  return target
}

async function requestsOf({ url }: RunningDaemon, method: string): Promise<number> {
  const metrics = await (await fetch(`${url}-/metrics`)).text()
  const lines = metrics
    .split('\n')
    .filter((line) => line.startsWith(`backpack_requests_total{method="${method}"`))
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}

describe.each([undefined, 'the secret of this cluster'])('with the cluster secret %s', (clusterSecret) => {
  const access = clusterSecret === undefined ? {} : { clusterSecret }
  const secret = clusterSecret === undefined ? undefined : new Secret(clusterSecret)

  test('small photos are batched, with all their metadata', async () => {
    const daemon = await runDaemon(access)
    const target = openTarget(daemon.url, secret)
    const root = makePhotos()
    const source = new DirectorySource(root)
    const expiresAtMs = 4_000_000_000_000
    const overrides = { headers: { 'Cache-Control': 'max-age=5' }, expiry: { atMs: expiresAtMs } }
    const first = await runToEnd(source, target, { verify: true, overrides })
    expect(first.summary).toMatchObject({ counts: { imported: count, failed: 0 }, verified: count })
    expect(await daemon.store.head('ü 7.png')).toMatchObject({
      contentType: 'image/png',
      modifiedAtMs: taken.getTime(),
      headers: { 'cache-control': 'max-age=5' },
      expiresAtMs,
    })
    expect(await requestsOf(daemon, 'POST')).toBeGreaterThan(0)

    writeFileSync(join(root, 'ü 7.png'), 'another photo')
    const kept = await runToEnd(source, target, { keep: true })
    expect(kept.summary.counts).toMatchObject({ present: count - 1, kept: 1 })
    const again = await runToEnd(source, target)
    expect(again.summary.counts).toMatchObject({ present: count - 1, imported: 1 })
    expect((await daemon.store.get('ü 7.png'))?.data.toString()).toBe('another photo')
  })

  test('a name that was deleted after the time of its file gets a new version', async () => {
    const { store, url } = await runDaemon(access)
    await store.put('ü 7.png', Buffer.from('x'))
    await store.delete('ü 7.png')
    const { summary } = await runToEnd(new DirectorySource(makePhotos()), openTarget(url, secret))
    expect(summary.counts).toMatchObject({ imported: count, failed: 0 })
    expect((await store.head('ü 7.png'))?.modifiedAtMs).toBeGreaterThan(taken.getTime())
  })
})

test('each refused photo reports a reason, and the others are stored', async () => {
  const { url } = await runDaemon({ storeOptions: { blobBytesMax: 5 } })
  const { summary, results } = await runToEnd(new DirectorySource(makePhotos()), openTarget(url))
  expect(summary.counts).toMatchObject({ imported: 100, failed: count - 100 })
  expect(results.find(({ name }) => name === 'ü 100.png')?.reason).toBe(
    'A blob may have at most 5 bytes, this one has 6 (BLOB_TOO_LARGE) [HTTP 413]',
  )
})

/** A proxy in front of a store. `onBatch` responds to batch requests. */
async function runProxy(
  { port }: RunningDaemon,
  onBatch: (response: ServerResponse) => void,
): Promise<string> {
  const server = createServer((incoming, response) => {
    const { method, url: path, headers } = incoming
    if (path === '/-/blobs') {
      incoming.resume()
      onBatch(response)
      return
    }
    const requested = request({ host: '127.0.0.1', port, agent: false, method, path, headers }, (reply) => {
      response.writeHead(reply.statusCode ?? 0, reply.headers)
      reply.pipe(response)
    })
    incoming.pipe(requested).on('error', () => response.destroy())
  })
  return `http://127.0.0.1:${await listenOnFreePort(server)}/`
}

test.each([405, 413, 502, 503])(
  'photos are sent individually if a proxy responds with %s to a batch',
  async (status) => {
    let batches = 0
    const url = await runProxy(await runDaemon(), (response) => {
      batches++
      response.writeHead(status).end('<html>')
    })
    const { summary } = await runToEnd(new DirectorySource(makePhotos(few)), openTarget(url))
    expect(summary.counts).toMatchObject({ imported: few, failed: 0 })
    expect(batches).toBeGreaterThan(0)
  },
)

test('an import can be stopped while a store does not respond', async () => {
  const stop = new AbortController()
  const url = await runProxy(await runDaemon(), () => stop.abort())
  const source = new DirectorySource(makePhotos())
  const { summary } = await runToEnd(source, openTarget(url), { signal: stop.signal })
  expect(summary).toMatchObject({ interrupted: true, counts: { failed: 0 } })
})
