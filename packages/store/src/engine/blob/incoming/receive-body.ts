// Receives a complete body. Up to 1 MiB it is kept in memory, and up to 16 MiB too if it arrives quickly and there is plenty of
// memory. A few larger ones at a time go straight to the tail of a volume. All these are written only once. Others go to a file in
// `incoming/` first.
import { crc32 } from '@backpack/protocol'
import type { SpaceGuard } from '@backpack/system'
import { setImmediate } from 'node:timers/promises'
import type { DiskFiles } from '../../disk/disk-files.js'
import { StoreError } from '../../../errors.js'
import { heldBytesMax } from '../../options.js'
import { chunkBytes, wholeChecksumBytesMax } from '../../volume/needle-format.js'
import type { VolumeWriter } from '../volume-writer.js'
import type { NeedleData } from '../write-needles.js'
import { ArrivingBody, type TakeTail, IncomingFile } from './arriving-body.js'
import { BodySums, type Sums } from './body-sums.js'
import type { MemoryBudget } from './memory-budget.js'

/** The memory that a body in a file is charged for: one chunk that is collected and one that is written. */
const streamBytes = 2 * chunkBytes

/** How long a body above 1 MiB may stay in memory while it is incomplete. */
export const heldMsMax = 2_000
/** The first mebibyte of a larger body must arrive within this time. Otherwise a slow client would monopolize the tail of a volume. */
export const quickMsMax = 500
/** How much of a body is checksummed before yielding to the event loop. */
const yieldBytes = 1024 * 1024

/** A complete body whose checksums were computed while it arrived. */
export class SummedBody {
  readonly bytes: Buffer
  readonly sums: Sums

  constructor(bytes: Buffer, sums: Sums) {
    this.bytes = bytes
    this.sums = sums
  }
}

/**
 * The source of a body. A function is called when there is memory for the announced bytes, and must return all of them. It is for
 * bodies up to 16 MiB that should not be received until they are admitted.
 */
export type BodySource = Uint8Array | AsyncIterable<Uint8Array> | (() => Promise<Uint8Array | SummedBody>)

/** A received body. release() frees its memory and removes its file. */
export interface ReceivedBody {
  readonly data: NeedleData
  /** Only this writer can append the body. Undefined: any can. */
  readonly writer?: Pick<VolumeWriter, 'append'> | undefined
  readonly dataLength: number
  readonly dataChecksum: number
  readonly chunkChecksums: readonly number[]
  release(): Promise<void> | void
}

export interface ReceiveOptions {
  readonly files: DiskFiles
  readonly directory: string
  readonly budget: MemoryBudget
  readonly blobBytesMax: number
  /** The largest body that is kept in memory. */
  readonly heldBytesMax: number
  readonly takeTail: TakeTail
  /** The file gets this number as its name. */
  readonly id: number
  /** The size that the sender announced. Any other length is refused with LENGTH_MISMATCH. */
  readonly sizeBytes: number | undefined
  readonly signal: AbortSignal | undefined
  /** The client that sends the body and is charged for it. */
  readonly client: string | undefined
  readonly space: SpaceGuard
  /** See EncodedPut. */
  readonly isUrgent: boolean
}

/**
 * Throws BLOB_TOO_LARGE, LENGTH_MISMATCH, LENGTH_REQUIRED (an empty stream), STORE_BUSY, DISK_FULL, WRITE_FAILED and ABORTED. Nothing is
 * left on disk or in memory after an error.
 */
export async function receiveBody(source: BodySource, options: ReceiveOptions): Promise<ReceivedBody> {
  const { budget, sizeBytes, blobBytesMax, client } = options
  const announced = source instanceof Uint8Array ? source.byteLength : sizeBytes
  if (announced !== undefined && announced > blobBytesMax) {
    throw new StoreError(
      'BLOB_TOO_LARGE',
      `A blob may have at most ${blobBytesMax} bytes, this one has ${announced}`,
    )
  }
  const isHeld = announced !== undefined && mayHold(source, announced, options)
  const chargedBytes = isHeld ? announced : wholeChecksumBytesMax + streamBytes
  if (!budget.tryTake(chargedBytes, client)) await budget.take(chargedBytes, client)
  const charge = new Charge(budget, chargedBytes, client)
  try {
    const given = typeof source === 'function' ? await source() : source
    if (given instanceof SummedBody) return held([given.bytes], given.sums, charge)
    if (!(given instanceof Uint8Array)) return await receiveStream(given, charge, { ...options, isHeld })
    if (sizeBytes !== undefined && given.byteLength !== sizeBytes) {
      throw new StoreError('LENGTH_MISMATCH', `Expected ${sizeBytes} bytes, but got ${given.byteLength}`)
    }
    if (!isHeld) return await receiveStream([given], charge, { ...options, sizeBytes: announced, isHeld })
    const bytes = toBuffer(given)
    if (bytes.length > wholeChecksumBytesMax) return held([bytes], await sumsOf(bytes), charge)
    return held([bytes], { dataLength: bytes.length, dataChecksum: crc32(bytes), chunkChecksums: [] }, charge)
  } catch (error) {
    charge.release()
    throw error
  }
}

function mayHold(source: BodySource, sizeBytes: number, options: ReceiveOptions): boolean {
  const { budget, client } = options
  // A function returns everything at once, so there must be memory for it.
  if (typeof source === 'function') return sizeBytes <= heldBytesMax
  if (sizeBytes > options.heldBytesMax) return false
  return sizeBytes <= wholeChecksumBytesMax || budget.isPlenty(sizeBytes, client)
}

class Charge {
  readonly #budget: MemoryBudget
  readonly #client: string | undefined
  #bytes: number

  constructor(budget: MemoryBudget, bytes: number, client: string | undefined) {
    this.#budget = budget
    this.#bytes = bytes
    this.#client = client
  }

