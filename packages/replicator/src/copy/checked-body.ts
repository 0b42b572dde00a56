// The bytes of a blob in transit from one node to another. The length, and the checksum in the source's ETag, are checked
// before the target gets the last chunk. So a blob that was damaged in transit is stored nowhere.
import type { Throttle } from '@backpack/system'
import type { NodeBlob } from '@backpack/store-client'
import { ClusterError, crc32 } from '@backpack/protocol'
import { Readable } from 'node:stream'

const etagChecksum = /-([0-9a-f]{8})"$/

/** The whole body. Throws COPY_DAMAGED and the errors of the stream. */
export async function readWhole(body: Readable, blob: NodeBlob): Promise<Buffer> {
  const chunks: Buffer[] = []
  const sum = new RunningSum(blob)
  for await (const chunk of body as AsyncIterable<Buffer>) {
    sum.add(chunk)
    chunks.push(chunk)
  }
  sum.check()
  return Buffer.concat(chunks)
}

export interface PassingBodyContext {
  readonly body: Readable
  readonly blob: NodeBlob
  /** Fetches the same body again. If its MAC cannot trail it, a body is read once to be signed, and once to be sent. */
  readonly again: () => Promise<Readable>
  readonly bandwidth: Throttle
  readonly signal: AbortSignal
  /** Called when all of the body was read and verified. */
  readonly onRead?: (() => void) | undefined
}

/** A body that is forwarded, throttled to the bandwidth limit. */
export class PassingBody {
  readonly #body: Readable
  readonly #blob: NodeBlob
  readonly #bandwidth: Throttle
  readonly #signal: AbortSignal
  readonly #again: () => Promise<Readable>
  readonly #onRead: PassingBodyContext['onRead']
  #opened = false
  /** The error from reading the body, including COPY_DAMAGED. If set, the failure is not the target's. */
  failure: { readonly error: unknown } | undefined

  constructor({ body, blob, again, bandwidth, signal, onRead }: PassingBodyContext) {
    this.#body = body
    this.#again = again
    this.#blob = blob
    this.#bandwidth = bandwidth
    this.#signal = signal
    this.#onRead = onRead
  }

  open(): Readable {
    return Readable.from(this.#chunks(), { objectMode: false, highWaterMark: 1 })
  }

  async *#chunks(): AsyncGenerator<Buffer, void, undefined> {
    const sum = new RunningSum(this.#blob)
    let held: Buffer | undefined
    try {
      const body = this.#opened ? await this.#again() : this.#body
      this.#opened = true
      for await (const chunk of body as AsyncIterable<Buffer>) {
        sum.add(chunk)
        await this.#bandwidth.take(chunk.length, this.#signal)
        if (held !== undefined) yield held
        held = chunk
      }
      sum.check()
    } catch (error) {
      this.failure = { error }
      throw error
    }
    this.#onRead?.()
    if (held !== undefined) yield held
  }
}

class RunningSum {
  readonly #blob: NodeBlob
  #bytes = 0
  #checksum = 0

  constructor(blob: NodeBlob) {
    this.#blob = blob
  }

  add(chunk: Buffer): void {
    this.#bytes += chunk.length
    this.#checksum = crc32(chunk, this.#checksum)
    if (this.#bytes > this.#blob.sizeBytes) this.#refuse(`more than its ${this.#blob.sizeBytes} bytes came`)
  }

  check(): void {
    const { sizeBytes, etag } = this.#blob
    if (this.#bytes !== sizeBytes) this.#refuse(`${this.#bytes} of its ${sizeBytes} bytes came`)
    const checksum = this.#checksum.toString(16).padStart(8, '0')
    if (etagChecksum.exec(etag)?.[1] !== checksum) this.#refuse(`its bytes have the checksum ${checksum}`)
  }

  #refuse(what: string): never {
    throw new ClusterError('COPY_DAMAGED', `The blob with ETag ${this.#blob.etag} came damaged: ${what}`)
  }
}
