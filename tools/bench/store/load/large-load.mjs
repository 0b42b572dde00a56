// Sends and reads large photos at little cost: all connections read into one buffer, and nobody looks at what is in it. The
// bodies of random photos are compared apart from the measurement.
import { connect } from 'node:net'
import { blobName } from '../blobs.mjs'
import { checkBodies } from './fill.mjs'
import { requestHead } from './http-client.mjs'
import { range, sum } from '../../lists.mjs'
/** @import { Blobs, Pool } from '../../types.js' */

const answerTimeoutMs = 30_000
const readBytesMax = 4 * 1024 * 1024
const shared = Buffer.allocUnsafeSlow(readBytesMax)

/** @typedef {{ parts: (string | Buffer)[], bodyBytes: number }} LargeRequest `bodyBytes` is expected of the response */
/** @typedef {(connection: number) => LargeRequest | undefined} NextRequest */

/**
 * Sends one request after the other on each connection, as long as `next` returns one. Returns how many were answered.
 * @param {{ port: number, connections: number, next: NextRequest }} load
 */
export async function sendLarge({ port, connections, next }) {
  return sum(await Promise.all(range(connections).map((index) => sendOnOne(port, () => next(index)))))
}

/** @param {number} port @param {() => LargeRequest | undefined} next @returns {Promise<number>} */
function sendOnOne(port, next) {
  return new Promise((resolve, reject) => {
    let answered = 0
    let missing = 0
    /** @type {LargeRequest | undefined} */
    let expected
    const send = () => {
      expected = next()
      if (expected === undefined) {
        socket.destroy()
        resolve(answered)
        return
      }
      socket.cork()
      for (const part of expected.parts) socket.write(part)
      socket.uncork()
    }
    const onRead = (/** @type {number} */ length) => {
      if (missing === 0) {
        const headBytes = shared.subarray(0, length).indexOf('\r\n\r\n') + 4
        const head = shared.toString('latin1', 0, headBytes)
        const bodyBytes = Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1])
        if (!/^HTTP\/1.1 20[014] /.test(head) || bodyBytes !== expected?.bodyBytes) {
          socket.destroy(new Error(`a wrong answer: ${head}`))
          return false
        }
        missing = headBytes + bodyBytes
      }
      missing -= length
      if (missing > 0) return true
      answered++
      send()
      return true
    }
    const onread = { buffer: shared, callback: onRead }
    const socket = connect({ host: '127.0.0.1', port, noDelay: true, onread })
    socket.setTimeout(answerTimeoutMs, () => socket.destroy(new Error('no answer in time')))
    socket.once('error', reject).once('connect', send)
    socket.once('close', () => reject(new Error('the server closed a connection')))
  })
}

/** Photos of up to 5 MB. Their bytes begin with their name, so that a mix-up shows. */
export class LargePhotos {
  #body

  /** @param {Pool} pool @param {number} photoBytes */
  constructor(pool, photoBytes) {
    this.#body = Buffer.concat(pool).subarray(0, photoBytes)
  }

  /** A photo in `into` is valid until the next one is written there. @param {number} number */
  body(number, into = Buffer.from(this.#body)) {
    into.write(blobName(number), 0, 'latin1')
    return into
  }

  /** Each connection has a body of its own. @param {Blobs & { answerBytes?: number }} photos @returns {NextRequest} */
  puts({ port, first = 0, count, answerBytes = 0 }) {
    /** @type {Buffer<ArrayBuffer>[]} */
    const bodies = []
    let number = first
    return (connection) => {
      if (number >= first + count) return undefined
      const body = (bodies[connection] = this.body(number, bodies[connection]))
      const head = requestHead('PUT', port, blobName(number++), `Content-Length: ${body.length}\r\n`)
      return { parts: [head, body], bodyBytes: answerBytes }
    }
  }

  /** GETs of photos 0 … count − 1 in turn. @param {Blobs & { goOn(sent: number): boolean, prefix?: string | undefined }} load */
  gets({ port, count, goOn, prefix = '' }) {
    const requests = Array.from({ length: count }, (_, number) => ({
      parts: [requestHead('GET', port, prefix + blobName(number))],
      bodyBytes: this.#body.length,
    }))
    let sent = 0
    return () => (goOn(sent) ? requests[sent++ % count] : undefined)
  }

  /** Throws if the server has other bytes than it got. @param {number} port @param {number[]} numbers */
  check(port, numbers) {
    return checkBodies(port, numbers, (number) => this.body(number))
  }
}
