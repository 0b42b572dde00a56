import sharp from 'sharp'
import { expect, test } from 'vitest'
import { readFileSync } from 'node:fs'
import { render } from '../../src/render/render.js'
import type { Picture } from '../../src/job.js'
import type { Limits } from '../../src/limits.js'
import type { Variant } from '../../src/variant.js'

const photo = readFileSync(
  new URL('../../../store/test/fixtures/images/animals/clown_loach_01.jpg', import.meta.url),
)
const limits: Limits = {
  workers: 1,
  waitingMax: 1,
  clientWaitingMax: 1,
  uploadsWaitingMax: 1,
  waitMs: 600_000,
  shortWaitMs: 600_000,
  workMs: 600_000,
  idleMs: 600_000,
  memoryBytesMax: 1024 ** 3,
  originalBytesMax: 1024 ** 3,
  originalPixelsMax: 40_000_000,
  framesMax: 300,
  madePixelsMax: 40_000_000,
  addedPixelsMax: 0,
}
const usual: Variant = {
  width: 480,
  height: undefined,
  fit: 'max',
  quality: undefined,
  format: undefined,
  negotiates: true,
}
const variantOf = async (original: Buffer, changes: Partial<Variant> = {}) =>
  (await render({ original, output: { ...usual, ...changes }, limits }, () => undefined)) as Picture
const bytesMaxFor = (original: Buffer) => original.length * 1.25 + 2_048

/** Rows of strokes that resemble text, and a small red icon. */
function screenshot(shift = 0) {
  const strokes = Array.from({ length: 2_400 }, (_, at) => {
    const [x, y] = [(at % 100) * 6 + shift, Math.floor(at / 100) * 16 + 20]
    return `M${x} ${y}l${((at * at) % 7) - 2} ${-3 - ((at * at * at) % 11)}`
  })
  const drawing = `<path d="${strokes.join('')}" stroke="#123"/><rect width="10" height="10" fill="red"/>`
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="600" height="400">${drawing}</svg>`
  return sharp(Buffer.from(svg)).flatten({ background: 'white' })
}

async function differenceOf(original: Buffer, variant: Buffer): Promise<number> {
  const [wanted, found] = (await Promise.all(
    [original, variant].map((each) =>
      sharp(each).resize(480).removeAlpha().toColourspace('srgb').raw().toBuffer(),
    ),
  )) as [Buffer, Buffer]
  return found.reduce((sum, value, at) => sum + Math.abs(value - (wanted[at] ?? 0)), 0) / found.length
}

test('a palette screenshot gets a palette, and retains its icon and its copyright notice', async () => {
  const original = await screenshot()
    .withExif({ IFD0: { Copyright: 'Zoe', Make: 'Camera' } })
    .png({ colours: 16, dither: 0 })
    .toBuffer()
  const plain = await sharp(original).resize(480).png().toBuffer()
  const { data, contentType } = await variantOf(original)
  expect(contentType).toBe('image/png')
  expect(data.length).toBeLessThan(plain.length / 2)
  expect(await differenceOf(original, data)).toBeLessThan(2)
  const [red = 0, green = 0] = await sharp(data)
    .extract({ left: 3, top: 2, width: 1, height: 1 })
    .raw()
    .toBuffer()
  expect(red - green).toBeGreaterThan(200)
  expect([data.includes('Zoe'), data.includes('Camera')]).toEqual([true, false])
})

test('a 1-bit scan gets few shades, in a format that the request allows', async () => {
  const original = await sharp(await screenshot().png().toBuffer())
    .threshold(200)
    .toColourspace('b-w')
    .png({ colours: 2 })
    .toBuffer()
  for (const [changes, type] of [
    [{}, 'png'],
    [{ format: 'webp', negotiates: false }, 'webp'],
    [{ format: 'avif', negotiates: true }, 'webp'],
  ] as const) {
    const { data, contentType } = await variantOf(original, changes)
    expect(contentType).toBe(`image/${type}`)
    expect(data.length, JSON.stringify(changes)).toBeLessThan(2 * bytesMaxFor(original))
    expect(await differenceOf(original, data)).toBeLessThan(8)
  }
  expect((await variantOf(original, { format: 'avif', negotiates: false })).contentType).toBe('image/avif')
})

test('a heavily compressed JPEG gets a lower quality, unless a high one is requested', async () => {
  const original = await sharp(photo).resize(500, 375).jpeg({ quality: 15 }).toBuffer()
  const plain = (quality: number) => sharp(original).resize(480, 360).jpeg({ quality }).toBuffer()
  expect((await plain(80)).length).toBeGreaterThan(bytesMaxFor(original))
  const { data } = await variantOf(original)
  expect(data.length).toBeLessThanOrEqual(bytesMaxFor(original))
  expect(await differenceOf(original, data)).toBeLessThan(4)
  expect((await variantOf(original, { quality: 90 })).data).toEqual(await plain(90))
})

test('a variant that is small enough is encoded once', async () => {
  const original = await sharp(photo).resize(500, 375).jpeg({ quality: 90 }).toBuffer()
  expect((await variantOf(original)).data).toEqual(
    await sharp(original).resize(480, 360).jpeg({ quality: 80 }).toBuffer(),
  )
})

test.each([
  ['gif', 256],
  ['webp', 16],
] as const)('an animation becomes smaller as %s, and retains its timing', async (format, colours) => {
  const frames = await Promise.all(
    [0, 2].map((shift) =>
      screenshot(shift).extract({ left: 20, top: 0, width: 300, height: 200 }).png().toBuffer(),
    ),
  )
  const timing = { delay: [100, 300], loop: 3 }
  const original = await sharp(frames, { join: { animated: true } })
    .gif({ colours, dither: 0, ...timing })
    .toBuffer()
  const plain = await sharp(original, { animated: true }).resize(240).toFormat(format).toBuffer()
  expect(plain.length).toBeGreaterThan(bytesMaxFor(original))
  const { data } = await variantOf(original, { width: 240, format, negotiates: false })
  expect(data.length).toBeLessThanOrEqual(bytesMaxFor(original))
  expect(await sharp(data).metadata()).toMatchObject({ format, pages: 2, ...timing })
})
