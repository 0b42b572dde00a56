import { expect, it } from 'vitest'
import { decodeText, TextError } from '../src/index.js'

const text = 'schl\u00fcssel: \u{1f511}\r\nend\n'
const marked = `\ufeff${text}`

it.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark', Buffer.from(marked)],
  ['UTF-16 of Windows', Buffer.from(marked, 'utf16le')],
  ['UTF-16 of other machines', Buffer.from(marked, 'utf16le').swap16()],
])('%s is the same text', (_, bytes) => {
  expect(decodeText(bytes)).toBe(text)
})

it('nothing, one letter and a mark alone are texts', () => {
  for (const short of ['', 'a']) expect(decodeText(Buffer.from(short))).toBe(short)
  expect(decodeText(Buffer.from('\ufeff', 'utf16le'))).toBe('')
})

it.each([
  [1, Buffer.from('schl\u00fcssel\nend', 'latin1')],
  [3, Buffer.from('a\n\u00fc\n\u00fc', 'latin1').fill('b', 2, 3)],
  [2, Buffer.from('a\n\u00e9\nb\n\u00e9', 'latin1')],
])('bytes of a code page are refused with line %i', (line, bytes) => {
  expect(() => decodeText(bytes)).toThrow(TextError)
  expect(() => decodeText(bytes)).toThrow(`line ${line} is not UTF-8 text; save the file as UTF-8`)
})
