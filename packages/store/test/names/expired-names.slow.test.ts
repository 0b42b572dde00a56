// Expired names cost a listing time only once, and come back if the clock was wrong.
import { ClassicLevel } from 'classic-level'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store } from '../../src/index.js'
import { openStore } from '../helpers/open-store.js'
import { openKeeper } from './open-keeper.js'

const hourMs = 3_600_000
const photo = Buffer.from('photo')

/** A closed store with `z`, and before it names that expire in an hour. */
async function expiringStore(count: number) {
  const [storePath, path] = [temporaryDirectory(), temporaryDirectory()]
  const names = Array.from({ length: count }, (_, number) => `a/${10_000 + number}`)
  const edit = async (use: (store: Store) => Promise<unknown>) => {
    const store = await openStore({ path: storePath })
    await use(store)
    await store.close()
  }
  await edit(async (store) => {
    const expiresAtMs = Date.now() + hourMs
    for (let at = 0; at < count; at += 200)
      await Promise.all(names.slice(at, at + 200).map((name) => store.put(name, photo, { expiresAtMs })))
    await store.put('z', photo)
  })
  return { names, edit, open: () => openKeeper(storePath, path) }
}

function watch() {
  const realNow = Date.now
  const seen = { aheadMs: 0, reads: 0, entries: 0, database: undefined as ClassicLevel | undefined }
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => realNow() + seen.aheadMs)
  const { iterator } = ClassicLevel.prototype
  const spy = vi.spyOn(ClassicLevel.prototype, 'iterator')
  spy.mockImplementation(function (this: ClassicLevel, options) {
    seen.database = this
    const made = iterator.call(this, options)
    // Only listings read their keys as text.
    if (options.keyEncoding !== 'utf8') return made
    const nextv = made.nextv.bind(made)
    made.nextv = async (size: number) => {
      const entries = await nextv(size)
      seen.reads++
      seen.entries += entries.length
      return entries
    }
    return made
  })
  onTestFinished(() => {
    clock.mockRestore()
    spy.mockRestore()
  })
  /** How many entries a short page reads. */
  const entriesRead = async (list: ReturnType<typeof openKeeper>['list'], delimiter?: string) => {
    Object.assign(seen, { reads: 0, entries: 0 })
    expect(await list({ limit: 1, delimiter })).toEqual(['z'])
    return seen.entries
  }
  return { seen, entriesRead }
}

test.each([undefined, '/'])(
  'expired names are skipped in large chunks, then removed: delimiter %s',
  async (delimiter) => {
    const { list } = (await expiringStore(5_000)).open()
    const { seen, entriesRead } = watch()
    seen.aheadMs = 2 * hourMs
    expect(await entriesRead(list, delimiter)).toBe(5_001)
    expect(seen.reads).toBeLessThan(20)
    await expect.poll(() => entriesRead(list, delimiter)).toBe(1)
    // Nor does LevelDB itself step over them, in its memory or in its tables.
    await expect
      .poll(() => Number(seen.database?.getProperty('leveldb.approximate-memory-usage')))
      .toBeLessThan(200_000)
    await expect.poll(() => seen.database?.approximateSize('L', 'M')).toBeLessThan(10_000)
  },
)

test('when the clock goes back, removed names return, except those deleted or replaced since', async () => {
  const { names, edit, open } = await expiringStore(200)
  const { seen, entriesRead } = watch()
  const first = open()
  seen.aheadMs = 2 * hourMs
  await expect.poll(() => entriesRead(first.list)).toBe(1)
  seen.aheadMs = 0
  expect(await first.list()).toEqual([...names, 'z'])
  seen.aheadMs = 2 * hourMs
  await expect.poll(() => entriesRead(first.list)).toBe(1)
  await first.keeper.close()

  seen.aheadMs = 0
  const [deleted, replaced, ...others] = names as [string, string, ...string[]]
  await edit(async (store) => {
    await store.delete(deleted)
    await store.put(replaced, photo)
  })
  seen.aheadMs = 2 * hourMs
  const second = open()
  expect(await second.list()).toEqual([replaced, 'z'])
  await second.keeper.close()
  seen.aheadMs = 0
  const third = open()
  expect(await third.list()).toEqual([replaced, ...others, 'z'])
  seen.aheadMs = 2 * hourMs
  expect(await third.list()).toEqual([replaced, 'z'])
})
