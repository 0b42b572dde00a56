// The one place where the kind of a write decides how it gets its version.
import type { Shard } from '@backpack/cluster-model'
import type { UploadRequest } from './upload-request.js'
import { type StoredBlob, type UploadedBlob, type WriteContext, writeReplicas } from './write-replicas.js'

interface ShardAttempt {
  readonly shard: Shard
  readonly blob: UploadedBlob
  /** How many nodes get it at once. Undefined: all that are up. */
  readonly copies: number | undefined
  /** The highest version that an earlier attempt of this upload may have stored. */
  readonly orphanVersion?: string | undefined
}

/** Throws like writeReplicas(), and like ConditionalWrite.attempt(). */
export function writeToShard(
  context: WriteContext,
  { write, recheck }: UploadRequest,
  { shard, blob, copies, orphanVersion }: ShardAttempt,
): Promise<StoredBlob> {
  switch (write.kind) {
    case 'plain':
    case 'internal':
      return writeReplicas(context, { shard, blob, copies, newerThan: orphanVersion })
    case 'unconditional': {
      const newerThan = orphanVersion ?? write.newerThan
      const { review, sinceMs } = write
      return writeReplicas(context, { shard, blob, copies, newerThan, review, sinceMs, recheck })
    }
    case 'fetched':
      return writeReplicas(context, { shard, blob, copies, fixedVersion: write.version, recheck })
    case 'conditional':
    case 'retag':
      // The guard has the intents of earlier attempts, and chooses a version above them.
      return write.guard.attempt(shard, (plan) =>
        writeReplicas(context, { shard, blob, copies, plan, sinceMs: plan.sinceMs, recheck }),
      )
  }
}
