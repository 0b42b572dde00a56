// A body that can go from the buffer of a store's connection straight to a client. Copying each chunk into a stream costs more than
// receiving and sending it.
import { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'

/**
 * Takes the next bytes of a body, and must not throw. If it returns false, no others follow until it calls `resume`. Bytes that are
 * reused are overwritten once it has returned true or called `resume`.
 */
export type ChunkSink = (bytes: Buffer, resume: () => void, isReused: boolean) => boolean

/** Copying this much costs less than pausing. A short response thus ends even if nobody reads it. */
const copiedBytesMax = 16 * 1024

export interface StreamedBodyOptions {
  readonly highWaterMark: number
  /** Called when the stream is first read. */
  readonly onStart?: () => void
  /** Called when the stream is destroyed, also after its end. */
  readonly onClose: (error: Error | null) => void
}

/** An ordinary stream for its reader. Only forwardBody() gets bytes that are reused; others get copies. */
export class StreamedBody extends Readable {
  /** Set by forwardBody(). */
  sink: ChunkSink | undefined
  readonly #onClose: StreamedBodyOptions['onClose']
  #onRead: (() => void) | undefined
  #hasReader = false

  constructor({ highWaterMark, onStart, onClose }: StreamedBodyOptions) {
    super({ highWaterMark })
    this.#onRead = onStart
    this.#onClose = onClose
    // A reader gets the error anyway. Without this listener, an error without a reader would end the process.
    this.on('error', () => undefined)
  }

  /** Adds the next bytes. End the body with push(null). */
  readonly add: ChunkSink = (bytes, resume, isReused) => {
    // The reader may not need a copy, so the bytes stay where they are until it is known.
    if (isReused && !this.#hasReader && bytes.length > copiedBytesMax) {
      this.#onRead = () => {
        if (this.add(bytes, resume, true)) resume()
      }
      return false
    }
    const isNext = this.readableLength === 0 && this.readableFlowing === true && !this.destroyed
    if (isNext && this.sink !== undefined) return this.sink(bytes, resume, isReused)
    if (this.push(isReused ? Buffer.from(bytes) : bytes)) return true
    this.#onRead = resume
    return false
  }

  /** Yields the chunks without copying them. Each is valid only until the next one is requested. It destroys the stream at its end. */
  async *lend(): AsyncGenerator<Buffer, void, undefined> {
    let next = Promise.withResolvers<[bytes: Buffer, resume: () => void]>()
    const ended = forwardBody(this, (bytes, resume) => {
      next.resolve([bytes, resume])
      return false
    })
    try {
      for (let chunk; (chunk = await Promise.race([next.promise, ended])) !== undefined;) {
        next = Promise.withResolvers()
        yield chunk[0]
        chunk[1]()
      }
    } finally {
      this.destroy()
    }
  }

  override _read(): void {
    const onRead = this.#onRead
    this.#hasReader = true
    this.#onRead = undefined
    onRead?.()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#onClose(error)
    done(error)
  }
}

/** Resolves when the sink has taken all of a stream. Rejects if the stream fails or is destroyed. */
export async function forwardBody(body: Readable, sink: ChunkSink): Promise<void> {
  let onTaken: (() => void) | undefined
  let isTaken = true
  const resume = () => {
    isTaken = true
    onTaken?.()
    body.resume()
  }
  if (body instanceof StreamedBody) body.sink = sink
  body.on('data', (bytes: Buffer) => {
    isTaken = sink(bytes, resume, false)
    if (!isTaken) body.pause()
  })
  await finished(body)
  if (!isTaken) await new Promise<void>((resolve) => (onTaken = resolve))
}
