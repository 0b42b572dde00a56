// Images whose colours, frames or missing bytes libvips does not handle by itself.
// @module-tag chromium
// @module-tag ffmpeg
// @module-tag imagemagick
import { openBrowser } from '@backpack/test-cluster/browser'
import { execFileSync } from 'node:child_process'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import {
  avifIn,
  picture,
  pngWith,
  proPhotoChrm,
  withoutNclx,
  words,
} from '../../../../images/test/fixtures/altered-pictures.js'
import { convert, difference, drawnBy } from './independent-renderers.js'
import { profiles } from './kinds.js'
import { jpegOf, shown, smallImages } from './small-images.js'

/** The mean difference of all values, out of 255. */
const differenceMax = 2.5

function cut(file: Buffer, share: number): Buffer {
  return file.subarray(0, Math.round(file.length * share))
}

test('variants look as their originals do in Chromium', async () => {
  const plain = pngWith({})
  const grey16 = `-colorspace Gray -depth 16 -profile ${profiles}/ps_gray.icc -define png:bit-depth=16`
  const fixtures = [
    'hdr-pq.avif',
    'wide-gamut.avif',
    'grey-limited-range.avif',
    'linear-gamma.png',
    'cut-short.gif',
  ]
  const originals: Record<string, Buffer> = {
    ...Object.fromEntries(fixtures.map((name) => [name, picture(name)])),
    'hlg.avif': avifIn({ primaries: 9, transfer: 18 }),
    'cinema.avif': avifIn({ primaries: 11, transfer: 17 }),
    'grey-without-nclx.avif': withoutNclx('grey-limited-range.avif'),
    'pq-400-nits.png': pngWith({ cICP: Buffer.of(12, 16, 0, 1), cLLI: words(4_000_000, 0) }),
    'prophoto.png': pngWith({ gAMA: words(55_556), cHRM: proPhotoChrm }),
    'grey-profile.png': convert(plain, `${grey16} png:-`),
    'translucent-linear.png': convert(
      plain,
      '-alpha set -channel A -evaluate set 60% +channel -set gamma 1 PNG64:-',
    ),
    'nearly-whole.gif': cut(await sharp(plain).gif({ effort: 1 }).toBuffer(), 0.95),
    'half-progressive.jpg': cut(await sharp(plain).jpeg({ progressive: true }).toBuffer(), 0.5),
  }
  const [{ photos, get }, browser] = await Promise.all([smallImages(), openBrowser()])
  const page = await browser.newPage()
  for (const [name, original] of Object.entries(originals)) {
    await photos.put(name, original)
    const response = await get(`/photos/${name}?w=240&fm=png`)
    expect(await shown(response), name).toBe('png 240x160')
    expect
      .soft(await difference(response.body, await drawnBy(page, original)), name)
      .toBeLessThan(differenceMax)
  }
})

test('animations and truncated files look as they do with ImageMagick, unless most is missing', async () => {
  const { photos, get } = await smallImages()
  const variantOf = async (original: Buffer, query: string) => {
    await photos.put('a', original)
    return get(`/photos/a?${query}`)
  }
  const expectLike = async (original: Buffer, query: string, reference: Buffer) => {
    const { status, body } = await variantOf(original, query)
    expect(status, String(body)).toBe(200)
    expect(await difference(body, reference)).toBeLessThan(differenceMax)
    return sharp(body).metadata()
  }
  const jpeg = picture('no-end-marker.jpg')
  const whole = convert(jpeg, '-quiet png:-')
  await expectLike(jpeg, 'w=240&fm=png', whole)
  const firstFrame = execFileSync('ffmpeg', '-v error -i - -frames:v 1 -c:v png -f image2pipe -'.split(' '), {
    input: picture('animated.avif'),
  })
  await expectLike(picture('animated.avif'), 'fm=png', firstFrame)

  const gif = convert(whole, '-resize 120x80 ( +clone -negate ) ( +clone -flip ) -set delay 20 -loop 3 gif:-')
  const timing = { delay: [200, 200, 200], loop: 3 }
  const turns = ['-flop', '-rotate 180', '-flip', '-transpose', '-rotate 90', '-transverse', '-rotate 270']
  for (const [index, turn] of turns.entries()) {
    const webp = sharp(gif, { animated: true })
      .withMetadata({ orientation: index + 2 })
      .webp({ lossless: true, effort: 0 })
    const upright = convert(gif, `-coalesce ${turn} +repage gif:-`)
    const { body } = await variantOf(await webp.toBuffer(), `w=60&fm=${index % 2 ? 'gif' : 'webp'}`)
    expect(await sharp(body).metadata(), turn).toMatchObject({ ...timing, height: index < 3 ? 40 : 90 })
    expect(await difference(body, upright), turn).toBeLessThan(4 * differenceMax)
  }
  expect(await expectLike(cut(gif, 0.9), 'fm=gif', convert(gif, '-delete 2 gif:-'))).toMatchObject({
    pages: 2,
  })

  for (const [name, file] of Object.entries({ JPEG: cut(jpeg, 0.2), GIF: cut(gif, 0.08) })) {
    const response = await variantOf(file, 'w=10')
    expect(await shown(response)).toBe('415 IMAGE_UNSUPPORTED')
    expect(String(response.body)).toContain(`This ${name} file is truncated`)
  }
  const grey = await sharp({ create: { width: 80, height: 80, channels: 3, background: '#808080' } })
    .jpeg()
    .toBuffer()
  expect(await shown(variantOf(grey.subarray(0, -2), 'w=10'))).toBe('jpeg 10x10')
})

test('a variant that 1.1.0 stored for an AVIF original is regenerated once', async () => {
  const { photos, get, nodes } = await smallImages()
  const { version } = await photos.put('a.avif', picture('hdr-pq.avif'))
  const address = { name: '-/b/photos/a.avif', version: BigInt(`0x${version}`), key: '1-30x0-max-0.jpeg' }
  const dull = await jpegOf(30, 20, 'grey')
  for (const { store } of nodes.values())
    expect(await store.sizes.put(address, dull, { contentType: 'image/jpeg', sizeBytes: dull.length })).toBe(
      true,
    )
  for (const expected of ['made', 'kept']) {
    const { headers } = await get('/photos/a.avif?w=30&fm=jpg')
    expect([headers['x-backpack-size'], headers['content-type']]).toEqual([expected, 'image/jpeg'])
  }
})
