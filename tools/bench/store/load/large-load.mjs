// Sends and reads large photos at little cost: all connections read into one buffer, and nobody looks at what is in it. The
// bodies of random photos are compared apart from the measurement.
import { connect } from 'node:net'
import { blobName } from '../blobs.mjs'
import { getRequest, HttpConnection, putRequestHead } from './http-client.mjs'

const answerTimeoutMs = 30_000
const readBytesMax = 4 * 1024 * 1024
const shared = Buffer.allocUnsafeSlow(readBytesMax)

/**
 * Sends one request after the other on each connection, as long as `next` returns one: its parts, and the bytes that the body of
 * the answer must have. Returns how many were answered. Throws on the first wrong answer.
 */
export async function sendLarge({ port, connections, next }) {
  const answered = await Promise.all(
    Array.from({ length: connections }, (_, index) => sendOnOne(port, () => next(index))),
  )
  return answered.reduce((sum, count) => sum + count, 0)
}

function sendOnOne(port, next) {
  return new Promise((resolve, reject) => {
    let answered = 0
    let missing = 0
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
    const onRead = (length, buffer) => {
      if (missing === 0) {
        const headBytes = buffer.subarray(0, length).indexOf('\r\n\r\n') + 4
        const head = buffer.toString('latin1', 0, headBytes)
        const bodyBytes = Number(/\r\ncontent-length: *(\d+)/i.exec(head)?.[1])
        if (!/^HTTP\/1.1 20[014] /.test(head) || bodyBytes !== expected.bodyBytes) {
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
    const socket = connect({
      host: '127.0.0.1',
      port,
      noDelay: true,
      onread: { buffer: shared, callback: onRead },
    })
    socket.setTimeout(answerTimeoutMs, () => socket.destroy(new Error('no answer in time')))
    socket.once('error', reject).once('connect', send)
    socket.once('close', () => reject(new Error('the server closed a connection')))
  })
}

/** Photos of up to 5 MB. Their bytes begin with their name, so that a mix-up shows. */
export class LargePhotos {
  #body

  constructor(pool, photoBytes) {
    this.#body = Buffer.concat(pool).subarray(0, photoBytes)
  }

  /** Writes the photo into `into` if there is such a buffer. It is valid until the next one is written there. */
  body(number, into = Buffer.from(this.#body)) {
    into.write(blobName(number), 0, 'latin1')
    return into
  }

  /** Makes the requests for sendLarge(). Each connection has a body of its own. */
  puts({ port, first = 0, count, answerBytes = 0 }) {
    const bodies = new Map()
    let number = first
    return (connection) => {
      if (number >= first + count) return undefined
      const body = this.body(number, bodies.get(connection))
      bodies.set(connection, body)
      return { parts: [putRequestHead(port, blobName(number++), body.length), body], bodyBytes: answerBytes }
    }
  }

  /** GETs of photos 0 … count − 1 in turn, as long as `goOn` says so. */
  gets({ port, count, goOn, prefix = '' }) {
    const requests = Array.from({ length: count }, (_, number) => ({
      parts: [getRequest(port, prefix + blobName(number))],
      bodyBytes: this.#body.length,
    }))
    let sent = 0
    return () => (goOn(sent) ? requests[sent++ % count] : undefined)
  }

  /** Throws if the server has other bytes than it got. */
  async check({ port, numbers }) {
    const connection = await HttpConnection.open(port)
    try {
      for (const number of numbers) {
        const { status, body } = await connection.send(getRequest(port, blobName(number)))
        if (status !== 200 || !body.equals(this.body(number)))
          throw new Error(`GET ${blobName(number)} answered ${status}, or other bytes than were stored`)
      }
    } finally {
      connection.close()
    }
  }
}
