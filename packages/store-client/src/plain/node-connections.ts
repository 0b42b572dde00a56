// Keeps connections to the stores for plain requests. undici would take longer for one than the store itself.
import { type ResponseHandler, NodeConnection, type PlainRequest } from './node-connection.js'

const lookEveryMs = 250
/** Shorter than any server keeps a connection. */
const freeMs = 4_000

export interface NodeConnectionsOptions {
  readonly connectMs: number
  /** How long a store may be silent while it has to act next. */
  readonly silenceMsMax: number
}

interface Place {
  readonly host: string
  readonly port: number
  readonly header: string
  /** The line that was used last comes first. */
  readonly free: NodeConnection[]
  lines: number
}

export class NodeConnections {
  readonly #options: NodeConnectionsOptions
  /** By address. Undefined: a whole HTTP client must talk to the store. */
  readonly #places = new Map<string, Place | undefined>()
  readonly #lines = new Set<NodeConnection>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: NodeConnectionsOptions) {
    this.#options = options
  }

  /**
   * Sends a request line with headers of one line each. Returns false if a whole HTTP client must do it, as for TLS, or if it would need
   * more than `linesMax` connections to the store. What the store has not begun to answer on an old connection is sent once more.
   */
  ask(
    url: string,
    lines: string,
    { isHead, taker, body }: Omit<PlainRequest, 'request'>,
    linesMax = Number.POSITIVE_INFINITY,
  ): boolean {
    const place = this.#placeOf(url)
    if (place === undefined || (place.free.length === 0 && place.lines >= linesMax)) return false
    const line = place.free.pop() ?? this.#open(place)
    // Field by field: V8 makes a slow object of a spread.
    line.send({ request: `${lines}${place.header}`, isHead, taker, body })
    return true
  }

  /** Ends the request of this taker. */
  giveUp(taker: ResponseHandler): void {
    for (const line of this.#lines) if (line.isFor(taker)) line.fail(new Error('The request was given up'))
  }

  /** From now on a whole HTTP client talks to this store. */
  leave(url: string): void {
    this.#places.set(url, undefined)
  }

  #open(place: Place): NodeConnection {
    this.#timer ??= setInterval(() => this.#look(), lookEveryMs).unref()
    const { host, port, free } = place
    const line = new NodeConnection({
      ...{ host, port },
      onFree: (it) => free.push(it),
      onClose: (it, unanswered) => {
        if (!this.#lines.delete(it)) return
        place.lines--
        const at = free.indexOf(it)
        if (at >= 0) free.splice(at, 1)
        // The store had closed the connection when the request came. Others may be as old.
        if (unanswered !== undefined) this.#open(place).send(unanswered)
      },
    })
    place.lines++
    this.#lines.add(line)
    return line
  }

  #placeOf(url: string): Place | undefined {
    const known = this.#places.get(url)
    if (known !== undefined || this.#places.has(url)) return known
    const { protocol, hostname, port, host, pathname } = new URL(url)
    const isPlain = protocol === 'http:' && pathname === '/'
    const place = isPlain
      ? {
          host: hostname.replace(/^\[|\]$/g, ''),
          port: Number(port || 80),
          header: `host: ${host}\r\nconnection: keep-alive\r\n\r\n`,
          free: [],
          lines: 0,
        }
      : undefined
    this.#places.set(url, place)
    return place
  }

  #look(): void {
    const overdue = [...this.#lines].filter((line) => this.#isOverdue(line))
    // If this process was busy for that long, the answer may still wait to be read. It is read first.
    if (overdue.length > 0) setImmediate(() => this.#endOverdue(overdue))
    if (this.#lines.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
    for (const [url, place] of this.#places) if (place !== undefined) this.#places.delete(url)
  }

  #isOverdue(line: NodeConnection): boolean {
    return performance.now() - line.sinceMs >= this.#patienceWith(line)
  }

  #patienceWith(line: NodeConnection): number {
    const { connectMs, silenceMsMax } = this.#options
    if (line.isFree) return freeMs
    if (!line.isWaiting) return Number.POSITIVE_INFINITY
    return line.isConnected ? silenceMsMax : Math.min(connectMs, silenceMsMax)
  }

  #endOverdue(lines: readonly NodeConnection[]): void {
    for (const line of lines)
      if (this.#isOverdue(line)) line.fail(new Error(`it said nothing for ${this.#patienceWith(line)} ms`))
  }

  /** Ends every connection. Requests under way fail. */
  close(): void {
    clearInterval(this.#timer)
    for (const line of this.#lines) line.fail(new Error('The client is closed'))
  }
}
