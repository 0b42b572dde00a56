// Schedules clients fairly when many requests arrive at once. Otherwise all requests of a client with many connections would start
// before the next request of any other client.
import { AcceptedFirst } from './accepted-first.js'

/** With more waiting requests than this, the server must not accept new connections faster than it serves them. */
const waitingMax = 256

/** Returns the client of a request. */
type ClientOf = () => string

export class ClientScheduler {
  readonly #begunMax: number
  readonly #rounds = new AcceptedFirst()
  /** The clients of the requests that began in this turn. Their addresses are needed only if there are many. */
  #begun: ClientOf[] = []
  /** Waiting requests by client, in order of arrival. The client to be served next comes first. */
  readonly #waiting = new Map<string, (() => void)[]>()
  #waitingCount = 0
  readonly #next = () => this.#nextRound()

  /** In each turn, `begunMax` requests begin. */
  constructor(begunMax: number) {
    this.#begunMax = begunMax
  }

  /** Calls `serve` now or in a later turn. A client that had no request in a turn never waits for the next one. */
  take(clientOf: ClientOf, serve: () => void): void {
    if (this.#begun.length >= this.#begunMax) {
      const client = clientOf()
      const own = this.#waiting.get(client)
      if (own !== undefined || this.#begun.some((each) => each() === client)) {
        if (own === undefined) this.#waiting.set(client, [serve])
        else own.push(serve)
        this.#waitingCount++
        return
      }
    }
    this.#begin(clientOf, serve)
  }

  #begin(clientOf: ClientOf, serve: () => void): void {
    this.#begun.push(clientOf)
    if (this.#begun.length === this.#begunMax) {
      this.#rounds.after(this.#next, this.#waitingCount > waitingMax ? 1 : undefined)
    }
    serve()
  }

  #nextRound(): void {
    this.#begun = []
    while (this.#begun.length < this.#begunMax) {
      const [next] = this.#waiting
      if (next === undefined) return
      const [client, own] = next
      const serve = own.shift()
      this.#waiting.delete(client)
      if (own.length > 0) this.#waiting.set(client, own)
      this.#waitingCount--
      if (serve !== undefined) this.#begin(() => client, serve)
    }
  }
}
