// The messages between the daemon and a child process.
import type { ClusterError, ClusterErrorCode } from '@backpack/protocol'
import type { Job, JobOutput } from '../job.js'

/** A child process may send this before its JobResult. */
export interface TimeExtension {
  readonly timeFactor: number
}

/** A child process sends this when a job has its pixels, and when pixels expire. */
export interface KeptReport {
  /** The photos whose pixels it keeps, each with the time that its decode took. */
  readonly kept: readonly (readonly [photoId: string, decodeMs: number])[]
  readonly cause: 'decoded' | 'reused' | 'expired'
}

/** The message from the daemon to a child process, which reads the original from its pipe and responds with a JobResult. */
export type JobMessage = Omit<Job, 'original'> & { readonly originalBytes: number }

export type JobResult = (
  | { readonly result: JobOutput }
  | { readonly code: ClusterErrorCode; readonly message: string; readonly details?: ClusterError['details'] }
) & {
  /** The process should get no further job. */
  readonly isSpent?: boolean
}
