import { expect, test } from 'vitest'
import { blobAddress, rawAddress, showAddress } from '@backpack/transfer'
import { redisAddressArgument } from '../../src/cli/key-map-arguments.js'

test('a name keeps its slashes in an address and nothing else; a 2013 target stays raw', () => {
  const base = new URL('http://[::1]:80/photos')
  expect(showAddress(blobAddress(base, 'a/../b?c=%2F d'))).toBe('http://[::1]/photos/a/../b%3Fc%3D%252F%20d')
  expect(showAddress(rawAddress(new URL('http://h:1'), 'a%20b?c=d e'))).toBe('http://h:1/a%20b?c=d%20e')
})

test.each([
  ['127.0.0.1:6380', { host: '127.0.0.1', port: 6380 }],
  ['redis.example', { host: 'redis.example', port: 6379 }],
  ['[::1]:6380', { host: '::1', port: 6380 }],
])('%s is a Redis address', (text, address) => {
  expect(redisAddressArgument.parse(text)).toEqual(address)
})

test.each(['', ':6379', 'a:b', 'h:0', 'h:65536', 'a:1:2', 'redis://h:1'])(
  '%j is no Redis address',
  (text) => {
    expect(redisAddressArgument.safeParse(text).success).toBe(false)
  },
)
