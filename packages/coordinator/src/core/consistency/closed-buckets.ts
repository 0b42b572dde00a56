// A bucket is closed to uploads while bucket/remove-bucket.ts checks that it is empty. This file has the side of the writers, and
// reopens a bucket whose removal was abandoned.
import { type ClusterSnapshot, reopenBucket } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import type { ClusterContext } from '../cluster-context.js'
import { bucketOf } from './current-bucket.js'
import type { ConsistencyScope } from './consistency-context.js'

/** Throws COORDINATOR_BUSY if the bucket is closed, and like bucketOf(). */
export function requireNotClosed(scope: ConsistencyScope): void {
  if (bucketOf(scope).closingId !== undefined)
    throw new ClusterError('COORDINATOR_BUSY', `Bucket ${scope.bucketName} is being deleted: try again`)
}

/**
 * Runs a write that adds to the bucket. Throws like requireNotClosed().
 *
 * One check before the write is not enough. The bucket may be closed and found empty just after it. The store then rejects the write
 * for its old configuration version, the coordinator catches up, and the repeated request succeeds. But by then the coordinator knows
 * of the closing, so the second check keeps it from acknowledging a write to a bucket that is about to go.
 */
export async function whileOpen<Result>(
  scope: ConsistencyScope,
  write: () => Promise<Result>,
): Promise<Result> {
  requireNotClosed(scope)
  const result = await write()
  requireNotClosed(scope)
  return result
}

type ReopenerContext = Pick<ClusterContext, 'tree' | 'watch' | 'limits' | 'log'>

/** Reopens a bucket that stays closed, because the coordinator that closed it may have been killed. It compares no clocks. */
export class BucketReopener {
  readonly #context: ReopenerContext
  /** By the id of the closing. */
  readonly #timers = new Map<string, NodeJS.Timeout>()
  readonly #stopWatching: () => void

  constructor(context: ReopenerContext) {
    this.#context = context
    this.#stopWatching = context.watch.onChange((snapshot) => this.#follow(snapshot))
    this.#follow(context.watch.snapshot)
  }

  /** Idempotent. */
  close(): void {
    this.#stopWatching()
    this.#follow({ buckets: new Map() })
  }

  #follow({ buckets }: Pick<ClusterSnapshot, 'buckets'>): void {
    const closed = new Map<string, string>()
    for (const { name, closingId } of buckets.values())
      if (closingId !== undefined) closed.set(closingId, name)
    for (const [closingId, timer] of this.#timers) {
      if (closed.has(closingId)) continue
      clearInterval(timer)
      this.#timers.delete(closingId)
    }
    for (const [closingId, name] of closed) {
      if (this.#timers.has(closingId)) continue
      const reopen = () => void reopenOrLog(this.#context, { name, closingId })
      this.#timers.set(closingId, setInterval(reopen, this.#context.limits.bucketClosedMs).unref())
    }
  }
}

/** Never rejects. After a failure, the BucketReopener of every coordinator tries again. */
export async function reopenOrLog(
  { tree, log }: Pick<ClusterContext, 'tree' | 'log'>,
  request: Parameters<typeof reopenBucket>[1],
): Promise<void> {
  try {
    await reopenBucket(tree, request)
  } catch (err) {
    log.warn({ err, bucket: request.name }, 'a bucket stays closed to uploads, and will be reopened later')
  }
}
