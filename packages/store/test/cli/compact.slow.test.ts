// `backpack compact`, beside a running store and without one.
// @module-tag redis
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { once } from 'node:events'
import { existsSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { runDaemon } from '../helpers/daemon.js'
import { bodyOfLive, halfDeletedStore, liveBlobs } from '../helpers/half-deleted-store.js'
import { openStore } from '../helpers/open-store.js'
import { patientRedis, startRedis } from '../helpers/redis-server.js'
import { flipBit, needlesOf, volumePath } from '../helpers/volume-on-disk.js'
import { backpack, startServe } from './backpack.js'

function bytesOnDisk(path: string): number {
  const folder = join(path, 'volumes')
  return readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
}

async function expectKept(path: string): Promise<void> {
  const store = await openStore({ path })
  for (let number = 0; number < liveBlobs; number++) {
    expect((await store.get(`kept/${number}`))?.data.equals(bodyOfLive(number))).toBe(true)
  }
  expect(await store.get('deleted/1')).toBeUndefined()
  await store.close()
}

test('half the space of a stopped store is reclaimed, as the dry run predicted', async () => {
  const path = await halfDeletedStore()
  const before = bytesOnDisk(path)
  const planned = await backpack(['compact', path, '--dry-run'])
  expect(planned).toMatchObject({ code: 0, stderr: '' })
  expect(planned.stdout).toMatch(/^volume 1: 4\d\d\.\d KB would be reclaimed, 4\d\d\.\d KB would move$/m)
  expect(planned.stdout).toMatch(/\n\d+\.?\d* KB would be reclaimed\.\n$/)
  expect(bytesOnDisk(path)).toBe(before)
  expect((await backpack(['volumes', path])).stdout).not.toContain('compaction')

  const done = await backpack(['compact', path])
  expect(done).toMatchObject({ code: 0, stderr: '' })
  expect(done.stdout).toMatch(/^volume 1: 4\d\d\.\d KB reclaimed, 4\d\d\.\d KB moved$/m)
  expect(bytesOnDisk(path)).toBeLessThan(before * 0.55)
  const again = await backpack(['compact', path])
  expect(again).toMatchObject({
    code: 0,
    stdout: 'Nothing to do: no volume has 25 % of deleted and overwritten blobs.\n',
  })
  expect((await backpack(['volumes', path])).stdout).toMatch(
    /\nLast compaction \S+Z: 3 volumes removed, \d+\.?\d* KB reclaimed, \d+\.?\d* KB moved\n$/,
  )
  await expectKept(path)
})

test('beside a running store it suggests --url, which reclaims the space', async () => {
  const path = await halfDeletedStore()
  const secretFile = join(temporaryDirectory(), 'secret')
  writeFileSync(secretFile, 'correct horse battery staple', { mode: 0o600 })
  const access = ['--cluster-secret-file', secretFile]
  const { url, running } = await startServe(path, [...access, '--compact-grace', '0'])
  const before = bytesOnDisk(path)
  const locked = await backpack(['compact', path])
  expect(locked).toMatchObject({ code: 1, stdout: '' })
  expect(locked.stderr).toContain(
    'To compact through the daemon, give its address instead of the directory: --url http://',
  )
  const unsigned = await backpack(['compact', '--url', url])
  expect(unsigned).toMatchObject({ code: 1, stdout: '' })
  expect(unsigned.stderr).toContain('(SIGNATURE_REQUIRED) [HTTP 403]')
  expect(unsigned.stderr).toContain('with --cluster-secret-file')
  expect(bytesOnDisk(path)).toBe(before)

  const { code, stdout, stderr } = await backpack(['compact', '--url', url, ...access, '--json'])
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  const result = JSON.parse(stdout) as { regainedBytes: number; movedBytes: number; volumes: object[] }
  const removed = { outcome: 'removed' }
  expect(result).toMatchObject({ interrupted: false, volumes: [removed, removed, removed] })
  expect(bytesOnDisk(path)).toBeLessThan(before * 0.55)
  const { regainedBytes, movedBytes } = result
  const stats = (await (await fetch(`${url}-/stats`)).json()) as object
  expect(stats).toMatchObject({ lastCompaction: { regainedBytes, movedBytes, removedVolumes: 3 } })
  const metrics = await (await fetch(`${url}-/metrics`)).text()
  expect(metrics).toContain(`\nbackpack_last_compaction_regained_bytes ${regainedBytes}\n`)
  expect(metrics).toContain(`\nbackpack_last_compaction_moved_bytes ${movedBytes}\n`)
  expect(metrics).toContain('\nbackpack_last_compaction_removed_volumes 3\n')
  running.kill('SIGTERM')
  expect(await running.ended()).toMatchObject({ code: 0 })
  await expectKept(path)
})

test.each(['with', 'without'])(
  'a store with its key map in Redis serves its blobs, compacted %s it',
  async (how) => {
    const path = await halfDeletedStore()
    const redis = await startRedis()
    const keyMap = ['--redis', `127.0.0.1:${redis.port}`]
    const storeOptions = {
      path,
      keyMap: { kind: 'redis', redis: { port: redis.port, ...patientRedis } },
    } as const
    await (await openStore(storeOptions)).close()
    const before = await redis.client.get('kept/1')
    const { code, stdout } = await backpack(['compact', path, ...(how === 'with' ? keyMap : [])])
    expect(stdout).toContain('reclaimed')
    expect(code).toBe(0)
    expect((await redis.client.get('kept/1')) === before).toBe(how === 'without')
    const { url } = await runDaemon({ storeOptions })
    for (let number = 0; number < liveBlobs; number++) {
      const response = await fetch(`${url}kept/${number}`)
      expect(Buffer.from(await response.arrayBuffer()).equals(bodyOfLive(number))).toBe(true)
    }
    expect((await fetch(`${url}deleted/1`)).status).toBe(410)
  },
)

test('a damaged blob keeps no space, and the command reports it', async () => {
  const path = await halfDeletedStore()
  const [first] = await needlesOf(path)
  flipBit(volumePath(path), (first?.offsetBytes ?? 0) + 1_000, 3)
  const { code, stdout, stderr } = await backpack(['compact', path])
  expect(stdout).toMatch(/^volume 1: .* reclaimed, .* moved, with 1 damaged blob$/m)
  expect(stderr).toContain('`backpack check` lists the damaged blobs.')
  expect(code).toBe(1)
  const checked = await backpack(['check', path])
  expect([checked.code, checked.stdout]).toEqual([1, expect.stringContaining(`${first?.name.toString()}`)])
})

test('a volume with a damaged header stays, and the command says why', async () => {
  const path = await halfDeletedStore()
  const [first] = await needlesOf(path)
  flipBit(volumePath(path), (first?.offsetBytes ?? 0) + 10, 3)
  const { code, stdout, stderr } = await backpack(['compact', path])
  expect(stdout).toMatch(/^volume 1: kept because of 1 damaged blob, 4\d\d\.\d KB moved$/m)
  expect(stdout).toMatch(/^volume 2: .* reclaimed/m)
  expect(stderr).toContain('`backpack check` lists the damaged blobs.')
  expect(code).toBe(1)
})

test('on a full disk the command reports how much space is missing', async () => {
  const path = await halfDeletedStore()
  const files = {
    ...nodeDiskFiles,
    space: () => Promise.resolve({ totalBytes: 2 ** 40, freeBytes: 60 * 1024 * 1024 }),
  }
  const { url } = await runDaemon({ storeOptions: { path, files } })
  const planned = await backpack(['compact', '--url', url, '--dry-run'])
  expect(planned.stdout).toMatch(/^volume 1: .* would move; the disk lacks 4\.\d MB of free space for that$/m)
  const { code, stdout } = await backpack(['compact', '--url', url])
  expect(stdout).toMatch(
    /^volume 1: kept, because the disk lacks 4\.\d MB of free space to move 4\d\d\.\d KB$/m,
  )
  expect(code).toBe(1)
})

test.each([
  { args: ['x', '--min-garbage', '101'], says: 'min-garbage: must be a whole number from 0 to 100' },
  { args: ['x', '--compact-rate', 'fast'], says: 'compact-rate: must be a size' },
  { args: ['x', '--compact-rate', '0'], says: 'compact-rate: must be more than 0' },
  { args: ['x', '--cluster-secret-file', 'y'], says: 'cluster-secret-file: only with --url' },
])('$args is refused', async ({ args, says }) => {
  const { code, stderr } = await backpack(['compact', ...args])
  expect(stderr).toContain(says)
  expect(code).toBe(2)
})

test('an invalid address is refused, and a response that is not from a store is explained', async () => {
  const { url } = await runDaemon()
  const both = await backpack(['compact', 'x', '--url', url])
  expect(both).toMatchObject({ code: 2, stderr: 'give a data directory or --url, not both\n' })
  const withPath = await backpack(['compact', '--url', `${url}photos`])
  expect(withPath).toMatchObject({ code: 2, stderr: 'url: must be the URL of a store, without a path\n' })

  const other = createServer((_request, response) => {
    response.writeHead(400).end('{"error":"This name is reserved","code":"NAME_RESERVED"}')
  })
  await once(other.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void other.close())
  const { port } = other.address() as AddressInfo
  const refused = await backpack(['compact', '--url', `http://127.0.0.1:${port}`])
  expect(refused).toMatchObject({ code: 1, stdout: '' })
  expect(refused.stderr).toContain('the address of a store')
  other.removeAllListeners('request').on('request', (_request, response) => void response.destroy())
  const broken = await backpack(['compact', '--url', `http://127.0.0.1:${port}`])
  expect(broken).toMatchObject({ code: 1, stdout: '' })
  expect(broken.stderr).toContain(`http://127.0.0.1:${port} cannot be reached`)
})

test('a directory without a store is left unchanged', async () => {
  const path = join(temporaryDirectory(), 'mistyped')
  const { code, stderr } = await backpack(['compact', path])
  expect(stderr).toContain('FORMAT_UNKNOWN')
  expect(code).toBe(1)
  expect(existsSync(path)).toBe(false)
})
