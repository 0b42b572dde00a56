// POST /-/compact: who may send it, what it accepts, and what happens when its client disconnects.
import { macOfBody, Secret, signDaemonRequest } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { runDaemon } from '../../helpers/daemon.js'
import { halfDeletedStore } from '../../helpers/half-deleted-store.js'

const slowly = JSON.stringify({ bytesPerSecondMax: 10_000 })

async function linesOf(response: Response): Promise<object[]> {
  const text = await response.text()
  return text.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line) as object]))
}

test('without a body the defaults apply, and the last line is the result', async () => {
  const { url, store } = await runDaemon({ storeOptions: { path: await halfDeletedStore() } })
  const response = await fetch(`${url}-/compact`, { method: 'POST' })
  expect(response.status).toBe(200)
  expect(response.headers.get('Content-Type')).toBe('application/x-ndjson')
  const lines = await linesOf(response)
  const removed = { outcome: 'removed' }
  expect(lines.at(-1)).toMatchObject({ result: { volumes: [removed, removed, removed] } })
  expect(lines.filter((line) => 'volume' in line)).toHaveLength(3)
  expect((await store.stats()).lastCompaction).toMatchObject({ removedVolumes: 3 })
})

test('a store that is full up to its reserve can be compacted', async () => {
  const reserveBytes = Number.MAX_SAFE_INTEGER
  const { url } = await runDaemon({ storeOptions: { path: await halfDeletedStore(), reserveBytes } })
  expect((await fetch(`${url}new`, { method: 'PUT', body: 'new' })).status).toBe(507)
  const lines = await linesOf(await fetch(`${url}-/compact`, { method: 'POST' }))
  expect(lines.at(-1)).toMatchObject({ result: { volumes: [{ outcome: 'removed' }, {}, {}] } })
})

test('one runs at a time; it stops when its client disconnects', async () => {
  const { url, store } = await runDaemon({ storeOptions: { path: await halfDeletedStore() } })
  const gone = new AbortController()
  const first = await fetch(`${url}-/compact`, { method: 'POST', body: slowly, signal: gone.signal })
  expect(first.status).toBe(200)
  const second = await fetch(`${url}-/compact`, { method: 'POST' })
  expect(second.status).toBe(503)
  expect(second.headers.get('Retry-After')).toBe('1')
  expect(await second.json()).toMatchObject({ code: 'STORE_BUSY' })
  gone.abort()
  const retry = async () => (await fetch(`${url}-/compact`, { method: 'POST' })).status
  await expect.poll(retry, { timeout: 60_000 }).toBe(200)
  expect((await store.get('kept/1'))?.data.length).toBe(20_000)
})

test('a stopping daemon aborts it, and reports that', async () => {
  const daemon = await runDaemon({ storeOptions: { path: await halfDeletedStore() } })
  const response = await fetch(`${daemon.url}-/compact`, { method: 'POST', body: slowly })
  const [lines] = await Promise.all([linesOf(response), daemon.drain()])
  expect(lines.at(-1)).toEqual({ error: 'The store is closing', code: 'STORE_CLOSED' })
})

test.each([
  { body: '{', says: 'options: must be JSON' },
  { body: '[]', says: 'options' },
  { body: '{"garbageRatioMin":25}', says: 'garbageRatioMin' },
  { body: '{"dryrun":true}', says: 'dryrun' },
  { body: '{"bytesPerSecondMax":0}', says: 'bytesPerSecondMax' },
  { body: `{"dryRun":${' '.repeat(5_000)}true}`, says: '4096 bytes' },
])('$body is refused', async ({ body, says }) => {
  const { url } = await runDaemon()
  const response = await fetch(`${url}-/compact`, { method: 'POST', body })
  expect(response.status).toBe(400)
  expect(await response.json()).toMatchObject({
    code: 'INVALID_OPTIONS',
    error: expect.stringContaining(says) as string,
  })
})

test('pages of other sites and clients without the secret may not start it', async () => {
  const { url, store } = await runDaemon({
    storeOptions: { path: await halfDeletedStore() },
    clusterSecret: 'correct horse battery staple',
  })
  const unsigned = await fetch(`${url}-/compact`, { method: 'POST' })
  expect(unsigned.status).toBe(403)
  expect(await unsigned.json()).toMatchObject({ code: 'SIGNATURE_REQUIRED' })
  const headers = { Origin: 'http://elsewhere.example' }
  const foreign = await fetch(`${url}-/compact`, { method: 'POST', headers })
  expect(foreign.status).toBe(403)
  expect(await foreign.json()).toMatchObject({ code: 'ORIGIN_FOREIGN' })
  expect((await store.stats()).lastCompaction).toBeUndefined()
})

test('a signature is valid for the options that were signed', async () => {
  const { url, store } = await runDaemon({
    storeOptions: { path: await halfDeletedStore() },
    clusterSecret: 'correct horse battery staple',
  })
  const secret = new Secret('correct horse battery staple')
  const [signed, other] = ['{"dryRun":true }', '{"dryRun":false}'].map((text) => Buffer.from(text)) as [
    Buffer,
    Buffer,
  ]
  const post = (body: Buffer, sums: { checksum?: string; seal?: string }) => {
    const { checksum, seal } = sums
    const { length: sizeBytes } = body
    const request = {
      method: 'POST',
      target: '/-/compact',
      sizeBytes,
      version: undefined,
      contentType: undefined,
    }
    const signature = signDaemonRequest(secret, { ...request, checksum, seal, storeUuid: store.uuid })
    return fetch(`${url}-/compact`, {
      method: 'POST',
      body,
      headers: { 'X-Backpack-Protocol': '2', 'X-Backpack-Signature': signature },
    })
  }
  const sums = { checksum: crc32(signed).toString(16).padStart(8, '0'), seal: macOfBody(secret, signed) }
  const rejections = [await post(other, sums), await post(other, {})]
  for (const refused of rejections) {
    expect(refused.status).toBe(403)
    expect(await refused.json()).toMatchObject({ code: 'SIGNATURE_INVALID' })
  }
  expect((await post(signed, sums)).status).toBe(200)
  expect((await store.stats()).lastCompaction).toBeUndefined()
})
