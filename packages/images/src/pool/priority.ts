// What the queue knows of a job.
import type { Variant } from '../variant.js'

export interface Waiter {
  /** Identifies the client, for taking turns. Empty for this process. */
  readonly client: string
  /** Whether it has given up. Default: never. */
  readonly isGone?: (() => boolean) | undefined
}

export interface Priority {
  /** Whether a client waits for the result. After a change, call WorkerPool.schedule(). */
  isUrgent: boolean
  /** Those for whom the job is done. More may be added, and those that are gone are removed. */
  waiters: Waiter[]
  /** The same for all variants of a photo, which are likely to be equally slow, and can share a decode. */
  readonly photoId?: string | undefined
  /** Without its watermark. An earlier job of the photo decodes enough pixels for it. */
  readonly variant?: Variant | undefined
  /** An upload waits with its body, so it has fewer places and less time. It gets every second turn of its client. */
  readonly isUpload?: boolean
  /** One of very many background jobs. It can use any worker, but only while no other kind of job waits. */
  readonly isBulk?: boolean
  /** The size of the original. A large one is not read until there is memory for it. */
  readonly originalBytes?: number
  /** How often the original is in memory at once. Default: twice, in this process and in the child. */
  readonly originalCopies?: number
}

export interface QueuedJob {
  readonly priority: Priority
}
