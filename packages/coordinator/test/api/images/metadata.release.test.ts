// What exiftool finds in the variants of a photo that has every kind of metadata.
// @module-tag imagemagick
import { send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { crc32 } from 'node:zlib'
import sharp, { type Sharp } from 'sharp'
import { expect, test } from 'vitest'
import { jpegOf, smallImages } from './small-images.js'

const formats = ['jpeg', 'png', 'webp', 'avif', 'gif'] as const
const notice = '© Zoë'
/** The groups of exiftool that describe the file and its encoding. */
const structure =
  /^(?:SourceFile|(?:ExifTool|System|File|Composite|JFIF|PNG|PNG-pHYs|RIFF|GIF|QuickTime|Meta):)/
/** libvips adds all but the copyright notice to any EXIF block, with values that it takes from the variant. */
const allowedTags = new Set([
  ...['Copyright', 'Orientation', 'XResolution', 'YResolution', 'ResolutionUnit', 'YCbCrPositioning'].map(
    (tag) => `IFD0:${tag}`,
  ),
  ...[
    'ExifVersion',
    'ComponentsConfiguration',
    'FlashpixVersion',
    'ColorSpace',
    'ExifImageWidth',
    'ExifImageHeight',
  ].map((tag) => `ExifIFD:${tag}`),
  'XMP-dc:Rights',
])

async function exiftool(cwd: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)('exiftool', args, { cwd })).stdout
}

/** Adds a thumbnail, a position and the word `Private` in EXIF, XMP, IPTC and a comment, as far as each format has them. */
async function withPrivateTags(files: Record<string, Buffer>, ...tags: string[]) {
  const cwd = temporaryDirectory()
  const thumbnail = await jpegOf(32, 16, 'red')
  for (const [name, data] of Object.entries({ ...files, thumbnail })) writeFileSync(join(cwd, name), data)
  const texts = ['Make', 'UserComment', 'XMP:City', 'IPTC:City', 'Comment'].map((tag) => `-${tag}=Private`)
  const names = Object.keys(files)
  await exiftool(cwd, '-ThumbnailImage<=thumbnail', '-GPSLatitude=52.5', ...texts, ...tags, ...names)
  return { thumbnail, tagged: new Map(names.map((name) => [name, readFileSync(join(cwd, name))])) }
}

test('a variant in any format has no metadata of its original except the copyright notice', async () => {
  const { photos, get } = await smallImages()
  const plain = await jpegOf(120, 80)
  const wideGamut = () => sharp(plain).withIccProfile('p3')
  const frames = sharp([plain, await jpegOf(120, 80, 'blue')], { join: { animated: true } })
  const files = {
    'a.jpg': await wideGamut().jpeg().toBuffer(),
    'gain-map.jpg': await (sharp(plain) as Sharp & { withGainMap(): Sharp }).withGainMap().jpeg().toBuffer(),
    '16-bit.png': await wideGamut().toColourspace('rgb16').png().toBuffer(),
    'a.avif': await wideGamut().avif({ effort: 0 }).toBuffer(),
    'animated.webp': await frames.webp().toBuffer(),
  }
  const cwd = temporaryDirectory()
  const variants: string[] = []
  for (const [kind, tags] of Object.entries({ notice: [`-EXIF:Copyright=${notice}`], none: [] })) {
    const { thumbnail, tagged } = await withPrivateTags(files, ...tags)
    for (const [name, data] of tagged) {
      expect(data.includes(thumbnail), name).toBe(true)
      await photos.put(name, data)
      for (const format of formats) {
        const variant = `${kind}-${name}.${format}`
        const { status, body } = await get(`/photos/${name}?w=40&h=40&fit=crop&fm=${format}`)
        expect.soft([status, body.includes(thumbnail)], variant).toEqual([200, false])
        writeFileSync(join(cwd, variant), body)
        variants.push(variant)
      }
    }
  }
  const reports = JSON.parse(await exiftool(cwd, '-json', '-a', '-u', '-G1', ...variants)) as object[]
  expect(reports).toHaveLength(variants.length)
  for (const [at, variant] of variants.entries()) {
    const tags = Object.keys(reports[at]!).filter((tag) => !structure.test(tag))
    const hasNotice = variant.startsWith('notice') && !variant.endsWith('gif')
    expect.soft(hasNotice ? tags.filter((tag) => !allowedTags.has(tag)) : tags, variant).toEqual([])
    expect.soft(JSON.stringify(reports[at]), variant).not.toContain('Private')
    if (hasNotice)
      expect
        .soft(reports[at], variant)
        .toMatchObject({ 'IFD0:Copyright': expect.stringContaining('Zo') as string, 'XMP-dc:Rights': notice })
  }
})

