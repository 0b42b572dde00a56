// Reads one needle where the index log says it is, or the superblock, and compares every checksum there.
import { chunksVerify } from '../../engine/blob/blob-finder.js'
import { StoreError } from '../../errors.js'
import { hasEnded } from '../../engine/volume/blob-metadata.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import { isReadWhole, readNeedle } from '../../engine/volume/needle-reader.js'
import type { Volume } from '../../engine/volume/volume.js'

export interface ListedNeedle {
  readonly name: Buffer
  readonly entry: NeedleLocation
  /** The data of an expired blob is never served. */
  readonly withData: boolean
}

export function needleUnder(cursor: IndexCursor): ListedNeedle {
  const { volumeId, offsetBytes, lengthBytes, tombstone, bytes, nameStart, nameEnd, endSeconds } = cursor
  return {
    name: Buffer.from(bytes.subarray(nameStart, nameEnd)),
    entry: { volumeId, offsetBytes, lengthBytes, tombstone },
    withData: !hasEnded(endSeconds),
  }
}

export async function hasSuperblock(volume: Volume): Promise<boolean> {
  return orFalse(readOpen(volume, () => volume.file.hasSuperblock()))
}

/**
 * Returns false if the needle does not verify, or cannot be read. Calls `onRead` after each read. Throws STORE_CLOSED if the volume is
 * closed or was removed, and the errors of `onRead`, which must be StoreErrors.
 */
export async function needleVerifies(
  volume: Volume,
  { name, entry, withData }: ListedNeedle,
  onRead: (bytes: number) => Promise<void>,
): Promise<boolean> {
  const needle = await orFalse(readOpen(volume, () => readNeedle(volume.file, entry, { name, withData })))
  // The data of a large blob is read later.
  await onRead(isReadWhole(entry.lengthBytes) ? entry.lengthBytes : 0)
  if (typeof needle !== 'object') return false
  return needle.dataVerified || !withData || orFalse(chunksVerify({ entry, volume, needle }, onRead))
}

async function readOpen<T>({ file }: Volume, read: () => Promise<T>): Promise<T> {
  if (!file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
  try {
    return await read()
  } finally {
    file.release()
  }
}

/** An error of the disk is damage of the needle. */
async function orFalse<T>(reading: Promise<T>): Promise<T | false> {
  try {
    return await reading
  } catch (error) {
    if (error instanceof StoreError) throw error
    return false
  }
}
