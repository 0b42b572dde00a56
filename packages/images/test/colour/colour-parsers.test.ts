// The parsers of boxes, chunks and truncated files, and the arithmetic of colours.
import * as fc from 'fast-check'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { av1CodePoints } from '../../src/colour/av1-colour.js'
import { bt709, bt2020, fromCodePoints, hdrSpaceOfProfile, srgb } from '../../src/colour/colour-space.js'
import { pixelConverter } from '../../src/colour/convert-pixels.js'
import { heifColourSpace } from '../../src/colour/heif-colour.js'
import { pngColourSpace } from '../../src/colour/png-colour.js'
import { firstFrameOfAvif } from '../../src/containers/avif-sequence.js'
import { boxesIn, primaryData } from '../../src/containers/iso-boxes.js'
import { completeGif } from '../../src/containers/truncated-gif.js'
import { completeJpeg } from '../../src/containers/truncated-jpeg.js'
import {
  avifIn,
  picture,
  pngWith,
  proPhotoChrm,
  srgbChrm,
  withoutNclx,
  words,
} from '../fixtures/altered-pictures.js'

const hdrProfile = Buffer.concat([
  Buffer.alloc(128),
  words(1),
  Buffer.from('cicp'),
  words(144, 12, 0, 0),
  Buffer.of(9, 16, 0, 1),
])
const randomBytes = Buffer.from(await fc.sample(fc.noBias(fc.nat(255)), { numRuns: 10_000, seed: 1 }))
const noise = (width: number, height: number) =>
  sharp(randomBytes.subarray(0, width * height), {
    raw: { width, height, channels: 1 },
  })

test.each<[string, (file: Buffer) => unknown, Buffer]>([
  ['nclx', heifColourSpace, picture('hdr-pq.avif')],
  ['item locations', heifColourSpace, withoutNclx('hdr-pq.avif')],
  ['AV1', av1CodePoints, primaryData(picture('animated.avif')).subarray(0, 24)],
  ['tracks', firstFrameOfAvif, picture('animated.avif')],
  [
    'PNG',
    (file) => pngColourSpace(file, undefined),
    pngWith({ gAMA: words(1), cHRM: srgbChrm }).subarray(0, 120),
  ],
  ['ICC', hdrSpaceOfProfile, hdrProfile],
  ['GIF', completeGif, picture('cut-short.gif').subarray(0, 1_200)],
  ['JPEG', completeJpeg, picture('no-end-marker.jpg').subarray(0, 1_000)],
])('the parser of %s takes any damage, and leaves its input alone', async (_, parse, file) => {
  const edits = fc.array(fc.tuple(fc.nat(Math.min(1_000, file.length - 1)), fc.nat(255)))
  const property = fc.property(edits, fc.option(fc.nat(file.length)), (changes, length) => {
    const damaged = Buffer.from(file.subarray(0, length ?? file.length))
    for (const [at, byte] of changes) damaged[at] = byte
    const input = Buffer.from(damaged)
    parse(input)
    return input.equals(damaged)
  })
  await fc.assert(property, { numRuns: 500 })
})

test('boxes are read back with short and long sizes', async () => {
  const box = fc.record({
    type: fc.stringMatching(/^[a-z]{4}$/),
    body: fc.uint8Array(),
    isLong: fc.boolean(),
  })
  await fc.assert(
    fc.property(fc.array(box), (boxes) => {
      const parts = boxes.flatMap(({ type, body, isLong }) =>
        isLong
          ? [words(1), Buffer.from(type), words(0, body.length + 16), body]
          : [words(body.length + 8), Buffer.from(type), body],
      )
      expect(boxesIn(Buffer.concat(parts))).toMatchObject(
        boxes.map(({ type, body }) => ({ type, body: Buffer.from(body) })),
      )
    }),
  )
})

