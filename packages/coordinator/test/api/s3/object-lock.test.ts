// Backpack has no object lock, so a request that asks for one must not succeed.
import { expect, test } from 'vitest'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { beginUpload, ownS3 } from './begin-upload.js'

const sharedS3 = sharedFixture(ownS3)

test.each([
  ['x-amz-object-lock-mode', 'COMPLIANCE'],
  ['x-amz-object-lock-retain-until-date', '2044-01-01T00:00:00Z'],
  ['x-amz-object-lock-legal-hold', 'ON'],
  ['x-amz-bucket-object-lock-enabled', 'True'],
  ['x-amz-bucket-object-lock-token', 'any'],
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
    'x-amz-server-side-encryption': 'AES256',
  }
  expect(await outcome('PUT /photos/a', { headers })).toBe('200')
  expect(await outcome('PUT /photos/a', { headers, expiresIn: 60 })).toBe('200')
  expect(await outcome('PUT /plain', { headers: { 'x-amz-bucket-object-lock-enabled': 'False' } })).toBe(
    '200',
  )
})
