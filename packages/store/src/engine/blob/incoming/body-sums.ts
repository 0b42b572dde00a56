// Computes the checksums of a body while it arrives: one per chunk, and the overall checksum combined from those. Each byte is thus
// processed only once.
import { chunkBytes, chunkCount } from '../../volume/needle-format.js'
import { combineChecksums, crc32 } from '@backpack/protocol'

export interface Sums {
  readonly dataLength: number
  readonly dataChecksum: number
  /** Empty if the body is too small for chunks. */
  readonly chunkChecksums: readonly number[]
}

export class BodySums {
  readonly #chunks: number[] = []
  #checksum = 0
  #lengthBytes = 0
  /** The checksum of the incomplete chunk. */
  #chunkChecksum = 0
  #filledBytes = 0

  add(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const slice = bytes.subarray(at, at + chunkBytes - this.#filledBytes)
      this.#chunkChecksum = crc32(slice, this.#chunkChecksum)
      this.#filledBytes += slice.length
      at += slice.length
      if (this.#filledBytes === chunkBytes) this.#endChunk()
    }
  }

  #endChunk(): void {
    this.#checksum = combineChecksums(this.#checksum, this.#chunkChecksum, this.#filledBytes)
    this.#lengthBytes += this.#filledBytes
    this.#chunks.push(this.#chunkChecksum)
    this.#chunkChecksum = 0
    this.#filledBytes = 0
  }

  /** Call it once, after the last bytes. */
  finish(): Sums {
    if (this.#filledBytes > 0) this.#endChunk()
    const chunkChecksums = chunkCount(this.#lengthBytes) > 0 ? this.#chunks : []
    return { dataLength: this.#lengthBytes, dataChecksum: this.#checksum, chunkChecksums }
  }
}
