// store.undelete(): which blob is restored, and with what metadata.
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { describe, expect, test, vi } from 'vitest'
import { MemoryBudget } from '../../../src/engine/blob/incoming/memory-budget.js'
import type { Store } from '../../../src/index.js'
import { IndexLog } from '../../../src/engine/volume/index-log.js'
import { needleKinds } from '../../../src/engine/volume/needle-format.js'
import { untilIndexed } from '../../changes/indexed-store.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { appendNeedle, flipBit, needlesOf, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const bytes = (text: string) => Buffer.from(text)

async function textOf(store: Store, name: string): Promise<string | undefined> {
  return (await store.get(name))?.data.toString()
}

test('a deleted blob is restored with its type, headers and expiry, and a new version', async () => {
  const store = await openStore()
  const expiresAtMs = Math.ceil(Date.now() / 1000) * 1000 + 3_600_000
  const headers = { 'cache-control': 'max-age=60' }
  const put = await store.put('cat ü?.jpg', bytes('meow'), {
    contentType: 'image/jpeg',
    headers,
    expiresAtMs,
  })
  const { version: deletedAs = 0n } = await store.delete('cat ü?.jpg')
  const back = await store.undelete('cat ü?.jpg')
  expect(back).toMatchObject({ created: true, contentType: 'image/jpeg', headers, expiresAtMs })
  expect(back.version).toBeGreaterThan(deletedAs)
  expect(back.checksum).toBe(put.checksum)
  const found = await store.get('cat ü?.jpg')
  expect(found?.data.toString()).toBe('meow')
  expect(found?.info).toMatchObject({
    version: back.version,
    contentType: 'image/jpeg',
    headers,
    expiresAtMs,
  })
})

test('an overwritten blob is restored, and a second call undoes that', async () => {
  const store = await openStore()
  await store.put('a', bytes('first'))
  await store.put('a', bytes('second'))
  for (const expected of ['first', 'second', 'first']) {
    await store.undelete('a')
    expect(await textOf(store, 'a')).toBe(expected)
  }
})

test('the versions are listed, and each can be chosen', async () => {
  const store = await openStore()
  const first = await store.put('a', bytes('first'), { contentType: 'text/plain' })
  const second = await store.put('a', bytes('the second'))
  const { version: deletedAs } = await store.delete('a')
  const ms = (version = 0n) => Number(version >> 16n)
  const { present, versions } = await store.deletedVersions('a')
  expect(present).toBe(deletedAs)
  expect(versions).toMatchObject([
    { version: second.version, sizeBytes: 10, deleted: true, replacedAtMs: ms(deletedAs) },
    { version: first.version, contentType: 'text/plain', deleted: false, replacedAtMs: ms(second.version) },
  ])
  await store.undelete('a', { version: first.version })
  expect(await textOf(store, 'a')).toBe('first')
  const now = await store.deletedVersions('a')
  expect(now.versions.map(({ deleted, replacedAtMs }) => [deleted, replacedAtMs === undefined])).toEqual([
    [false, true],
    [true, false],
    [false, false],
  ])
  expect(JSON.parse(JSON.stringify(now))).toMatchObject({ present: now.versions[0]?.etag.slice(1, 17) })
})

test('a large blob is restored after a restart, from another volume', async () => {
  const data = patternBytes(3_000_000)
  const path = temporaryDirectory()
  const store = await openStore({ path, volumeBytesMax: 4_000_000 })
  await store.put('large', data, { contentType: 'image/tiff' })
  await store.delete('large')
  await store.close()
  const again = await openStore({ path, volumeBytesMax: 4_000_000 })
  expect(await again.undelete('large')).toMatchObject({ sizeBytes: data.length, contentType: 'image/tiff' })
  expect((await again.get('large'))?.data.equals(data)).toBe(true)
})

