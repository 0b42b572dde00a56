// Receives a whole body before any store sees it, so that it can be sent again if a node fails. Small bodies are held in
// memory as one Buffer, and so are medium ones that arrive quickly. Others go to a spool file, and so do all while memory is short.
import { type ResendableBody, StreamedBody } from '@backpack/store-client'
import { type BodyErrors, type BodyReader, type BodySender, FairShares } from '@backpack/http-server'
import { formatChecksum, ClusterError, crc32 } from '@backpack/protocol'
import type { SpaceGuard } from '@backpack/system'
import { createHash, hash } from 'node:crypto'
import type { IncomingMessage } from 'node:http'
import { setImmediate } from 'node:timers/promises'
import type { BodyAttributes } from '../object-attributes.js'
import type { ImageFacts } from '../image-options.js'
import type { CoordinatorLimits } from '../limits.js'
import { isForm, openForm } from './form-file.js'
import { hashInThread } from './hash-threads.js'
import { SpoolFile } from './spool-file.js'
import { UploadBuffers } from './upload-buffers.js'

/** release() frees its memory or its file, and never throws. */
export interface ReceivedBody {
  readonly sizeBytes: number
  readonly body: ResendableBody
  /** The CRC-32 of the received bytes, eight hex digits. Always computed, because 5 KB take only 1 µs. */
  readonly checksum: string
  /** In hex, if it was computed while the body arrived. */
  readonly md5?: string | undefined
  /** The type of a file that came in a form, or the true type of an admitted image. */
  readonly contentType?: string | undefined
  /** Only of an admitted image. */
  readonly image?: ImageFacts | undefined
  /** For an object or a part. A `receive` function adds them. */
  readonly attributes?: BodyAttributes | undefined
  release(): void
}

/** What is known about stored bytes. A range has only its size. */
export interface StoredSums extends Pick<ReceivedBody, 'sizeBytes' | 'md5'> {
  readonly checksum?: string | undefined
}

/** Stands for the CRC-32 of a body that has not arrived yet. */
export const noChecksum = '00000000'

/** A large body that is still arriving. */
export interface ArrivingBody {
  readonly sizeBytes: number
  /** Yields the bytes as they arrive, but the last ones only after letGo(). Fails with LENGTH_MISMATCH if these never come. */
  readonly body: ResendableBody
  /**
   * Placeholders for the attributes that the received body will have, with values of the same lengths. Without them, a body that
   * has attributes is sent again.
   */
  readonly attributes?: BodyAttributes | undefined
  /** Call it when the body was received. */
  letGo(): void
  cutOff(): void
}

export interface UploadSender extends BodySender {
  /** Called when the first bytes of a large body have arrived, unless too many others are arriving. */
  readonly onArriving?: ((arriving: ArrivingBody) => void) | undefined
  /** Whether receiveParts() computes the `md5` of a body in a spool file, so that withMd5() need not read it. Default: no. */
  readonly needsMd5?: boolean | undefined
  /** receiveParts() calls it with the number of bytes so far. It throws to end the upload. */
  readonly checkSize?: ((sizeBytes: number) => void) | undefined
  /** If the size is unknown, an upper bound. It lets receiveParts() keep a large body in memory. */
  readonly bytesMax?: number | undefined
  /** Default: no. The plain API responds with 411, as in 2013. */
  readonly mayBeEmpty?: boolean | undefined
}

/** Reads the body of an upload when it is called, once. It should pass its arguments on to the receiver. */
export type ReceiveBody = (
  onArriving: UploadSender['onArriving'],
  needsMd5?: boolean,
  checkSize?: UploadSender['checkSize'],
) => Promise<ReceivedBody>

export interface ReceiverContext {
  readonly limits: CoordinatorLimits
  readonly spoolDirectory: string
  /** On the disk of this directory. */
  readonly spoolSpace: SpaceGuard
  readonly bodies: BodyReader
}

/** Holds a body, or its beginning. */
interface BodyMemory {
  /** False if the chunk does not fit. */
  tryAdd(chunk: Uint8Array): boolean
  /** Call it once. */
  bytes(): Buffer
  /** Call it once. The bytes may be overwritten afterwards. */
  release(): void
}

export class UploadReceiver {
  readonly buffers: UploadBuffers
  readonly #limits: CoordinatorLimits
  readonly #spoolDirectory: string
  readonly #bodies: BodyReader
  readonly #memory: FairShares
  readonly #spoolSpace: SpaceGuard
  #spoolFiles = 0
  #arriving = 0

