// Tells the queue, and so the other replicators, which targets are paused and which are reachable. The calls run one after the
// other, so that the end of a pause never overtakes its beginning. Failures are only logged, because these notes only save work.
import type { ReplicationQueue } from '@backpack/cluster-model'
import type { UnreachableListener } from '../circuit-breakers.js'
import type { DaemonLog } from '@backpack/system'

export class TargetReporter implements UnreachableListener {
  readonly #queue: ReplicationQueue
  readonly #log: DaemonLog
  readonly #reachableEveryMs: number
  /** When the queue was last told that a node is reachable, on the clock of performance.now(). */
  readonly #notifiedMs = new Map<string, number>()
  readonly #unreachable = new Set<string>()
  #last: Promise<void> = Promise.resolve()

  constructor(
    queue: ReplicationQueue,
    { answeringEveryMs, log }: { answeringEveryMs: number; log: DaemonLog },
  ) {
    this.#queue = queue
    this.#log = log
    this.#reachableEveryMs = answeringEveryMs
  }

  paused(nodeId: string, pauseMs: number, reason: string): void {
    if (!this.#unreachable.has(nodeId))
      this.#log.warn({ node: nodeId, reason }, 'a store is unreachable; its tasks wait')
    this.#unreachable.add(nodeId)
    this.#notifiedMs.delete(nodeId)
    this.#notify(async () => {
      await this.#queue.markTarget(nodeId, 'failing')
      await this.#queue.pauseTarget(nodeId, pauseMs)
    })
  }

  resumed(nodeId: string): void {
    if (this.#unreachable.delete(nodeId)) this.#log.info({ node: nodeId }, 'a store is reachable again')
    this.#notify(async () => {
      await this.#queue.markTarget(nodeId, 'answering')
      await this.#queue.pauseTarget(nodeId, 0)
    })
  }

  /** Call this when a task of the target succeeded. Another replicator may have marked the target as failing, and died. */
  noteReachable(nodeId: string): void {
    const notifiedMs = this.#notifiedMs.get(nodeId)
    const nowMs = performance.now()
    if (notifiedMs !== undefined && nowMs - notifiedMs < this.#reachableEveryMs) return
    this.#notifiedMs.set(nodeId, nowMs)
    this.#notify(() => this.#queue.markTarget(nodeId, 'answering'))
  }

  /** Resolves when all notifications have been sent to the queue. */
  idle(): Promise<void> {
    return this.#last
  }

  #notify(what: () => Promise<void>): void {
    this.#last = this.#last.then(async () => {
      try {
        await what()
      } catch (error) {
        this.#log.warn({ err: error }, 'the state of a store could not be written to the queue')
      }
    })
  }
}
