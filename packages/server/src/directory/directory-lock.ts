// One process at a time opens a data directory: the server, or a command that works on a stopped server. Both hold the lock of the queue.
// A command also holds a second lock, which tells others that the directory will be free again, so that they wait instead of failing.
import { LocalQueue } from '@backpack/cluster-model'
import { ClusterError, codeOf, detailOf } from '@backpack/protocol'
import { type Ballast, ProcessLock, ProgressDeadline, sleep } from '@backpack/system'
import { join } from 'node:path'
import { dataFiles, refuseStart } from './data-directory.js'
import { readOpening } from './opening-report.js'

const stalledMsMax = 60_000

/** The wait for another process that has the directory. It lasts while that process makes progress with opening stores, and a minute more. */
export class DirectoryWait implements Disposable {
  readonly #deadline = new ProgressDeadline(stalledMsMax)
  readonly #signal: AbortSignal | undefined

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal
  }

  /** Waits for the next attempt. Returns false at once if the time is up. Rejects with the reason of the signal. */
  async pause(directory: string): Promise<boolean> {
    const opening = await readOpening(directory)
    if (opening !== undefined) this.#deadline.note(opening.steps)
    if (this.#deadline.isOver) return false
    // It is random, because two processes that try the lock at once may both fail.
    await sleep(150 * (1 + Math.random()), { signal: this.#signal })
    return true
  }

  [Symbol.dispose](): void {
    this.#deadline.stop()
  }
}

/** The pid of the command that has the directory open, if there is one. */
export function commandIn(directory: string): number | undefined {
  return ProcessLock.ownerOf({ directory, prefix: dataFiles.commandLock })
}

/** Take it before the queue is opened, and release it after the queue is closed. Throws QUEUE_LOCKED with the owner's pid. */
export function lockForCommand(directory: string): Promise<ProcessLock> {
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
  using wait = new DirectoryWait(signal)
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
      if (!(await wait.pause(directory)))
        refuseStart(
          `${directory} is in use by a backpack command (process ${command})`,
          'Start the server when that command has finished, or interrupt it.',
        )
    }
  }
}