describe('what cannot be restored is skipped:', () => {
  /** A store in which `a` had the text 'good', then what `spoil` does, and was deleted last. */
  async function spoiled(spoil: (path: string) => Promise<void> | void): Promise<Store> {
    const path = temporaryDirectory()
    const store = await openStore({ path })
    await store.put('a', bytes('good'))
    await store.put('a', bytes('newer'))
    await store.close()
    await spoil(path)
    const again = await openStore({ path })
    await again.delete('a')
    return again
  }

  const asOfNow = () => (BigInt(Date.now() + 1) << 16n) | 1n

  test.each([
    ['an erased blob', { kind: needleKinds.erased }],
    ['one of a kind that a newer release writes', { kind: needleKinds.derived }],
    ['one that only a newer release understands', { metadata: bytes('!new: yes\r\n') }],
    ['one that has ended', { expirySeconds: 1_000_000_000 }],
  ])('%s', async (_, fields) => {
    const store = await spoiled((path) => {
      appendNeedle(volumePath(path), bytes('other'), { name: bytes('a'), version: asOfNow(), ...fields })
    })
    expect((await store.deletedVersions('a')).versions).toHaveLength(2)
    await store.undelete('a')
    expect(await textOf(store, 'a')).toBe('newer')
  })

  test('a damaged blob', async () => {
    const store = await spoiled(async (path) => {
      const newer = (await needlesOf(path))[1]!
      flipBit(volumePath(path), newer.offsetBytes + newer.lengthBytes - 8, 0)
    })
    await store.undelete('a')
    expect(await textOf(store, 'a')).toBe('good')
  })

  test('a large one with damage in the middle', async () => {
    const path = temporaryDirectory()
    const store = await openStore({ path })
    await store.put('a', bytes('good'))
    const { location } = await store.put('a', patternBytes(2_000_000))
    await store.delete('a')
    flipBit(volumePath(path, location.volumeId), location.offsetBytes + 1_000_000, 0)
    await store.undelete('a')
    expect(await textOf(store, 'a')).toBe('good')
  })
})

describe('when there is nothing to restore', () => {
  test.each([
    { keepDeletedMs: undefined, says: 'Without keepDeletedMs (--keep-deleted)' },
    { keepDeletedMs: 7 * 24 * 3_600_000, says: 'for 168 h (--keep-deleted)' },
  ])('the error explains a retention of $keepDeletedMs ms', async ({ keepDeletedMs, says }) => {
    const store = await openStore({ keepDeletedMs })
    await store.put('only', bytes('one'))
    for (const name of ['only', 'never there']) {
      await expect(store.undelete(name)).rejects.toMatchObject({
        code: 'VERSION_GONE',
        message: expect.stringContaining(says) as string,
        details: { keepDeletedMs },
      })
    }
    await expect(store.undelete('only', { version: 1n })).rejects.toMatchObject({ code: 'VERSION_GONE' })
    expect(await store.deletedVersions('never there')).toEqual({
      present: undefined,
      versions: [],
      keepDeletedMs,
    })
    expect(await textOf(store, 'only')).toBe('one')
  })

  test('because compaction reclaimed the space, the deleted blob stays deleted', async () => {
    const store = await openStore()
    await store.put('a', Buffer.alloc(10_000))
    await store.delete('a')
    await store.compact({ garbageRatioMin: 0 })
    await expect(store.undelete('a')).rejects.toMatchObject({ code: 'VERSION_GONE' })
    expect((await store.openBlob('a'))?.deleted).toBe(true)
  })
})

test('conditions apply as for a put', async () => {
  const store = await openStore()
  await store.put('a', bytes('first'))
  const { etag } = await store.put('a', bytes('second'))
  for (const condition of [{ ifNoneMatch: '*' }, { ifMatch: '"another"' }, { ifUnmodifiedSinceMs: 0 }]) {
    await expect(store.undelete('a', condition)).rejects.toMatchObject({ code: 'PRECONDITION_FAILED' })
  }
  await store.undelete('a', { ifMatch: etag })
  expect(await textOf(store, 'a')).toBe('first')
})

test('with a caller-supplied version, the same call again changes nothing, and an old one is rejected', async () => {
  const store = await openStore()
  const { version } = await store.put('a', bytes('first'))
  await store.put('a', bytes('second'))
  const newVersion = BigInt(Date.now() + 1_000) << 16n
  expect(await store.undelete('a', { newVersion })).toMatchObject({ version: newVersion, created: true })
  expect(await store.undelete('a', { newVersion })).toMatchObject({ version: newVersion, created: false })
  expect(await textOf(store, 'a')).toBe('first')
  const late = store.undelete('a', { newVersion: version })
  await expect(late).rejects.toMatchObject({ code: 'VERSION_CONFLICT', details: { version: newVersion } })
  await store.delete('a', { version: newVersion + 1n })
  await expect(store.undelete('a', { newVersion })).rejects.toMatchObject({ code: 'VERSION_CONFLICT' })
})

