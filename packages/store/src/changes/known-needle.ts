// What the change index, or a scan in its place, knows about the needles of a name. Pure.
import { versionMs } from '../engine/volume/blob-version.js'
import { type IndexCursor, isErased } from '../engine/volume/index-format.js'
import type { NeedleLocation } from '../engine/volume/needle-location.js'

/** The time of a change that cannot be dated. It is after every other time, so that every query sees the change. */
export const undatedMs = 2 ** 48 - 1

export interface KnownNeedle extends NeedleLocation {
  readonly version: bigint
  /** Seconds since 1970; 0 if the blob does not expire. */
  readonly expirySeconds: number
  /** Set if the needle can never be current again, even without a newer one. An erased needle is an example. */
  readonly isObsolete: boolean
  /** For a needle that has the millisecond of an older version: when it was written, according to its header. 0 if that is unknown. */
  readonly taggedAtMs: number
}

export function needleAt(cursor: IndexCursor): KnownNeedle {
  const { volumeId, offsetBytes, lengthBytes, tombstone, expirySeconds } = cursor
  const version = cursor.bytes.readBigUInt64LE(cursor.at)
  const isObsolete = isErased(cursor)
  return { version, volumeId, offsetBytes, lengthBytes, tombstone, isObsolete, expirySeconds, taggedAtMs: 0 }
}

/** The order of the key map: of equal versions, a tombstone comes first, and then the later location. */
export function newestFirst(one: KnownNeedle, other: KnownNeedle): number {
  if (one.version !== other.version) return one.version < other.version ? 1 : -1
  return (
    Number(other.tombstone) - Number(one.tombstone) ||
    other.volumeId - one.volumeId ||
    other.offsetBytes - one.offsetBytes
  )
}

/**
 * The time of a version. A write to another shard leaves a tombstone with its version minus one, which can be in the previous
 * millisecond. That tombstone must not count as the state before the write.
 */
export function timeOf({ version, tombstone }: Pick<KnownNeedle, 'version' | 'tombstone'>): number {
  return versionMs(tombstone ? version + 1n : version)
}

/** Whether the needle has the millisecond of an older version among `needles`, as it does after a change of tags or of the ACL. */
export function mayBeRetagged(needle: KnownNeedle, needles: readonly KnownNeedle[]): boolean {
  return needles.some((other) => other.version < needle.version && timeOf(other) === timeOf(needle))
}
