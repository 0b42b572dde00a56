// Collects requests for small photos while others are in flight to the same store, and sends them as one batch. A request to an
// idle store is sent at once. So no request waits for a batch to grow, and a busy store gets few requests with many photos each.
import {
  type BatchRecord,
  batchRecordBytes,
  batchRecordsMax,
  type BlobMetadata,
  crc32,
  type Fence,
  headerLines,
  headersToStore,
  nameOfPath,
  versionPattern,
  withExpected,
} from '@backpack/protocol'
import type { StoreNode, PutNodeOptions } from '../node-client.js'

/** For larger photos, the overhead of a separate request is negligible. */
export const batchedBytesMax = 256 * 1024
/** Excludes a store's reserved names, and characters that are invalid in a request target. */
const pathPattern = /^\/(?!-\/(?![bupe]\/)|stats)[!"$-~]{1,3072}$/
const typePattern = /^[ -~]{0,255}$/
const checksumPattern = /^[0-9a-f]{8}$/
const nothing = Buffer.alloc(0)
/** While the store processes one request, the next one is in transit. */
const inFlightMax = 2
/** When this many stores have requests, each gets one at a time. The others hide the round trip, and larger batches cost less per photo. */
const oneInFlightFromStores = 4
/** One more request is sent after this time if none has completed: a connection may be dead. */
const stallTimeoutMs = 250
/** A proxy in front of a store may refuse every batch. After a refusal, photos are sent separately for this long. */
const refusedMs = 5_000
/** A batch of this size keeps neither side busy for long. */
const bytesMax = 2 * 1024 * 1024

export interface FencedRecord extends BatchRecord {
  readonly fence?: Fence | undefined
  /** The size of the data that the response will have. It counts towards the size of the batch. */
  readonly responseBytes?: number
}

export interface BatchedRequest<Result> {
  /** Undefined if the photo must be sent in a separate request. */
  readonly recordOf: () => FencedRecord | undefined
  /** Sends the request without batching. */
  readonly alone: () => Promise<Result>
  readonly signal: AbortSignal | undefined
}

/** Undefined: the batch was refused. Otherwise a result or an error for each record. Throws NODE_AWAY. */
export type SendBatch<Result> = (
  node: StoreNode,
  records: readonly FencedRecord[],
) => Promise<readonly (Result | Error)[] | undefined>

interface Waiting<Result> {
  readonly photo: BatchedRequest<Result>
  readonly record: FencedRecord
  readonly resolve: (result: Result | Promise<Result>) => void
  readonly reject: (error: unknown) => void
}

/** For callers that have many requests, and prefer few batches to early responses. */
export interface Linger {
  /** A batch waits until it has this many requests, */
  readonly requestsMin: number
  /** but not longer than this. */
  readonly waitMs: number
  /** For requests that wait for the disk, which would be idle between two batches. */
  readonly isUnlimited?: boolean
}

/** Waits only for the requests of the same iteration of the event loop. */
export const sameTurn: Linger = { requestsMin: 1, waitMs: 0 }

export interface BatchingOptions {
  /** Default: a request to an idle store is sent at once. */
  readonly linger?: Linger
  /** Whether a store that has refused a batch gets none for a while. */
  readonly pausesAfterRefusal?: boolean
}

/** The requests that are queued or in flight for one store. */
interface StoreQueue<Result> {
  node: StoreNode
  inFlight: number
  waiting: Waiting<Result>[]
  isSending: boolean
  timer: NodeJS.Timeout | undefined
}

export class BatchedRequests<Result> {
  readonly #send: SendBatch<Result>
  readonly #linger: Linger | undefined
  readonly #pauseMs: number
  /** By address, on the clock of performance.now(). */
  readonly #pausedUntilMs = new Map<string, number>()
  /** By address, as long as a request is queued or in flight. */
  readonly #queues = new Map<string, StoreQueue<Result>>()

  constructor(send: SendBatch<Result>, { linger, pausesAfterRefusal = false }: BatchingOptions) {
    this.#pauseMs = pausesAfterRefusal ? refusedMs : 0
    this.#send = send
    this.#linger = linger
  }

  request(node: StoreNode, photo: BatchedRequest<Result>): Promise<Result> {
    const queue = this.#queueOf(node)
    const isIdle = this.#linger === undefined && queue.inFlight === 0 && queue.waiting.length === 0
    if (isIdle || photo.signal?.aborted === true || this.#isPaused(node)) {
      return this.#trackInFlight(queue, photo.alone)
    }
    const record = photo.recordOf()
    if (record === undefined) return photo.alone()
    queue.node = node
    return this.#enqueue(queue, photo, record)
  }

  #isPaused({ url }: StoreNode): boolean {
    const untilMs = this.#pausedUntilMs.get(url)
    return untilMs !== undefined && performance.now() < untilMs
  }

  #enqueue(queue: StoreQueue<Result>, photo: BatchedRequest<Result>, record: BatchRecord): Promise<Result> {
    const { signal } = photo
    let onAbort: () => void
    const result = new Promise<Result>((resolve, reject) => {
      const waiting = { photo, record, resolve, reject }
      queue.waiting.push(waiting)
      this.#sendSoon(queue)
      if (signal === undefined) return
      onAbort = () => {
        queue.waiting = queue.waiting.filter((each) => each !== waiting)
        reject(signal.reason as Error)
      }
      signal.addEventListener('abort', onAbort)
    })
    return signal === undefined ? result : result.finally(() => signal.removeEventListener('abort', onAbort))
  }

  #queueOf(node: StoreNode): StoreQueue<Result> {
    let queue = this.#queues.get(node.url)
    if (queue === undefined) {
      queue = { node, inFlight: 0, waiting: [], isSending: false, timer: undefined }
      this.#queues.set(node.url, queue)
    }
    return queue
  }

  async #trackInFlight<Value>(queue: StoreQueue<Result>, work: () => Promise<Value>): Promise<Value> {
    queue.inFlight++
    try {
      return await work()
    } finally {
      queue.inFlight--
      clearTimeout(queue.timer)
      queue.timer = undefined
      if (queue.waiting.length > 0) this.#sendSoon(queue)
      else if (queue.inFlight === 0) this.#queues.delete(queue.node.url)
    }
  }

  /** Requests that arrive in the same iteration of the event loop are batched. */
  #sendSoon(queue: StoreQueue<Result>): void {
    if (queue.isSending) return
    const { requestsMin, waitMs, isUnlimited = false } = this.#linger ?? sameTurn
    const isBusy =
      !isUnlimited && queue.inFlight >= (this.#queues.size < oneInFlightFromStores ? inFlightMax : 1)
    if (isBusy || queue.waiting.length < requestsMin) {
      const sendNext = () => {
        queue.timer = undefined
        this.#sendNext(queue)
      }
      queue.timer ??= setTimeout(sendNext, isBusy ? stallTimeoutMs : waitMs)
      return
    }
    queue.isSending = true
    setImmediate(() => {
      queue.isSending = false
      this.#sendNext(queue)
    })
  }

  #sendNext(queue: StoreQueue<Result>): void {
    const photos = takeBatch(queue)
    const [first] = photos
    if (first === undefined) return
    if (photos.length === 1) first.resolve(this.#trackInFlight(queue, first.photo.alone))
    else void this.#trackInFlight(queue, () => this.#sendBatch(queue.node, photos))
    if (queue.waiting.length > 0) this.#sendSoon(queue)
  }

  /** Never rejects. */
  async #sendBatch(node: StoreNode, photos: readonly Waiting<Result>[]): Promise<void> {
    try {
      const results = await this.#send(
        node,
        photos.map(({ record }) => record),
      )
      if (results === undefined) {
        this.#pausedUntilMs.set(node.url, performance.now() + this.#pauseMs)
        // The other requests were aborted, so nobody waits for them.
        const wanted = photos.filter(({ photo }) => photo.signal?.aborted !== true)
        for (const { photo, resolve } of wanted) resolve(photo.alone())
        return
      }
      for (const [at, { resolve, reject }] of photos.entries()) {
        const result = results[at] as Result | Error
        if (result instanceof Error) reject(result)
        else resolve(result)
      }
    } catch (error) {
      for (const { reject } of photos) reject(error)
    }
  }
}

