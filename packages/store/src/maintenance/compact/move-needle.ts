// Copies one needle to another volume, as it is. The name stays locked meanwhile, so that an overwrite or a delete cannot be lost.
import { type FoundNeedle, chunksVerify } from '../../engine/blob/blob-finder.js'
import type { VolumeWriter } from '../../engine/blob/volume-writer.js'
import { readFully } from '../../engine/disk/whole-io.js'
import { StoreError } from '../../errors.js'
import type { StoreClock } from '../../engine/store-clock.js'
import {
  chunkBytes,
  chunkChecksum,
  chunkCount,
  metadataIn,
  headerVersion,
  needleKinds,
} from '../../engine/volume/needle-format.js'
import { isSamePlace, type Place } from '../../engine/volume/needle-location.js'
import { isReadWhole } from '../../engine/volume/needle-reader.js'
import { findToMove, type HeldNeedle, type MoveSource } from './find-to-move.js'
import type { DiskFile } from '../../engine/disk/disk-files.js'

const nothing = Buffer.alloc(0)

export interface NeedleMover extends MoveSource {
  readonly writer: VolumeWriter
  readonly clock: StoreClock
  /** Runs `work` while nobody else writes under the name. */
  holding<T>(name: string, work: () => Promise<T>): Promise<T>
}

export type MoveEnd = 'moved' | 'replaced' | 'moved-damaged' | 'stuck'

/**
 * 'replaced': meanwhile the name has a newer needle. 'moved-damaged': its data does not verify, and neither does that of its copy.
 * 'stuck': its header is damaged, or it cannot be read, so it stays where it is. Throws the errors of the disk and the key map.
 */
export function moveNeedle(mover: NeedleMover, name: Buffer, place: Place): Promise<MoveEnd> {
  return mover.holding(name.toString('utf8'), async () => {
    let held: HeldNeedle
    try {
      held = await findToMove(mover, name, place)
    } catch (error) {
      const isUnreadable = error instanceof StoreError && ['BLOB_DAMAGED', 'READ_FAILED'].includes(error.code)
      if (isUnreadable) return 'stuck'
      throw error
    }
    try {
      return await moveFound(mover, held, { name, place })
    } finally {
      held.release()
    }
  })
}

async function moveFound(
  { finder, keyMap, volumes, writer, clock }: NeedleMover,
  { found, isRecent }: HeldNeedle,
  { name, place }: { name: Buffer; place: Place },
): Promise<MoveEnd> {
  if (found === undefined || !isSamePlace(found.entry, place)) return 'replaced'
  // The key map may keep the name longer than the bytes of the needle are held. A scan that has passed other volumes must still find
  // the needle, and of two equal ones the later location wins.
  const target = { name, replaces: found.entry, aboveVolumeId: place.volumeId }
  const { file } = found.volume
  if (!file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
  try {
    const { expirySeconds } = found.needle.header
    if (clock.hasCertainlyExpired(expirySeconds)) {
      await writer.append({ ...tombstoneOf(name, headerVersion(found.needle.header)), ...target })
      return 'moved'
    }
    const state = await stateOfData(found)
    if (state !== 'sound') finder.noteDamage(found.entry)
    if (state === 'unreadable') return 'stuck'
    // Damaged data keeps the checksums that it fails. So it is never served, hides what it replaced, and can be repaired.
    const moved = await writer.append({ ...draftOf(found), ...target, isDamaged: state === 'damaged' })
    if (state === 'damaged') {
      volumes.damaged.note(moved)
      await finder.damageSaved()
      return 'moved-damaged'
    }
    // It was written just now, so it is still in the page cache.
    if (isRecent) keyMap.markRecent?.(name, 0, name.length, moved)
    return 'moved'
  } finally {
    file.release()
  }
}

/** Throws STORE_CLOSED. */
async function stateOfData(found: FoundNeedle): Promise<'sound' | 'damaged' | 'unreadable'> {
  const { entry, volume, needle } = found
  try {
    if (needle.dataVerified) return 'sound'
    // A small needle has just failed verification. If it verifies now, the next read may return anything.
    if (await chunksVerify(found)) return isReadWhole(entry.lengthBytes) ? 'unreadable' : 'sound'
    const part = Buffer.allocUnsafe(chunkBytes)
    for (let at = 0; at < entry.lengthBytes; at += chunkBytes) {
      const wanted = part.subarray(0, Math.min(chunkBytes, entry.lengthBytes - at))
      if ((await readFully(volume.file.file, wanted, entry.offsetBytes + at)) < wanted.length)
        return 'unreadable'
    }
    return 'damaged'
  } catch (error) {
    if (error instanceof StoreError) throw error
    return 'unreadable'
  }
}

/** For an expired blob. Replicas treat the expired blob and its tombstone alike. */
export function tombstoneOf(name: Buffer, version: bigint) {
  return {
    name,
    contentType: nothing,
    metadata: nothing,
    expirySeconds: 0,
    version,
    tombstone: true,
    kind: needleKinds.blob,
    dataLength: 0,
    dataChecksum: 0,
    chunkChecksums: [],
    data: [],
  }
}

export function draftOf({ entry, volume, needle }: FoundNeedle) {
  const { header, bytes, dataVerified } = needle
  const { nameAt, nameLength, contentTypeLength, prefixBytes, dataLength } = header
  const typeAt = nameAt + nameLength
  const chunks = Array.from({ length: chunkCount(dataLength) }, (_, chunk) => chunk)
  return {
    name: bytes.subarray(nameAt, typeAt),
    contentType: bytes.subarray(typeAt, typeAt + contentTypeLength),
    metadata: metadataIn(bytes, 0, header),
    expirySeconds: header.expirySeconds,
    version: headerVersion(header),
    tombstone: header.tombstone,
    kind: header.kind,
    dataLength,
    dataChecksum: header.dataChecksum,
    chunkChecksums: chunks.map((chunk) => chunkChecksum(bytes, 0, header, chunk)),
    data: dataVerified
      ? [bytes.subarray(prefixBytes, prefixBytes + dataLength)]
      : dataAsFile(volume.file.file, entry.offsetBytes + prefixBytes, dataLength),
  }
}

/**
 * The data of a large needle, as a file of its own. So it can be written to another volume like an upload that waits in a file. `atBytes`
 * is where the data begins in its volume.
 */
export function dataAsFile(volume: DiskFile, atBytes: number, lengthBytes: number): DiskFile {
  const inside = (buffer: Buffer, position: number) =>
    buffer.subarray(0, Math.max(0, Math.min(buffer.length, lengthBytes - position)))
  const readOnly = () => Promise.reject(new Error('A needle that is moved is not written to'))
  return {
    read: (buffer, position) => volume.read(inside(buffer, position), atBytes + position),
    readSync: (buffer, position) => volume.readSync(inside(buffer, position), atBytes + position),
    size: () => Promise.resolve(lengthBytes),
    write: readOnly,
    truncate: readOnly,
    dataSync: () => Promise.resolve(),
    close: () => Promise.resolve(),
  }
}
