// Stores photos that arrived as a batch in one request body. Each is subject to the rules of a single put. They reach the volume
// together, so they share one write and one sync.
import { crc32 } from '@backpack/protocol'
import { StoreError } from '../../errors.js'
import type { BlobWriter, PutListener } from './blob-writer.js'
import type { MemoryBudget } from './incoming/memory-budget.js'
import { checkChecksum, encodePut, type PutOptions } from './put-rules.js'

interface BatchWritesContext {
  readonly blobs: Pick<BlobWriter, 'put' | 'putNew'>
  readonly budget: MemoryBudget
  readonly space: { refresh(): Promise<void> | undefined }
  readonly puts: { add(bytes: number, tookMs: number): void }
  readonly requireWritable: () => void
  readonly options: { readonly blobBytesMax: number }
}

export class BatchWrites {
  readonly #context: BatchWritesContext

  constructor(context: BatchWritesContext) {
    this.#context = context
  }

  /** Waits until memory for the whole body is available. Returns a function that releases it. Throws STORE_BUSY. */
  async hold(bytes: number, client: string): Promise<() => void> {
    const { budget } = this.#context
    if (!budget.tryTake(bytes, client)) await budget.take(bytes, client)
    return () => budget.release(bytes, client)
  }

  /** Like hold(), but returns undefined if the memory is not available immediately. */
  tryHold(bytes: number, client: string | undefined): (() => void) | undefined {
    const { budget } = this.#context
    return budget.tryTake(bytes, client) ? () => budget.release(bytes, client) : undefined
  }

  /** Call this before the photos of a batch are put. Throws the errors of a store that accepts no writes. */
  async begin(): Promise<void> {
    this.#context.requireWritable()
    await this.#context.space.refresh()
  }

  /** Like tryHold() and begin() for one photo. Returns undefined if either would have to wait. */
  tryBegin(bytes: number): (() => void) | undefined {
    const refreshing = this.#context.space.refresh()
    if (refreshing === undefined) return this.tryHold(bytes, undefined)
    // Callers that await the refresh receive the error.
    refreshing.catch(noop)
    return undefined
  }

  /**
   * Like Store.put(), for at most 1 MiB in memory that the caller has reserved. The bytes must not change until `onPut` is called.
   * Throws if the photo is invalid.
   */
  put(name: string, data: Buffer, options: PutOptions, onPut: PutListener): void {
    const startedAtMs = performance.now()
    const { blobs, puts, requireWritable } = this.#context
    const { blobBytesMax } = this.#context.options
    requireWritable()
    const encoded = encodePut(name, options)
    if (data.length > blobBytesMax) {
      const message = `A blob may have at most ${blobBytesMax} bytes, this one has ${data.length}`
      throw new StoreError('BLOB_TOO_LARGE', message)
    }
    const dataChecksum = crc32(data)
    checkChecksum(dataChecksum, options.checksum)
    const body = { data: [data], dataLength: data.length, dataChecksum, chunkChecksums: none, release: noop }
    const blob = { encoded, body, options }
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
