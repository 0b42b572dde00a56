// @module-tag flock
import { cpSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { DirectoryLock } from '../../../src/engine/disk/directory-lock.js'
import { startLockHolder } from '../../helpers/lock-holder.js'

interface Owner {
  pid: number
  place: string
  startTicks: string
}

/** A directory with one lock file as 1.0.0 writes it, made from our own by changing its content. */
async function withLock(change: (own: Owner) => Owner | string, ageMs = 0): Promise<string> {
  const path = temporaryDirectory()
  const lock = await DirectoryLock.take(path)
  const { pid, place, startTicks } = JSON.parse(readFileSync(lockIn(path), 'utf8')) as Owner
  const own = { pid, place, startTicks }
  await lock.release()
  const changed = change(own)
  const file = join(path, `lock-${own.pid}-00000000`)
  writeFileSync(file, typeof changed === 'string' ? changed : JSON.stringify(changed))
  const touched = new Date(Date.now() - ageMs)
  utimesSync(file, touched, touched)
  return path
}

function lockIn(path: string): string {
  return join(path, readdirSync(path)[0] as string)
}

/** Changes the content of a lock, but not which file it is. It then looks as if another container of this machine had made it. */
function moveToContainer(path: string): void {
  const owner = JSON.parse(readFileSync(lockIn(path), 'utf8')) as Owner
  const [, boot] = owner.place.split(' ')
  writeFileSync(lockIn(path), JSON.stringify({ ...owner, place: `container ${boot} pid:[1]` }))
}

async function take(path: string): Promise<void> {
  const lock = await DirectoryLock.take(path)
  onTestFinished(() => lock.release())
}

test('the lock of a live process is valid', async () => {
  const path = await withLock((own) => own)
  await expect(take(path)).rejects.toThrow(expect.objectContaining({ code: 'DIRECTORY_LOCKED' }))
  expect(DirectoryLock.ownerOf(path)).toBe(process.pid)
})

test('the lock of a process whose pid was reused is stale', async () => {
  const path = await withLock((own) => ({ ...own, startTicks: '1' }))
  await take(path)
  expect(readdirSync(path)).toHaveLength(1)
})

test('the lock of a dead process is stale', async () => {
  await take(await withLock((own) => ({ ...own, pid: 2 ** 22 + 1 })))
})

test('a lock that is half-written counts as held', async () => {
  const path = await withLock(() => '{"pid":')
  await expect(take(path)).rejects.toThrow(
    expect.objectContaining({ details: { pid: process.pid, directory: path } }),
  )
})

test('a lock from another host is valid while it is touched, and no longer', async () => {
  const elsewhere = (own: Owner) => ({ ...own, place: 'another-host boot pid:[1]' })
  const fresh = await withLock(elsewhere, 20_000)
  await expect(take(fresh)).rejects.toThrow(expect.objectContaining({ code: 'DIRECTORY_LOCKED' }))
  await take(await withLock(elsewhere, 60_000))
})

test('a copy of a directory that is in use is unlocked, and the original is not', async () => {
  const path = temporaryDirectory()
  await take(path)
  const copy = join(temporaryDirectory(), 'copy')
  cpSync(path, copy, { recursive: true })
  await take(copy)
  expect(readdirSync(copy)).toHaveLength(1)
  await expect(take(path)).rejects.toThrow(expect.objectContaining({ code: 'DIRECTORY_LOCKED' }))
})

test('a lock that a power cut left empty is stale', async () => {
  await take(await withLock(() => ''))
  await take(await withLock(() => '\0'.repeat(100)))
})

test('the lock of another container is valid as long as its process lives, and not a moment longer', async () => {
  const path = temporaryDirectory()
  const holder = await startLockHolder(path)
  moveToContainer(path)
  utimesSync(lockIn(path), 0, 0)
  await expect(take(path)).rejects.toThrow(expect.objectContaining({ code: 'DIRECTORY_LOCKED' }))
  await holder.end()
  const now = new Date()
  utimesSync(lockIn(path), now, now)
  await take(path)
})

test('of several attempts of one process at the same time, the first succeeds', async () => {
  const path = temporaryDirectory()
  const results = await Promise.allSettled([take(path), take(path), take(path)])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected'])
  expect(readdirSync(path)).toHaveLength(1)
})
