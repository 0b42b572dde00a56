// Compares watermarks with reference pictures from ImageMagick.
// @module-tag imagemagick
import { aclFlags, allowUser, noPublicVariants, setBucketSettings } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { readImageConfig } from '../../../src/api/images/config.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { convert } from './independent-renderers.js'
import { jpegOf, shown, smallImages } from './small-images.js'

const drawing = (width: number, height: number, content: string) =>
  sharp(
    Buffer.from(
      `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}">${content}</svg>`,
    ),
  )
    .png()
    .toBuffer()
/** It is not symmetrical, and a quarter of it is transparent. */
const logo = await drawing(
  80,
  40,
  '<path d="M0 0h40v40H0" fill="red"/><path d="M40 0h40v20H40" fill="yellow"/>',
)
const plain = await jpegOf(200, 100)
const originals = {
  plain,
  grey: await sharp(plain).toColourspace('b-w').toBuffer(),
  rotated: await sharp(plain).withMetadata({ orientation: 6 }).toBuffer(),
  transparent: await drawing(200, 100, '<path d="M0 0h170v100H0" fill="blue" opacity=".5"/>'),
  animated: await sharp([plain, await jpegOf(200, 100, 'navy')], { join: { animated: true } })
    .gif({ delay: [100, 300] })
    .toBuffer(),
}

const shared = sharedFixture(async () => {
  const file = join(temporaryDirectory(), 'logo.png')
  writeFileSync(file, logo)
  const marks = {
    corner: { file, size: 0.4, position: 'bottom-right' },
    top: { file, size: 0.4, position: 'top' },
    tiles: { file, size: 0.4, tile: true },
  } as const
  const { photos, get } = await smallImages({ marks })
  for (const [name, body] of Object.entries(originals)) await photos.put(name, body)
  return { file, get }
})

/** The share of the samples that differ visibly. */
async function differingShare(one: Buffer, other: Buffer): Promise<number> {
  const samplesOf = (image: Buffer) => sharp(image).flatten({ background: '#f0f' }).raw().toBuffer()
  const [a, b] = [await samplesOf(one), await samplesOf(other)]
  expect(a.length).toBe(b.length)
  return a.filter((value, at) => Math.abs(value - b[at]!) > 24).length / a.length
}

const grid = ['-40', '+60', '+160'].flatMap((x) => ['-30', '+30', '+90'].map((y) => x + y))

test.each([
  ['plain', 'mark=corner', '-strip', 80, ['+117+57']],
  ['plain', 'mark=top', '-strip', 80, ['+60+3']],
  ['plain', 'mark=tiles', '-strip', 80, grid],
  ['plain', 'mark=corner&w=400&fit=clip', '-resize 400', 160, ['+234+114']],
  ['plain', 'mark=corner&rect=0,0,100,100&flip=h&blur=200', '-crop 100x100+0+0 +repage', 40, ['+57+77']],
  ['plain', 'mark=corner&w=300&h=300&fit=fillmax&bg=white', '-extent 300x300-50-100', 80, ['+167+157']],
  ['plain', 'mark=corner&rot=90&rot-type=pivot', '-rotate 270', 40, ['+57+177']],
  ['grey', 'mark=corner', '-type TrueColor -colorspace sRGB', 80, ['+117+57']],
  ['rotated', 'mark=corner', '-auto-orient', 40, ['+57+177']],
  ['transparent', 'mark=corner', '-strip', 80, ['+117+57']],
  ['animated', 'mark=corner', '-strip', 80, ['+117+57']],
] as const)('%s with %s looks like its reference', async (name, query, edits, markWidth, places) => {
  const { file, get } = await shared()
  const isAnimated = name === 'animated'
  const { body } = await get(`/photos/${name}?${query}&fm=${isAnimated ? 'gif' : 'png'}`)
  if (isAnimated) expect((await sharp(body).metadata()).delay).toEqual([100, 300])
  const mark = `( ${file} -resize ${markWidth} -channel A -evaluate multiply 0.5 +channel )`
  const marking = places.map((place) => `${mark} -geometry ${place} -composite`).join(' ')
  for (const page of isAnimated ? [0, 1] : [0]) {
    const frameOf = async (image: Buffer) => (isAnimated ? sharp(image, { page }).png().toBuffer() : image)
    const reference = convert(await frameOf(originals[name]), `${edits} ${marking} png32:-`)
    expect(await differingShare(await frameOf(body), reference)).toBeLessThan(0.002)
  }
})

test('a mark fits into any variant and adds no transparency, and its name must exist', async () => {
  const { get } = await shared()
  expect(await shown(get('/photos/plain?mark=tiles&w=1'))).toBe('jpeg 1x1')
  expect(await shown(get('/photos/plain?mark=corner&w=300&h=1&fit=scale'))).toBe('jpeg 300x1')
  expect((await sharp((await get('/photos/plain?mark=top&fm=png')).body).metadata()).hasAlpha).toBe(false)
  expect(await shown(get('/photos/plain?mark=other'))).toBe('400 SIZE_INVALID')
})

test('a required mark is on public variants and presets, and nothing is served without it', async () => {
  const { file, get: getOptional } = await shared()
  const marks = { tiles: { file, size: 0.4, tile: true } }
  const { photos, get, made, tree, coordinator } = await smallImages({ marks, presets: ['w=40&fm=png'] })
  await allowUser(tree, { name: 'photos', user: 'app', flags: aclFlags.write, token: new Secret('a token') })
  const requireMark = async (requiredMark: string) => {
    const settings = { publicVariants: { ...noPublicVariants, widths: [40] }, requiredMark }
    await setBucketSettings(tree, { name: 'photos', settings })
    await expect.poll(() => coordinator.snapshot.buckets.get('photos')?.requiredMark).toBe(requiredMark)
  }
  await requireMark('tiles')
  await photos.put('plain', plain)
  await until(async () => (await made()) === 1, 'the preset is stored')
  const target = '/photos/plain?w=40&fm=png'
  const { body, headers } = await get(target)
  expect([body, headers['x-backpack-size']]).toEqual([
    (await getOptional(`${target}&mark=tiles`)).body,
    'kept',
  ])
  await requireMark('other')
  expect(await shown(get(target))).toBe('503 MARK_MISSING')
})

test('a mark that cannot work is an error at startup', async () => {
  const file = join(temporaryDirectory(), 'logo.png')
  await expect(readImageConfig({ marks: { a: { file } }, sizes: { b: 'mark=b' } })).rejects.toThrow(
    /sizes\.b: .*marks\.a\.file: /s,
  )
  const marks = { a: { file, size: 30, opacity: 0 }, b: { file, tile: true, position: 'top' } } as const
  await expect(readImageConfig({ marks })).rejects.toThrow(/a\.size: .*a\.opacity: .*b\.position: /s)
  writeFileSync(file, logo.subarray(0, 100))
  const linked = '<image width="300" height="200" href="logo.png"/>'
  writeFileSync(`${file}.svg`, `<svg xmlns="http://www.w3.org/2000/svg">${linked}</svg>`)
  writeFileSync(`${file}.png`, await drawing(9, 9, ''))
  const unusable = { a: { file }, b: { file: `${file}.svg` }, c: { file: `${file}.png` } }
  await expect(smallImages({ marks: unusable })).rejects.toThrow(
    /marks\.a\.file: .*damaged.*b\.file: .*draws nothing: an SVG.*c\.file: .*draws nothing/s,
  )
})
