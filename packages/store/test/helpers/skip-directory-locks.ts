import type { ProcessLock } from '@backpack/system'
import { afterAll, beforeAll } from 'vitest'
import { DirectoryLock } from '../../src/engine/disk/directory-lock.js'

const noLock: Pick<ProcessLock, 'onLost' | 'release'> = { onLost() {}, async release() {} }

/**
 * Stores that this file opens in its own process take no lock. Taking one forks the test worker to run flock(1), which costs more than
 * the rest of opening a small store. Call it at the top of a file that opens many stores and does not test the lock.
 */
export function skipDirectoryLocks(): void {
  const original = { ...DirectoryLock }
  beforeAll(() => {
    DirectoryLock.take = () => Promise.resolve(noLock as ProcessLock)
  })
  afterAll(() => {
    Object.assign(DirectoryLock, original)
  })
}
