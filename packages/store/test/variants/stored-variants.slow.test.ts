// The variants of a store as an image server sees them.
import { parseSecret } from '@backpack/system'
import { HttpNodeClient, StoredVariants, StoreRequests } from '@backpack/store-client'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { StoreOptions } from '../../src/index.js'
import { formatVersion } from '../../src/engine/volume/blob-version.js'
import { runDaemon } from '../helpers/daemon.js'
import { flipBit, sizeFiles } from './with-variants.js'

const secret = 'a secret of the cluster that is long enough'
const sizeOf = (bytes: number) => ({
  contentType: 'image/webp',
  data: Buffer.alloc(bytes, randomBytes(4_093)),
})
const small = sizeOf(300)

function clientWith(text: string | undefined): StoredVariants {
  const clusterSecret = text === undefined ? undefined : parseSecret(text, 'secret')
  const requests = new StoreRequests({
    silenceMsMax: 60_000,
    connectMs: 60_000,
    connectionsPerNodeMax: 4,
    clusterSecret,
  })
  onTestFinished(() => requests.close())
  return new StoredVariants(requests)
}

async function start(storeOptions: Partial<StoreOptions> = {}, isSigned = true) {
  const daemon = await runDaemon({
    storeOptions: { sizesBytesMax: 2 ** 30, ...storeOptions },
    ...(isSigned && { clusterSecret: secret }),
  })
  const { origin: url, hostname: host, port } = new URL(daemon.url)
  const node = { id: '1', url, host, port: Number(port), storeUuid: daemon.store.uuid }
  const photo = async (name: string, expiresAtMs?: number) => {
    const { version } = await daemon.store.put(name, Buffer.from('photo'), { expiresAtMs })
    return { name, version: formatVersion(version), key: 'w400.webp' }
  }
  return { ...daemon, node, photo, sizes: clientWith(isSigned ? secret : undefined) }
}

test.each([true, false])(
  'variants of any name and length are returned unchanged (signed: %s)',
  async (isSigned) => {
    const { node, photo, sizes, store } = await start({}, isSigned)
    const lengths = {
      'cat.jpg': 20_000,
      empty: 0,
      '/a/../ü ?x=%41#': 2 ** 20 + 1,
      // The largest variant. One way of signing is enough for it.
      '-/b/photos/\u0000\r\n': (isSigned ? 16 : 2) * 2 ** 20,
      [`-/b/photos/${'ü'.repeat(570)}`]: 200_000,
    }
    for (const [name, bytes] of Object.entries(lengths)) {
      const address = await photo(name)
      const other = { ...address, key: '..' }
      const size = sizeOf(bytes)
      expect(await sizes.get(node, address)).toBeUndefined()
      expect(await sizes.put(node, address, size)).toBe(true)
      expect(await sizes.get(node, other)).toBeUndefined()
      expect(await sizes.put(node, other, small)).toBe(true)
      expect((await sizes.get(node, address))?.data.equals(size.data)).toBe(true)
      expect(await sizes.get(node, other)).toEqual(small)
    }
    await expect.poll(async () => (await store.stats()).bodyMemoryBytes).toBe(0)
    expect(await (await fetch(`${node.url}/-/stats`)).json()).toMatchObject({
      sizes: { count: 10, hits: 10, misses: 10, stored: 10 },
    })
    expect(await (await fetch(`${node.url}/-/metrics`)).text()).toContain('\nbackpack_sizes_hits_total 10\n')
  },
)

test('a variant disappears with its original', async () => {
  const { node, photo, sizes, store } = await start()
  const endMs = Date.now() + 3_600_000
  const all = [await photo('deleted'), await photo('overwritten'), await photo('ended', endMs)]
  for (const address of all) expect(await sizes.put(node, address, small)).toBe(true)
  await store.delete('deleted')
  expect(await sizes.get(node, await photo('overwritten'))).toBeUndefined()
  vi.useFakeTimers({ toFake: ['Date'], now: endMs + 2_000 })
  onTestFinished(() => void vi.useRealTimers())
  const unknown = ['never', '', '\n', '\ud800', 'x'.repeat(2000)].map((name) => ({
    name,
    version: '0'.repeat(16),
    key: 'a',
  }))
  for (const address of [...all, ...unknown]) {
    expect(await sizes.get(node, address)).toBeUndefined()
    expect(await sizes.put(node, address, small)).toBe(false)
  }
})

test.each([false, true])(
  'an unverified store has no variants until it has been compared (misplaced: %s)',
  async (misplaced) => {
    const first = await start()
    const address = await first.photo('cat.jpg')
    await first.sizes.put(first.node, address, small)
    await first.store.close()
    const { node, sizes, store } = await start({ path: first.path })
    await store.lineage.markUnverified('1', { isMisplaced: misplaced, isAlone: misplaced })
    expect(await sizes.get(node, address)).toBeUndefined()
    expect(await sizes.put(node, address, small)).toBe(false)
    await store.lineage.markVerified('1')
    expect(await sizes.get(node, address)).toEqual(small)
  },
)

