// A photo with damaged data is moved unchanged. So it pins no volume, is never served, and hides what it replaced.
import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import type { Store } from '../../../src/index.js'
import { LosingDisk } from '../../helpers/losing-disk.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { flipBit, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

/** The first volume has the old photo and no other garbage. The second has the damaged one, and much garbage. */
async function storeWithDamage(sizeBytes: number) {
  const path = temporaryDirectory()
  const filler = Buffer.alloc(Math.min(1_000_000, 2 * sizeBytes))
  const options = { volumeBytesMax: 4 * filler.length, flushIntervalMs: 60_000 }
  const store = await openStore({ ...options, path })
  const data = Buffer.alloc(sizeBytes, 'new')
  await store.put('cat', Buffer.from('old'))
  for (let number = 0; number < 3; number++) await store.put(`stays ${number}`, filler)
  await store.put('garbage', sizeBytes > filler.length ? data : filler)
  const { version, location } = await store.put('cat', data)
  await store.delete('garbage')
  await store.close()
  const damagedPath = volumePath(path, location.volumeId)
  flipBit(damagedPath, location.offsetBytes + 1_000, 3)
  return { options, path, damagedPath, data, version }
}

async function expectDamaged(store: Store): Promise<void> {
  await expect(store.get('cat')).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
}

test.each([20_000, 1_500_000])(
  'of %i bytes: the space is reclaimed, and a replica repairs it',
  async (sizeBytes) => {
    const { options, path, damagedPath, data, version } = await storeWithDamage(sizeBytes)
    const store = await openStore({ ...options, path })
    expect((await store.compact()).volumes).toMatchObject([{ outcome: 'removed', damagedNeedles: 1 }])
    expect(existsSync(damagedPath)).toBe(false)
    expect((await store.stats()).damagedBlobs).toEqual({ count: 1, names: ['cat'] })
    await expectDamaged(store)
    await store.put('cat', data, { version })
    await store.close()
    const again = await openStore({ ...options, path })
    expect((await again.get('cat'))?.data.equals(data)).toBe(true)
  },
)

test('a power cut at any moment does not bring back what it replaced', async () => {
  for (let operations = 0, isDone = false; !isDone; operations++) {
    const { options, path } = await storeWithDamage(20_000)
    const disk = new LosingDisk(path)
    const store = await openStore({ ...options, path, files: disk })
    disk.unplugAfter(operations)
    await store.compact().catch(() => undefined)
    isDone = !disk.unplugged
    const left = temporaryDirectory()
    disk.powerCut(left)
    await store.close()
    const again = await openStore({ ...options, path: left })
    await expectDamaged(again)
    await again.close()
  }
})
