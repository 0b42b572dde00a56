// Moves the tasks away from a server that the queue no longer uses. A task is removed there only after it was queued again.
// Several processes may do this at once.
import { setTimeout as wait } from 'node:timers/promises'
import type { RedisQueue } from './redis-queue.js'
import type { Task } from './replication-queue.js'

const tasksPerBatch = 500
const leaseMs = 30_000
const pollMs = 1_000
/** A server that does not respond for this long is abandoned. Most likely it was removed because it no longer exists. */
const unreachableMsMax = 10 * 60_000

export interface FormerQueueOptions {
  /** The queue's key and the server. */
  readonly name: string
  /** The FormerQueue closes it. */
  readonly queue: RedisQueue
  readonly push: (tasks: readonly Task[]) => Promise<void>
  /** Whether the queue still uses the server, under another address. Then its tasks must stay: they are those of the queue. */
  readonly isStillUsed: (queue: RedisQueue) => Promise<boolean>
  /** Called once, when nothing is left to move or the server was abandoned. Not called after close(). */
  readonly ended: (outcome: FormerOutcome) => void
}

export interface FormerOutcome {
  readonly moved: number
  readonly isEmpty: boolean
  readonly isStillUsed: boolean
}

export class FormerQueue {
  readonly name: string
  readonly queue: RedisQueue
  readonly #options: FormerQueueOptions
  readonly #closing = new AbortController()
  #running: Promise<void> = Promise.resolve()

  constructor(options: FormerQueueOptions) {
    this.name = options.name
    this.queue = options.queue
    this.#options = options
  }

  start(): void {
    this.#running = this.#run()
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.#running
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing
    let moved = 0
    let isEmpty = false
    let respondedAtMs = performance.now()
    let isRetried = false
    let isStillUsed = false
    while (!signal.aborted && !isEmpty && performance.now() - respondedAtMs < unreachableMsMax) {
      try {
        isStillUsed = await this.#options.isStillUsed(this.queue)
        if (isStillUsed) break
        if (!isRetried) await this.queue.retry()
        isRetried = true
        const claims = await this.queue.claim({ limit: tasksPerBatch, leaseMs })
        respondedAtMs = performance.now()
        if (claims.length > 0) {
          await this.#options.push(claims.map(({ task }) => task))
          // The queue may use this server again. Then the tasks here are the ones that were just pushed.
          if (signal.aborted) break
          await this.queue.complete(claims.map(({ id }) => id))
          moved += claims.length
          continue
        }
        isEmpty = (await this.queue.figures()).total === 0
      } catch {
        // One of the two sides is unreachable. The claimed tasks are due again when their lease ends.
      }
      if (!isEmpty) await wait(pollMs, undefined, { signal, ref: false }).catch(() => undefined)
    }
    await this.queue.close()
    if (!signal.aborted) this.#options.ended({ moved, isEmpty, isStillUsed })
  }
}
