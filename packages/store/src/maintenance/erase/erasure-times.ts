// Decides when the bytes of a needle are overwritten. Pure.
import type { StoreRetention } from '../../engine/store-retention.js'
import { versionMs } from '../../engine/volume/blob-version.js'

/** The maximum interval between two passes. */
const everyMsMax = 3_600_000
const everyMsMin = 10

export interface ErasureTimes {
  /** Only needles that were replaced at least this long ago are overwritten. A backup that began earlier can still copy them. */
  readonly ageMs: number
  /** The same while a longer backup holds the store. */
  readonly heldAgeMs: number
  /** The same for volumes that compaction must move, because nothing can be overwritten there. */
  readonly moveAgeMs: number
  /** Such a volume must be removed within this time after it was emptied. */
  readonly emptiedMsMax: number
  readonly everyMs: number
}

/** At least three passes run between the time a needle becomes due and the promised time. The options are those of the store. */
export function erasureTimes({
  eraseAfterMs,
  keepDeletedMs = 0,
}: {
  readonly eraseAfterMs: number
  readonly keepDeletedMs?: number | undefined
}): ErasureTimes {
  const leftMs = eraseAfterMs - keepDeletedMs
  const everyMs = Math.max(everyMsMin, Math.min(everyMsMax, leftMs / 8))
  const ageMs = Math.max(eraseAfterMs / 2, keepDeletedMs)
  return {
    ageMs,
    heldAgeMs: Math.max(ageMs, eraseAfterMs - 2 * everyMs),
    moveAgeMs: keepDeletedMs + leftMs / 4,
    emptiedMsMax: leftMs / 2,
    everyMs,
  }
}

/** The two reasons to overwrite a replaced needle. */
export interface ErasureRules {
  /** With an erasure period. The ages count from the replacement of any needle. */
  readonly ofPeriod: ErasureTimes | undefined
  /** Once the cluster has erased an object or a folder. The ages count from the record that covers the needle. */
  readonly ofRecords: ErasureTimes | undefined
}

export function erasureRulesOf({
  eraseAfterMs,
  keepDeletedMs,
  setting,
}: Pick<StoreRetention, 'eraseAfterMs' | 'keepDeletedMs' | 'setting'>): ErasureRules {
  const { erasureMs } = setting ?? {}
  return {
    ofPeriod: eraseAfterMs === undefined ? undefined : erasureTimes({ eraseAfterMs, keepDeletedMs }),
    ofRecords:
      erasureMs === undefined
        ? undefined
        : erasureTimes({ eraseAfterMs: erasureMs, keepDeletedMs: erasureMs / 2 }),
  }
}

interface ReplacedNeedle {
  readonly version: bigint
  readonly expirySeconds: number
  readonly dataChecksum?: number
}

/**
 * When a needle became garbage, in ms since 1970, judging by `present`, the current needle of the name. If a clock was ahead then, it
 * counts as now.
 */
export function deletedAtMs(
  { version, expirySeconds, dataChecksum }: ReplacedNeedle,
  present: { readonly version: bigint; readonly tombstone?: boolean; readonly dataChecksum?: number },
  nowMs = Date.now(),
): number {
  const expiredAtMs = expirySeconds === 0 ? Number.POSITIVE_INFINITY : expirySeconds * 1000
  const presentMs = versionMs(present.version)
  // The tombstone of an expired blob has the blob's version, and a blob with new tags its millisecond. Neither tells when it was written.
  // A loss marker has no data, and may stand for such a blob.
  const mayHaveSameData = present.dataChecksum === dataChecksum || present.dataChecksum === 0
  const isRetagged = present.tombstone !== true && presentMs === versionMs(version) && mayHaveSameData
  const replacedAtMs = isRetagged || present.version === version ? Number.POSITIVE_INFINITY : presentMs
  return Math.min(expiredAtMs, replacedAtMs, nowMs)
}
