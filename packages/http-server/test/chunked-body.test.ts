import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { expect, test } from 'vitest'
import { ChunkedBody } from '../src/fast-path/chunked-body.js'

test('a body is whole exactly at its last byte, however it is cut, and decodes to its data', () => {
  const random = printedRandom('chunked bodies')
  for (let run = 0; run < 500; run++) {
    const chunks = Array.from({ length: random.between(0, 5) }, () =>
      ''.padEnd(random.between(1, 300), random.pick(['0\r\n\r\n', 'a', '\r\n5'])),
    )
    const framed = [...chunks, ''].map((data) => `${data.length.toString(16)}\r\n${data}\r\n`)
    const request = Buffer.from(`head${framed.join('')}`)
    const body = new ChunkedBody(4)
    for (let at = 4; at < request.length; at += random.between(1, 40)) {
      body.scan(request.subarray(0, at))
      expect(body.state).toBe('partial')
    }
    body.scan(request)
    expect(body.state).toBe('whole')
    expect(String(body.decode(request))).toBe(chunks.join(''))
  }
})

test.each([
  ['an extension', '1;a=b\r\nx\r\n0\r\n\r\n'],
  ['a trailer', '1\r\nx\r\n0\r\nA: b\r\n\r\n'],
  ['a further request', '1\r\nx\r\n0\r\n\r\nGET'],
  ['a wrong size', '1\r\nxy\r\n0\r\n\r\n'],
  ['a body of very many chunks', `${'1\r\nx\r\n'.repeat(20_000)}0\r\n\r\n`],
  ['a sign', '+1\r\nx\r\n0\r\n\r\n'],
  ['no size', '\r\nx\r\n0\r\n\r\n'],
  ['nine digits', '000000001\r\nx\r\n0\r\n\r\n'],
  ['bare line feeds', '1\nx\n0\n\n\n\n\n'],
])('%s is left to node:http', (_, text) => {
  const body = new ChunkedBody(0)
  body.scan(Buffer.from(text))
  expect(body.state).toBe('unusual')
})
