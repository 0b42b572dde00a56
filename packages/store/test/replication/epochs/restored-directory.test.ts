// A store whose directory was restored from a backup must not serve what its cluster has deleted since.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { until } from '@backpack/test-cluster/until'
import { chmod, cp, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import type { StoreOptions } from '../../../src/index.js'
import { statVolumeFiles } from '../../../src/replication/epochs/volume-files.js'
import { runDaemon } from '../../helpers/daemon.js'
import { openStore } from '../../helpers/open-store.js'
import { frozenDate } from '../../helpers/test-time.js'
import { FaultyDisk } from '../../helpers/faulty-disk.js'

/** A file counts as a copy if it is a second younger than its volume. */
const copyAgeMs = 5_000

/** Creation times count as known only if one of them differs from the last change time, and the kernel's clock is coarse. */
function untilChangedAfterCreation(folder: string): Promise<void> {
  return until(async () => {
    await chmod(folder, 0o700)
    const { birthtimeMs, ctimeMs } = await stat(folder)
    return ctimeMs > birthtimeMs
  }, 'the clock of the file system has ticked')
}

/** A store that a replicator has compared, and that was then restored from a backup without the last delete. */
async function restoredDaemon({
  compared = true,
  ...options
}: Partial<StoreOptions> & { compared?: boolean } = {}) {
  const [path, backup] = [temporaryDirectory(), temporaryDirectory()]
  frozenDate()(-copyAgeMs)
  const store = await openStore({ path })
  if (compared) await store.lineage.markVerified('4')
  await store.put('deleted', Buffer.from('secret'))
  await store.put('kept', Buffer.from('kept'))
  vi.useRealTimers()
  await cp(path, backup, { recursive: true, preserveTimestamps: true })
  await store.delete('deleted')
  await store.close()
  await rm(path, { recursive: true })
  await cp(backup, path, { recursive: true, preserveTimestamps: true })
  await untilChangedAfterCreation(join(path, 'volumes'))
  return runDaemon({ storeOptions: { path, ...options } })
}

async function openPlain(options: Partial<StoreOptions> = {}) {
  const path = temporaryDirectory()
  const store = await openStore({ ...options, path })
  return { store, path, lineage: store.lineage, close: () => store.close() }
}

/** The clock, which the test has set back, catches up while a volume is created. */
class SlowDisk extends FaultyDisk {
  override async open(...[path, flags]: Parameters<FaultyDisk['open']>) {
    if (flags === 'wx+' && path.endsWith('.volume')) vi.useRealTimers()
    return super.open(path, flags)
  }
}

test('data restored from a backup is not served until a replicator has compared it', async () => {
  const { store, url, path } = await restoredDaemon()
  const refused = await fetch(`${url}deleted`)
  expect(refused.status).toBe(502)
  expect(await refused.json()).toMatchObject({ code: 'STORE_IN_DOUBT' })
  expect((await fetch(`${url}kept`, { method: 'HEAD' })).status).toBe(502)
  expect((await fetch(`${url}unknown`)).status).toBe(404)

  // New writes are as current as on any other node.
  expect((await fetch(`${url}new`, { method: 'PUT', body: 'new' })).status).toBe(201)
  expect(await (await fetch(`${url}new`)).text()).toBe('new')
  // A replicator must see what is stored.
  const seen = await fetch(`${url}deleted`, { headers: { 'X-Backpack-In-Doubt': 'show' } })
  expect(await seen.text()).toBe('secret')

  await store.delete('deleted')
  const settled = await fetch(`${url}-/lineage?node=4&verdict=sound`, { method: 'POST' })
  expect(await settled.json()).toMatchObject({ node: '4', inDoubt: false })
  expect((await fetch(`${url}deleted`)).status).toBe(410)
  expect(await (await fetch(`${url}kept`)).text()).toBe('kept')

  // It stays the same copy.
  await store.close()
  const again = await openStore({ path })
  expect(again.lineage.isUnverified).toBe(false)
})

test('an unverified store responds if it is alone, and stays unverified', async () => {
  const { store, url, path } = await restoredDaemon()
  await fetch(`${url}-/lineage?node=4&verdict=alone`, { method: 'POST' })
  expect(await (await fetch(`${url}kept`)).text()).toBe('kept')
  await fetch(`${url}-/lineage?node=4&verdict=doubt`, { method: 'POST' })
  expect((await fetch(`${url}kept`)).status).toBe(502)
  await store.close()
  expect((await openStore({ path })).lineage.refusesUnverified).toBe(true)
})

test.each([
  ['that was never in a cluster', { compared: false }],
  ['that has no siblings any more', { standalone: true }],
])('a store %s serves its backup at once', async (_, options) => {
  const { url } = await restoredDaemon(options)
  expect(await (await fetch(`${url}kept`)).text()).toBe('kept')
})

test('a store that is marked unverified while a comparison is being recorded stays unverified', async () => {
  const { lineage, path, close } = await openPlain()
  await Promise.all([lineage.markVerified('4'), lineage.markUnverified('4', {})])
  expect(lineage.refusesUnverified).toBe(true)
  await close()
  expect((await openStore({ path })).lineage.refusesUnverified).toBe(true)
})

test('an unverified state that could not be written is written when it is reported again', async () => {
  const disk = new FaultyDisk()
  const { lineage, path, close } = await openPlain({ files: disk })
  await lineage.markVerified('4')
  disk.fails = (_, file) => file.includes('lineage.json')
  expect(await thrownBy(lineage.markUnverified('4', {}))).toMatchObject({ code: 'WRITE_FAILED' })
  expect(lineage.refusesUnverified).toBe(true)
  disk.fails = () => false
  await lineage.markUnverified('4', {})
  await close()
  expect((await openStore({ path })).lineage.refusesUnverified).toBe(true)
})

test('a volume that a busy disk created late does not count as a copy', async () => {
  frozenDate()(-copyAgeMs)
  const files = new SlowDisk()
  const { store, lineage, path, close } = await openPlain({ files })
  await lineage.markVerified('4')
  await store.put('kept', Buffer.from('kept'))
  await close()
  await untilChangedAfterCreation(join(path, 'volumes'))
  expect((await openStore({ path })).lineage.isUnverified).toBe(false)
})

test('a restart continues the epoch history', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.lineage.markVerified('4')
  const { run } = first.lineage.report()
  await first.put('a', Buffer.from('a'))
  const { changedAtMs } = first.lineage.report()
  await first.close()
  const second = await openStore({ path })
  const report = second.lineage.report()
  expect(report).toMatchObject({ earlierRuns: [run], isUnverified: false, node: '4' })
  expect(report.run).not.toBe(run)
  // File times come from a coarser clock.
  expect(report.openedWithChangeMs).toBeGreaterThanOrEqual(changedAtMs - 1_000)
})

test('a restart after compaction has removed the newest volume continues the epoch history too', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path, volumeBytesMax: 4_096 })
  await first.lineage.markVerified('4')
  for (let number = 0; number < 8; number++) await first.put('a', Buffer.alloc(1_000, `${number}`))
  const { changedAtMs } = first.lineage.report()
  const probe = join(temporaryDirectory(), 'probe')
  await until(async () => {
    await writeFile(probe, 'x')
    return (await stat(probe)).mtimeMs > changedAtMs
  }, 'the clock of the file system has passed the last change')
  await first.compact({ garbageRatioMin: 0.000_1 })
  await first.close()
  const report = (await openStore({ path })).lineage.report()
  expect(report.openedWithChangeMs).toBeGreaterThanOrEqual(changedAtMs)
})

test('a file that was copied within one tick of the clock has a known creation time, too', async () => {
  const folder = temporaryDirectory()
  await untilChangedAfterCreation(folder)
  await writeFile(join(folder, '00000001.volume'), '', { flag: 'wx' })
  expect((await statVolumeFiles(folder)).get('00000001.volume')?.existsSinceMs).toBeGreaterThan(0)
})
