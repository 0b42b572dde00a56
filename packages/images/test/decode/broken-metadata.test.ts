import * as fc from 'fast-check'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { withoutBrokenMetadata } from '../../src/containers/broken-metadata.js'
import { openSource } from '../../src/decode/open-source.js'
import type { Limits } from '../../src/limits.js'
import { picture } from '../fixtures/altered-pictures.js'
import { box, colours, heicGrid, profile, turned } from '../fixtures/heic-files.js'

const limits = { memoryBytesMax: 2 ** 30, originalPixelsMax: 1e6 } as Limits
const heicWith = (...properties: Buffer[]) =>
  heicGrid({ width: 200, height: 80, tiles: [picture('mirrored.heic')], properties })
const webp = await sharp(picture('wide-gamut.avif'))
  .withExif({ IFD0: { Copyright: 'Someone' } })
  .webp()
  .toBuffer()

async function shown(file: Buffer) {
  const source = await openSource(file, limits)
  const pixels = await (await source.decode({ animated: false, scale: 1 })).raw().toBuffer()
  return { header: source.header, pixels: pixels.toString('base64') }
}

test.for([
  ['an empty profile', profile(Buffer.alloc(0))],
  ['no content', box('colr')],
  ['code points that end early', box('colr', Buffer.from('nclx\0\x01'))],
  ['an unknown kind', box('colr', Buffer.from('what'), Buffer.alloc(200))],
] as const)('a HEIC is displayed with its other properties if a colour box has %s', async ([, broken]) => {
  const others = [colours(12, 13), turned(90)]
  const file = heicWith(broken, ...others)
  expect(await shown(file)).toEqual(await shown(heicWith(...others)))
  expect(file).toEqual(heicWith(broken, ...others))
})

test('a HEIC is displayed if its tiles have an empty profile, as ExifTool leaves it in the file of an iPhone', async () => {
  const grid = { width: 200, height: 80, tiles: [picture('mirrored.heic')] }
  const file = heicGrid({ ...grid, tileProperties: [profile(Buffer.alloc(0))] })
  expect(await shown(file)).toEqual(await shown(heicGrid(grid)))
})

test('an AVIF with a broken colour box is displayed', async () => {
  const file = picture('wide-gamut.avif')
  const { header } = await shown(file)
  file.write('what', file.indexOf('nclx'))
  expect((await shown(file)).header).toEqual(header)
})

test('a WebP that ends within its EXIF block is displayed, but not one that ends within its picture', async () => {
  expect(await shown(webp.subarray(0, -20))).toEqual(await shown(webp))
  await expect(shown(webp.subarray(0, webp.indexOf('EXIF') - 20))).rejects.toThrow('webp')
})

test('a sound file is not copied, and damage throws nothing', async () => {
  for (const file of [webp, picture('display-p3.heic'), picture('wide-gamut.avif')])
    expect(withoutBrokenMetadata(file)).toBe(file)
  const files = fc.constantFrom(webp, heicWith(profile(Buffer.alloc(0))))
  const changes = fc.array(fc.tuple(fc.nat(600), fc.nat(255)), { maxLength: 8 })
  const property = fc.property(files, changes, fc.nat(1_000), (file, bytes, end) => {
    const damaged = Buffer.from(file.subarray(0, end))
    for (const [at, byte] of bytes) damaged[at] = byte
    expect(withoutBrokenMetadata(damaged).length).toBeLessThanOrEqual(damaged.length)
  })
  await fc.assert(property, { seed: 1, numRuns: 500 })
})
