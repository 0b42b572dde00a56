// The version of a blob has milliseconds since 1970 in its upper 48 bits. Its lower 16 bits keep versions of one millisecond apart:
// the id of the store, or random bits if a coordinator assigned the version. Copies keep it, so that every replica agrees which of two
// needles is newer.
import { versionPattern } from '@backpack/protocol'

export { formatVersion, versionOfTime } from '@backpack/protocol'

/**
 * The latest time that a given version may have, in the year 10,854. No clock is that far ahead, and a store has room for 2^40
 * versions of its own after it.
 */
export const versionMsMax = 2 ** 48 - 2 ** 40

/**
 * Returns a version for a new needle. Its time is now, or 1 ms after the present version if that is later. `storeId` is 0 to
 * 65535.
 */
export function nextVersion({
  nowMs,
  present,
  storeId,
}: {
  nowMs: number
  present: bigint | undefined
  storeId: number
}): bigint {
  const presentMs = present === undefined ? -1 : versionMs(present)
  return (BigInt(Math.max(nowMs, presentMs + 1)) << 16n) | BigInt(storeId)
}

/** The time part of a version, in milliseconds since 1970. */
export function versionMs(version: bigint): number {
  return Number(version >> 16n)
}

/** The reverse of formatVersion(). Returns undefined if the text is not a version. */
export function parseVersion(text: string): bigint | undefined {
  return versionPattern.test(text) ? BigInt(`0x${text}`) : undefined
}

/** These values decide between two needles of one name. */
export interface NeedleRank {
  readonly version: bigint
  readonly tombstone: boolean
  readonly dataChecksum: number
  /** 0 if the needle has no metadata: it may be a copy from a release that does not store metadata. */
  readonly detailsChecksum: number
}

/**
 * Returns more than 0 if `a` wins. The version decides first, then the tombstone, then the checksums. Every replica gets the same
 * result.
 */
export function compareRank(a: NeedleRank, b: NeedleRank): number {
  if (a.version !== b.version) return a.version > b.version ? 1 : -1
  if (a.tombstone !== b.tombstone) return a.tombstone ? 1 : -1
  return a.dataChecksum - b.dataChecksum || a.detailsChecksum - b.detailsChecksum
}

/** Whether a write stores the present data again. A repair keeps the version, and a tagging raises it by less than a millisecond. */
export function isRewrite(version: bigint, present: bigint): boolean {
  return version >= present && version - present < 1n << 16n
}
