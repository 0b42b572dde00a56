// Runs every command. It handles signals, a closed pipe, errors and exit codes.
import { setMaxListeners } from 'node:events'
import { CliError, exitCodes } from './cli-error.js'
import { printNote } from './output.js'

/** Advice for error codes whose message does not include any. */
const advice: Readonly<Record<string, string>> = {
  DIRECTORY_NOT_EMPTY:
    'To store and serve the files of a folder, import them: `backpack import <folder> <new directory> --store`.',
  FORMAT_UNKNOWN:
    'Check the path; `backpack serve <directory>` creates a new store. A store written by a newer version needs that version.',
  VOLUME_UNREADABLE: 'The other volumes are fine. Never delete this one: copy it somewhere safe first.',
  MODEL_MISSING: 'Check the ZooKeeper root. To create a cluster, run `backpack-cluster init`.',
  KEY_MAP_AWAY: 'Is Redis running, and is --redis the right address?',
}

/** What common failures of the operating system mean to the user. */
const systemErrors: Record<string, string> = {
  ENOENT: 'there is no such file or directory',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EISDIR: 'it is a directory',
  ENOTDIR: 'it is not a directory',
  ENOSPC: 'the disk is full; free some space on it',
  EDQUOT: 'the disk quota is exceeded; free some space, or raise the quota',
  EROFS: 'the file system is read-only',
  EMFILE: 'too many open files; raise the limit with `ulimit -n`',
}

/**
 * A second signal within this time belongs to the same Ctrl-C. The terminal also sends the signal to npm, and npm passes it on.
 */
const sameSignalMs = 500

/**
 * Runs the work of one command and sets the exit code of the process. The exit code is what the work returns, or 0 if it returns
 * nothing. If the work throws, the error decides the exit code.
 *
 * Ctrl-C and SIGTERM abort `signal`, so that the work can clean up. A second signal after that ends the process at once. After a
 * signal the exit code is 130 or 143, unless the work returns one itself.
 */
export async function runCommand(work: (signal: AbortSignal) => Promise<number | void>): Promise<void> {
  const controller = new AbortController()
  // Every request that a command has in flight may listen to it.
  setMaxListeners(0, controller.signal)
  let abortedCode: number | undefined
  let abortedAtMs = 0
  const abort = (exitCode: number) => {
    if (abortedCode === undefined) abortedAtMs = performance.now()
    else if (performance.now() - abortedAtMs > sameSignalMs) process.exit(exitCode)
    abortedCode ??= exitCode
    controller.abort(new CliError('Interrupted', { exitCode }))
  }
  const onInterrupt = () => abort(exitCodes.interrupted)
  const onTerminate = () => abort(exitCodes.terminated)
  const onOutputError = (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
    if (abortedCode === undefined) abort(exitCodes.outputClosed)
  }
  process.on('SIGINT', onInterrupt)
  process.on('SIGTERM', onTerminate)
  process.stdout.on('error', onOutputError)
  try {
    const returned = await work(controller.signal)
    process.exitCode = returned ?? abortedCode ?? exitCodes.done
  } catch (error) {
    process.exitCode = abortedCode === undefined ? reportError(error) : reportAborted(abortedCode)
  } finally {
    process.off('SIGINT', onInterrupt)
    process.off('SIGTERM', onTerminate)
  }
}

/** Prints on standard error what went wrong and what to do. Returns the exit code for the error. */
export function reportError(error: unknown): number {
  if (isCliError(error)) {
    printNote(error.message)
    if (error.advice !== undefined) printNote(error.advice)
    return error.exitCode
  }
  if (isCoded(error)) {
    printNote(`${error.message} (${error.code})`)
    if (error.cause instanceof Error && !error.message.includes(error.cause.message))
      printNote(`Cause: ${error.cause.message}`)
    const help = advice[error.code]
    if (help !== undefined) printNote(help)
    return exitCodes.failed
  }
  const { code, path } = error as NodeJS.ErrnoException
  const meaning = code === undefined ? undefined : systemErrors[code]
  if (meaning !== undefined) {
    printNote(path === undefined ? (error as Error).message : `${path}: ${meaning}`)
    return exitCodes.failed
  }
  printNote(error instanceof Error ? (error.stack ?? error.message) : String(error))
  printNote('This is a bug in Backpack: please report it with the lines above.')
  return exitCodes.internal
}

/** The server's commands come from another package, which has its own copy of the class. */
function isCliError(error: unknown): error is CliError {
  return error instanceof Error && error.name === 'CliError'
}

/** Whether the error has a code of Backpack. `instanceof` does not work, because bundled code has several copies of a class. */
function isCoded(error: unknown): error is Error & { code: string } {
  return error instanceof Error && 'details' in error && 'code' in error && typeof error.code === 'string'
}

function reportAborted(exitCode: number): number {
  if (exitCode !== exitCodes.outputClosed) printNote('Interrupted.')
  return exitCode
}
