// Erasure waits for backups and for the undelete period, and no reader gets zeros instead of a photo.
import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { until } from '@backpack/test-cluster/until'
import { checkDirectory } from '../../../src/maintenance/check/check-directory.js'
import { hold } from '../../../src/maintenance/compact/hold.js'
import { type DiskFile, type DiskFiles, nodeDiskFiles } from '../../../src/engine/disk/disk-files.js'
import { deletedAtMs, erasureTimes } from '../../../src/maintenance/erase/erasure-times.js'
import { superblockBytes } from '../../../src/engine/volume/superblock.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { frozenDate } from '../../helpers/test-time.js'
import { volumePath } from '../../helpers/volume-on-disk.js'

const day = 24 * 3_600_000
const secret = Buffer.alloc(3_000, 'SECRET ')
const isGone = (path: string) => filesWith(path, ['SECRET']).length === 0

test.each([
  { eraseAfterMs: day },
  { eraseAfterMs: day, keepDeletedMs: day / 2 },
  { eraseAfterMs: day, keepDeletedMs: day - 60_000 },
  { eraseAfterMs: 10_000, keepDeletedMs: 1_000 },
])(
  'with %o there is time for three passes, and a backup has half of the time unless retention is longer',
  (options) => {
    const { eraseAfterMs, keepDeletedMs = 0 } = options
    const { ageMs, heldAgeMs, moveAgeMs, emptiedMsMax, everyMs } = erasureTimes(options)
    expect(ageMs).toBe(Math.max(eraseAfterMs / 2, keepDeletedMs))
    expect(ageMs + 3 * everyMs).toBeLessThanOrEqual(eraseAfterMs)
    expect(heldAgeMs).toBeGreaterThanOrEqual(ageMs)
    expect(heldAgeMs + 2 * everyMs).toBeLessThanOrEqual(eraseAfterMs)
    expect(moveAgeMs).toBeGreaterThanOrEqual(keepDeletedMs)
    expect(moveAgeMs + everyMs + emptiedMsMax).toBeLessThan(eraseAfterMs)
  },
)

test('the deletion time is that of replacement or expiry, whichever came first; a future time means now', () => {
  const at = (ms: number) => BigInt(ms) << 16n
  const nowMs = Date.now()
  const photo = { version: at(1_000), expirySeconds: 0 }
  expect(deletedAtMs(photo, { version: at(5_000) })).toBe(5_000)
  expect(deletedAtMs({ ...photo, expirySeconds: 3 }, { version: at(5_000) })).toBe(3_000)
  expect(deletedAtMs({ ...photo, expirySeconds: 3 }, photo)).toBe(3_000)
  // New tags. A backup that is running may still have to copy the old needle.
  expect(deletedAtMs(photo, { version: photo.version + 2n }, nowMs)).toBe(nowMs)
  const seenAtMs = deletedAtMs(photo, { version: at(nowMs + day) })
  expect(seenAtMs).toBeGreaterThanOrEqual(nowMs)
  expect(seenAtMs).toBeLessThanOrEqual(Date.now())
})

test('a retention time beyond the erasure deadline is rejected', async () => {
  const path = temporaryDirectory()
  const error = await thrownBy(openStore({ path, eraseAfterMs: 1_000, keepDeletedMs: 1_000 }))
  expect(error).toMatchObject({ code: 'INVALID_OPTIONS' })
  expect(error.message).toContain('eraseAfterMs: must be longer than keepDeletedMs')
})

test('what can be restored is not erased', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, eraseAfterMs: day, keepDeletedMs: day - 80 })
  await store.put('kept', secret)
  await store.delete('kept')
  await store.put('too old', Buffer.from('OLD BYTES'), { version: 1n })
  await store.delete('too old', { version: 2n })
  await until(() => filesWith(path, ['OLD BYTES']).length === 0, 'what is too old is gone')
  expect(isGone(path)).toBe(false)
  await store.undelete('kept')
  expect((await store.get('kept'))?.data).toEqual(secret)
})

