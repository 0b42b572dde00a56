// One request to a node, between a transport and the caller's handler. It has the deadline, which limits the node's silence: time
// counts only while waiting for the node, not while waiting for this process, the handler or the body's source.
import { ClusterError, type Fence, messageOf } from '@backpack/protocol'
import { setMaxListeners } from 'node:events'
import type { StoreNode } from '../node-client.js'
import { nodeUnreachable, showNode } from '../node-responses.js'
import type {
  RecognizedHead,
  RequestController,
  ResponseChunk,
  ResponseHandler,
  ResponseHead,
  Transport,
  TransportHandler,
  TransportRequest,
} from '../transports/transport.js'
import type { NodeLoad } from './node-load.js'
import type { SentBody } from './sent-body.js'
import type { StoreFences } from './store-fences.js'
import { diskSlowError, type DiskVerdict, type DiskWatch, watchEveryMs } from './disk-watch.js'

export interface StoreRequest extends TransportRequest {
  readonly body?: SentBody | undefined
  /** CRC-32 of the body, as eight hex digits. Required when requests are signed, unless the body is still arriving. */
  readonly checksum?: string | undefined
  readonly isArriving?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  /** Only for a store that checks fences. A GET or HEAD gets its fence from dispatch(). */
  readonly fence?: Fence | undefined
  /** Whether the node may get the request twice. 'rarely': that does no harm, but must not be the rule. Default: never. */
  readonly mayRepeat?: 'freely' | 'rarely' | undefined
  /** The wait for a free connection is not the node's silence, because slow clients of this process may hold all of them. */
  readonly mayQueue?: boolean | undefined
  /** Asked while the request waits for the node's disk. If it returns true, the request fails with AbandonedRequest. */
  readonly isAbandoned?: (() => boolean) | undefined
}

/** It has no code, so that no caller takes it for a failure of the node. */
export class AbandonedRequest extends Error {
  override readonly name = 'AbandonedRequest'
}

/** How many further periods of silence a request may wait for a node that is busy with others. */
const busyPeriodsMax = 14
/** A response gives up its slot after this much, or when its handler pauses it, so that downloads cannot hold all slots. */
const slotBytesMax = 256 * 1024

/**
 * The handler's errors are NODE_AWAY, NODE_REFUSED (a request that cannot be sent), the reason of an abort, and the error of the body's
 * source.
 */
export class Exchange implements TransportHandler, RequestController {
  readonly node: StoreNode
  readonly request: StoreRequest
  /** Set if the request has a fence. */
  fences: StoreFences | undefined
  /** Tells whether the node's disk delays the response. Set it before send(). */
  diskWatch: DiskWatch | undefined
  readonly #handler: ResponseHandler
  readonly #silenceMsMax: number
  readonly #load: NodeLoad | undefined
  /** Undefined until the request has a slot. */
  #sentAtMs: number | undefined
  #busyPeriods = 0
  /** With a watch, a period of silence is measured in steps. A pause of this process counts as one step. */
  #silentSteps = 0
  /** The last verdict of this period that explained the silence. */
  #verdict: DiskVerdict | undefined
  #hasHead = false
  #signed: TransportRequest
  #transports: readonly Transport[] | undefined
  #nextTransport = 0
  #controller: RequestController | undefined
  #timer: NodeJS.Timeout | undefined
  #overdue: NodeJS.Immediate | undefined
  #hasEntered = false
  #receivedBytes = 0
  #isPaused = false
  #isOver = false

  constructor(
    node: StoreNode,
    request: StoreRequest,
    handler: ResponseHandler,
    silenceMsMax: number,
    load?: NodeLoad,
  ) {
    this.#load = load
    if (load !== undefined) load.requests++
    this.node = node
    this.request = request
    this.#signed = request
    this.#handler = handler
    this.#silenceMsMax = silenceMsMax
    if (request.signal === undefined) return
    // Requests to all nodes can share one signal.
    setMaxListeners(0, request.signal)
    request.signal.addEventListener('abort', this)
  }

