// Most response heads of a store equal an earlier one, except for a few values of the same length. The client then gets the cached
// head, with the new values. Parsing a head and building another one would cost more than sending the photo.
import type { RecognizedHead, ResponseHead } from '../transports/transport.js'

/** Nothing else in the head for the client depends on these. Names in lower case. */
const valueNames = ['etag', 'last-modified', 'content-length']
const dateName = 'date'
const dateLine = `\r\n${dateName}: `
/** There is one for each content type and number of digits in the length. */
const headsMax = 32

interface Value {
  /** In the head of the store. */
  readonly from: number
  readonly length: number
  /** In the head for the client. Undefined if it has another value there. */
  readonly to: number | undefined
}

interface HeadLayout {
  readonly values: readonly Value[]
  /** The value of Content-Length. */
  readonly size: Value
  readonly maxAgeSeconds: number | undefined
  /** Where the value of Date begins in the head for the client. */
  readonly dateAt: number
}

export interface KnownHead extends RecognizedHead {
  /** The head for the client. The next call changes it. */
  readonly clientHead: Buffer
}

export class KnownHeads {
  readonly #dateNow: () => string
  /** Most recently used first. */
  readonly #heads: RepeatedHead[] = []

  /** `dateNow` returns the current value of Date, which always has the same length. */
  constructor(dateNow: () => string) {
    this.#dateNow = dateNow
  }

  /** Returns undefined if no similar response was seen, or if nothing follows the head in `memory[start..end)`. */
  find(
    memory: Buffer,
    { start, end }: { start: number; end: number },
    maxAgeSeconds: number | undefined,
  ): KnownHead | undefined {
    const heads = this.#heads
    for (let at = 0; at < heads.length; at++) {
      const head = heads[at] as RepeatedHead
      if (head.maxAgeSeconds !== maxAgeSeconds || start + head.headBytes >= end) continue
      if (!head.fits(memory, start)) continue
      heads[at] = heads[0] as RepeatedHead
      heads[0] = head
      return head.take(memory, start, this.#dateNow())
    }
    return undefined
  }

  /** `clientHead` is the head that a client gets for this head of a store. */
  note({ bytes, headers }: ResponseHead, clientHead: Buffer, maxAgeSeconds: number | undefined): void {
    if (bytes === undefined) return
    const storeHead = bytes.toString('latin1').toLowerCase()
    const given = clientHead.toString('latin1').toLowerCase()
    const values: Value[] = []
    for (const name of [dateName, ...valueNames]) {
      const value = headers[name]?.toString().toLowerCase()
      if (value === undefined) continue
      const line = `\r\n${name}: `
      const from = storeHead.indexOf(`${line}${value}\r\n`)
      const to = name === dateName ? undefined : given.indexOf(`${line}${value}\r\n`) + line.length
      if (from < 0 || (to !== undefined && to < line.length)) return
      values.push({ from: from + line.length, length: value.length, to })
    }
    const size = values.at(-1)
    const dateAt = given.indexOf(dateLine)
    if (dateAt < 0 || size === undefined) return
    const layout = { values, size, maxAgeSeconds, dateAt: dateAt + dateLine.length }
    this.#heads.unshift(new RepeatedHead(bytes, clientHead, layout))
    this.#heads.length = Math.min(this.#heads.length, headsMax)
  }
}

class RepeatedHead implements KnownHead {
  readonly maxAgeSeconds: number | undefined
  readonly headBytes: number
  readonly clientHead: Buffer
  sizeBytes = 0
  readonly #storeHead: Buffer
  /** By position in the head of the store: 1 if it is a part of a value. */
  readonly #isValue: Uint8Array
  readonly #values: readonly Value[]
  readonly #size: Value
  readonly #dateAt: number
  #date = ''

  constructor(storeHead: Buffer, clientHead: Buffer, layout: HeadLayout) {
    this.#storeHead = Buffer.from(storeHead)
    this.#isValue = new Uint8Array(storeHead.length)
    for (const { from, length } of layout.values) this.#isValue.fill(1, from, from + length)
    this.#values = layout.values
    this.#size = layout.size
    this.#dateAt = layout.dateAt
    this.headBytes = storeHead.length
    this.clientHead = clientHead
    this.maxAgeSeconds = layout.maxAgeSeconds
  }

  fits(memory: Buffer, start: number): boolean {
    const storeHead = this.#storeHead
    const isValue = this.#isValue
    for (let at = 0; at < storeHead.length; at++) {
      const byte = memory[start + at] as number
      if (byte === storeHead[at]) continue
      if (isValue[at] === 0 || byte < 0x20 || byte > 0x7e) return false
    }
    return true
  }

  take(memory: Buffer, start: number, date: string): KnownHead | undefined {
    const { clientHead } = this
    for (const { from, length, to } of this.#values) {
      if (to === undefined) continue
      for (let at = 0; at < length; at++) clientHead[to + at] = memory[start + from + at] as number
    }
    if (date !== this.#date) clientHead.write(date, this.#dateAt, 'latin1')
    this.#date = date
    return this.#readSize(memory, start) ? this : undefined
  }

  #readSize(memory: Buffer, start: number): boolean {
    const { from, length } = this.#size
    this.sizeBytes = 0
    for (let at = start + from; at < start + from + length; at++) {
      const digit = (memory[at] as number) - 0x30
      if (digit < 0 || digit > 9) return false
      this.sizeBytes = this.sizeBytes * 10 + digit
    }
    return true
  }
}
