// Reads a volume from beginning to end in large chunks and reports what it contains: needles, damage, a torn tail. The volume is
// authoritative. So recovery, the checker and rebuild all read it with this one function.
import { crc32 } from '@backpack/protocol'
import {
  chunkBytes,
  chunkChecksum,
  chunkCount,
  detailsChecksum,
  metadataIn,
  headerVersion,
  indexedKind,
  type NeedleHeader,
  needleAlignBytes,
  needleHeaderBytes,
  needlePrefixBytesMax,
  wholeChecksumBytesMax,
} from './needle-format.js'
import { isAnyMagic, isErasedMagic, readAnyHeader } from './erased-needle.js'
import { type IndexRecord, isErased } from './index-format.js'
import { hasOldBytes } from './old-bytes.js'
import { ScanWindow } from './scan-window.js'
import type { VolumeFile } from './volume-file.js'

export type ScannedRegion =
  | {
      readonly kind: 'needle'
      readonly record: IndexRecord
      /** Where its data begins in the volume. */
      readonly dataOffsetBytes: number
      readonly contentType: string
      readonly metadata: Buffer
      /** The verified data, if it has at most 1 MiB. It shares memory with its neighbours. */
      readonly data: Buffer | undefined
    }
  /** Bytes between two valid needles that are not a needle. `needles` are those in it that still have a valid header. */
  | {
      readonly kind: 'damage'
      readonly offsetBytes: number
      readonly lengthBytes: number
      readonly needles: readonly IndexRecord[]
    }
  /** There are bytes from this offset on, but no valid needle. */
  | { readonly kind: 'torn'; readonly offsetBytes: number; readonly needles: readonly IndexRecord[] }

/**
 * Yields the regions in order of offset, from `fromBytes` up to `limitBytes`. The data of every needle is verified. `held` are the
 * bytes from `fromBytes` on, as far as the caller has read them.
 */
export async function* scanVolume(
  volume: VolumeFile,
  { fromBytes, limitBytes, held }: { fromBytes: number; limitBytes: number; held?: Buffer | undefined },
): AsyncGenerator<ScannedRegion, void, undefined> {
  const window = new ScanWindow(volume, limitBytes, held && { start: fromBytes, bytes: held })
  let position = fromBytes
  let damagedFrom: number | undefined
  const needles: IndexRecord[] = []
  try {
    while (position < limitBytes) {
      const region = await findNeedleAt(volume, window, position)
      if (region !== undefined && region.kind !== 'needle' && hadContent(region.record))
        needles.push(region.record)
      if (region?.kind === 'cut-off') {
        damagedFrom ??= position
        break
      }
      if (region === undefined || region.kind === 'damaged-data') {
        damagedFrom ??= position
        const end = region === undefined ? undefined : position + region.record.lengthBytes
        const skip = end !== undefined && end < limitBytes && (await beginsNeedle(volume, window, end))
        position = skip ? end : await nextMagic(window, position + needleAlignBytes)
        continue
      }
      if (damagedFrom !== undefined) {
        yield {
          kind: 'damage',
          offsetBytes: damagedFrom,
          lengthBytes: position - damagedFrom,
          needles: needles.splice(0),
        }
        damagedFrom = undefined
      }
      position += region.record.lengthBytes
      yield region
    }
  } finally {
    await window.settle()
  }
  if (damagedFrom !== undefined) yield { kind: 'torn', offsetBytes: damagedFrom, needles }
}

/** The placeholder of an upload that is still arriving has version 0. */
function hadContent(record: IndexRecord): boolean {
  return record.version !== 0n && !isErased(record)
}

async function readHeaderAt(volume: VolumeFile, window: ScanWindow, position: number) {
  let bytes = await window.at(position, needleHeaderBytes + 2048)
  let header = readAnyHeader(bytes, 0, { seed: volume.seed, offsetBytes: position })
  if (header === 'truncated' && bytes.length < window.limitBytes - position) {
    bytes = await window.at(position, needlePrefixBytesMax)
    header = readAnyHeader(bytes, 0, { seed: volume.seed, offsetBytes: position })
  }
  return typeof header === 'string' ? undefined : { header, bytes }
}