  /** Uses the first transport that can carry the request. */
  send(signed: TransportRequest, transports: readonly Transport[]): void {
    if (this.#isOver) return
    this.#signed = signed
    this.#transports = transports
    this.#hasEntered = true
    if (this.#load === undefined) this.onSlot()
    else this.#load.enter(this)
    // The wait for a slot ends in a timeout if the node responds to no other request.
    if (this.#sentAtMs === undefined) this.onProgress(true)
  }

  onSlot(): void {
    this.#sentAtMs = performance.now()
    try {
      this.#sendOnNext(undefined)
    } catch (error) {
      // The caller may be another request, which has just ended.
      this.abort(error)
    }
  }

  #leave(): void {
    if (!this.#hasEntered) return
    this.#hasEntered = false
    this.#load?.leave(this)
  }

  #sendOnNext(cause: Error | undefined): void {
    const transport = this.#transports?.[this.#nextTransport++]
    if (transport === undefined) {
      const message = `This cannot be sent to store ${showNode(this.node)}: ${cause?.message ?? 'no transport'}`
      const details = { nodeId: this.node.id, status: 400, code: 'BAD_REQUEST', cause }
      this.abort(new ClusterError('NODE_REFUSED', message, details))
      return
    }
    // The wait for a free connection counts, too. So a dead node costs a request one timeout, not two.
    this.onProgress(this.request.mayQueue !== true)
    const controller = transport.send(this.node.url, this.#signed, this)
    if (controller === undefined) this.#sendOnNext(cause)
    else this.#controller ??= controller
  }

  resume(): void {
    if (this.#isOver || !this.#isPaused) return
    this.#isPaused = false
    this.onProgress(true)
    this.#controller?.resume()
  }

  /** Only the first reason is reported. It may be anything, like that of a signal. */
  abort(reason: unknown): void {
    if (this.#isOver) return
    this.#end()
    this.#controller?.abort(new Error('The request was aborted'))
    this.#handler.onError(reason)
  }

  /** The listener of the request's signal. */
  handleEvent(): void {
    this.abort(this.request.signal?.reason)
  }

  onStart(): void {
    if (this.request.body !== undefined || this.request.mayQueue === true) this.onProgress(true)
  }

  onProgress(isWaiting: boolean): void {
    if (this.#overdue !== undefined) clearImmediate(this.#overdue)
    this.#overdue = undefined
    this.#silentSteps = 0
    this.#verdict = undefined
    if (isWaiting && !this.#isPaused && !this.#isOver) {
      this.#timer = this.#timer?.refresh() ?? this.#startTimer()
    } else if (this.#timer !== undefined) {
      clearTimeout(this.#timer)
      this.#timer = undefined
    }
  }

  get #stepMs(): number {
    return this.diskWatch === undefined ? this.#silenceMsMax : Math.min(watchEveryMs, this.#silenceMsMax)
  }

  #startTimer(): NodeJS.Timeout {
    return setTimeout(Exchange.#onTimer, this.#stepMs, this)
  }

  /** If this process was busy for that long, the node's response may still be waiting to be read. It is read first. */
  static #onTimer(exchange: Exchange): void {
    exchange.#timer = undefined
    exchange.#overdue = setImmediate(() => exchange.#onSilence())
  }

  #onSilence(): void {
    const { node } = this
    const current = this.diskWatch?.(node, this.#sentAtMs ?? 0)
    // Without a verdict, the node may be down, and only the timeout would show that.
    if (current !== undefined && !this.#hasHead && this.request.isAbandoned?.() === true)
      return this.abort(
        new AbandonedRequest('The client closed its connection while the request was waiting'),
      )
    // A response that has begun cannot move to another node.
    if (current === 'outrun' && !this.#hasHead) return this.abort(diskSlowError(node, current))
    const verdict = (this.#verdict = current ?? this.#verdict)
    if (++this.#silentSteps * this.#stepMs < this.#silenceMsMax) {
      this.#timer = this.#startTimer()
      return
    }
    const silenceMs = this.#silenceMsMax * ++this.#busyPeriods
    if ((verdict === 'busy' || this.#isNodeBusy()) && this.#busyPeriods <= busyPeriodsMax)
      this.onProgress(true)
    else if (verdict !== undefined) this.abort(diskSlowError(node, 'stalled'))
    else this.abort(nodeUnreachable(node, `it sent no data for ${silenceMs} ms`))
  }

  #isNodeBusy(): boolean {
    if (this.#load === undefined) return false
    if (this.#sentAtMs !== undefined) return this.#load.isBusy(this.#silenceMsMax)
    return performance.now() - this.#load.respondedAtMs < this.#silenceMsMax
  }

  /** A prompt response says nothing about the other sent requests: a store with a hung disk still responds from memory. */
  #noteHead(): void {
    this.#hasHead = true
    this.#busyPeriods = 0
    if (this.#load === undefined || this.#sentAtMs === undefined) return
    const nowMs = performance.now()
    this.#load.respondedAtMs = nowMs
    if (nowMs - this.#sentAtMs >= this.#silenceMsMax / 2) this.#load.heardAtMs = nowMs
  }

  onKnownHead(chunk: ResponseChunk): RecognizedHead | undefined {
    this.#noteHead()
    return this.#handler.onKnownHead?.(chunk)
  }

  onHead(head: ResponseHead): Buffer | undefined {
    this.#noteHead()
    const rejection = this.fences?.rejectionIn(this.node, head)
    if (rejection === undefined) return this.#handler.onHead(head, this)
    this.abort(rejection)
    return undefined
  }

  onData(chunk: ResponseChunk): boolean {
    this.#busyPeriods = 0
    this.#receivedBytes += chunk.end - chunk.start
    if (this.#receivedBytes > slotBytesMax) this.#leave()
    if (this.#isOver || this.#handler.onData(chunk)) return true
    this.#leave()
    this.#isPaused = true
    this.onProgress(false)
    return false
  }

  onEnd(): void {
    if (this.#isOver) return
    this.#end()
    try {
      this.#handler.onEnd()
    } catch (error) {
      // Nothing else would end the handler now.
      this.#handler.onError(error)
    }
  }

  onError(error: unknown): void {
    if (this.#isOver) return
    this.#end()
    const { node, request } = this
    this.#handler.onError(request.body?.failure ?? nodeUnreachable(node, messageOf(error), error))
  }

  onUnsupported(cause: Error): void {
    this.#controller = undefined
    if (!this.#isOver) this.#sendOnNext(cause)
  }

  #end(): void {
    this.#isOver = true
    if (this.#load !== undefined) this.#load.requests--
    this.#leave()
    this.onProgress(false)
    this.request.body?.destroy()
    this.request.signal?.removeEventListener('abort', this)
  }
}
