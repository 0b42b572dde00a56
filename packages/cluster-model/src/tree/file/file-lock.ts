// Lets one process at a time change the tree's file. Each one makes its own lock file, whose name identifies it, and proceeds when
// it sees no other live process. Of several, the one whose name sorts first stays and the others back off. Anybody may remove the
// file of a dead process, because no name is used twice.
import fs from 'node:fs'
import { ClusterError } from '@backpack/protocol'
import { privateFileMode, sleep } from '@backpack/system'
import { identitiesBeside, pidOf } from './process-identity.js'
import type { TreeProcesses } from './tree-processes.js'

const pollMs = 3
const retryMsMax = 15
/** Locks are held for milliseconds. A 1.0.0 holder on another host or container is presumed dead after this long. */
const foreignStaleMs = 10_000

export interface FileLock {
  /** A file beside the locked one, only for this holder. If the holder dies, the next one removes it. */
  readonly temporaryPath: string
  /** False when another process presumed this one dead. */
  isHeld(): boolean
  release(): void
}

/** Throws TREE_AWAY, which names the holder, when the lock is not free by `deadlineMs` of performance.now(). */
export async function takeFileLock(processes: TreeProcesses, deadlineMs: number): Promise<FileLock> {
  const { path } = processes
  while (true) {
    const own = processes.newIdentity()
    const lock = lockOf(path, own)
    fs.closeSync(fs.openSync(lockPath(path, own), 'wx', privateFileMode))
    try {
      let holder = otherHolder(processes, own)
      while (holder !== undefined && rank(own) < rank(holder)) {
        throwIfTimedOut(deadlineMs, path, holder)
        await sleep(pollMs)
        holder = otherHolder(processes, own)
      }
      if (holder === undefined) {
        removeLeftTemporaries(path)
        return lock
      }
      throwIfTimedOut(deadlineMs, path, holder)
    } catch (error) {
      lock.release()
      throw error
    }
    lock.release()
    await sleep(Math.random() * retryMsMax)
  }
}

function lockOf(path: string, own: string): FileLock {
  return {
    temporaryPath: `${path}.tmp-${own}`,
    isHeld: () => fs.existsSync(lockPath(path, own)),
    release: () => fs.rmSync(lockPath(path, own), { force: true }),
  }
}

function lockPath(path: string, identity: string): string {
  return `${path}.lock-${identity}`
}

/** The random part decides, so that no process is always first. */
function rank(identity: string): string {
  return identity.slice(identity.lastIndexOf('-'))
}

/** The first in rank of the live processes, without `own`. */
function otherHolder(processes: TreeProcesses, own: string): string | undefined {
  const others = identitiesBeside(processes.path, 'lock').filter(
    (each) => each !== own && isAlive(processes, each),
  )
  return others.sort((a, b) => (rank(a) < rank(b) ? -1 : 1))[0]
}

function isAlive(processes: TreeProcesses, identity: string): boolean {
  const liveness = processes.livenessOf(identity)
  if (liveness === 'alive') return true
  const path = lockPath(processes.path, identity)
  const stat = fs.statSync(path, { throwIfNoEntry: false })
  if (stat === undefined) return false
  if (liveness === 'foreign' && Date.now() - stat.mtimeMs < foreignStaleMs) return true
  fs.rmSync(path, { force: true })
  return false
}

/** Only a holder makes such files. So those that exist now are from dead holders. */
function removeLeftTemporaries(path: string): void {
  for (const identity of identitiesBeside(path, 'tmp')) fs.rmSync(`${path}.tmp-${identity}`, { force: true })
}

function throwIfTimedOut(deadlineMs: number, path: string, holder: string): void {
  if (performance.now() < deadlineMs) return
  const pid = pidOf(holder)
  throw new ClusterError(
    'TREE_AWAY',
    `Timed out waiting for the lock on ${path}, which process ${pid} holds`,
    {
      path,
      pid,
    },
  )
}