test('a variant with a copyright notice has the same pixels, frames and delays as one without', async () => {
  const { photos, get } = await smallImages()
  const frames = await Promise.all(['red', 'lime', 'blue'].map((colour) => jpegOf(60, 40, colour)))
  const translucent = () => sharp(frames[0]).ensureAlpha(0.5)
  const originals = {
    translucent: () => translucent().png(),
    grey: () => translucent().toColourspace('b-w').png(),
    '16-bit': () => translucent().toColourspace('rgb16').withIccProfile('p3').png(),
    animated: () => sharp(frames, { join: { animated: true } }).webp({ delay: [50, 200, 90], loop: 3 }),
  }
  for (const [name, original] of Object.entries(originals)) {
    await photos.put('none', await original().toBuffer())
    await photos.put(
      'notice',
      await original()
        .withExif({ IFD0: { Copyright: 'Zoe' } })
        .toBuffer(),
    )
    for (const format of formats) {
      const decoded = async (key: string) => {
        const { body } = await get(`/photos/${key}?w=30&h=30&fit=fill&fm=${format}`)
        const image = sharp(body, { animated: true })
        const { width, height, pages, delay, loop } = await image.metadata()
        return { width, height, pages, delay, loop, pixels: await image.raw().toBuffer() }
      }
      expect.soft(await decoded('notice'), `${name} as ${format}`).toEqual(await decoded('none'))
    }
  }
})

test('a stored variant with unchecked EXIF is regenerated once, and others are served as they are', async () => {
  const { photos, get, made, nodes, images } = await smallImages()
  const { thumbnail, tagged } = await withPrivateTags({ 'a.jpg': await jpegOf(120, 80) }, '-Copyright=Zoe')
  const original = tagged.get('a.jpg')!
  const { version } = await photos.put('a.jpg', original)
  const addressOf = (key: string) => ({ name: '-/b/photos/a.jpg', version: BigInt(`0x${version}`), key })
  const storeVariant = async (key: string, format: string, data: Buffer, stores = [...nodes.values()]) => {
    const options = { contentType: `image/${format}`, sizeBytes: data.length }
    for (const { store } of stores) expect(await store.sizes.put(addressOf(key), data, options)).toBe(true)
  }
  for (const format of ['jpeg', 'png', 'webp', 'avif'] as const) {
    const resized = (width: number) => sharp(original).resize(width).toFormat(format)
    const leaky = await resized(30)
      .withExif({ IFD0: { Copyright: 'Zoe' } })
      .toBuffer()
    expect(leaky.includes(thumbnail)).toBe(true)
    const [key, target] = [`1-30x0-max-0.${format}`, `/photos/a.jpg?w=30&fm=${format}`]
    await storeVariant(key, format, leaky)
    const madeBefore = await made()
    const oldEtag = `"${version}-${crc32(leaky).toString(16).padStart(8, '0')}"`
    const head = await send(images.port, 'HEAD', target, { headers: { 'If-None-Match': oldEtag } })
    expect([head.status, head.headers['x-backpack-size']], format).toEqual([200, 'made'])
    // Either node may have missed the replacement.
    for (const node of nodes.values()) {
      const { status, headers, body } = await get(target, {
        'If-Modified-Since': head.headers['last-modified']!,
      })
      expect([status, headers['content-type'], body.includes(thumbnail)]).toEqual([
        200,
        `image/${format}`,
        false,
      ])
      const { contentType } = (await node.store.sizes.open(addressOf(key)))!.info
      await storeVariant(key, format, leaky, [node])
      expect((await get(target)).body).toEqual(body)
      await node.store.sizes.put(addressOf(key), body, { contentType, sizeBytes: body.length })
    }
    expect((await get(target, { 'If-None-Match': head.headers.etag! })).status).toBe(304)
    const clean = await resized(20).toBuffer()
    await storeVariant(`1-20x0-max-0.${format}`, format, clean)
    expect((await get(`/photos/a.jpg?w=20&fm=${format}`)).body).toEqual(clean)
    expect(await made()).toBe(madeBefore + 1)
  }
})
