// A store keeps the setting of its cluster, and erases by it.
import type { Retention } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { existsSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runDaemon } from '../helpers/daemon.js'
import { filesWith } from '../helpers/old-bytes.js'
import { openStore } from '../helpers/open-store.js'
import { addVariants, onDisk } from '../variants/with-variants.js'

const dayMs = 86_400_000

function setting(revision: number, fields: Partial<Retention> = {}): Retention {
  return { format: 1, origin: '0123456789abcdef', revision, yields: false, emptied: {}, ...fields }
}

test('the setting survives a restart, and neither an older one nor none replaces it', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  expect(first.retention.isAwaited).toBe(false)
  await first.retention.offer(setting(5, { keepDeletedMs: dayMs }))
  await first.close()

  const { retention, uuid } = await openStore({ path })
  await retention.offer(setting(4))
  await retention.offer(undefined)
  expect([uuid, retention.stats]).toMatchObject([
    first.uuid,
    { keepDeletedMs: dayMs, revision: 5, isAwaited: true },
  ])
  await retention.offer(setting(5, { keepDeletedMs: dayMs }))
  expect(retention.isAwaited).toBe(false)
  await retention.offer(setting(6))
  expect(retention.keepDeletedMs).toBeUndefined()
})

test('after a start, automatic compaction waits for the setting', async () => {
  const path = temporaryDirectory()
  const first = await openStore({ path })
  await first.retention.offer(setting(1))
  await first.put('a', Buffer.alloc(100_000, 'a'))
  await first.delete('a')
  await first.close()

  const store = await openStore({ path, compactGarbageRatio: 0.25, compactIntervalMs: 10 })
  const compaction = async () => (await store.stats()).jobs.find(({ name }) => name === 'compaction')
  const attempts = new Set<number | undefined>()
  await until(
    async () => attempts.add((await compaction())?.nextRunAtMs).size > 5,
    'it was due several times',
  )
  await store.retention.offer(setting(2, { keepDeletedMs: dayMs }))
  await until(async () => (await compaction())?.lastRunAtMs !== undefined, 'it has run')
  await store.undelete('a')
  expect((await store.get('a'))?.data).toHaveLength(100_000)
})

test('a setting that cannot be saved applies, and is saved by the next offer', async () => {
  const path = temporaryDirectory()
  const { retention } = await openStore({ path })
  const longer = setting(1, { keepDeletedMs: dayMs })
  renameSync(join(path, 'store.json'), join(path, 'away'))
  await expect(retention.offer(longer)).rejects.toMatchObject({ code: 'ENOENT' })
  expect(retention.stats).toMatchObject({ keepDeletedMs: dayMs, revision: 0, isAwaited: true })
  renameSync(join(path, 'away'), join(path, 'store.json'))
  await retention.offer(longer)
  expect(retention.stats.revision).toBe(1)
})

test('erasure starts, changes and stops with the setting, for variants too', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, flushIntervalMs: 10, sizesBytesMax: 2 ** 30 })
  const erasures = async () => (await store.stats()).jobs.filter(({ name }) => name === 'erasure')
  const variants = await addVariants(store, 1)
  await store.put('a', Buffer.alloc(2_000, 'SECRET'))
  for (const name of ['a', '0.jpg']) await store.delete(name)

  await store.retention.offer(setting(1, { eraseAfterMs: dayMs }))
  await until(async () => (await erasures())[0]?.lastRunAtMs !== undefined, 'the first pass has ended')
  expect(filesWith(path, ['SECRET'])).toHaveLength(1)

  await store.retention.offer(setting(2, { eraseAfterMs: 200 }))
  await until(() => filesWith(path, ['SECRET']).length + onDisk(path, variants).length === 0, 'all is erased')
  await expect.poll(() => readFileSync(join(path, 'erase.json'), 'utf8')).toBe('{"eraseAfterMs":200}\n')

  await store.retention.offer(setting(3))
  await until(() => !existsSync(join(path, 'erase.json')), 'the deadline is removed')
  expect(await erasures()).toEqual([])
})

async function offer(url: string, retention: unknown): Promise<number> {
  const response = await fetch(`${url}-/retention`, { method: 'POST', body: JSON.stringify({ retention }) })
  await response.arrayBuffer()
  return response.status
}

test('without a cluster secret, no request shortens the --keep-deleted of the store', async () => {
  const { url, store } = await runDaemon({ storeOptions: { keepDeletedMs: dayMs } })
  expect(await offer(url, setting(1, { eraseAfterMs: 1_000 }))).toBe(403)
  expect(await offer(url, setting(1, { emptied: { photos: 1 } }))).toBe(403)
  for (const invalid of [
    { ...setting(1), format: 4 },
    { ...setting(1), unknown: 1 },
    setting(0),
    'text',
    undefined,
  ])
    expect(await offer(url, invalid)).toBe(400)
  expect(store.retention.setting).toBeUndefined()
  expect(await offer(url, setting(1, { keepDeletedMs: 1 }))).toBe(200)
  expect(store.retention.stats).toMatchObject({ keepDeletedMs: dayMs, revision: 1 })
})
