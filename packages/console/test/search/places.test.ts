import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { placesOf, type Surroundings } from '../../src/search/places.js'

const buckets = ['photos', 'shop', 'my.site']
const from: Surroundings = { buckets, bucket: 'photos', folder: 'open/', host: 'console.test' }
const read = (text: string, where = from) =>
  placesOf(text, where).map(({ bucket, key }) => `${bucket}:${key}`)

test.each([
  ['a/b.jpg', ['photos:open/a/b.jpg', 'photos:a/b.jpg']],
  ['shop/b.jpg', ['photos:open/shop/b.jpg', 'photos:shop/b.jpg', 'shop:b.jpg']],
  ['s3://shop/100%25 #1?.jpg', ['shop:100%25 #1?.jpg']],
  ['s3://unknown/a.jpg', []],
  ['http://console.test/shop/a/b.jpg?w=400#top', ['shop:a/b.jpg']],
  ['http://MY.SITE.localhost:12002/b.jpg', ['my.site:b.jpg', 'photos:b.jpg', 'shop:b.jpg']],
  [
    'https://photos.example.com/shop/b.jpg',
    [
      'photos:shop/b.jpg',
      'shop:b.jpg',
      'shop:shop/b.jpg',
      'my.site:shop/b.jpg',
      'photos:b.jpg',
      'my.site:b.jpg',
    ],
  ],
  [
    'https://cdn.example.com/a/b.jpg',
    ['photos:a/b.jpg', 'shop:a/b.jpg', 'my.site:a/b.jpg', 'photos:b.jpg', 'shop:b.jpg', 'my.site:b.jpg'],
  ],
  ['https://cdn.example.com/', []],
])('%s has exactly its readings', (text, places) => expect(read(text)).toEqual(places))

test.each([
  'http://127.0.0.1:12002/shop/a/b%20%C3%A4.jpg',
  ' <https://example.com/shop/a%2Fb%20ä.jpg?X-Amz-Credential=app%2F2027%2Fs3&X-Amz-Signature=1f>\n',
  'https://example.com/shop/a/b+%C3%A4.jpg',
  'https://example.com/shop/a/b%20a%CC%88.jpg',
  'https://example.com/cdn-cgi/image/width=80/shop/a/b%20%C3%A4.jpg',
  'https://example.com/_next/image?w=64&url=https%3A%2F%2Fcdn.example.com%2Fshop%2Fa%2Fb%2520%25C3%25A4.jpg',
  'cdn.example.com/shop/a/b%20%C3%A4.jpg?w=4',
  '/shop/a/b%20%C3%A4.jpg?w=4',
  'shop/a%2Fb%20%C3%A4.jpg',
])('%j can be the photo', (text) => expect(read(text)).toContain('shop:a/b ä.jpg'))

test('without an open bucket, a key may be in any', () => {
  expect(read('a.jpg', { buckets })).toEqual(['photos:a.jpg', 'shop:a.jpg', 'my.site:a.jpg'])
  expect(read('shop/a.jpg', { buckets })[0]).toBe('shop:a.jpg')
})

test('every key is found by its URL, and any text has few readings, all in known buckets', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary', minLength: 1 }), fc.webUrl(), (key, url) => {
      expect(read(`https://example.com/shop/${encodeURIComponent(key)}?w=4`)[0]).toBe(`shop:${key}`)
      if (!key.trim().startsWith('//')) expect(read(key, { buckets, bucket: 'shop' })[0]).toBe(`shop:${key}`)
      const places = placesOf(url + key.repeat(40), from)
      expect(places.length).toBeLessThanOrEqual(100 * buckets.length)
      expect(places.filter(({ bucket }) => !buckets.includes(bucket))).toEqual([])
    }),
  )
})
