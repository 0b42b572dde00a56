import * as fc from 'fast-check'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { sniff } from '../../src/sniff.js'
import { bitmapOfBmp, bitmapOfIcon } from '../../src/containers/bitmap.js'
import { jxlHeaderOf } from '../../src/containers/jxl-header.js'
import { pixelsAsTiff } from '../../src/containers/pixels-as-tiff.js'
import { rawPreviewOf } from '../../src/containers/raw-preview.js'
import { folderOf } from '../../src/decode/optional-library.js'
import { picture, words } from '../fixtures/altered-pictures.js'
import { rawFiles, tiffOf } from '../fixtures/raw-files.js'

const seeded = { seed: 1, numRuns: 200 }
const jpegOf = (width: number) =>
  sharp({ create: { width, height: 8, channels: 3, background: 'teal' } })
    .jpeg()
    .toBuffer()
const jpegs = { thumbnail: await jpegOf(160), preview: await jpegOf(640), sensor: await jpegOf(1_024) }

/** One of the files, with some of its first bytes changed, and perhaps truncated. */
function damaged(files: Buffer[], withinBytes = 4_000): fc.Arbitrary<Buffer> {
  const changes = fc.array(fc.tuple(fc.nat(withinBytes), fc.nat(255)), { maxLength: 8 })
  return fc
    .tuple(fc.constantFrom(...files), changes, fc.option(fc.nat(withinBytes), { freq: 2 }))
    .map(([file, edits, end]) => {
      const copy = Buffer.from(file)
      for (const [at, value] of edits) copy[at % copy.length] = value
      return copy.subarray(0, end ?? undefined)
    })
}

test('files are recognised by their bytes', async () => {
  const exported = { 262: 2, 271: 'NIKON CORPORATION', 50_341: 1, 50_706: 1 }
  const svg = '\ufeff<?xml version="1.0"?><!-- <a> --><!DOCTYPE svg [<!ENTITY a "<b>">]>\n<svg/>'
  const files = {
    ...rawFiles(jpegs, 1),
    'image/tiff': tiffOf(exported),
    'image/heic': picture('phone.heic'),
    'image/avif': Buffer.concat([words(24), Buffer.from('ftypmif1\0\0\0\0mif1avif')]),
    'image/svg+xml': Buffer.from(svg),
  }
  for (const [type, file] of Object.entries(files)) expect(await sniff(file)).toBe(type)
  expect(await sniff(Buffer.from('<html><svg/></html>'))).toBeUndefined()
  await fc.assert(
    fc.property(damaged(Object.values(files), 100), async (file) => void (await sniff(file))),
    seeded,
  )
})

test('a raw file never gives its thumbnail or its sensor data, and damage throws nothing', async () => {
  for (const file of Object.values(rawFiles({ ...jpegs, preview: jpegs.thumbnail }, 1)))
    expect(rawPreviewOf(file)).toBeUndefined()
  await fc.assert(
    fc.property(damaged(Object.values(rawFiles(jpegs, 6))), (file) => {
      expect(rawPreviewOf(file)?.image.length ?? 0).toBeLessThan(file.length + 300)
    }),
    { ...seeded, numRuns: 1_000 },
  )
})

test('an uncompressed preview counts too', async () => {
  const pixels = Buffer.alloc(400 * 2 * 3, 99)
  const preview = {
    254: 1,
    256: 400,
    257: 2,
    258: 8,
    259: 1,
    262: 2,
    273: pixels,
    274: 6,
    279: pixels.length,
  }
  const { autoOrient } = await sharp(rawPreviewOf(tiffOf({ ...preview, 50_706: 1 }))?.image).metadata()
  expect(autoOrient).toEqual({ width: 2, height: 400 })
})

test('libvips reads back any pixels that are wrapped as TIFF', async () => {
  const side = fc.integer({ min: 1, max: 200 })
  const sizes = fc.record({ width: side, height: side, channels: fc.constantFrom(3 as const, 4 as const) })
  await fc.assert(
    fc.property(sizes, async (layout) => {
      const rowBytes = layout.width * layout.channels
      const pixels = Buffer.alloc(rowBytes * layout.height, 'eleven byte')
      const tiff = pixelsAsTiff(layout, (y) => pixels.subarray(y * rowBytes))
      expect(pixels.equals(await sharp(tiff).raw().toBuffer())).toBe(true)
    }),
    { ...seeded, numRuns: 25 },
  )
})

test('a damaged bitmap is refused, or has the size that its header states', async () => {
  const bmp = picture('paint.bmp').subarray(0, 54 + 8 * 24)
  for (const at of [18, 22]) bmp.writeUInt32LE(8, at)
  let decoded = 0
  for (const [read, whole] of [
    [bitmapOfBmp, bmp],
    [bitmapOfIcon, bmp.subarray(14)],
  ] as const)
    await fc.assert(
      fc.property(damaged([whole], 250), (file) => {
        let found: { bytes: number; stated: number }
        try {
          const bitmap = read(file)
          const stated = bitmap.width * bitmap.height * (bitmap.hasAlpha ? 4 : 3)
          found = { bytes: bitmap.toTiff().length, stated }
        } catch (error) {
          return !(error instanceof TypeError)
        }
        decoded++
        return found.bytes > found.stated && found.bytes < found.stated + 512
      }),
      seeded,
    )
  expect(decoded).toBeGreaterThan(50)
})

test('the header of JPEG XL gives any size upright, in a container too', async () => {
  const side = fc.integer({ min: 1, max: 2 ** 30 })
  await fc.assert(
    fc.property(side, side, fc.nat(7), fc.boolean(), fc.nat(12), (across, down, turn, hasAlpha, split) => {
      // Pairs of a value and its bits: the signature, the size, the orientation, 8 bits per sample, and the extra channels.
      const fields = [
        [0xa_ff, 16],
        [6, 3],
        [down - 1, 30],
        [24, 5],
        [across - 1, 30],
        [2, 2],
        [turn, 3],
        [64, 7],
        [Number(hasAlpha), 2],
      ] as const
      const packed = fields.reduceRight((rest, [value, bits]) => (rest << BigInt(bits)) | BigInt(value), 0n)
      const stream = Buffer.from(packed.toString(16).padStart(32, '0'), 'hex').reverse()
      const boxes = [stream.subarray(0, split), stream.subarray(split)].flatMap((part, index) => [
        words(12 + part.length),
        Buffer.from('jxlp'),
        words(index),
        part,
      ])
      const [width, height] = turn < 4 ? [across, down] : [down, across]
      for (const file of [stream, Buffer.concat(boxes)])
        expect(jxlHeaderOf(file)).toEqual({ width, height, hasAlpha })
    }),
    seeded,
  )
  await fc.assert(
    fc.property(damaged([picture('photo.jxl')], 64), (file) => {
      try {
        return jxlHeaderOf(file).height > 0
      } catch (error) {
        return error instanceof RangeError
      }
    }),
    seeded,
  )
})

test('a missing decoder is named with the command that installs it', () => {
  expect(() => folderOf({ library: 'absent-decoder', format: 'HEIC' })).toThrow(
    /HEIC.*npm install absent-decoder/,
  )
})
