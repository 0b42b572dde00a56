// How long caches may keep a photo: its stored headers may decide, and no cache keeps it past its expiry.
import { describe, expect, it } from 'vitest'
import { accelExpiresOf, cacheControlOf, cachedUntil, ownControlOf, photoCachingOf } from '../../src/index.js'

const etag = '"0123456789abcdef-01234567"'
const version = '0123456789abcdef'
const nowMs = Date.parse('2030-01-01T00:00:00Z')
const inSeconds = (seconds: number) => nowMs + seconds * 1000

describe('the Cache-Control for clients', () => {
  const own = photoCachingOf({ 'x-backpack-cache-control': 'max-age=60' })

  it.each([
    ['the photo’s own', { version, maxAgeSeconds: 9 }, own, 'max-age=60'],
    ['that of an address with the version', { version, maxAgeSeconds: 9 }, {}, 'max-age=31536000, immutable'],
    ['that of the shard', { version: 'fedcba9876543210', maxAgeSeconds: 9 }, {}, 'max-age=9'],
    ['the default', {}, photoCachingOf({ 'cache-control': 'max-age=5' }), 'max-age=300'],
  ])('is %s', (_, lifetime, photo, expected) => {
    expect(cacheControlOf(200, etag, lifetime, photo)).toBe(expected)
    expect(cacheControlOf(404, etag, lifetime, photo)).toBe('private, no-store')
  })

  it('is left out for a photo with an Expires of its own, unless it ends', () => {
    const expires = new Date(Date.now() + 60_500).toUTCString()
    expect(cacheControlOf(200, etag, { version }, photoCachingOf({ expires }))).toBeUndefined()
    expect(
      cacheControlOf(200, etag, {}, photoCachingOf({ expires, 'x-backpack-cache-control': 'public' })),
    ).toBe('public')
    expect(cacheControlOf(410, undefined, {})).toBe('max-age=300')
  })

  it.each([
    [new Date(inSeconds(60)).toUTCString(), 100, 'max-age=60'],
    [new Date(inSeconds(200)).toUTCString(), 100, 'max-age=100'],
    ['0', 100, 'max-age=0'],
  ])(
    'of a photo with an Expires and an end is the earlier one: %s, %i s left',
    (ownExpires, left, expected) => {
      const photo = { ownExpires, expiresAtMs: inSeconds(left) }
      expect(ownControlOf(photo, 'max-age=300', nowMs)).toBe(expected)
    },
  )

  it('reads the end in a store’s answer', () => {
    const photo = photoCachingOf({ 'x-backpack-expires-at': new Date(Date.now() - 5000).toUTCString() })
    expect(cacheControlOf(200, etag, { version }, photo)).toBe('max-age=0, immutable')
  })
})

it.each([
  ['max-age=300', 100, 'max-age=100', '100'],
  ['max-age=30', 100, 'max-age=30', '30'],
  ['max-age=300', 1000, 'max-age=300', '300'],
  ['max-age=31536000, immutable', 1000, 'max-age=1000, immutable', '300'],
  ['Max-Age="300",S-MaxAge=200', 100, 'Max-Age=100,S-MaxAge=100', '100'],
  ['s-maxage=20', 100, 's-maxage=20, max-age=100', '20'],
  ['public', 100, 'public, max-age=100', '100'],
  ['', 100, 'max-age=100', '100'],
  ['max-age=5, stale-while-revalidate=500', 100, 'max-age=5, stale-while-revalidate=0', '5'],
  ['private, max-age=300', 100, 'private, max-age=100', '0'],
  ['no-cache', 100, 'no-cache, max-age=100', '0'],
  ['private, no-store', 100, 'private, no-store', '0'],
  ['max-age=300', -5, 'max-age=0', '0'],
])('no cache keeps a photo beyond its end: %s, %i s left', (given, left, expected, accelerated) => {
  expect(cachedUntil(given, inSeconds(left), nowMs)).toBe(expected)
  expect(accelExpiresOf(expected)).toBe(accelerated)
  expect(cachedUntil(given, undefined, nowMs)).toBe(given)
})