  constructor({ limits, spoolDirectory, spoolSpace, bodies }: ReceiverContext) {
    this.#limits = limits
    this.buffers = new UploadBuffers(limits.bodyMemoryBytesMax / 2)
    this.#memory = new FairShares({ max: limits.bodyMemoryBytesMax, spareRatio: limits.spareRatio })
    this.#spoolDirectory = spoolDirectory
    this.#bodies = bodies
    this.#spoolSpace = spoolSpace
  }

  /** Memory charged for bodies in flight. */
  get memoryBytes(): number {
    return this.#memory.total
  }

  /** Applies the same limits to all bodies. */
  get bodies(): BodyReader {
    return this.#bodies
  }

  /** How many bodies in flight have a spool file. */
  get spoolFiles(): number {
    return this.#spoolFiles
  }

  /**
   * Receives the body of a request. `sizeBytes` is its Content-Length, undefined if it is chunked. Throws LENGTH_REQUIRED
   * (no bytes), LENGTH_MISMATCH (the client is gone), BLOB_TOO_LARGE, BODY_TOO_SLOW or SPOOL_FAILED, and leaves nothing
   * behind then.
   */
  async receiveRequest(
    request: IncomingMessage,
    sizeBytes: number | undefined,
    sender: UploadSender,
  ): Promise<ReceivedBody> {
    const { client, silenceMs, mayBeEmpty = false } = sender
    if (sizeBytes === 0 && !mayBeEmpty) throw emptyBodyError()
    this.checkSize(sizeBytes)
    const { method, headers } = request
    if (method === 'POST' && isForm(headers['content-type'])) {
      return this.#receiveForm(request, headers['content-type'], { ...sender, bytesMax: sizeBytes })
    }
    if (sizeBytes !== undefined && this.#takeMemory(client, sizeBytes))
      return this.#collect(request, sizeBytes, sender)
    return this.receiveParts(this.#bodies.chunks(request, silenceMs), sizeBytes, { ...sender, mayBeEmpty })
  }

  /**
   * Reserves memory for a body that other code reads. Returns a function that frees it, or undefined if the body must go through
   * receiveRequest(). Large bodies leave half of the memory to small ones.
   */
  tryHold(client: string, sizeBytes: number): (() => void) | undefined {
    const { memoryBodyBytesMax, quickBodyBytesMax, bodyMemoryBytesMax } = this.#limits
    const isPlenty = 2 * (this.#memory.total + sizeBytes) <= bodyMemoryBytesMax
    if (sizeBytes > memoryBodyBytesMax && (sizeBytes > quickBodyBytesMax || !isPlenty)) return undefined
    return this.#memory.take(client, sizeBytes) ? this.#releaserOf(client, sizeBytes, undefined) : undefined
  }

  /** Uses bytes without copying them; there may be none. Throws like receiveRequest(), and what `source` throws. */
  async receiveFrom(
    source: Uint8Array | AsyncIterable<Uint8Array>,
    sizeBytes: number | undefined,
    needsMd5 = false,
    checkSize?: UploadSender['checkSize'],
  ): Promise<ReceivedBody> {
    if (!(source instanceof Uint8Array)) {
      this.checkSize(sizeBytes)
      // Only the chunks of a small body are kept. A large one is copied to its own memory, or to a file.
      const isLent = source instanceof StreamedBody && (sizeBytes ?? 0) > this.#limits.memoryBodyBytesMax
      return this.receiveParts(isLent ? source.lend() : source, sizeBytes, {
        client: '',
        mayBeEmpty: true,
        needsMd5,
        checkSize,
      })
    }
    this.checkSize(source.byteLength)
    if (sizeBytes !== undefined && sizeBytes !== source.byteLength)
      throw mismatch(sizeBytes, source.byteLength)
    const body = Buffer.from(source.buffer, source.byteOffset, source.byteLength)
    return { sizeBytes: body.length, body, checksum: formatChecksum(crc32(body)), release: () => undefined }
  }

  /**
   * Like receiveFrom(), for bytes from a store whose checksums are known. It verifies their CRC-32, and trusts their MD5, which takes
   * many times as long. Also throws COPY_DAMAGED.
   */
  async receiveStored(
    source: AsyncIterable<Uint8Array>,
    { sizeBytes, checksum, md5 }: StoredSums,
    needsMd5 = false,
  ): Promise<ReceivedBody> {
    const received = await this.receiveFrom(source, sizeBytes, needsMd5 && md5 === undefined)
    if (received.checksum === (checksum ?? received.checksum))
      return { ...received, md5: md5 ?? received.md5 }
    received.release()
    throw new ClusterError('COPY_DAMAGED', 'The bytes that were read do not match their checksum: try again')
  }

  /** Whether the disk has room for a body that goes to a spool file. Throws SPOOL_FAILED. */
  async checkSpace(sizeBytes: number): Promise<void> {
    await this.#spoolSpace.refresh()
    this.#spoolSpace.check(sizeBytes)
  }

  /** Throws BLOB_TOO_LARGE. */
  checkSize(sizeBytes: number | undefined): void {
    if (sizeBytes !== undefined && sizeBytes > this.#limits.blobBytesMax) throw this.#tooLarge()
  }

  #tooLarge(): ClusterError {
    return new ClusterError('BLOB_TOO_LARGE', `A blob may have ${this.#limits.blobBytesMax} bytes`)
  }

  #takeMemory(client: string, bytes: number): boolean {
    return bytes <= this.#limits.memoryBodyBytesMax && this.#memory.take(client, bytes)
  }

  async #receiveForm(
    request: IncomingMessage,
    formType: string,
    { client, silenceMs, mayBeEmpty, bytesMax }: UploadSender,
  ): Promise<ReceivedBody> {
    const file = await openForm(this.#bodies.chunks(request, silenceMs), formType)
    try {
      return {
        ...(await this.receiveParts(file.bytes, undefined, { client, mayBeEmpty, bytesMax })),
        contentType: file.type,
      }
    } finally {
      await file.close()
    }
  }

  /** For a body with a known length, whose memory is already reserved. */
  async #collect(
    request: IncomingMessage,
    sizeBytes: number,
    { client, silenceMs }: BodySender,
  ): Promise<ReceivedBody> {
    const release = this.#releaserOf(client, sizeBytes, undefined)
    try {
      const body = await this.#bodies.collect(request, sizeBytes, silenceMs)
      return { sizeBytes, body, checksum: formatChecksum(crc32(body)), release }
    } catch (error) {
      release()
      throw error
    }
  }

  /** For a body that the caller reads and decodes. Throws like receiveRequest(), and what `source` throws. */
  async receiveParts(
    source: AsyncIterable<Uint8Array>,
    sizeBytes: number | undefined,
    { client, mayBeEmpty, onArriving, needsMd5, checkSize, bytesMax = 0 }: Omit<UploadSender, 'silenceMs'>,
  ): Promise<ReceivedBody> {
    const { memoryBodyBytesMax, blobBytesMax, quickBodyMs } = this.#limits
    const roomBytes = sizeBytes ?? bytesMax
    const isLarge = roomBytes > memoryBodyBytesMax
    let memory = isLarge ? this.#memoryOfLarge(client, roomBytes) : this.#memoryOfSmall(client)
    let receivedBytes = 0
    let sum = 0
    const md5 = needsMd5 === true ? createHash('md5') : undefined
    let spool: SpoolFile | undefined
    let isSentEarly = false
    const release = () => {
      memory?.release()
      this.#releaserOf(client, 0, spool)()
      memory = spool = undefined
    }
    const moveToSpool = async () => {
      await this.checkSpace(sizeBytes ?? 0)
      const file = (spool = new SpoolFile(this.#spoolDirectory, this.#spoolSpace))
      this.#spoolFiles++
      const maySendEarly = onArriving !== undefined && isLarge && sizeBytes !== undefined
      isSentEarly = maySendEarly && this.#arriving < this.#limits.sentEarlyMax
      if (isSentEarly) {
        this.#arriving++
        onArriving?.(arrivingIn(file, sizeBytes ?? 0))
      }
      if (memory === undefined) return
      const held = memory.bytes()
      md5?.update(held)
      await file.append(held)
      memory.release()
      memory = undefined
    }
    let moving: Promise<void> | undefined
    let timer: NodeJS.Timeout | undefined
    const onSlow = () => {
      // Nothing is sent to a store before the first bytes have arrived.
      if (receivedBytes > 0) (moving ??= moveToSpool()).catch(() => undefined)
      else {
        memory?.release()
        memory = undefined
      }
    }
    if (isLarge && memory !== undefined) timer = setTimeout(onSlow, quickBodyMs)
    try {
      for await (const chunk of source) {
        receivedBytes += chunk.byteLength
        if (receivedBytes > blobBytesMax) throw this.#tooLarge()
        checkSize?.(receivedBytes)
        sum = crc32(chunk, sum)
        if (moving === undefined && memory?.tryAdd(chunk) === true) continue
        await (moving ??= moveToSpool())
        md5?.update(chunk)
        await spool?.append(chunk)
      }
      clearTimeout(timer)
      await moving
      if (receivedBytes === 0 && mayBeEmpty !== true) throw emptyBodyError()
      if (sizeBytes !== undefined && sizeBytes !== receivedBytes) throw mismatch(sizeBytes, receivedBytes)
    } catch (error) {
      clearTimeout(timer)
      await moving?.catch(() => undefined)
      release()
      throw error
    } finally {
      if (isSentEarly) this.#arriving--
    }
    const whole = spool
    const body = whole === undefined ? (memory?.bytes() ?? Buffer.alloc(0)) : () => whole.read()
    return {
      sizeBytes: receivedBytes,
      body,
      checksum: formatChecksum(sum),
      md5: whole && md5?.digest('hex'),
      release,
    }
  }

  /** For a body that is small, or of unknown size. */
  #memoryOfSmall(client: string): BodyMemory | undefined {
    const { memoryBodyBytesMax } = this.#limits
    if (!this.#takeMemory(client, memoryBodyBytesMax)) return undefined
    const chunks: Uint8Array[] = []
    let heldBytes = 0
    return {
      tryAdd(chunk) {
        heldBytes += chunk.byteLength
        if (heldBytes <= memoryBodyBytesMax) chunks.push(chunk)
        return heldBytes <= memoryBodyBytesMax
      },
      bytes: () => Buffer.concat(chunks.splice(0)),
      release: this.#releaserOf(client, memoryBodyBytesMax, undefined),
    }
  }

  #memoryOfLarge(client: string, sizeBytes: number): BodyMemory | undefined {
    const release = this.tryHold(client, sizeBytes)
    if (release === undefined) return undefined
    const buffer = this.buffers.tryTake(sizeBytes)
    if (buffer === undefined) return void release()
    let heldBytes = 0
    return {
      tryAdd(chunk) {
        if (heldBytes + chunk.byteLength > sizeBytes) return false
        buffer.set(chunk, heldBytes)
        heldBytes += chunk.byteLength
        return true
      },
      bytes: () => buffer.subarray(0, heldBytes),
      release: () => {
        release()
        this.buffers.giveBack(buffer)
      },
    }
  }

  #releaserOf(client: string, chargedBytes: number, spool: SpoolFile | undefined): () => void {
    let released = false
    return () => {
      if (released) return
      released = true
      this.#memory.give(client, chargedBytes)
      if (spool === undefined) return
      this.#spoolFiles--
      void spool.close()
    }
  }
}

/** The main thread hashes at most so much of a body before it yields to the event loop. */
export const hashedAtOnceBytes = 1024 * 1024

/** Adds `md5` if the body lacks it. Throws SPOOL_FAILED. */
export async function withMd5(received: ReceivedBody): Promise<ReceivedBody> {
  const { body, sizeBytes } = received
  if (received.md5 !== undefined) return received
  if (Buffer.isBuffer(body)) {
    const [md5] = sizeBytes <= hashedAtOnceBytes ? [hash('md5', body)] : await hashInThread(body, ['md5'])
    return Object.assign(received, { md5 })
  }
  const md5 = createHash('md5')
  for await (const chunk of body()) md5.update(chunk as Buffer)
  return { ...received, md5: md5.digest('hex') }
}

/** Other requests are served between the slices. */
export async function* slicesOf(bytes: Buffer): AsyncGenerator<Buffer, void, undefined> {
  for (let at = 0; at < bytes.length; at += hashedAtOnceBytes) {
    if (at > 0) await setImmediate()
    yield bytes.subarray(at, at + hashedAtOnceBytes)
  }
}

function arrivingIn(spool: SpoolFile, sizeBytes: number): ArrivingBody {
  return {
    sizeBytes,
    body: () => spool.follow(),
    letGo: () => spool.letGo(),
    cutOff: () => spool.cutOff(),
  }
}

export const bodyErrors: BodyErrors = {
  cutShort: (message, cause) => new ClusterError('LENGTH_MISMATCH', message, { cause }),
  tooSlow: (message) => new ClusterError('BODY_TOO_SLOW', message),
  damaged: (message) => new ClusterError('CHECKSUM_MISMATCH', message),
}

function emptyBodyError(): ClusterError {
  return new ClusterError('LENGTH_REQUIRED', 'An upload here must have at least one byte')
}

function mismatch(announced: number, received: number): ClusterError {
  return new ClusterError('LENGTH_MISMATCH', `${announced} bytes were announced, ${received} came`)
}
