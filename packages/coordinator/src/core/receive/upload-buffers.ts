// The memory of bodies that are held whole. It is reused: new memory costs a page fault for every 4 KiB, and makes the
// garbage collector run.
import { isShortage } from '@backpack/protocol'
import { ReusedBuffers } from '@backpack/system'

export class UploadBuffers {
  readonly #reused: ReusedBuffers
  readonly #lent = new WeakSet<ArrayBufferLike>()

  constructor(freeBytesMax: number) {
    this.#reused = new ReusedBuffers({ freeBytesMax, freeMax: 64, isReadOnly: true })
  }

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
    const bytes = this.#reused.take(sizeBytes)
    this.#lent.add(bytes.buffer)
    return bytes
  }

  /**
   * Call it when the write has ended. For each node, the body has then been received, copied into a batch, or withdrawn from the queue
   * for batches, or else the connection is closed. A store of this process may have borrowed it. Memory that did not come from take() is ignored.
   */
  giveBack(bytes: Buffer): void {
    if (this.#lent.delete(bytes.buffer)) this.#reused.giveBack(bytes)
  }
}
