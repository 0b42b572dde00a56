// Opens a needle that the key map does not point to, if it is an intact blob that this release can serve.
import { type FoundNeedle, chunksVerify } from './blob-finder.js'
import { hasExpired } from '../volume/blob-metadata.js'
import { headerVersion, isServable } from '../volume/needle-format.js'
import type { Place } from '../volume/needle-location.js'
import { type ChunkOrder, type NeedleRead, type ReadFault, readNeedle } from '../volume/needle-reader.js'
import type { VolumeSet } from '../volume/volume-set.js'
import type { IndexRecord } from '../volume/index-format.js'

/** The needle's fields in the index log. */
export type ReplacedRecord = Place & Pick<IndexRecord, 'lengthBytes' | 'tombstone' | 'version' | 'name'>

export interface OpenNeedle {
  readonly found: FoundNeedle
  /** The volume stays open until this is called. */
  release(): void
}

/**
 * 'moved': its volume is gone, but compaction may have moved the needle. 'unsound': it is damaged or erased, or has expired. With
 * `withData`, all its data is verified.
 */
export async function openReplaced(
  volumes: VolumeSet,
  { volumeId, offsetBytes, lengthBytes, tombstone, version, name }: ReplacedRecord,
  { withData, read }: { withData: boolean } & Pick<ChunkOrder, 'read'>,
): Promise<OpenNeedle | 'moved' | 'unsound'> {
  const volume = volumes.get(volumeId)
  if (volume === undefined || !volume.file.acquire()) return 'moved'
  const release = () => volume.file.release()
  const entry = { volumeId, offsetBytes, lengthBytes, tombstone }
  try {
    const needle = await readNeedle(volume.file, entry, { name, withData, read })
    if (isBlob(needle, version)) {
      const found = { entry, volume, needle }
      if (!withData || needle.dataVerified || (await chunksVerify(found))) return { found, release }
    }
  } catch {
    // The needle cannot be read from disk. Another one may be usable.
  }
  release()
  return 'unsound'
}

/** The index log does not show whether a needle has been erased since. */
function isBlob(needle: NeedleRead | ReadFault, version: bigint): needle is NeedleRead {
  if (typeof needle === 'string') return false
  const { header, bytes } = needle
  const { tombstone, expirySeconds } = header
  return (
    headerVersion(header) === version &&
    !tombstone &&
    !hasExpired(expirySeconds) &&
    isServable(bytes, 0, header)
  )
}
