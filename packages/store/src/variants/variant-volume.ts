// One volume of variants, with a table of its own. So when the volume is removed, nothing has to be taken out of a table.
import { ThreadSlices } from '@backpack/system'
import { type NeedleDraft, type NeedleWriter, noteInIndex } from '../engine/blob/write-needles.js'
import type { DiskShare } from '../engine/disk/disk-share.js'
import type { NameHash } from '../engine/key-map/name-hash.js'
import {
  entryAt,
  flagRecent,
  isSlotAt,
  segmentCount,
  slotOf,
  TableSegments,
  toPlace,
  toWhere,
  wordsPerSlot,
} from '../engine/key-map/table-segments.js'
import { IndexCursor, type IndexRecord } from '../engine/volume/index-format.js'
import { detailsChecksum, needleKinds, needleLength } from '../engine/volume/needle-format.js'
import type { NeedleLocation } from '../engine/volume/needle-location.js'
import type { Volume } from '../engine/volume/volume.js'
import { marks } from './originals.js'

/** Variants are charged at least this much on average, so the disk limit also bounds memory. */
export const chargedBytesMin = 4096
/** After a kill, about this much of a volume is read to find the variants that its log does not list. */
const unlistedBytesMax = 8 * 1024 * 1024
const pendingBytesMax = 32 * 1024
/** Of the upper half of a hash, four bits choose the segment. */
const segmentShift = 28
const segmentsUsed = 2 ** (32 - segmentShift)
const tagMask = 0x7_ffff
const recordsAtOnce = 512
const detailsChecksumBytes = 4

/** Finds a variant without the version of its original, which is not in memory. The key is in the metadata. */
export type VariantIdentity = Pick<IndexRecord, 'name' | 'detailsChecksum'>

export interface VariantHash {
  readonly segment: number
  readonly fingerprint: number
  /** More bits, so that a lookup in hundreds of volumes finds no other variant. A slot has them in place of a volume id. */
  readonly tag: number
}

export function hashVariant(hash: NameHash, variant: VariantIdentity): VariantHash {
  const bytes = Buffer.allocUnsafe(detailsChecksumBytes + variant.name.length)
  bytes.writeUInt32LE(variant.detailsChecksum)
  bytes.set(variant.name, detailsChecksumBytes)
  hash.hash(bytes, 0, bytes.length)
  return resultOf(hash)
}

/** Like hashVariant(), without a copy: a record has its details checksum just before its name. */
function hashRecord(hash: NameHash, cursor: IndexCursor): VariantHash {
  hash.hash(cursor.bytes, cursor.nameStart - detailsChecksumBytes, cursor.nameEnd, cursor.view)
  return resultOf(hash)
}

function resultOf({ high, low }: NameHash): VariantHash {
  return { segment: high >>> segmentShift, fingerprint: low, tag: 1 + (high & tagMask) }
}

/** `at` is the number of the record in its log. */
export interface NumberedRecord {
  readonly record: IndexRecord
  readonly at: number
}

export type RecordFilter = (cursor: IndexCursor, at: number) => boolean

export interface VariantPlace {
  readonly volume: Volume
  readonly entry: NeedleLocation
  /** Whether the variant was compared with its original since the store was opened. */
  readonly isCompared: boolean
  noteCompared(): void
}

/** The table of variants has no other use for this flag. */
const flagCompared = flagRecent

export class VariantVolume {
  readonly volume: Volume
  /** When it got its first variant. A compacted copy inherits this time, until the store is restarted. */
  begunAtMs: number
  /** The number of records in the log. */
  count = 0
  /** For each record, in order: what was last seen of its original. See originals.ts. The array is replaced when it grows. */
  marks = new Float64Array(0)
  readonly #table = new TableSegments()
  /** A Bloom filter of a byte for each variant. A lookup passes hundreds of volumes, and reads only one word of most. */
  #filter = new Int32Array(1)
  readonly #hash: NameHash

  constructor(volume: Volume, hash: NameHash) {
    this.volume = volume
    this.#hash = hash
    // The time is 0 if the superblock is damaged.
    this.begunAtMs = volume.file.superblock.createdAtMs || Date.now()
  }

  get diskBytes(): number {
    const { file, index } = this.volume
    return file.committedBytes + index.sizeBytes + index.pendingBytes
  }

  get chargedBytes(): number {
    return Math.max(this.diskBytes, this.count * chargedBytesMin)
  }

  get memoryBytes(): number {
    return this.#table.memoryBytes() + this.marks.byteLength + this.#filter.byteLength
  }

  /** Fills the table from the log. Every mark is unknown. `window` is from sharedWindow(). Throws if the log is damaged. */
  async load(window: Buffer): Promise<void> {
    const { index, id } = this.volume
    this.count = index.recordCount
    this.#reserve(this.count)
    this.#table.expect((this.count * segmentCount) / segmentsUsed)
    const enter = (cursor: IndexCursor) => {
      if (cursor.kind === needleKinds.derived) this.#enter(hashRecord(this.#hash, cursor), cursor, false)
    }
    await index.forEach(enter, id, undefined, window)
  }

