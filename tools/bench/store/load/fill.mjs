// Fills a server with blobs over HTTP, and compares the bytes of random ones.
import { range } from '../../lists.mjs'
import { blobBody, blobBytes, blobName } from '../blobs.mjs'
import { HttpConnection, requestHead } from './http-client.mjs'
/** @import { Blobs, Pool } from '../../types.js' */

const fillConnections = 32
const spotChecks = 200

/** Throws unless each PUT succeeds. @param {Blobs & { pool: Pool, prefix?: string, headerOf?: (number: number) => string }} blobs */
export function fillOverHttp({ port, pool, first, count, prefix = '', headerOf }) {
  return overHttp(port, range(count, first), async (connection, number) => {
    const head = requestHead(
      'PUT',
      port,
      prefix + blobName(number),
      `Content-Length: ${blobBytes}\r\n${headerOf?.(number) ?? ''}`,
    )
    const { status } = await connection.send(head, blobBody(pool, number))
    if (![200, 201, 204].includes(status)) throw new Error(`PUT ${blobName(number)} answered ${status}`)
  })
}

/** Throws unless each DELETE succeeds. @param {number} port @param {number[]} numbers */
export function deleteOverHttp(port, numbers) {
  return overHttp(port, numbers, async (connection, number) => {
    const { status } = await connection.send(requestHead('DELETE', port, blobName(number)))
    if (![200, 204].includes(status)) throw new Error(`DELETE ${blobName(number)} answered ${status}`)
  })
}

/** Reads blobs once, in order, which also warms the server's caches. @param {number} port @param {number[]} numbers */
export function readOverHttp(port, numbers) {
  return overHttp(port, numbers, async (connection, number) => {
    const { status, body } = await connection.send(requestHead('GET', port, blobName(number)))
    if (status !== 200 || body.length !== blobBytes)
      throw new Error(`GET ${blobName(number)} answered ${status}, ${body.length} bytes`)
  })
}

/** Compares the bytes of random blobs. Throws when they differ. @param {Blobs & { pool: Pool, checks?: number }} blobs */
export function spotCheck({ port, pool, first = 0, count, checks = spotChecks }) {
  const numbers = range(checks).map(() => first + Math.floor(Math.random() * count))
  return checkBodies(port, numbers, (number) => blobBody(pool, number))
}

/** @param {number} port @param {number[]} numbers @param {(number: number) => Buffer} bodyOf */
export function checkBodies(port, numbers, bodyOf) {
  /** @type {Send} */
  const check = async (connection, number) => {
    const { status, body } = await connection.send(requestHead('GET', port, blobName(number)))
    if (status !== 200 || !body.equals(bodyOf(number)))
      throw new Error(`GET ${blobName(number)} answered ${status}, or other bytes than were stored`)
  }
  return overHttp(port, numbers, check, 1)
}

/** @typedef {(connection: HttpConnection, number: number) => Promise<void>} Send */

/** @param {number} port @param {number[]} numbers @param {Send} send */
async function overHttp(port, numbers, send, connections = fillConnections) {
  const queue = numbers.values()
  const work = async () => {
    const connection = await HttpConnection.open(port)
    try {
      for (const number of queue) await send(connection, number)
    } finally {
      connection.close()
    }
  }
  await Promise.all(range(Math.min(connections, numbers.length)).map(work))
}
