// The stores of a program share the process of their name indexes.
// @module-tag linux
// @module-tag python3
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { spawn } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { isKilled, removeStaleLock } from '../../src/indexes/stale-lock.js'
import { openStore } from '../helpers/open-store.js'
import { namesIn } from './names-in.js'
import { workersOf } from './workers-of.js'

async function openListed(name: string) {
  const path = temporaryDirectory()
  const store = await openStore({ path })
  await store.put(name, Buffer.from('photo'))
  expect(await namesIn(store)).toEqual([name])
  // A rebuild would remove it.
  const witness = join(path, 'names/level/witness')
  writeFileSync(witness, '')
  return { path, store, name, witness }
}

test('a store leaves the process to the others, and the last one ends it', async () => {
  const [one, two] = [await openListed('a'), await openListed('b')]
  const [pid] = workersOf(one.path)
  await one.store.close()
  expect(workersOf(one.path)).toEqual([])
  expect(workersOf(two.path)).toEqual([pid])
  expect(await namesIn(two.store)).toEqual(['b'])
  await two.store.close()
  await until(() => !existsSync(`/proc/${pid}`), 'the process has ended')
})

test.each([
  ['SIGKILL', 1],
  ['SIGABRT', 2],
  ['SIGSTOP', 2],
])('after %s, the stores keep their indexes, and list all names from %i processes', async (signal, count) => {
  const both = [await openListed('a'), await openListed('b')]
  const pids = () => new Set(both.flatMap(({ path }) => workersOf(path)))
  for (const pid of pids()) process.kill(pid, signal)
  for (const { store, name, witness } of both) {
    await store.put('later', Buffer.from('photo'))
    await until(async () => (await namesIn(store)).length > 0, 'it lists again')
    expect(await namesIn(store)).toEqual([name, 'later'])
    expect(existsSync(witness)).toBe(true)
  }
  expect(pids().size).toBe(count)
})

test('the lock of an index is replaced only if its holder can no longer exit', async () => {
  const { path, store, witness } = await openListed('a')
  const lock = join(path, 'names/level/LOCK')
  await removeStaleLock(lock)
  expect(existsSync(lock)).toBe(true)
  await store.close()
  // Like a killed process with a thread that waits for a disk, this one has lost its main thread, and keeps its lock.
  const program = [
    'import ctypes, fcntl, sys, threading, time',
    'file = open(sys.argv[1], "w"); fcntl.lockf(file, fcntl.LOCK_EX)',
    'threading.Thread(target=time.sleep, args=[60]).start()',
    'ctypes.CDLL(None).pthread_exit(0)',
  ]
  const holder = spawn('python3', ['-c', program.join('\n'), lock], { stdio: 'ignore' })
  onTestFinished(() => void holder.kill('SIGKILL'))
  await until(() => isKilled(holder.pid), 'its main thread has ended')

  expect(await (await openStore({ path })).list()).toMatchObject([{ name: 'a' }])
  expect(existsSync(witness)).toBe(true)
})
