// The memory of bodies that are held whole. That of large ones is reused: new memory costs a page fault for every 4 KiB, and makes the
// garbage collector run.
import { isShortage } from '@backpack/protocol'
import { batchedBytesMax } from '@backpack/store-client'
import { ReusedBuffers } from '@backpack/system'

/** A smaller body may still wait in a batch for a straggler after its response. The buffer may begin with the head of the request. */
const reusedBytesMin = batchedBytesMax + 64 * 1024 + 1

export class UploadBuffers {
  readonly #reused = new ReusedBuffers({ freeMax: 16 })
  readonly #lent = new WeakSet<ArrayBufferLike>()

  /** It may have old bytes. Undefined if the process is out of memory. */
  tryTake(sizeBytes: number, { mayReuse = true } = {}): Buffer | undefined {
    try {
      return mayReuse ? this.take(sizeBytes) : Buffer.allocUnsafeSlow(sizeBytes)
    } catch (error) {
      if (isShortage(error)) return undefined
      throw error
    }
  }

  /** It may have old bytes. */
  take(sizeBytes: number): Buffer {
    if (sizeBytes < reusedBytesMin) return Buffer.allocUnsafeSlow(sizeBytes)
    const bytes = this.#reused.take(sizeBytes)
    this.#lent.add(bytes.buffer)
    return bytes
  }

  /**
   * Call it when the write has ended: each node has then received all of the body, or its connection is closed. Memory that did not
   * come from take() is ignored.
   */
  giveBack(bytes: Buffer): void {
    // A chunked body may be much smaller than its buffer.
    if (bytes.length > batchedBytesMax && this.#lent.delete(bytes.buffer)) this.#reused.giveBack(bytes)
  }
}
