// How a backup or a restore reports what went wrong.
import { CliError } from '@backpack/command-line'
import { formatCount } from '@backpack/system'

/** The command has done its work, but found damage or missing data. restic uses the same code. */
export const exitCodeOfProblems = 3

const namesMax = 5

const readOnlyAdvice =
  'The file system is read-only for this process. Under systemd, add the directory to ReadWritePaths= with `systemctl edit backpack`, and restart. In a container, mount a volume there. Otherwise check the disk.'

/** Another run has the target. That is no failure of the backup: the other run records its own result. */
export class TargetInUse extends CliError {}

export function refuse(problem: string, advice: string): never {
  throw new CliError(problem, { advice })
}

/** Lists the first few names, and counts the others. */
export function listFiles(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${formatCount(names.length - namesMax)} more` : ''
  return names.slice(0, namesMax).join(', ') + more
}

/** For a segment that the new state needs. */
export function refuseMissing(name: string): never {
  refuse(
    `${name} is missing, and cannot be copied again`,
    'The manifest is unchanged. Back up to a new target, and keep this one for `backpack restore --skip-damaged`.',
  )
}

/** An error of a system call is no bug, and needs no stack trace. */
export function withAdvice(error: unknown, advice: string): unknown {
  const isOfSystem = error instanceof Error && 'syscall' in error
  if (!isOfSystem) return error
  const isReadOnly = 'code' in error && error.code === 'EROFS'
  return new CliError(error.message, { advice: isReadOnly ? readOnlyAdvice : advice, cause: error })
}
