// A power cut may leave a hole in the last batch of photos. None of them was acknowledged.
import { existsSync, statSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../../helpers/open-store.js'
import { appendNeedle, patch, volumePath } from '../../helpers/volume-on-disk.js'

const bodyOf = (text: string) => Buffer.alloc(5_000, `${text} `)

test('compaction removes a volume with such a hole, and the tombstones that it pinned', async () => {
  const path = temporaryDirectory()
  const options = { path, standalone: true, volumeBytesMax: 60_000 }
  const store = await openStore(options)
  await store.put('a', bodyOf('a'))
  for (const name of ['b', 'c', 'd', 'e']) await store.put(name, bodyOf(name))
  await store.delete('a')
  await store.close()
  const { size } = statSync(volumePath(path))
  appendNeedle(volumePath(path), bodyOf('torn'), { name: Buffer.from('torn'), version: 2n ** 60n })
  appendNeedle(volumePath(path), bodyOf('whole'), { name: Buffer.from('whole'), version: 2n ** 60n })
  patch(volumePath(path), size, Buffer.alloc(4_096))
  const again = await openStore(options)
  expect((await again.stats()).volumes[0]?.damagedRegions).toBe(1)
  expect((await again.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  expect(existsSync(volumePath(path))).toBe(false)
  expect((await again.get('b'))?.data.equals(bodyOf('b'))).toBe(true)
  await again.put('b', bodyOf('newer'))
  await again.compact({ garbageRatioMin: 0.001 })
  expect(await again.openBlob('a')).toBeUndefined()
})

test('compaction removes a volume with a partial copy from an earlier compaction', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, volumeBytesMax: 60_000 })
  const { version } = await store.put('a', bodyOf('a'))
  await store.put('b', bodyOf('b'))
  await store.delete('b')
  await store.close()
  const { size } = statSync(volumePath(path))
  appendNeedle(volumePath(path), bodyOf('a'), { name: Buffer.from('a'), version })
  appendNeedle(volumePath(path), bodyOf('whole'), { name: Buffer.from('whole'), version: 2n ** 60n })
  // The header of the copy is complete, its data is not.
  patch(volumePath(path), size + 1_024, Buffer.alloc(1_024))
  const again = await openStore({ path, volumeBytesMax: 60_000 })
  expect((await again.stats()).volumes[0]?.damagedRegions).toBe(1)
  expect((await again.compact()).volumes).toMatchObject([{ outcome: 'removed' }])
  expect((await again.get('a'))?.data.equals(bodyOf('a'))).toBe(true)
})
