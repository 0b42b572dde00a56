// Signed requests whose headers a proxy or an older SDK has changed.
import { aclFlags } from '@backpack/cluster-model'
import aws4 from 'aws4'
import { createHmac } from 'node:crypto'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { type Prepared, tokenOf } from './signing.js'
import { anonymous, type Sent, smallS3 } from './small-s3.js'

const shared = sharedFixture(async () => {
  const cluster = await smallS3({
    buckets: { photos: { wendy: 2 }, site: { wendy: 2, '*': aclFlags.unsigned } },
  })
  for (const bucket of ['photos', 'site']) await cluster.ask(`PUT /${bucket}/cat`, { body: 'meow' })
  return cluster
})

/** Changes headers after signing, and removes those that are undefined. */
function proxy(changes: Record<string, string | undefined>): Sent {
  const tamper = ({ headers }: Prepared) => {
    for (const [name, value] of Object.entries(changes))
      if (value === undefined) delete headers[name]
      else headers[name] = value
  }
  return { tamper }
}

/** Signs every header and also copies it into the query, as the SDKs for PHP and JavaScript 2 do. */
function linkWith(path: string, headers: Record<string, string>): string {
  const request = {
    method: 'PUT',
    host: 'backpack.test',
    service: 's3',
    signQuery: true,
    headers: { ...headers },
  }
  const credentials = { accessKeyId: 'wendy', secretAccessKey: tokenOf('wendy') }
  return aws4.sign({ ...request, path: `${path}?${new URLSearchParams(headers)}` }, credentials).path!
}

function linkV2(method: string, path: string): string {
  const Expires = String(Math.floor(Date.now() / 1000) + 600)
  const Signature = createHmac('sha1', tokenOf('wendy'))
    .update(`${method}\n\n\n${Expires}\n${path}`)
    .digest('base64')
  return `${path}?${new URLSearchParams({ AWSAccessKeyId: 'wendy', Expires, Signature })}`
}

test('a signed header that only the query of a link has is verified and stored, and a different one is refused', async () => {
  const { ask, outcome } = await shared()
  const headers = { 'x-amz-meta-owner': 'ann b', 'Cache-Control': 'max-age=5' }
  const link = linkWith('/photos/old-sdk', headers)
  expect(new URLSearchParams(link.split('?')[1]).get('X-Amz-SignedHeaders')).toBe(
    'cache-control;host;x-amz-meta-owner',
  )
  expect(await outcome(`PUT ${link}`, { ...anonymous, body: 'a' })).toBe('200')
  expect((await ask('HEAD /photos/old-sdk')).headers).toMatchObject({
    'x-amz-meta-owner': 'ann b',
    'cache-control': 'max-age=5',
  })
  expect(await outcome(`PUT ${link}`, { ...anonymous, headers })).toBe('200')
  expect(await outcome(`PUT ${link}`, { ...anonymous, headers: { 'x-amz-meta-owner': 'eve' } })).toBe(
    '403 SignatureDoesNotMatch',
  )
  expect(await outcome(`PUT ${link.replace('ann', 'eve')}`, anonymous)).toBe('403 SignatureDoesNotMatch')
  const withDigest = linkWith('/photos/old-sdk', { 'Content-MD5': Buffer.alloc(16).toString('base64') })
  expect(await outcome(`PUT ${withDigest}`, { ...anonymous, body: 'a' })).toBe('400 BadDigest')
})

test('an upload link of Version 2 may have unsigned standard metadata in its query, which is not stored', async () => {
  const { ask, outcome } = await shared()
  const link = linkV2('PUT', '/photos/v2')
  expect(await outcome(`PUT ${link}&Cache-Control=max-age%3D5`, anonymous)).toBe('200')
  expect((await ask('HEAD /photos/v2')).headers['cache-control']).not.toBe('max-age=5')
  expect(await outcome(`PUT ${link}&other=1`, anonymous)).toBe('403 AccessDenied')
})

test.each(['Basic YTpi', 'Bearer a.b.c'])(
  'the credentials %s of a proxy grant nothing and break nothing',
  async (authorization) => {
    const { ask, outcome } = await shared()
    const added = proxy({ authorization })
    expect(await outcome('GET /site/cat', { ...anonymous, ...added })).toBe('200')
    expect(await outcome('GET /photos/cat', { expiresIn: 600, ...added })).toBe('200')
    expect(await outcome(`GET ${linkV2('GET', '/photos/cat')}`, { ...anonymous, ...added })).toBe('200')
    const replaced = await ask('GET /photos/cat', added)
    expect([replaced.outcome, replaced.text]).toEqual([
      '403 AccessDenied',
      expect.stringContaining('a proxy has replaced'),
    ])
  },
)

test('a proxy may change Accept-Encoding and add the request id of CloudFront', async () => {
  const changed = proxy({ 'accept-encoding': 'gzip, br', 'x-amz-cf-id': 'abc' })
  for (const encoding of ['identity', 'gzip'])
    expect(
      await (await shared()).outcome('GET /photos/cat', {
        headers: { 'accept-encoding': encoding },
        ...changed,
      }),
    ).toBe('200')
  const forged = { headers: { 'accept-encoding': 'gzip' }, token: 'wrong', ...changed }
  expect(await (await shared()).outcome('GET /photos/cat', forged)).toBe('403 SignatureDoesNotMatch')
})

test('a proxy may remove a signed Expect', async () => {
  const request = {
    method: 'PUT',
    host: 'backpack.test',
    path: '/photos/expecting',
    service: 's3',
    headers: { expect: '100-continue' },
  }
  const credentials = { accessKeyId: 'wendy', secretAccessKey: tokenOf('wendy') }
  const signed = aws4.sign(
    { ...request, extraHeadersToInclude: { expect: true } } as aws4.Request,
    credentials,
  )
  const { expect: _removed, Host: _host, ...headers } = signed.headers as Record<string, string>
  expect(headers['Authorization']).toContain('expect;')
  expect(await (await shared()).outcome('PUT /photos/expecting', { ...anonymous, headers })).toBe('200')
})

test.each([
  [
    { host: 'backend:12002', 'x-forwarded-host': 'backpack.test' },
    'changed Host from backpack.test to backend:12002',
  ],
  [{ host: 'backend:12002' }, 'received GET /photos/cat with Host backend:12002'],
  [{ range: undefined }, 'a proxy has removed, the signed header range'],
  [{ 'if-match': 'secret' }, 'also covers if-match, range'],
  [{ 'x-amz-added': '1' }, 'not signed: x-amz-added'],
])('the error for %j says what arrived', async (changes, expected) => {
  const { text } = await (await shared()).ask('GET /photos/cat', {
    headers: { range: 'bytes=0-1', 'if-match': '*' },
    ...proxy(changes),
  })
  expect(text).toContain(expected)
  expect(text.replace('secret key', '')).not.toContain('secret')
})
