// Checks the lines of a store's digest and of its listings (docs/design/formats/digest.md has the sums).
import { versionPattern } from '@backpack/protocol'
import * as z from 'zod'

export const slotsPerHour = 16
/** A name belongs to the group with the number of its CRC-32 modulo this. A filter has as many bits. */
export const nameGroupCount = 32_768
const bucketPattern = /^\d{1,8}-(?:\d|1[0-5])$/
/** A name has at most 1,024 bytes, and six times as many in JSON. */
export const lineBytesMax = 8 * 1024

const hourMs = 3_600_000
/** Every version is before this time, in ms since 1970. */
export const versionMsEnd = 2 ** 48

/** A bucket as one number that sorts by hour, then slot. */
export type BucketNumber = number

const sumSchema = z.object({
  count: z.int().min(0),
  sum: z.string().regex(/^[0-9a-f]{16}$/),
})

export const bucketLineSchema = z
  .object({ bucket: z.string().regex(bucketPattern), live: sumSchema, tombstones: sumSchema })
  .transform(({ bucket, live, tombstones }) => ({ bucket: parseBucket(bucket), live, tombstones }))

/** The totals over all buckets of a node. */
export const totalLineSchema = z.object({ buckets: z.int().min(0), live: sumSchema, tombstones: sumSchema })
export type DigestTotal = z.output<typeof totalLineSchema>

/** Counts and sums of one bucket at one node. */
export type BucketDigest = z.output<typeof bucketLineSchema>

export const entryLineSchema = z.object({
  name: z.string().min(1),
  version: z.string().regex(versionPattern),
  checksum: z.string().regex(/^[0-9a-f]{8}$/),
  tombstone: z.boolean(),
  /** The checksum of its headers and its expiry. Missing if there are none, or if the store has lost them. */
  details: z
    .string()
    .regex(/^[0-9a-f]{8}$/)
    .optional(),
})

const plainEntry =
  /^\{"name":"([^"\\\p{Cc}]+)","version":"([0-9a-f]{16})","checksum":"([0-9a-f]{8})","tombstone":(true|false)(?:,"details":"([0-9a-f]{8})")?\}$/u

/**
 * Parses a needle's line in the form that stores nearly always write. That takes a fraction of the time of JSON and a schema. Undefined
 * for other lines, which may also be valid.
 */
export function readPlainEntry(line: string): ListedNeedle | undefined {
  const [, name, version, checksum, tombstone, details] = plainEntry.exec(line) ?? []
  if (name === undefined || version === undefined || checksum === undefined) return undefined
  return { name, version, checksum, tombstone: tombstone === 'true', details }
}

/** Undefined if the line of a listing is no cursor. */
export function cursorIn(line: string): string | undefined {
  return /^\{"after":"([\w.-]{1,100})"\}$/.exec(line)?.[1]
}

/** A needle at one node. */
export type ListedNeedle = z.output<typeof entryLineSchema>

/** `<hour since 1970>-<slot>` */
export function formatBucket(bucket: BucketNumber): string {
  return `${Math.floor(bucket / slotsPerHour)}-${bucket % slotsPerHour}`
}

/** The first bucket with only versions after this time. */
export function bucketAfter(timeMs: number): BucketNumber {
  return (Math.floor(timeMs / hourMs) + 1) * slotsPerHour
}

function parseBucket(text: string): BucketNumber {
  const [hour, slot] = text.split('-')
  return Number(hour) * slotsPerHour + Number(slot)
}