  /** Yields the wanted records, a few or none at a time. Throws if the log is damaged. */
  async *pages(isWanted: RecordFilter, share?: DiskShare): AsyncGenerator<NumberedRecord[], void, undefined> {
    const cursor = new IndexCursor()
    const slices = new ThreadSlices()
    let at = 0
    for await (const piece of this.volume.index.pieces(undefined, share)) {
      for (let { start, count: left } = piece; left > 0; left -= recordsAtOnce) {
        const page: NumberedRecord[] = []
        start = cursor.visitAll({ ...piece, start, count: Math.min(left, recordsAtOnce) }, () => {
          if (isWanted(cursor, at)) page.push({ record: cursor.record(), at })
          at++
        })
        yield page
        if (slices.isOver) await slices.next()
      }
    }
  }

  /** Whether the table leads to this record. It does not if the volume has a later needle of the same variant. */
  lists(cursor: IndexCursor): boolean {
    const hash = hashRecord(this.#hash, cursor)
    const segment = this.#table.get(hash.segment)
    const place = { volumeId: hash.tag, offsetBytes: cursor.offsetBytes }
    return segment !== undefined && isSlotAt(segment.words, slotOf(segment, hash.fingerprint), place)
  }

  /** The needle there may be another variant with the same hash. */
  find(hash: VariantHash): VariantPlace | undefined {
    const bits = filterBits(hash.tag)
    if (((this.#filter[this.#filterAt(hash.fingerprint)] as number) & bits) !== bits) return undefined
    const segment = this.#table.get(hash.segment)
    if (segment === undefined) return undefined
    const { words } = segment
    const at = slotOf(segment, hash.fingerprint)
    if (words[at + 2] === 0) return undefined
    const entry = entryAt(words, at)
    if (entry.volumeId !== hash.tag) return undefined
    const place = words[at + 1] as number
    return {
      volume: this.volume,
      entry: { ...entry, volumeId: this.volume.id },
      isCompared: (place & flagCompared) !== 0,
      noteCompared: () => {
        // The slot may have got a later variant meanwhile.
        if (words[at + 1] === place) words[at + 1] = place | flagCompared
      },
    }
  }

  /** One at a time. Throws the errors of the disk; then the volume must be removed, because its end may have bytes that no log lists. */
  async append(writer: NeedleWriter, draft: NeedleDraft & { name: Buffer }, mark: number): Promise<void> {
    const { file, index } = this.volume
    const offsetBytes = file.committedBytes
    const lengthBytes = needleLength(draft)
    await writer.write(file, [draft], offsetBytes)
    file.committedBytes += lengthBytes
    noteInIndex(this.volume, [{ draft: { ...draft, replaces: undefined }, lengthBytes }], offsetBytes)
    if (this.count === this.marks.length) this.#reserve(Math.ceil(1.2 * (this.count + 1)))
    this.marks[this.count++] = mark
    const variant = { ...draft, detailsChecksum: detailsChecksum(draft.metadata, draft.expirySeconds) }
    this.#enter(hashVariant(this.#hash, variant), { offsetBytes, lengthBytes }, mark > marks.unknown)
    if (file.committedBytes - file.syncedBytes > unlistedBytesMax || index.pendingBytes > pendingBytesMax)
      await this.flush()
  }

  /** As with photos, the log lists only what is synced. So it never names a variant other than the one at that location. */
  async flush(): Promise<void> {
    const { file, index } = this.volume
    const { committedBytes } = file
    if (committedBytes === file.syncedBytes) return
    await file.file.dataSync()
    file.syncedBytes = committedBytes
    await index.flush(committedBytes)
  }

  /** Sizes the marks and the filter for so many records. */
  #reserve(count: number): void {
    const grown = new Float64Array(count)
    grown.set(this.marks)
    this.marks = grown
    this.#filter = new Int32Array(1 + (count >>> 2))
    for (let index = 0; index < segmentsUsed; index++) {
      const words = this.#table.get(index)?.words
      if (words === undefined) continue
      for (let at = 0; at < words.length; at += wordsPerSlot)
        if (words[at + 2] !== 0) this.#addToFilter(words[at] as number, entryAt(words, at).volumeId)
    }
  }

  #filterAt(fingerprint: number): number {
    return Math.floor((fingerprint * this.#filter.length) / 2 ** 32)
  }

  #addToFilter(fingerprint: number, tag: number): void {
    const at = this.#filterAt(fingerprint)
    this.#filter[at] = (this.#filter[at] as number) | filterBits(tag)
  }

  /** Of two variants with one hash, the earlier is lost. It can be regenerated. */
  #enter(
    { segment: index, fingerprint, tag }: VariantHash,
    { offsetBytes, lengthBytes }: { offsetBytes: number; lengthBytes: number },
    isCompared: boolean,
  ): void {
    this.#addToFilter(fingerprint, tag)
    const segment = this.#table.withRoom(index, 1)
    const at = slotOf(segment, fingerprint)
    if (segment.words[at + 2] === 0) segment.used++
    segment.words[at] = fingerprint
    segment.words[at + 1] = toPlace({ offsetBytes, tombstone: false }) | (isCompared ? flagCompared : 0)
    segment.words[at + 2] = toWhere({ volumeId: tag, lengthBytes })
  }
}

/** Three bits of a word. A shift uses only the lowest five bits of its count. */
function filterBits(tag: number): number {
  return (1 << tag) | (1 << (tag >>> 5)) | (1 << (tag >>> 10))
}