  shrinkTo(bytes: number): void {
    this.#budget.release(this.#bytes - bytes, this.#client)
    this.#bytes = bytes
  }

  release(): void {
    this.shrinkTo(0)
  }
}

async function receiveStream(
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  charge: Charge,
  options: ReceiveOptions & { readonly isHeld: boolean },
): Promise<ReceivedBody> {
  const { sizeBytes, signal, isHeld } = options
  const isLarge = sizeBytes !== undefined && sizeBytes > wholeChecksumBytesMax
  // This much of a body is enough to tell how fast it arrives.
  const quickBytes = Math.min(wholeChecksumBytesMax, options.heldBytesMax)
  const goesToTail = !isHeld && sizeBytes !== undefined && sizeBytes > options.heldBytesMax
  const spill = new Spill(charge, options)
  const onTimeout = () => spill.open()
  const chunks =
    (goesToTail || (isHeld && isLarge)) && Symbol.asyncIterator in source
      ? chunksInTime(source, { ms: goesToTail ? quickMsMax : heldMsMax, onTimeout })
      : source
  let receivedBytes = 0
  try {
    for await (const chunk of chunks) {
      throwIfAborted(signal)
      receivedBytes += chunk.byteLength
      if (sizeBytes !== undefined && receivedBytes > sizeBytes) break
      if (goesToTail) {
        if (receivedBytes >= quickBytes) await spill.open(() => options.takeTail(sizeBytes))
      } else if (!isHeld && (isLarge || receivedBytes > wholeChecksumBytesMax)) await spill.open()
      await spill.add(toBuffer(chunk))
    }
    throwIfAborted(signal)
    if (sizeBytes !== undefined && receivedBytes !== sizeBytes) {
      throw new StoreError('LENGTH_MISMATCH', `Expected ${sizeBytes} bytes, but received ${receivedBytes}`)
    }
    // A source that yields nothing has most likely failed.
    if (receivedBytes === 0 && sizeBytes === undefined)
      throw new StoreError(
        'LENGTH_REQUIRED',
        'The source of the blob is empty. To store an empty blob, pass `sizeBytes: 0`',
      )
    return await spill.finish()
  } catch (error) {
    await spill.discard()
    throw error
  }
}

/** Buffers the chunks of a body, and spills them to disk on request. */
class Spill {
  readonly #charge: Charge
  readonly #options: ReceiveOptions
  readonly #sums = new BodySums()
  #held: Buffer[] = []
  #opening: Promise<void> | undefined
  #body: ArrivingBody | undefined

  constructor(charge: Charge, options: ReceiveOptions) {
    this.#charge = charge
    this.#options = options
  }

  /** Later chunks go to the same destination. Without `take`, or if it finds none, that is a file in `incoming/`. */
  open(take?: () => ReturnType<TakeTail>): Promise<void> {
    this.#opening ??= this.#open(take)
    return this.#opening
  }

  async #open(take?: () => ReturnType<TakeTail>): Promise<void> {
    const { files, directory, id, blobBytesMax: bytesMax, space, isUrgent } = this.#options
    const destination = (await take?.()) ?? (await IncomingFile.create(files, directory, id))
    this.#body = new ArrivingBody(destination, { bytesMax, space, isUrgent })
    for (const chunk of this.#held.splice(0)) await this.#body.add(chunk)
    this.#charge.shrinkTo(streamBytes)
  }

  add(chunk: Buffer): Promise<void> | undefined {
    if (this.#body !== undefined) return this.#body.add(chunk)
    this.#held.push(chunk)
    this.#sums.add(chunk)
    return undefined
  }

  async finish(): Promise<ReceivedBody> {
    const body = this.#body
    if (body === undefined) {
      const sums = this.#sums.finish()
      this.#charge.shrinkTo(sums.dataLength)
      return held(this.#held, sums, this.#charge)
    }
    const sums = await body.finish()
    const { data, writer } = body.destination
    return {
      data,
      writer,
      ...sums,
      release: () => {
        this.#charge.release()
        return body.discard()
      },
    }
  }

  async discard(): Promise<void> {
    await this.#body?.discard()
  }
}

function held(data: readonly Buffer[], sums: Sums, charge: Charge): ReceivedBody {
  // Field by field: spreading an object costs too much for a small body.
  const { dataLength, dataChecksum, chunkChecksums } = sums
  return { data, dataLength, dataChecksum, chunkChecksums, release: () => charge.release() }
}

async function sumsOf(bytes: Buffer): Promise<Sums> {
  const sums = new BodySums()
  for (let at = 0; at < bytes.length; at += yieldBytes) {
    if (at > 0) await setImmediate()
    sums.add(bytes.subarray(at, at + yieldBytes))
  }
  return sums.finish()
}

function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true)
    throw new StoreError('ABORTED', 'The upload was aborted', { cause: signal.reason })
}

function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/**
 * Forwards the chunks of a body, and calls `onTimeout` once if it is not complete within `ms`. No chunk is forwarded while that runs, and
 * its error is thrown here.
 */
async function* chunksInTime(
  source: AsyncIterable<Uint8Array>,
  { ms, onTimeout }: { ms: number; onTimeout: () => Promise<void> },
): AsyncGenerator<Uint8Array, void, undefined> {
  let timeoutWork: Promise<void> | undefined
  const timer = setTimeout(() => {
    timeoutWork = onTimeout()
    // It may reject while no chunk is being awaited.
    timeoutWork.catch(() => undefined)
  }, ms)
  try {
    for await (const chunk of source) {
      await timeoutWork
      yield chunk
    }
    await timeoutWork
  } finally {
    clearTimeout(timer)
    await timeoutWork?.catch(() => undefined)
  }
}
