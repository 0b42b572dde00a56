// The formats that libvips does not read by itself.
// @module-tag chromium
// @module-tag imagemagick
import { openBrowser } from '@backpack/test-cluster/browser'
import { execFileSync } from 'node:child_process'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { picture } from '../../../../images/test/fixtures/altered-pictures.js'
import { convert, difference, drawnBy } from './independent-renderers.js'
import { rawFiles } from '../../../../images/test/fixtures/raw-files.js'
import { jpegOf, shown, smallImages } from './small-images.js'
import type { ImageOptions } from '../../../src/core/image-options.js'

/** The mean difference of all values, out of 255. */
const differenceMax = 2.5

async function imageServer(options?: ImageOptions) {
  const { photos, get } = await smallImages(options)
  const variantOf = async (original: Buffer, query = 'w=2000&fm=png') => {
    await photos.put('a', original)
    return get(`/photos/a?${query}`)
  }
  const expectLike = async (name: string, original: Buffer, reference: Buffer) => {
    const [response, { width, height }] = await Promise.all([
      variantOf(original),
      sharp(reference).metadata(),
    ])
    expect(await shown(response), name).toBe(`png ${width}x${height}`)
    expect.soft(await difference(response.body, reference), name).toBeLessThan(differenceMax)
  }
  return { photos, variantOf, expectLike }
}

test('HEIC is upright and in sRGB, and keeps its transparency and copyright but not its position', async () => {
  const { variantOf, expectLike } = await imageServer()
  const phone = convert(picture('phone.heic'), '-strip png:-')
  await expectLike('phone.heic', picture('phone.heic'), phone)
  // Each is that picture, encoded by libheif. The first two have their orientation both in boxes and in EXIF.
  const changes = {
    'turned.heic': '-rotate 90',
    'mirrored.heic': '-flop',
    'translucent.heic': '( -size 120x80 gradient:black-white ) -alpha off -compose CopyOpacity -composite',
    'second-is-primary.heic': '-strip',
    'display-p3.heic': '-strip',
  }
  for (const [name, change] of Object.entries(changes))
    await expectLike(name, picture(name), convert(phone, `-resize 120x80 ${change} png:-`))
  // This one is compared with Chromium in colours.release.test.ts.
  const toneMapped = await variantOf(picture('hdr-pq.avif'), 'w=120&fm=png')
  await expectLike('10-bit HDR', picture('hdr-pq.heic'), toneMapped.body)

  const tagsOf = async (name: string) =>
    String(execFileSync('exiftool', ['-'], { input: (await variantOf(picture(name), 'w=40')).body }))
  expect(await tagsOf('turned.heic')).toMatch(/Copyright +: Zoe/)
  expect(await tagsOf('phone.heic')).not.toContain('GPS')
})

test('BMP, ICO and JPEG XL look as they do in Chromium', async () => {
  const small = convert(picture('paint.bmp'), '-resize 45x30! png:-')
  const cutOut = convert(small, '-fuzz 20% -transparent white PNG32:-')
  const originals = {
    ...Object.fromEntries(['paint.bmp', 'favicon.ico', 'photo.jxl'].map((name) => [name, picture(name)])),
    'OS/2 palette': convert(small, '-colors 16 BMP2:-'),
    'run lengths': convert(small, '-colors 200 -compress RLE BMP3:-'),
    '16 bits': convert(small, '-define bmp:subtype=RGB565 BMP:-'),
    'alpha channel': convert(cutOut, 'BMP:-'),
    'icon with alpha': convert(cutOut, '( +clone -resize 50% -negate ) +swap ICO:-'),
    'icon with a mask': convert(cutOut, '-colors 15 ICO:-'),
  }
  const [{ expectLike }, browser] = await Promise.all([imageServer(), openBrowser()])
  const page = await browser.newPage()
  for (const [name, original] of Object.entries(originals))
    await expectLike(name, original, await drawnBy(page, original))
})

test('a raw file gives its largest preview, upright', async () => {
  const { expectLike } = await imageServer()
  const preview = await sharp(picture('gps.jpg')).resize(360, 240).withMetadata({ orientation: 3 }).toBuffer()
  const [thumbnail, sensor] = await Promise.all([jpegOf(160, 120), jpegOf(512, 512)])
  const [turned, asItSays] = [
    convert(preview, '-rotate 90 -strip png:-'),
    convert(preview, '-auto-orient png:-'),
  ]
  for (const [type, file] of Object.entries(rawFiles({ thumbnail, preview, sensor }, 6)))
    await expectLike(type, file, type.endsWith('raf') ? asItSays : turned)
})

test('uploads are measured, and what cannot be read is refused by name', async () => {
  const { photos, variantOf } = await imageServer({ describe: true })
  const facts = {
    'turned.heic': { type: 'image/heic', width: 80, height: 120 },
    'photo.jxl': { type: 'image/jxl', width: 480, height: 320 },
    'paint.bmp': { type: 'image/bmp', width: 180, height: 120 },
    'favicon.ico': { type: 'image/x-icon', width: 64, height: 64 },
  }
  for (const [name, image] of Object.entries(facts))
    expect(await photos.put(name, picture(name))).toMatchObject({ image })
  const refused = {
    'raw file (image/x-adobe-dng) with no preview': picture('raw.dng'),
    'a video other than MP4 or QuickTime (video/x-flv)': Buffer.from('FLV\x01'),
    'a PDF document': Buffer.from('%PDF-1.4'),
    'a Photoshop document': convert(picture('paint.bmp'), 'psd:-'),
    'This image/heic file is incomplete': picture('phone.heic').subarray(0, 2_000),
    'This is not a JPEG': Buffer.from('some text'),
    'its first frame is incomplete': picture('photo.jxl').subarray(0, 2_000),
  }
  for (const [reason, file] of Object.entries(refused)) {
    const { status, body } = await variantOf(file)
    expect([status, String(body)]).toEqual([415, expect.stringContaining(reason)])
  }
  expect(await shown(variantOf(picture('turned.heic')))).toBe('png 80x120')
})

test.for([
  [{ originalPixelsMax: 1_000_000 }, 'The original has 4096 x 4096 pixels'],
  [{ memoryBytesMax: 170 * 1024 ** 2 }, 'The image needs more than'],
] as const)(
  'the limit %o holds for HEIC, and the next image is still processed',
  async ([limits, reason]) => {
    const { variantOf } = await imageServer({ limits })
    const { status, body } = await variantOf(picture('17-megapixels.heic'), 'w=10')
    expect([status, String(body)]).toEqual([422, expect.stringContaining(reason)])
    expect(await shown(variantOf(await jpegOf(20, 20), 'w=10'))).toBe('jpeg 10x10')
  },
)
