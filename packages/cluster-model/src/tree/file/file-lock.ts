// Lets one process at a time change the tree's file. Each one makes its own lock file, whose name identifies it, and proceeds when
// it sees no other live process. Of several, the one whose name sorts first stays and the others back off. Anybody may remove the
// file of a dead process, because no name is used twice.
import fs from 'node:fs'
import { ClusterError } from '@backpack/protocol'
import { sleep } from '@backpack/system'
import { createEmpty, identitiesIn, namesBeside, pidOf, removeFile } from './side-files.js'
import type { TreeProcesses } from './tree-processes.js'

const pollMs = 3
const retryMsMax = 15

export interface FileLock {
  /** A file beside the locked one, only for this holder. If the holder dies, the next one removes it. */
  readonly temporaryPath: string
  /** The names in the directory when the lock was taken. */
  readonly names: readonly string[]
  /** False when another process presumed this one dead. */
  isHeld(): boolean
  release(): Promise<void>
}

/** Throws TREE_AWAY, which names the holder, when the lock is not free by `deadlineMs` of performance.now(). */
export async function takeFileLock(processes: TreeProcesses, deadlineMs: number): Promise<FileLock> {
  const { path } = processes
  while (true) {
    const own = await processes.newIdentity()
    const ownPath = lockPath(path, own)
    const release = () => removeFile(ownPath)
    await createEmpty(ownPath)
    try {
      while (true) {
        const names = await namesBeside(path)
        const holder = await otherHolder(processes, names, own)
        if (holder === undefined) {
          // Only a holder makes such files. So those that exist now are from dead holders.
          for (const left of identitiesIn(names, path, 'tmp')) await removeFile(`${path}.tmp-${left}`)
          return { temporaryPath: `${path}.tmp-${own}`, names, isHeld: () => fs.existsSync(ownPath), release }
        }
        throwIfTimedOut(deadlineMs, path, holder)
        if (rank(own) >= rank(holder)) break
        await sleep(pollMs)
      }
    } catch (error) {
      await release()
      throw error
    }
    await release()
    await sleep(Math.random() * retryMsMax)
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
async function otherHolder(
  processes: TreeProcesses,
  names: readonly string[],
  own: string,
): Promise<string | undefined> {
  const others: string[] = []
  for (const each of identitiesIn(names, processes.path, 'lock'))
    if (each !== own && (await isAlive(processes, each))) others.push(each)
  return others.sort((a, b) => (rank(a) < rank(b) ? -1 : 1))[0]
}

async function isAlive(processes: TreeProcesses, identity: string): Promise<boolean> {
  if (processes.isAlive(identity)) return true
  await removeFile(lockPath(processes.path, identity))
  return false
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
