// Opens a store for a command. Warnings go to standard error, and a slow open shows its progress.
import fs from 'node:fs'
import { actAsOwner, printNote, Progress, CliError } from '@backpack/command-line'
import type { StoreOptions } from '../engine/options.js'
import { Store } from '../store.js'
import type { DaemonLog } from '@backpack/system'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { StoreError } from '../errors.js'
import { readIdentity } from '../engine/recovery/open-directory.js'

/** Prints the warnings and errors of the store for the user. */
export const noteLog: DaemonLog = {
  info() {},
  warn: (details, message) => printNote(`Warning: ${message} ${showDetails(details)}`),
  error: (details, message) => printNote(`Error: ${message} ${showDetails(details)}`),
}

const dataFile2013 = /^data_\d+$/

/** Returns the details as JSON. An error becomes its message, because JSON would leave the message out. */
function showDetails(details: object): string {
  return JSON.stringify(details, (_key, value: unknown) => (value instanceof Error ? value.message : value))
}

/**
 * Opens a store to read it, even while a daemon runs. It takes no lock and changes nothing. Throws the errors of Store.open().
 */
export function openReadOnly(
  directory: string,
  { quiet, keyMap }: { quiet: boolean; keyMap?: StoreOptions['keyMap'] },
): Promise<Store> {
  return open({ path: directory, readOnly: true, keyMap }, quiet)
}

type WritableOptions = Pick<StoreOptions, 'keyMap' | 'migrates'> & { quiet: boolean }

/** Opens a store as the only writer of its directory. Throws the errors of Store.open(): DIRECTORY_LOCKED while a daemon runs. */
export async function openWritable(
  directory: string,
  { quiet, ...options }: WritableOptions,
): Promise<Store> {
  actAsOwner(directory)
  return open({ path: directory, ...options, compactGraceMs: 0 }, quiet)
}

async function open(options: StoreOptions, quiet: boolean): Promise<Store> {
  using _progress = new Progress({ label: `opening ${options.path}`, enabled: !quiet })
  const store = await Store.open({ ...options, log: noteLog })
  store.clock.trustSystemClock()
  return store
}

/**
 * Prevents an empty new store in a directory that is full of photos of the 2013 store. Throws CliError if the directory has data
 * files of the 2013 store, but no store of this version.
 */
export function refuseDirectoryOf2013(directory: string): void {
  const names = fs.existsSync(directory) ? fs.readdirSync(directory) : []
  if (names.includes('store.json') || !names.some((name) => dataFile2013.test(name))) return
  throw new CliError(
    `${directory} holds data of the 2013 backpack, which this version reads only to import it.`,
    {
      advice: `backpack import <new directory> --from-2013 ${directory} --redis host:port`,
    },
  )
}

/**
 * Opens a store for a command that changes it and also works through a daemon. `verb` is what the user wants to do. If the store
 * runs, the error says how to do it through the daemon.
 */
export async function openStopped(
  directory: string,
  { verb, ...options }: WritableOptions & { verb: string },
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

/** For a DIRECTORY_LOCKED. `verb` is what the user wanted to do. */
export function lockedBy(error: StoreError, verb: string): CliError {
  return new CliError(error.message, {
    advice: `To ${verb} through the daemon, give its address instead of the directory: --url http://host:port/`,
    cause: error,
  })
}
