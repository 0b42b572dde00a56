// The bytes of a blob on their way from one node to another. The length, and the checksum in the source's ETag, are checked
// before the target gets the last piece. So a blob that was damaged on the way is stored nowhere.
import type { NodeBlob } from '@backpack/store-client'
import { ClusterError, crc32 } from '@backpack/protocol'
import { Readable } from 'node:stream'
import type { BandwidthLimit } from './bandwidth-limit.js'

const etagChecksum = /-([0-9a-f]{8})"$/

/** The whole body. Throws COPY_DAMAGED and the errors of the stream. */
export async function readWhole(body: Readable, blob: NodeBlob): Promise<Buffer> {
  const parts: Buffer[] = []
  const sum = new RunningSum(blob)
  for await (const part of body as AsyncIterable<Buffer>) {
    sum.add(part)
    parts.push(part)
  }
  sum.check()
  return Buffer.concat(parts)
}

export interface PassingBodyContext {
  readonly body: Readable
  readonly blob: NodeBlob
  /** Gets the same body again. A body that must be signed is read once for that, and once to be sent. */
  readonly again: () => Promise<Readable>
  readonly bandwidth: BandwidthLimit
  readonly signal: AbortSignal
}

/** A body that is passed on, no faster than the limit allows. */
export class PassingBody {
  readonly #body: Readable
  readonly #blob: NodeBlob
  readonly #bandwidth: BandwidthLimit
  readonly #signal: AbortSignal
  readonly #again: () => Promise<Readable>
  #opened = false
  /** The error of reading the body, also COPY_DAMAGED. Then the target is not to blame. */
  failure: { readonly error: unknown } | undefined

  constructor({ body, blob, again, bandwidth, signal }: PassingBodyContext) {
    this.#body = body
    this.#again = again
    this.#blob = blob
    this.#bandwidth = bandwidth
    this.#signal = signal
  }

  open(): Readable {
    return Readable.from(this.#pieces(), { objectMode: false, highWaterMark: 1 })
  }

  async *#pieces(): AsyncGenerator<Buffer, void, undefined> {
    const sum = new RunningSum(this.#blob)
    let held: Buffer | undefined
    try {
      const body = this.#opened ? await this.#again() : this.#body
      this.#opened = true
      for await (const part of body as AsyncIterable<Buffer>) {
        sum.add(part)
        await this.#bandwidth.take(part.length, this.#signal)
        if (held !== undefined) yield held
        held = part
      }
      sum.check()
    } catch (error) {
      this.failure = { error }
      throw error
    }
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

  add(part: Buffer): void {
    this.#bytes += part.length
    this.#checksum = crc32(part, this.#checksum)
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
