// @module-tag ffmpeg
import { codeOf } from '@backpack/protocol'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createReadStream, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import sharp from 'sharp'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import { openSource } from '../../src/decode/open-source.js'
import { Worker } from '../../src/pool/worker.js'
import { picture } from '../fixtures/altered-pictures.js'
import { colourAt, distance, limits, renderPicture } from '../fixtures/render-picture.js'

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

test.for([-1e6, 5e6])(
  'ffmpeg with %i bytes to spare lacks memory, and leaves no file',
  async (spareBytes) => {
    const folder = mkdtempSync(join(cwd, 'temporary-'))
    vi.stubEnv('TMPDIR', folder)
    const memoryBytesMax = process.memoryUsage.rss() + spareBytes
    await expect(renderPicture(picture('film.mov'), {}, { memoryBytesMax })).rejects.toMatchObject({
      code: 'IMAGE_TOO_LARGE',
      message: expect.stringContaining('bytes of memory') as string,
      details: { isOutOfMemory: true },
    })
    expect(readdirSync(folder)).toEqual([])
  },
)

test('ffprobe decodes no frame beyond the pixel limit', async () => {
  const opening = openSource(picture('film.mov'), {
    ...limits,
    memoryBytesMax: 2 ** 40,
    originalPixelsMax: 999,
  })
  await expect(opening).rejects.toThrow('more than 999 pixels')
})

test('a temporary folder that takes no file is named as the cause', async () => {
  vi.stubEnv('TMPDIR', join(cwd, 'missing'))
  await expect(renderPicture(picture('film.mov'))).rejects.toMatchObject({
    code: 'IMAGE_FAILED',
    message: expect.stringMatching(/temporary folder \(ENOENT[^/]*TMPDIR/) as string,
  })
})

test('a blocked ffprobe ends with its image process', async () => {
  const folder = mkdtempSync(join(cwd, 'programs-'))
  // The reader of the pipe sees its end when the program has gone.
  const pipe = join(folder, 'pipe')
  execFileSync('mkfifo', [pipe])
  writeFileSync(join(folder, 'ffprobe'), `#!/bin/sh\nexec >${pipe}\necho\nexec sleep 600\n`, { mode: 0o755 })
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`)
  const worker = new Worker(
    () => join(import.meta.dirname, '../../../coordinator/dist/image-child.js'),
    () => undefined,
  )
  const failure = worker.run({ original: picture('film.mov'), output: 'header', limits }).catch(codeOf)
  const output = createReadStream(pipe)
  const ended = once(output, 'end')
  await once(output, 'data')
  worker.stop()
  expect(await failure).toBe('IMAGE_FAILED')
  await ended
})

test('a truncated video is refused, and so is any video without ffmpeg', async () => {
  await expect(renderPicture(videoOf().subarray(0, 900))).rejects.toThrow('incomplete')
  vi.stubEnv('PATH', cwd)
  await expect(renderPicture(picture('film.mov'))).rejects.toMatchObject({
    code: 'IMAGE_UNSUPPORTED',
    message: expect.stringContaining('apt install ffmpeg') as string,
  })
})