test('concurrent calls share the reading of the index logs, and read none with the change index', async () => {
  const store = await openStore({ volumeBytesMax: 20_000 })
  const names = Array.from({ length: 60 }, (_, at) => `photo ${at}`)
  const versions: bigint[] = []
  for (const [at, name] of names.entries()) {
    // Each in an hour of its own.
    const version = BigInt((400_000 + at) * 3_600_000) << 16n
    versions.push((await store.put(name, Buffer.alloc(2_000, name), { version })).version)
  }
  await Promise.all(names.map((name) => store.delete(name)))
  const logs = (await store.stats()).volumes.length
  expect(logs).toBeGreaterThan(5)
  const reads = vi.spyOn(IndexLog.prototype, 'pieces')
  try {
    await Promise.all(names.map((name) => store.undelete(name)))
    expect(reads.mock.calls.length).toBeLessThan(4 * logs)
    await untilIndexed(store)
    reads.mockClear()
    await store.undelete('photo 7', { version: versions[7] })
    expect(reads).not.toHaveBeenCalled()
  } finally {
    reads.mockRestore()
  }
  for (const name of names) expect(await textOf(store, name)).toBe(Buffer.alloc(2_000, name).toString())
})

test('a write during the search counts: what it replaced is restored', async () => {
  const store = await openStore()
  await store.put('a', bytes('first'))
  await store.put('a', bytes('second'))
  const pieces = IndexLog.prototype.pieces
  const reads = vi.spyOn(IndexLog.prototype, 'pieces')
  reads.mockImplementationOnce(async function* (this: IndexLog) {
    await store.put('a', bytes('third'))
    yield* pieces.call(this)
  })
  try {
    await store.undelete('a')
  } finally {
    reads.mockRestore()
  }
  expect(await textOf(store, 'a')).toBe('second')
  expect((await store.deletedVersions('a')).versions).toHaveLength(4)
})

test('a compaction during the search hides nothing, whenever it runs', async () => {
  const pieces = IndexLog.prototype.pieces
  for (let duringLog = 1; duringLog <= 5; duringLog++) {
    const store = await openStore({ keepDeletedMs: 3_600_000, volumeBytesMax: 6_000 })
    // A replaced tombstone is garbage, so that there is something to do.
    const change = async (name: string) => {
      await store.put(name, bytes(name))
      await store.delete(name)
      await store.put(name, bytes(name))
    }
    // The first compaction creates the volume to which the next one moves what was deleted.
    await change('one')
    await store.compact({ garbageRatioMin: 0 })
    await store.put('photo', Buffer.alloc(4_000, 'photo'))
    await store.delete('photo')
    await change('two')
    const reads = vi.spyOn(IndexLog.prototype, 'pieces')
    let logs = 0
    reads.mockImplementation(async function* (this: IndexLog) {
      const isTurn = ++logs === duringLog
      for await (const piece of pieces.call(this)) {
        yield piece
        if (isTurn) await store.compact({ garbageRatioMin: 0 })
      }
    })
    try {
      await store.undelete('photo')
    } finally {
      reads.mockRestore()
    }
    expect((await store.get('photo'))?.data.equals(Buffer.alloc(4_000, 'photo'))).toBe(true)
  }
})

test('closing the store stops a search', async () => {
  const store = await openStore()
  await store.put('a', bytes('first'))
  const late = store.undelete('a', { version: 1n })
  const ended = expect(late).rejects.toMatchObject({ code: 'STORE_CLOSED' })
  await store.close()
  await ended
  await expect(store.undelete('a')).rejects.toMatchObject({ code: 'STORE_CLOSED' })
})

test('a store that closes after the search restores nothing', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', bytes('first'))
  await store.delete('a')
  const waits = vi.spyOn(MemoryBudget.prototype, 'take').mockImplementationOnce(() => {
    void store.close()
    return Promise.resolve()
  })
  try {
    await expect(store.undelete('a')).rejects.toMatchObject({ code: 'STORE_CLOSED' })
  } finally {
    waits.mockRestore()
  }
  await store.close()
  const again = await openStore({ path })
  expect((await again.openBlob('a'))?.deleted).toBe(true)
})

test('a read-only store lists the versions, and restores nothing', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put('a', bytes('first'))
  await store.delete('a')
  await store.close()
  const reader = await openStore({ path, readOnly: true })
  expect((await reader.deletedVersions('a')).versions).toHaveLength(1)
  await expect(reader.undelete('a')).rejects.toMatchObject({ code: 'READ_ONLY' })
})
