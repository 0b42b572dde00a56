import sharp from 'sharp'
import { expect, test } from 'vitest'
import { KeptPixels } from '../../src/child/kept-pixels.js'
import { openSource } from '../../src/decode/open-source.js'
import type { Source } from '../../src/decode/source.js'
import type { Picture } from '../../src/job.js'
import { focusOnFaces } from '../../src/render/focus-on-faces.js'
import type { Variant } from '../../src/variant.js'
import { picture } from '../fixtures/altered-pictures.js'
import { heicGrid } from '../fixtures/heic-files.js'
import { colourAt, limits, renderPicture } from '../fixtures/render-picture.js'

/** A drawn face near the bottom right, where no crop would look without a detector. */
const portrait = () =>
  sharp(picture('face-at-top.jpg'))
    .extract({ left: 350, top: 0, width: 500, height: 500 })
    .extend({ top: 700, left: 300, background: '#87a8cc' })
    .jpeg()
    .toBuffer()

/** The share of the pixels that have the colour of skin, and their mean height. */
async function skinOf({ data }: Picture) {
  const pixels = await sharp(data).removeAlpha().raw().toBuffer()
  const places = [...pixels.keys()].filter(
    (at) => at % 3 === 0 && pixels.readUInt8(at) > pixels.readUInt8(at + 2) + 30,
  )
  return {
    share: (3 * places.length) / pixels.length,
    y: places.reduce((sum, at) => sum + at, 0) / places.length / pixels.length,
  }
}

test('each width of a crop has the whole face in the same place', async () => {
  const original = await portrait()
  const cropOf = async (width: number) =>
    skinOf(await renderPicture(original, { width, height: width / 2, fit: 'crop', edits: { faces: {} } }))
  const [small, large] = [await cropOf(100), await cropOf(600)]
  expect(small.share).toBeGreaterThan(0.2)
  expect(Math.abs(small.y - large.y)).toBeLessThan(0.01)
})

test('with padding, the face fills the picture', async () => {
  const area = await renderPicture(await portrait(), {
    width: 100,
    height: 100,
    fit: 'crop',
    edits: { faces: { padding: 1.2 } },
  })
  expect((await skinOf(area)).share).toBeGreaterThan(0.5)
})

test('without a face, the crop keeps the top of an upright photo, unless the request names another part', async () => {
  const original = await sharp({ create: { width: 100, height: 100, channels: 3, background: 'red' } })
    .extend({ bottom: 200, background: 'blue' })
    .png()
    .toBuffer()
  const square = { width: 50, height: 50, fit: 'crop' } as const
  expect(await colourAt(await renderPicture(original, { ...square, edits: { faces: {} } }))).toEqual([
    255, 0, 0, 255,
  ])
  const focus = { x: 0.5, y: 1, zoom: 1 }
  expect(await colourAt(await renderPicture(original, { ...square, edits: { faces: {}, focus } }))).toEqual([
    0, 0, 255, 255,
  ])
})

test('the detector sees the same picture of a HEIC, whether or not a wide variant has left its pixels', async () => {
  const thumbnail = { file: picture('blue-thumbnail.heic') }
  const original = heicGrid({ width: 1_024, height: 768, tiles: [picture('red-tile.heic')], thumbnail })
  const shape = { width: 600, height: 600 }
  const output = { ...shape, fit: 'crop', edits: { faces: {} } } as Variant
  const job = { original, output, limits, photo: { id: 'a.heic' } }
  const keeper = new KeptPixels(() => undefined).keeperFor(job)
  const source = await openSource(original, limits)
  const seen: number[][] = []
  const decode: Source['decode'] = async (request) => {
    const image = await source.decode(request)
    seen.push(await colourAt({ data: await image.clone().png().toBuffer() }))
    return image
  }
  await focusOnFaces({ ...source, decode }, output, shape, job, keeper)
  await source.decode({ animated: false, scale: 1, sharing: keeper && { keeper, scale: 1 } })
  await focusOnFaces({ ...source, decode }, output, shape, job, keeper)
  expect(seen).toEqual([seen[0], seen[0]])
})
