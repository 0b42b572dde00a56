import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { clientOrigin, forwardedClients } from '../../../src/api/common/forwarded.js'
import { loopbackNetworks, TrustedProxies } from '../../../src/core/trusted-proxies.js'

const headersOf = (headers: object) => new Map(Object.entries({ host: 'backend:12002', ...headers }))
const seed = Number(process.env['BACKPACK_TEST_SEED'] ?? 1)

test.each([
  [{}, 'http://backend:12002'],
  [{ 'x-forwarded-proto': 'HTTPS, http', 'x-forwarded-host': 'a.example, b.example' }, 'https://a.example'],
  [{ host: 'a.example', 'x-forwarded-proto': 'https', 'x-forwarded-port': '8443' }, 'https://a.example:8443'],
  [{ host: 'a.example', 'x-forwarded-proto': 'https', 'x-forwarded-port': '443' }, 'https://a.example'],
  [{ host: 'a.example:81', 'x-forwarded-port': '80' }, 'http://a.example:81'],
  [{ forwarded: 'for=10.0.0.1;Proto=https;host="[2001:db8::1]:8443", host=b' }, 'https://[2001:db8::1]:8443'],
  [{ 'x-forwarded-proto': 'javascript', 'x-forwarded-host': 'a.example/path' }, 'http://backend:12002'],
])('with %j the client has addressed %s', (headers, origin) => {
  expect(clientOrigin({ headers: headersOf(headers) })).toBe(origin)
})

test('a Host that is known to be exact gets no port, and a TLS connection means https', () => {
  const headers = headersOf({ host: 'a.example', 'x-forwarded-port': '8443' })
  expect(clientOrigin({ headers, isTls: true }, { isHostExact: true })).toBe('https://a.example')
})

test('whatever a client sends, the address that its proxy appends is found and counts', async () => {
  const proxies = new TrustedProxies(loopbackNetworks)
  const outside = fc.ipV4().filter((address) => !address.startsWith('127.'))
  const property = fc.property(fc.string(), outside, (sent, address) => {
    expect(proxies.clientOf('::ffff:127.0.0.1', `${sent}, ${address}`)).toBe(address)
    expect(forwardedClients(headersOf({ 'x-forwarded-for': `${sent}, ${address}` }))).toContain(address)
    expect(forwardedClients(headersOf({ forwarded: `${sent}, for="${address}:80"` }))).toContain(address)
  })
  await fc.assert(property, { seed })
})

test('only a trusted proxy can name the client', () => {
  const proxies = new TrustedProxies([...loopbackNetworks, '10.0.0.0/8'])
  expect(proxies.clientOf('127.0.0.1', '198.51.100.1, 203.0.113.7, 10.1.2.3')).toBe('203.0.113.7')
  expect(proxies.clientOf('192.0.2.1', '203.0.113.7')).toBe('192.0.2.1')
  expect(proxies.clientOf('127.0.0.1', 'unknown')).toBe('127.0.0.1')
})
