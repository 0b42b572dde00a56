// The requests to the S3 listener, as lines like those of targets.mjs. Signed ones have the headers of the AWS SDK for JavaScript.
import { createHmac, hash, randomUUID } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { blobName } from '../store/blobs.mjs'
import { bucket, token, user } from './system.mjs'

const algorithm = 'AWS4-HMAC-SHA256'
const hmac = (key, text) => createHmac('sha256', key).update(text).digest()
const pathOf = (number) => `/${bucket}/${blobName(number)}`

/** Each function takes the number of a blob, and that of its line. A signature in a header is good for 15 minutes. */
export function s3LinesOf({ port }, pool) {
  const host = `127.0.0.1:${port}`
  const reading = { 'x-amz-checksum-mode': 'ENABLED', 'x-amz-content-sha256': hash('sha256', '') }
  const sums = pool.map((body) => ({
    'x-amz-checksum-crc32': Buffer.from(crc32(body).toString(16).padStart(8, '0'), 'hex').toString('base64'),
    'x-amz-content-sha256': hash('sha256', body),
  }))
  return {
    openGet: pathOf,
    headerGet: (number) => withHeaders(host, `GET ${pathOf(number)}?x-id=GetObject`, reading),
    // wrk-targets.lua begins with the second body.
    headerPut: (number, line) =>
      withHeaders(host, `PUT ${pathOf(number)}?x-id=PutObject`, sums[(line + 1) % sums.length]),
    linkPut: (number) => linkTo(host, pathOf(number)),
  }
}

export async function fillBucket({ s3, pool, count }) {
  const { linkPut } = s3LinesOf(s3, pool)
  let next = 0
  const fill = async () => {
    while (next < count) {
      const body = pool[next % pool.length]
      const answer = await fetch(`http://127.0.0.1:${s3.port}${linkPut(next++)}`, { method: 'PUT', body })
      if (!answer.ok) throw new Error(`PutObject answered ${await answer.text()}`)
    }
  }
  await Promise.all(Array.from({ length: 32 }, fill))
}

function withHeaders(host, line, own) {
  const { time, credential, sign } = signer()
  const sdk = { 'amz-sdk-invocation-id': randomUUID(), 'amz-sdk-request': 'attempt=1; max=3' }
  const headers = Object.entries({
    ...sdk,
    host,
    ...own,
    'x-amz-date': time,
    'x-amz-user-agent': 'aws-sdk-js/3',
  })
  const names = headers.map(([name]) => name).join(';')
  const signed = headers.map((header) => header.join(':'))
  const signature = sign([...line.split(/[ ?]/), ...signed, '', names, own['x-amz-content-sha256']])
  return [
    line.split(' ')[1],
    ...headers.filter(([name]) => name !== 'host').map((header) => header.join(': ')),
    `Authorization: ${algorithm} Credential=${credential}, SignedHeaders=${names}, Signature=${signature}`,
  ].join('\t')
}

function linkTo(host, path) {
  const { time, credential, sign } = signer()
  const query = `X-Amz-Algorithm=${algorithm}&X-Amz-Credential=${encodeURIComponent(credential)}&X-Amz-Date=${time}&X-Amz-Expires=3600&X-Amz-SignedHeaders=host`
  return `${path}?${query}&X-Amz-Signature=${sign(['PUT', path, query, `host:${host}`, '', 'host', 'UNSIGNED-PAYLOAD'])}`
}

const keys = new Map()

function signer() {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '')
  const scope = `${time.slice(0, 8)}/us-east-1/s3/aws4_request`
  if (!keys.has(scope)) keys.set(scope, scope.split('/').reduce(hmac, `AWS4${token}`))
  const sign = (lines) =>
    hmac(keys.get(scope), [algorithm, time, scope, hash('sha256', lines.join('\n'))].join('\n')).toString(
      'hex',
    )
  return { time, credential: `${user}/${scope}`, sign }
}
