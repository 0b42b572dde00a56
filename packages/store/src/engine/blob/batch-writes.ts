// Stores photos that came together in one body. Each of them meets the rules of a put of its own. They reach the volume together, so
// one write and one sync serve them all.
import { crc32 } from '@backpack/protocol'
import { StoreError } from '../../errors.js'
import type { BlobWriter, PutListener } from './blob-writer.js'
import type { MemoryBudget } from './incoming/memory-budget.js'
import { checkChecksum, encodePut, type PutOptions } from './put-rules.js'

interface BatchWritesParts {
  readonly blobs: Pick<BlobWriter, 'put' | 'putNew'>
  readonly budget: MemoryBudget
  readonly space: { refresh(): Promise<void> | undefined }
  readonly puts: { add(bytes: number, tookMs: number): void }
  readonly requireWritable: () => void
  readonly options: { readonly blobBytesMax: number }
}

export class BatchWrites {
  readonly #parts: BatchWritesParts

  constructor(parts: BatchWritesParts) {
    this.#parts = parts
  }

  /** Waits for the memory of a whole body. Returns what gives it back. Throws STORE_BUSY. */
  async hold(bytes: number, client: string): Promise<() => void> {
    const { budget } = this.#parts
    if (!budget.tryTake(bytes, client)) await budget.take(bytes, client)
    return () => budget.release(bytes, client)
  }

  /** Like hold(), but returns undefined if there is nothing free at once. */
  tryHold(bytes: number, client: string | undefined): (() => void) | undefined {
    const { budget } = this.#parts
    return budget.tryTake(bytes, client) ? () => budget.release(bytes, client) : undefined
  }

  /** Call this before the photos of a batch are put. Throws the errors of a store that takes no writes. */
  async begin(): Promise<void> {
    this.#parts.requireWritable()
    await this.#parts.space.refresh()
  }

  /** Like tryHold() and begin() for one photo. Returns undefined if either would have to wait. */
  tryBegin(bytes: number): (() => void) | undefined {
    const looking = this.#parts.space.refresh()
    if (looking === undefined) return this.tryHold(bytes, undefined)
    // Whoever waits for it learns of the error.
    looking.catch(noop)
    return undefined
  }

  /**
   * Like Store.put(), for at most 1 MiB in memory that the caller holds. The bytes must stay as they are until `onPut` is called. Throws what
   * is wrong with the photo.
   */
  put(name: string, data: Buffer, options: PutOptions, onPut: PutListener): void {
    const startedAtMs = performance.now()
    const { blobs, puts, requireWritable } = this.#parts
    const { blobBytesMax } = this.#parts.options
    requireWritable()
    const about = encodePut(name, options)
    if (data.length > blobBytesMax) {
      const message = `A blob may have ${blobBytesMax} bytes, this one has ${data.length}`
      throw new StoreError('BLOB_TOO_LARGE', message)
    }
    const dataChecksum = crc32(data)
    checkChecksum(dataChecksum, options.checksum)
    const body = { data: [data], dataLength: data.length, dataChecksum, chunkChecksums: none, release: noop }
    const blob = { about, body, options }
    const listener: PutListener = (error, result) => {
      if (result !== undefined) puts.add(data.length, performance.now() - startedAtMs)
      onPut(error, result)
    }
    if (blobs.putNew(name, blob, listener)) return
    blobs.put(name, blob).then(
      (result) => listener(undefined, result),
      (error: unknown) => listener(error, undefined),
    )
  }
}

const none: readonly number[] = []

function noop(): void {
  // The whole body is released at once.
}
