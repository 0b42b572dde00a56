import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { SimulatedDisks } from '@backpack/test-cluster/simulated-disks'
import { until } from '@backpack/test-cluster/until'
import { silentLog } from '@backpack/system'
import { expect, onTestFinished, test } from 'vitest'
import { type DiskFile, nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import { slotsFor, slotsPerStore } from '../../../src/engine/disk/thread-share.js'
import { Store } from '../../../src/index.js'
import { StoreDisk } from '../../../src/engine/disk/store-disk.js'

test.each([
  { threads: 128, stores: 1, slots: 16 },
  { threads: 128, stores: 6, slots: 8 },
  { threads: 128, stores: 24, slots: 2 },
  { threads: 4, stores: 1, slots: 3 },
  { threads: 4, stores: 2, slots: 1 },
  { threads: 4, stores: 24, slots: 1 },
])(
  'with $threads threads, each of $stores stores may have $slots reads in flight',
  ({ threads, stores, slots }) => {
    expect(slotsFor(threads, stores)).toBe(slots)
  },
)

test('a disk that hangs keeps few threads, is reported as slow, refuses a long queue, and recovers', async () => {
  const [disks, path] = [new SimulatedDisks(), temporaryDirectory()]
  const store = await Store.open({ path, files: disks.files, reserveBytes: 0, durability: 'os' })
  onTestFinished(() => store.close())
  disks.recoverAtEnd()
  await store.put('a', Buffer.from('photo'))
  await store.stats()
  disks.at(path).hang()

  const reads = Array.from({ length: 300 }, () => store.get('a'))
  await until(() => store.disk.isSlow, 'the disk is slow')
  expect(disks.at(path).inFlightMax).toBeLessThanOrEqual(2 * slotsPerStore())
  await expect(store.get('a')).rejects.toMatchObject({ code: 'DISK_SLOW' })
  expect(await store.get('missing')).toBeUndefined()
  expect((await store.stats()).puts.count).toBe(1)

  disks.at(path).recover()
  expect(new Set((await Promise.all(reads)).map((read) => String(read?.data)))).toEqual(new Set(['photo']))
  await until(() => !store.disk.isSlow, 'the disk has recovered')
})

test('a small read does not wait for large ones that began before it, of which only a few take threads', async () => {
  let release = () => {}
  const gate = new Promise<void>((resolve) => (release = resolve))
  let started = 0
  const read = async ({ length }: Buffer) => {
    if (length > 1_000 && ++started > 0) await gate
    return length
  }
  const files = { ...nodeDiskFiles, open: async () => ({ read }) as unknown as DiskFile }
  const disk = new StoreDisk({ files, path: temporaryDirectory(), readOnly: true, log: silentLog })
  onTestFinished(() => disk.close())
  const file = await disk.files.open('volume', 'r')
  const reads = Array.from({ length: 20 }, () => file.read(Buffer.alloc(100_000), 0))
  expect(await file.read(Buffer.alloc(1_000), 0)).toBe(1_000)
  expect(started).toBeLessThan(slotsPerStore())
  release()
  await Promise.all(reads)
  expect(started).toBe(reads.length)
})
