// How long this store keeps deleted and overwritten blobs: its own options, combined with the setting of its cluster.
import {
  type EffectiveRetention,
  effectiveRetention,
  emptiedAtMs,
  erasesWithinMs,
  type Retention,
  type RetentionPeriods,
} from '@backpack/protocol'
import { Sequence } from '@backpack/system'
import { StoreError } from '../errors.js'

/** The setting may never arrive, and the disk must not fill up because of that. */
const awaitedMsMax = 300_000

export interface StoreRetentionContext {
  /** The options of the store. */
  readonly own: RetentionPeriods
  readonly saved: Retention | undefined
  /** Whether a cluster may have changed the setting while the store was stopped. */
  readonly isInCluster: boolean
  /** Resolves when the setting is durable. */
  readonly save: (setting: Retention) => Promise<void>
}

export interface RetentionStats extends EffectiveRetention {
  /** The revision of the setting that is durable in the store. 0 if there is none. */
  readonly revision: number
  /** Whether the store asks for an offer: its setting is not confirmed, or could not be saved. */
  readonly isAwaited: boolean
  /** @internal Missing unless it is true. */
  readonly hasRoomElsewhere?: boolean
}

/** Its values can change at any time, so read them where they are used. */
export class StoreRetention implements EffectiveRetention {
  /** @internal Whether uploads can go to another shard, so that a full disk is no reason to yield. Coordinators set it after each start. */
  hasRoomElsewhere = false
  readonly #context: StoreRetentionContext
  readonly #listeners = new Set<() => void>()
  readonly #writes = new Sequence()
  #setting: Retention | undefined
  #effective: EffectiveRetention
  #savedRevision: number
  #isClosed = false
  /** On the clock of performance.now(). */
  #awaitedUntilMs: number

  constructor(context: StoreRetentionContext) {
    const { own, saved, isInCluster } = context
    this.#context = context
    this.#setting = saved
    this.#effective = effectiveRetention(own, saved)
    this.#savedRevision = saved?.revision ?? 0
    this.#awaitedUntilMs = isInCluster ? performance.now() + awaitedMsMax : 0
  }

  /** Undefined: there is no trash. Always shorter than `eraseAfterMs`. */
  get keepDeletedMs(): number | undefined {
    return this.#effective.keepDeletedMs
  }

  get yields(): boolean {
    return this.#effective.yields && !this.hasRoomElsewhere
  }

  get guaranteedMs(): number {
    return this.#effective.guaranteedMs
  }

  get eraseAfterMs(): number | undefined {
    return this.#effective.eraseAfterMs
  }

  /** @internal The shorter of `eraseAfterMs` and the deadline of erasure records. */
  get erasesWithinMs(): number | undefined {
    return erasesWithinMs({ eraseAfterMs: this.eraseAfterMs, erasureMs: this.#setting?.erasureMs })
  }

  /** The cluster's setting, without the store's options. Each change makes a new object. */
  get setting(): Retention | undefined {
    return this.#setting
  }

  /**
   * Whether the setting may be out of date, so that nothing should be dropped automatically. Suppose that retention goes from 1 to 30 days
   * while this store is stopped. If it compacted right after its start, it would drop the blobs that were deleted 2 days ago.
   */
  get isAwaited(): boolean {
    return performance.now() < this.#awaitedUntilMs
  }

  get stats(): RetentionStats {
    const isUnsaved = (this.#setting?.revision ?? 0) !== this.#savedRevision
    return {
      ...this.#effective,
      revision: this.#savedRevision,
      isAwaited: this.isAwaited || isUnsaved,
      ...(this.hasRoomElsewhere && { hasRoomElsewhere: true }),
    }
  }

  /** What was deleted or overwritten in the namespace until this time is not retained. 0 if its trash was never emptied. */
  emptiedAtMs(namespace: string | undefined): number {
    return emptiedAtMs(this.#setting, namespace)
  }

  /** Whether the setting would let the store drop blobs that its own `keepDeletedMs` retains. */
  wouldShortenOwn(setting: Retention): boolean {
    const { own } = this.#context
    if (own.keepDeletedMs === undefined) return false
    const isCapped = effectiveRetention(own, setting).guaranteedMs < own.keepDeletedMs
    return isCapped || Object.entries(setting.emptied).some(([name, atMs]) => atMs > this.emptiedAtMs(name))
  }

  /** Calls `changed` after the setting has changed or was confirmed. It must not throw. Returns a function that stops the calls. */
  onChange(changed: () => void): () => void {
    this.#listeners.add(changed)
    return () => this.#listeners.delete(changed)
  }

  /** Sets `isAwaited` until offer() is called, without a time limit. For a server, which opens its stores before it knows the setting. */
  expectOffer(): void {
    this.#awaitedUntilMs = Number.POSITIVE_INFINITY
  }

  /**
   * Takes the setting of the cluster, unless the store has a newer one. Undefined confirms that the cluster has none, and never removes
   * one. The setting applies at once, and is durable when this resolves. If it throws the errors of the disk, offer it again.
   */
  async offer(setting: Retention | undefined): Promise<void> {
    if (this.#isClosed) throw new StoreError('STORE_CLOSED', 'The store is closed')
    const offered = setting?.revision ?? 0
    const held = this.#setting?.revision ?? 0
    if (offered > held || (offered === held && this.#awaitedUntilMs > 0)) {
      if (offered > held) this.#setting = setting
      this.#effective = effectiveRetention(this.#context.own, this.#setting)
      this.#awaitedUntilMs = 0
      for (const changed of this.#listeners) changed()
    }
    await this.#writes.run(() => this.#save())
  }

  /** When it resolves, the directory is not touched any more. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#writes.idle
  }

  async #save(): Promise<void> {
    const setting = this.#setting
    if (setting === undefined || setting.revision === this.#savedRevision) return
    await this.#context.save(setting)
    this.#savedRevision = setting.revision
  }
}
