// A small HTTP/1.1 client on raw sockets, with one request at a time per connection. It is fast enough to fill a store, and to
// measure latency without taking most of the time itself. It only understands answers with Content-Length.
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'

const headBytesMax = 65_536
const answerTimeoutMs = 30_000

/** @typedef {{ status: number, body: Buffer }} HttpResponse */

export class HttpConnection {
  #socket
  /** @type {{ resolve(response: HttpResponse): void, reject(error: Error): void } | undefined} */
  #waiting
  /** @type {Buffer[]} */
  #chunks = []
  #chunkBytes = 0
  /** @type {{ status: number, headBytes: number, totalBytes: number } | undefined} */
  #head

  /** @param {number} port @param {import('node:tls').ConnectionOptions} [tls] */
  static async open(port, tls) {
    const address = { host: '127.0.0.1', port }
    const socket = (tls === undefined ? connect(address) : connectTls({ ...address, ...tls })).setNoDelay()
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject))
    return new HttpConnection(socket)
  }

  /** @param {import('node:net').Socket} socket */
  constructor(socket) {
    this.#socket = socket
    socket.setTimeout(answerTimeoutMs, () => socket.destroy(new Error('no answer in time')))
    socket.on('data', (/** @type {Buffer} */ chunk) => this.#onData(chunk))
    socket.on('error', (error) => this.#fail(error))
    socket.on('close', () => this.#fail(new Error('connection closed')))
  }

  /** Sends one whole request. @param {(string | Buffer)[]} parts @returns {Promise<HttpResponse>} */
  send(...parts) {
    return new Promise((resolve, reject) => {
      if (this.#waiting) return reject(new Error('one request at a time'))
      this.#waiting = { resolve, reject }
      this.#socket.cork()
      for (const part of parts) this.#socket.write(part)
      this.#socket.uncork()
    })
  }

  close() {
    this.#socket.destroy()
  }

  /** @param {Buffer} chunk */
  #onData(chunk) {
    this.#chunks.push(chunk)
    this.#chunkBytes += chunk.length
    this.#head ??= this.#parseHead()
    if (this.#head === undefined || this.#chunkBytes < this.#head.totalBytes) return
    const { status, headBytes, totalBytes } = this.#head
    this.#waiting?.resolve({ status, body: this.#received().subarray(headBytes, totalBytes) })
    this.#waiting = undefined
    this.#head = undefined
    this.#chunks = []
    this.#chunkBytes = 0
  }

  #received() {
    return (this.#chunks.length === 1 && this.#chunks[0]) || Buffer.concat(this.#chunks)
  }

  #parseHead() {
    const bytes = this.#received()
    const end = bytes.indexOf('\r\n\r\n')
    if (end < 0) {
      if (bytes.length > headBytesMax) this.#socket.destroy(new Error('endless answer head'))
      return undefined
    }
    const text = bytes.toString('latin1', 0, end)
    const status = Number(text.slice(9, 12))
    const length = /\r\ncontent-length:\s*(\d+)/i.exec(text)
    const chunked = /\r\ntransfer-encoding:\s*chunked/i.test(text)
    // A chunked answer is only understood when it is empty, like those of the 2013 server.
    const bodyBytes = chunked ? 5 : Number(length?.[1] ?? 0)
    return { status, headBytes: end + 4, totalBytes: end + 4 + bodyBytes }
  }

  /** @param {Error} error */
  #fail(error) {
    this.#waiting?.reject(error)
    this.#waiting = undefined
  }
}

/** Each line of `headers` ends with CRLF. @param {string} method @param {number} port @param {string} name */
export function requestHead(method, port, name, headers = '') {
  return `${method} /${name} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\n${headers}\r\n`
}

/** Sends one GET on its own connection. Rejects when nobody answers. @param {number} port @param {string} name */
export async function probe(port, name) {
  const connection = await HttpConnection.open(port)
  return connection.send(requestHead('GET', port, name)).finally(() => connection.close())
}
