// The needles that the fast path can serve.
import { isServable, type NeedleHeader } from '../volume/needle-format.js'

/** The most metadata that the fast path has room for. */
export const hotMetadataBytesMax = 512

/** Whether the needle is a blob that never expires and whose metadata fits the fast path. */
export function isPlain(bytes: Buffer, at: number, header: NeedleHeader): boolean {
  const { tombstone, endSeconds, detailsLength } = header
  return (
    !tombstone && endSeconds === 0 && detailsLength <= hotMetadataBytesMax && isServable(bytes, at, header)
  )
}
