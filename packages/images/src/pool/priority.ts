// What the queue knows of a job.
import type { Variant } from '../variant.js'

export interface Waiter {
  /** Identifies the client, for taking turns. Empty for this process. */
  readonly client: string
  /** Whether it has given up. Default: never. */
  readonly isGone?: (() => boolean) | undefined
}

export interface Priority {
  /**
   * - `read`: a client waits for the result.
   * - `upload`: its client waits with a body, so it has fewer places and less time. It gets every second turn of its client.
   * - `background`: nobody waits yet. If it becomes a `read`, call WorkerPool.schedule().
   * - `bulk`: one of very many background jobs. It can use any worker, but only while no other kind of job waits.
   */
  kind: 'read' | 'upload' | 'background' | 'bulk'
  /** Those for whom the job is done. More may be added, and those that are gone are removed. */
  waiters: Waiter[]
  /** The same for all variants of a photo, which are likely to be equally slow, and can share a decode. */
  readonly photoId?: string | undefined
  /** Without its watermark. An earlier job of the photo decodes enough pixels for it. */
  readonly variant?: Variant | undefined
  /** The size of the original. A large one is not read until there is memory for it. */
  readonly originalBytes?: number
  /** How often the original is in memory at once. Default: twice, in this process and in the child. */
  readonly originalCopies?: number
}

export interface QueuedJob {
  readonly priority: Priority
}

/** Whether a client waits for the result. */
export function isUrgent({ kind }: Priority): boolean {
  return kind === 'read' || kind === 'upload'
}