test.each([true, false])(
  'a backup delays erasure, though not beyond the deadline (held: %s)',
  async (isHeld) => {
    const path = temporaryDirectory()
    // With a stopped clock the photos do not age, so an hour can be scaled down to what makes passes frequent.
    frozenDate()
    const scaledHourMs = 10
    const store = await openStore({ path, eraseAfterMs: 24 * scaledHourMs })
    if (isHeld) await hold(path, { files: nodeDiskFiles, untilMs: Date.now() + day })
    // The store visits them in this order.
    for (const [name, hoursAgo] of [
      ['SECRET 1', 1],
      ['SECRET 13', 13],
      ['SECRET 23', 23],
    ] as const) {
      const version = BigInt(Date.now() - hoursAgo * scaledHourMs) << 16n
      await store.put(name.slice(7), Buffer.from(`${name} `), { version })
      await store.delete(name.slice(7), { version: version + 1n })
    }
    await until(
      () => filesWith(path, ['SECRET 23 ']).length === 0,
      'what is near to the promised time is gone',
    )
    expect(filesWith(path, ['SECRET 1 ', 'SECRET 13 '])).toHaveLength(isHeld ? 2 : 1)
  },
)

test('a download of a photo that is erased meanwhile ends with an error, and gets no zeros', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, eraseAfterMs: 100, flushIntervalMs: 10 })
  const data = Buffer.alloc(3_000_000, 'SECRET ')
  await store.put('a', data)
  const blob = await store.openBlob('a')
  const small = await store.openBlob('a', { withData: false })
  const chunks = blob?.read()
  const first = (await chunks?.next())?.value ?? Buffer.alloc(0)
  expect(first.equals(data.subarray(0, first.length))).toBe(true)
  await store.delete('a')
  await until(() => isGone(path), 'it is gone')
  const gone = { code: 'STORE_CLOSED', message: expect.stringContaining('replaced') as string }
  await expect(chunks?.next()).rejects.toMatchObject(gone)
  await expect(small?.readAgain({ start: 0, end: 99 }, crc32(data.subarray(0, 100)))).rejects.toMatchObject(
    gone,
  )
  expect((await store.stats()).damagedReads).toBe(0)
})

test('a needle that is erased while the volume is being read is not reported as damage', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, eraseAfterMs: 100, flushIntervalMs: 10 })
  await store.put('a', secret)
  await store.put('b', Buffer.from('a photo that stays'))
  await store.delete('a')
  const before = readFileSync(volumePath(path))
  await until(() => isGone(path), 'it is gone')
  // The first read gets the old header with zeros after it.
  const torn = Buffer.from(before).fill(0, 200, 2_000)
  let reads = 0
  const files: DiskFiles = {
    ...nodeDiskFiles,
    async open(file, flags) {
      const opened = await nodeDiskFiles.open(file, flags)
      if (file !== volumePath(path)) return opened
      return Object.assign(Object.create(opened) as DiskFile, {
        async read(buffer: Buffer, position: number) {
          const lengthBytes = await opened.read(buffer, position)
          if (position >= superblockBytes && reads++ === 0)
            torn.copy(buffer, 0, position, position + lengthBytes)
          return lengthBytes
        },
        size: () => opened.size(),
        close: () => opened.close(),
      })
    },
  }
  const [report] = (await checkDirectory(path, { files })).volumes
  expect(reads).toBeGreaterThan(1)
  expect(report).toMatchObject({ damage: [], problems: [], erasedNeedles: 1, needles: 1, tombstones: 1 })
})

test('an erasure that became due while the store was stopped follows as soon as the cluster confirms the time', async () => {
  const path = temporaryDirectory()
  const setting = {
    format: 3,
    origin: 'a'.repeat(16),
    revision: 1,
    yields: false,
    emptied: {},
    erasureMs: day,
  } as const
  const stoppedAtMs = Date.now() - 2 * day
  const version = BigInt(stoppedAtMs) << 16n
  const first = await openStore({ path })
  await first.clock.confirm(stoppedAtMs)
  await first.put('-/b/photos/a', secret, { version: version - 1n })
  await first.put('-/e/photos/b/a', Buffer.alloc(0), { version })
  await first.delete('-/b/photos/a', { version })
  await first.close()

  const store = await openStore({ path })
  await store.retention.offer(setting)
  const offeredAtMs = performance.now()
  await until(() => performance.now() > offeredAtMs + 1_500, 'the first pass was due')
  expect(isGone(path)).toBe(false)
  await store.clock.confirm(Date.now())
  await until(() => isGone(path), 'the photo is erased')
})
