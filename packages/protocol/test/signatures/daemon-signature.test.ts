// A daemon's signature is valid for that request only, and for five minutes.
import { expect, it } from 'vitest'
import {
  checkDaemonSignature,
  metadataToSign,
  Secret,
  signatureWindowMs,
  signDaemonRequest,
} from '../../src/index.js'

const secret = new Secret('a secret of the cluster')
const nowMs = 1_790_000_000_000
const request = {
  method: 'PUT',
  target: '/a%20b.jpg',
  sizeBytes: 20,
  checksum: '0123abcd',
  version: '0123456789abcdef',
  contentType: 'image/jpeg',
}
const header = signDaemonRequest(secret, request, nowMs)

it('accepts what was signed, and says the checksum of the body', () => {
  expect(checkDaemonSignature(secret, request, { header, nowMs })).toEqual({
    valid: true,
    checksum: '0123abcd',
  })
})

it('accepts a request without a body, version or type', () => {
  const plain = {
    method: 'DELETE',
    target: '/x',
    sizeBytes: 0,
    checksum: undefined,
    version: undefined,
    contentType: undefined,
  }
  const signed = signDaemonRequest(secret, plain, nowMs)
  expect(checkDaemonSignature(secret, plain, { header: signed, nowMs })).toEqual({
    valid: true,
    checksum: undefined,
  })
})

it.each([
  ['method', 'DELETE'],
  ['target', '/a b.jpg'],
  ['sizeBytes', 21],
  ['version', '0123456789abcdee'],
  ['version', undefined],
  ['contentType', 'text/html'],
  ['contentType', undefined],
])('refuses it with another %s: %s', (part, value) => {
  const other = { ...request, [part]: value }
  expect(checkDaemonSignature(secret, other, { header, nowMs })).toEqual({ valid: false, reason: 'wrong' })
})

it('refuses another checksum, time or secret, no header, and nonsense', () => {
  const check = (text: string | undefined, key = secret) =>
    checkDaemonSignature(key, request, { header: text, nowMs })
  expect(check(header.replace('0123abcd', '0123abce'))).toEqual({ valid: false, reason: 'wrong' })
  expect(check(header.replace(String(nowMs), String(nowMs + 1)))).toEqual({ valid: false, reason: 'wrong' })
  expect(check(header, new Secret('another secret there'))).toEqual({ valid: false, reason: 'wrong' })
  expect(check(undefined)).toEqual({ valid: false, reason: 'missing' })
  expect(check('nonsense')).toEqual({ valid: false, reason: 'malformed' })
})

it('covers what a request says of headers and end, and signs one without as ever', () => {
  const sent = { 'Cache-Control': ' max-age=60 ', 'X-Backpack-Expires-At': 'Sun, 06 Nov 2044 08:49:37 GMT' }
  const metadata = metadataToSign({ Host: 'a', ...sent })
  const received = Object.entries(sent).map(([name, value]) => [name.toLowerCase(), value.trim()] as const)
  expect(metadataToSign(Object.fromEntries([...received.reverse(), ['host', 'b']]))).toBe(metadata)
  expect(metadataToSign({ Host: 'a', 'Content-Type': 'image/png' })).toBeUndefined()
  const signed = signDaemonRequest(secret, { ...request, metadata }, nowMs)
  const validWith = (other: string | undefined, text = signed) =>
    checkDaemonSignature(secret, { ...request, metadata: other }, { header: text, nowMs }).valid
  expect(validWith(metadata)).toBe(true)
  for (const change of [
    { 'Cache-Control': 'no-store' },
    { Expires: '0' },
    { 'X-Backpack-Expire-After': '1s' },
  ])
    expect(validWith(metadataToSign({ ...sent, ...change }))).toBe(false)
  expect(validWith(undefined)).toBe(false)
  expect(validWith(metadata, header)).toBe(false)
  expect(validWith(undefined, header)).toBe(true)
})

it('holds for five minutes, with a clock ahead or behind', () => {
  for (const [offMs, valid] of [
    [signatureWindowMs, true],
    [-signatureWindowMs, true],
    [signatureWindowMs + 1, false],
    [-signatureWindowMs - 1, false],
  ] as const) {
    expect(checkDaemonSignature(secret, request, { header, nowMs: nowMs + offMs }).valid).toBe(valid)
  }
})

it.each(['version', 'contentType'])('tells no %s from every value of it', (part) => {
  const without = { ...request, [part]: undefined }
  const signed = signDaemonRequest(secret, without, nowMs)
  for (const value of ['-', '', '=', 'undefined']) {
    const added = { ...without, [part]: value }
    const refused = { valid: false, reason: 'wrong' }
    expect(checkDaemonSignature(secret, added, { header: signed, nowMs })).toEqual(refused)
  }
})
