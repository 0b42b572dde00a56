// Crops, rotations and the other edits, made by the image server and by ImageMagick.
// @module-tag imagemagick
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import sharp, { type Sharp } from 'sharp'
import { expect, test } from 'vitest'
import { parseVariantText } from '../../../src/api/images/parse-variant.js'
import { planGeometry } from '../../../../images/src/render/plan-geometry.js'
import { imageLimits } from '../../../src/core/image-options.js'
import { shown, smallImages } from './small-images.js'

/** 1,200 × 1,600. */
const face = fileURLToPath(
  new URL('../../../../images/test/fixtures/pictures/face-at-top.jpg', import.meta.url),
)
/** The mean difference of all samples, out of 255. */
const differenceMax = 3

/** For an image of 600 × 800. */
const commands = {
  'w=160&ar=16:9&fit=crop': '-resize 160x90^ -gravity center -extent 160x90',
  'ar=3:1&fit=crop&crop=bottom': '-crop 600x200+0+600',
  'w=100&h=100&fit=crop&crop=top': '-crop 600x600+0+0 -resize 100x100',
  'w=50&h=200&fit=min&crop=top,right': '-crop 200x800+400+0 -resize 50x200',
  'w=100&h=100&fit=crop&crop=focalpoint&fp-x=0.4&fp-y=0.2&fp-z=3': '-crop 200x200+140+60 -resize 100x100',
  'rect=100,50,300,200': '-crop 300x200+100+50',
  'rect=120,40,400,320&w=100': '-crop 400x320+120+40 -resize 100x',
  'rect=right,0.25,0.5,9999&h=150': '-crop 300x600+300+200 -resize x150',
  'w=0.25&flip=h': '-flop -resize 25%',
  'w=100&h=50&fit=crop&crop=top&flip=v': '-flip -crop 600x300+0+0 -resize 100x50',
  'w=150&rot=180': '-resize 150x -rotate 180',
  'w=200&rot=90&rot-type=pivot&flip=h': '-resize 150x -flop -rotate -90',
  'w=150&rot=90': '-resize 200x -rotate -90 +repage -gravity center -extent 150x200',
  'w=150&rot=20': '-resize 150x -distort SRT 1.3957,-20',
  'w=200&h=100&rot=20&fit=crop&crop=top': '-resize 200x -distort SRT 1.3957,-20 -crop 200x100+0+0',
  'w=230&rot=30&rot-type=pivot&bg=red':
    '-resize 150x -background red -rotate -30 +repage -gravity center -extent 230x248',
  'w=150&blur=30': '-resize 150x -blur 0x3',
  'w=150&blur=120': '-resize 150x -blur 0x12',
  'w=200&h=100&fit=fill&fill-color=08f': '-resize x100 -background #0088ff -gravity center -extent 200x100',
  'w=200&h=100&fit=fill&bg=8000ff00': '-resize x100 -background #00ff0080 -gravity center -extent 200x100',
  'rect=200,100,100,100&w=200&h=120&fit=fillmax':
    '-crop 100x100+200+100 +repage -background none -gravity center -extent 200x120',
  'w=175&h=100&fit=clamp': '-resize x100 -define distort:viewport=175x100-50+0 -distort SRT 0',
  'w=150&max-h=100&fit=crop': '-resize 150x -gravity center -extent 150x100',
  'max-w=150&max-h=100': '-resize 150x100',
}

async function convert(cwd: string, command: string): Promise<Buffer> {
  const env = { PATH: `/usr/bin:${process.env['PATH']}`, MAGICK_THREAD_LIMIT: '1' }
  return (await promisify(execFile)('convert', command.split(' '), { cwd, env, encoding: 'buffer' })).stdout
}

async function expectAlike(found: Buffer, wanted: Buffer, name: string): Promise<void> {
  const pixelsOf = (image: Buffer) =>
    sharp(image, { animated: true })
      .flatten({ background: '#f0f' })
      .raw()
      .toBuffer({ resolveWithObject: true })
  const [ours, theirs] = await Promise.all([pixelsOf(found), pixelsOf(wanted)])
  expect.soft([ours.info.width, ours.info.height], name).toEqual([theirs.info.width, theirs.info.height])
  const sum = ours.data.reduce((total, value, at) => total + Math.abs(value - (theirs.data[at] ?? 0)), 0)
  expect.soft(sum / ours.data.length, name).toBeLessThan(differenceMax)
}

/** The face, tinted so that every side and corner is different. */
function markedFace(): Sharp {
  const tint = (background: string, width: number, height: number) =>
    ({ input: { create: { width, height, channels: 4, background } }, left: 0, top: 0 }) as const
  return sharp(face)
    .resize(600, 800)
    .composite([tint('#ff000070', 250, 800), tint('#00ff0050', 600, 250)])
}

test('edits look as they do with ImageMagick, also for a photo with an EXIF orientation', async () => {
  const cwd = temporaryDirectory()
  const { photos, get } = await smallImages()
  const upright = join(cwd, 'upright.jpg')
  await markedFace().jpeg({ quality: 95 }).toFile(upright)
  await photos.put('upright.jpg', readFileSync(upright))
  const turned = sharp(upright).flop().rotate(90).withMetadata({ orientation: 7 })
  await photos.put('turned.jpg', await turned.jpeg({ quality: 95 }).toBuffer())
  for (const [query, command] of Object.entries(commands)) {
    const wanted = await convert(cwd, `upright.jpg -alpha set ${command} +repage -quality 10 PNG32:-`)
    for (const name of ['upright.jpg', 'turned.jpg'])
      await expectAlike((await get(`/photos/${name}?${query}&fm=png`)).body, wanted, `${name}?${query}`)
  }
})

