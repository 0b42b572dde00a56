import aws4 from 'aws4'
import { expect, onTestFinished, test, vi } from 'vitest'
import { imageUrl } from '../../src/client/image-url.js'
import { responsiveImage } from '../../src/client.js'

const credentials = { accessKeyId: 'app', secretAccessKey: 'a secret' }
const options = { endpoint: 'https://photos.example.com', bucket: 'photos', credentials }
const photo = { key: 'ann/süße cat, 100%.jpg', width: 1_000, height: 750 }
const midnightMs = Date.UTC(2026, 4, 1)
const dayMs = 86_400_000

function clockAt(nowMs: number) {
  const clock = vi.spyOn(Date, 'now').mockReturnValue(nowMs)
  onTestFinished(() => clock.mockRestore())
  return clock
}

test('the signature is that of another signer', () => {
  const url = new URL(responsiveImage(photo, { ...options, region: 'eu-west-1' }).src)
  const signature = url.searchParams.get('X-Amz-Signature')
  const path = url.pathname + url.search.replace(/&X-Amz-Signature=.*/, '')
  const signed = aws4.sign(
    { host: url.host, path, service: 's3', region: 'eu-west-1', signQuery: true },
    credentials,
  )
  expect(new URL(signed.path ?? '', url).searchParams.get('X-Amz-Signature')).toBe(signature)
})

test('the URLs stay the same for a period, and are valid for another', () => {
  const clock = clockAt(midnightMs)
  const first = responsiveImage(photo, options)
  expect(Object.fromEntries(new URL(first.src).searchParams)).toMatchObject({
    'X-Amz-Date': '20260501T000000Z',
    'X-Amz-Expires': '172800',
    'response-cache-control': 'private,max-age=86400',
  })
  clock.mockReturnValue(midnightMs + dayMs - 1)
  expect(responsiveImage(photo, options)).toEqual(first)
  expect(responsiveImage(photo, { ...options, periodSeconds: 3_600 }).src).toContain(
    'Date=20260501T230000Z&X-Amz-Expires=7200&',
  )
  clock.mockReturnValue(midnightMs + dayMs)
  expect(responsiveImage(photo, options).src).not.toBe(first.src)
})

test('another ETag gives other URLs', () => {
  clockAt(midnightMs)
  const [one, other] = ['a', 'b'].map((etag) => responsiveImage({ ...photo, etag }, options).src)
  expect(one).not.toBe(other)
})

test.each([
  [100, '400:100w'],
  [800, '400:400w 800:800w'],
  [801, '400:400w 800:800w 1200:801w'],
  [6_000, '400:400w 800:800w 1200:1200w'],
])('the widths of a photo of %i pixels end at the first that covers it', (width, expected) => {
  const { srcset } = responsiveImage({ ...photo, width }, { ...options, widths: [1_200, 400, 800, 400] })
  expect(
    srcset
      .split(', ')
      .map((entry) => entry.replace(/.*&w=(\d+)&\S+ /, '$1:'))
      .join(' '),
  ).toBe(expected)
})

test('a ThumbHash becomes a placeholder, and a malformed one is left out', () => {
  const placeholderOf = (thumbhash: string | null) =>
    responsiveImage({ ...photo, thumbhash }, options).placeholder
  expect(placeholderOf('1QcSHQRnh493V4dIh4eXh1h4kJUI')).toMatch(/^data:image\/png;base64,[\w+/=]{100,6000}$/)
  for (const thumbhash of [null, '', 'AA', 'AAAAAAAA', '"><b>'])
    expect(placeholderOf(thumbhash)).toBeUndefined()
})

test('a misspelt parameter or option fails the type check, and the call', () => {
  // @ts-expect-error the quality is q
  expect(() => responsiveImage(photo, { ...options, parameters: { qualty: 50 } })).toThrow(/qualty/)
  // @ts-expect-error there is no such format
  expect(() => responsiveImage(photo, { ...options, parameters: { fm: 'wepb' } })).toThrow(/parameters\.fm/)
  // @ts-expect-error a ratio has a colon
  expect(() => responsiveImage(photo, { ...options, parameters: { ar: '4/3' } })).toThrow(/parameters\.ar/)
  // @ts-expect-error the option is widths
  expect(() => responsiveImage(photo, { ...options, width: [400] })).toThrow(/width/)
})

test('all invalid arguments are reported together', () => {
  const invalid = { endpoint: 'https://example.com/photos', bucket: 'A', widths: [], periodSeconds: 302_401 }
  const call = () => responsiveImage({ key: '', width: 0, height: 1.5 }, { credentials, ...invalid })
  expect(call).toThrow(TypeError)
  expect(call).toThrow(
    /photo.key: .*photo.width: .*photo.height: .*endpoint: .*bucket: .*widths: .*periodSeconds: /,
  )
})

test.each(['/uploads/', '/uploads', 'https://cdn.example.com/photos/'])(
  'below %s, the URLs are unsigned',
  (baseUrl) => {
    const url = `${baseUrl.replace(/\/$/, '')}/ann/s%C3%BC%C3%9Fe%20cat%2C%20100%25.jpg`
    expect(responsiveImage({ ...photo, etag: '"a1"' }, { baseUrl, widths: [400, 1_200] })).toMatchObject({
      srcset: `${url}?w=400&fm=webp&v=a1 400w, ${url}?w=1200&fm=webp&v=a1 1000w`,
      height: 750,
    })
  },
)

test('an unsigned URL stays below its base, and is never made by accident', () => {
  expect(responsiveImage({ ...photo, key: '/example.com/a' }, { baseUrl: '/' }).src).toMatch(/^\/%2Fexample/)
  expect(() => responsiveImage({ ...photo, key: '../a' }, { baseUrl: '/uploads/' })).toThrow(/photo\.key/)
  for (const baseUrl of ['', 'uploads', '//example.com', '/a b', '/a?b', 'https://ann:secret@example.com'])
    expect(() => responsiveImage(photo, { baseUrl }), baseUrl).toThrow(/baseUrl/)
  expect(() => responsiveImage(photo, { ...options, baseUrl: '/uploads/' })).toThrow(/credentials/)
  // @ts-expect-error only baseUrl makes unsigned URLs
  expect(() => responsiveImage(photo, { ...options, credentials: undefined })).toThrow(/credentials/)
})

test('the sources have the same widths as AVIF, a region bounds them, and a token signs each URL', () => {
  const cat = { key: 'cat.jpg', width: 800, height: 600 }
  const given = {
    baseUrl: '/photos/',
    widths: [100, 400, 800],
    token: 'secret',
    parameters: { rect: [500, 0, 400, 150] },
  } as const
  const { sources, width, height } = responsiveImage(cat, given)
  const urlOf = (w: number) =>
    imageUrl('/photos/cat.jpg', { w, rect: [500, 0, 400, 150], fm: 'avif' }, { token: 'secret' })
  expect([sources, width, height]).toEqual([
    [{ type: 'image/avif', srcset: `${urlOf(100)} 100w, ${urlOf(400)} 300w` }],
    300,
    150,
  ])
  expect(responsiveImage(cat, { baseUrl: '/', parameters: { fm: 'png' } }).sources).toEqual([])
})
