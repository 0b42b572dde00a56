// Every form of a body is stored without its framing, and an invalid request stores nothing.
import { allowUser } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RawConnection, requestOnce } from '@backpack/test-cluster/raw-http'
import { until } from '@backpack/test-cluster/until'
import { hash } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { crc32Of, headOf, prepare, type Prepared, tokenOf } from './signing.js'
import { anonymous, replacing, type Sent, smallS3 } from './small-s3.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const unsigned = { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' }
const limits = { memoryBodyBytesMax: 100_000, quickBodyBytesMax: 100_000 }
const forms: Sent[] = [
  {},
  { headers: unsigned },
  { expiresIn: 60 },
  { region: 'auto' },
  { framing: 'signed' },
  { framing: 'signed with trailer' },
  { framing: 'unsigned' },
  { framing: 'unsigned', headers: { 'transfer-encoding': 'chunked' } },
]

const inAuthorization = (pattern: RegExp | string, text: string) => ({
  tamper: ({ headers }: Prepared) =>
    (headers['authorization'] = headers['authorization']!.replace(pattern, text)),
})
const inTarget = (pattern: string, text: string) => ({
  tamper: (request: Prepared) => (request.target = request.target.replace(pattern, text)),
})
const adding = (name: string, value: string) => ({
  tamper: ({ headers }: Prepared) => (headers[name] = value),
})
const damage = replacing('meow', 'woof')
const hourMs = 3_600_000

