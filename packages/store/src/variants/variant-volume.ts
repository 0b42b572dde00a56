// One volume of sizes, with a table of its own. So when the volume goes, nothing has to be taken out of a table.
import type { NeedleDraft, NeedleWriter } from '../engine/blob/write-needles.js'
import { noteInIndex } from '../engine/blob/note-in-index.js'
import type { NameHash } from '../engine/key-map/name-hash.js'
import { entryAt, slotOf, TableSegments, toPlace, toWhere } from '../engine/key-map/table-segments.js'
import { IndexCursor, type IndexRecord } from '../engine/volume/index-format.js'
import { detailsChecksum, needleKinds, needleLength } from '../engine/volume/needle-format.js'
import type { NeedleLocation } from '../engine/volume/needle-location.js'
import type { Volume } from '../engine/volume/volume.js'
import { setImmediate } from 'node:timers/promises'

/** Sizes count as at least so large on average. So the limit for the disk is one for memory, too. */
export const chargedBytesMin = 4096
/** After a kill, about this much of a volume is read to find the sizes that its log does not list. */
const unlistedBytesMax = 8 * 1024 * 1024
const pendingBytesMax = 32 * 1024
/** Of the upper half of a hash, four bits choose the segment. */
const segmentShift = 28
const recordsAtOnce = 256

/** What an index record has of the address of a size. The key is in the details. */
export type VariantIdentity = Pick<IndexRecord, 'name' | 'version' | 'detailsChecksum'>

export interface VariantHash {
  readonly segment: number
  readonly fingerprint: number
}

export function hashVariant(hash: NameHash, size: VariantIdentity): VariantHash {
  const bytes = Buffer.allocUnsafe(12 + size.name.length)
  bytes.writeBigUInt64LE(size.version)
  bytes.writeUInt32LE(size.detailsChecksum, 8)
  bytes.set(size.name, 12)
  hash.hash(bytes, 0, bytes.length)
  return { segment: hash.high >>> segmentShift, fingerprint: hash.low }
}

export class VariantVolume {
  readonly volume: Volume
  /** For each record of the log, in order: what was last seen of its original. See originals.ts. */
  readonly marks: number[] = []
  readonly #table = new TableSegments()
  readonly #hash: NameHash

  constructor(volume: Volume, hash: NameHash) {
    this.volume = volume
    this.#hash = hash
  }

  get diskBytes(): number {
    const { file, index } = this.volume
    return file.committedBytes + index.sizeBytes + index.pendingBytes
  }

  get chargedBytes(): number {
    return Math.max(this.diskBytes, this.marks.length * chargedBytesMin)
  }

  get memoryBytes(): number {
    return this.#table.memoryBytes() + this.marks.length * 8
  }

  /** Fills the table from the log, and gives every record this mark. */
  async load(mark: number): Promise<void> {
    for await (const { records } of this.pages()) {
      for (const record of records) {
        this.marks.push(mark)
        if (record.kind === needleKinds.derived) this.#enter(record, record)
      }
    }
  }

  /** Yields the records from number `from` on, a few in each turn. Throws if the log is damaged. */
  async *pages(from = 0): AsyncGenerator<{ first: number; records: IndexRecord[] }, void, undefined> {
    const { index, id } = this.volume
    const cursor = new IndexCursor()
    let first = 0
    for await (const piece of index.pieces()) {
      for (let { start, count: left } = piece; left > 0; ) {
        const count = Math.min(left, first < from ? from - first : recordsAtOnce)
        const records: IndexRecord[] = []
        start = cursor.visitAll({ ...piece, start, count }, () => {
          if (first >= from) records.push(cursor.record())
        })
        // After a gap in the log, the numbers would be those of other records.
        if (index.isDamaged) break
        if (records.length > 0) yield { first, records }
        first += count
        left -= count
        await setImmediate()
      }
    }
    if (index.isDamaged) throw new Error(`The index log of volume ${id} of sizes is damaged`)
  }

  /** The needle there may be another size with the same hash. */
  find({ segment: index, fingerprint }: VariantHash): NeedleLocation | undefined {
    const segment = this.#table.get(index)
    if (segment === undefined) return undefined
    const at = slotOf(segment, fingerprint)
    return segment.words[at + 2] === 0
      ? undefined
      : { ...entryAt(segment.words, at), volumeId: this.volume.id }
  }

  /** One at a time. Throws the errors of the disk; then the volume must go, because its end may have bytes that no log lists. */
  async append(writer: NeedleWriter, draft: NeedleDraft & { name: Buffer }, mark: number): Promise<void> {
    const { file, index } = this.volume
    const offsetBytes = file.committedBytes
    const lengthBytes = needleLength(draft)
    await writer.write(file, [draft], offsetBytes)
    file.committedBytes += lengthBytes
    noteInIndex(this.volume, [{ draft: { ...draft, replaces: undefined }, lengthBytes }], offsetBytes)
    this.marks.push(mark)
    const size = { ...draft, detailsChecksum: detailsChecksum(draft.details, draft.endSeconds) }
    this.#enter(size, { offsetBytes, lengthBytes })
    if (file.committedBytes - file.syncedBytes > unlistedBytesMax || index.pendingBytes > pendingBytesMax)
      await this.flush()
  }

  /** As with photos, the log lists only what is synced. So it never names another size than the one that stands there. */
  async flush(): Promise<void> {
    const { file, index } = this.volume
    const { committedBytes } = file
    if (committedBytes === file.syncedBytes) return
    await file.file.dataSync()
    file.syncedBytes = committedBytes
    await index.flush(committedBytes)
  }

  /** Of two sizes with one hash, the earlier is lost. It can be made again. */
  #enter(
    size: VariantIdentity,
    { offsetBytes, lengthBytes }: { offsetBytes: number; lengthBytes: number },
  ): void {
    const { segment: index, fingerprint } = hashVariant(this.#hash, size)
    const segment = this.#table.withRoom(index, 1)
    const at = slotOf(segment, fingerprint)
    if (segment.words[at + 2] === 0) segment.used++
    segment.words[at] = fingerprint
    segment.words[at + 1] = toPlace({ offsetBytes, tombstone: false })
    // The id of a volume of sizes may be too high for a slot, and this table needs none.
    segment.words[at + 2] = toWhere({ volumeId: 1, lengthBytes })
  }
}
