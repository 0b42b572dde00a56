// Sends a plain request, and keeps the whole answer in memory that is used again. undici takes new memory for every 64 KiB, which costs
// more than everything else that happens to the bytes.
import { ReusedBuffers } from '@backpack/protocol'
import type { ResponseHead } from './response-head.js'
import type { ResponseHandler, NodeConnection, PlainRequest } from './node-connection.js'
import type { NodeConnections } from './node-connections.js'

export const batchBuffers = new ReusedBuffers()
const nothing = Buffer.alloc(0)

export interface WholeResponse {
  readonly status: number
  /** Names in lower case. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body: Buffer
  /** Call it when nobody needs the body any more. */
  release(): void
}

export interface WholeRequest extends Pick<PlainRequest, 'request' | 'body'> {
  readonly url: string
  readonly linesMax: number
  readonly answerBytesMax: number
  readonly signal: AbortSignal | undefined
}

/**
 * Resolves with undefined if a whole HTTP client must do it. The store may have got the request all the same. Rejects with the reason of
 * the signal, or with what broke the connection. After that, nothing reads the body of the request any more.
 */
export async function requestWhole(
  lines: NodeConnections,
  { url, request, body, linesMax, answerBytesMax, signal }: WholeRequest,
): Promise<WholeResponse | undefined> {
  signal?.throwIfAborted()
  let onAbort: (() => void) | undefined
  try {
    return await new Promise((resolve, reject) => {
      const leave = () => {
        lines.leave(url)
        resolve(undefined)
      }
      const taker = new WholeAnswerTaker(answerBytesMax, { resolve, reject, leave })
      if (!lines.ask(url, request, { isHead: false, taker, body }, linesMax)) resolve(undefined)
      else if (signal !== undefined) {
        onAbort = () => {
          reject(signal.reason as Error)
          lines.giveUp(taker)
        }
        signal.addEventListener('abort', onAbort, { once: true })
      }
    })
  } finally {
    if (onAbort !== undefined) signal?.removeEventListener('abort', onAbort)
  }
}

interface Settle {
  resolve(answer: WholeResponse): void
  reject(error: unknown): void
  /** A whole HTTP client must do it. */
  leave(): void
}

class WholeAnswerTaker implements ResponseHandler {
  readonly #bytesMax: number
  readonly #settle: Settle
  #head: ResponseHead | undefined
  #memory: Buffer = nothing

  constructor(bytesMax: number, settle: Settle) {
    this.#bytesMax = bytesMax
    this.#settle = settle
  }

  onHead(head: ResponseHead, line: NodeConnection): Buffer | undefined {
    this.#head = head
    const { sizeBytes } = head
    if (sizeBytes > this.#bytesMax) line.fail(undefined)
    if (sizeBytes === 0 || sizeBytes > this.#bytesMax) return undefined
    this.#memory = batchBuffers.take(sizeBytes)
    return this.#memory
  }

  /** All of the body comes to the memory. */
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
