// The disk of a simulated store. It judges its own slowness by the times of store-disk.ts.
import type { DiskReport } from '../../../../packages/protocol/src/index.js'
import { sleep } from '../../../../packages/system/src/index.js'

/** What faults do to a disk. It outlives the process of its store. */
export class DiskCondition {
  hangs = 0
  /** The delays of the faults that make it slow now. */
  readonly delaysMs: number[] = []

  get isHealthy(): boolean {
    return this.hangs === 0 && this.delaysMs.length === 0
  }
}

const overdueMs = { read: 1_000, write: 5_250 }
const usualMs = { read: 2, write: 8 }
const usualGapMsMax = 100
const retryEveryMs = 100

export class DiskModel {
  readonly #condition: DiskCondition
  readonly #inFlight = new Set<{ readonly kind: 'read' | 'write'; readonly sinceMs: number }>()
  #slowSinceMs: number | undefined
  /** When an operation last ended, or began on the idle disk. */
  #progressAtMs = 0

  constructor(condition: DiskCondition) {
    this.#condition = condition
  }

  async use(kind: 'read' | 'write'): Promise<void> {
    const operation = { kind, sinceMs: performance.now() }
    if (this.#inFlight.size === 0) this.#progressAtMs = operation.sinceMs
    this.#inFlight.add(operation)
    await sleep(Math.random() * usualMs[kind] + Math.max(0, ...this.#condition.delaysMs))
    while (this.#condition.hangs > 0) await sleep(retryEveryMs)
    this.#judge()
    this.#inFlight.delete(operation)
    this.#progressAtMs = performance.now()
  }

  report(): DiskReport {
    this.#judge()
    const nowMs = performance.now()
    const stalledMs = this.#inFlight.size === 0 ? 0 : Math.round(nowMs - this.#progressAtMs)
    const hasReads = [...this.#inFlight].some(({ kind }) => kind === 'read')
    return {
      waitMs: hasReads ? Math.max(0, stalledMs - usualGapMsMax) : 0,
      stalledMs,
      slowForMs: this.#slowSinceMs && Math.round(nowMs - this.#slowSinceMs),
    }
  }

  #judge(): void {
    const nowMs = performance.now()
    const dueMs = Math.min(...[...this.#inFlight].map(({ kind, sinceMs }) => sinceMs + overdueMs[kind]))
    if (dueMs <= nowMs) this.#slowSinceMs ??= dueMs
    else if (this.#condition.isHealthy) this.#slowSinceMs = undefined
  }
}
