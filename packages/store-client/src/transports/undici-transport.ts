// The transport for any request and any HTTP server. It keeps one undici pool per store, and closes pools that were unused for a while.
import type { Socket } from 'node:net'
import type { buildConnector, Dispatcher } from 'undici'
import newConnector from 'undici/lib/core/connect.js'
import Pool from 'undici/lib/dispatcher/pool.js'
import type { ResponseHeaders } from '../node-client.js'
import { connectionKeyOf, type ExpectedPeer, PeerProof, PeerUnchecked } from './peer-proof.js'
import type {
  ConnectionLimits,
  RequestController,
  Transport,
  TransportHandler,
  TransportRequest,
} from './transport.js'

const unusedMs = 60_000
/** Frees the connection's place in the pool. Each request has a deadline of its own. */
const proofMsMax = 30_000

interface UsedPool {
  readonly pool: Dispatcher
  usedAtMs: number
}

export class UndiciTransport implements Transport {
  readonly #options: ConnectionLimits
  readonly #pools = new Map<string, UsedPool>()
  /** The connections whose peers have yet to prove themselves. No pool has them. */
  readonly #unproven = new Set<Socket>()
  #checkedAtMs = performance.now()

  constructor(options: ConnectionLimits) {
    this.#options = options
  }

  /** How many nodes have a pool. */
  get size(): number {
    return this.#pools.size
  }

  /** Requests beyond `connectionsPerNodeMax` wait for a connection. */
  send(
    url: string,
    { method, path, headers, body, peer }: TransportRequest,
    handler: TransportHandler,
  ): RequestController {
    const request = new UndiciRequest(handler, method === 'HEAD')
    const outgoing = body?.outgoing((isWaiting) => request.onBodyProgress(isWaiting)) ?? null
    // Without `reset: false`, undici closes the connection after every HEAD.
    this.#poolOf(url, peer).dispatch(
      { origin: url, method, path, headers, body: outgoing as Buffer | null, reset: false },
      request,
    )
    return request
  }

  #poolOf(url: string, peer: ExpectedPeer | undefined): Dispatcher {
    const nowMs = performance.now()
    if (nowMs - this.#checkedAtMs > unusedMs) this.#closeUnused(nowMs)
    const key = connectionKeyOf(url, peer)
    const used = this.#pools.get(key) ?? { pool: this.#open(url, peer), usedAtMs: nowMs }
    used.usedAtMs = nowMs
    this.#pools.set(key, used)
    return used.pool
  }

  #open(url: string, peer: ExpectedPeer | undefined): Dispatcher {
    const { connectionsPerNodeMax, connectMs, proxy } = this.#options
    // An Exchange enforces the response deadlines, to the millisecond. undici is only accurate to a second.
    const options = {
      connections: connectionsPerNodeMax,
      // The proof of a peer and the limit of connections assume HTTP/1.1.
      allowH2: false,
      connect: { timeout: connectMs },
      headersTimeout: 0,
      bodyTimeout: 0,
    }
    if (proxy !== undefined) return proxy(options, connectMs)
    return new Pool(
      url,
      peer === undefined ? options : { ...options, connect: this.#provingConnector(url, peer) },
    )
  }

  #provingConnector(url: string, peer: ExpectedPeer): buildConnector.connector {
    const connect = newConnector({ timeout: this.#options.connectMs, allowH2: false })
    return (options, callback) => {
      const proof = new PeerProof(peer)
      const end = (error: Error | undefined) => {
        if (!this.#unproven.delete(socket)) return
        socket.setTimeout(0).off('readable', onReadable)
        // undici must not read before the stream has noticed that its listener is gone.
        if (error === undefined) return process.nextTick(callback, null, socket)
        socket.destroy()
        if (error instanceof PeerUnchecked) connect(options, callback)
        else callback(error, null)
      }
      const onReadable = () => {
        const bytes = socket.read() as Buffer | null
        const result = bytes !== null && proof.add(bytes)
        if (result !== false) end(result === true ? undefined : result)
      }
      const socket = connect(options, (...[error]) => {
        if (error !== null) return end(error)
        socket.on('error', end).on('readable', onReadable).write(proof.requestTo(url), 'latin1')
        socket.setTimeout(proofMsMax, () => end(new Error(`it sent no data for ${proofMsMax} ms`)))
      })
      socket.once('close', () => end(new Error('The store has closed the connection')))
      this.#unproven.add(socket)
    }
  }

  /** A closed pool finishes its requests. The next request to the node opens a new pool. */
  #closeUnused(nowMs: number): void {
    this.#checkedAtMs = nowMs
    for (const [key, { pool, usedAtMs }] of this.#pools) {
      if (nowMs - usedAtMs <= unusedMs) continue
      this.#pools.delete(key)
      pool.close().catch(() => undefined)
    }
  }

  /** Closes every connection and aborts the requests on it. */
  async close(): Promise<void> {
    const pools = [...this.#pools.values()]
    this.#pools.clear()
    for (const socket of this.#unproven) socket.destroy()
    await Promise.all(pools.map(({ pool }) => pool.destroy()))
  }
}

class UndiciRequest implements Dispatcher.DispatchHandler, RequestController {
  readonly #isHead: boolean
  /** Undefined once the request is over. */
  #handler: TransportHandler | undefined
  /** Undefined while the request waits for a connection. */
  #controller: Dispatcher.DispatchController | undefined
  #hasHead = false
  /** The part of the handler's buffer that is not filled yet. */
  #unfilled: Buffer | undefined

  constructor(handler: TransportHandler, isHead: boolean) {
    this.#handler = handler
    this.#isHead = isHead
  }

  resume(): void {
    if (this.#handler !== undefined) this.#controller?.resume()
  }

  abort(reason: Error): void {
    const handler = this.#end()
    if (handler === undefined) return
    this.#controller?.abort(reason)
    handler.onError(reason)
  }

  onBodyProgress(isWaiting: boolean): void {
    if (!this.#hasHead) this.#handler?.onProgress(isWaiting)
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller
    if (this.#handler === undefined) controller.abort(new Error('The request was abandoned'))
    else this.#handler.onStart()
  }

  onResponseStart(
    _controller: Dispatcher.DispatchController,
    status: number,
    headers: ResponseHeaders,
  ): void {
    if (status < 200) return
    this.#hasHead = true
    const length = this.#isHead || status === 204 || status === 304 ? 0 : headers['content-length']
    const bodyBytes = Number.isSafeInteger(Number(length)) ? Number(length) : undefined
    this.#handler?.onProgress(true)
    this.#unfilled = this.#handler?.onHead({ status, headers, bodyBytes, bytes: undefined }, this)
  }

  onResponseData(controller: Dispatcher.DispatchController, memory: Buffer): void {
    const handler = this.#handler
    // After a pause, undici reports an empty chunk. A handler that paused for that too would never let the socket be read.
    if (handler === undefined || memory.length === 0) return
    handler.onProgress(true)
    if (this.#unfilled !== undefined) this.#unfilled = this.#unfilled.subarray(memory.copy(this.#unfilled))
    else if (!handler.onData({ memory, start: 0, end: memory.length, isReused: false })) controller.pause()
  }

  onResponseEnd(): void {
    this.#end()?.onEnd()
  }

  onResponseError(_controller: Dispatcher.DispatchController, cause: NodeJS.ErrnoException): void {
    if (cause.code === 'UND_ERR_INVALID_ARG') this.#end()?.onUnsupported(cause)
    else this.#end()?.onError(cause)
  }

  #end(): TransportHandler | undefined {
    const handler = this.#handler
    this.#handler = undefined
    return handler
  }
}
