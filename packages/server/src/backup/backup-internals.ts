import { CliError } from '@backpack/command-line'
import type * as StorePackage from '@backpack/store'

/** The code of @backpack/store that reads and writes volumes. */
export type BackupInternals = typeof StorePackage.backupInternals
export type BackupFiles = ReturnType<BackupInternals['directoryFiles']>
export type SegmentFiles = InstanceType<BackupInternals['SegmentFiles']>
export type SegmentNeedle = Awaited<ReturnType<BackupInternals['needlesInSegment']>>[number]
export type StoreCopier = InstanceType<BackupInternals['StoreCopier']>
export type VolumeSnapshots = Awaited<ReturnType<BackupInternals['snapshotVolumes']>>[number]

/** The exclusive right to write to a directory or target. */
export interface Claim {
  /** Also aborts if another process took this one for dead. */
  readonly signal: AbortSignal
  /** Throws unless the lock is still held. Call it before a step that cannot be undone. */
  readonly confirm: () => void
  /** Never rejects. */
  readonly release: () => void | Promise<void>
}

/** The command has done its work, but found damage or missing data. restic uses the same code. */
export const exitCodeOfProblems = 3

export function refuse(problem: string, advice: string): never {
  throw new CliError(problem, { advice })
}

/** An error of a system call is no bug, and needs no stack trace. */
export function withAdvice(error: unknown, advice: string): unknown {
  const isOfSystem = error instanceof Error && 'syscall' in error
  return isOfSystem ? new CliError(error.message, { advice, cause: error }) : error
}
