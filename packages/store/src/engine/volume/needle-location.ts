/** Where a needle begins. */
export interface Place {
  readonly volumeId: number
  readonly offsetBytes: number
}

/** Where a needle is. Offset and length are in bytes. The length may be rounded up. */
export interface NeedleLocation extends Place {
  readonly lengthBytes: number
  readonly tombstone: boolean
}

export function isSamePlace(entry: Place, other: Place | undefined): boolean {
  return entry.volumeId === other?.volumeId && entry.offsetBytes === other.offsetBytes
}
