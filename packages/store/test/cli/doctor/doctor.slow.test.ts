// @module-tag openssl
// @module-tag redis
import type { Finding } from '@backpack/command-line'
import { startGuardedRedis } from '@backpack/test-cluster/guarded-redis'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkSync } from '../../../src/cli/doctor/disk-checks.js'
import { surveyDirectory, surveyPhotos } from '../../../src/cli/doctor/survey-directory.js'
import { backpack, startServe } from '../backpack.js'
import { fillStore } from '../../helpers/filled-store.js'
import { openStore } from '../../helpers/open-store.js'
import { startRedis } from '../../helpers/redis-server.js'
import fs from 'node:fs'

const isRoot = process.getuid?.() === 0

/** The findings, keyed by check. The exit code must match them. */
async function examined(...args: readonly string[]): Promise<Record<string, Finding>> {
  const { code, stdout, stderr } = await backpack(['doctor', ...args, '--json'])
  expect(stderr).toBe('')
  const { ok, findings } = JSON.parse(stdout) as { ok: boolean; findings: Finding[] }
  expect(ok).toBe(!findings.some(({ state }) => state === 'fail'))
  expect(code).toBe(ok ? 0 : 1)
  return Object.fromEntries(findings.map((finding) => [finding.check, finding]))
}

/** Names, sizes, modes and contents below a directory, except what a running store renews. */
function contentsOf(directory: string): unknown[] {
  const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()
  return names.map((name) => {
    const { mode, size } = fs.statSync(join(directory, name))
    const isFile = fs.statSync(join(directory, name)).isFile()
    return [name, mode, size, isFile ? fs.readFileSync(join(directory, name), 'latin1') : '']
  })
}

test('a running store is examined and not changed', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const { running, url } = await startServe(directory)
  expect((await fetch(`${url}cat.jpg`, { method: 'PUT', body: 'meow' })).status).toBe(201)
  // The index log lists the photo a moment later.
  await expect
    .poll(async () => (await surveyPhotos(await surveyDirectory(directory))).photos, { timeout: 60_000 })
    .toBe(1)
  const before = contentsOf(directory)
  const findings = await examined(directory)
  expect(contentsOf(directory)).toEqual(before)
  expect(findings).toMatchObject({
    permissions: { state: 'ok' },
    clock: { state: 'ok', says: expect.stringContaining('the newest photo was stored at') as string },
    memory: { says: expect.stringContaining('A store with 1 photo needs') as string },
  })
  expect(Object.keys(findings)).toEqual([
    'permissions',
    'sync',
    'space',
    'inodes',
    'open files',
    'memory',
    'clock',
  ])
  expect(running.stderr).not.toContain('Warning')
})

test('a missing directory is not created', async () => {
  const parent = temporaryDirectory()
  const directory = join(parent, 'new', 'store')
  const { permissions } = await examined(directory)
  expect(permissions).toMatchObject({
    state: 'ok',
    says: expect.stringContaining('will be created') as string,
  })
  expect(fs.readdirSync(parent)).toEqual([])
})

test('the text output has a line for each check, and the remedy below it', async () => {
  const { code, stdout } = await backpack(['doctor', temporaryDirectory(), '--reserve-bytes', '1000tb'])
  expect(code).toBe(1)
  expect(stdout).toMatch(/^ok +permissions +\S/m)
  expect(stdout).toMatch(
    /^fail +space +.*the disk is too small to accept uploads\n {4,}Use a larger disk, or lower --reserve-bytes$/m,
  )
})

test('a folder of photos, a file and a path below a file are unsuitable for a store', async () => {
  const photos = temporaryDirectory()
  fs.writeFileSync(join(photos, 'cat.jpg'), 'meow')
  for (const path of [photos, join(photos, 'cat.jpg'), join(photos, 'cat.jpg', 'store')]) {
    const { permissions } = await examined(path)
    expect(permissions).toMatchObject({ state: 'fail', says: expect.stringContaining('cat.jpg') as string })
  }
})

