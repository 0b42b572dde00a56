// @module-tag ffmpeg
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import sharp from 'sharp'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { picture } from '../fixtures/altered-pictures.js'
import { colourAt, distance, renderPicture } from '../fixtures/render-picture.js'

const cwd = mkdtempSync(join(tmpdir(), 'videos-'))
afterAll(() => rmSync(cwd, { recursive: true }))
afterEach(() => void vi.unstubAllEnvs())

/** Half a second of 64 x 32 pixels with sound: grey on the left, and black on the right. The index is at the end. */
function videoOf(options = ''): Buffer {
  const words = `-v error -y -f lavfi -t 0.5 -i anullsrc -f lavfi -i color=0x808080:s=32x32:d=0.5:r=10,pad=64:32 ${options} a.mp4`
  execFileSync('ffmpeg', words.split(/ +/), { cwd })
  return readFileSync(join(cwd, 'a.mp4'))
}

test('a rotated video has an upright poster, and its facts have the duration', async () => {
  const video = videoOf('-metadata location=+52.5000+013.4000/')
  // The matrix of a phone that is held upright.
  const matrix = video.indexOf('tkhd') + 44
  for (const [index, value] of [0, 1, 0, -1, 0].entries())
    video.writeInt32BE(value * 65_536, matrix + 4 * index)
  const poster = await renderPicture(video, { width: 16 })
  expect([poster.isPoster, await sharp(poster.data).metadata()]).toMatchObject([
    true,
    { width: 16, height: 32 },
  ])
  expect(
    Object.keys(await sharp(poster.data).metadata()).filter((name) => /exif|xmp|comments/.test(name)),
  ).toEqual([])
  expect(distance(await colourAt(poster, 0.5, 0.2), [128, 128, 128])).toBeLessThan(4)
  const facts: unknown = JSON.parse(String((await renderPicture(video, { isFacts: true })).data))
  expect(facts).toEqual({
    width: 32,
    height: 64,
    type: 'video/mp4',
    duration: expect.closeTo(0.5, 1) as number,
    thumbhash: expect.any(String) as string,
  })
})

test('HDR is tone-mapped like a photo', async () => {
  const poster = await renderPicture(
    videoOf('-color_primaries bt2020 -color_trc arib-std-b67 -colorspace bt2020nc'),
  )
  // Half of HLG's signal is a quarter of white, which the tone mapping halves.
  expect(distance(await colourAt(poster, 0.2), [99, 99, 99])).toBeLessThan(4)
})

test('ffmpeg has the memory limit, and leaves no file', async () => {
  const folder = mkdtempSync(join(cwd, 'temporary-'))
  vi.stubEnv('TMPDIR', folder)
  const limits = { memoryBytesMax: process.memoryUsage.rss() + 5e6 }
  await expect(renderPicture(picture('film.mov'), {}, limits)).rejects.toMatchObject({
    code: expect.stringMatching(/IMAGE_TOO_LARGE|IMAGE_FAILED/) as string,
  })
  expect(readdirSync(folder)).toEqual([])
})

test('a truncated video is refused, and so is any video without ffmpeg', async () => {
  await expect(renderPicture(videoOf().subarray(0, 900))).rejects.toThrow('incomplete')
  vi.stubEnv('PATH', cwd)
  await expect(renderPicture(picture('film.mov'))).rejects.toMatchObject({
    code: 'IMAGE_UNSUPPORTED',
    message: expect.stringContaining('apt install ffmpeg') as string,
  })
})
