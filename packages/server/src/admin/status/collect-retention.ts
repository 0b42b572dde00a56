// Compares the retention setting with what the stores report, for `status`, `doctor` and `retention`. Pure.
import { type ClusterSnapshot, type NamedStores, nameOfStore } from '@backpack/cluster-model'
import { describeRetention, effectiveRetention, type RetentionPeriods } from '@backpack/protocol'
import type { NodeFigures } from '@backpack/coordinator/core'

/** Null: there is no such period. */
export interface ShownPeriods {
  /** After the erasure period has capped it. */
  readonly keepDeletedMs: number | null
  readonly yields: boolean
  readonly eraseAfterMs: number | null
}

export interface RetentionStatus extends ShownPeriods {
  /** What deleted and overwritten objects occupy in one copy of each shard. Null if no store of a shard responds. */
  readonly trashBytes: number | null
  readonly stores: readonly StoreRetentionStatus[]
}

export interface StoreRetentionStatus {
  readonly id: string
  /** `behind`: it has another revision of the setting. */
  readonly state: 'current' | 'behind' | 'unreachable'
  /** The periods that it applies, including its own options. */
  readonly applied?: ShownPeriods | undefined
}

/** `figures` has the stores that responded, by server id. */
export function collectRetention(
  { retention, servers, shards }: Pick<ClusterSnapshot, 'retention' | 'servers' | 'shards'>,
  figures: ReadonlyMap<string, NodeFigures>,
): RetentionStatus {
  const stores = [...servers.keys()].map((id): StoreRetentionStatus => {
    const held = figures.get(id)?.retention
    if (held === undefined) return { id, state: 'unreachable' }
    const state = held.revision === (retention?.revision ?? 0) ? 'current' : 'behind'
    return { id, state, applied: showPeriods(held) }
  })
  const trashBytes = [...shards.values()]
    .map(({ nodes }) => nodes.flatMap(({ id }) => figures.get(id)?.deletedSpace ?? []))
    // Until compaction has measured a volume, its part of the trash counts as garbage.
    .map((spaces) =>
      Math.max(...spaces.map(({ retainedBytes, garbageBytes }) => retainedBytes + garbageBytes)),
    )
    .reduce((sum, bytes) => sum + bytes, 0)
  return {
    ...showPeriods(effectiveRetention(retention)),
    trashBytes: Number.isFinite(trashBytes) ? trashBytes : null,
    stores,
  }
}

/** A sentence without a full stop. */
export function describePeriods({ keepDeletedMs, yields, eraseAfterMs }: ShownPeriods): string {
  return describeRetention({
    keepDeletedMs: keepDeletedMs ?? undefined,
    yields,
    eraseAfterMs: eraseAfterMs ?? undefined,
  })
}

/** Why the store does not do what the setting says, as a sentence without a full stop. Undefined if it does, or is unreachable. */
export function describeDeviation(
  setting: ShownPeriods,
  { id, state, applied }: StoreRetentionStatus,
  model: NamedStores,
): string | undefined {
  const name = nameOfStore(model, 'Store', id)
  if (state === 'behind') return `${name} has not received the current setting`
  if (applied === undefined || describePeriods(applied) === describePeriods(setting)) return undefined
  return `${name} has options of its own: ${describePeriods(applied)}`
}

/** The setting, and a line for each store that deviates from it. */
export function renderRetention(status: RetentionStatus, model: NamedStores): string[] {
  return [
    describePeriods(status),
    ...status.stores.flatMap((store) => describeDeviation(status, store, model) ?? []),
  ]
}

function showPeriods({ keepDeletedMs, yields = false, eraseAfterMs }: RetentionPeriods): ShownPeriods {
  return { keepDeletedMs: keepDeletedMs ?? null, yields, eraseAfterMs: eraseAfterMs ?? null }
}