test('crop=faces and crop=entropy keep a head at the top, which a centred crop cuts off', async () => {
  const { photos, get } = await smallImages()
  await photos.put('face.jpg', readFileSync(face))
  const skinOf = async (crop: string) => {
    const { body } = await get(`/photos/face.jpg?w=120&h=60&fit=crop&fm=png&crop=${crop}`)
    const pixels = await sharp(body).raw().toBuffer()
    return pixels.filter((red, at) => at % 3 === 0 && red > 200 && red > (pixels[at + 2] ?? 0) + 30).length
  }
  const head = await skinOf('top')
  expect(await skinOf('center')).toBeLessThan(head / 4)
  for (const crop of ['faces', 'entropy']) expect(await skinOf(crop), crop).toBeGreaterThan(head / 2)
})

test('each frame of an animation is edited by itself, and keeps its place and duration', async () => {
  const cwd = temporaryDirectory()
  const { photos, get } = await smallImages()
  const frames = ['red', 'blue', 'lime'].map((colour) => `( xc:${colour} xc:white +append xc:black -append )`)
  await convert(cwd, `-size 40x30 -background gray -delay 20 ${frames.join(' ')} +repage -loop 3 film.gif`)
  await photos.put('film.gif', readFileSync(join(cwd, 'film.gif')))
  for (const [query, command] of Object.entries({
    'flip=v': '-flip',
    'rect=20,10,40,40&rot=90': '-crop 40x40+20+10 +repage -rotate -90',
    'blur=20': '-blur 0x2',
  })) {
    const { body } = await get(`/photos/film.gif?${query}`)
    await expectAlike(body, await convert(cwd, `film.gif -coalesce ${command} -append PNG32:-`), query)
    expect(await sharp(body).metadata()).toMatchObject({ delay: [200, 200, 200], loop: 3 })
  }
  const { body } = await get('/photos/film.gif?w=20&h=40&fit=crop&crop=entropy&fm=webp')
  expect(await sharp(body).metadata()).toMatchObject({ width: 20, height: 40, pages: 3 })
})

test('a part of a vector image is drawn sharply, and extreme edits stay within the limits', async () => {
  const { photos, get } = await smallImages({ limits: { madePixelsMax: 1_000_000 } })
  const svg = '<svg xmlns="http://www.w3.org/2000/svg" width="20" height="20"><path d="M0 0h5v20H0z"/></svg>'
  await photos.put('bar.svg', Buffer.from(svg))
  const { body } = await get('/photos/bar.svg?rect=0,0,10,10&w=200&bg=fff&fm=png')
  const row = await sharp(body).extractChannel(0).raw().toBuffer()
  expect([row[97], row[103]]).toEqual([0, 255])
  await photos.put('face.jpg', readFileSync(face))
  for (const [query, result] of Object.entries({
    'w=300&h=300&fit=crop&crop=focalpoint&fp-z=100&rot=45': 'jpeg 300x300',
    'w=8192&h=1&fit=crop&crop=entropy&rot=1': 'jpeg 8192x1',
    'w=1&blur=99999': 'jpeg 1x1',
    'w=1920&dpr=5&fit=crop': 'jpeg 866x1154',
    'auto=format': 'jpeg 866x1154',
    'rect=1200,0,10,10': '400 SIZE_INVALID',
    'w=2000&fit=clip&blur=10': '422 IMAGE_TOO_LARGE',
  }))
    expect.soft(await shown(get(`/photos/face.jpg?${query}`)), query).toBe(result)
})

test('any combination of edits gives an image of the planned size', async () => {
  const { photos, get } = await smallImages()
  const sizes = { 'wide.png': [61, 7], 'tall.jpg': [30, 97], 'dot.png': [1, 1] } as const
  const small = (name: keyof typeof sizes) => sharp(face).resize(...sizes[name])
  await photos.put(
    'wide.png',
    await small('wide.png').ensureAlpha(0.5).toColourspace('rgb16').png().toBuffer(),
  )
  await photos.put('tall.jpg', await small('tall.jpg').toColourspace('b-w').jpeg().toBuffer())
  await photos.put('dot.png', await small('dot.png').png().toBuffer())
  const side = fc.constantFrom('1', '2', '0.3', '13', '150')
  const parameters = fc.record(
    {
      ...{ w: side, h: side, 'max-h': fc.constantFrom('1', '20'), ar: fc.constantFrom('16:9', '1:30') },
      fit: fc.constantFrom('crop', 'min', 'clip', 'fill', 'fillmax', 'clamp', 'scale', 'facearea'),
      crop: fc.constantFrom('bottom,right', 'entropy', 'focalpoint'),
      'fp-z': fc.constantFrom('1.5', '100'),
      rect: fc.constantFrom('0,0,1,1', 'center,bottom,0.5,5'),
      rot: fc.constantFrom('0.01', '45', '90', '-100'),
      'rot-type': fc.constant('pivot'),
      ...{ flip: fc.constant('hv'), bg: fc.constantFrom('8f00', 'red'), blur: fc.constantFrom('1', '500') },
    },
    { requiredKeys: [] },
  )
  const names = fc.constantFrom(...(Object.keys(sizes) as (keyof typeof sizes)[]))
  const property = fc.property(names, parameters, async (name, given) => {
    const query = new URLSearchParams({ ...given, fm: 'png' }).toString()
    const header = { type: '', width: sizes[name][0], height: sizes[name][1], frames: 1, hasAlpha: false }
    const { width, height } = planGeometry(header, parseVariantText(query), imageLimits.madePixelsMax)
    expect(await shown(get(`/photos/${name}?${query}`))).toBe(`png ${width}x${height}`)
  })
  await fc.assert(property, { numRuns: 40, seed: 1 })
})
