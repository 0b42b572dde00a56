import { readFileSync } from 'node:fs'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { type Directory, tiffOf } from '../../../../images/test/fixtures/raw-files.js'
import { difference } from './independent-renderers.js'
import { jpegOf, shown, smallImages } from './small-images.js'

const jxl = readFileSync(new URL('../../../../images/test/fixtures/pictures/photo.jxl', import.meta.url))

test('a DNG with a small JPEG gets its variants from its JPEG XL preview, but not from sensor data', async () => {
  const { photos, get } = await smallImages()
  const first = { 254: 1, 262: 6, 273: await jpegOf(256, 171), 274: 6, 50_706: 1 }
  const variantOf = async (tags: Directory) => {
    const preview = { 254: 1, 256: 480, 257: 320, 259: 52_546, 262: 2, ...tags }
    await photos.put('a.dng', tiffOf({ ...first, 330: [{ 256: 6_000, 262: 34_892 }, preview] }))
    return get('/photos/a.dng?fm=jpg')
  }
  const strip = { 273: jxl, 279: jxl.length }
  const variant = await variantOf(strip)
  expect(await shown(variant)).toBe('jpeg 320x480')
  await photos.put('a.jxl', jxl)
  const turned = await sharp((await get('/photos/a.jxl?fm=png')).body)
    .rotate(90)
    .toBuffer()
  expect(await difference(variant.body, turned)).toBeLessThan(3)
  expect(await shown(variantOf({ 256: 470, 324: jxl, 325: jxl.length }))).toBe('jpeg 320x470')
  for (const unusable of [{ 262: 34_892 }, { 257: 640 }, { 279: 1 }] as Directory[])
    expect(await shown(variantOf({ ...strip, ...unusable }))).toBe('415 IMAGE_UNSUPPORTED')
})
