// How a replicator declares which tombstones may be dropped, and requests digests without them.
import { Secret, signDaemonRequest } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { runDaemon } from '../../helpers/daemon.js'

const hourMs = 3_600_000
const version = (hour: number) => BigInt(hour * hourMs) << 16n

test('POST /-/tombstones advances the cutoff time, and statistics show it', async () => {
  const { url, store } = await runDaemon()
  const post = async (query: string) =>
    (await fetch(`${url}-/tombstones?${query}`, { method: 'POST' })).json()
  const safeBefore = Date.now() - 10 * hourMs
  expect(await post(`safeBefore=${safeBefore}`)).toEqual({ safeBeforeMs: safeBefore })
  expect(await post(`safeBefore=${safeBefore - 1}`)).toEqual({ safeBeforeMs: safeBefore })
  expect(await (await fetch(`${url}-/stats`)).json()).toMatchObject({
    tombstonesSafeBeforeMs: safeBefore,
    standalone: false,
  })
  expect(store.tombstones.safeBeforeMs).toBe(safeBefore)
})

test.each([
  '',
  'safeBefore=',
  'safeBefore=yesterday',
  'safeBefore=-1',
  'safeBefore=1&also=2',
  'safeBefore=9999999999999',
])('the time "%s" is refused, and changes nothing', async (query) => {
  const { url, store } = await runDaemon()
  const response = await fetch(`${url}-/tombstones?${query}`, { method: 'POST' })
  expect(response.status).toBe(400)
  expect(await response.json()).toMatchObject({ code: 'INVALID_OPTIONS' })
  expect(store.tombstones.safeBeforeMs).toBe(0)
})

test('only a client with write access can advance the cutoff time', async () => {
  const clusterSecret = 'correct horse battery staple'
  const { url, store } = await runDaemon({ clusterSecret })
  const post = (safeBefore: number, headers: Record<string, string>) =>
    fetch(`${url}-/tombstones?safeBefore=${safeBefore}`, { method: 'POST', headers })
  const signatureOf = (target: string) =>
    signDaemonRequest(new Secret(clusterSecret), {
      ...{ method: 'POST', target, sizeBytes: 0, version: undefined, contentType: undefined },
      ...{ checksum: undefined, seal: undefined, storeUuid: store.uuid },
    })
  const headers = {
    'X-Backpack-Protocol': '2',
    'X-Backpack-Signature': signatureOf('/-/tombstones?safeBefore=5'),
  }
  expect((await post(5, {})).status).toBe(403)
  expect((await post(6, headers)).status).toBe(403)
  expect(store.tombstones.safeBeforeMs).toBe(0)
  expect((await post(5, headers)).status).toBe(200)
  expect(store.tombstones.safeBeforeMs).toBe(5)
})

test('a digest leaves out the tombstones from before `tombstonesFrom`', async () => {
  const { url, store } = await runDaemon()
  await store.delete('a', { version: version(450_000) })
  await store.delete('a', { version: version(450_001) })
  const digest = async (from: number) => {
    const query = `before=${450_002 * hourMs}&tombstonesFrom=${from * hourMs}`
    return (await fetch(`${url}-/digest?${query}`)).text()
  }
  expect(await digest(450_001)).toContain('"bucket":"450001-')
  expect(await digest(450_002)).toBe('')
  const listing = await fetch(`${url}-/digest/450001-0?before=1&tombstonesFrom=1`)
  expect(listing.status).toBe(400)
})
