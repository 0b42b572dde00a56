// Every kind of image, downscaled by the image server and by ImageMagick, and displayed by Chromium.
// @module-tag chromium
// @module-tag imagemagick
import { openBrowser } from '@backpack/test-cluster/browser'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { kinds, profiles, sources } from './kinds.js'
import { shown, smallImages, takesWebp } from './small-images.js'

const fixture = fileURLToPath(
  new URL('../../../../store/test/fixtures/images/animals/clown_loach_01.jpg', import.meta.url),
)
/** The mean difference of all values, out of 255. A photo in Adobe RGB whose profile is ignored exceeds it. */
const differenceMax = 4
/** Transparent areas are compared on this background, so that neither black nor white passes for them. */
const ground = '#ff00ff'
const width = 200

test('all kinds look as they do with ImageMagick, and Chromium shows them', {
  timeout: 1_200_000,
}, async () => {
  const cwd = temporaryDirectory()
  const shell = async (command: string, file = '') => {
    const env = { PATH: `/usr/bin:${process.env['PATH']}`, PHOTO: fixture, F: file, MAGICK_THREAD_LIMIT: '1' }
    return (await promisify(execFile)('sh', ['-c', command], { cwd, env, encoding: 'buffer' })).stdout
  }
  const { photos, get, images } = await smallImages()
  await shell(sources)
  const sides: Record<string, string> = {}
  let worst = 0
  for (const [name, command] of Object.entries(kinds)) {
    await shell(command, name)
    await photos.put(name, readFileSync(join(cwd, name)))
    const animated = name.startsWith('animated')
    const read = `-background none ${name.startsWith('108') ? '-define jpeg:size=1500x1125' : ''} "$F${animated ? '' : '[0]'}"`
    const upright = `${/gif$|^animated/.test(name) ? '-coalesce' : ''} -auto-orient +repage -black-point-compensation -profile ${profiles}/srgb.icc`
    const theirs = await shell(
      `convert ${read} ${upright} -filter Lanczos -resize '${width}x>' -append -strip PNG32:-`,
      name,
    )
    const wanted = await pixelsOf(theirs)
    for (const accept of [{}, takesWebp]) {
      const response = await get(`/photos/${name}?w=${width}&q=95`, accept)
      sides[name] = (await shown(response)).replace(/^[a-z]+ /, '')
      const found = await pixelsOf(response.body)
      expect
        .soft([found.info.width, found.info.height], name)
        .toEqual([wanted.info.width, wanted.info.height])
      const difference =
        found.data.reduce((sum, value, at) => sum + Math.abs(value - (wanted.data[at] ?? 0)), 0) /
        found.data.length
      expect.soft(difference, `${name} as ${response.headers['content-type']}`).toBeLessThan(differenceMax)
      worst = Math.max(worst, difference)
      if (animated) expect.soft((await sharp(response.body).metadata()).delay?.[0], name).toBe(200)
      if (!name.startsWith('copyright')) continue
      writeFileSync(join(cwd, 'size'), response.body)
      const tags = String(await shell('exiftool -a size'))
      expect.soft(tags, name).toContain('© Zoë & Co')
      expect.soft(tags, name).not.toMatch(/GPS|Hometown|Camera/)
    }
  }
  console.log(`${Object.keys(kinds).length} kinds, the largest difference is ${worst.toFixed(1)} of 255`)

  const figures = Object.keys(kinds).map(
    (name) => `<figure><img alt="${name}" src="${name}?w=${width}&q=95"><br>${name}</figure>`,
  )
  const style =
    '<style>body{display:flex;flex-wrap:wrap;background:#ccc;font:11px sans-serif}figure{margin:4px}img{max-width:130px;max-height:110px}</style>'
  await photos.put('all.html', Buffer.from(style + figures.join('')))
  const browser = await openBrowser()
  for (const viewport of [
    { width: 390, height: 844 },
    { width: 1_440, height: 900 },
  ]) {
    const page = await browser.newPage({ viewport, bypassCSP: true })
    await page.goto(`${images.url}photos/all.html`, { timeout: 300_000 })
    const seen =
      "Object.fromEntries([...document.images].map((each) => [each.alt, each.naturalWidth + 'x' + each.naturalHeight]))"
    expect(await page.evaluate(seen)).toEqual(sides)
    const folder = process.env['SCREENSHOTS']
    if (folder !== undefined)
      await page.screenshot({ path: join(folder, `kinds-${viewport.width}.png`), fullPage: true })
  }
})

/** The frames of an animation are stacked vertically. */
function pixelsOf(picture: Buffer) {
  return sharp(picture, { animated: true, ignoreIcc: true })
    .flatten({ background: ground })
    .toColourspace('srgb')
    .raw()
    .toBuffer({ resolveWithObject: true })
}
