// The directory that a backup or a restore writes to.
import { anySignal, closeToOthers, privateDirectoryMode, ProcessLock, syncDirectory } from '@backpack/system'
import { existsSync, mkdirSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { CliError, printNote } from '@backpack/command-line'
import { dataFiles } from '../directory/data-directory.js'
import { refuse, TargetInUse } from './problems.js'
import { findRisks } from './target-risks.js'
import { unlessUnsupported } from './volumes/directory-files.js'

const lockPrefix = dataFiles.backupLock

/** The exclusive right to write to a directory or target. */
export interface Claim {
  /** Also aborts if another process took this one for dead. */
  readonly signal: AbortSignal
  /** Throws unless the lock is still held. Call it before a step that cannot be undone. */
  readonly confirm: () => void
  /** Never rejects. */
  readonly release: () => void | Promise<void>
}

/**
 * Creates the directory if it is missing, makes it private, and keeps other backups and restores out of it. Warns if it is not private, or
 * shares a disk with one of `stores`.
 */
export async function claimDirectory(
  directory: string,
  signal: AbortSignal,
  stores: readonly string[] = [],
): Promise<Claim> {
  if (!existsSync(directory)) {
    mkdirSync(directory, { mode: privateDirectoryMode, recursive: true })
    await syncDirectory(dirname(resolve(directory))).catch(unlessUnsupported)
  }
  await closeToOthers(directory)
  const lockedError = (pid: number) =>
    new TargetInUse(`Process ${pid} is writing to ${directory}`, { advice: 'Wait until it has finished.' })
  const lock = await ProcessLock.take({ directory, prefix: lockPrefix, lockedError })
  const lost = new AbortController()
  const lose = () =>
    lost.abort(
      new CliError(`The lock of ${directory} was lost`, {
        advice: 'Its disk was unmounted, or another process has taken over. Run the command again.',
      }),
    )
  lock.onLost(lose)
  const both = anySignal([signal, lost.signal])
  const lockFile = join(directory, `${lockPrefix}-${lock.id}`)
  const confirm = () => {
    if (!existsSync(lockFile)) lose()
    both.throwIfAborted()
  }
  for (const { says, remedy } of await findRisks(lockFile, stores)) printNote(`Warning: ${says}. ${remedy}.`)
  return { signal: both, confirm, release: () => lock.release() }
}

/** Refuses a path that cannot become a directory, or that overlaps one of the sources. Changes nothing. */
export function checkDestination(path: string, sources: readonly string[]): void {
  const parent = dirname(resolve(path))
  if (!existsSync(parent))
    refuse(
      `${parent} does not exist`,
      'Mount its disk, or create it. Only the last part of the path is created for you.',
    )
  if (!statSync(existsSync(path) ? path : parent).isDirectory())
    refuse(`${existsSync(path) ? path : parent} is not a directory`, 'Give a new or empty directory.')
  const real = existsSync(path) ? realpathSync(path) : join(realpathSync(parent), basename(resolve(path)))
  const contains = (outer: string, inner: string) => join(inner, sep).startsWith(join(outer, sep))
  for (const source of sources.filter((each) => existsSync(each))) {
    if (contains(realpathSync(source), real) || contains(real, realpathSync(source)))
      refuse(`${path} and ${source} overlap`, 'Choose a directory elsewhere, ideally on another disk.')
  }
}
