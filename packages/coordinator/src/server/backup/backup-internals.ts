import { CliError } from '@backpack/command-line'
import type * as StorePackage from '@backpack/store'

/** The code of @backpack/store that reads and writes volumes. */
export type BackupInternals = typeof StorePackage.backupInternals
export type SegmentFiles = InstanceType<BackupInternals['SegmentFiles']>
export type StoreCopier = InstanceType<BackupInternals['StoreCopier']>
export type VolumeSnapshots = Awaited<ReturnType<BackupInternals['snapshotVolumes']>>[number]

/** The command has done its work, but found damage or missing data. restic uses the same code. */
export const exitCodeOfProblems = 3

export function refuse(problem: string, advice: string): never {
  throw new CliError(problem, { advice })
}

export function isDiskFull(error: unknown): boolean {
  return ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')
}

/** An error of a system call is no bug, and needs no stack trace. */
export function withAdvice(error: unknown, advice: string): unknown {
  const isOfSystem = error instanceof Error && 'syscall' in error
  return isOfSystem ? new CliError(error.message, { advice, cause: error }) : error
}
