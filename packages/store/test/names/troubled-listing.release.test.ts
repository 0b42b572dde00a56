// Listings of a running store contain acknowledged photos and no deleted ones, whatever happens concurrently.
// @module-tag linux
// @module-tag redis
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { beforeAll, describe, expect, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { commonTemporaryDirectory, temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { Store, type StoreOptions } from '../../src/index.js'
import { DaemonProcess } from '../helpers/daemon-process.js'
import { openStore } from '../helpers/open-store.js'
import { patientRedis, startRedis } from '../helpers/redis-server.js'
import { workersOf } from './workers-of.js'
import { namesIn } from './names-in.js'

const photo = Buffer.from('photo')

function inOrder(names: Iterable<string>): string[] {
  return [...names].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
}

test.each<[string, () => Promise<Partial<StoreOptions>>]>([
  ['synced photos', () => Promise.resolve({})],
  ['photos that the system has', () => Promise.resolve({ durability: 'os' })],
  [
    'a key map in Redis',
    async () => ({ keyMap: { kind: 'redis', redis: { port: (await startRedis()).port, ...patientRedis } } }),
  ],
])('under load and compaction, each listing is correct: %s', async (_, more) => {
  const random = printedRandom('listings under load')
  const changesEach = faultCount('changes of each writer', { short: 120, full: 2_500 })
  const path = temporaryDirectory()
  const options = { path, volumeBytesMax: 40_000, nameIndex: true, ...(await more()) }
  const store = await openStore(options)
  // While the index starts, garbage would pile up. No listing gets through while so many volumes are removed one after the other.
  await namesIn(store)
  /** Whether a name exists, and how many changes to it have begun. Undefined while one is in flight. */
  const photos = new Map<string, { isThere: boolean | undefined; changes: number }>()
  let isLoaded = true
  let listings = 0
  let isPaused = false
  let compaction: Promise<unknown> | undefined
  const writer = async (id: number) => {
    for (let count = 0; count < changesEach || listings < 5; count++) {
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
    while (isLoaded) {
      const before = [...photos]
      const found = await namesIn(store, { limit: 37 }).catch(async (error: unknown) => {
        // A store refuses a listing if a volume is removed during each of its attempts. Without compaction it must not.
        expect(error).toMatchObject({ code: 'NAME_INDEX_BEHIND' })
        expect((error as Error).cause).toBeUndefined()
        isPaused = true
        await compaction
        return namesIn(store, { limit: 37 }).finally(() => (isPaused = false))
      })
      listings++
      expect(found).toEqual(inOrder(new Set(found)))
      const listed = new Set(found)
      const wrong = before.filter(([name, { isThere, changes }]) => {
        const isUnchanged = isThere !== undefined && photos.get(name)?.changes === changes
        return isUnchanged && listed.has(name) !== isThere
      })
      expect(wrong).toEqual([])
    }
  }
  const compactor = async () => {
    while (isLoaded) {
      if (!isPaused) compaction = store.compact({ garbageRatioMin: 0.1 })
      await compaction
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
  const kills = faultCount('kills of a store with a name index', { short: 2, full: 20 })
  for (let round = 0; round < kills; round++) {
    const daemon = new DaemonProcess({ store: options })
    const url = `http://127.0.0.1:${await daemon.listening()}`
    const upload = async (id: number) => {
      for (let count = 0; ; count++) {
        const name = `${round}-${id}-${count}`
        sent.add(name)
        const response = await fetch(`${url}/${name}`, { method: 'PUT', body: 'photo' })
        if (response.status === 201) acknowledged.add(name)
        // Leaves the worker some CPU time.
        await setTimeout(2)
      }
    }
    const uploads = [1, 2, 3].map((id) => upload(id).catch(() => undefined))
    const enough = acknowledged.size + 50
    await until(() => acknowledged.size >= enough, 'there are some photos')
    // The first kill may come while the worker starts, the second one when it has certainly begun its index.
    if (round % 2 === 1) expect((await fetch(`${url}/-/names?limit=10`)).status).toBe(200)
    await daemon.kill()
    await Promise.all(uploads)
    const workers = workersOf(path)
    await until(() => workersOf(path, workers).length === 0, 'the worker has ended with its store')
  }
  const listed = await namesIn(await openStore(options))
  expect(listed).toEqual(inOrder(new Set(listed)))
  expect([...acknowledged].filter((name) => !listed.includes(name))).toEqual([])
  expect(listed.filter((name) => !sent.has(name))).toEqual([])
})

describe('an incorrect index is rebuilt:', () => {
  const namesPath = (path: string) => join(path, 'names')
  const levelFiles = (path: string) => {
    const folder = join(namesPath(path), 'level')
    return readdirSync(folder).map((name) => join(folder, name))
  }

  const names = Array.from({ length: 300 }, (_, number) => `photo-${1000 + number}`)

  async function fillAndList(store: Store): Promise<void> {
    await Promise.all(names.map((name) => store.put(name, photo)))
    await store.list()
  }

  // The volumes stay in place, because an index does not trust copies of them.
  const commonPath = commonTemporaryDirectory()
  const soundIndex = commonTemporaryDirectory()

  beforeAll(async () => {
    const options = { path: commonPath, reserveBytes: 0 }
    const store = await Store.open(options)
    await fillAndList(store)
    await store.close()
    // LevelDB turns its log into a table when it opens.
    const again = await Store.open(options)
    await again.list()
    await again.close()
    cpSync(namesPath(commonPath), soundIndex, { recursive: true })
  })

  /** Returns the directory of a closed store with an intact index in several files. */
  function restoreIndex(): string {
    rmSync(namesPath(commonPath), { recursive: true, force: true })
    cpSync(soundIndex, namesPath(commonPath), { recursive: true })
    return commonPath
  }

  test('and a correct one is kept', async () => {
    const path = restoreIndex()
    const old = join(namesPath(path), 'level', 'old')
    writeFileSync(old, '')
    expect(await namesIn(await openStore({ path }))).toEqual(names)
    expect(existsSync(old)).toBe(true)
  })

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
    const path = restoreIndex()
    expect(levelFiles(path).some((file) => file.endsWith('ldb'))).toBe(true)
    harm(path)
    const store = await openStore({ path, nameIndex: true })
    await until(async () => (await namesIn(store)).length === names.length, 'all are listed')
    expect(await namesIn(store)).toEqual(names)
  })

  test.each([
    ['SIGABRT', false],
    ['SIGKILL', true],
  ])('only if LevelDB killed its process, and the store keeps serving: %s', async (signal, isKept) => {
    const path = temporaryDirectory()
    const store = await openStore({ path })
    await fillAndList(store)
    const old = join(namesPath(path), 'level', 'old')
    writeFileSync(old, '')
    process.kill(workersOf(path)[0] as number, signal)
    await store.put('later', photo)
    await until(async () => (await namesIn(store)).length > names.length, 'all are listed')
    expect(await namesIn(store)).toEqual(['later', ...names])
    expect(existsSync(old)).toBe(isKept)
    await store.close()
    expect(workersOf(path)).toEqual([])
  })

  test('the store was restored from a copy', async () => {
    const path = temporaryDirectory()
    const store = await openStore({ path })
    await fillAndList(store)
    await store.close()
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

  test('a volume was removed while the index was not maintained', async () => {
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
