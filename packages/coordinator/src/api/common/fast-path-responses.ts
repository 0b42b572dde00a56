// Writes the same responses as node:http, for the fast path.
import { STATUS_CODES } from 'node:http'
import type { JsonResponse } from './responses.js'

export class FastPathResponses {
  readonly #keepsAlive: string
  #second = 0
  #date = ''

  constructor(keepAliveMs: number) {
    this.#keepsAlive = `Connection: keep-alive\r\nKeep-Alive: timeout=${Math.floor(keepAliveMs / 1000)}\r\n\r\n`
  }

  head(status: number, headers: Readonly<Record<string, string>>, closes = false): string {
    let lines = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n`
    for (const name in headers) lines += `${name}: ${headers[name]}\r\n`
    return `${lines}Date: ${this.date()}\r\n${closes ? 'Connection: close\r\n\r\n' : this.#keepsAlive}`
  }

  /** With `closes`, the connection is closed after the response. */
  json({ status, value, headers }: JsonResponse, { isHead = false, closes = false } = {}): Buffer {
    const body = JSON.stringify(value)
    const all = {
      ...headers,
      'Content-Type': 'application/json; charset=utf-8',
      'Content-Length': String(Buffer.byteLength(body)),
    }
    return Buffer.from(`${this.head(status, all, closes)}${isHead ? '' : body}`)
  }

  /** The current value of the Date header. */
  date(): string {
    const second = Math.floor(Date.now() / 1000)
    if (second !== this.#second) {
      this.#second = second
      this.#date = new Date(second * 1000).toUTCString()
    }
    return this.#date
  }
}
