// Requests and bytes per second for /proxy_stat, by handler and status class, as moving averages over 1, 2 and 3 seconds.
// The names are fixed, so clients cannot use up memory.

import { handlerNames } from './gateway-request.js'
import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'

/** All paths without a handler are static files. Backrunner calls them `/`. */
const staticFiles = '/'
const windowsSeconds = [1, 2, 3] as const
/** A smaller average is shown as 0. A class with only such averages is left out. */
const shownFrom = 0.001

/** Per second, averaged over 1, 2 and 3 seconds. */
export type Averages = readonly number[]

export interface ClassRates {
  readonly BPS: Averages
  readonly RPS: Averages
}

/** The form in the JSON. The keys are status classes, such as `200` for 2xx. */
export interface HandlerRates {
  readonly RS: Readonly<Record<string, ClassRates>>
}

interface Moving {
  atMs: number
  readonly requests: number[]
  readonly bytes: number[]
}

interface Counted {
  readonly received: number
  readonly sent: number
}

const nothing: Counted = { received: 0, sent: 0 }

export class RequestRates {
  readonly #handlers = new Map<string, Map<string, Moving>>(
    [...handlerNames, staticFiles].map((handler) => [handler, new Map()]),
  )
  readonly #nowMs: () => number

  /** `nowMs` returns milliseconds since any moment, and never goes back. */
  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs
  }

  /** Counts a response and the bytes of its photo, in or out. A handler that does not exist counts as static files. */
  count(handler: string, status: number, sizeBytes: number): void {
    const classes = this.#handlers.get(handler) ?? this.#handlers.get(staticFiles)!
    const name = statusClass(status)
    let moving = classes.get(name)
    if (moving === undefined) {
      moving = {
        atMs: this.#nowMs(),
        requests: windowsSeconds.map(() => 0),
        bytes: windowsSeconds.map(() => 0),
      }
      classes.set(name, moving)
    }
    this.#decay(moving)
    for (const [at, seconds] of windowsSeconds.entries()) {
      moving.requests[at] = (moving.requests[at] ?? 0) + 1 / seconds
      moving.bytes[at] = (moving.bytes[at] ?? 0) + sizeBytes / seconds
    }
  }

  /** Every handler by its name. Classes without recent responses are left out. */
  describe(): Record<string, HandlerRates> {
    return Object.fromEntries(
      [...this.#handlers].map(([handler, classes]) => [handler, { RS: this.#describeClasses(classes) }]),
    )
  }

  #describeClasses(classes: ReadonlyMap<string, Moving>): Record<string, ClassRates> {
    const shown: Record<string, ClassRates> = {}
    for (const [name, moving] of classes) {
      this.#decay(moving)
      if (moving.requests.every((rate) => rate < shownFrom)) continue
      shown[name] = { BPS: moving.bytes.map(rounded), RPS: moving.requests.map(rounded) }
    }
    return shown
  }

  /** After the time t, an earlier count has only e^(-t/window) of its weight. */
  #decay(moving: Moving): void {
    const nowMs = this.#nowMs()
    const elapsedSeconds = (nowMs - moving.atMs) / 1000
    moving.atMs = nowMs
    for (const [at, seconds] of windowsSeconds.entries()) {
      const left = Math.exp(-elapsedSeconds / seconds)
      moving.requests[at] = (moving.requests[at] ?? 0) * left
      moving.bytes[at] = (moving.bytes[at] ?? 0) * left
    }
  }
}

/** 2xx is `200`, and so on. A status outside of the five classes counts as `500`. */
function statusClass(status: number): string {
  const hundreds = Math.floor(status / 100)
  return hundreds >= 1 && hundreds <= 5 ? String(hundreds * 100) : '500'
}

function rounded(rate: number): number {
  return rate < shownFrom ? 0 : Number(rate.toFixed(3))
}

/** Counts the bytes of each request and its response. The announced length of a body counts only as far as it arrived. */
export class ConnectionTraffic {
  /** For each connection, the bytes of earlier requests. */
  readonly #counted = new WeakMap<Socket, Counted>()

  /**
   * Returns how many bytes of the request's body arrived and how many bytes of its response were sent, including the head.
   * Call it once per request, in their order, when the response is complete. Bytes of the next request may have arrived by then.
   */
  bytesOf({ socket, headers }: IncomingMessage): number {
    const before = this.#counted.get(socket) ?? nothing
    const now = { received: socket.bytesRead, sent: socket.bytesWritten }
    this.#counted.set(socket, now)
    const receivedBytes = now.received - before.received
    return Math.min(announcedBytes(headers), receivedBytes) + now.sent - before.sent
  }
}

function announcedBytes({
  'content-length': length,
  'transfer-encoding': coding,
}: IncomingMessage['headers']): number {
  return coding === undefined ? Number(length ?? 0) : Infinity
}
