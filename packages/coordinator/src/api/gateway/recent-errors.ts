// Keeps the last failed requests for /proxy_stat. Their number and lengths are limited, and signatures are removed.
import { withoutSignature } from '../common/without-signature.js'

const errorsMax = 128
const urlCharactersMax = 2_048
const errorCharactersMax = 1_024

export interface FailedRequest {
  readonly method: string
  /** The client's address, as the socket reports it. */
  readonly remoteAddress: string
  /** The request target as received. */
  readonly url: string
  /** The message that the client got. */
  readonly error: string
  readonly status: number
}

/** In Backrunner's form. Tsec and Tnsec are the time in Unix seconds and nanoseconds. */
export interface RecentError {
  readonly Tsec: number
  readonly Tnsec: number
  readonly Time: string
  readonly Method: string
  readonly RemoteAddr: string
  readonly URL: string
  readonly Error: string
  readonly Status: number
}

export class RecentErrors {
  readonly #errors: RecentError[] = []

  add({ method, remoteAddress, url, error, status }: FailedRequest, nowMs = Date.now()): void {
    if (this.#errors.length === errorsMax) this.#errors.shift()
    this.#errors.push({
      Tsec: Math.floor(nowMs / 1000),
      Tnsec: (nowMs % 1000) * 1_000_000,
      Time: new Date(nowMs).toISOString(),
      Method: method,
      RemoteAddr: remoteAddress,
      URL: withoutSignature(url.slice(0, urlCharactersMax)),
      Error: error.slice(0, errorCharactersMax),
      Status: status,
    })
  }

  /** The oldest first. */
  describe(): readonly RecentError[] {
    return [...this.#errors]
  }
}
