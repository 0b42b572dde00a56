// Reads blobs for a repair or a scan, in the order in which they are stored in the volumes. Small ones are returned in batches. A batch ends with
// the header of a large one, whose data is then requested by itself. Both come from the same sequential reads.
import { batchBlobBytesMax } from '@backpack/protocol'
import { ReusedBuffers } from '@backpack/system'
import { neighboursIn } from './maintenance/compact/batch-reader.js'
import { type MoveSource, soundNeedle } from './maintenance/compact/find-to-move.js'
import type { FoundNeedle } from './engine/blob/blob-finder.js'
import { BlobHandle } from './engine/blob/blob-handle.js'
import { infoOfNeedle } from './engine/blob/blob-info.js'
import type { DownloadMemory } from './engine/blob/download-memory.js'
import { type DiskShare, turnBytes } from './engine/disk/disk-share.js'
import { readFairly } from './engine/disk/long-reads.js'
import { readFully } from './engine/disk/whole-io.js'
import { encodeName } from './engine/volume/blob-name.js'
import { readAnyHeader } from './engine/volume/erased-needle.js'
import { isErased } from './engine/volume/index-format.js'
import { needlePrefixBytesMax } from './engine/volume/needle-format.js'
import type { NeedleLocation } from './engine/volume/needle-location.js'
import { isNameOf, isReadWhole, type NeedleRead } from './engine/volume/needle-reader.js'
import { ReadAhead } from './read-ahead.js'

/** No further read begins after this time, so that a request for scattered blobs is answered within its client's deadline. */
const readMsMax = 1_000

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
  readonly #share: DiskShare
  readonly #ahead: ReadAhead
  readonly #buffers = new ReusedBuffers()

  constructor(source: MoveSource, share: DiskShare, blockBytesMax: number = turnBytes.refill) {
    this.#source = source
    this.#share = share
    this.#ahead = new ReadAhead(share, blockBytesMax)
  }

  /** Returns results for the names that have no blob, and for the first blobs up to `bytesMax`, at least one. The rest is left out. */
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
    const wanted = fitting(located.sort(byPlaceOnDisk), bytesMax)
    let memory: Buffer | undefined = this.#buffers.take(bytesToRead(wanted))
    blobs.push(...(await this.#readInTime(neighboursIn(wanted, bytesMax), memory)))
    return {
      blobs,
      release: () => {
        if (memory !== undefined) this.#buffers.giveBack(memory)
        memory = undefined
      },
    }
  }

  /** @internal Opens a large blob that the batches have reached. Undefined for any other name, and if its header is not intact. */
  async openReached(text: string, memory: DownloadMemory): Promise<BlobHandle | undefined> {
    const { finder, volumes } = this.#source
    const located = await this.#locate(text, 0)
    if (!('entry' in located) || !mayBeLarge(located)) return undefined
    const volume = volumes.get(located.entry.volumeId)
    if (volume === undefined || !this.#ahead.covers(volume.file, located.entry.offsetBytes)) return undefined
    const [needle] = await this.#readNeighbours([located], Buffer.allocUnsafe(bytesToRead([located])))
    if (needle === undefined) return undefined
    const entry = { ...located.entry, lengthBytes: needle.header.lengthBytes }
    return new BlobHandle(
      infoOfNeedle(text, needle, entry),
      { entry, volume, needle },
      {
        memory,
        hot: undefined,
        readerOf: (found) => (_, into, offsetBytes) => this.#readChunk(found, into, offsetBytes),
        onDamage: (damaged) => finder.noteDamage(damaged),
        find: () => finder.find(located.name, { withData: false }),
      },
    )
  }

  /** @internal */
  close(): void {
    this.#ahead.close()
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

  async #readInTime(groups: readonly Located[][], memory: Buffer): Promise<BatchRead[]> {
    const blobs: BatchRead[] = []
    const endMs = performance.now() + readMsMax
    const isLate = () => blobs.length > 0 && performance.now() > endMs
    let free = memory
    for (const neighbours of groups) {
      if (isLate()) break
      const needles = await this.#readNeighbours(neighbours, free)
      free = free.subarray(bytesToRead(neighbours))
      for (const [at, each] of neighbours.entries()) {
        const needle = needles[at]
        if (needle === undefined && isLate()) return blobs
        blobs.push(needle === undefined ? await this.#readOne(each) : { place: each.place, needle })
      }
    }
    return blobs
  }

  /** Returns each needle that is intact at its expected location. Of a large one, it reads only the prefix. */
  async #readNeighbours(neighbours: readonly Located[], memory: Buffer): Promise<(NeedleRead | undefined)[]> {
    const file = this.#source.volumes.get((neighbours[0] as Located).entry.volumeId)?.file
    let at = 0
    const ranges = neighbours.map(({ name, entry }) => ({
      name,
      isWhole: isReadWhole(entry.lengthBytes),
      offsetBytes: entry.offsetBytes,
      into: memory.subarray(at, (at += firstBytesOf(entry))),
    }))
    if (file === undefined || !(await this.#ahead.read(file, ranges))) return []
    return ranges.map(({ name, isWhole, offsetBytes, into: bytes }) => {
      const place = { seed: file.seed, offsetBytes }
      if (isWhole) return soundNeedle(bytes, place, name)
      const header = readAnyHeader(bytes, 0, place)
      const isSound = typeof header !== 'string' && !isErased(header) && isNameOf(bytes, 0, header, name)
      return isSound ? { header, bytes, dataVerified: false } : undefined
    })
  }

  async #readChunk(
    { volume: { file }, entry }: FoundNeedle,
    into: Buffer,
    offsetBytes: number,
  ): Promise<number> {
    const untilBytes = entry.offsetBytes + entry.lengthBytes
    const isRead = await readFairly(() => this.#ahead.read(file, [{ offsetBytes, into }], untilBytes))
    return isRead ? into.length : this.#share.run(() => readFully(file.file, into, offsetBytes))
  }

  /** The finder decides about every needle that is not intact at its expected location. */
  async #readOne({ place, name }: Located): Promise<BatchRead> {
    try {
      const found = await this.#share.run(() => this.#source.finder.find(name, { withData: true }))
      return { place, needle: found?.needle }
    } catch (error) {
      return { place, error }
    }
  }
}

function byPlaceOnDisk({ entry: a }: Located, { entry: b }: Located): number {
  return a.volumeId - b.volumeId || a.offsetBytes - b.offsetBytes
}

/** Only the header has the exact length of the data. */
function mayBeLarge({ entry }: Located): boolean {
  return entry.lengthBytes > batchBlobBytesMax
}

function firstBytesOf({ lengthBytes }: NeedleLocation): number {
  return isReadWhole(lengthBytes) ? lengthBytes : needlePrefixBytesMax
}

function bytesToRead(located: readonly Located[]): number {
  return located.reduce((sum, { entry }) => sum + firstBytesOf(entry), 0)
}

/** Nothing follows a large blob, because its data is read next. */
function fitting(located: readonly Located[], bytesMax: number): readonly Located[] {
  let bytes = 0
  const tooMany = located.findIndex(({ entry }, at) => {
    bytes += firstBytesOf(entry)
    return at > 0 && (bytes > bytesMax || mayBeLarge(located[at - 1] as Located))
  })
  return tooMany < 0 ? located : located.slice(0, tooMany)
}