test('files that say sRGB in any way are not converted', () => {
  for (const transfer of [1, 2, 6, 13])
    expect(heifColourSpace(avifIn({ primaries: 1, transfer }))).toBeUndefined()
  expect(heifColourSpace(avifIn({ primaries: 2, transfer: 2 }))).toBeUndefined()
  for (const chunks of [
    {},
    { gAMA: words(45_455) },
    { gAMA: words(45_000), cHRM: srgbChrm },
    { gAMA: words(0) },
  ])
    expect(pngColourSpace(pngWith(chunks), undefined)).toBeUndefined()
})

test('in a PNG, cICP overrides a profile, which like sRGB overrides gAMA and cHRM', () => {
  const old = { gAMA: words(100_000), cHRM: proPhotoChrm }
  const profile = Buffer.alloc(200)
  expect(pngColourSpace(pngWith({ ...old, cICP: Buffer.of(1, 13, 0, 1) }), profile)).toMatchObject(srgb)
  expect(pngColourSpace(pngWith(old), profile)).toBeUndefined()
  expect(pngColourSpace(pngWith(old), hdrProfile)).toEqual({ primaries: bt2020, transfer: 'pq' })
  expect(pngColourSpace(pngWith({ ...old, sRGB: Buffer.of(0) }), undefined)).toBeUndefined()
  const flat = words(1, 1, 1, 1, 1, 1, 1, 1)
  expect(pngColourSpace(pngWith({ ...old, cHRM: flat }), undefined)).toEqual({
    primaries: bt709,
    transfer: 1,
  })
})

test('the AV1 header of a sequence is read like that of a still image', () => {
  const expected = { primaries: 1, transfer: 13 }
  expect(av1CodePoints(primaryData(picture('animated.avif')))).toMatchObject({ isFullRange: true })
  expect(av1CodePoints(primaryData(picture('grey-limited-range.avif')))).toEqual({
    ...expected,
    isFullRange: false,
  })
})

test('in any colour space, greys stay grey and in order, and alpha stays', async () => {
  const ramp = Uint8Array.from({ length: 4 * 256 }, (_, at) => at >> 2)
  const codes = fc.record({ primaries: fc.nat(22), transfer: fc.nat(18) })
  const property = fc.property(codes, fc.nat(65_535), (given, peakNits) => {
    const result = new Uint8Array(ramp.length)
    pixelConverter({ ...fromCodePoints(given), peakNits }, 8)(ramp, result, 4)
    return result.every((value, at) =>
      at % 4 === 3
        ? value === ramp[at]
        : Math.abs(value - result[at - (at % 4)]!) <= 1 && value >= (result[at - 4] ?? 0),
    )
  })
  await fc.assert(property, { numRuns: 40 })
})

test('wherever a GIF ends, the missing share is the one that a decoder finds', async () => {
  const file = await noise(100, 100).gif({ effort: 1 }).toBuffer()
  expect(completeGif(file)).toBeUndefined()
  const property = fc.property(fc.integer({ min: 1_000, max: file.length - 1 }), async (length) => {
    const { data, missingShare } = completeGif(file.subarray(0, length))!
    const pixels = await sharp(data, { failOn: 'none' }).ensureAlpha().raw().toBuffer()
    const missing = pixels.filter((value, at) => at % 4 === 3 && value === 0).length
    expect(missingShare).toBeCloseTo(missing / 10_000, 2)
  })
  await fc.assert(property, { numRuns: 30 })
})

test('wherever a progressive JPEG ends after its first scan has begun, it can be decoded', async () => {
  const file = await noise(24, 24).jpeg({ progressive: true }).toBuffer()
  expect(completeJpeg(Buffer.concat([file, Buffer.from('a film')]))).toBeUndefined()
  const lengths = fc.integer({ min: file.indexOf(Buffer.of(0xff, 0xda)) + 14, max: file.length - 1 })
  await fc.assert(
    fc.property(lengths, async (length) => {
      await sharp(completeJpeg(file.subarray(0, length)), { failOn: 'none' })
        .raw()
        .toBuffer()
    }),
  )
})
