import { describe, expect, test } from 'vitest'
import { FastPathRequest } from '../../src/fast-path/fast-path-request.js'

const newParser = () => new FastPathRequest({ withBody: new Set(), read: () => true })
const request = (method: string, target: string, ...headers: string[]) =>
  [`${method} ${target} HTTP/1.1`, 'Host: photos.example', ...headers, '', ''].join('\r\n')
const get = (target: string, ...headers: string[]) => request('GET', target, ...headers)
const put = (target: string, body: string, ...headers: string[]) =>
  request('PUT', target, `Content-Length: ${body.length}`, ...headers) + body

const headers = ['Accept: */*', 'User-Agent: test']
const line = (pattern: string) => `${pattern}[^\\r\\n]*\\r\\n`
const wholes = [
  {
    method: 'GET',
    whole: get('/some%20name', ...headers),
    harmless: `^GET /[!-~]+ HTTP/1\\.1\\r\\n${line('host:')}${line('accept:')}${line('user-agent:')}\\r\\n$`,
  },
  {
    method: 'HEAD',
    whole: request('HEAD', '/some%20name', ...headers),
    harmless: `^HEAD /[!-~]+ HTTP/1\\.1\\r\\n${line('host:')}${line('accept:')}${line('user-agent:')}\\r\\n$`,
  },
  {
    method: 'PUT',
    whole: put('/some%20name', 'four', 'Content-Type: image/png'),
    harmless: `^PUT /[!-~]+ HTTP/1\\.1\\r\\n${line('host:')}content-length: *[4-6][ \\t]*\\r\\n${line('content-type:')}\\r\\n[^]{4}$`,
  },
].map(({ method, whole, harmless }) => ({
  method,
  whole: Buffer.from(whole, 'latin1'),
  harmless: new RegExp(harmless, 'i'),
}))

describe.each(wholes)('a $method', ({ method, whole, harmless }) => {
  test('that is complete is accepted and its name is decoded', () => {
    const parser = newParser()
    expect(parser.parse(whole)).toBe(true)
    expect(parser.nameText()).toBe('some name')
    expect(parser.method).toBe(method)
    expect(whole.toString('latin1', parser.bodyStart)).toBe(method === 'PUT' ? 'four' : '')
    expect(parser.contentType).toBe(method === 'PUT' ? 'image/png' : '')
  })

  test('that is partial is accepted only if its head is complete, by a new parser and by one that has cached its headers', () => {
    const knowing = newParser()
    knowing.parse(whole)
    const { bodyStart } = knowing
    for (let end = 0; end < whole.length; end++) {
      const part = whole.subarray(0, end)
      for (const parser of [newParser(), knowing]) {
        expect(parser.parse(part), `${end} bytes`).toBe(end >= bodyStart)
        if (end >= bodyStart) expect(parser.missingBytes).toBe(whole.length - end)
      }
    }
  })

  test('followed by more data is not accepted', () => {
    const knowing = newParser()
    knowing.parse(whole)
    for (const more of ['G', '\r', '\r\n', get('/x')]) {
      const bytes = Buffer.concat([whole, Buffer.from(more, 'latin1')])
      expect(newParser().parse(bytes)).toBe(false)
      expect(knowing.parse(bytes)).toBe(false)
    }
  })

  test('with any flipped byte stays as harmless, or is not accepted', () => {
    for (let at = 0; at < whole.length; at++) {
      for (const flip of [0x01, 0x02, 0x20, 0x80]) {
        const bytes = Buffer.from(whole)
        bytes[at] = (bytes[at] as number) ^ flip
        if (newParser().parse(bytes)) expect(bytes.toString('latin1')).toMatch(harmless)
      }
    }
  })
})
