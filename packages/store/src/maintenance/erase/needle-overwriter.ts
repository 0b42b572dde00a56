// Overwrites needles in one volume, so that the disk has a valid needle there at every moment: first the original one, then an erased
// one with old bytes in it, then zeros.
import { isDiskFull, type Throttle } from '@backpack/system'
import { writeFully, zeros } from '../../engine/disk/whole-io.js'
import { encodeErasedPrefix, erasingBytes } from '../../engine/volume/erased-needle.js'
import { type ErasureLogContext, logErasure } from '../../engine/volume/erasure-log.js'
import type { IndexRecord } from '../../engine/volume/index-format.js'
import type { Volume } from '../../engine/volume/volume.js'

const writeBytesMax = 1024 * 1024
const nothing = Buffer.alloc(0)

export interface OverwriterContext extends ErasureLogContext {
  readonly throttle: Throttle
  readonly signal: AbortSignal
  readonly onFatal: (error: Error) => void
}

export class NeedleOverwriter {
  readonly #volume: Volume
  readonly #context: OverwriterContext
  /** True once a write failed. What is in the volume can still be moved to another one. */
  #hasFailed = false

  constructor(volume: Volume, context: OverwriterContext) {
    this.#volume = volume
    this.#context = context
  }

  /** Volumes of format 1 have no erased needles, and a sealed one is never written again. */
  get isPossible(): boolean {
    return this.#volume.file.superblock.format === 2 && this.isWritable
  }

  get isWritable(): boolean {
    return !this.#volume.file.sealed && !this.#hasFailed
  }

  /** From now on nobody can read the needle. Its bytes are there until finish(). */
  async begin(needle: IndexRecord): Promise<void> {
    await this.#write([this.#prefixOf(needle).subarray(0, erasingBytes)], needle.offsetBytes)
  }

  /** When it resolves, the bytes of these needles are gone durably. begin() was called for each. */
  async finish(needles: readonly IndexRecord[]): Promise<void> {
    // Without this sync, a power cut could leave zeros behind a header that promises a blob. That would look like damage.
    await this.#sync()
    await logErasure(this.#context, { volumeId: this.#volume.id, ranges: needles }, async () => {
      for (const needle of needles) await this.#overwrite(needle, this.#prefixOf(needle))
      await this.#sync()
    })
  }

  /** Overwrites a region of the volume that has no valid needle. */
  async clear(region: IndexRecord): Promise<void> {
    await logErasure(this.#context, { volumeId: this.#volume.id, ranges: [region] }, async () => {
      await this.#overwrite(region)
      await this.#sync()
    })
  }

  /** Writes `start` and then zeros. */
  async #overwrite({ offsetBytes, lengthBytes }: IndexRecord, start: Buffer = nothing): Promise<void> {
    for (let done = 0; done < lengthBytes; done += writeBytesMax) {
      const bytes = Math.min(writeBytesMax, lengthBytes - done)
      const buffers = done === 0 ? [start, ...zeros(bytes - start.length)] : zeros(bytes)
      await this.#write(buffers, offsetBytes + done)
      await this.#context.throttle.take(bytes, this.#context.signal)
    }
  }

  #prefixOf(needle: IndexRecord): Buffer {
    const { seed } = this.#volume.file
    return encodeErasedPrefix(needle, { seed, offsetBytes: needle.offsetBytes })
  }

  /** A failure endangers nothing that was acknowledged. So others may continue writing to the volume. */
  async #write(buffers: readonly Buffer[], position: number): Promise<void> {
    try {
      await writeFully(this.#volume.file.file, buffers, position)
    } catch (cause) {
      this.#hasFailed ||= !isDiskFull(cause)
      throw cause
    }
  }

  /**
   * After a failed sync, the system may have dropped what others wrote to this file, and it tells only one of them. So the volume is
   * sealed where it was synced last. Whatever is being written there is refused, and goes to another volume.
   */
  async #sync(): Promise<void> {
    try {
      await this.#volume.file.file.dataSync()
    } catch (cause) {
      await this.#volume.seal(this.#context.files, cause).catch((error: unknown) => {
        this.#context.onFatal(error as Error)
        throw error
      })
      throw cause
    }
  }
}
