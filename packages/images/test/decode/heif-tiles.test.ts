import * as fc from 'fast-check'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { matchingThumbnails } from '../../src/containers/heif-thumbnails.js'
import { decodeTiles } from '../../src/decode/heif-tiles.js'
import { type HeifPixels, withHeifImage } from '../../src/decode/libheif.js'
import { picture } from '../fixtures/altered-pictures.js'
import { colours, cropped, heicGrid, mirrored, profile, turned } from '../fixtures/heic-files.js'

// Their coded pictures have 120 x 80 pixels, so the last column and row of the grid are incomplete.
const grid = { width: 332, height: 208, tiles: [picture('display-p3.heic'), picture('mirrored.heic')] }

function copyOf({ width, height, bits, rowAt }: HeifPixels) {
  const rowBytes = 3 * width * (bits > 8 ? 2 : 1)
  const data = Buffer.concat(Array.from({ length: height }, (_, y) => rowAt(y).subarray(0, rowBytes)))
  return { data, raw: { width, height, channels: 3 as const } }
}

function decoded(file: Buffer, factor: number, isDeep = false) {
  return withHeifImage(file, { hasAlpha: false, isDeep }, (image) => ({
    whole: image.decode(copyOf),
    tiled: copyOf(decodeTiles(image, image.tiling(), { factor, isSampled: false })),
  }))
}

function differenceOf(one: ArrayLike<number>, other: ArrayLike<number>): number {
  return Array.from(one).reduce((sum, value, at) => sum + Math.abs(value - other[at]!), 0) / one.length
}

const turns = [0, 90, 180, 270].flatMap((degrees) => [
  [`${degrees}°`, [turned(degrees)]] as const,
  [`${degrees}°, mirrored`, [turned(degrees), mirrored(degrees < 180 ? 0 : 1)]] as const,
])

test.for([...turns, ['limited range', [colours(1, 13, 1, false)]] as const])(
  'the tiles of a grid give the picture that libheif makes of the whole (%s)',
  async ([, properties]) => {
    const file = heicGrid({ ...grid, properties })
    const { whole, tiled } = decoded(file, 1)
    expect(tiled.raw).toEqual(whole.raw)
    expect(differenceOf(tiled.data, whole.data)).toBeLessThan(0.5)
    const reduced = decoded(file, 4).tiled
    const wanted = await sharp(whole.data, { raw: whole.raw })
      .resize(whole.raw.width / 4, whole.raw.height / 4)
      .toBuffer()
    expect(differenceOf(reduced.data, wanted)).toBeLessThan(6)
  },
)

test('tiles with 10 bits keep them', () => {
  const { whole, tiled } = decoded(heicGrid({ ...grid, tiles: [picture('hdr-pq.heic')] }), 1, true)
  const samples = ({ data }: typeof whole) => new Uint16Array(new Uint8Array(data).buffer)
  expect(samples(tiled).some((sample) => sample > 255)).toBe(true)
  expect(differenceOf(samples(tiled), samples(whole))).toBeLessThan(2)
})

const icc = profile(Buffer.alloc(200, 1))
test.for([
  ['no properties', [], [], 1],
  ['the same rotation and profile', [icc, turned(90)], [icc, turned(90)], 1],
  ['another matrix', [colours(12, 13, 6)], [colours(12, 13, 1)], 1],
  ['another rotation', [turned(180)], [], 0],
  ['another mirroring', [mirrored(0)], [mirrored(1)], 0],
  ['no profile', [icc], [], 0],
  ['no HDR', [colours(9, 16)], [colours(1, 13)], 0],
  ['a cropped image', [cropped(100, 100)], [], 0],
] as const)('a thumbnail stands in only for the same picture (%s)', ([, properties, own, count]) => {
  const file = heicGrid({ ...grid, properties, thumbnail: { file: grid.tiles[0]!, properties: own } })
  expect(matchingThumbnails(file)).toHaveLength(count)
})

test('damage never makes the search for thumbnails throw', async () => {
  const file = heicGrid({ ...grid, thumbnail: { file: grid.tiles[0]! } })
  const changes = fc.array(fc.tuple(fc.nat(file.indexOf('mdat')), fc.nat(255)), { maxLength: 8 })
  await fc.assert(
    fc.property(changes, (bytes) => {
      const damaged = Buffer.from(file)
      for (const [at, byte] of bytes) damaged[at] = byte
      expect(matchingThumbnails(damaged).length).toBeLessThan(3)
    }),
    { seed: 1 },
  )
})
