// A request that asks for a protection or a check must get it, or fail.
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { beginUpload, ownS3 } from './begin-upload.js'
import { formOf, formType, signPolicy } from './forms.js'
import { smallS3 } from './small-s3.js'

const sharedS3 = sharedFixture(ownS3)

test.each([
  ['x-amz-object-lock-mode', 'COMPLIANCE'],
  ['x-amz-object-lock-retain-until-date', '2044-01-01T00:00:00Z'],
  ['x-amz-object-lock-legal-hold', 'ON'],
  ['x-amz-bucket-object-lock-enabled', 'True'],
  ['x-amz-bucket-object-lock-token', 'any'],
  ['x-amz-server-side-encryption', 'AES256'],
  ['x-amz-server-side-encryption', 'aws:kms'],
  ['x-amz-server-side-encryption-aws-kms-key-id', 'mine'],
  ['x-amz-server-side-encryption-customer-algorithm', 'AES256'],
  ['x-amz-copy-source-server-side-encryption-customer-key', 'a2V5'],
  ['x-amz-object-ownership', 'BucketOwnerEnforced'],
  ['x-amz-mfa', '1 123456'],
])('%s: %s is not implemented, in a header or in the query', async (name, value) => {
  const { outcome, upload } = await beginUpload(sharedS3, 'locked')
  const headers = { [name]: value }
  for (const line of [
    'PUT /photos/locked',
    'PUT /vault',
    'GET /photos/locked',
    'POST /photos/locked?uploads',
    `PUT ${upload}&partNumber=1`,
    `POST ${upload}`,
  ]) {
    const withQuery = `${line}${line.includes('?') ? '&' : '?'}${name}=${encodeURIComponent(value)}`
    const outcomes = [
      await outcome(line, { headers }),
      await outcome(withQuery),
      await outcome(withQuery, { expiresIn: 60 }),
    ]
    expect(outcomes, line).toEqual(Array(3).fill('501 NotImplemented'))
  }
  const copy = { ...headers, 'x-amz-copy-source': 'photos/source' }
  expect(await outcome('PUT /photos/locked', { headers: copy })).toBe('501 NotImplemented')
  expect([await outcome('HEAD /photos/locked'), await outcome('HEAD /vault')]).toEqual(['404', '404'])
})

test('headers that ask for no protection are accepted', async () => {
  const { outcome } = await sharedS3()
  const headers = {
    'x-amz-object-lock-legal-hold': 'OFF',
    'x-amz-acl': 'private',
    'x-amz-storage-class': 'GLACIER',
    'x-amz-expected-bucket-owner': 'backpack',
  }
  expect(await outcome('PUT /photos/a', { headers })).toBe('200')
  expect(await outcome('PUT /photos/a', { headers, expiresIn: 60 })).toBe('200')
  expect(await outcome('PUT /plain', { headers: { 'x-amz-bucket-object-lock-enabled': 'False' } })).toBe(
    '200',
  )
})

const wrongDigest = { 'content-digest': `sha-256=:${Buffer.alloc(32).toString('base64')}:` }

test.each([
  ['PUT /photos/b', { 'x-amz-expected-bucket-owner': '111122223333' }, '403 AccessDenied'],
  ['GET /photos/b', { 'x-amz-expected-bucket-owner': '111122223333' }, '403 AccessDenied'],
  [
    'PUT /photos/b',
    { 'x-amz-copy-source': 'photos/a', 'x-amz-source-expected-bucket-owner': '1' },
    '403 AccessDenied',
  ],
  ['PUT /photos/b', { 'x-amz-acl': 'authenticated-read' }, '501 NotImplemented'],
  ['PUT /photos/b', { 'x-amz-grant-read': 'id="otto"' }, '501 NotImplemented'],
  ['PUT /photos/b', { 'x-amz-checksum-blake3': 'AAAA' }, '400 InvalidRequest'],
  ['PUT /photos/b', { 'x-amz-trailer': 'x-amz-checksum-blake3' }, '400 InvalidRequest'],
  ['PUT /photos/b', wrongDigest, '400 BadDigest'],
  ['PUT /photos/b', { 'x-backpack-copies': '2' }, '501 NotImplemented'],
  ['PUT /photos/b?If-Match=abc', {}, '400 InvalidRequest'],
  [
    'PUT /photos/b',
    { 'x-amz-copy-source': 'photos/a', 'x-amz-checksum-crc32': 'AAAAAQ==' },
    '400 InvalidRequest',
  ],
  [
    'PUT /photos/b',
    { 'x-amz-copy-source': 'photos/a', 'x-amz-copy-source-range': 'bytes=0-0' },
    '501 NotImplemented',
  ],
  ['POST /photos/b?uploads', { 'x-amz-checksum-algorithm': 'BLAKE3' }, '400 InvalidRequest'],
  ['POST /photos/b?uploads', { 'if-none-match': '*' }, '501 NotImplemented'],
  ['DELETE /photos?cors', { 'if-match': '"abc"' }, '501 NotImplemented'],
])('%s with %j gets %s', async (line, headers, result) => {
  const { outcome } = await sharedS3()
  expect([await outcome(line, { headers }), await outcome('HEAD /photos/b')]).toEqual([result, '404'])
})

test('forms, the plain API and the library refuse such demands too', async () => {
  const { outcome, url, coordinator } = await sharedS3()
  const encryption = { 'x-amz-server-side-encryption': 'AES256' }
  for (const demand of [encryption, { 'if-unmodified-since': new Date(0).toUTCString() }]) {
    const fields = { key: 'c', ...demand }
    const body = formOf([
      ...Object.entries({ ...fields, ...signPolicy([{ bucket: 'photos', ...fields }]) }),
      ['file', 'c', 'c'],
    ])
    expect(
      await outcome('POST /photos', { user: undefined, body, headers: { 'content-type': formType } }),
    ).toBe('501 NotImplemented')
  }
  for (const headers of [
    encryption,
    { 'x-amz-checksum-crc32': 'AAAAAQ==' },
    { 'x-backpack-if-none-match': '*' },
  ])
    expect((await fetch(`${url}/c`, { method: 'PUT', body: 'c', headers })).status).toBe(400)
  const photos = coordinator.bucket('photos')
  const bytes = Buffer.from('c')
  for (const call of [
    () => photos.put('c', bytes, { ServerSideEncryption: 'AES256' } as never),
    () => photos.put('c', bytes, { IfNoneMatch: '*' } as never),
    () => photos.uploads.begin('c', { ifNoneMatch: '*' } as never),
    () => coordinator.put('c', bytes, { ifNoneMatch: '*' } as never),
  ])
    await expect(call()).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
})

test('disks that are declared encrypted satisfy AES256, but no demand for a key', async () => {
  const { ask, outcome } = await smallS3({ options: { encryptedDisks: true } })
  const name = 'x-amz-server-side-encryption'
  expect(await ask('PUT /photos/a', { headers: { [name]: 'AES256' } })).toMatchObject({
    outcome: '200',
    headers: { [name]: 'AES256' },
  })
  for (const headers of [{ [name]: 'aws:kms' }, { [`${name}-customer-algorithm`]: 'AES256' }])
    expect(await outcome('PUT /photos/a', { headers })).toBe('501 NotImplemented')
})

test('without any key, a new bucket cannot be private', async () => {
  const { outcome } = await smallS3({ buckets: {} })
  expect(await outcome('PUT /own', { headers: { 'x-amz-acl': 'private' } })).toBe('400 InvalidRequest')
  expect(await outcome('HEAD /own')).toMatch(/^404/)
})
