// Uploads by HTML forms.
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { hash, randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { type Fields, formOf, formType, type Part, type PolicyOptions, signPolicy } from './forms.js'
import { headOf, prepare } from './signing.js'
import { anonymous, replacing, type Sent, smallS3 } from './small-s3.js'

const cat: Part = ['file', 'a cat', 'cat.jpg']

const shared = sharedFixture(async () => {
  const buckets = { photos: { wendy: 2, rita: 0, '*': 1 }, others: { wendy: 2 }, inbox: { '*': 3 }, open: {} }
  const s3 = await smallS3({ buckets })
  const send = (parts: readonly Part[], sent: Sent = {}, target = '/photos') =>
    s3.ask(`POST ${target}`, {
      ...anonymous,
      body: formOf(parts),
      ...sent,
      headers: { 'content-type': formType, ...sent.headers },
    })
  return { ...s3, send }
})

/** The parts before the file, with a policy that allows exactly `fields`. */
function signed(fields: Fields, more: readonly unknown[] = [], options?: PolicyOptions): Part[] {
  const exact = Object.entries({ bucket: 'photos', ...fields }).map(([name, value]) => ({ [name]: value }))
  return Object.entries({ ...fields, ...signPolicy([...exact, ...more], options) })
}

test.each([4, 2] as const)(
  'a form signed with version %i stores its file and its fields',
  async (version) => {
    const { ask, send } = await shared()
    const file = randomBytes(version === 4 ? 1_500_000 : 100)
    const fields = {
      'Cache-Control': 'max-age=5',
      'Content-MD5': hash('md5', file, 'base64'),
      'x-backpack-expire-after': '1h',
    }
    const open = [
      ['starts-with', '$KEY', `v${version}/`],
      ['starts-with', '$content-type', 'image/'],
      ['starts-with', '$x-amz-meta-name', ''],
      ['content-length-range', file.length, String(file.length)],
    ]
    const { outcome, headers } = await send([
      ['key', `v${version}/\${filename}`],
      ['Content-Type', 'image/webp'],
      ['x-amz-meta-name', '${filename}'],
      // The library Requests gives every field a file name.
      ['x-amz-meta-name', 'cat', 'name'],
      ['x-ignore-me', '1'],
      ...signed(fields, open, { version }),
      ['File', file, 'C:\\pets/$& ä'],
      ['submit', 'Upload'],
    ])
    const path = `/photos/v${version}/%24%26%20%C3%A4`
    expect([outcome, headers['location']]).toEqual(['204', `http://backpack.test${path}`])
    const stored = await ask(`GET ${path}`)
    expect(stored.body.equals(file)).toBe(true)
    expect(stored.headers).toMatchObject({
      etag: headers['etag'],
      'content-type': 'image/webp',
      'cache-control': 'max-age=5',
      'x-amz-meta-name': Buffer.from('$& ä,cat').toString('latin1'),
      'x-backpack-expires-at': expect.any(String) as unknown,
    })
  },
)

test('the type of the part is not used, because no policy can limit it', async () => {
  const { ask, send } = await shared()
  await send([...signed({ key: 'typed.jpg' }), cat])
  expect((await ask('GET /photos/typed.jpg')).headers['content-type']).toBe('image/jpeg')
})

test('the form chooses the status or a redirect, and its text stays text', async () => {
  const { send } = await shared()
  const post = (fields: Fields) => send([...signed({ key: '<a>&b', ...fields }), ['file', '']])
  const created = await post({ success_action_status: '201' })
  expect([created.outcome, created.all('Key')]).toEqual(['201', ['&lt;a&gt;&amp;b']])
  expect((await post({ success_action_status: '200' })).outcome).toBe('200')
  expect((await post({ success_action_status: '404', redirect: 'javascript:1' })).outcome).toBe('204')
  const { outcome, headers } = await post({ success_action_redirect: 'https://app.test/ä\r\nA: b?c=d#e' })
  const result = `bucket=photos&key=%3Ca%3E%26b&etag=${encodeURIComponent(headers['etag']!)}`
  expect([outcome, headers['location']]).toEqual(['303', `https://app.test/%C3%A4A:%20b?c=d&${result}#e`])
})

const key = 'refused'
const valid = (fields: Fields = {}, more: readonly unknown[] = [], options?: PolicyOptions) => [
  ...signed({ key, ...fields }, more, options),
  cat,
]
const without = (name: string, parts: readonly Part[]) => parts.filter(([each]) => each !== name)
const denied = '403 AccessDenied'
const invalid = '400 InvalidArgument'
const malformed = '400 MalformedPOSTRequest'
const files = '400 IncorrectNumberOfFilesInPostRequest'

test.each<[string, string, Part[], Sent?, string?]>([
  ['no signature', denied, [['key', key], cat]],
  ['a wrong token', '403 SignatureDoesNotMatch', valid({}, [], { token: 'a' })],
  ['a wrong token in version 2', '403 SignatureDoesNotMatch', valid({}, [], { token: 'a', version: 2 })],
  ['an unknown user', '403 InvalidAccessKeyId', valid({}, [], { user: 'nobody' })],
  ['the key of a reader', denied, valid({}, [], { user: 'rita' })],
  ['a missing signature', invalid, without('X-Amz-Signature', valid())],
  ['a missing policy', invalid, without('Policy', valid())],
  ['a signed header too', invalid, valid(), { user: 'wendy' }],
  ['an expired policy', denied, valid({}, [], { expiresAtMs: Date.now() - 1 })],
  ['a policy for another bucket', denied, valid(), {}, '/others'],
  ['the field of another bucket', denied, valid({ bucket: 'photos' }), {}, '/others'],
  ['no bucket in its policy', denied, [['key', key], ...Object.entries(signPolicy([{ key }])), cat]],
  ['a missing bucket', '404 NoSuchBucket', valid(), {}, '/missing'],
  ['another key', denied, [['key', 'other'], ...without('key', valid())]],
  ['two keys', invalid, [['key', 'other'], ...valid()]],
  ['its key after the file', invalid, [...without('key', valid()), ['key', key]]],
  ['a long key', '400 KeyTooLongError', valid({ key: 'a'.repeat(1025) })],
  [
    'half a character in its key',
    invalid,
    [['key', Buffer.from('\ud800', 'utf16le')], cat],
    { tamper: replacing('"key"', '"key"\r\nContent-Type: text/plain; charset=utf-16le') },
    '/inbox',
  ],
  ['a field outside the policy', denied, [['x-backpack-expire-after', '1s'], ...valid()]],
  ['a header in place of a field', invalid, valid(), { headers: { 'x-backpack-expire-after': '1s' } }],
  ['a missing field', denied, valid({}, [['starts-with', '$x-amz-meta-a', 'b']])],
  [
    'a list of types',
    denied,
    valid({ 'Content-Type': 'image/png,text/html' }, [['starts-with', '$Content-Type', 'image/']]),
  ],
  ['a line break in a header', invalid, valid({ 'Content-Type': 'image/png\r\nA: b' })],
  ['a source to copy', invalid, valid({ 'x-amz-copy-source': 'others/a' })],
  ['an object lock', '501 NotImplemented', valid({ 'x-amz-object-lock-mode': 'COMPLIANCE' })],
  ['a wrong checksum', '400 BadDigest', valid({ 'x-amz-checksum-crc32': 'AAAAAA==' })],
  ['malformed tags', '400 MalformedXML', valid({ tagging: '<Tagging>' })],
  ['an unknown condition', '400 InvalidPolicyDocument', valid({}, [['ends-with', '$key', 'd']])],
  ['a large file', '400 EntityTooLarge', valid({}, [['content-length-range', 0, 4]])],
  ['a small file', '400 EntityTooSmall', valid({}, [['content-length-range', 6, 9]])],
  ['large fields', '400 MaxPostPreDataLengthExceededError', [['x-ignore-a', 'a'.repeat(66_000)], ...valid()]],
  ['no file', files, signed({ key })],
  ['no chosen file', files, [...signed({ key }), ['file', '', '']]],
  ['two files', files, [...valid(), cat]],
  ['no end', malformed, valid(), { tamper: replacing('----cut--\r\n', '') }],
  ['no boundary', malformed, valid(), { headers: { 'content-type': 'multipart/form-data' } }],
  [
    'another type',
    '412 RequestIsNotMultiPartContent',
    valid(),
    { headers: { 'content-type': 'text/plain' } },
  ],
])('a form with %s gets %s, and stores nothing', async (_what, outcome, parts, sent, target) => {
  const { send, storedNames } = await shared()
  const before = await storedNames()
  expect((await send(parts, sent, target)).outcome).toBe(outcome)
  expect(await storedNames()).toEqual(before)
})

test('a page of another site needs a verified signature or a CORS rule', async () => {
  const { send, outcome } = await shared()
  const origin = 'https://app.test'
  const page = { headers: { origin, 'sec-fetch-site': 'cross-site' } }
  const unsigned: Part[] = [['key', 'a'], cat]
  const madeUp = valid({ bucket: 'open' }, [], { token: 'made up' })
  expect((await send(valid({ key: 'from a page' }), page)).outcome).toBe('204')
  expect((await send(unsigned, {}, '/inbox')).outcome).toBe('204')
  expect((await send(unsigned, page, '/inbox')).outcome).toBe('403 AccessForbidden')
  expect((await send(madeUp, page, '/open')).outcome).toBe('403 AccessForbidden')
  const rule = `<AllowedOrigin>${origin}</AllowedOrigin><AllowedMethod>POST</AllowedMethod>`
  const body = `<CORSConfiguration><CORSRule>${rule}</CORSRule></CORSConfiguration>`
  expect(await outcome('PUT /open?cors', { body })).toBe('200')
  expect(await send(madeUp, page, '/open')).toMatchObject({
    outcome: '204',
    headers: { 'access-control-allow-origin': origin },
  })
})

test('the bucket may be in the host name', async () => {
  const { send } = await shared()
  const { headers } = await send(valid({ key: 'hosted' }), { headers: { host: 'photos.localhost' } }, '/')
  expect(headers['location']).toBe('http://photos.localhost/hosted')
})

test('a file is refused as soon as it is too large, and a short rest does not block the connection', async () => {
  const { s3 } = await shared()
  const body = formOf([...signed({ key }, [['content-length-range', 0, 10]]), ['file', Buffer.alloc(60_000)]])
  const headers = { 'content-type': formType, expect: '100-continue' }
  const request = await prepare('POST', '/photos', { body, headers })
  const connection = await RawConnection.open(s3.port)
  connection.write(headOf(request))
  expect((await connection.read())?.status).toBe(100)
  connection.write(body.subarray(0, 2_000))
  expect(String((await connection.read())?.body)).toContain('EntityTooLarge')
  for (const piece of [body.subarray(2_000, 40_000), body.subarray(40_000)]) {
    connection.write(piece)
    // A round trip on another connection lets the server read each piece separately.
    await fetch(s3.url)
  }
  connection.write(headOf(await prepare('GET', `/photos/${key}`)))
  expect((await connection.read())?.status).toBe(404)
})