test.each([5_000, 3_000_000])(
  'a damaged variant of %i bytes is missing until it is regenerated',
  async (bytes) => {
    const { node, photo, sizes, store, path } = await start()
    const address = await photo('cat.jpg')
    await sizes.put(node, address, sizeOf(bytes))
    flipBit(sizeFiles(path, '.volume')[0] as string, bytes)
    expect(await sizes.get(node, address)).toBeUndefined()
    expect(await store.stats()).toMatchObject({ damagedReads: 0, sizes: { damagedReads: 1, hits: 0 } })
    await sizes.put(node, address, small)
    expect(await sizes.get(node, address)).toEqual(small)
  },
)

test.each([{ sizesBytesMax: 0 }, { reserveBytes: 2 ** 50 }])('nothing is stored with %o', async (options) => {
  const { store, path, photo } = await start()
  const address = await photo('cat.jpg')
  await store.close()
  const { node, sizes } = await start({ path, ...options })
  for (const bytes of [100, 16 * 2 ** 20, 16 * 2 ** 20 + 1])
    expect(await sizes.put(node, address, sizeOf(bytes))).toBe(false)
  expect(existsSync(join(path, 'sizes'))).toBe(false)
})

test('a variant does not pass to another photo that a replica sends with the same version', async () => {
  const { node, sizes, store } = await start()
  const [loser, winner] = [Buffer.from('b'), Buffer.from('a')] as const
  const { version } = await store.put('cat.jpg', loser)
  const address = { name: 'cat.jpg', version: formatVersion(version), key: 'a' }
  expect(await sizes.put(node, address, small)).toBe(true)
  await store.put('cat.jpg', winner, { version })
  expect(await sizes.get(node, address)).toBeUndefined()
})

test('requests without the secret and wrong addresses are refused, and a stopped store is unreachable', async () => {
  const { node, photo, sizes, drain } = await start()
  const address = await photo('cat.jpg')
  for (const [client, requested] of [
    [clientWith(undefined), address],
    [sizes, { ...address, key: 'a/b' }],
    [sizes, { ...address, version: 'new' }],
  ] as const) {
    await expect(client.get(node, requested)).rejects.toMatchObject({ code: 'NODE_REFUSED' })
    await expect(client.put(node, requested, small)).rejects.toMatchObject({ code: 'NODE_REFUSED' })
  }
  const stranger = clientWith(`not ${secret}`)
  for (const send of [() => stranger.get(node, address), () => stranger.put(node, address, small)])
    await expect(send()).rejects.toMatchObject({ code: 'NODE_AWAY', details: { status: 403 } })
  await drain()
  await expect(sizes.get(node, address)).rejects.toMatchObject({ code: 'NODE_AWAY' })
})

test('a lookup returns a variant of the current original, unless it is large or damaged', async () => {
  const { node, photo, sizes, store, path } = await start({}, false)
  const client = new HttpNodeClient({ idleMs: 60_000, connectMs: 60_000 })
  onTestFinished(() => client.close())
  const lookUp = async (key: string) => {
    const result = await client.lookUpOnDisk(node, 'cat.jpg', key)
    if (result.outcome !== 'found') return result.outcome
    expect(result.blob.sizeBytes).toBe(5)
    const { variant } = result.blob
    return variant === undefined ? 'undecided' : variant.stored?.data.length
  }
  const address = await photo('cat.jpg')
  const lengths = { small: 5_000, whole: 2 ** 20, large: 2 ** 21 }
  for (const [key, bytes] of Object.entries(lengths))
    await sizes.put(node, { ...address, key }, sizeOf(bytes))
  const keys = ['small', 'whole', 'large', 'other', 'small']
  expect(await Promise.all(keys.map(lookUp))).toEqual([5_000, 2 ** 20, 'undecided', undefined, 5_000])
  // The response to a batch is bounded.
  const many = await Promise.all(Array.from({ length: 12 }, () => lookUp('whole')))
  expect(new Set(many)).toEqual(new Set([2 ** 20, 'undecided']))
  await expect.poll(() => store.downloads.usedBytes).toBe(0)
  flipBit(sizeFiles(path, '.volume')[0] as string, 5_000)
  expect(await lookUp('small')).toBeUndefined()
  await photo('cat.jpg')
  expect(await lookUp('whole')).toBeUndefined()
  await store.delete('cat.jpg')
  expect(await lookUp('whole')).toBe('deleted')
})
