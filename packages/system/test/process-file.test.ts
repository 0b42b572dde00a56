// @module-tag flock
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import fs from 'node:fs'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { livingOwnerOf, ProcessFile } from '../src/process-file.js'

afterEach(() => void vi.restoreAllMocks())

async function silentFileWithoutProc(): Promise<ProcessFile> {
  const { existsSync, readFileSync } = fs
  const hidden = (path: fs.PathOrFileDescriptor) => String(path).replace(/^\/proc\//, '/missing/')
  vi.spyOn(fs, 'existsSync').mockImplementation((path) => existsSync(hidden(path)))
  vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => readFileSync(hidden(path), options))
  const file = await ProcessFile.create({ directory: temporaryDirectory(), prefix: 'lock' })
  onTestFinished(() => file.release())
  fs.utimesSync(file.path, 0, 0)
  return file
}

test('without a start time or a lock, a process with the same pid is the owner only while the heartbeat is fresh', async () => {
  const file = await silentFileWithoutProc()
  expect(livingOwnerOf(file, () => undefined)).toBeUndefined()
  fs.utimesSync(file.path, new Date(), new Date())
  expect(livingOwnerOf(file, () => undefined)).toBe(process.pid)
})

test('a process that holds its lock stays the owner when the host name changes', async () => {
  const file = await silentFileWithoutProc()
  const owner = JSON.parse(fs.readFileSync(file.path, 'utf8')) as object
  fs.writeFileSync(file.path, JSON.stringify({ ...owner, place: 'former-name  ', flocked: true }))
  fs.utimesSync(file.path, 0, 0)
  expect([true, false].map((held) => livingOwnerOf(file, () => held))).toEqual([process.pid, undefined])
})

const procPaths = process.platform === 'linux' ? ['/proc/sys/', `/proc/${process.pid}/`] : []

test.each([...procPaths, '/lock-'])(
  'a lack of descriptors at %s is no proof that the owner is dead',
  async (part) => {
    const file = await ProcessFile.create({ directory: temporaryDirectory(), prefix: 'lock' })
    onTestFinished(() => file.release())
    const { readFileSync } = fs
    vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
      if (String(path).includes(part)) throw Object.assign(new Error('EMFILE'), { code: 'EMFILE' })
      return readFileSync(path, options)
    })
    expect(() => livingOwnerOf(file)).toThrow('EMFILE')
  },
)
