// The name index of a backup. It is derived from the segments, so whatever is missing or damaged in it can be rebuilt from them.
import { compareCodePoints } from '@backpack/protocol'
import { type BackupContents, indexesOf, volumesOf } from '../manifest.js'
import {
  DamagedIndex,
  encodeIndexFile,
  type IndexedNeedle,
  type IndexHeader,
  readIndexBlocks,
  readIndexHeader,
} from './index-file.js'
import type { IndexFile, SegmentFiles, VolumeBackup } from '../volumes/segment-files.js'
import { segmentsIn } from '../volumes/segment-list.js'
import type { SegmentNeedle } from '../volumes/source-volume.js'
import { needlesInSegment } from '../volumes/needles-in-segment.js'

/** About this much text makes a file, and is in memory until then. */
const fileBytes = 12 * 1024 * 1024
const needleBytes = 100
/** A large backup has thousands of volumes, so each should have only one file that is smaller than this. */
const smallNeedles = 50_000
/** Shared by all files that are read at once. */
const readBytesMax = 32 * 1024 * 1024
const readBytesMin = 32 * 1024
export const repairsMax = 100

export interface IndexedName {
  readonly name: string
  /** The newest first. The files may have needles of other states too. */
  readonly needles: readonly IndexedNeedle[]
}

interface Cursor {
  readonly blocks: AsyncGenerator<IndexedNeedle[], void, undefined>
  needles: readonly IndexedNeedle[]
  at: number
}

export interface NameIndexOptions {
  /** It writes the catalogue of one volume. */
  readonly isOfVolume?: boolean
  /** See InspectedRange. A stored catalogue must not have them, because the segment may be repaired later. */
  readonly listsDamaged?: boolean
  /** Called before each segment that has to be read. */
  readonly onScan?: (() => void) | undefined
  /** Called for a volume whose catalogue cannot be rebuilt, because its list is damaged too. */
  readonly onLostVolume?: (volume: VolumeBackup) => void
}

export class NameIndex {
  readonly #segments: SegmentFiles
  readonly #headers = new Map<string, IndexHeader>()
  readonly #written: IndexFile[] = []
  #pending = { segments: new Set<string>(), needles: [] as IndexedNeedle[], bytes: 0 }
  readonly #options: NameIndexOptions

  constructor(segments: SegmentFiles, options: NameIndexOptions = {}) {
    this.#options = options
    this.#segments = segments
  }

  /** Takes all needles of a segment. */
  async add(segment: string, needles: readonly SegmentNeedle[]): Promise<void> {
    const pending = this.#pending
    if (pending.segments.has(segment)) return
    pending.segments.add(segment)
    for (const needle of needles) {
      pending.needles.push({ ...needle, segment })
      pending.bytes += needleBytes + needle.name.length + needle.metadata.length
    }
    if (pending.bytes >= fileBytes) await this.#flush()
  }

