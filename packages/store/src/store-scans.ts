// What a store contributes to the scans of buckets: the order, and a read-ahead for each scan. See docs/design/scan.md.
import type { ScanHead } from '@backpack/protocol'
import { createHash } from 'node:crypto'
import { BatchReads } from './batch-reads.js'
import { turnBytes } from './engine/disk/disk-share.js'
import { namesInVolumeOrder, type OrderContext, type OrderOptions } from './engine/scan-order.js'
import type { MoveSource } from './maintenance/compact/find-to-move.js'
import type { StoreContext } from './open-context.js'

export const scansMax = 16

type ScansContext = MoveSource & OrderContext & Pick<StoreContext, 'uuid' | 'lineage' | 'written'>

export class StoreScans {
  readonly #context: ScansContext
  /** By the id of the scan. The one that has read last is last. */
  readonly #reads = new Map<string, BatchReads>()

  constructor(context: ScansContext) {
    this.#context = context
  }

  /** For a scan that begins now. `nowMs` is the time of the versions that its coordinator writes. */
  head(nowMs: number): ScanHead {
    const { uuid, lineage, written, volumes } = this.#context
    const { countId, lostBytes } = written.figures()
    const identity = [uuid, lineage.restoreId, countId, lostBytes].join(' ')
    return {
      copy: createHash('sha256').update(identity).digest('hex').slice(0, 16),
      untilMs: Math.max(nowMs, volumes.highestVersionMs),
    }
  }

  /** See namesInVolumeOrder(). */
  order(options: OrderOptions): ReturnType<typeof namesInVolumeOrder> {
    return namesInVolumeOrder(this.#context, options)
  }

  /** A scan that has lost its place to others only has to read ahead again. */
  readsOf(scanId: string): BatchReads {
    const { share } = this.#context
    const reads = this.#reads.get(scanId) ?? new BatchReads(this.#context, share, turnBytes.maintenance)
    this.#reads.delete(scanId)
    this.#reads.set(scanId, reads)
    for (const [id, oldest] of this.#reads) {
      if (this.#reads.size <= scansMax) break
      oldest.close()
      this.#reads.delete(id)
    }
    return reads
  }

  close(): void {
    for (const reads of this.#reads.values()) reads.close()
    this.#reads.clear()
  }
}
