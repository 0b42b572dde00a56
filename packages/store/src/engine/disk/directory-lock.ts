// Refuses a second writer on a data directory.
import { ProcessLock } from '@backpack/system'
import { StoreError } from '../../errors.js'

const prefix = 'lock'

export const DirectoryLock = {
  /** Throws DIRECTORY_LOCKED with the owner's pid. */
  take(directory: string): Promise<ProcessLock> {
    const lockedError = (pid: number) =>
      new StoreError(
        'DIRECTORY_LOCKED',
        `${directory} is in use by process ${pid}; stop it first, or use its HTTP API`,
        { pid, directory },
      )
    return ProcessLock.take({ directory, prefix, lockedError })
  },

  /** Returns the pid of the process that writes to the directory, if there is one. */
  ownerOf(directory: string): number | undefined {
    return ProcessLock.ownerOf({ directory, prefix })
  },
}
