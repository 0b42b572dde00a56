// The daemon's entry for clients in the same process. The frequent calls have their own handlers here, which share
// admitRequest() and the engine's calls with the fast path. Every other call goes to the routes. A call gets the same checks, metrics
// and log lines as a request from the port. Only the signature is left out, because whoever holds this object also holds the store.
import { faultOfHead, faultStatuses } from '@backpack/http-server'
import { type Fence, isShortage } from '@backpack/protocol'
import type { DirectCall, DirectStore } from '@backpack/store-client'
import { type DaemonLog, within } from '@backpack/system'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { HotReader } from '../../engine/blob/hot-reader.js'
import type { Store } from '../../store.js'
import { admitRequest } from '../admit-request.js'
import type { RequestAccess } from '../auth/request-access.js'
import { FastPathResponse } from '../fast-path/fast-path-response.js'
import type { HttpLimits } from '../http-limits.js'
import type { DaemonMetrics } from '../metrics.js'
import type { RequestLog } from '../request-log.js'
import { CallRequest, CallResponse } from './call-streams.js'
import { takeQuery } from './direct-queries.js'
import { DirectReads, type Respond } from './direct-reads.js'
import { DirectWrites } from './direct-writes.js'

export interface DirectCallsContext {
  readonly store: Store
  /** Undefined: every call goes to the routes. */
  readonly reader: HotReader | undefined
  readonly limits: HttpLimits
  readonly metrics: DaemonMetrics
  readonly log: DaemonLog
  readonly access: RequestAccess
  readonly logRequest: RequestLog | undefined
  readonly routing: (request: IncomingMessage, response: ServerResponse) => void
}

export class DirectCalls implements DirectStore {
  readonly storeUuid: string | undefined
  isOpen = true
  readonly #context: DirectCallsContext
  readonly #calls = new Set<DirectCall>()
  readonly #reads: DirectReads | undefined
  readonly #writes: DirectWrites | undefined
  readonly #takeQuery: (call: DirectCall) => boolean
  #onIdle: (() => void) | undefined

  constructor(context: DirectCallsContext) {
    this.#context = context
    const { store, reader, limits } = context
    this.storeUuid = store.uuid
    const shared = {
      ...context,
      response: new FastPathResponse(limits.keepAliveMs),
      route: (call: DirectCall) => this.#route(call),
      respond: this.#respond,
      count: (call: DirectCall, status: number) => this.#count(call, status),
    }
    this.#takeQuery = (call) => reader !== undefined && takeQuery(shared, call)
    this.#reads = reader && new DirectReads({ ...shared, reader })
    this.#writes = reader && new DirectWrites(shared)
  }

  lacks(name: string, fence: Fence | undefined, fences: boolean): boolean {
    const { store } = this.#context
    try {
      if (admitRequest(store, 'lookup', fence) !== 'admitted') return false
      return (!fences || store.fences.fenceName(name)) && store.lacks(name)
    } catch {
      // The batch of lookups that follows reports the error.
      return false
    }
  }

  serve(call: DirectCall): void {
    this.#calls.add(call)
    call.onOver = () => this.#forget(call)
    // Not sooner, so that a series of calls cannot keep the event loop from serving sockets.
    setImmediate(this.#begin, call)
  }

  /** Takes no more calls, waits for those in flight (at most drainMs) and fails the rest. */
  async drain(): Promise<void> {
    this.isOpen = false
    if (this.#calls.size === 0) return
    await within(this.#context.limits.drainMs, new Promise<void>((resolve) => (this.#onIdle = resolve)))
    const { size: calls } = this.#calls
    if (calls > 0) this.#context.log.warn({ calls }, 'ending calls that did not finish in time')
    for (const call of this.#calls) call.fail(new Error('The store has closed'))
  }

  readonly #begin = (call: DirectCall): void => {
    if (call.isOver) return
    const fault = faultOfHead(call, this.#context.limits)
    const shortcut = call.method === 'GET' || call.method === 'HEAD' ? this.#reads : this.#writes
    if (fault !== undefined) {
      const body = Buffer.from(JSON.stringify({ error: fault.error, code: fault.code }))
      this.#respond(call, faultStatuses[fault.code], { 'content-type': 'application/json' }, body)
    } else if (!tryShortcut(shortcut, call) && !this.#takeQuery(call)) this.#route(call)
  }

  #route(call: DirectCall): void {
    if (call.isOver) return
    const { limits, routing } = this.#context
    const request = new CallRequest(call)
    const response = new CallResponse(call, limits)
    call.onOver = () => {
      request.socket.destroyed = true
      request.destroy()
      response.onCallOver()
      this.#count(call, response.statusCode)
      this.#forget(call)
    }
    routing(request as unknown as IncomingMessage, response as unknown as ServerResponse)
  }

  readonly #respond: Respond = (call, status, headers, body) => {
    this.#count(call, status)
    headers['content-length'] = String(body?.length ?? 0)
    call.writeHead(status, headers, body)
    if (body !== undefined) call.write(body)
    call.end()
    // A caller that has paused needs nothing more from the store.
    this.#forget(call)
  }

  #count({ method, target }: DirectCall, status: number): void {
    this.#context.metrics.responses.add(method, status)
    this.#context.logRequest?.({ method, target, status, lane: 'direct' }, 'request')
  }

  #forget(call: DirectCall): void {
    this.#calls.delete(call)
    if (this.#calls.size === 0) this.#onIdle?.()
  }
}

/** If a buffer cannot be allocated, the routes report the shortage. Nobody else would catch the error. */
function tryShortcut(shortcut: DirectReads | DirectWrites | undefined, call: DirectCall): boolean {
  try {
    return shortcut?.take(call) === true
  } catch (error) {
    if (!isShortage(error)) throw error
    return false
  }
}
