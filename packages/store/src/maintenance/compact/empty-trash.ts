// Reclaims the space of a bucket's trash on request. The retention setting says that the trash was emptied, and every compaction
// follows it. This only runs one at once, and reports the result.
import { recommendedGarbagePercent } from '@backpack/protocol'
import { sleep } from '@backpack/system'
import { type Compactor, urgentBytesPerSecond } from './compactor.js'
import { isHeld } from './hold.js'
import type { VolumeUse } from './measure-volume.js'
import type { RetiredVolumes } from './retired-volumes.js'
import type { TrashHolds } from './trash-holds.js'

/** A volume may have to wait for the space of another, or for an upload to end. */
const roundsMax = 3
const busyRetryMs = 100
/** Other garbage is reclaimed only where nothing has to be moved for it. */
const garbageRatioMin = 1

export interface TrashEmptierContext {
  readonly path: string
  readonly compactor: Compactor
  readonly retired: RetiredVolumes
  readonly trashHolds: TrashHolds
}

/** What a store would do to reclaim an emptied trash. */
export interface ReclaimPlan {
  readonly volumes: number
  readonly rewrittenBytes: number
  /** At the full rate of compaction. A slow or busy disk takes longer. */
  readonly durationMsMin: number
  /** The part of the trash that stays on the disk, in volumes with too little garbage. */
  readonly skippedBytes: number
}

export interface TrashReport {
  /** The size of the deleted and overwritten blobs. */
  readonly trashBytes: number
  /** Why they cannot be removed now: a backup or a rewind holds the store, a volume lacks working space, or it is damaged. */
  readonly obstacle?: 'held' | 'rewind' | 'no-room' | 'damaged' | undefined
  /** With 'no-room': how much more free space the next volume needs. */
  readonly lackingBytes?: number | undefined
  /** From measure(): the plans for the given threshold, and for the recommended one. */
  readonly plan?: ReclaimPlan | undefined
  readonly recommendedPlan?: ReclaimPlan | undefined
  /** From reclaim(): what the threshold of the namespace has left, besides `trashBytes`. Missing if it is zero. */
  readonly skippedBytes?: number | undefined
}

export class TrashEmptier {
  readonly #context: TrashEmptierContext

  constructor(context: TrashEmptierContext) {
    this.#context = context
  }

  /** What emptying the trash of the namespace would reclaim, and at what cost. */
  async measure(namespace: string, signal: AbortSignal, garbagePercentMin = 0): Promise<TrashReport> {
    const uses = await this.#context.compactor.preview({ namespace, assumesEmptied: true }, signal)
    return {
      trashBytes: previewedBytesOf(uses),
      obstacle: await this.#holder(),
      plan: this.#planWith(uses, garbagePercentMin),
      recommendedPlan: this.#planWith(uses, recommendedGarbagePercent),
    }
  }

  /**
   * Compacts every volume that reaches the threshold of an emptied trash in it, and reports what is left in such volumes. Throws like
   * Compactor.run().
   */
  async reclaim(signal: AbortSignal, namespace = ''): Promise<TrashReport> {
    const { compactor, retired } = this.#context
    const options = {
      garbageRatioMin,
      mayBeWorthIt: () => true,
      bytesPerSecondMax: urgentBytesPerSecond,
      signal,
    }
    const hasEmptied = ({ emptiedBytes }: VolumeUse) => emptiedBytes !== undefined
    const isPlanned = (use: VolumeUse) => compactor.wouldMove(use, garbageRatioMin)
    const compact = async () => {
      let holder = await this.#holder()
      while (compactor.isRunning) {
        compactor.hurry()
        await sleep(busyRetryMs, { signal })
        holder = await this.#holder()
      }
      return holder === undefined ? (await compactor.run(options)).volumes.filter(hasEmptied) : []
    }
    let isDamaged = false
    for (let round = 1; ; round++) {
      isDamaged ||= (await compact()).some(({ outcome }) => outcome === 'damaged')
      await retired.makeRoom()
      const uses = (await compactor.preview({ namespace, assumesEmptied: false }, signal)).filter(hasEmptied)
      const left = uses.filter(isPlanned)
      const trashBytes = left.reduce((sum, { emptiedBytes = 0 }) => sum + emptiedBytes, 0)
      const skippedBytes = previewedBytesOf(uses) - previewedBytesOf(left)
      const report = { trashBytes, ...(skippedBytes > 0 && { skippedBytes }) }
      const obstacle = await this.#holder()
      if (trashBytes === 0 || obstacle !== undefined) return { ...report, obstacle }
      if (isDamaged) return { ...report, obstacle: 'damaged' }
      if (round < roundsMax) continue
      let lackingBytes = Number.POSITIVE_INFINITY
      for (const use of left) lackingBytes = Math.min(lackingBytes, await compactor.lackingBytes(use))
      return lackingBytes === 0 ? report : { ...report, obstacle: 'no-room', lackingBytes }
    }
  }

  /** The preview has assumed the highest threshold, so one measurement serves every lower one. */
  #planWith(uses: readonly VolumeUse[], percent: number): ReclaimPlan {
    const planned = uses.filter((use) =>
      this.#context.compactor.wouldMove(
        use,
        use.previewedBytes === undefined ? garbageRatioMin : percent / 100,
      ),
    )
    const rewrittenBytes = planned.reduce((sum, { liveBytes, keptBytes }) => sum + liveBytes + keptBytes, 0)
    return {
      volumes: planned.length,
      rewrittenBytes,
      durationMsMin: Math.ceil((1000 * rewrittenBytes) / urgentBytesPerSecond),
      skippedBytes: previewedBytesOf(uses) - previewedBytesOf(planned),
    }
  }

  async #holder(): Promise<'held' | 'rewind' | undefined> {
    const { path, trashHolds } = this.#context
    const hasHold = await isHeld(path)
    return trashHolds.isHeld ? 'rewind' : hasHold ? 'held' : undefined
  }
}

function previewedBytesOf(uses: readonly VolumeUse[]): number {
  return uses.reduce((sum, { previewedBytes = 0 }) => sum + previewedBytes, 0)
}
