// A photo counts as deleted from its expiry on, for every client, and no cache keeps it longer.
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { headerOf, requestOnce } from '@backpack/test-cluster/raw-http'
import type { Store } from '../../src/index.js'
import { httpPaths, runDaemon } from '../helpers/daemon.js'
import { get, put, request } from './corpus-request.js'

const hourMs = 3_600_000
const longAgo = 'Sun, 06 Nov 1994 08:49:37 GMT'
const everyRead = [
  get('/a'),
  request('HEAD', '/a'),
  get('/a', 'Range: bytes=0-1'),
  get('/a', 'If-None-Match: *'),
]

async function namesIn(store: Store, { withData }: { withData: boolean }): Promise<string[]> {
  const names: string[] = []
  for await (const { info } of store.scan({ withData })) names.push(info.name)
  return names
}

describe.each(httpPaths)('in the $httpPath', ({ fastLane }) => {
  const run = async () => {
    const daemon = await runDaemon({ fastLane })
    const ask = (bytes: string) => requestOnce(daemon.port, bytes, { head: bytes.startsWith('HEAD') })
    return { ...daemon, ask }
  }

  test('it is served until its expiry, and never after that', async () => {
    const { store, ask } = await run()
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    expect((await ask(put('/a', 'meow', 'X-Backpack-Expire-After: 2s'))).status).toBe(201)
    const expiresAtMs = (await store.head('a'))?.expiresAtMs ?? 0
    expect(expiresAtMs).toBe(Math.ceil(Date.now() / 1000) * 1000 + 2_000)
    for (const [nowMs, status] of [
      [expiresAtMs - 1, 200],
      [expiresAtMs, 410],
    ] as const) {
      vi.setSystemTime(nowMs)
      // The second read finds the photo in the page cache.
      for (let read = 0; read < 2; read++) expect((await ask(get('/a'))).status).toBe(status)
    }
  })

  test('responses state its expiry, and let no cache keep it longer', async () => {
    const { ask } = await run()
    const end = new Date(Math.ceil(Date.now() / 1000) * 1000 + 100_000).toUTCString()
    const stored = await ask(
      put('/a', 'meow', `X-Backpack-Expires-At: ${end}`, 'Cache-Control: max-age=86400'),
    )
    expect(headerOf(stored, 'X-Backpack-Expires-At')).toBe(end)
    for (const requested of everyRead) {
      const response = await ask(requested)
      const seconds = Number(/^max-age=(\d+)$/.exec(headerOf(response, 'Cache-Control') ?? '')?.[1])
      expect(seconds).toBeLessThanOrEqual(101)
      expect(Number(headerOf(response, 'X-Accel-Expires'))).toBe(seconds)
      expect(headerOf(response, 'X-Backpack-Cache-Control')).toBe('max-age=86400')
      expect(headerOf(response, 'X-Backpack-Expires-At')).toBe(end)
      expect(headerOf(response, 'X-Backpack-Details')).toBe(headerOf(stored, 'X-Backpack-Details'))
    }
  })

  test('after its expiry it is gone for everybody', async () => {
    const { store, ask } = await run()
    await store.put('a', Buffer.from('old'))
    const expired = { expiresAtMs: Date.parse(longAgo) }
    const { version } = await store.put('a', Buffer.from('meow'), expired)
    await store.put('b', Buffer.from('there'), { expiresAtMs: Date.now() + hourMs })
    for (const requested of everyRead) {
      const response = await ask(requested)
      expect(response.status).toBe(410)
      expect(headerOf(response, 'X-Backpack-Version')).toBe(version.toString(16).padStart(16, '0'))
      expect(headerOf(response, 'X-Backpack-Expires-At')).toBe(longAgo)
    }
    expect([await store.get('a'), await store.head('a'), await store.getStream('a')]).toEqual([
      undefined,
      undefined,
      undefined,
    ])
    expect([await namesIn(store, { withData: false }), await namesIn(store, { withData: true })]).toEqual([
      ['b'],
      ['b'],
    ])
  })

  test('its name can be stored anew, and deleted again', async () => {
    const { store, ask } = await run()
    const expired = { expiresAtMs: Date.now() - hourMs }
    await store.put('a', Buffer.from('meow'), expired)
    expect((await ask(put('/a', 'new', 'If-Match: *'))).status).toBe(412)
    expect((await ask(request('DELETE', '/a'))).status).toBe(204)
    expect((await ask(get('/a'))).status).toBe(410)
    expect((await ask(put('/a', 'new', 'If-None-Match: *'))).status).toBe(201)
    expect((await ask(get('/a'))).body.toString()).toBe('new')
    expect((await ask(put('/a', 'newer', 'If-None-Match: *'))).status).toBe(412)
  })

  test('a copy that arrives after the expiry replaces the stored blob', async () => {
    const { store, ask } = await run()
    await store.put('a', Buffer.from('old'), { version: 1n << 40n })
    const copy = put(
      '/a',
      'meow',
      'X-Backpack-Version: 0190000000000007',
      `X-Backpack-Expires-At: ${longAgo}`,
    )
    expect((await ask(copy)).status).toBe(201)
    expect((await ask(get('/a'))).status).toBe(410)
    expect((await ask(copy)).status).toBe(204)
  })
})