  /** Returns the state with a catalogue that has no known damage. Of a split state, it reads only the volumes that need a new one. */
  async complete(state: BackupContents, known: readonly IndexFile[]): Promise<BackupContents> {
    if (state.split === undefined) return { ...state, indexes: await this.cover(volumesOf(state), known) }
    const shards: BackupContents['shards'] = []
    for (const shard of state.shards) {
      const stores = []
      for (const store of shard.stores) {
        const volumes = []
        for (const volume of store.volumes) volumes.push(await this.#repaired(volume))
        stores.push({ ...store, volumes })
      }
      shards.push({ ...shard, stores })
    }
    return { ...state, shards }
  }

  /**
   * Returns files that list each segment of the volumes once, and no other: the metadata of an erased photo must not stay behind. It
   * reuses `known` and the files that were written, and reads a segment only if none of them has it.
   */
  async cover(
    volumes: readonly VolumeBackup[],
    known: readonly IndexFile[],
    { merges = false } = {},
  ): Promise<IndexFile[]> {
    await this.#flush()
    const uncovered = new Set(volumes.flatMap(({ segments }) => segments.map(({ sha256 }) => sha256)))
    const found = await this.#withHeaders([...known, ...this.#written])
    const small = found.filter(({ header }) => header.needles < smallNeedles)
    const merged = new Set(merges && small.length > 1 ? small : [])
    const files: IndexFile[] = []
    for (const each of found) {
      if (merged.has(each) || !each.header.segments.every((segment) => uncovered.has(segment))) continue
      for (const segment of each.header.segments) uncovered.delete(segment)
      files.push(each.file)
    }
    const writtenBefore = this.#written.length
    for (const { file, header } of found) {
      const wanted = header.segments.filter((segment) => uncovered.has(segment))
      if (wanted.length === 0) continue
      const bySegment = new Map(wanted.map((segment) => [segment, [] as IndexedNeedle[]]))
      for await (const block of readIndexBlocks(this.#segments, file, { header, prefix: '', readBytesMax }))
        for (const needle of block) bySegment.get(needle.segment)?.push(needle)
      for (const [segment, needles] of bySegment)
        if (uncovered.delete(segment)) await this.add(segment, needles)
    }
    for (const volume of volumes) {
      for (const [at, { sha256 }] of volume.segments.entries()) {
        if (!uncovered.delete(sha256)) continue
        this.#options.onScan?.()
        await this.add(sha256, await needlesInSegment(this.#segments, volume, at, this.#options))
      }
    }
    await this.#flush()
    return [...files, ...this.#written.slice(writtenBefore)]
  }

  /** The list of the state's vanished objects. If that is damaged, all of its objects have to stand in. */
  async filesOfVanished(state: BackupContents): Promise<readonly IndexFile[]> {
    const files = state.vanished?.indexes ?? []
    const isIntact = (await this.#withHeaders(files)).length === files.length
    return isIntact ? files : indexesOf(await this.complete(state, state.indexes ?? []))
  }

  /** Which of the files lists each segment. */
  async filesBySegment(files: readonly IndexFile[]): Promise<Map<string, IndexFile>> {
    const found = await this.#withHeaders(files)
    return new Map(
      found.flatMap(({ file, header }) => header.segments.map((segment) => [segment, file] as const)),
    )
  }

  /** Repeats `work`, which begins with cover(), whenever it meets a damaged file. */
  async repairing<Result>(work: () => Promise<Result>): Promise<Result> {
    for (let repairs = 0; ; repairs++) {
      try {
        return await work()
      } catch (error) {
        if (!(error instanceof DamagedIndex) || repairs === repairsMax) throw error
      }
    }
  }

  /** Merges the files in the order of the names. With `only`, which is in that order, it yields no other names. Throws DamagedIndex. */
  async *names(
    files: readonly IndexFile[],
    prefix: string,
    only?: ReadonlySet<string>,
  ): AsyncGenerator<IndexedName, void, undefined> {
    const found = await this.#withHeaders(files)
    if (found.length < new Set(files.map(({ sha256 }) => sha256)).size) throw new DamagedIndex()
    /** In descending order of their next names, so that the smallest is popped. */
    const cursors: Cursor[] = []
    const nameAt = ({ needles, at }: Cursor) => (needles[at] as IndexedNeedle).name
    const insert = (cursor: Cursor) => {
      let low = 0
      let high = cursors.length
      while (low < high) {
        const middle = (low + high) >>> 1
        if (compareCodePoints(nameAt(cursors[middle] as Cursor), nameAt(cursor)) > 0) low = middle + 1
        else high = middle
      }
      cursors.splice(low, 0, cursor)
    }
    const refill = async ({ blocks }: Pick<Cursor, 'blocks'>) => {
      for (let next = await blocks.next(); next.done !== true; next = await blocks.next()) {
        const needles = next.value.filter(({ name }) => name.startsWith(prefix) && only?.has(name) !== false)
        if (needles.length > 0) return insert({ blocks, needles, at: 0 })
      }
    }
    const query = {
      prefix,
      names: only && [...only],
      readBytesMax: Math.max(readBytesMin, Math.ceil(readBytesMax / found.length)),
    }
    for (const { file, header } of found)
      await refill({ blocks: readIndexBlocks(this.#segments, file, { ...query, header }) })
    while (cursors.length > 0) {
      const name = nameAt(cursors.at(-1) as Cursor)
      const needles: IndexedNeedle[] = []
      while (cursors.length > 0 && nameAt(cursors.at(-1) as Cursor) === name) {
        const cursor = cursors.pop() as Cursor
        needles.push(cursor.needles[cursor.at++] as IndexedNeedle)
        if (cursor.at < cursor.needles.length) insert(cursor)
        else await refill(cursor)
      }
      yield { name, needles: needles.sort(newestFirst) }
    }
  }

  async #repaired(volume: VolumeBackup): Promise<VolumeBackup> {
    const { list } = volume
    const intact = list?.indexes.filter(({ sha256 }) => !this.#segments.isDamaged(sha256)) ?? []
    if (list === undefined || intact.length === list.indexes.length) return volume
    const segments = await segmentsIn(this.#segments, volume)
    if (segments === undefined) this.#options.onLostVolume?.(volume)
    const own = new NameIndex(this.#segments, { ...this.#options, isOfVolume: true })
    const indexes = segments ? await own.cover([{ ...volume, list: undefined, segments }], intact) : intact
    return { ...volume, list: { ...list, indexes } }
  }

  /** Leaves out duplicates and damaged files. */
  async #withHeaders(files: readonly IndexFile[]): Promise<{ file: IndexFile; header: IndexHeader }[]> {
    const found = []
    for (const file of new Map(files.map((each) => [each.sha256, each])).values()) {
      if (this.#segments.isDamaged(file.sha256)) continue
      try {
        const header = this.#headers.get(file.sha256) ?? (await readIndexHeader(this.#segments, file))
        this.#headers.set(file.sha256, header)
        found.push({ file, header })
      } catch (error) {
        if (!(error instanceof DamagedIndex)) throw error
      }
    }
    return found
  }

  async #flush(): Promise<void> {
    const { segments, needles } = this.#pending
    if (segments.size === 0) return
    this.#pending = { segments: new Set(), needles: [], bytes: 0 }
    const listsDeletions = this.#options.isOfVolume === true
    const { bytes, ...layout } = encodeIndexFile([...segments], needles, { listsDeletions })
    this.#written.push({ ...(await this.#segments.addBytes(bytes)), ...layout })
  }
}

/** As in a store, a tombstone wins over a blob of the same version. An intact copy comes before an erased one. */
function newestFirst(one: IndexedNeedle, other: IndexedNeedle): number {
  const kinds = ['tombstone', 'blob', 'lost']
  if (one.version !== other.version) return one.version < other.version ? 1 : -1
  return kinds.indexOf(one.kind) - kinds.indexOf(other.kind)
}
