// Sends one request to a node and reads the response. The deadline limits the node's silence. Time counts only while waiting for
// the node, not while waiting for this process or the body's source.
import { Readable } from 'node:stream'
import type { Dispatcher } from 'undici'
import { ClusterError } from '@backpack/protocol'
import type { SentBody } from './sent-body.js'

const readAheadBytes = 64 * 1024

export type ResponseHeaders = Readonly<Record<string, string | string[] | undefined>>

export interface NodeRequest {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE'
  /** Sent unchanged: nothing is resolved, merged or decoded. */
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: SentBody | undefined
  readonly signal?: AbortSignal | undefined
}

export interface NodeResponse {
  readonly status: number
  readonly headers: ResponseHeaders
  /** Read it to its end or destroy it: until then it holds a connection. It fails with the errors of exchange(). */
  readonly body: Readable
}

export interface ExchangePlace {
  readonly pool: Dispatcher
  /** The node in messages: `4 (http://…)`. */
  readonly nodeText: string
  readonly nodeId: string
  readonly silenceMsMax: number
}

/**
 * Resolves with the head of the response. Throws NODE_AWAY, NODE_REFUSED (a header that cannot be sent), the signal's reason when
 * it is aborted, or the error of the body's source.
 */
export function exchange(place: ExchangePlace, request: NodeRequest): Promise<NodeResponse> {
  return new Promise((resolve, reject) => new Exchange(place, request, { resolve, reject }).start())
}

interface Settle {
  resolve(response: NodeResponse): void
  reject(error: unknown): void
}

class Exchange implements Dispatcher.DispatchHandler {
  readonly #place: ExchangePlace
  readonly #request: NodeRequest
  readonly #settle: Settle
  readonly #onAbort = () => this.#fail(this.#request.signal?.reason)
  #controller: Dispatcher.DispatchController | undefined
  #timer: NodeJS.Timeout | undefined
  #overdue: NodeJS.Immediate | undefined
  /** The reason when the exchange ended early. */
  #failure: { readonly error: unknown } | undefined
  #responseBody: Readable | undefined
  #over = false

  constructor(place: ExchangePlace, request: NodeRequest, settle: Settle) {
    this.#place = place
    this.#request = request
    this.#settle = settle
  }

  start(): void {
    const { method, path, headers, body, signal } = this.#request
    if (signal?.aborted === true) {
      this.#settle.reject(signal.reason)
      return
    }
    signal?.addEventListener('abort', this.#onAbort, { once: true })
    // The wait for a free connection counts, too. So a dead node costs a request one timeout, not two.
    this.#setWaitingForNode(true)
    const outgoing =
      body?.outgoing((isWaiting) => this.#responseBody === undefined && this.#setWaitingForNode(isWaiting)) ??
      null
    // Without `reset: false`, undici closes the connection after every HEAD.
    const options = { method, path, headers: { ...headers }, body: outgoing as Buffer | null, reset: false }
    this.#place.pool.dispatch(options, this)
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    if (this.#failure !== undefined) {
      controller.abort(new Error('Nobody waits for this any more'))
      return
    }
    this.#controller = controller
    if (this.#request.body !== undefined) this.#setWaitingForNode(true)
  }

  onResponseStart(controller: Dispatcher.DispatchController, status: number, headers: ResponseHeaders): void {
    if (status < 200 || this.#failure !== undefined) return
    this.#responseBody = new Readable({
      highWaterMark: readAheadBytes,
      read: () => {
        if (this.#over) return
        this.#setWaitingForNode(true)
        controller.resume()
      },
      destroy: (error, done) => {
        if (!this.#over) this.#fail(error ?? new Error('The answer was not read to its end'))
        done(error)
      },
    })
    // A reader gets the error anyway. Without this listener, an error without a reader would end the process.
    this.#responseBody.on('error', () => undefined)
    this.#settle.resolve({ status, headers, body: this.#responseBody })
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void {
    const wantsMore = this.#responseBody?.push(chunk) ?? true
    this.#setWaitingForNode(wantsMore)
    if (!wantsMore) controller.pause()
  }

  onResponseEnd(): void {
    this.#end()
    this.#responseBody?.push(null)
  }

  onResponseError(_controller: Dispatcher.DispatchController, cause: Error): void {
    if (this.#over) return
    this.#fail(this.#request.body?.failure ?? this.#explain(cause))
  }

  #explain(cause: Error): ClusterError {
    if ((cause as NodeJS.ErrnoException).code !== 'UND_ERR_INVALID_ARG') {
      return nodeUnreachable(this.#place, cause.message, cause)
    }
    const { nodeId, nodeText } = this.#place
    const message = `This cannot be sent to store ${nodeText}: ${cause.message}`
    return new ClusterError('NODE_REFUSED', message, { nodeId, status: 400, code: 'BAD_REQUEST', cause })
  }

  /** Only the first failure is reported. The error may be `undefined`, because an abort can have that reason. */
  #fail(error: unknown): void {
    if (this.#over) return
    this.#failure = { error }
    this.#end()
    if (this.#responseBody === undefined) this.#settle.reject(error)
    else
      this.#responseBody.destroy(error instanceof Error ? error : new Error(String(error), { cause: error }))
    this.#controller?.abort(new Error('The request was given up'))
  }

  #end(): void {
    this.#over = true
    clearTimeout(this.#timer)
    clearImmediate(this.#overdue)
    this.#request.body?.destroy()
    this.#request.signal?.removeEventListener('abort', this.#onAbort)
  }

  #setWaitingForNode(isWaiting: boolean): void {
    clearImmediate(this.#overdue)
    if (this.#over || !isWaiting) {
      clearTimeout(this.#timer)
      this.#timer = undefined
    } else if (this.#timer !== undefined) {
      this.#timer.refresh()
    } else {
      this.#timer = setTimeout(() => this.#onSilence(), this.#place.silenceMsMax)
    }
  }

  /** If this process was busy for that long, the node's response may still be waiting to be read. It is read first. */
  #onSilence(): void {
    this.#timer = undefined
    this.#overdue = setImmediate(() => {
      this.#fail(nodeUnreachable(this.#place, `it said nothing for ${this.#place.silenceMsMax} ms`))
    })
  }
}

export function nodeUnreachable(
  { nodeText, nodeId }: Pick<ExchangePlace, 'nodeText' | 'nodeId'>,
  reason: string,
  cause?: unknown,
): ClusterError {
  return new ClusterError('NODE_AWAY', `Store ${nodeText} is away: ${reason}`, { nodeId, cause })
}
