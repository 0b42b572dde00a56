// A photo stays in the trash for the promised retention time.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store } from '../../../src/index.js'
import { versionOfTime } from '../../../src/engine/volume/blob-version.js'
import { decodeSuperblock } from '../../../src/engine/volume/superblock.js'
import { openStore } from '../../helpers/open-store.js'

const hourMs = 3_600_000
const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)
const longAgo = () => ({ version: versionOfTime(Date.now() - 240 * hourMs) })

/** The trash volumes. */
function trashOf(path: string): Buffer[] {
  const folder = join(path, 'volumes')
  const volumes = readdirSync(folder).filter((name) => name.endsWith('.volume'))
  return volumes
    .map((name) => readFileSync(join(folder, name)))
    .filter((bytes) => decodeSuperblock(bytes)?.writer === 'bin')
}

/** It leaves garbage that need not be recoverable. */
async function putEnded(store: Store, name: string): Promise<void> {
  await store.put(name, bodyOf(name), { expiresAtMs: 1_000_000_000_000 })
}

/** Compacts some volumes without surveying all others, as automatic compaction does between its daily surveys. */
async function compactOnly(store: Store, ...ids: readonly number[]): Promise<void> {
  const options = {
    garbageRatioMin: 0.01,
    mayBeWorthIt: ({ id }: { readonly id: number }) => ids.includes(id),
  }
  const { volumes } = await store.compact(options)
  expect(volumes.map(({ volumeId }) => volumeId).sort()).toEqual(ids)
}

test('a photo that was only moved is not in the trash', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, keepDeletedMs: hourMs })
  for (const name of ['a', 'b', 'c']) await store.put(name, bodyOf(name))
  await store.put('c', bodyOf('newer'))
  await putEnded(store, 'ended')
  await store.compact({ garbageRatioMin: 0.01 })
  const trash = Buffer.concat(trashOf(path))
  expect(['a a', 'b b', 'newer', 'c c'].filter((text) => trash.includes(text))).toEqual(['c c'])
})

test('a photo stays for its retention time when its tombstone is moved first', async () => {
  const store = await openStore({ keepDeletedMs: hourMs, volumeBytesMax: 20_000 })
  await store.put('old', bodyOf('old'), longAgo())
  for (const name of ['1', '2']) await putEnded(store, name)
  // Volume 2 is being filled.
  await putEnded(store, '3')
  await store.compact({ garbageRatioMin: 1 })
  await store.delete('old')
  await compactOnly(store, 2)
  await compactOnly(store, 1)
  await store.undelete('old')
  expect((await store.get('old'))?.data.equals(bodyOf('old'))).toBe(true)
})
