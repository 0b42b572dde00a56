// Listings of a store that runs: what was acknowledged is there, what was deleted is not, whatever goes on meanwhile.
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { until } from '@backpack/test-cluster/until'
import type { ListOptions, Store, StoreOptions } from '../../src/index.js'
import { DaemonProcess } from '../helpers/daemon-process.js'
import { openStore } from '../helpers/open-store.js'
import { patientRedis, startRedis } from '../helpers/redis-server.js'

const photo = Buffer.from('photo')

/** All pages; folders end with their delimiter. */
async function namesIn(store: Store, options: ListOptions = {}): Promise<string[]> {
  const names: string[] = []
  while (true) {
    const page = await store.list({ limit: 100, ...options, after: names.at(-1) })
    names.push(...page.map((entry) => ('prefix' in entry ? entry.prefix : entry.name)))
    if (page.length < (options.limit ?? 100)) return names
  }
}

/** The processes that keep the index of this store. */
function workersOf(path: string): number[] {
  const isWorker = (pid: string) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(join(path, 'names'))
    } catch {
      return false
    }
  }
  return readdirSync('/proc').filter(isWorker).map(Number)
}

function inOrder(names: Iterable<string>): string[] {
  return [...names].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
}

test('a listing has what a photo is, in the order of bytes, and folders once', async () => {
  const store = await openStore()
  const stored = await store.put('b/1.jpg', photo, { expiresAtMs: Date.now() + 3_600_000 })
  for (const name of ['b/2.jpg', '\u{1f408}', '\u{ffee}', 'a', 'gone', 'b/c/d']) await store.put(name, photo)
  await store.delete('gone')
  expect(await namesIn(store)).toEqual(['a', 'b/1.jpg', 'b/2.jpg', 'b/c/d', '\u{ffee}', '\u{1f408}'])
  expect(await namesIn(store, { delimiter: '/', limit: 2 })).toEqual(['a', 'b/', '\u{ffee}', '\u{1f408}'])
  expect(await namesIn(store, { delimiter: '/', prefix: 'b/' })).toEqual(['b/1.jpg', 'b/2.jpg', 'b/c/'])
  const { name, sizeBytes, version, checksum, etag, modifiedAtMs, expiresAtMs } = stored
  expect(await store.list({ prefix: 'b/1' })).toEqual([
    { name, sizeBytes, version, checksum, etag, modifiedAtMs, expiresAtMs },
  ])
  expect((await store.stats()).nameIndex).toEqual({ state: 'ready', progress: 1 })
})

test('a photo that has ended is not listed', async () => {
  const store = await openStore()
  await store.put('short', photo, { expiresAtMs: Date.now() + 1_500 })
  await store.put('stays', photo)
  await until(async () => (await store.head('short')) === undefined, 'it has ended')
  expect(await namesIn(store)).toEqual(['stays'])
})

test.each<[string, () => Promise<Partial<StoreOptions>>]>([
  ['synced photos', () => Promise.resolve({})],
  ['photos that the system has', () => Promise.resolve({ durability: 'os' })],
  [
    'a key map in Redis',
    async () => ({ keyMap: { kind: 'redis', redis: { port: (await startRedis()).port, ...patientRedis } } }),
  ],
])('under load and compaction, each listing is right: %s', async (_, more) => {
  const random = printedRandom('listings under load')
  const path = temporaryDirectory()
  const options = { path, volumeBytesMax: 40_000, nameIndex: true, ...(await more()) }
  const store = await openStore(options)
  // While the index starts, garbage would pile up. No listing gets through while so many volumes go one after the other.
  await namesIn(store)
  /** Whether a name is there, and how often somebody began to change it. Undefined while somebody does. */
  const photos = new Map<string, { isThere: boolean | undefined; changes: number }>()
  let isLoaded = true
  let listings = 0
  const writer = async (id: number) => {
    for (let count = 0; count < 250 || listings < 5; count++) {
      const name = `${id}/${random.between(0, 60)}${random.pick(['', '/x'])}`
      const changes = (photos.get(name)?.changes ?? 0) + 1
      photos.set(name, { isThere: undefined, changes })
      const isThere = random.chance(0.65)
      if (isThere) await store.put(name, Buffer.alloc(random.between(1, 900)))
      else await store.delete(name)
      photos.set(name, { isThere, changes })
    }
  }
  const reader = async () => {
    for (; isLoaded; listings++) {
      const before = [...photos]
      const found = await namesIn(store, { limit: 37 })
      expect(found).toEqual(inOrder(new Set(found)))
      const listed = new Set(found)
      for (const [name, { isThere, changes }] of before) {
        const isUnchanged = isThere !== undefined && photos.get(name)?.changes === changes
        if (isUnchanged) expect(listed.has(name), name).toBe(isThere)
      }
    }
  }
  const compactor = async () => {
    while (isLoaded) {
      await store.compact({ garbageRatioMin: 0.1 })
      await setTimeout(20)
    }
  }
  // After a failure, the writers need not wait for more listings.
  const others = [reader().finally(() => (listings = Number.POSITIVE_INFINITY)), compactor()]
  for (const work of others) work.catch(() => undefined)
  await Promise.all([writer(1), writer(2), writer(3)])
  isLoaded = false
  await Promise.all(others)
  const live = inOrder([...photos].flatMap(([name, { isThere }]) => (isThere === true ? [name] : [])))
  expect(await namesIn(store)).toEqual(live)
  await store.close()
  expect(await namesIn(await openStore(options))).toEqual(live)
})

