// Finds the bucket of a needle in the digest: the hour of its version, and one of 16 slots for its name. Every store gets the
// same result, whatever hash its key map uses. The functions are pure.

export const slotsPerHour = 16
const bucketPattern = /^(\d{1,8})-(\d{1,2})$/

/** A bucket as one number that sorts by hour, then slot. */
export type BucketNumber = number

/** A name belongs to the group with the number of its hash modulo this. A filter has as many bits. */
export const nameGroupCount = 32_768

/** Whether the filter has the bit for a bucket, or for the hash of a name. Without a filter, everything passes. */
export function passes(filter: Uint8Array | undefined, value: number): boolean {
  const bit = value & (nameGroupCount - 1)
  return filter === undefined || ((filter[bit >>> 3] as number) & (1 << (bit & 7))) !== 0
}

/** The hash of a name is its CRC-32. Its lowest bits choose the slot, and the bits above them choose the part of a bucket. */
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
