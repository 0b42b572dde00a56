import * as fc from 'fast-check'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { declaredFrames } from '../../src/containers/declared-frames.js'

const anyBytes = fc.uint8Array({ maxLength: 80 }).map((bytes) => Buffer.from(bytes))

function u32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

const chunk = (type: string, data: Buffer) =>
  Buffer.concat([u32(data.length), Buffer.from(type), data, u32(0)])

test('the frames of an APNG are found after any chunks, but not within one or after the image data', async () => {
  await fc.assert(
    fc.property(fc.array(anyBytes), fc.integer({ min: 2 }), (texts, frames) => {
      const [control, data] = [chunk('acTL', Buffer.concat([u32(frames), u32(0)])), chunk('IDAT', u32(0))]
      const others = [...texts, data, control].map((text) => chunk('tEXt', text))
      const count = (...last: Buffer[]) =>
        declaredFrames(Buffer.concat([Buffer.alloc(8), ...others, ...last]), 'image/png')
      expect([count(control, data), count(data, control)]).toEqual([frames, 1])
    }),
  )
})

test('the frames of an AVIF are those of its tracks', () => {
  const count = (name: string) =>
    declaredFrames(readFileSync(new URL(`../fixtures/pictures/${name}.avif`, import.meta.url)), 'image/avif')
  expect([count('animated'), count('wide-gamut')]).toEqual([3, 1])
})

test('any bytes have at least one frame', async () => {
  const piece = fc.oneof(anyBytes, fc.nat(20).map(u32), fc.constant(Buffer.from('acTL')))
  await fc.assert(
    fc.property(
      fc.array(piece),
      fc.constantFrom('image/png', 'image/avif'),
      (pieces, type) => declaredFrames(Buffer.concat(pieces), type) >= 1,
    ),
  )
})