/** If a needle has damaged data but a valid header, its length can be trusted. So this can check whether a needle follows it. */
async function beginsNeedle(volume: VolumeFile, window: ScanWindow, position: number): Promise<boolean> {
  return (await readHeaderAt(volume, window, position)) !== undefined
}

/** The store may erase a needle while it is being read, or after the window was. Then it is read once more. */
async function findNeedleAt(volume: VolumeFile, window: ScanWindow, position: number) {
  const found = await readNeedleAt(volume, window, position)
  if (found?.kind === 'needle' || !isErasedMagic(await window.now(position, needleAlignBytes))) return found
  await window.forget()
  return readNeedleAt(volume, window, position)
}

async function readNeedleAt(volume: VolumeFile, window: ScanWindow, position: number) {
  const found = await readHeaderAt(volume, window, position)
  if (found === undefined) return undefined
  const { header, bytes } = found
  const { lengthBytes } = header
  const nameEnd = header.nameAt + header.nameLength
  const name = Buffer.from(bytes.subarray(header.nameAt, nameEnd))
  const contentType = bytes.toString('latin1', nameEnd, nameEnd + header.contentTypeLength)
  const metadata = Buffer.from(metadataIn(bytes, 0, header))
  const kind = indexedKind(bytes, 0, header)
  const record = {
    offsetBytes: position,
    lengthBytes,
    version: headerVersion(header),
    tombstone: header.tombstone,
    damage: false,
    kind,
    dataLength: header.dataLength,
    dataChecksum: header.dataChecksum,
    contentTypeLength: header.contentTypeLength,
    expirySeconds: header.expirySeconds,
    detailsChecksum: detailsChecksum(metadata, header.expirySeconds, kind),
    name,
  }
  // Its header is valid. So all that follows belongs to this needle, whatever it looks like, and need not be read.
  if (position + lengthBytes > window.limitBytes) return { kind: 'cut-off' as const, record }
  const prefix =
    chunkCount(header.dataLength) > 0 ? Buffer.from(bytes.subarray(0, header.prefixBytes)) : undefined
  const read = async (at: number, length: number) => (await window.at(at, length)).subarray(0, length)
  const place = { seed: volume.seed, offsetBytes: position }
  if (isErasedMagic(bytes) && (await hasOldBytes(record, place, read))) record.dataLength = lengthBytes
  const data = await verifiedData(window, position + header.prefixBytes, header, prefix)
  if (data === 'damaged') return { kind: 'damaged-data' as const, record }
  return {
    kind: 'needle' as const,
    record,
    dataOffsetBytes: position + header.prefixBytes,
    contentType,
    metadata,
    data,
  }
}

async function verifiedData(
  window: ScanWindow,
  dataPosition: number,
  header: NeedleHeader,
  prefix: Buffer | undefined,
): Promise<Buffer | undefined | 'damaged'> {
  if (header.dataLength <= wholeChecksumBytesMax) {
    const data = (await window.at(dataPosition, header.dataLength)).subarray(0, header.dataLength)
    return data.length === header.dataLength && crc32(data) === header.dataChecksum ? data : 'damaged'
  }
  const chunks = chunkCount(header.dataLength)
  for (let chunk = 0; chunk < chunks; chunk++) {
    const length = Math.min(chunkBytes, header.dataLength - chunk * chunkBytes)
    const bytes = (await window.at(dataPosition + chunk * chunkBytes, length)).subarray(0, length)
    if (bytes.length < length) return 'damaged'
    if (prefix === undefined || crc32(bytes) !== chunkChecksum(prefix, 0, header, chunk)) return 'damaged'
  }
  return undefined
}

/** Returns the next aligned position from `from` on at which a needle may begin, or the limit. */
async function nextMagic(window: ScanWindow, from: number): Promise<number> {
  for (let position = from; position < window.limitBytes;) {
    const bytes = await window.at(position, needleHeaderBytes)
    const usable = bytes.length - 3
    if (usable <= 0) break
    for (let at = 0; at < usable; at += needleAlignBytes) {
      if (isAnyMagic(bytes, at)) return position + at
    }
    position += Math.ceil(usable / needleAlignBytes) * needleAlignBytes
  }
  return window.limitBytes
}
