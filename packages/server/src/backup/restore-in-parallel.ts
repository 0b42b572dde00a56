// Lets a restore write to several disks at once.
import { printNote } from '@backpack/command-line'
import { anySignal } from '@backpack/system'
import { dirname } from 'node:path'
import pMap from 'p-map'
import type { BackupFiles } from './volumes/backup-files.js'

/** A command has eight threads for files, and the sync of a volume keeps one for long. */
const disksAtOnce = 6
/** Most segments are smaller. */
const turnBytes = 16 * 1024 * 1024

/**
 * Calls `restore` with each index of `storePaths`, for one store of each disk at a time. The first error stops the other disks. It is
 * thrown when they have all ended, so that nothing writes to a directory after its claim is released.
 */
export async function restoreInParallel(
  storePaths: readonly string[],
  given: AbortSignal,
  restore: (at: number, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const disks = new Set(storePaths.map((path) => dirname(path)))
  const failure = new AbortController()
  const signal = anySignal([given, failure.signal])
  const restoreDisk = async (disk: string) => {
    try {
      for (const [at, path] of storePaths.entries()) {
        signal.throwIfAborted()
        if (dirname(path) === disk) await restore(at, signal)
      }
    } catch (error) {
      // The error of a write has no path.
      if (disks.size > 1 && !signal.aborted) printNote(`The restore has failed while it filled ${disk}.`)
      failure.abort(error)
    }
  }
  await pMap(disks, restoreDisk, { concurrency: disksAtOnce })
  failure.signal.throwIfAborted()
}

/** Makes the readers of a backup take long turns. Otherwise a spinning disk would seek between their files after each chunk. */
export function readingInTurns(files: BackupFiles): BackupFiles {
  const inTurn = oneAtATime()
  return {
    ...files,
    async *read(path, slice) {
      const source = files.read(path, slice)[Symbol.asyncIterator]()
      const chunks: Buffer[] = []
      const readAhead = async () => {
        for (let bytes = 0; bytes < turnBytes;) {
          const next = await source.next()
          if (next.done === true) return false
          chunks.push(next.value)
          bytes += next.value.length
        }
        return true
      }
      try {
        for (let hasMore = true; hasMore;) {
          const turn = inTurn(readAhead)
          // The chunks before an unreadable block may have intact photos.
          await Promise.allSettled([turn])
          yield* chunks.splice(0)
          hasMore = await turn
        }
      } finally {
        await source.return?.()
      }
    },
  }
}

/** Returns a function that begins each piece of work when the previous one has ended. */
export function oneAtATime(): <Result>(work: () => Promise<Result>) => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve()
  return (work) => {
    const result = last.then(work)
    last = result.catch(() => undefined)
    return result
  }
}
