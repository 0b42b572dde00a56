// What reads and writes know of the origins of buckets. bucket/origin has the implementation.
import type { BucketOrigin, NamedBucket } from '@backpack/cluster-model'
import { formatVersion } from '@backpack/protocol'
import type { Origin, OriginAddress, SourceItem } from '@backpack/transfer'

export interface OriginReader {
  /**
   * Stores the origin's object of this name, unless the bucket has a write of it. Returns false if the origin lacks it, or the bucket does
   * not accept it. Throws ORIGIN_AWAY, and like an upload.
   */
  fetch(bucket: NamedBucket, name: string): Promise<boolean>
  /** Stores nothing. The call and the item's bytes throw ORIGIN_AWAY. */
  find(bucket: NamedBucket, name: string): Promise<SourceItem | undefined>
  /** Throws ORIGIN_AWAY. */
  has(bucket: NamedBucket, name: string): Promise<boolean>
  /** A connection that the caller closes. `planned` has the key of an origin that is not set yet. */
  connect(bucket: NamedBucket, planned?: Pick<OriginAddress, 'key'>): Promise<Origin>
}

/** Whether objects may be only in the origin. */
export function isMoving({ origin }: Pick<NamedBucket, 'origin'>): boolean {
  return origin !== undefined && origin.copiedAtMs === undefined
}

/** All fetched copies of a bucket have this version, so it does not matter who fetches a name, or how often. */
export function fetchedVersionOf({ versionMs }: BucketOrigin): string {
  return formatVersion(BigInt(versionMs) << 16n)
}

/** Whether objects that the bucket had at this time may never have been stored in it. */
export function isDuringMove({ origin, movedUntilMs = 0 }: NamedBucket, timeMs: number): boolean {
  return timeMs < (origin === undefined ? movedUntilMs : (origin.copiedAtMs ?? Infinity))
}

/** Whether the owner has asked for any object of the origin to be public. */
export function setsAcls({ options }: BucketOrigin): boolean {
  return options?.acls === true || options?.public === true
}

/** In a bucket with object ACLs. `item` is the complete item, and may be undefined for a plain file. */
export function arrivesPublic({ options }: BucketOrigin, item: SourceItem | undefined): boolean {
  return options?.public === true || (options?.acls === true && item?.attributes?.isPublic === true)
}
