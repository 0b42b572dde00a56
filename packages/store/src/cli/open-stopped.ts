// Opens a store for a command that changes it and also works through a daemon.
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { StoreError } from '../errors.js'
import type { StoreOptions } from '../engine/options.js'
import { readIdentity } from '../engine/recovery/open-directory.js'
import type { Store } from '../store.js'
import { lockedBy } from './explain-url.js'
import { noteLog, openWritable } from './open-store.js'

/** `verb` is what the user wants to do. If the store runs, the error says how to do it through the daemon. */
export async function openStopped(
  directory: string,
  { verb, ...options }: { verb: string; quiet: boolean; keyMap: StoreOptions['keyMap'] },
): Promise<Store> {
  // Opening a directory for writing would make a store there.
  await readIdentity(directory, { files: nodeDiskFiles, writable: false, log: noteLog })
  try {
    return await openWritable(directory, options)
  } catch (error) {
    const isLocked = error instanceof StoreError && error.code === 'DIRECTORY_LOCKED'
    throw isLocked ? lockedBy(error, verb) : error
  }
}
