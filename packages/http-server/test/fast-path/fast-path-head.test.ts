import { expect, test } from 'vitest'
import { FastPathHead } from '../../src/fast-path/fast-path-head.js'

const newHead = ({ isAsciiOnly = false } = {}) =>
  new FastPathHead({ headBytesMax: 64, isAsciiOnly, accept: (lines) => ({ lines, bodyBytes: 0 }) })

function parse(text: string, head = newHead()) {
  const bytes = Buffer.from(text, 'latin1')
  const headers = head.readRequestLine(bytes) ? head.readHeaders(bytes) : undefined
  return headers && { method: head.method, target: head.targetText(bytes), lines: headers.lines }
}

test.each(['GET', 'HEAD', 'PUT', 'POST', 'DELETE'])('the head of a %s is read', (method) => {
  expect(parse(`${method} /a%20b?c HTTP/1.1\r\nHost:\t a \r\nX-Empty:\r\n\r\n`)).toEqual({
    method,
    target: '/a%20b?c',
    lines: [
      ['host', 'a'],
      ['x-empty', ''],
    ],
  })
})

test.each([
  ['another method', 'POSTS /a HTTP/1.1\r\nHost: a\r\n\r\n'],
  ['another version', 'GET /a HTTP/1.0\r\nHost: a\r\n\r\n'],
  ['a fragment', 'GET /a#b HTTP/1.1\r\nHost: a\r\n\r\n'],
  ['no header', 'GET /a HTTP/1.1\r\n\r\n'],
  ['a space before a colon', 'GET /a HTTP/1.1\r\nHost : a\r\n\r\n'],
  ['a folded line', 'GET /a HTTP/1.1\r\nHost: a\r\n b\r\n\r\n'],
  ['a bare line feed', 'GET /a HTTP/1.1\r\nHost: a\nB: c\r\n\r\n'],
  ['too many bytes', `GET /a HTTP/1.1\r\nHost: ${'a'.repeat(38)}\r\n\r\n`],
])('a head with %s is declined', (_, text) => {
  expect(parse(text)).toBeUndefined()
})

test('the size limit also holds for a head with known headers', () => {
  const head = newHead()
  expect(parse('GET /a HTTP/1.1\r\nHost: a\r\n\r\n', head)).toBeDefined()
  expect(parse(`GET /${'a'.repeat(40)} HTTP/1.1\r\nHost: a\r\n\r\n`, head)).toBeUndefined()
})

test('a byte beyond ASCII is declined only if the rules say so', () => {
  const text = 'GET /a HTTP/1.1\r\nHost: \xe4\r\n\r\n'
  expect(parse(text)).toBeDefined()
  expect(parse(text, newHead({ isAsciiOnly: true }))).toBeUndefined()
})
