// Writes the needles of one batch one after another, with as few system calls as possible, and lists them in the index log.
import type { DiskFile } from '../disk/disk-files.js'
import { readFully, writeFully } from '../disk/whole-io.js'
import { StoreError } from '../../errors.js'
import {
  encodeNeedlePrefix,
  needleAlignBytes,
  type NeedleFields,
  type NeedlePlace,
  paddingLength,
  prefixLength,
  writeNeedlePrefix,
  detailsChecksum,
  indexedKindOf,
} from '../volume/needle-format.js'
import type { NeedleLocation } from '../volume/needle-location.js'
import type { Volume } from '../volume/volume.js'
import type { VolumeFile } from '../volume/volume-file.js'
import type { Publication } from '../key-map/key-map.js'

const copyBytes = 1024 * 1024
const smallBytesMax = 8 * 1024
const coalescedBytesMax = 1024 * 1024

/** The data is already at its final location: after the last needle of this volume and the space for its own header. */
export class DataInPlace {
  readonly volume: Volume

  constructor(volume: Volume) {
    this.volume = volume
  }
}

/** The data in memory, a file that contains exactly this data, or the place in a volume that has it. */
export type NeedleData = readonly Buffer[] | DiskFile | DataInPlace

/** A blob that is ready to be written. All its data has arrived, and its checksums are known. */
export interface NeedleDraft extends NeedleFields {
  readonly data: NeedleData
}

export interface Draft extends NeedleDraft {
  /** The location that the key map had for this name. The name must stay locked until its writer has reported the outcome. */
  readonly replaces: NeedleLocation | undefined
  /** The needle at that location. Compaction omits it. */
  readonly replaced?: Publication['replaced']
  /** The needle must go to a volume with a higher id. */
  readonly aboveVolumeId?: number | undefined
  /** Its data is in a file, and fails its checksums. */
  readonly isDamaged?: boolean | undefined
}

export class NeedleWriter {
  /** All batches use this buffer, because only one batch is written at a time. */
  #buffers: CoalescedBuffers | undefined

  /** Throws the errors of the disk. After an error, any part may have been written. Nothing is synced. */
  async write(volume: VolumeFile, drafts: readonly NeedleDraft[], startBytes: number): Promise<void> {
    volume.changedAtMs = Date.now()
    const buffers = (this.#buffers ??= new CoalescedBuffers())
    // An error may have left data from the last batch.
    buffers.take()
    let offsetBytes = startBytes
    for (const draft of drafts) {
      const { data, dataLength } = draft
      const place = { seed: volume.seed, offsetBytes }
      const prefixBytes = prefixLength(draft)
      const padding = paddings[paddingLength(prefixBytes + dataLength)] as Buffer
      if (data instanceof DataInPlace) {
        await writeFully(volume.file, [padding], startBytes + prefixBytes + dataLength)
        return writeFully(volume.file, [encodeNeedlePrefix(draft, place)], startBytes)
      }
      if (!isInMemory(data)) {
        const prefix = encodeNeedlePrefix(draft, place)
        return writeFile(volume, { prefix, file: data, padding, draft, startBytes })
      }
      buffers.addPrefix(draft, prefixBytes, place)
      for (const buffer of data) buffers.add(buffer)
      if (padding.length > 0) buffers.add(padding)
      offsetBytes += prefixBytes + dataLength + padding.length
    }
    await writeFully(volume.file, buffers.take(), startBytes)
  }
}

/** Coalesces small buffers into one, because one large buffer is written faster than many small ones. */
class CoalescedBuffers {
  readonly #memory = Buffer.allocUnsafeSlow(coalescedBytesMax)
  #buffers: Buffer[] = []
  #start = 0
  #end = 0

  addPrefix(fields: NeedleFields, prefixBytes: number, place: NeedlePlace): void {
    if (this.#end + prefixBytes > this.#memory.length) this.add(encodeNeedlePrefix(fields, place))
    else {
      const { seed, offsetBytes } = place
      this.#end = writeNeedlePrefix(this.#memory, fields, { seed, offsetBytes, at: this.#end })
    }
  }

  add(buffer: Buffer): void {
    if (buffer.length <= smallBytesMax && this.#end + buffer.length <= this.#memory.length) {
      this.#memory.set(buffer, this.#end)
      this.#end += buffer.length
      return
    }
    this.#endBuffer()
    this.#buffers.push(buffer)
  }

  #endBuffer(): void {
    if (this.#end > this.#start) this.#buffers.push(this.#memory.subarray(this.#start, this.#end))
    this.#start = this.#end
  }

  /** Returns everything that was added since the last call. It must be written before the next buffer is added. */
  take(): Buffer[] {
    this.#endBuffer()
    const buffers = this.#buffers
    this.#buffers = []
    this.#start = this.#end = 0
    return buffers
  }
}

/** Indexed by length. */
const paddings = Array.from({ length: needleAlignBytes }, (_, length) => Buffer.alloc(length))

function isInMemory(data: NeedleDraft['data']): data is readonly Buffer[] {
  return Array.isArray(data)
}

/** A blob whose data is in a file is always a batch of its own. */
async function writeFile(
  volume: VolumeFile,
  needle: { prefix: Buffer; file: DiskFile; padding: Buffer; draft: NeedleDraft; startBytes: number },
): Promise<void> {
  const { prefix, file, padding, startBytes } = needle
  const { dataLength } = needle.draft
  const dataBytes = startBytes + prefix.length
  await writeFully(volume.file, [prefix], startBytes)
  const buffer = Buffer.allocUnsafe(Math.min(copyBytes, dataLength))
  for (let done = 0; done < dataLength; done += buffer.length) {
    const chunk = buffer.subarray(0, Math.min(buffer.length, dataLength - done))
    await readReceived(file, chunk, done)
    await writeFully(volume.file, [chunk], dataBytes + done)
  }
  await writeFully(volume.file, [padding], dataBytes + dataLength)
}

/** Throws READ_FAILED if the received data cannot be read, because that is not a fault of the volume. */
async function readReceived(file: DiskFile, chunk: Buffer, position: number): Promise<void> {
  const read = await readFully(file, chunk, position).catch((cause: unknown) => {
    throw new StoreError('READ_FAILED', 'A received body could not be read back', { cause })
  })
  if (read < chunk.length) throw new StoreError('READ_FAILED', 'A received body became shorter')
}

/**
 * Lists the needles of a batch in the index log of their volume. Returns what the key map must know of the needles. The first
 * one begins at `startBytes`.
 */
export function noteInIndex(
  volume: Volume,
  batch: readonly { readonly draft: Draft; readonly lengthBytes: number }[],
  startBytes: number,
): Publication[] {
  let offsetBytes = startBytes
  return batch.map(({ draft, lengthBytes }) => {
    const { version, tombstone, dataLength, dataChecksum, metadata, expirySeconds, replaces } = draft
    const name = draft.name as Buffer
    const contentTypeLength = draft.contentType.length
    volume.index.append({
      offsetBytes,
      lengthBytes,
      tombstone,
      version,
      damage: false,
      kind: indexedKindOf(draft),
      dataLength,
      dataChecksum,
      contentTypeLength,
      expirySeconds,
      detailsChecksum: detailsChecksum(metadata, expirySeconds, draft.kind),
      name,
    })
    if (tombstone && volume.tombstones !== undefined) volume.tombstones++
    const entry = { volumeId: volume.id, offsetBytes, lengthBytes, tombstone }
    offsetBytes += lengthBytes
    return { name, entry, version, replaces, dataLength, expirySeconds, replaced: draft.replaced }
  })
}
