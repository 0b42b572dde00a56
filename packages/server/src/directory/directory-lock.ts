// One process at a time opens a data directory: the server, or a command that works on a stopped server. Both hold the lock of the queue.
// A command also holds a second lock, which tells others that the directory will be free again, so that they wait instead of failing.
import { LocalQueue } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { Backoff, type Ballast, ProcessLock } from '@backpack/system'
import { join } from 'node:path'
import { dataFiles, refuseStart } from './data-directory.js'

/** The pauses of a start or a command that waits for the directory. They are random, because two that try at once may both fail. */
export function directoryBackoff(signal: AbortSignal | undefined): Backoff {
  return new Backoff({ firstMs: 200, mostMs: 300, withinMs: 60_000, signal })
}

/** The pid of the command that has the directory open, if there is one. */
export function commandIn(directory: string): number | undefined {
  return ProcessLock.ownerOf({ directory, prefix: dataFiles.commandLock })
}

/** Take it before the queue is opened, and release it after the queue is closed. Throws QUEUE_LOCKED with the owner's pid. */
export function lockForCommand(directory: string): ProcessLock {
  return ProcessLock.take({
    directory,
    prefix: dataFiles.commandLock,
    lockedError: (pid) =>
      new ClusterError('QUEUE_LOCKED', `${directory} is in use by process ${pid}`, { pid }),
  })
}

/** Throws QUEUE_LOCKED with the owner's pid. */
export function openLockedQueue(directory: string, ballast: Ballast): Promise<LocalQueue> {
  return ballast.retry(() => LocalQueue.open({ directory: join(directory, dataFiles.queue), ballast }))
}

interface WaitOptions {
  readonly onNote?: ((line: string) => void) | undefined
  readonly signal?: AbortSignal | undefined
}

/** Waits for a command, but not for another server. Throws START_REFUSED. */
export async function openQueueForServer(
  directory: string,
  ballast: Ballast,
  { onNote, signal }: WaitOptions,
): Promise<LocalQueue> {
  const backoff = directoryBackoff(signal)
  for (let isFirst = true; ; isFirst = false) {
    // A command may end or begin during the attempt, so both moments count.
    const earlier = commandIn(directory)
    try {
      return await openLockedQueue(directory, ballast)
    } catch (error) {
      if (codeOf(error) !== 'QUEUE_LOCKED') throw error
      const command = commandIn(directory) ?? earlier
      if (command === undefined)
        refuseStart(
          `${directory} is in use by process ${String(detailOf(error, 'pid'))}`,
          'Stop that process, or choose another directory.',
        )
      if (isFirst) onNote?.(`Waiting for a backpack command (process ${command}) that is using ${directory}.`)
      if (!(await backoff.pause()))
        refuseStart(
          `${directory} is in use by a backpack command (process ${command})`,
          'Start the server when that command has finished, or interrupt it.',
        )
    }
  }
}