test('after a kill, each acknowledged photo is listed, and no other one twice', async () => {
  const path = temporaryDirectory()
  const options = { path, reserveBytes: 0, nameIndex: true, flushIntervalMs: 20 }
  const acknowledged = new Set<string>()
  const sent = new Set<string>()
  for (let round = 0; round < 3; round++) {
    const daemon = new DaemonProcess({ store: options })
    const url = `http://127.0.0.1:${await daemon.listening()}`
    const upload = async (id: number) => {
      for (let count = 0; ; count++) {
        const name = `${round}-${id}-${count}`
        sent.add(name)
        const answer = await fetch(`${url}/${name}`, { method: 'PUT', body: 'photo' })
        if (answer.status === 201) acknowledged.add(name)
      }
    }
    const uploads = [1, 2, 3].map((id) => upload(id).catch(() => undefined))
    const enough = acknowledged.size + 150
    await until(() => acknowledged.size >= enough, 'there are some photos')
    if (round === 1) expect((await fetch(`${url}/-/names?limit=10`)).status).toBe(200)
    await daemon.kill()
    await Promise.all(uploads)
    await until(() => workersOf(path).length === 0, 'the worker has ended with its store')
  }
  const listed = await namesIn(await openStore(options))
  expect(listed).toEqual(inOrder(new Set(listed)))
  expect([...acknowledged].filter((name) => !listed.includes(name))).toEqual([])
  expect(listed.filter((name) => !sent.has(name))).toEqual([])
})

