// Reads many small blobs with few reads, in the order in which they are stored in the volumes.
import { neighboursIn } from './maintenance/compact/batch-reader.js'
import { type MoveSource, readerOf, soundNeedle } from './maintenance/compact/find-to-move.js'
import { encodeName } from './engine/volume/blob-name.js'
import type { NeedleLocation } from './engine/volume/needle-location.js'
import { isReadWhole, type NeedleRead } from './engine/volume/needle-reader.js'
import type { DiskTime } from './engine/disk/disk-time.js'

const cachedMs = 10_000
/** The most reads of a request while clients wait. */
const seeksMax = 6

/** A requested blob. */
export interface BatchRead {
  /** The index of its name in the list of requested names. */
  readonly place: number
  /** Undefined if there is none. */
  readonly needle?: NeedleRead | undefined
  /** NAME_INVALID, NAME_TOO_LONG, BLOB_DAMAGED, READ_FAILED, STORE_CLOSED or KEY_MAP_AWAY. */
  readonly error?: unknown
}

export interface ReadBatch {
  readonly blobs: readonly BatchRead[]
  /** After this, the bytes of the needles may change. */
  release(): void
}

interface Located {
  readonly place: number
  readonly name: Buffer
  readonly entry: NeedleLocation
}

export class BatchReads {
  readonly #source: MoveSource
  readonly #time: DiskTime

  constructor(source: MoveSource, time: DiskTime) {
    this.#source = source
    this.#time = time
  }

  /** Returns results for the names that have no blob, and as many blobs as fit into `bytesMax`, at least one. The rest is left out. */
  async read(names: readonly string[], bytesMax: number): Promise<ReadBatch> {
    const blobs: BatchRead[] = []
    const located: Located[] = []
    const looked = names.map((text, place) => this.#locate(text, place))
    for (const looking of looked) {
      // Only Redis responds asynchronously.
      const each = looking instanceof Promise ? await looking : looking
      if ('entry' in each) located.push(each)
      else blobs.push(each)
    }
    located.sort(byPlaceOnDisk)
    const reads = neighboursIn(located.slice(0, fitting(located, bytesMax)))
    const held: { release(): void }[] = []
    const readAll = (wanted: Located[][]) =>
      Promise.all(wanted.map((neighbours) => this.#readAll(neighbours, held)))
    const results = this.#needsDisk(reads.flat())
      ? this.#time.refill.run(() => readAll(this.#time.areClientsWaiting ? reads.slice(0, seeksMax) : reads))
      : readAll(reads)
    for (const read of await results) for (const each of read) blobs.push(each)
    return {
      blobs,
      release: () => {
        for (const each of held.splice(0)) each.release()
      },
    }
  }

  /** Volumes that were written a moment ago are in the page cache, and the copies of new uploads must keep up. */
  #needsDisk(located: readonly Located[]): boolean {
    return located.some(
      ({ entry }) =>
        Date.now() - (this.#source.volumes.get(entry.volumeId)?.file.changedAtMs ?? 0) > cachedMs,
    )
  }

  #locate(text: string, place: number): Located | BatchRead | Promise<Located | BatchRead> {
    try {
      const name = encodeName(text)
      const entry = this.#source.keyMap.find(name)
      if (!(entry instanceof Promise)) return entry === undefined ? { place } : { place, name, entry }
      return entry.then(
        (found) => (found === undefined ? { place } : { place, name, entry: found }),
        (error: unknown) => ({ place, error }),
      )
    } catch (error) {
      return { place, error }
    }
  }

  async #readAll(neighbours: readonly Located[], held: { release(): void }[]): Promise<BatchRead[]> {
    const { entry: first } = neighbours[0] as Located
    const volume = this.#source.volumes.get(first.volumeId)
    const isWhole = neighbours.length > 1 || isReadWhole(first.lengthBytes)
    const read =
      volume === undefined || !isWhole
        ? undefined
        : await readerOf(this.#source.volumes)
            .readNeighbours(volume, neighbours)
            .catch(() => undefined)
    if (volume === undefined || read === undefined)
      return Promise.all(neighbours.map((each) => this.#readOne(each)))
    held.push(read)
    const blobs: BatchRead[] = []
    for (const each of neighbours) {
      const { place, name, entry } = each
      const at = entry.offsetBytes - read.startBytes
      const bytes = read.bytes.subarray(at, at + entry.lengthBytes)
      const needle = soundNeedle(bytes, { seed: volume.file.seed, offsetBytes: entry.offsetBytes }, name)
      blobs.push(needle === undefined ? await this.#readOne(each) : { place, needle })
    }
    return blobs
  }

  /** The finder decides about every needle that is not intact at its expected location. */
  async #readOne({ place, name }: Located): Promise<BatchRead> {
    try {
      const found = await this.#source.finder.find(name, { withData: true })
      return { place, needle: found?.needle }
    } catch (error) {
      return { place, error }
    }
  }
}

function byPlaceOnDisk({ entry: a }: Located, { entry: b }: Located): number {
  return a.volumeId - b.volumeId || a.offsetBytes - b.offsetBytes
}

function fitting(located: readonly Located[], bytesMax: number): number {
  let bytes = 0
  const tooMany = located.findIndex(({ entry }, at) => {
    bytes += entry.lengthBytes
    return at > 0 && bytes > bytesMax
  })
  return tooMany < 0 ? located.length : tooMany
}
