// Files that a decoder would draw wrongly without an error. The expected colours are those of Chromium, or for TIFF of ImageMagick.
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { isOutdated } from '../../src/outdated.js'
import type { Variant } from '../../src/variant.js'
import { picture } from '../fixtures/altered-pictures.js'
import { colourAt, distance, renderPicture } from '../fixtures/render-picture.js'

const thumbnail = { width: 20 } as Variant

test.each([
  ['float-with-profile.tif', 0.62, 0.5, [230, 170, 140]],
  ['adobe-rgb-in-exif.jpg', 0.12, 0.5, [40, 160, 60]],
  ['premultiplied.avif', 0.5, 0.5, [255, 255, 255, 128]],
  ['turned-transparent.avif', 0.1, 0.9, [220, 0, 0, 255]],
  ['turned-transparent.avif', 0.9, 0.9, [220, 0, 0, 255]],
  ['hidden-default.png', 0.5, 0.5, [0, 255, 0]],
])('%s has the right colour at %d, %d', async (name, x, y, colour) => {
  const found = await colourAt(await renderPicture(picture(name), { width: 30 }), x, y)
  expect(distance(found, colour), String(found)).toBeLessThan(5)
})

test.each([
  ['grey-float.tif', 'floats that are not RGB'],
  ['32-bit-integers.tif', 'integers of 32 bits'],
  ['full-chroma-scaled.heic', '4:4:4 chroma and scaling lists'],
])('%s is refused with the cause', async (name, cause) => {
  const message: unknown = expect.stringContaining(cause)
  await expect(renderPicture(picture(name))).rejects.toMatchObject({ code: 'IMAGE_UNSUPPORTED', message })
})

test('a HEIC with 4:4:4 chroma and no scaling lists is decoded', async () => {
  expect((await renderPicture(picture('full-chroma.heic'))).contentType).toBe('image/png')
})

test.each([400, 480, 560, 800])(
  'a fine pattern in a WebP becomes an even grey at %i pixels',
  async (width) => {
    const { data } = await renderPicture(picture('stripes.webp'), { width })
    expect((await sharp(data).stats()).channels[0]?.stdev).toBeLessThan(2)
  },
)

test('only the variants of such files are outdated', async () => {
  const wrong = [
    'float-with-profile.tif',
    'adobe-rgb-in-exif.jpg',
    'premultiplied.avif',
    'turned-transparent.avif',
    'hidden-default.png',
    'full-chroma-scaled.heic',
    'stripes.webp',
    'animated.avif',
  ]
  const right = [
    'gps.jpg',
    'linear-gamma.png',
    'wide-gamut.avif',
    'phone.heic',
    'turned.heic',
    'photo.jxl',
    'paint.bmp',
  ]
  const outdated: string[] = []
  for (const name of [...wrong, ...right])
    if (await isOutdated({ contentType: 'image/png', data: Buffer.alloc(0) }, thumbnail, picture(name)))
      outdated.push(name)
  expect(outdated).toEqual(wrong)
})

test.each([{}, { lossless: true }, { withExif: true }])(
  'of a still WebP with %j, only reduced variants are outdated',
  async (kind) => {
    const image = sharp({ create: { width: 300, height: 200, channels: 3, background: 'red' } })
    const original = await ('withExif' in kind ? image.withExif({}).webp() : image.webp(kind)).toBuffer()
    const variants: Partial<Variant>[] = [
      {},
      { width: 300 },
      { isFacts: true },
      { width: 299 },
      { width: 300, height: 9 },
      { edits: {} },
    ]
    const judged = variants.map((variant) =>
      isOutdated({ contentType: 'image/png', data: Buffer.alloc(0) }, variant as Variant, original),
    )
    expect(await Promise.all(judged)).toEqual([false, false, false, true, true, true])
  },
)
