import * as fc from 'fast-check'
import sharp, { type Exif } from 'sharp'
import { expect, test } from 'vitest'
import { captureIn } from '../../src/render/capture.js'

const none = Buffer.alloc(0)
const position = { GPSLatitudeRef: 'N', GPSLatitude: '51/1 30/1 0/1' }

async function exifOf(tags: Exif): Promise<Buffer> {
  const image = sharp({ create: { width: 8, height: 8, channels: 3, background: 'teal' } })
  return (await sharp(await image.withExif(tags).jpeg().toBuffer()).metadata()).exif!
}

test.each([
  [{ IFD0: { Make: 'NIKON CORPORATION', Model: 'NIKON D90' } }, { camera: 'NIKON D90', hasPosition: false }],
  [
    { IFD0: { Make: 'Apple', Model: 'iPhone 15' }, IFD3: position },
    { camera: 'Apple iPhone 15', hasPosition: true },
  ],
  [
    { IFD2: { DateTimeOriginal: '2026:05:01 14:30:00' } },
    { takenAt: '2026-05-01T14:30:00', hasPosition: false },
  ],
  [
    { IFD2: { DateTimeOriginal: '0000:00:00 00:00:00' }, IFD3: { GPSLatitudeRef: 'N' } },
    { hasPosition: false },
  ],
])('%j', async (tags, expected) => {
  const exif = await exifOf(tags)
  expect(captureIn(none, { exif })).toEqual(expected)
  // Without its prefix, the block is a TIFF file.
  expect(captureIn(exif.subarray(6), {})).toEqual(expected)
})

test('a position in XMP counts, and an unreadable block does not count as none', () => {
  expect(captureIn(none, { xmp: Buffer.from('<a exif:GPSLatitude="51,30N"/>') }).hasPosition).toBe(true)
  expect(captureIn(none, { exif: Buffer.from('damaged') }).hasPosition).toBeUndefined()
})

test('a damaged block never throws', async () => {
  const intact = await exifOf({
    IFD0: { Model: 'X' },
    IFD2: { DateTimeOriginal: '2026:05:01 14:30:00' },
    IFD3: position,
  })
  const edits = fc.array(fc.tuple(fc.nat(intact.length - 1), fc.nat(255)))
  const property = fc.property(edits, fc.nat(intact.length), (changes, length) => {
    const exif = Buffer.from(intact)
    for (const [at, byte] of changes) exif[at] = byte
    expect(captureIn(none, { exif: exif.subarray(0, length) })).toHaveProperty('hasPosition')
  })
  await fc.assert(property)
})
