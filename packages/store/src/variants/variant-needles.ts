// Operations on the needle of a single variant: describing, copying and overwriting it.
import type { NeedleDraft } from '../engine/blob/write-needles.js'
import { dataAsFile } from '../maintenance/compact/move-needle.js'
import { readFully, writeFully } from '../engine/disk/whole-io.js'
import { StoreError } from '../errors.js'
import { encodeErasedPrefix } from '../engine/volume/erased-needle.js'
import type { IndexRecord } from '../engine/volume/index-format.js'
import {
  chunkBytes,
  chunkChecksum,
  chunkCount,
  metadataIn,
  headerVersion,
  needleKinds,
} from '../engine/volume/needle-format.js'
import { contentTypeOf, nameOf, type NeedleRead, readNeedle } from '../engine/volume/needle-reader.js'
import { hasOldBytes, isOnlyZeros } from '../engine/volume/old-bytes.js'
import type { VolumeFile } from '../engine/volume/volume-file.js'
import { fitsInVariant, metadataOfFormat1, metadataOfFormat2 } from './variant-metadata.js'
import type { VariantData } from './variants.js'

/** Throws STORE_CLOSED if the volume was removed. */
export async function whileOpen<T>(volume: VolumeFile, work: () => Promise<T>): Promise<T> {
  if (!volume.acquire()) throw new StoreError('STORE_CLOSED', 'This variant volume no longer exists')
  try {
    return await work()
  } finally {
    volume.release()
  }
}

export function dataOf(needle: NeedleRead): VariantData {
  const { prefixBytes, dataLength, dataChecksum } = needle.header
  const data = needle.bytes.subarray(prefixBytes, prefixBytes + dataLength)
  return { contentType: contentTypeOf(needle), data, checksum: dataChecksum }
}

export function draftOf(
  body: Pick<NeedleDraft, 'data' | 'dataLength' | 'dataChecksum' | 'chunkChecksums'>,
  { original, key, contentType }: { original: NeedleRead; key: string; contentType: Buffer },
): NeedleDraft & { name: Buffer } {
  return {
    ...body,
    name: Buffer.from(nameOf(original)),
    version: headerVersion(original.header),
    contentType,
    expirySeconds: original.header.expirySeconds,
    metadata: (fitsInVariant(original) ? metadataOfFormat2 : metadataOfFormat1)(key, original),
    tombstone: false,
    kind: needleKinds.derived,
  }
}

export function chunkChecksumsOf({ bytes, header }: NeedleRead): number[] {
  return Array.from({ length: chunkCount(header.dataLength) }, (_, at) => chunkChecksum(bytes, 0, header, at))
}

/** Undefined if the variant is damaged. A large one is not verified, but keeps its checksums. */
export async function draftOfCopy(
  volume: VolumeFile,
  { name, offsetBytes, lengthBytes }: IndexRecord,
): Promise<(NeedleDraft & { name: Buffer }) | undefined> {
  const entry = { volumeId: volume.id, offsetBytes, lengthBytes, tombstone: false }
  const needle = await readNeedle(volume, entry, { name, withData: true })
  if (typeof needle === 'string' || needle.header.kind !== needleKinds.derived) return undefined
  const { bytes, header, dataVerified } = needle
  const { prefixBytes, dataLength } = header
  return {
    ...header,
    name,
    version: headerVersion(header),
    contentType: Buffer.from(contentTypeOf(needle), 'latin1'),
    metadata: metadataIn(bytes, 0, header),
    chunkChecksums: chunkChecksumsOf(needle),
    data: dataVerified
      ? [bytes.subarray(prefixBytes, prefixBytes + dataLength)]
      : dataAsFile(volume.file, offsetBytes + prefixBytes, dataLength),
  }
}

/**
 * Overwrites a variant with an erased needle, and damage with zeros, unless that was done before. Unlike a photo, it needs no write
 * ordering and no sync in between: whatever a power cut leaves is still a variant without an original, or damage, and is overwritten
 * again.
 */
export async function overwriteVariant({ file, seed }: VolumeFile, record: IndexRecord): Promise<void> {
  const { offsetBytes, lengthBytes, damage } = record
  const place = { seed, offsetBytes, endBytes: offsetBytes + lengthBytes }
  const read = async (position: number, length: number) => {
    const buffer = Buffer.allocUnsafe(length)
    return buffer.subarray(0, await readFully(file, buffer, position))
  }
  if (damage ? await isOnlyZeros(place, read) : !(await hasOldBytes(record, place, read))) return
  for (let at = 0; at < lengthBytes; at += chunkBytes) {
    const bytes = Buffer.alloc(Math.min(chunkBytes, lengthBytes - at))
    if (at === 0 && !damage) encodeErasedPrefix(record, place).copy(bytes)
    await writeFully(file, [bytes], offsetBytes + at)
  }
}
