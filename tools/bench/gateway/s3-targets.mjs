// The requests to the S3 listener, as lines like those of targets.mjs. Signed ones have the headers of the AWS SDK for JavaScript.
import { createHmac, hash, randomUUID } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { blobName } from '../store/blobs.mjs'
import { bucket, token, user } from './system.mjs'
import { inParallel, range, required } from '../lists.mjs'
/** @import { LineOf } from './targets.mjs' */
/** @import { Blobs, Pool } from '../types.js' */

const algorithm = 'AWS4-HMAC-SHA256'
/** @type {(key: string | Buffer, text: string) => Buffer} */
const hmac = (key, text) => createHmac('sha256', key).update(text).digest()
const pathOf = (/** @type {number} */ number) => `/${bucket}/${blobName(number)}`

/** A signature in a header is good for 15 minutes. @param {number} port @param {Pool} pool */
export function s3LinesOf(port, pool) {
  const host = `127.0.0.1:${port}`
  const reading = { 'x-amz-checksum-mode': 'ENABLED', 'x-amz-content-sha256': hash('sha256', '') }
  const sums = pool.map((body) => ({
    'x-amz-checksum-crc32': Buffer.from(crc32(body).toString(16).padStart(8, '0'), 'hex').toString('base64'),
    'x-amz-content-sha256': hash('sha256', body),
  }))
  return /** @satisfies {Record<string, LineOf>} */ ({
    openGet: pathOf,
    headerGet: (number) => withHeaders(host, `GET ${pathOf(number)}?x-id=GetObject`, reading),
    // wrk-targets.lua begins with the second body.
    headerPut: (number, line) =>
      withHeaders(host, `PUT ${pathOf(number)}?x-id=PutObject`, required(sums[(line + 1) % sums.length])),
  })
}

/** @param {Blobs & { pool: Pool }} blobs */
export function fillBucket({ port, pool, count }) {
  return inParallel(32, range(count), async (number) => {
    const body = required(pool[number % pool.length])
    const link = presign({ port, method: 'PUT', path: pathOf(number) })
    const answer = await fetch(`http://127.0.0.1:${port}${link}`, { method: 'PUT', body })
    if (!answer.ok) throw new Error(`PutObject answered ${await answer.text()}`)
  })
}

/** @param {string} host @param {string} line @param {{ 'x-amz-content-sha256': string }} own */
function withHeaders(host, line, own) {
  const { time, credential, sign } = signer()
  const sdk = { 'amz-sdk-invocation-id': randomUUID(), 'amz-sdk-request': 'attempt=1; max=3' }
  const all = { ...sdk, host, ...own, 'x-amz-date': time, 'x-amz-user-agent': 'aws-sdk-js/3' }
  const headers = Object.entries(all)
  const names = headers.map(([name]) => name).join(';')
  const signed = headers.map((header) => header.join(':'))
  const signature = sign([...line.split(/[ ?]/), ...signed, '', names, own['x-amz-content-sha256']])
  return [
    line.split(' ')[1],
    ...headers.filter(([name]) => name !== 'host').map((header) => header.join(': ')),
    `Authorization: ${algorithm} Credential=${credential}, SignedHeaders=${names}, Signature=${signature}`,
  ].join('\t')
}

/**
 * A target that is good for an hour. The names of `query` are in order, and in lower case.
 * @param {{ port: number, method: string, path: string, query?: Record<string, string> }} request
 */
export function presign({ port, method, path, query: own = {} }) {
  const { time, credential, sign } = signer()
  const rest = Object.entries(own).map(([name, value]) => `&${name}=${encodeURIComponent(value)}`)
  const query = `X-Amz-Algorithm=${algorithm}&X-Amz-Credential=${encodeURIComponent(credential)}&X-Amz-Date=${time}&X-Amz-Expires=3600&X-Amz-SignedHeaders=host${rest.join('')}`
  return `${path}?${query}&X-Amz-Signature=${sign([method, path, query, `host:127.0.0.1:${port}`, '', 'host', 'UNSIGNED-PAYLOAD'])}`
}

/** @type {Map<string, Buffer>} */
const keys = new Map()

function signer() {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '')
  const scope = `${time.slice(0, 8)}/us-east-1/s3/aws4_request`
  const key = keys.get(scope) ?? scope.split('/').reduce(hmac, Buffer.from(`AWS4${token}`))
  keys.set(scope, key)
  const sign = (/** @type {string[]} */ lines) =>
    hmac(key, [algorithm, time, scope, hash('sha256', lines.join('\n'))].join('\n')).toString('hex')
  return { time, credential: `${user}/${scope}`, sign }
}
