import * as fc from 'fast-check'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import type { Picture } from '../../src/job.js'
import { planFrames } from '../../src/render/plan-frames.js'
import { picture } from '../fixtures/altered-pictures.js'
import { renderPicture } from '../fixtures/render-picture.js'

/** Frames of 20 x 20 pixels, which go from black to white. */
function animationOf(count: number, delay: number, format: 'gif' | 'webp'): Promise<Buffer> {
  const frames = Array.from({ length: count }, (_, at) =>
    Buffer.alloc(1_200, Math.floor((255 * at) / (count - 1))),
  )
  const raw = { width: 20, height: 20 * count, channels: 3, pageHeight: 20 } as const
  return sharp(Buffer.concat(frames), { raw, animated: true })
    [format]({ delay: Array<number>(count).fill(delay), lossless: true })
    .toBuffer()
}

const sum = (values: readonly number[]) => values.reduce((all, each) => all + each, 0)

async function timingOf({ data, frames }: Picture) {
  const { pages, delay = [] } = await sharp(data).metadata()
  const last = await sharp(data, { page: (pages ?? 1) - 1 })
    .raw()
    .toBuffer()
  return {
    frames,
    pages,
    lengthMs: sum(delay),
    isVisible: Math.min(...delay) > 10,
    endsBright: last.readUInt8() > 200,
  }
}

test.each([{ framesMax: 10 }, { madePixelsMax: 4_000 }])(
  'beyond %o, an animation loses frames and keeps its length',
  async (limits) => {
    const original = await animationOf(35, 40, 'gif')
    for (const format of ['gif', 'webp'] as const)
      expect(await timingOf(await renderPicture(original, { format }, limits))).toEqual({
        frames: '10/35',
        pages: 10,
        lengthMs: 1_400,
        isVisible: true,
        endsBright: true,
      })
  },
)

test.each([14, 17])('a WebP with frames of %d ms keeps its length as a GIF', async (delay) => {
  const { lengthMs, isVisible } = await timingOf(
    await renderPicture(await animationOf(30, delay, 'webp'), { format: 'gif' }),
  )
  expect([Math.abs(lengthMs - 30 * delay) <= 20, isVisible]).toEqual([true, true])
})

test('an animation moves even if AVIF is requested, unless the request is for a still', async () => {
  const original = await animationOf(3, 40, 'gif')
  const moving = await renderPicture(original, { format: 'avif' })
  expect([moving.contentType, await timingOf(moving)]).toMatchObject([
    'image/webp',
    { frames: undefined, pages: 3 },
  ])
  expect(await renderPicture(original, { format: 'avif', edits: { isStill: true } })).toMatchObject({
    contentType: 'image/avif',
    frames: '1/3',
  })
})

test('a format that cannot be animated says how many frames are missing', async () => {
  const names = ['animated.avif', 'hidden-default.png', 'wide-gamut.avif']
  const pictures = await Promise.all(names.map((name) => renderPicture(picture(name), { format: 'webp' })))
  expect(pictures.map(({ frames }) => frames)).toEqual(['1/3', '1/2', undefined])
})

test('any delays keep their sum, and no frame is too short for a browser', async () => {
  const delays = fc.array(fc.integer({ min: 11, max: 500 }), { minLength: 2, maxLength: 100 })
  await fc.assert(
    fc.property(
      delays,
      fc.integer({ min: 2, max: 120 }),
      fc.constantFrom('gif', 'webp'),
      (delaysMs, countMax, format) => {
        const planned = planFrames(delaysMs, countMax, format).map(({ delayMs }) => delayMs)
        expect(planned.length).toBeLessThanOrEqual(countMax)
        expect(Math.abs(sum(planned) - sum(delaysMs))).toBeLessThanOrEqual(15)
        expect(Math.min(...planned)).toBeGreaterThan(10)
      },
    ),
  )
})
