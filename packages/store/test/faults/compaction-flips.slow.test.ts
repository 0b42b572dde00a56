// Bits flip in volumes or index logs while a store runs, and then it compacts. It must serve no wrong byte, and nothing older.
// A damaged photo must be reported as damaged until it is sent again.
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom, SeededRandom } from '@backpack/test-cluster/seeded-random'
import { commonTemporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { Store, type StoreError } from '../../src/index.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { unsyncedFiles } from '../helpers/unsynced-files.js'
import { appendNeedle, flipBit, needlesOf, volumePath } from '../helpers/volume-on-disk.js'

skipDirectoryLocks()

/** A store waits for its disk most of the time. */
const storesAtOnce = 4
const base = commonTemporaryDirectory()

/** What was last stored under a name. A deleted photo has no data. */
interface Stored {
  readonly data: Buffer | undefined
  readonly version: bigint
}
type Contents = ReadonlyMap<string, Stored>

/** Compacts now and then, so that some needles are in later volumes than newer ones. */
async function fill(store: Store, random: SeededRandom): Promise<Contents> {
  const contents = new Map<string, Stored>()
  for (let step = 0; step < 120; step++) {
    if (random.chance(0.04)) await store.compact({ garbageRatioMin: 0.3 })
    const name = `${random.between(1, 40)}`
    const isLarge = random.chance(0.01)
    const data = random.chance(0.2) ? undefined : random.bytes(isLarge ? 1_060_000 : random.between(1, 3_000))
    if (data === undefined && !contents.has(name)) continue
    const { version } = await (data === undefined ? store.delete(name) : store.put(name, data))
    contents.set(name, { data, version: version as bigint })
  }
  return contents
}

/** Returns the names of damaged photos. Everything else must be unchanged. */
async function damagedOf(store: Store, contents: Contents): Promise<string[]> {
  const isDamaged = async (name: string, { data }: Stored) => {
    try {
      const blob = await store.openBlob(name)
      expect(blob, name).toBeDefined()
      expect(blob?.deleted, name).toBe(data === undefined)
      if (data !== undefined) expect((await store.get(name))?.data.equals(data), name).toBe(true)
      return false
    } catch (error) {
      if ((error as StoreError).code !== 'BLOB_DAMAGED') throw error
      return true
    }
  }
  const names = [...contents].map(async ([name, stored]) => ((await isDamaged(name, stored)) ? [name] : []))
  return (await Promise.all(names)).flat()
}

/** As a replica does it. */
async function sendAgain(store: Store, names: readonly string[], contents: Contents): Promise<void> {
  for (const name of names) {
    const { data, version } = contents.get(name) as Stored
    await (data === undefined ? store.delete(name, { version }) : store.put(name, data, { version }))
  }
}

/** One store. Throws if it serves a wrong byte or something older, before or after compactions and restarts. */
async function flipAndCompact(kind: string, random: SeededRandom) {
  const path = mkdtempSync(join(base, 'store-'))
  const options = {
    path,
    reserveBytes: 0,
    compactGraceMs: 0,
    volumeBytesMax: 24 * 1024,
    files: unsyncedFiles,
    flushIntervalMs: 10,
  }
  let store = await Store.open(options)
  const contents = await fill(store, random)
  const folder = join(path, 'volumes')
  const files = readdirSync(folder).filter((name) => name.endsWith(kind))
  const flips = random.between(1, random.pick([12, 80, 200]))
  for (let flip = 0; flip < flips; flip++) {
    const file = join(folder, random.pick(files))
    flipBit(file, random.between(0, statSync(file).size - 1), random.between(0, 7))
  }
  const damaged = await damagedOf(store, contents)
  if (kind === 'index') expect(damaged).toEqual([])
  const compactAndReopen = async (expected: readonly string[]) => {
    for (const reopens of [false, true, false]) {
      if (reopens) {
        await store.close()
        store = await Store.open(options)
        expect(await damagedOf(store, contents)).toEqual(expected)
      }
      await store.compact({ garbageRatioMin: 0.01 })
      expect(await damagedOf(store, contents)).toEqual(expected)
    }
  }
  // Without a compaction, the damaged copy stays where it was.
  if (random.chance(0.5)) await compactAndReopen(damaged)
  await sendAgain(store, damaged, contents)
  // The next start must distinguish the intact copies from the damaged ones.
  await store.close()
  store = await Store.open(options)
  expect(await damagedOf(store, contents)).toEqual([])
  await compactAndReopen([])
  await store.close()
  rmSync(path, { recursive: true })
  return { flips, damaged: damaged.length }
}

test('an intact copy wins over a damaged one in a later volume', async () => {
  const path = mkdtempSync(join(base, 'store-'))
  const options = { path, reserveBytes: 0, compactGraceMs: 0, volumeBytesMax: 24 * 1024 }
  const data = Buffer.alloc(1_000, 'cat')
  let store = await Store.open(options)
  const { version } = await store.put('cat', data)
  // The second of these begins volume 2. The compaction moves the cat into volume 3.
  for (let count = 0; count < 2; count++) await store.put('dog', Buffer.alloc(15_000))
  await store.compact({ garbageRatioMin: 0.3 })
  const [moved] = await needlesOf(path, 3)
  flipBit(volumePath(path, 3), Number(moved?.offsetBytes) + 500, 0)
  await expect(store.get('cat')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  await store.close()
  // Up to 1.6.0, a copy that was sent again could land in an earlier volume.
  appendNeedle(volumePath(path, 2), data, { name: Buffer.from('cat'), version })
  store = await Store.open(options)
  expect((await store.get('cat'))?.data).toEqual(data)
  await store.close()
})

test.each(['volume', 'index'])('flipped bits in files that end with .%s', async (kind) => {
  const { seed } = printedRandom(`flips before a compaction, ${kind}`)
  const flipsMin = faultCount(`bits flipped, ${kind}`, { short: 100, full: 5_000 })
  const sums = { flips: 0, damaged: 0, stores: 0 }
  const goOn = async () => {
    while (sums.flips < flipsMin) {
      const own = seed + sums.stores++
      const done = await flipAndCompact(kind, new SeededRandom(own)).catch((cause: unknown) => {
        throw new Error(`Again with BACKPACK_TEST_SEED=${own}: ${String(cause)}`, { cause })
      })
      sums.flips += done.flips
      sums.damaged += done.damaged
    }
  }
  await Promise.all(Array.from({ length: storesAtOnce }, goOn))
  console.log(`${kind}: ${sums.flips} bits flipped in ${sums.stores} stores, ${sums.damaged} damaged photos`)
})
