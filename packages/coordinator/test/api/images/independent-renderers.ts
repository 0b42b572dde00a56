// References from ImageMagick and Chromium, and the comparison with them.
import type { openBrowser } from '@backpack/test-cluster/browser'
import { execFileSync } from 'node:child_process'
import sharp from 'sharp'

type Page = Awaited<ReturnType<Awaited<ReturnType<typeof openBrowser>>['newPage']>>

export function convert(input: Buffer, options: string): Buffer {
  return execFileSync('convert', ['-', ...options.split(' ')], {
    input,
    env: { PATH: `/usr/bin:${process.env['PATH']}` },
  })
}

/** As PNG. */
export async function drawnBy(page: Page, original: Buffer): Promise<Buffer> {
  const drawn = await page.evaluate<string>(`(async () => {
      const image = Object.assign(new Image(), { src: 'data:image/png;base64,${original.toString('base64')}' })
      await new Promise((resolve) => { image.onload = image.onerror = resolve })
      const canvas = Object.assign(document.createElement('canvas'), { width: image.width, height: image.height })
      canvas.getContext('2d').drawImage(image, 0, 0)
      return canvas.toDataURL().split(',')[1]
    })()`)
  return Buffer.from(drawn, 'base64')
}

/** The mean difference of all values, out of 255. */
export async function difference(...images: [Buffer, Buffer]): Promise<number> {
  const [a, b] = await Promise.all(
    images.map((image) =>
      sharp(image, { animated: true })
        .flatten({ background: '#f0f' })
        .resize(60, 40, { fit: 'fill' })
        .raw()
        .toBuffer(),
    ),
  )
  return a!.reduce((sum, value, at) => sum + Math.abs(value - (b![at] ?? 0)), 0) / a!.length
}