function takeBatch<Result>(queue: StoreQueue<Result>): Waiting<Result>[] {
  let bytes = 0
  let count = 0
  for (const { record } of queue.waiting) {
    bytes += batchRecordBytes(record) + (record.responseBytes ?? 0)
    if (count > 0 && (bytes > bytesMax || count >= batchRecordsMax)) break
    count++
  }
  return queue.waiting.splice(0, count)
}

/** Undefined for anything unusual: that is sent as a PUT, so that it gets the same responses as always. */
export function recordOf(
  path: string,
  body: Buffer,
  { contentType = '', version, checksum, metadata }: PutNodeOptions,
  fence?: Fence,
): FencedRecord | undefined {
  const isPlain = pathPattern.test(path) && typePattern.test(contentType)
  const isKnown = version === undefined || (versionPattern.test(version) && version !== '0000000000000000')
  if (!isPlain || !isKnown || (checksum !== undefined && !checksumPattern.test(checksum))) return undefined
  const name = path.includes('%') ? nameOfPath(path) : path.slice(1)
  const encoded = metadata === undefined ? noMetadata : encodeMetadata(metadata)
  if (name === undefined || encoded === undefined) return undefined
  const record = {
    name,
    version: version === undefined ? 0n : BigInt(`0x${version}`),
    contentType: contentType.trim(),
    data: body,
    checksum: checksum === undefined ? crc32(body) : Number.parseInt(checksum, 16),
    expirySeconds: encoded.expirySeconds,
    metadata: encoded.lines,
    fence,
  }
  return fence?.expected === undefined ? record : withExpected(record, fence.expected)
}

interface EncodedMetadata {
  readonly lines: Buffer
  readonly expirySeconds: number
}

const noMetadata: EncodedMetadata = { lines: nothing, expirySeconds: 0 }

function encodeMetadata({ headers, expiresAtMs = 0 }: BlobMetadata): EncodedMetadata | undefined {
  try {
    const stored = headers === undefined ? undefined : headersToStore(headers)
    return {
      lines: stored === undefined ? nothing : headerLines(stored),
      // An HTTP date has a resolution of one second.
      expirySeconds: Math.floor(expiresAtMs / 1000),
    }
  } catch {
    return undefined
  }
}
