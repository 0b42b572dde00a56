// Tells coordinators whose trash fills a nearly full store, so that they can stop that bucket. See docs/design/quotas.md.
import { within } from '@backpack/system'
import type { StoreRetention } from '../../engine/store-retention.js'
import type { Compactor } from './compactor.js'

/** Above the ratio at which a trash yields, and above the one that it frees then. */
const nearlyFullRatio = 0.1
const waitMs = 200
/** Measuring takes at most a tenth of the time. */
const restFactor = 9

export interface TrashSizesContext {
  readonly compactor: Pick<Compactor, 'measureTrash'>
  readonly retention: Pick<StoreRetention, 'setting'>
  readonly measureSpace: () => Promise<number>
  readonly usedBytes: () => number
  readonly onFailure: (error: unknown) => void
}

export interface TrashPressure {
  /** What can be written until the store is nearly full. */
  readonly roomBytes: number
  /** By namespace. Missing while there is room, and until the first measurement has ended. */
  readonly trashBytes?: Readonly<Record<string, number>> | undefined
}

export class TrashSizes {
  readonly #context: TrashSizesContext
  /** It is outdated when the setting changes, which is how a trash is emptied. */
  #last: { bytes?: Record<string, number>; setting: unknown; restsUntilMs: number } | undefined
  #measuring: Promise<void> | undefined

  constructor(context: TrashSizesContext) {
    this.#context = context
  }

  /** `shardBytes` is the capacity of the store's shard, which may be less than its disk. */
  async report(shardBytes: number): Promise<TrashPressure> {
    const { measureSpace, usedBytes, retention } = this.#context
    const capacityBytes = Math.min(shardBytes, (await measureSpace()) + usedBytes())
    const roomBytes = Math.max(0, Math.floor((1 - nearlyFullRatio) * capacityBytes - usedBytes()))
    if (roomBytes > 0 || this.#last?.setting !== retention.setting) this.#last = undefined
    if (roomBytes > 0) return { roomBytes }
    if (performance.now() >= (this.#last?.restsUntilMs ?? 0))
      this.#measuring ??= this.#measure().finally(() => (this.#measuring = undefined))
    if (this.#measuring !== undefined) await within(waitMs, this.#measuring)
    return { roomBytes, trashBytes: this.#last?.bytes }
  }

  async #measure(): Promise<void> {
    const { compactor, retention, onFailure } = this.#context
    const { setting } = retention
    const startedAtMs = performance.now()
    const bytes = await compactor.measureTrash().catch(onFailure)
    const restsUntilMs = performance.now() + restFactor * (performance.now() - startedAtMs)
    this.#last = { setting, restsUntilMs, ...(bytes && { bytes: Object.fromEntries(bytes) }) }
  }
}
