// Sends a simple request, and reads the whole response into a reused buffer. undici allocates memory for every 64 KiB, which costs
// more than everything else that happens to the bytes.
import { ReusedBuffers } from '@backpack/protocol'
import type { ResponseHead } from '../transports/response-head.js'
import type { ResponseHandler, NodeConnection, PlainRequest } from '../transports/socket-connection.js'
import type { NodeConnections } from '../transports/socket-transport.js'

export const batchBuffers = new ReusedBuffers()
const nothing = Buffer.alloc(0)

export interface WholeResponse {
  readonly status: number
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body: Buffer
  /** Call it when the body is no longer needed. */
  release(): void
}

export interface WholeRequest extends Pick<PlainRequest, 'request' | 'body'> {
  readonly url: string
  readonly linesMax: number
  readonly answerBytesMax: number
  readonly signal: AbortSignal | undefined
}

/**
 * Resolves with undefined if a full HTTP client is required. The store may have received the request anyway. Rejects with the reason
 * of the signal, or with the error that broke the connection. After that, nothing reads the body of the request any more.
 */
export async function requestWhole(
  connections: NodeConnections,
  { url, request, body, linesMax, answerBytesMax, signal }: WholeRequest,
): Promise<WholeResponse | undefined> {
  signal?.throwIfAborted()
  let onAbort: (() => void) | undefined
  try {
    return await new Promise((resolve, reject) => {
      const leave = () => {
        connections.leave(url)
        resolve(undefined)
      }
      const handler = new WholeResponseHandler(answerBytesMax, { resolve, reject, leave })
      if (!connections.ask(url, request, { isHead: false, taker: handler, body }, linesMax))
        resolve(undefined)
      else if (signal !== undefined) {
        onAbort = () => {
          reject(signal.reason as Error)
          connections.giveUp(handler)
        }
        signal.addEventListener('abort', onAbort, { once: true })
      }
    })
  } finally {
    if (onAbort !== undefined) signal?.removeEventListener('abort', onAbort)
  }
}

interface Settle {
  resolve(response: WholeResponse): void
  reject(error: unknown): void
  /** A full HTTP client is required. */
  leave(): void
}

class WholeResponseHandler implements ResponseHandler {
  readonly #bytesMax: number
  readonly #settle: Settle
  #head: ResponseHead | undefined
  #memory: Buffer = nothing

  constructor(bytesMax: number, settle: Settle) {
    this.#bytesMax = bytesMax
    this.#settle = settle
  }

  onHead(head: ResponseHead, connection: NodeConnection): Buffer | undefined {
    this.#head = head
    const { sizeBytes } = head
    if (sizeBytes > this.#bytesMax) connection.fail(undefined)
    if (sizeBytes === 0 || sizeBytes > this.#bytesMax) return undefined
    this.#memory = batchBuffers.take(sizeBytes)
    return this.#memory
  }

  /** The whole body is read directly into the buffer. */
  onPart(): boolean {
    return true
  }

  onEnd(): void {
    const { status, headers } = this.#head as ResponseHead
    this.#settle.resolve({ status, headers, body: this.#memory, release: () => this.#release() })
  }

  onFailure(cause: Error | undefined): void {
    this.#release()
    if (cause === undefined) this.#settle.leave()
    else this.#settle.reject(cause)
  }

  #release(): void {
    if (this.#memory.length > 0) batchBuffers.giveBack(this.#memory)
    this.#memory = nothing
  }
}