test.skipIf(!isRoot)('a file that root left in the store of another user is found', async () => {
  const { path } = await fillStore()
  const volume = join(path, 'volumes', '00000001.volume')
  fs.chownSync(volume, 12_345, 12_345)
  const { permissions } = await examined(path)
  expect(permissions).toMatchObject({
    state: 'fail',
    says: expect.stringContaining(`${volume} to user 12345`) as string,
  })
})

test.skipIf(isRoot)(
  'a directory without permissions is unsuitable for a store',
  { tags: 'may-skip' },
  async () => {
    const parent = temporaryDirectory()
    fs.chmodSync(parent, 0o500)
    for (const path of [parent, join(parent, 'store')]) {
      expect((await examined(path))['permissions']).toMatchObject({ state: 'fail' })
    }
  },
)

test('a photo from the future is found, also if many volumes are older', async () => {
  const path = temporaryDirectory()
  const store = await openStore({ path, volumeBytesMax: 8192 })
  for (let blob = 0; blob < 20; blob++) await store.put(`n${blob}`, Buffer.alloc(3_000))
  const newestMs = Date.UTC(2100, 0, 1)
  await store.put('late', Buffer.from('x'), { version: BigInt(newestMs) << 16n })
  expect((await store.stats()).volumes.length).toBeGreaterThan(5)
  await store.close()
  // Closing flushes all logs, so the newest one need not have changed last.
  for (const log of (await surveyDirectory(path)).indexLogs
    .toSorted((a, b) => (a.path < b.path ? -1 : 1))
    .slice(-4))
    fs.utimesSync(log.path, 1, 1)
  const { photos, newestAtMs } = await surveyPhotos(await surveyDirectory(path))
  expect(newestAtMs).toBe(newestMs)
  expect(photos).toBeGreaterThan(15)
  expect(photos).toBeLessThan(30)
  expect((await examined(path))['clock']).toMatchObject({ state: 'warn' })
})

test('a sync is measured on the disk of the directory, and leaves nothing there', async () => {
  const before = fs.readdirSync(import.meta.dirname)
  const { says } = await checkSync(await surveyDirectory(import.meta.dirname))
  expect(says).toMatch(/^A sync takes [\d.]+ ms|is in memory/)
  expect(fs.readdirSync(import.meta.dirname)).toEqual(before)
})

test('a Redis that saves nothing is a warning, and one that drops keys fails', async () => {
  const redis = await startRedis(
    '--appendonly',
    'no',
    '--maxmemory',
    '100mb',
    '--maxmemory-policy',
    'allkeys-lru',
  )
  const address = ['--redis', `127.0.0.1:${redis.port}`]
  expect(await examined(temporaryDirectory(), ...address)).toMatchObject({
    'redis eviction': { state: 'fail', remedy: expect.stringContaining('noeviction') as string },
    'redis persistence': { state: 'warn', remedy: expect.stringContaining('appendonly') as string },
  })
  await redis.client.config('SET', 'maxmemory-policy', 'noeviction')
  await redis.client.config('SET', 'appendonly', 'yes')
  expect(await examined(temporaryDirectory(), ...address)).toMatchObject({
    'redis eviction': { state: 'ok' },
    'redis persistence': { state: 'ok' },
  })
})

test('a login that may not read the configuration of Redis is enough', async () => {
  const { tlsPort, caFile, user } = await startGuardedRedis()
  const file = join(temporaryDirectory(), 'password')
  fs.writeFileSync(file, user.password, { mode: 0o600 })
  const login = ['--redis-user', user.name, '--redis-password-file', file, '--redis-ca-file', caFile]
  expect(await examined(temporaryDirectory(), '--redis', `127.0.0.1:${tlsPort}`, ...login)).toMatchObject({
    'redis eviction': { state: 'ok' },
    'redis persistence': { state: 'ok' },
  })
  fs.writeFileSync(file, 'a-wrong-password')
  const refused = await examined(temporaryDirectory(), '--redis', `127.0.0.1:${tlsPort}`, ...login)
  expect(refused['redis']).toMatchObject({
    state: 'fail',
    says: expect.stringContaining('refuses') as string,
  })
})
