// A page of names as stores send it to coordinators: two lines of JSON, with the entries as the name index keeps them.
// `GET /-/names?format=packed` returns it. A page with pending attributes has no sum, so the siblings send their pages too.

/** The first line. */
export interface PackedHead {
  /** The version sum of all names in buckets. Absent unless it was requested, is known, and did not change while the page was read. */
  readonly sum?: number | undefined
  /** For at least this long, no name in the range of the page was deleted or has expired. Absent if no page follows. */
  readonly unchangedMs?: number | undefined
}

/** The second line. Equal replicas send equal text. Names are without the prefix of the query. */
export interface PackedPage {
  readonly names: readonly string[]
  /** One for each name. Empty for a folder. */
  readonly entries: readonly string[]
  /** The deleted and expired names in the range of the page, outside of its folders. Absent unless requested, and if they are too many. */
  readonly hidden?: readonly (readonly [name: string, version: string])[] | undefined
}

/** Where the fields of an entry begin. All but the attributes are hex digits. */
export const entryOffsets = { checksum: 16, details: 24, size: 32, expiry: 40, attributes: 48 } as const

/** The attributes of an entry whose needle could not be read. */
export const unknownAttributes = '?'

/** The attributes of an entry whose needle has not been read yet. */
export const pendingAttributes = '!'

export function isPendingEntry(entry: string): boolean {
  return entry.length === entryOffsets.attributes + 1 && entry.endsWith(pendingAttributes)
}

export function versionInEntry(entry: string): string {
  return entry.slice(0, entryOffsets.checksum)
}

/** Reads the eight hex digits at this offset. */
export function numberInEntry(entry: string, offset: number): number {
  let value = 0
  for (let at = offset; at < offset + 8; at++) {
    const code = entry.charCodeAt(at)
    value = value * 16 + (code & 15) + 9 * (code >> 6)
  }
  return value
}
