// An emptied volume stays for a while, so that a copy of the directory that began before is complete.
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { beforeEach, expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import type { Store, StoreOptions } from '../../../src/index.js'
import { backpack } from '../../cli/backpack.js'
import { openStore } from '../../helpers/open-store.js'
import { skippableTime } from '../../helpers/test-time.js'
import { volumePath } from '../../helpers/volume-on-disk.js'

const hourMs = 3_600_000
const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

/** How often a store checks whether emptied volumes are due. */
const checkEveryMs = 1_000

let skip: (ms: number) => Promise<void>
beforeEach(() => {
  skip = skippableTime('timers')
})

function untilRemoved(file: string): Promise<void> {
  return until(async () => {
    await skip(checkEveryMs)
    return !existsSync(file)
  }, `${file} is removed`)
}

/** Volume 1 is emptied, but still there. */
async function emptiedStore(options: Partial<StoreOptions> = {}): Promise<{ path: string; store: Store }> {
  const path = temporaryDirectory()
  const store = await openStore({ path, compactGraceMs: hourMs, ...options })
  for (const name of ['a', 'b', 'c']) await store.put(name, bodyOf(name))
  await store.delete('a')
  expect((await store.compact()).volumes).toMatchObject([
    { volumeId: 1, outcome: 'removed', movedNeedles: 3 },
  ])
  return { path, store }
}

async function expectPhotos(store: Store): Promise<void> {
  expect((await store.openBlob('a'))?.deleted).toBe(true)
  for (const name of ['b', 'c']) expect((await store.get(name))?.data.equals(bodyOf(name)), name).toBe(true)
}

test('an emptied volume stays for the grace period, is not compacted again, and is then removed, also after a restart', async () => {
  const { path, store } = await emptiedStore()
  expect(existsSync(volumePath(path))).toBe(true)
  expect((await store.compact()).volumes).toEqual([])
  await expectPhotos(store)
  await store.close()
  const again = await openStore({ path, compactGraceMs: hourMs })
  await skip(checkEveryMs)
  expect((await again.compact()).volumes).toEqual([])
  // A compaction that empties another volume waits for the check that the timer has started.
  for (const text of ['old', 'new']) await again.put('d', bodyOf(text))
  expect((await again.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  expect(existsSync(volumePath(path))).toBe(true)
  await again.close()
  const later = await openStore({ path, compactGraceMs: 100 })
  await untilRemoved(volumePath(path))
  await expectPhotos(later)
  await untilRemoved(join(path, 'retired.json'))
})

test('a read-only store removes nothing', async () => {
  const { path, store } = await emptiedStore()
  await store.close()
  const files = readdirSync(join(path, 'volumes'))
  const reader = await openStore({ path, readOnly: true, compactGraceMs: 0 })
  // The reads give a wrongly started removal time to proceed.
  for (let check = 0; check < 20; check++) {
    await skip(checkEveryMs)
    await expectPhotos(reader)
  }
  expect(readdirSync(join(path, 'volumes'))).toEqual(files)
})

test('when the disk is nearly full, there is no grace period', async () => {
  const { path, store } = await emptiedStore()
  expect(existsSync(volumePath(path))).toBe(true)
  await store.close()
  await openStore({ path, compactGraceMs: hourMs, reserveBytes: 2 ** 50 })
  await untilRemoved(volumePath(path))
})

test('`backpack hold` keeps it longer, until the release', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  const held = await backpack(['hold', path])
  expect(held).toMatchObject({ code: 0, stderr: '' })
  expect(held.stdout).toMatch(/^No volume is removed until \d{4}-.*Z\. When the copy is done: backpack hold /)
  for (const name of ['a', 'b', 'c']) await store.put(name, bodyOf(name))
  await store.delete('a')
  // Without a grace period, the volume would be gone when this resolves.
  await store.compact()
  expect(existsSync(volumePath(path))).toBe(true)
  expect(await backpack(['hold', path, '--release', '--json'])).toMatchObject({
    code: 0,
    stdout: '{"heldUntil":null}\n',
  })
  await untilRemoved(volumePath(path))
  await expectPhotos(store)
})

test('`backpack hold` waits for a removal that has begun, so that no file disappears after it', async () => {
  const path = temporaryDirectory()
  const removal = { hasBegun: false, mayGoOn: false }
  const remove = async (file: string) => {
    if (file === volumePath(path)) {
      removal.hasBegun = true
      await until(() => removal.mayGoOn, 'the disk goes on')
    }
    await nodeDiskFiles.remove(file)
  }
  const store = await openStore({ path, files: { ...nodeDiskFiles, remove } })
  for (const name of ['a', 'b', 'c']) await store.put(name, bodyOf(name))
  await store.delete('a')
  const compacted = store.compact()
  await until(() => removal.hasBegun, 'the removal has begun')
  const held = backpack(['hold', path]).then(({ code }) => ({ code, isThere: existsSync(volumePath(path)) }))
  await until(() => existsSync(join(path, 'hold.json')), 'the hold is written')
  // Long enough for a command that would not wait.
  await Promise.race([held, delay(200)])
  removal.mayGoOn = true
  await compacted
  expect(await held).toEqual({ code: 0, isThere: false })
})

test('`backpack hold` does not wait for the removal of a store that was killed', async () => {
  const { path, store } = await emptiedStore()
  await store.close()
  writeFileSync(join(path, 'removal.tmp'), '')
  expect(await backpack(['hold', path])).toMatchObject({ code: 0 })
  await openStore({ path })
  expect(await backpack(['hold', path])).toMatchObject({ code: 0 })
})

test('a hold does not outlast eraseAfterMs', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, eraseAfterMs: 200 })
  await backpack(['hold', path])
  for (const name of ['a', 'b', 'c']) await store.put(name, bodyOf(name))
  await store.delete('a')
  await store.compact()
  await untilRemoved(volumePath(path))
  await expectPhotos(store)
})

test.each([
  ['--for', '8d'],
  ['--for', '0'],
  ['--for', 'long'],
])('it rejects %s %s', async (...args) => {
  const path = temporaryDirectory()
  await (await openStore({ path })).close()
  expect(await backpack(['hold', path, ...args])).toMatchObject({ code: 2 })
  expect(existsSync(join(path, 'hold.json'))).toBe(false)
})

test('it creates no store', async () => {
  const path = temporaryDirectory()
  expect(await backpack(['hold', path])).toMatchObject({ code: 1 })
  expect(readdirSync(path)).toEqual([])
})
