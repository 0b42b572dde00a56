// Cached response heads for clients equal those that are built for each response.
import { expect, test } from 'vitest'
import { readResponseHead } from '../../src/transports/response-head.js'
import { KnownHeads } from '../../src/forward/known-heads.js'

interface Photo {
  readonly type?: string
  readonly etag?: string
  readonly modified?: string
  readonly sizeText?: string
  readonly more?: string
}

function headOf({
  type = 'image/jpeg',
  etag = '"01-ab"',
  modified = '1',
  sizeText = '20',
  more = '',
}: Photo) {
  return (
    `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\n${more}ETag: ${etag}\r\nDate: then\r\n` +
    `Last-Modified: ${modified}\r\nContent-Length: ${sizeText}\r\n\r\n`
  )
}

let second = 0
const dateNow = () => `${1000 + second}`

/** What a client gets. */
function responseTo(text: string): string {
  const headers = readResponseHead(Buffer.from(text))?.headers ?? {}
  const lines = Object.entries(headers).filter(([name]) => name !== 'date')
  return `HTTP/1.1 200 OK\r\n${lines.map(([name, value]) => `${name}: ${value}\r\n`).join('')}Date: ${dateNow()}\r\n\r\n`
}

/** Returns the response if it was built from a cached head. */
function found(heads: KnownHeads, text: string, maxAgeSeconds?: number): string | undefined {
  const memory = Buffer.from(`....${text}body`)
  const known = heads.find(memory, { start: 4, end: memory.length }, maxAgeSeconds)
  if (known === undefined) return undefined
  expect(known.headBytes).toBe(text.length)
  expect(known.sizeBytes).toBe(Number(/Length: (\d+)/.exec(text)?.[1]))
  return known.clientHead.toString()
}

function note(heads: KnownHeads, text: string, maxAgeSeconds?: number): void {
  const head = readResponseHead(Buffer.from(text))
  if (head !== undefined) heads.note(head, Buffer.from(responseTo(text)), maxAgeSeconds)
}

test('a response like an earlier one reuses its head with the new values', () => {
  const heads = new KnownHeads(dateNow)
  const kinds = [{}, { type: 'image/webp' }, { sizeText: '100' }, { more: 'X-Amz-Meta-A: b\r\n' }]
  for (const kind of kinds) {
    expect(found(heads, headOf(kind))).toBeUndefined()
    note(heads, headOf(kind))
  }
  for (second = 0; second < 3; second++) {
    for (const kind of [...kinds, ...kinds.toReversed()]) {
      const sizeText = kind.sizeText === undefined ? `3${second}` : `30${second}`
      const text = headOf({ ...kind, etag: `"0${second}-cd"`, modified: `${second}`, sizeText })
      expect(found(heads, text)).toBe(responseTo(text))
    }
  }
})

test.each<[string, string]>([
  ['another type', headOf({ type: 'image/webp' })],
  ['one more header', headOf({ more: 'A: b\r\n' })],
  ['a longer value', headOf({ etag: '"001-ab"' })],
  ['a shorter one', headOf({ etag: '"1-ab"' })],
  ['a value with a line end', headOf({ etag: '"\r\n:ab' })],
  ['a length that is no number', headOf({ sizeText: '2x' })],
  ['another status', headOf({}).replace('200', '206')],
])('%s counts as a different response', (_, text) => {
  const heads = new KnownHeads(dateNow)
  note(heads, headOf({}))
  expect(found(heads, headOf({}))).toBeDefined()
  expect(found(heads, text)).toBeUndefined()
})

test('the shard decides how long caches keep a response', () => {
  const heads = new KnownHeads(dateNow)
  note(heads, headOf({}), 60)
  expect(found(heads, headOf({}))).toBeUndefined()
  expect(found(heads, headOf({}), 60)).toBeDefined()
})

test('a cached head is reused only if some of the body arrives with it', () => {
  const heads = new KnownHeads(dateNow)
  const text = headOf({})
  note(heads, text)
  const memory = Buffer.from(`${text}body`)
  for (let end = 0; end <= text.length; end++)
    expect(heads.find(memory, { start: 0, end }, undefined)).toBeUndefined()
  expect(heads.find(memory, { start: 0, end: text.length + 1 }, undefined)).toBeDefined()
})

test('heads that occur once do not accumulate', () => {
  const heads = new KnownHeads(dateNow)
  for (let count = 0; count < 1_000; count++) note(heads, headOf({ type: `a/${count}` }))
  expect(found(heads, headOf({ type: 'a/999' }))).toBeDefined()
  expect(found(heads, headOf({ type: 'a/1' }))).toBeUndefined()
})
