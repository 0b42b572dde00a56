// Writes a body to its destination while it arrives, a chunk at a time, and computes its checksums on the way.
import type { SpaceGuard } from '@backpack/system'
import { writeError } from '../../disk/disk-errors.js'
import { StoreError } from '../../../errors.js'
import { chunkBytes } from '../../volume/needle-format.js'
import type { BodyPlace } from './body-place.js'
import { BodySums, type Sums } from './body-sums.js'

interface ArrivingBodyContext {
  readonly bytesMax: number
  /** Uploads that fit individually may not fit together, so their bytes are counted as they arrive. */
  readonly space: SpaceGuard
}

export class ArrivingBody {
  readonly place: BodyPlace
  readonly #bytesMax: number
  readonly #space: SpaceGuard
  readonly #sums = new BodySums()
  #pending: Buffer[] = []
  #pendingBytes = 0
  #writtenBytes = 0
  #claimedBytes = 0
  #finished = false

  constructor(place: BodyPlace, { bytesMax, space }: ArrivingBodyContext) {
    this.place = place
    this.#bytesMax = bytesMax
    this.#space = space
  }

  get sizeBytes(): number {
    return this.#writtenBytes + this.#pendingBytes
  }

  /** Adds bytes; resolves when more may be added. Throws BLOB_TOO_LARGE, DISK_FULL, WRITE_FAILED and the errors of the destination. */
  async add(bytes: Buffer): Promise<void> {
    if (this.sizeBytes + bytes.length > this.#bytesMax) {
      throw new StoreError('BLOB_TOO_LARGE', `A blob may have ${this.#bytesMax} bytes`)
    }
    let rest = bytes
    while (this.#pendingBytes + rest.length >= chunkBytes) {
      const chunk = rest.subarray(0, chunkBytes - this.#pendingBytes)
      rest = rest.subarray(chunk.length)
      this.#pending.push(chunk)
      await this.#writeChunk()
    }
    if (rest.length > 0) {
      this.#pending.push(rest)
      this.#pendingBytes += rest.length
    }
  }

  async #writeChunk(): Promise<void> {
    const pending = this.#pending
    let lengthBytes = 0
    for (const chunk of pending) {
      this.#sums.add(chunk)
      lengthBytes += chunk.length
    }
    this.#pending = []
    this.#pendingBytes = 0
    const position = this.#writtenBytes
    this.#writtenBytes += lengthBytes
    await this.#space.refresh()
    this.#space.claim(lengthBytes)
    this.#claimedBytes += lengthBytes
    try {
      await this.place.write(pending, position)
    } catch (cause) {
      throw writeError(cause, 'An upload could not be written')
    }
  }

  /** Writes the rest and returns the checksums of everything. */
  async finish(): Promise<Sums> {
    if (this.#pendingBytes > 0) await this.#writeChunk()
    this.#finished = true
    return this.#sums.finish()
  }

  /** It may be called at any time. */
  async discard(): Promise<void> {
    // Space that now belongs to a volume stays claimed.
    const freedBytes = this.#finished && this.place.isStored ? 0 : this.#claimedBytes
    this.#space.giveBack(freedBytes)
    await this.place.discard()
    this.#space.removed(freedBytes)
  }
}
