// Serves a direct GET or HEAD of a small, live blob as the fast path does. Everything else, including every error, is left to the
// routes.
import { type Fence, fenceHeader, parseFence } from '@backpack/protocol'
import type { DirectCall } from '@backpack/store-client'
import { type HotReader, hotNeedleBytesMax } from '../../engine/blob/hot-reader.js'
import type { Store } from '../../store.js'
import { admitRequest } from '../admit-request.js'
import { decodeTarget, isReservedTarget } from '../blob-target.js'
import { type FastPathNeedle, type FastPathResponse, headRoomBytes } from '../fast-path/fast-path-response.js'

/** Sends a whole response, and adds its Content-Length. The memory of the body is free afterwards. */
export type Respond = (
  call: DirectCall,
  status: number,
  headers: Record<string, string>,
  body?: Buffer,
) => void

export interface DirectReadsContext {
  readonly store: Store
  readonly reader: HotReader
  readonly response: FastPathResponse
  readonly route: (call: DirectCall) => void
  readonly respond: Respond
}

export class DirectReads {
  readonly #context: DirectReadsContext
  readonly #scratch = Buffer.allocUnsafeSlow(headRoomBytes + hotNeedleBytesMax)

  constructor(context: DirectReadsContext) {
    this.#context = context
  }

  /** Returns false if the routes must take the call. */
  take(call: DirectCall): boolean {
    const { reader } = this.#context
    const text = this.#mayServe(call) ? ordinaryNameIn(call.target) : undefined
    if (text === undefined) return false
    const name = Buffer.from(text)
    const startedAtMs = performance.now()
    const bytes = this.#scratch
    const header = reader.read(name, { start: 0, end: name.length }, bytes, headRoomBytes)
    if (header !== undefined) {
      this.#send(call, { bytes, header }, startedAtMs)
      return true
    }
    if (!reader.isSmall(name)) return false
    void this.#serveCold(call, name, startedAtMs)
    return true
  }

  #mayServe({ headers }: DirectCall): boolean {
    let fence: Fence | undefined
    for (const name in headers) {
      fence = name === fenceHeader ? parseFence(headers[name] as string) : undefined
      if (fence === undefined) return false
    }
    return admitRequest(this.#context.store, 'read', fence) === 'admitted'
  }

  async #serveCold(call: DirectCall, name: Buffer, startedAtMs: number): Promise<void> {
    const { reader, route } = this.#context
    const needle = await reader.readCold(name, headRoomBytes).catch(() => undefined)
    if (needle === undefined) route(call)
    else this.#send(call, needle, startedAtMs)
  }

  #send(call: DirectCall, { bytes, header }: FastPathNeedle, startedAtMs: number): void {
    const { store, response, respond } = this.#context
    const start = headRoomBytes + header.prefixBytes
    if (call.method === 'GET') store.gets.add(header.dataLength, performance.now() - startedAtMs)
    respond(
      call,
      200,
      response.headersOf(bytes, headRoomBytes, header),
      bytes.subarray(start, start + header.dataLength),
    )
  }
}

/** Undefined unless the target is an ordinary name. With a query, it may be a link. */
export function ordinaryNameIn(target: string): string | undefined {
  if (isReservedTarget(target) || target.includes('?')) return undefined
  try {
    return target.includes('%') ? decodeTarget(target) : target.slice(1)
  } catch {
    return undefined
  }
}
