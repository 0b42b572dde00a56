// The needles that the fast lane can answer with.
import { isServable, type NeedleHeader } from '../volume/needle-format.js'

/** The fast lane has room for this much. */
export const hotMetadataBytesMax = 512

/** Whether it is a blob, and stays one, and the fast lane has room for what was said of it. */
export function isPlain(bytes: Buffer, at: number, header: NeedleHeader): boolean {
  const { tombstone, endSeconds, detailsLength } = header
  return (
    !tombstone && endSeconds === 0 && detailsLength <= hotMetadataBytesMax && isServable(bytes, at, header)
  )
}
