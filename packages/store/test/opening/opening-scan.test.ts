// What a store computes while it opens equals what separate scans find.
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { copyFileSync, readdirSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { readlink } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type DiskFiles, nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { indexHeaderBytes } from '../../src/engine/volume/index-format.js'
import type { Store } from '../../src/index.js'
import { openStore } from '../helpers/open-store.js'

const dayMs = 86_400_000

/** Returns the directory of a store with several volumes, and with overwritten, deleted and expired blobs. */
async function filled(): Promise<string> {
  const random = printedRandom('opening scan')
  const below = (count: number) => random.bytes(4).readUInt32LE() % count
  const path = temporaryDirectory()
  await using store = await openStore({ path, volumeBytesMax: 20_000 })
  for (let step = 0; step < 150; step++) {
    const name = `${below(4) === 0 ? 'plain' : '-/b/photos'}/${below(30)}`
    const version = BigInt(Date.now() - (150 - step) * 2_400_000) << 16n
    const expiry = below(4) === 0 && { expiresAtMs: Date.now() + (2 * below(4) - 3) * dayMs }
    if (below(4) === 0) await store.delete(name, { version })
    else await store.put(name, random.bytes(1 + below(1_500)), { version, ...expiry })
  }
  return path
}

async function figuresOf(store: Store, measured: boolean) {
  const { volumes, keyMap, highestVersionMs } = await store.stats({ measured })
  const uses = volumes.map(({ garbageBytes, tombstones }) => [garbageBytes, tombstones])
  return { uses, names: keyMap.names, highestVersionMs, sums: store.leases.report(undefined).sums }
}

const accidents: Record<string, (folder: string) => void> = {
  'intact logs': () => undefined,
  'a torn log': (folder) =>
    truncateSync(join(folder, '00000002.index'), statSync(join(folder, '00000002.index')).size - 1),
  'the log of another volume': (folder) =>
    copyFileSync(join(folder, '00000001.index'), join(folder, '00000002.index')),
  'a volume that was sealed before its end': (folder) =>
    writeFileSync(join(folder, '00000003.sealed'), '{"sealedAtBytes":9000}'),
  'a truncated volume': (folder) => truncateSync(join(folder, '00000003.volume'), 9_000),
}

const settings = [{ hashBits: 64 }, { hashBits: 5 }, { hashBits: 5, threadLogBytesMin: 0 }]

test.each(
  Object.keys(accidents).flatMap((accident) => settings.map((setting) => [accident, setting] as const)),
)('a store with %s and %j opens with its sums and its garbage', async (accident, setting) => {
  const path = await filled()
  accidents[accident]?.(join(path, 'volumes'))
  const store = await openStore({ path, ...setting, compactGarbageRatio: 1 })
  const opened = await figuresOf(store, false)
  expect(opened.sums).toBeDefined()
  const scanning = await openStore({ path, readOnly: true })
  await expect.poll(() => scanning.leases.totalSum()).toBeDefined()
  expect(opened).toEqual(await figuresOf(scanning, true))
})

test('a store ignores the scan of its thread if a volume has lost data since', async () => {
  const path = await filled()
  const open: DiskFiles['open'] = (name, flags) => {
    if (name.endsWith('00000003.volume')) truncateSync(name, 9_000)
    return nodeDiskFiles.open(name, flags)
  }
  const store = await openStore({
    path,
    threadLogBytesMin: 0,
    compactGarbageRatio: 1,
    files: { ...nodeDiskFiles, open },
  })
  const scanning = await openStore({ path, readOnly: true })
  await expect.poll(() => scanning.leases.totalSum()).toBeDefined()
  expect(await figuresOf(store, false)).toEqual(await figuresOf(scanning, true))
})

test.runIf(process.platform === 'linux')('the thread leaves no file open', async () => {
  const path = await filled()
  await (await openStore({ path, threadLogBytesMin: 0 })).close()
  const links = await Promise.all(
    readdirSync('/proc/self/fd').map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => '')),
  )
  expect(links.filter((link) => link.startsWith(path))).toEqual([])
})

test('a signal ends the thread while it reads, and the store opens afterwards', async () => {
  const path = await filled()
  const controller = new AbortController()
  const reason = new Error('Interrupted')
  const onOpening = () => controller.abort(reason)
  const opening = openStore({ path, threadLogBytesMin: 0, openingSignal: controller.signal, onOpening })
  await expect(opening).rejects.toBe(reason)
  const store = await openStore({ path, compactGarbageRatio: 1 })
  const scanning = await openStore({ path, readOnly: true })
  await expect.poll(() => scanning.leases.totalSum()).toBeDefined()
  expect(await figuresOf(store, false)).toEqual(await figuresOf(scanning, true))
})

test('the sums include the writes before the first lease', async () => {
  const path = await filled()
  const store = await openStore({ path })
  for (const key of ['1', '2', 'new']) await store.put(`-/b/photos/${key}`, Buffer.from('photo'))
  const sum = store.leases.totalSum()
  await store.close()
  expect((await openStore({ path })).leases.totalSum()).toBe(sum ?? 'a sum')
})

test.each(['twice', 'in a thread'])('opening reads the logs %s, and reports its progress', async (how) => {
  const path = await filled()
  const logs = readdirSync(join(path, 'volumes')).filter((name) => name.endsWith('.index'))
  const totalBytes = logs.reduce((sum, name) => sum + statSync(join(path, 'volumes', name)).size, 0)
  let readBytes = 0
  const open: DiskFiles['open'] = async (name, flags) => {
    const file = await nodeDiskFiles.open(name, flags)
    const read = file.read.bind(file)
    if (name.endsWith('.index'))
      file.read = async (buffer, position) => {
        const bytes = await read(buffer, position)
        readBytes += bytes
        return bytes
      }
    return file
  }
  const reports: { doneBytes: number }[] = []
  await openStore({
    path,
    threadLogBytesMin: how === 'twice' ? undefined : 0,
    files: { ...nodeDiskFiles, open },
    onOpening: (report) => void reports.push(report),
  })
  expect(readBytes).toBe(how === 'twice' ? 2 * totalBytes : logs.length * indexHeaderBytes)
  expect(reports).toEqual(reports.toSorted((one, other) => one.doneBytes - other.doneBytes))
  expect(new Set(reports.map(({ doneBytes }) => doneBytes)).size).toBeGreaterThan(
    how === 'twice' ? logs.length : 1,
  )
  expect(reports.at(-1)).toEqual({ doneBytes: totalBytes, totalBytes })
})
