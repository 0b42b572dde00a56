// Reads request bodies. Aborts those that stall for too long or arrive below the minimum rate, because such a client would hold its
// slot forever.
import { noteGarbage } from '@backpack/system'
import type { IncomingMessage } from 'node:http'
import { DigestCheck } from './body-digests.js'
import type { ServerLimits } from '../server-limits.js'
import { shareTick } from '@backpack/system'

const digestMismatch = 'The body does not match the digest in its headers: send it again'

export interface BodyErrors {
  /** The client is gone, or the body has another length than it announced. */
  readonly cutShort: (message: string, cause?: unknown) => Error
  readonly tooSlow: (message: string) => Error
  /** The body does not match the digest that the client gave for it. */
  readonly damaged: (message: string) => Error
}

/** Who sends a body. */
export interface BodySender {
  /** Identifies the client among those that share a limit, like clientOfAddress(). */
  readonly client: string
  /** How long the client may send nothing. Default: the value in the limits. */
  readonly silenceMs?: number | undefined
}

/** A body that is read without a BodyReader. */
export interface BodyWatch {
  /** Call this with the number of bytes received. */
  add(bytes: number): void
  /** Call this when no more bytes are needed. */
  end(): void
}

interface Reading {
  readonly silenceMs: number
  windowBytes: number
  windowEndsMs: number
  /** The value of windowBytes at the last check, and since when it has not changed. */
  seenBytes: number
  silentSinceMs: number
  /** Undefined while no read is waiting for the client. */
  fail: ((error: Error) => void) | undefined
}

export class BodyReader {
  readonly #readings = new Set<Reading>()
  readonly #limits: ServerLimits
  readonly #errors: BodyErrors
  readonly #stopChecks: () => void

  constructor(limits: ServerLimits, errors: BodyErrors) {
    this.#limits = limits
    this.#errors = errors
    this.#stopChecks = shareTick(limits.checkEveryMs, () => this.#check())
  }

  /**
   * Returns all bytes of a body that announced `sizeBytes`. Reading by events is cheaper than an iterator. When it rejects, the
   * request stays open, so that a response can still be sent.
   */
  collect(request: IncomingMessage, sizeBytes: number, silenceMs?: number): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = []
      let receivedBytes = 0
      const settle = (error?: Error) => {
        if (!this.#readings.delete(reading)) return
        if (error === undefined) resolve(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks))
        else reject(error)
        chunks.length = 0
      }
      const check = DigestCheck.of(request.headers)
      const settleWhole = () =>
        settle(check?.fits() === false ? this.#errors.damaged(digestMismatch) : undefined)
      const cutShort = () => {
        if (this.#readings.has(reading)) settle(this.#errors.cutShort(mismatch(sizeBytes, receivedBytes)))
      }
      const reading = this.#begin(settle, silenceMs)
      request.on('data', (chunk: Buffer) => {
        if (!this.#readings.has(reading)) return
        receivedBytes += chunk.length
        reading.windowBytes += chunk.length
        chunks.push(chunk)
        check?.add(chunk)
      })
      request.on('end', () => (receivedBytes === sizeBytes ? settleWhole() : cutShort()))
      request.on('error', cutShort)
      request.on('close', cutShort)
      // The client may have gone before this call.
      if (request.destroyed) cutShort()
    })
  }

  /** Yields the chunks of a body as they arrive. When it throws, the request stays open, so that a response can still be sent. */
  async *chunks(request: IncomingMessage, silenceMs?: number): AsyncGenerator<Buffer, void, undefined> {
    const reading = this.#begin(undefined, silenceMs)
    const chunks = request.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer, void>
    let receivedBytes = 0
    const check = DigestCheck.of(request.headers)
    let known: Error | undefined
    try {
      while (true) {
        const next = await new Promise<IteratorResult<Buffer, void>>((resolve, reject) => {
          reading.fail = (error) => {
            known = error
            reject(error)
          }
          chunks.next().then(resolve, reject)
        })
        reading.fail = undefined
        if (next.done === true) {
          if (check?.fits() === false) known = this.#errors.damaged(digestMismatch)
          if (known !== undefined) throw known
          return
        }
        check?.add(next.value)
        noteGarbage(next.value.length)
        receivedBytes += next.value.length
        reading.windowBytes += next.value.length
        const usedSinceMs = performance.now()
        yield next.value
        // The time spent processing the chunk does not count against the client.
        reading.windowEndsMs += performance.now() - usedSinceMs
      }
    } catch (cause) {
      if (known !== undefined) throw known
      throw this.#errors.cutShort(`The upload ended after ${receivedBytes} bytes`, cause)
    } finally {
      this.#readings.delete(reading)
    }
  }

  /** Applies the same limits to a body that is read elsewhere. `fail` is called once if the body violates them. */
  watch(fail: (error: Error) => void): BodyWatch {
    const end = () => void this.#readings.delete(reading)
    const reading = this.#begin((error) => {
      end()
      fail(error)
    })
    return { add: (bytes) => void (reading.windowBytes += bytes), end }
  }

  close(): void {
    this.#stopChecks()
  }

  #begin(fail: Reading['fail'], silenceMs = this.#limits.bodySilenceMs): Reading {
    const nowMs = performance.now()
    const windowEndsMs = nowMs + this.#limits.bodyWindowMs
    const reading = { silenceMs, windowBytes: 0, windowEndsMs, seenBytes: 0, silentSinceMs: nowMs, fail }
    this.#readings.add(reading)
    return reading
  }

  #check(): void {
    const nowMs = performance.now()
    const { bodyWindowMs, bodyBytesPerSecondMin, slowClientsMax = 0 } = this.#limits
    const isCrowded = this.#readings.size > slowClientsMax
    for (const reading of this.#readings) {
      const { fail, windowBytes, windowEndsMs, seenBytes } = reading
      if (fail === undefined || windowBytes !== seenBytes) {
        reading.seenBytes = windowBytes
        reading.silentSinceMs = nowMs
      }
      if (fail === undefined) continue
      if (nowMs - reading.silentSinceMs >= reading.silenceMs) {
        fail(this.#errors.tooSlow(`The upload sent no data for ${reading.silenceMs / 1000} s`))
        continue
      }
      if (nowMs < windowEndsMs) continue
      reading.windowBytes = 0
      reading.seenBytes = 0
      reading.windowEndsMs = nowMs + bodyWindowMs
      if (isCrowded && windowBytes < (bodyBytesPerSecondMin * bodyWindowMs) / 1000) {
        fail(this.#errors.tooSlow(`An upload must send at least ${bodyBytesPerSecondMin} bytes per second`))
      }
    }
  }
}

function mismatch(announcedBytes: number, receivedBytes: number): string {
  return `Expected ${announcedBytes} bytes, but received ${receivedBytes}`
}
