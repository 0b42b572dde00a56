import { Store } from '@backpack/store'
import { runHosted } from '@backpack/test-cluster/command-host'
import { runCommand } from '@backpack/test-cluster/run-command'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { truncateSync } from 'node:fs'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type DiskFiles, nodeDiskFiles } from '../../../store/src/engine/disk/disk-files.js'
import { StoreError } from '../../../store/src/errors.js'
import { DerivedIndex } from '../../../store/src/indexes/derived-index.js'
import type { StoreSettings } from '../../src/backpack-options.js'
import { readOpening } from '../../src/directory/opening-report.js'
import { openServer } from '../../src/start/open-server.js'
import { started } from './started.js'

test('status follows a start through the opening of its disk and the build of its name index', async () => {
  const directory = temporaryDirectory()
  const status = async (...flags: string[]) =>
    (await runHosted('backpack', ['status', '--file', directory, ...flags])).stdout
  const first = await started({ directory })
  await fetch(`${first.url}/photos/a`, { method: 'PUT', body: 'a' })
  await first.close()

  let isHeld = true
  const files: DiskFiles = {
    ...nodeDiskFiles,
    async open(path, flags) {
      if (path.includes('volumes')) await until(() => !isHeld, 'the disk continues')
      return nodeDiskFiles.open(path, flags)
    },
  }
  // A real build that lasts long enough needs a million photos.
  let progress = 0.4
  vi.spyOn(DerivedIndex.prototype, 'stats').mockImplementation(() =>
    Promise.resolve({ state: 'making', progress: (progress += 0.0001) }),
  )
  vi.spyOn(DerivedIndex.prototype, 'query').mockRejectedValue(new StoreError('NAME_INDEX_BEHIND', 'Not yet'))
  onTestFinished(() => void vi.restoreAllMocks())
  const starting = started({ directory, store: { files } as StoreSettings })
  await until(async () => (await readOpening(directory)) !== undefined, 'the start reports its progress')
  expect(await status()).toMatch(/^The server is not serving yet[^]*^Work +Opening \S+store-1: \d+ %/m)

  isHeld = false
  await expect
    .poll(() => status(), { interval: 2_000 })
    .toMatch(
      /Shard 1 of the bucket has not finished building its name index[^]*Building the name index of disk \S+: 4\d %, about .* left/,
    )
  expect((JSON.parse(await status('--json')) as { work: unknown }).work).toContainEqual(
    expect.objectContaining({ kind: 'name-index', node: '1', endsAtMs: expect.any(Number) as unknown }),
  )

  vi.restoreAllMocks()
  await starting
  await expect.poll(() => readOpening(directory)).toBeUndefined()
})

test('a signal ends the opening of large disks, and the next start has all photos', async () => {
  const options = { directory: temporaryDirectory(), disks: [temporaryDirectory(), temporaryDirectory()] }
  const first = await started(options)
  await fetch(`${first.url}/photos/a`, { method: 'PUT', body: 'a' })
  await first.close()

  const signal = AbortSignal.abort(new Error('Interrupted'))
  const store = { threadLogBytesMin: 0 } as StoreSettings
  const opening = openServer({ ...options, store, signal, log: pino({ level: 'silent' }), onFatal: vi.fn() })
  await expect(opening).rejects.toBe(signal.reason)

  const { url } = await started(options)
  expect(await (await fetch(`${url}/photos/a`)).text()).toBe('a')
})

test.each(['SIGTERM', 'SIGINT'])(
  '%s during the opening of a large disk ends the server with 0',
  async (name) => {
    const directory = temporaryDirectory()
    const first = await started({ directory })
    await fetch(`${first.url}/photos/a`, { method: 'PUT', body: 'a' })
    await first.close()
    // A disk counts as large by the size of its logs, and is then opened in a thread.
    truncateSync(join(directory, 'store-1/volumes/00000001.index'), 257 * 1024 ** 2)
    const preload = encodeURIComponent(`process.once('worker', () => process.kill(process.pid, '${name}'))`)
    const env = { NODE_OPTIONS: `--import=data:text/javascript,${preload}` }
    const { code, stderr } = await runCommand('backpack', ['start', directory, '--port', '0'], { env })
    expect([code, stderr]).toEqual([0, expect.not.stringContaining('Serving')])
  },
)

test('disks open together, and a start that fails at one of them leaves no other open', async () => {
  const disks = [temporaryDirectory(), temporaryDirectory()] as const
  const options = { directory: temporaryDirectory(), disks }
  await (await started(options)).close()
  await using locking = await Store.open({ path: disks[0], reserveBytes: 0 })
  await expect(started(options)).rejects.toMatchObject({ code: 'DIRECTORY_LOCKED' })
  await locking.close()

  const opening = new Set<string>()
  let openedAlone = false
  const files: DiskFiles = {
    ...nodeDiskFiles,
    async syncDirectory(path) {
      for (const disk of disks) if (path.startsWith(disk)) opening.add(disk)
      await until(() => opening.size !== 1 || openedAlone, 'both disks are opening').catch(
        () => (openedAlone = true),
      )
      return nodeDiskFiles.syncDirectory(path)
    },
  }
  await started({ ...options, store: { files } as StoreSettings })
  expect([opening.size, openedAlone]).toEqual([2, false])
})
