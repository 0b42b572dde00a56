// The allow-list of docs/applications/images.md, with the URLs of real libraries.
// @module-tag s3-clients
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import sharp from 'sharp'
import { transformUrl } from 'unpic'
import { expect, test } from 'vitest'
import { jpegOf, smallImages } from '../small-images.js'

const root = new URL('../../../../../../', import.meta.url)
const ofNuxt = (file: string): Promise<unknown> =>
  import(new URL(`packages/coordinator/node_modules/@nuxt/image/dist/runtime/${file}`, root).href)
const { default: setup } = (await ofNuxt('providers/imgix.js')) as { default: unknown }
const { createImage } = (await ofNuxt('image.js')) as {
  createImage: (options: object) => { getSizes(source: string, options: object): { srcset: string } }
}
const { getImageProps } = createRequire(new URL('tools/s3-clients/', root))('next/image') as {
  getImageProps: (options: object) => { props: { srcSet: string } }
}

function urlsOf(src: string, width: number, height: number): string[] {
  const providers = { imgix: { setup, defaults: { baseURL: '/' } } }
  const nuxt = createImage({ provider: 'imgix', providers, densities: [1, 2] })
  const loader = (image: { width: number }) => `${src}?w=${image.width}&q=75`
  const srcsets = [
    transformUrl({ url: `http://localhost${src}`, provider: 'imgix', width, height }) ?? '',
    nuxt.getSizes(src, { modifiers: { width, height, fit: 'cover', quality: 80 } }).srcset,
    nuxt.getSizes(src, { modifiers: { height } }).srcset,
    getImageProps({ src, loader, width, height, alt: '' }).props.srcSet,
  ]
  return srcsets
    .flatMap((srcset) => srcset.split(', '))
    .map((each) => each.replace(/^http:..localhost| .*/g, ''))
}

test('unpic, @nuxt/image and next/image get pictures that are large enough and have the right shape', async () => {
  const configFile = join(temporaryDirectory(), 'images.yaml')
  const guide = readFileSync(new URL('docs/applications/images.md', root), 'utf8')
  writeFileSync(configFile, /```yaml\n(# images.yaml[^]*?)```/.exec(guide)?.[1] ?? '')
  const { photos, get } = await smallImages({ configFile, strict: true })
  await photos.put('wide', await jpegOf(1_920, 1_200))
  await photos.put('tall', await jpegOf(1_000, 1_400))
  const elements = [
    ['wide', 800, 500],
    ['wide', 400, 600],
    ['wide', 300, 200],
    ['tall', 250, 350],
    ['tall', 150, 150],
  ] as const
  for (const [key, ...size] of elements) {
    for (const url of urlsOf(`/photos/${key}`, size[0], size[1])) {
      const { status, body } = await get(url)
      expect(status, url).toBe(200)
      const { width, height } = await sharp(body).metadata()
      const [w = 0, h = 0] = ['w', 'h'].map((name) => Number(new URL(url, root).searchParams.get(name)))
      expect([width >= w, height >= h], url).toEqual([true, true])
      if (w * h > 0) expect(width / height, url).toBeCloseTo(w / h, 1)
    }
  }
})
