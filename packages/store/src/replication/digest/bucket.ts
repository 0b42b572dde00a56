// Finds the bucket of a needle in the digest: the hour of its version, and one of 16 slots for its name. Every store gets the
// same result, whatever hash its key map uses. The functions are pure.
import { crc32 } from 'node:zlib'

export const slotsPerHour = 16
const bucketPattern = /^(\d{1,8})-(\d{1,2})$/

/** A bucket as one number that sorts by hour, then slot. */
export type BucketNumber = number

/** Returns the hash of a name. Its lowest bits choose the slot, and the bits above them choose the part of a bucket. */
export function hashOfName(name: Uint8Array): number {
  return crc32(name)
}

export function slotOf(nameHash: number): number {
  return nameHash & (slotsPerHour - 1)
}

/** A bucket with many names is listed in `parts` parts. Returns the part for a name. */
export function partOf(nameHash: number, parts: number): number {
  return (nameHash >>> 4) % parts
}

export function toBucket(hour: number, slot: number): BucketNumber {
  return hour * slotsPerHour + slot
}

/** `<hour>-<slot>`, both decimal. */
export function formatBucket(bucket: BucketNumber): string {
  return `${Math.floor(bucket / slotsPerHour)}-${bucket % slotsPerHour}`
}

/** The reverse of formatBucket; undefined when the text is no bucket. */
export function parseBucket(text: string): BucketNumber | undefined {
  const [, hour, slot] = bucketPattern.exec(text) ?? []
  if (hour === undefined || Number(slot) >= slotsPerHour) return undefined
  return toBucket(Number(hour), Number(slot))
}
