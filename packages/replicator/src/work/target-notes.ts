// Tells the queue, and so the other replicators, which targets to leave alone and which ones answer. The calls run one after the
// other, so that the end of a pause never overtakes its beginning. Failures are only logged, because these notes only save work.
import type { ReplicationQueue } from '@backpack/cluster-model'
import type { UnreachableListener } from '../circuit-breakers.js'
import type { DaemonLog } from '@backpack/system'

export class TargetNotes implements UnreachableListener {
  readonly #queue: ReplicationQueue
  readonly #log: DaemonLog
  readonly #answeringEveryMs: number
  /** When the queue was last told that a node answers, on the clock of performance.now(). */
  readonly #toldMs = new Map<string, number>()
  readonly #away = new Set<string>()
  #last: Promise<void> = Promise.resolve()

  constructor(
    queue: ReplicationQueue,
    { answeringEveryMs, log }: { answeringEveryMs: number; log: DaemonLog },
  ) {
    this.#queue = queue
    this.#log = log
    this.#answeringEveryMs = answeringEveryMs
  }

  away(nodeId: string, pauseMs: number, reason: string): void {
    if (!this.#away.has(nodeId)) this.#log.warn({ node: nodeId, reason }, 'a node is away; its tasks wait')
    this.#away.add(nodeId)
    this.#toldMs.delete(nodeId)
    this.#tell(async () => {
      await this.#queue.markTarget(nodeId, 'failing')
      await this.#queue.pauseTarget(nodeId, pauseMs)
    })
  }

  back(nodeId: string): void {
    if (this.#away.delete(nodeId)) this.#log.info({ node: nodeId }, 'a node is back')
    this.#tell(async () => {
      await this.#queue.markTarget(nodeId, 'answering')
      await this.#queue.pauseTarget(nodeId, 0)
    })
  }

  /** Call this when a task of the target ended well. Another replicator may have noted the target as failing, and died. */
  answered(nodeId: string): void {
    const toldMs = this.#toldMs.get(nodeId)
    const nowMs = performance.now()
    if (toldMs !== undefined && nowMs - toldMs < this.#answeringEveryMs) return
    this.#toldMs.set(nodeId, nowMs)
    this.#tell(() => this.#queue.markTarget(nodeId, 'answering'))
  }

  /** Resolves when the queue was told everything. */
  idle(): Promise<void> {
    return this.#last
  }

  #tell(what: () => Promise<void>): void {
    this.#last = this.#last.then(async () => {
      try {
        await what()
      } catch (error) {
        this.#log.warn({ err: error }, 'the queue was not told of a node')
      }
    })
  }
}