const faults: Record<string, [string, Sent]> = {
  token: ['403 SignatureDoesNotMatch', { token: 'another' }],
  user: ['403 InvalidAccessKeyId', { user: 'nobody' }],
  'no signature': ['403 AccessDenied', anonymous],
  key: ['403 SignatureDoesNotMatch', inTarget('cat', 'dog')],
  host: ['403 SignatureDoesNotMatch', adding('host', 'other.test')],
  region: ['403 SignatureDoesNotMatch', inAuthorization('us-east-1', 'eu-west-1')],
  service: ['400 AuthorizationHeaderMalformed', inAuthorization('/s3/', '/sts/')],
  day: ['400 AuthorizationHeaderMalformed', inAuthorization(/\/\d{8}\//, '/20130524/')],
  'version 2': ['400 InvalidRequest', adding('authorization', 'AWS wendy:abc=')],
  past: ['403 RequestTimeTooSkewed', { atMs: Date.now() - hourMs }],
  future: ['403 RequestTimeTooSkewed', { atMs: Date.now() + hourMs }],
  date: ['403 AccessDenied', adding('x-amz-date', 'today')],
  'old link': ['403 AccessDenied', { expiresIn: 60, atMs: Date.now() - 61_000 }],
  'early link': ['403 AccessDenied', { expiresIn: 60, atMs: Date.now() + hourMs }],
  'longer link': ['403 SignatureDoesNotMatch', { expiresIn: 60, ...inTarget('Expires=60', 'Expires=600') }],
  'endless link': [
    '400 AuthorizationQueryParametersError',
    { expiresIn: 60, ...inTarget('Expires=60', 'Expires=604801') },
  ],
  'negative link': [
    '400 AuthorizationQueryParametersError',
    { expiresIn: 60, ...inTarget('Expires=60', 'Expires=-7') },
  ],
  'link made a copy': [
    '403 AccessDenied',
    { expiresIn: 60, ...adding('x-amz-copy-source', 'photos/secret') },
  ],
  hash: ['400 XAmzContentSHA256Mismatch', { tamper: damage }],
  'kind of hash': ['400 InvalidArgument', { headers: { 'x-amz-content-sha256': 'STREAMING-OTHER' } }],
  md5: ['400 BadDigest', { headers: { 'content-md5': hash('md5', 'other', 'base64') } }],
  'form of md5': ['400 InvalidDigest', { headers: { 'content-md5': 'YWJj' } }],
  digest: [
    '400 BadDigest',
    { headers: { 'content-digest': `sha-256=:${hash('sha256', 'other', 'base64')}:` } },
  ],
  crc32: ['400 BadDigest', { headers: { 'x-amz-checksum-crc32': 'AAAAAA==' } }],
  'crc32 in a link': [
    '400 BadDigest',
    { expiresIn: 60, headers: { 'x-amz-checksum-crc32': crc32Of('other') } },
  ],
  chunk: ['403 SignatureDoesNotMatch', { framing: 'signed', tamper: damage }],
  'bare chunks': [
    '403 SignatureDoesNotMatch',
    { framing: 'signed', tamper: replacing(/;chunk-signature=\w+/g, '') },
  ],
  'last chunk': [
    '400 IncompleteBody',
    { framing: 'signed', tamper: replacing(/0;chunk-signature=\w+\r\n\r\n$/, '') },
  ],
  'signed trailer': [
    '403 SignatureDoesNotMatch',
    { framing: 'signed with trailer', tamper: replacing(/crc32:.{8}/, 'crc32:AAAAAA==') },
  ],
  trailer: ['400 BadDigest', { framing: 'unsigned', tamper: damage }],
  'no trailer': [
    '400 MalformedTrailerError',
    { framing: 'unsigned', tamper: replacing(/x-amz-check.*\r\n/, '') },
  ],
  longer: ['400 IncompleteBody', { framing: 'unsigned', headers: { 'x-amz-decoded-content-length': '3' } }],
  shorter: [
    '400 IncompleteBody',
    { framing: 'unsigned', headers: { 'x-amz-decoded-content-length': '300000' } },
  ],
  huge: [
    '400 EntityTooLarge',
    { framing: 'unsigned', headers: { 'x-amz-decoded-content-length': '2000000000' } },
  ],
  metadata: ['400 MetadataTooLarge', { headers: { 'x-amz-meta-a': 'a'.repeat(9_000) } }],
  form: ['400 InvalidRequest', { headers: { 'content-type': 'multipart/form-data; boundary=a' } }],
  piece: ['400 InvalidRequest', { headers: { 'content-range': 'bytes 0-3/8' } }],
  append: ['501 NotImplemented', { headers: { 'x-amz-write-offset-bytes': '4' } }],
}

describe.each([true, false])('with fast path: %s', (fastLane) => {
  const emptyS3 = sharedFixture(() => smallS3({ limits, fastLane }))

  test('bodies are stored without framing, from memory and from spool files', async () => {
    const { ask, outcome } = await smallS3({ limits, fastLane })
    for (const body of [0, 20_000, 80_000, 300_000].map((size) => patternBytes(size))) {
      for (const [at, form] of forms.entries()) {
        const headers = { ...form.headers, 'content-md5': hash('md5', body, 'base64') }
        expect(await outcome(`PUT /photos/${at}`, { ...form, headers, body }), JSON.stringify(form)).toBe(
          '200',
        )
        const read = await ask(`GET /photos/${at}`)
        expect([read.body.equals(body), read.headers['content-encoding']]).toEqual([true, undefined])
      }
    }
  })

  test.each([1, 50_000])('an invalid request with %i words stores nothing', async (words) => {
    const { outcome, storedNames, metrics } = await emptyS3()
    for (const [name, [expected, sent]] of Object.entries(faults))
      expect
        .soft(await outcome('PUT /photos/cat', { ...sent, body: 'meow'.repeat(words) }), name)
        .toBe(expected)
    expect(await storedNames()).toEqual([])
    for (const name of ['body_memory_bytes', 'spool_files', 'uploads_under_way', 'files_failed_total'])
      await expect.poll(metrics).toContain(`_${name} 0\n`)
  })

  test('a body that stalls or is cut off stores nothing', async () => {
    const { s3, storedNames, metrics } = await smallS3({ fastLane, limits: { bodySilenceMs: 100 } })
    const half = `${headOf(await prepare('PUT', '/photos/cat', { user: 'wendy', headers: unsigned, body: 'meow' }))}me`
    expect((await requestOnce(s3.port, half)).body.toString()).toContain('<Code>RequestTimeout<')
    const connection = await RawConnection.open(s3.port)
    connection.socket.end(half)
    expect((await connection.read())?.status).toBe(400)
    await until(
      async () => /_uploads_under_way 0\n.*_body_memory_bytes 0\n/s.test(await metrics()),
      'all is given back',
    )
    expect(await storedNames()).toEqual([])
  })
})

test('each algorithm is verified in a header and in a trailer, and unknown ones are refused', async () => {
  const { ask, outcome } = await smallS3()
  const body = '123456789'
  const sums = {
    crc32: 'cbf43926',
    crc32c: 'e3069283',
    crc64nvme: 'ae8b14860a799888',
    xxhash64: '8cb841db40e6ae83',
    xxhash3: '72dcb18b67a17dff',
    xxhash128: '33119477ede5dcd5e9716427681d5860',
    sha1: hash('sha1', body),
    sha256: hash('sha256', body),
  }
  for (const [algorithm, hex] of Object.entries(sums)) {
    const [name, value] = [`x-amz-checksum-${algorithm}`, Buffer.from(hex, 'hex').toString('base64')]
    for (const form of [
      { headers: { [name]: value } },
      { framing: 'unsigned', trailer: `${name}:${value}` },
    ] as const) {
      expect((await ask('PUT /photos/a', { ...form, body })).headers[name], name).toBe(value)
      expect(await outcome('PUT /photos/a', { ...form, body: 'other' })).toBe('400 BadDigest')
    }
  }
  expect(
    await outcome('PUT /photos/a', { body, framing: 'unsigned', trailer: 'x-amz-checksum-new:AA==' }),
  ).toBe('400 InvalidRequest')
})

test('a link has its metadata in the query, and the checksum of an empty body', async () => {
  const { ask, outcome } = await smallS3()
  const headers = { 'x-amz-checksum-crc32': 'AAAAAA==', 'x-amz-meta-owner': 'a b' }
  expect(await outcome('PUT /photos/a?x-id=PutObject', { expiresIn: 60, headers, body: 'meow' })).toBe('200')
  expect((await ask('HEAD /photos/a')).headers['x-amz-meta-owner']).toBe('a b')
})

test('100 Continue is sent after the signature check, and access is checked again after the body', async () => {
  const { s3, tree, outcome, storedNames } = await smallS3()
  const sent = { user: 'wendy', headers: { expect: '100-continue' }, body: 'meow' }
  expect(await outcome('PUT /photos/a', { ...sent, token: 'wrong' })).toBe('403 SignatureDoesNotMatch')
  const connection = await RawConnection.open(s3.port)
  connection.write(headOf(await prepare('PUT', '/photos/a', sent)))
  expect((await connection.read())?.status).toBe(100)
  await allowUser(tree, { name: 'photos', user: 'wendy', token: new Secret(tokenOf('wendy')), flags: 0 })
  await until(async () => (await outcome('DELETE /photos/b')) !== '204', 'wendy may only read')
  connection.write('meow')
  expect((await connection.read())?.status).toBe(403)
  expect(await storedNames()).toEqual([])
})
