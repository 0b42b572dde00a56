// Reads the needles to be moved in batches. A separate read for each would cost more than the rest of a move, and would delay every
// concurrent request.
import { ReusedBuffers } from '@backpack/system'
import { readFully } from '../../engine/disk/whole-io.js'
import { StoreError } from '../../errors.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'

/** Requests can run between two reads. */
const readBytesMax = 512 * 1024
/** Gaps up to this fraction of the largest read are read rather than skipped. */
const gapRatioMax = 1 / 8
/** Enough for three batch requests, even if the photos are scattered. */
const poolLimits = { freeBytesMax: 16 * 1024 * 1024, freeMax: 300 }

/** Bytes that remain valid until release() is called. */
export interface HeldBytes {
  readonly bytes: Buffer
  release(): void
}

/** What was read for some needles that are close to each other. The end may be missing. */
export interface HeldNeighbours extends HeldBytes {
  /** Where the bytes begin in the volume. */
  readonly startBytes: number
}

interface Located {
  readonly entry: NeedleLocation
}

interface Wanted extends Located {
  readonly volume: Volume
  readonly resolve: (held: HeldBytes) => void
  readonly reject: (error: unknown) => void
}

export class BatchReader {
  #wanted: Wanted[] = []
  #isReading = false
  /** Buffers are reused, because the garbage collector would otherwise run all the time. */
  readonly #buffers = new ReusedBuffers(poolLimits)

  /** Returns the bytes of the volume at this location. The end may be missing. Throws STORE_CLOSED and the errors of the disk. */
  read(volume: Volume, entry: NeedleLocation): Promise<HeldBytes> {
    return new Promise((resolve, reject) => {
      this.#wanted.push({ volume, entry, resolve, reject })
      if (this.#isReading) return
      this.#isReading = true
      // Reads that are requested in the same iteration of the event loop are batched.
      setImmediate(() => void this.#readAll())
    })
  }

  async #readAll(): Promise<void> {
    while (this.#wanted.length > 0) {
      for (const batch of neighboursIn(this.#wanted.splice(0))) {
        try {
          await this.#readBatch(batch)
        } catch (error) {
          for (const { reject } of batch) reject(error)
        }
      }
    }
    this.#isReading = false
  }

  async #readBatch(batch: readonly Wanted[]): Promise<void> {
    const { volume } = batch[0] as Wanted
    const { startBytes, bytes, release: releaseAll } = await this.readNeighbours(volume, batch)
    let users = batch.length
    const release = () => {
      if (--users === 0) releaseAll()
    }
    for (const { entry, resolve } of batch) {
      const at = entry.offsetBytes - startBytes
      resolve({ bytes: bytes.subarray(at, at + entry.lengthBytes), release })
    }
  }

  /** Reads all of them with one call. They must be neighbours, see neighboursIn(). Throws like read(). */
  async readNeighbours({ file }: Volume, neighbours: readonly Located[]): Promise<HeldNeighbours> {
    const startBytes = (neighbours[0] as Located).entry.offsetBytes
    const lengthBytes = endOf(neighbours.at(-1) as Located) - startBytes
    const buffer = this.#buffers.take(lengthBytes)
    const release = () => this.#buffers.giveBack(buffer)
    if (!file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
    try {
      const readBytes = await readFully(file.file, buffer, startBytes)
      return { startBytes, bytes: buffer.subarray(0, readBytes), release }
    } finally {
      file.release()
    }
  }
}

function endOf({ entry }: Located): number {
  return entry.offsetBytes + entry.lengthBytes
}

/** Returns groups that are close enough to each other to be read with one call. Callers that want many request them in order. */
export function neighboursIn<Each extends Located>(
  wanted: readonly Each[],
  bytesMax = readBytesMax,
): Each[][] {
  const groups: Each[][] = []
  let group: Each[] = []
  let last: Each | undefined
  for (const one of wanted) {
    const first = group[0]
    const isNear =
      first !== undefined &&
      last !== undefined &&
      one.entry.volumeId === first.entry.volumeId &&
      one.entry.offsetBytes >= last.entry.offsetBytes &&
      one.entry.offsetBytes - endOf(last) <= gapRatioMax * bytesMax &&
      endOf(one) - first.entry.offsetBytes <= bytesMax
    if (isNear) group.push(one)
    else groups.push((group = [one]))
    last = one
  }
  return groups
}
