// A link with Signature Version 2 allows one operation on one object.
import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { type LinkOptions, signLinkV2 } from './forms.js'
import { anonymous, type Sent, smallS3 } from './small-s3.js'

const shared = sharedFixture(async () => {
  const s3 = await smallS3({ buckets: { photos: { wendy: 2, rita: 0 }, others: { wendy: 2 } } })
  await s3.ask('PUT /photos/cat', { body: 'a cat' })
  /** Sends `line` with a signature for `signed`. */
  const follow = (line: string, { signed = line, ...options }: Link = {}) =>
    s3.ask(`${line}${line.includes('?') ? '&' : '?'}${signLinkV2(signed, options)}`, {
      ...options,
      ...anonymous,
    })
  return { ...s3, follow }
})

type Link = LinkOptions & Pick<Sent, 'headers' | 'body' | 'tamper'> & { readonly signed?: string }

test('a link uploads, reads and deletes, and its responses are not cached', async () => {
  const { follow } = await shared()
  const path = '/photos/%C3%A4%20%2B'
  const md5 = hash('md5', 'a dog', 'base64')
  const upload = (body: string) =>
    follow(
      `PUT ${path}?content-type=image%2Fpng&x-amz-meta-b=%C3%A4&content-md5=${encodeURIComponent(md5)}`,
      {
        signed: `PUT ${path}`,
        md5,
        type: 'image/png',
        amzLines: 'x-amz-meta-a:1\nx-amz-meta-b:ä\n',
        headers: { 'x-amz-meta-a': '1' },
        body,
      },
    )
  expect([(await upload('a rat')).outcome, (await upload('a dog')).outcome]).toEqual(['400 BadDigest', '200'])
  const signed = `GET ${path}?response-content-disposition=inline; filename="a&b"`
  const read = await follow(`GET ${path}?_=1&response-content-disposition=inline;+filename="a%26b"`, {
    signed,
  })
  expect(read).toMatchObject({
    text: 'a dog',
    headers: {
      'cache-control': 'private, no-store',
      'content-disposition': 'inline; filename="a&b"',
      'content-type': 'image/png',
      'x-amz-meta-a': '1',
    },
  })
  expect((await follow(`DELETE ${path}`)).outcome).toBe('204')
  expect(await follow(`GET ${path}`)).toMatchObject({
    outcome: '404 NoSuchKey',
    headers: { 'cache-control': 'private, no-store' },
  })
})

test('the bucket is signed even if it is in the host name', async () => {
  const { follow } = await shared()
  const at = (host: string) => follow('GET /cat', { signed: 'GET /photos/cat', headers: { host } })
  expect((await at('photos.localhost')).text).toBe('a cat')
  expect((await at('others.localhost')).outcome).toBe(mismatch)
})

const mismatch = '403 SignatureDoesNotMatch'
const denied = '403 AccessDenied'
const get = { signed: 'GET /photos/cat' }
const put = { signed: 'PUT /photos/cat' }
const twoHeaders = { ...put, amzLines: 'x-amz-meta-a:1\nx-amz-meta-b:2\n' }
const [disposition, type] = ['response-content-disposition', 'response-content-type']

test.each<[string, string, Link]>([
  ['GET /photos/cat', mismatch, { token: 'another' }],
  ['GET /photos/cat', '403 InvalidAccessKeyId', { user: 'nobody' }],
  ['GET /photos/cat', denied, { expiresAtMs: 1_000 }],
  ['GET /photos/cat?Expires=9999999999', denied, get],
  ['GET /photos/cat', '400 InvalidArgument', { headers: { authorization: 'AWS4-HMAC-SHA256 a' } }],
  ['GET /photos/dog', mismatch, get],
  ['DELETE /photos/cat', mismatch, get],
  ['GET /photos/cat?acl', mismatch, get],
  ['GET /photos/cat?partNumber=1', mismatch, get],
  [`GET /photos/cat?${type}=text/html`, mismatch, get],
  ['GET /photos/cat?attributes', denied, get],
  ['GET /photos/cat?x-backpack-a=1', denied, get],
  ['GET /', denied, {}],
  ['GET /photos/', denied, {}],
  ['POST /photos?delete', denied, {}],
  ['PUT /photos/cat', denied, { user: 'rita' }],
  ['PUT /photos/cat?partNumber=1&uploadId=1', mismatch, put],
  ['PUT /photos/cat?renameObject', denied, put],
  ['PUT /photos/cat?novelty=1', denied, put],
  ['PUT /photos/cat?X-Amz-Copy-Source=others/a', mismatch, put],
  ['PUT /photos/cat', mismatch, { headers: { 'x-amz-copy-source': 'others/a' } }],
  ['PUT /photos/cat', mismatch, { headers: { 'content-type': 'text/html' } }],
  ['PUT /photos/cat', denied, { headers: { 'x-backpack-expire-after': '1s' } }],
  ['PUT /photos/cat?content-type=a/b', mismatch, { ...put, type: 'a/b', headers: { 'content-type': 'c/d' } }],
  // These have the signed text of another link.
  ['PUT /photos/cat?x-amz-meta-a=1%0Ax-amz-meta-b:2', '400 InvalidArgument', twoHeaders],
  [
    `GET /photos/cat?${disposition}=a%26${type}=b`,
    denied,
    { signed: `GET /photos/cat?${disposition}=a&${type}=b` },
  ],
  [`GET /photos/cat?${disposition}=a&tagging`, denied, {}],
])('%s gets %s with %j', async (line, outcome, link) => {
  const { ask, follow } = await shared()
  expect((await follow(line, link)).outcome).toBe(outcome)
  expect((await ask('GET /photos/cat')).text).toBe('a cat')
})
