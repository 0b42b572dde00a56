// Checks whether an erased needle still contains bytes of the original needle.
import { isZeros } from '../disk/whole-io.js'
import { encodeErasedPrefix, type ErasedFields } from './erased-needle.js'
import type { NeedlePlace } from './needle-format.js'

const readBytes = 256 * 1024

/** `read` returns the bytes from a position of the volume on. */
export async function hasOldBytes(
  fields: ErasedFields,
  place: NeedlePlace,
  read: (position: number, lengthBytes: number) => Promise<Buffer>,
): Promise<boolean> {
  const { offsetBytes } = place
  const prefix = encodeErasedPrefix(fields, place)
  if (!prefix.equals(await read(offsetBytes, prefix.length))) return true
  return !(await isOnlyZeros(
    { offsetBytes: offsetBytes + prefix.length, endBytes: offsetBytes + fields.lengthBytes },
    read,
  ))
}

export async function isOnlyZeros(
  { offsetBytes, endBytes }: { offsetBytes: number; endBytes: number },
  read: (position: number, lengthBytes: number) => Promise<Buffer>,
): Promise<boolean> {
  for (let at = offsetBytes; at < endBytes; at += readBytes) {
    if (!isZeros(await read(at, Math.min(readBytes, endBytes - at)))) return false
  }
  return true
}