describe('an index that is not right is made anew:', () => {
  const namesPath = (path: string) => join(path, 'names')
  const levelFiles = (path: string) => {
    const folder = join(namesPath(path), 'level')
    return readdirSync(folder).map((name) => join(folder, name))
  }

  /** A store with an index in several files, that was closed. */
  async function indexedStore(): Promise<{ path: string; names: string[] }> {
    const path = temporaryDirectory()
    const store = await openStore({ path, durability: 'os' })
    const names = Array.from({ length: 300 }, (_, number) => `photo-${1000 + number}`)
    await Promise.all(names.map((name) => store.put(name, photo)))
    await store.list()
    await store.close()
    // LevelDB turns its log into a table when it opens.
    const again = await openStore({ path })
    await again.list()
    await again.close()
    return { path, names }
  }

  test.each<[string, (path: string) => void]>([
    ['it is gone', (path) => rmSync(namesPath(path), { recursive: true })],
    ['its files are gone', (path) => rmSync(join(namesPath(path), 'level'), { recursive: true })],
    ['a table is gone', (path) => levelFiles(path).forEach((file) => /ldb$/.test(file) && rmSync(file))],
    ['its manifest is gone', (path) => levelFiles(path).forEach((file) => /MANI/.test(file) && rmSync(file))],
    ['it has another format', (path) => writeFileSync(join(namesPath(path), 'index.json'), '{"format":0}\n')],
    [
      'bytes have changed',
      (path) => {
        for (const file of levelFiles(path).filter((each) => /ldb$/.test(each))) {
          const bytes = readFileSync(file)
          for (let at = 100; at < bytes.length - 400; at += 97) bytes[at] = (bytes[at] as number) ^ 4
          writeFileSync(file, bytes)
        }
      },
    ],
  ])('%s', async (_, harm) => {
    const { path, names } = await indexedStore()
    expect(levelFiles(path).some((file) => file.endsWith('ldb'))).toBe(true)
    harm(path)
    const store = await openStore({ path, nameIndex: true })
    await until(async () => (await namesIn(store)).length === names.length, 'all are listed')
    expect(await namesIn(store)).toEqual(names)
  })

  test.each([
    ['SIGABRT', false],
    ['SIGKILL', true],
  ])('only if LevelDB ended its process, and the store serves on: %s', async (signal, isKept) => {
    const { path, names } = await indexedStore()
    const old = join(namesPath(path), 'level', 'old')
    writeFileSync(old, '')
    const store = await openStore({ path })
    await store.list()
    process.kill(workersOf(path)[0] as number, signal)
    await store.put('later', photo)
    await until(async () => (await namesIn(store)).length > names.length, 'all are listed')
    expect(await namesIn(store)).toEqual(['later', ...names])
    expect(existsSync(old)).toBe(isKept)
    await store.close()
    expect(workersOf(path)).toEqual([])
  })

  test('the store was put back from a copy', async () => {
    const { path, names } = await indexedStore()
    const copy = temporaryDirectory()
    cpSync(path, copy, { recursive: true })
    const later = await openStore({ path })
    await later.put('later', photo)
    await later.delete(names[0] as string)
    expect(await namesIn(later)).toEqual(['later', ...names.slice(1)])
    await later.close()
    // The index stays as it is.
    rmSync(join(path, 'volumes'), { recursive: true })
    cpSync(join(copy, 'volumes'), join(path, 'volumes'), { recursive: true })
    expect(await namesIn(await openStore({ path, standalone: true }))).toEqual(names)
  })

  test('a volume was removed while nobody kept it', async () => {
    const path = temporaryDirectory()
    const store = await openStore({ path, volumeBytesMax: 4096 })
    for (let number = 0; number < 20; number++) await store.put(`photo-${number}`, Buffer.alloc(1_000))
    expect(await namesIn(store)).toHaveLength(20)
    await store.close()
    rmSync(join(path, 'volumes', '00000002.volume'))
    rmSync(join(path, 'volumes', '00000002.index'))
    const again = await openStore({ path })
    const left: string[] = []
    for await (const { info } of again.scan()) left.push(info.name)
    expect(left.length).toBeLessThan(20)
    expect(await namesIn(again)).toEqual(inOrder(left))
  })
})

test('if the index cannot be written, uploads go on, and a listing says why', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  writeFileSync(join(path, 'names'), 'in the way')
  await store.put('a', photo)
  const error = await thrownBy(store.list())
  expect(error.code).toBe('NAME_INDEX_BEHIND')
  expect(error.message).toContain('names')
  expect((await store.stats()).nameIndex).toMatchObject({ state: 'behind' })
  expect((await store.put('b', photo)).created).toBe(true)
  expect((await store.get('b'))?.data).toEqual(photo)
})

test('a store that erases deleted blobs lists the others', async () => {
  const store = await openStore({ nameIndex: true, eraseAfterMs: 3_600_000 })
  for (const name of ['a', 'b']) await store.put(name, photo)
  await store.delete('a')
  expect(await namesIn(store)).toEqual(['b'])
})

test('a store has an index only if somebody wants it', async () => {
  const path = temporaryDirectory()
  const hasIndex = () => existsSync(join(path, 'names'))
  const store = await openStore({ path })
  await store.put('a', photo)
  expect((await store.stats()).nameIndex).toMatchObject({ state: 'off' })
  expect(hasIndex()).toBe(false)
  expect(await namesIn(store)).toEqual(['a'])
  expect(hasIndex()).toBe(true)
  await store.close()
  expect((await thrownBy(() => store.list())).code).toBe('STORE_CLOSED')
  const without = await openStore({ path, nameIndex: false })
  expect((await thrownBy(without.list())).code).toBe('NAME_INDEX_OFF')
  await without.close()
  expect(hasIndex()).toBe(false)
  const reader = await openStore({ path, readOnly: true })
  expect((await thrownBy(reader.list())).code).toBe('NAME_INDEX_OFF')
})

test.each<[ListOptions, string]>([
  [{ limit: 0 }, 'limit'],
  [{ limit: 10_001 }, 'limit'],
  [{ delimiter: '' }, 'delimiter'],
  [{ prefix: 'x'.repeat(1_153) }, 'prefix'],
])('%j is refused', async (options, why) => {
  const error = await thrownBy((await openStore()).list(options))
  expect(error.code).toBe('INVALID_OPTIONS')
  expect(error.message).toContain(why)
})
