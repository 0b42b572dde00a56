// A lost version is named, and no earlier one takes its place. faults/lost-data.test.ts generates the accidents.
import { copyFileSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { formatVersion } from '@backpack/protocol'
import { HttpNodeClient, listLosses, recordLoss } from '@backpack/store-client'
import { parseSecret } from '@backpack/system'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { recordLosses } from '../../../src/engine/recovery/record-losses.js'
import type { Store } from '../../../src/index.js'
import { backpack } from '../../cli/backpack.js'
import { memoryLog, runDaemon } from '../../helpers/daemon.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'
import { copyStore } from '../../helpers/filled-store.js'
import { KillableFiles } from '../../helpers/killable-files.js'
import { LosingDisk } from '../../helpers/losing-disk.js'
import { lostNames, readText } from '../../helpers/lost-data.js'
import { filesWith } from '../../helpers/old-bytes.js'
import { openStore } from '../../helpers/open-store.js'
import { skipDirectoryLocks } from '../../helpers/skip-directory-locks.js'
import { flipBit, indexPath, sealPath, volumePath } from '../../helpers/volume-on-disk.js'

skipDirectoryLocks()

const names = ['kept', 'deleted', 'expired', 'replaced']

/** Volume 1 has the first version of each name. Volume 2 has the changes, of which `last` is the last. */
async function changedStore() {
  const path = temporaryDirectory()
  await using store = await openStore({ path, volumeBytesMax: 4_096 })
  for (const name of names) await store.put(name, Buffer.from(`first ${name}`))
  await store.put('filler', Buffer.alloc(3_000))
  await store.put('expired', Buffer.alloc(1_000), { expiresAtMs: 1_000 })
  await store.delete('deleted')
  return { path, last: await store.put('replaced', Buffer.from('second')) }
}

const accidents = {
  shortened: (path: string) => truncateSync(volumePath(path, 2), 200),
  empty: (path: string) => truncateSync(volumePath(path, 2)),
  missing: (path: string) => rmSync(volumePath(path, 2)),
}

async function shortenedStore() {
  const changed = await changedStore()
  accidents.shortened(changed.path)
  return changed
}

async function expectLoss(store: Store): Promise<void> {
  const texts = await Promise.all(names.map((name) => readText(store, name)))
  expect(texts).toEqual(['first kept', 'absent', 'absent', 'BLOB_DAMAGED'])
  expect(await store.stats()).toMatchObject({
    damagedBlobs: { count: 1, names: ['replaced'] },
    rolledBack: { count: 0 },
  })
}

test.each(Object.entries(accidents))(
  'the loss in a volume that is %s survives a kill or a power cut at any step of the start',
  async (_, harm) => {
    const { path: original } = await changedStore()
    harm(original)
    for (let calls = 1, isComplete = false; !isComplete; calls++) {
      const [path, after] = [copyStore(original), temporaryDirectory()]
      const disk = new LosingDisk(path)
      const files = new KillableFiles(disk)
      files.killAfter(calls)
      const store = await openStore({ path, files }).catch(() => undefined)
      isComplete = store !== undefined
      expect(isComplete || files.killed).toBe(true)
      await store?.close()
      disk.powerCut(after)
      for (const each of [path, after]) {
        await using again = await openStore({ path: each })
        await expectLoss(again)
      }
    }
  },
)

test('a start without room for the markers and a read-only one leave the evidence as it is', async () => {
  const { path } = await shortenedStore()
  const evidence = () => [readdirSync(join(path, 'volumes')), readFileSync(indexPath(path, 2))]
  const before = evidence()
  const files = new FaultyDisk()
  files.spaceLeftBytes = 150
  await expect(openStore({ path, files })).rejects.toMatchObject({ code: 'ENOSPC' })
  await expectLoss(await openStore({ path, readOnly: true }))
  expect(evidence()).toEqual(before)
})

test('rebuild records the loss, and check names it until it has ended', async () => {
  const { path } = await shortenedStore()
  expect((await backpack(['rebuild', path])).stderr).toContain('has lost data')
  expect((await backpack(['check', path])).stdout).toContain('the newest version of "replaced" is lost')
  const store = await openStore({ path })
  await expectLoss(store)
  await store.delete('replaced')
  await store.close()
  expect((await backpack(['check', path])).code).toBe(0)
})

test('a loss ends when the missing volume is put back', async () => {
  const { path } = await changedStore()
  const saved = copyStore(path)
  accidents.missing(path)
  await (await openStore({ path })).close()
  copyFileSync(volumePath(saved, 2), volumePath(path, 2))
  const store = await openStore({ path })
  expect([await readText(store, 'replaced'), await lostNames(store)]).toEqual(['second', []])
})

test('the tail after a seal is no loss', async () => {
  const { path, last } = await changedStore()
  writeFileSync(sealPath(path, 2), JSON.stringify({ sealedAtBytes: last.location.offsetBytes }))
  expect(await readText(await openStore({ path }), 'replaced')).toBe('first replaced')
})

test('the earlier version survives compaction without a trash, until the owner chooses it', async () => {
  const { path } = await shortenedStore()
  const store = await openStore({ path })
  await store.delete('filler')
  await store.compact({ garbageRatioMin: 0 })
  expect(filesWith(path, ['first deleted', 'first expired'])).toEqual([])
  await expectLoss(store)
  expect(await store.list()).toMatchObject([{ name: 'kept' }, { name: 'replaced' }])
  await store.undelete('replaced')
  expect(await readText(store, 'replaced')).toBe('first replaced')
  expect((await store.stats()).damagedBlobs.count).toBe(0)
})

test('compacting a replaced marker does not shorten the history of the store', async () => {
  const { path } = await shortenedStore()
  const store = await openStore({ path, keepDeletedMs: 3_600_000 })
  await store.delete('replaced')
  await store.put('garbage', Buffer.alloc(10_000), { expiresAtMs: 1_000 })
  const { volumes } = await store.compact({ garbageRatioMin: 0 })
  expect(volumes.map(({ volumeId }) => volumeId)).toContain(3)
  expect((await store.stats()).history?.keptSinceMs).toBe(0)
  await store.close()
  const again = await openStore({ path })
  expect([await readText(again, 'replaced'), await lostNames(again)]).toEqual(['absent', []])
  // The marker still shows that the first version was overwritten before the delete.
  expect((await again.deletedVersions('replaced')).versions).toMatchObject([{ deleted: false }])
})

test('the earlier version is erased when that is due, and the loss stays', async () => {
  const { path } = await shortenedStore()
  const store = await openStore({ path, eraseAfterMs: 200, flushIntervalMs: 10 })
  await expect.poll(() => filesWith(path, ['first replaced'])).toEqual([])
  await expectLoss(store)
})

test('a lost change of tags does not date the replacement of the intact blob at its upload', async () => {
  const path = temporaryDirectory()
  const version = BigInt(Date.now() - 3_600_000) << 16n
  const store = await openStore({ path, eraseAfterMs: 600_000 })
  await store.put('tagged', Buffer.from('intact bytes'), { version })
  await store.losses.record('tagged', version + 2n)
  await store.put('overwritten', Buffer.from('due bytes'), { version })
  await store.losses.record('overwritten', version + (1n << 16n))
  await store.close()
  await using _ = await openStore({ path, eraseAfterMs: 600_000, flushIntervalMs: 10 })
  await expect.poll(() => filesWith(path, ['due bytes'])).toEqual([])
  expect(filesWith(path, ['intact bytes'])).toHaveLength(1)
})

test.each([0, 4_000_000_000])(
  'an empty blob with the expiry %d outranks its marker',
  async (expirySeconds) => {
    const path = temporaryDirectory()
    const store = await openStore({ path })
    for (const name of 'abcdefgh') {
      await store.losses.record(name, 5n, expirySeconds)
      const details = expirySeconds > 0 && {
        expiresAtMs: expirySeconds * 1000,
        headers: { 'x-amz-meta-a': name },
      }
      await store.put(name, Buffer.alloc(0), { version: 5n, ...details })
    }
    await store.close()
    expect(await lostNames(await openStore({ path }))).toEqual([])
  },
)

test('a torn last write is rolled back, and is reported until it is repeated', async () => {
  const { path, last } = await changedStore()
  truncateSync(indexPath(path, 2), 40)
  flipBit(volumePath(path, 2), last.location.offsetBytes + 49, 0)
  const { log, written } = memoryLog('warn')
  await (await openStore({ path, log })).close()
  expect(written.join('')).toContain('"names":["replaced"]')
  // A directory without this file opens only if all of its files are those of a store.
  rmSync(join(path, 'store.json'))
  const store = await openStore({ path })
  expect(await readText(store, 'replaced')).toBe('first replaced')
  expect((await store.stats()).rolledBack?.writes).toMatchObject([{ name: 'replaced' }])
  await store.put('replaced', Buffer.from('second'))
  expect((await store.stats()).rolledBack?.count).toBe(0)
})

test('recordLosses() records once what a directory lacks, however much that is', async () => {
  const { path, last } = await changedStore()
  const many = Array.from({ length: 3_000 }, (_, at) => `photo ${at}`)
  const needles = ['replaced', 'kept', ...many].map((name) => ({
    name: Buffer.from(name),
    version: last.version + BigInt(name !== 'replaced'),
    tombstone: name === 'kept',
    expirySeconds: 0,
  }))
  expect(await recordLosses(path, needles)).toHaveLength(3_001)
  expect(await recordLosses(path, needles)).toEqual([])
  const store = await openStore({ path })
  expect(await readText(store, 'kept')).toBe('absent')
  expect((await store.stats()).damagedBlobs).toEqual({ count: 3_000, names: many.slice(0, 100) })
  expect(await lostNames(store, 1_000)).toEqual(many.sort())
})

test('a daemon records and lists losses for its cluster, and hides them from digests and strangers', async () => {
  const clusterSecret = '0123456789abcdef'.repeat(4)
  const { store, port } = await runDaemon({ clusterSecret })
  const node = { id: '1', url: `http://127.0.0.1:${port}` }
  await using nodes = new HttpNodeClient({ clusterSecret: parseSecret(clusterSecret, 'secret') })
  const name = 'a+b &é'
  const version = formatVersion((await store.put(name, Buffer.from('first'))).version + 1n)
  expect(await recordLoss(nodes, node, { name, version })).toBe('recorded')
  expect(await recordLoss(nodes, node, { name, version })).toBe('present')
  expect(await listLosses(nodes, node)).toMatchObject({ losses: [{ name, version, isMarked: true }] })
  const refusal = { details: { code: 'BLOB_DAMAGED', version } }
  for (let read = 0; read < 2; read++) {
    await expect(nodes.get(node, `/${encodeURIComponent(name)}`)).rejects.toMatchObject(refusal)
    await expect(nodes.lookUp(node, name)).rejects.toMatchObject(refusal)
  }
  expect((await store.digest({ beforeMs: 2 ** 48 }).next()).done).toBe(true)
  await using stranger = new HttpNodeClient({})
  await expect(listLosses(stranger, node)).rejects.toMatchObject({ details: { status: 403 } })
  await expect(recordLoss(stranger, node, { name, version })).rejects.toMatchObject({
    details: { status: 403 },
  })
  expect(JSON.stringify(await stranger.getJson(node, '/-/stats'))).not.toContain(name)
})
