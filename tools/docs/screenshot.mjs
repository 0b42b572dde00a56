// `npm run screenshot`: makes the README's picture of the console, from a temporary server with generated landscapes, and its sample photo.
// It needs Chromium.

import { startBackpack } from '@backpack/coordinator/server'
import { writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { workspaceRoot } from '../setup/commands.mjs'
import { installPrograms } from '../setup/programs.mjs'

/** @param {string} folder @param {string} name */
const libraryOf = (folder, name) => createRequire(join(workspaceRoot, folder, 'package.json'))(name)
const sharp = libraryOf('packages/coordinator', 'sharp')
const { chromium } = libraryOf('test-cluster', 'playwright-core')

const [width, height] = [1600, 1200]
let seed = 7
const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647

/** Mountain ridges in front of a sun. @param {number} hue */
function landscape(hue) {
  const ridges = [0, 1, 2, 3].map((depth) => {
    const waves = [1, 2.3, 5, 11, 29].map((count) => ({ count, phase: random() * 7 }))
    const points = Array.from({ length: 201 }, (_, at) => {
      const rise = waves.reduce(
        (sum, { count, phase }) => sum + Math.sin((at / 30) * count + phase) / count,
        0,
      )
      return [at * 8, height * (0.48 + depth * 0.13) + rise * (90 - depth * 15)]
    })
    return `<polygon points="0,${height} ${points.join(' ')} ${width},${height}" fill="hsl(${hue}, 36%, ${58 - depth * 14}%)"/>`
  })
  const sky = `<linearGradient id="sky" x2="0" y2="0.6"><stop stop-color="hsl(${hue}, 60%, 62%)"/><stop offset="1" stop-color="#ffe3bd"/></linearGradient>`
  const sun = `<circle cx="${300 + random() * 1000}" cy="${250 + random() * 200}" r="${60 + random() * 60}" fill="#fff8e6"/>`
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}">${sky}<rect width="100%" height="100%" fill="url(#sky)"/>${sun}${ridges.join('')}</svg>`
  return sharp(Buffer.from(svg)).jpeg({ quality: 92 }).toBuffer()
}

await installPrograms(['chromium'])
const server = await startBackpack()
const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' })
try {
  const names = ['alps/a', 'coast/a', ...Array.from({ length: 16 }, (_, at) => `IMG_${4021 + at}`)]
  for (const [at, name] of names.entries()) {
    const body = await landscape([205, 20, 160, 255, 340, 190, 30][at % 7] ?? 0)
    if (at === 0) await writeFile(join(workspaceRoot, 'docs/sample.jpg'), body)
    await fetch(`${server.url}/photos/trips/${name}.jpg`, { method: 'PUT', body })
  }
  const page = await browser.newPage({ viewport: { width: 1280, height: 830 } })
  await page.goto(`${server.url}/-/ui#bucket=photos&folder=trips/`)
  await page.locator('img.loaded').nth(15).waitFor()
  await sharp(await page.screenshot())
    .webp({ quality: 90 })
    .toFile(join(workspaceRoot, 'docs/console.webp'))
} finally {
  await browser.close()
  await server.close()
}
