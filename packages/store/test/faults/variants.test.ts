// Whatever happens to a store while it writes, drops, compacts and erases variants: each is intact or missing, and no photo is harmed.
import { cpSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import type { Store } from '../../src/index.js'
import { LosingDisk } from '../helpers/losing-disk.js'
import { openStore } from '../helpers/open-store.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { FaultyDisk } from '../helpers/faulty-disk.js'
import {
  addVariant,
  addVariants,
  flipBit,
  type AddedVariant,
  namesOf,
  onDisk,
  served,
  sizeFiles,
} from '../variants/with-variants.js'

skipDirectoryLocks()

/** Three variants fill a volume. */
const sizesBytesMax = 32 * 12_000

/** A stopped store with variants, of which every third has lost its original. */
async function prepared(bytes: number) {
  const base = temporaryDirectory()
  const store = await openStore({ path: base, sizesBytesMax })
  const sizes = await addVariants(store, 8, bytes)
  const dead = sizes.filter((_, at) => at % 3 === 0)
  for (const { name } of dead) await store.delete(name)
  await store.close()
  const copy = () => {
    const path = temporaryDirectory()
    cpSync(base, path, { recursive: true })
    return path
  }
  return { copy, dead, live: sizes.filter((size) => !dead.includes(size)) }
}

/** Returns the names of the variants that are served after a start. */
async function startAgain(path: string, { live, dead }: { live: AddedVariant[]; dead: AddedVariant[] }) {
  const store = await openStore({ path, sizesBytesMax, eraseAfterMs: 80 })
  expect(await served(store, dead)).toEqual([])
  await until(() => onDisk(path, dead).length === 0, 'old sizes are overwritten')
  const names = await served(store, live)
  for (const { name } of live) expect(String((await store.get(name))?.data)).toBe('photo')
  expect(await served(store, [await addVariant(store, 'new')])).toEqual(['new'])
  await store.close()
  return names
}

test.each(['kill', 'power cut'])('a %s at any system call', async (fault) => {
  const random = printedRandom(`variants and a ${fault}`)
  const { copy, live, dead } = await prepared(5_000)
  // The last one evicts old volumes.
  const more = live.map((size, at) => ({
    ...size,
    key: 'more',
    data: random.bytes(at === 4 ? 350_000 : 6_000),
  }))
  const work = async (store: Store) => {
    await store.sizes.compact({})
    for (const size of more) await store.sizes.put(size, size.data)
  }
  const run = async (atCall: number) => {
    const path = copy()
    const files = new LosingDisk(path)
    const store = await openStore({
      path,
      files,
      sizesBytesMax,
      ...(random.chance(0.5) && { eraseAfterMs: 80 }),
    })
    files.unplugAfter(atCall)
    await work(store).catch((error: unknown) => expect(files.unplugged, String(error)).toBe(true))
    const { dropped } = store.sizes.stats(0)
    const calls = files.operations
    files.unplugAfter(0)
    await store.close()
    // The real files have all that was written, as after a kill.
    const after = fault === 'kill' ? path : temporaryDirectory()
    if (after !== path) files.powerCut(after, random)
    const names = await startAgain(after, { live: [...live, ...more], dead })
    if (dropped === 0) expect(names.slice(0, live.length), `call ${atCall}`).toEqual(namesOf(live))
    return calls
  }
  const calls = await run(Number.POSITIVE_INFINITY)
  for (let left = faultCount(`rounds of ${calls} calls`, { short: 4, full: 100 }); left > 0; left--)
    await run(random.between(1, calls))
})

test('a flipped bit anywhere in the folder costs at most one variant', async () => {
  const random = printedRandom('flipped bits in sizes')
  const { copy, live, dead } = await prepared(100)
  for (let left = faultCount('flipped bits', { short: 5, full: 100 }); left > 0; left--) {
    const path = copy()
    const file = random.pick(sizeFiles(path))
    flipBit(file, random.between(0, statSync(file).size - 1))
    expect((await startAgain(path, { live, dead })).length).toBeGreaterThanOrEqual(live.length - 1)
  }
})

test.each(['open', 'write', 'dataSync'])(
  'if %s fails for variants, the store keeps running',
  async (failing) => {
    const path = temporaryDirectory()
    const files = new FaultyDisk()
    const store = await openStore({ path, files, sizesBytesMax })
    const sizes = await addVariants(store, failing === 'open' ? 3 : 5)
    files.fails = (operation, file) => operation === failing && file.startsWith(join(path, 'sizes'))
    await expect(addVariant(store, 'failed')).rejects.toMatchObject({ code: 'WRITE_FAILED' })
    files.fails = () => false
    expect(await served(store, [...sizes, await addVariant(store, 'new')])).toEqual([
      '0.jpg',
      '1.jpg',
      '2.jpg',
      'new',
    ])
  },
)
