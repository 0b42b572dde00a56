// Volumes of format 1 stay readable forever, and new photos go to volumes of format 2 beside them.
import { createHash } from 'node:crypto'
import { appendFileSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { erasureLogName } from '../../../src/engine/volume/erasure-log.js'
import { checkDirectory } from '../../../src/maintenance/check/check-directory.js'
import { Store } from '../../../src/index.js'
import { backpack } from '../../cli/backpack.js'
import { type Contents, expectContents } from '../../helpers/filled-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { storeOfFormat1 } from '../../helpers/store-of-format-1.js'
import { indexPath, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

/** The hashes of the volumes of the fixture, to show that nobody writes to them. */
function oldVolumes(path: string): string[] {
  return [1, 2].map((id) =>
    createHash('sha256')
      .update(readFileSync(volumePath(path, id)))
      .digest('hex'),
  )
}

function magicsIn(path: string): string[] {
  const folder = join(path, 'volumes')
  const names = readdirSync(folder).filter((name) => name !== erasureLogName)
  return names.sort().map((name) => {
    const bytes = readFileSync(join(folder, name))
    return name.endsWith('.index') ? bytes.toString('latin1', 0, 8) : `volume of format ${bytes[8]}`
  })
}

async function withStore<Result>(path: string, work: (store: Store) => Promise<Result>): Promise<Result> {
  const store = await Store.open({ path, reserveBytes: 0 })
  try {
    return await work(store)
  } finally {
    await store.close()
  }
}

/** Uploads, overwrites and deletes, so that names of the old volumes are in the new one too. */
async function writeOn(store: Store, contents: Contents): Promise<void> {
  const large = Buffer.alloc(1_100_000, 'new')
  const { location } = await store.put('new.jpg', Buffer.from('new'), { headers: { expires: '0' } })
  expect(location.volumeId).toBeGreaterThan(2)
  await store.put('new.bmp', large)
  await store.put('pets/cat.jpg', Buffer.from('the newest cat'))
  await store.put('gone.jpg', Buffer.from('back again'))
  await store.delete('pets/dog.jpg')
  contents.set('new.jpg', Buffer.from('new')).set('new.bmp', large)
  contents.set('pets/cat.jpg', Buffer.from('the newest cat')).set('gone.jpg', Buffer.from('back again'))
  contents.set('pets/dog.jpg', undefined)
}

const oldMagics = ['BPINDEX1', 'volume of format 1', 'BPINDEX1', 'volume of format 1']
const newMagics = ['BPINDEX2', 'volume of format 2', 'BPINDEX2', 'volume of format 2']

test('a 1.0.0 store is served, is clean, and keeps its format until the first upload', async () => {
  const { path, contents } = storeOfFormat1()
  const before = oldVolumes(path)
  expect(await checkDirectory(path)).toMatchObject({ clean: true, volumes: [{ format: 1 }, { format: 1 }] })
  await withStore(path, async (store) => {
    expect(store.recovery.every(({ adopted, indexRewritten }) => adopted === 0 && !indexRewritten)).toBe(true)
    await expectContents(store, contents)
    expect((await store.head('pets/dog.jpg'))?.contentType).toBe('image/jpeg')
    expect((await store.stats()).volumes).toMatchObject([
      { format: 1, writable: false },
      { format: 1, writable: false },
    ])
  })
  expect(oldVolumes(path)).toEqual(before)
  expect(magicsIn(path)).toEqual(oldMagics)
})

test('uploads go to new volumes of format 2, and the old ones stay unchanged', async () => {
  const { path, contents } = storeOfFormat1()
  const before = oldVolumes(path)
  await withStore(path, (store) => writeOn(store, contents))
  await withStore(path, async (store) => {
    await expectContents(store, contents)
    expect((await store.head('new.jpg'))?.headers).toEqual({ expires: '0' })
    await store.put('one more', Buffer.from('1'))
  })
  expect(oldVolumes(path)).toEqual(before)
  expect(magicsIn(path)).toEqual([...oldMagics, ...newMagics])
  expect((await checkDirectory(path)).clean).toBe(true)
})

test.each([
  ['lost their index logs', (path: string) => [1, 2].forEach((id) => rmSync(indexPath(path, id)))],
  [
    'have a torn tail',
    (path: string) => [1, 2].forEach((id) => appendFileSync(volumePath(path, id), 'torn')),
  ],
])('old volumes that %s are recovered in format 1', async (_, harm) => {
  const { path, contents } = storeOfFormat1()
  const before = oldVolumes(path)
  harm(path)
  await withStore(path, (store) => expectContents(store, contents))
  expect(oldVolumes(path)).toEqual(before)
  expect(magicsIn(path)).toEqual(oldMagics)
  await withStore(path, (store) => writeOn(store, contents))
  harm(path)
  await withStore(path, (store) => expectContents(store, contents))
  expect(oldVolumes(path)).toEqual(before)
  expect(magicsIn(path)).toEqual([...oldMagics, ...newMagics])
  expect((await checkDirectory(path)).clean).toBe(true)
})

test('every command reads both formats in one directory', async () => {
  const { path, contents } = storeOfFormat1()
  const before = oldVolumes(path)
  await withStore(path, (store) => writeOn(store, contents))
  const live = [...contents].flatMap(([name, data]) => (data === undefined ? [] : [name])).sort()

  const dumped = await backpack(['dump-index', volumePath(path, 1)])
  for (const id of [1, 2, 3, 4]) rmSync(indexPath(path, id))
  const rebuilt = await backpack(['rebuild', path])
  expect(rebuilt).toMatchObject({ code: 0, stderr: '' })
  expect(rebuilt.stdout).toMatch(/index logs of 4 volumes .*: 12 needles\n$/)
  expect(magicsIn(path)).toEqual([...oldMagics, ...newMagics])
  expect(oldVolumes(path)).toEqual(before)
  expect(await backpack(['dump-index', indexPath(path, 1)])).toEqual(dumped)
  expect(dumped.stdout.split('\n').slice(0, 2)).toEqual(['pets/cat.jpg 64 72', 'pets/dog.jpg 136 72'])

  const list = await backpack(['list', path])
  expect(list.stdout.trimEnd().split('\n').sort()).toEqual(live)
  expect((await backpack(['check', path])).stdout).toContain('4 volumes, 12 needles verified: no problems.')
  const volumes = await backpack(['volumes', path])
  expect(volumes.stdout).toMatch(/^ +1 .* read-only .* 1\n +2 .* read-only .* 1\n +3 .* writable .* 2\n/m)

  const target = join(temporaryDirectory(), 'exported')
  expect((await backpack(['export', path, target])).code).toBe(0)
  for (const name of live)
    expect(readFileSync(join(target, name)).equals(contents.get(name) as Buffer)).toBe(true)
})
