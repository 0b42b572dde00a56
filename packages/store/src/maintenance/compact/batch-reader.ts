// Reads the needles that are going to be moved, many at once. A read of its own for each would cost more than all the rest of a move, and
// every request that comes meanwhile would wait for that.
import { ReusedBuffers } from '@backpack/protocol'
import { readFully } from '../../engine/disk/whole-io.js'
import { StoreError } from '../../errors.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'

/** Between two reads, requests have their turn. */
const readBytesMax = 512 * 1024
/** Rather than leave out so few bytes, they are read, too. */
const gapBytesMax = 64 * 1024
/** Three requests for many photos at once need so much, also if the photos are scattered. */
const keptBuffers = { freeBytesMax: 16 * 1024 * 1024, freeMax: 300 }

/** Bytes that stay as they are until release() is called. */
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
  /** They are used again, because the garbage collector would otherwise run all the time. */
  readonly #buffers = new ReusedBuffers(keptBuffers)

  /** Returns what the volume has at this place. The end may be missing. Throws STORE_CLOSED and the errors of the disk. */
  read(volume: Volume, entry: NeedleLocation): Promise<HeldBytes> {
    return new Promise((resolve, reject) => {
      this.#wanted.push({ volume, entry, resolve, reject })
      if (this.#isReading) return
      this.#isReading = true
      // Those that are asked for in the same turn are read together.
      setImmediate(() => void this.#readAll())
    })
  }

  async #readAll(): Promise<void> {
    while (this.#wanted.length > 0) {
      for (const together of neighboursIn(this.#wanted.splice(0))) {
        try {
          await this.#readBatch(together)
        } catch (error) {
          for (const { reject } of together) reject(error)
        }
      }
    }
    this.#isReading = false
  }

  async #readBatch(together: readonly Wanted[]): Promise<void> {
    const { volume } = together[0] as Wanted
    const { startBytes, bytes, release: releaseAll } = await this.readNeighbours(volume, together)
    let users = together.length
    const release = () => {
      if (--users === 0) releaseAll()
    }
    for (const { entry, resolve } of together) {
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

/** Returns groups that are close enough to each other to be read with one call. Whoever wants many asks for them in order. */
export function neighboursIn<Each extends Located>(wanted: readonly Each[]): Each[][] {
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
      one.entry.offsetBytes - endOf(last) <= gapBytesMax &&
      endOf(one) - first.entry.offsetBytes <= readBytesMax
    if (isNear) group.push(one)
    else groups.push((group = [one]))
    last = one
  }
  return groups
}
