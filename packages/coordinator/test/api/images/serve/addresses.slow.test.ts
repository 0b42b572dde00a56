import { setBucketSettings } from '@backpack/cluster-model'
import { send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { transformUrl } from 'unpic'
import { expect, test } from 'vitest'
import { readImageConfig } from '../../../../src/api/images/config.js'
import { implementedNames } from '../../../../src/api/common/image-parameters.js'
import { parseQuery } from '../../../../src/api/images/parse-variant.js'
import { keyOf } from '../../../../src/api/images/variant-key.js'
import { jpegOf, shown, smallImages, takesWebp } from '../small-images.js'

const require = createRequire(import.meta.url)
const targetOf = (url = '') => url.replace(/^https?:\/\/[^/]+/, '')

test('the parameters mean what they mean at imgix', async () => {
  const { coordinator, get } = await smallImages({ sizes: { thumb: 'w=20&h=20&fit=crop' } })
  await coordinator.put('cat.jpg', await jpegOf(400, 200))
  const wanted = {
    'w=100': 'jpeg 100x50',
    'height=100&fbclid=x': 'jpeg 200x100',
    'w=100&h=100': 'jpeg 100x50',
    'w=800': 'jpeg 400x200',
    'w=800&h=800&fit=max': 'jpeg 400x200',
    'w=800&h=800&fit=clip': 'jpeg 800x400',
    'w=100&h=100&fit=crop': 'jpeg 100x100',
    'w=800&h=800&fit=min': 'jpeg 200x200',
    'w=100&h=100&fit=fill&fm=png': 'png 100x100',
    'width=100&dpr=1.5&format=webp&quality=50': 'webp 150x75',
    'w=10&fm=avif': 'avif 10x5',
    'size=thumb': 'jpeg 20x20',
    'size=huge': '400 SIZE_INVALID',
    'w=0': '400 SIZE_INVALID',
    'w=5000&h=10&dpr=2&fit=scale': 'jpeg 8192x16',
    'w=10&fm=bmp': '400 SIZE_INVALID',
    'w=8000&h=8000&fit=crop': '422 IMAGE_TOO_LARGE',
  }
  for (const [query, result] of Object.entries(wanted))
    expect(await shown(get(`/1:cat.jpg?${query}`)), query).toBe(result)
  expect(await shown(get('/1:cat.jpg?w=10&fm=jpg', takesWebp))).toBe('jpeg 10x5')
  expect(await shown(get('/1:cat.jpg?w=10&fm=jpg&auto=compress,format', takesWebp))).toBe('webp 10x5')
  expect(await shown(get('/1:cat.jpg?w=10', { Accept: 'image/webp;q=0,image/*' }))).toBe('jpeg 10x5')
})

test('without size parameters the response is the original, with ranges and conditions', async () => {
  const { photos, get, images } = await smallImages()
  const { etag } = await photos.put('a b.html', Buffer.from('hello'), {
    headers: { 'cache-control': 'max-age=7' },
  })
  const { headers, body } = await get('/photos/a%20b.html?x=1')
  expect([String(body), headers.etag, headers['cache-control']]).toEqual(['hello', etag, 'max-age=7'])
  expect(headers['content-security-policy']).toContain('sandbox')
  expect(String((await get('/photos/a%20b.html', { Range: 'bytes=1-2' })).body)).toBe('el')
  const resume = (validator: string) =>
    get('/photos/a%20b.html', { Range: 'bytes=1-2', 'If-Range': validator })
  expect([(await resume(etag)).status, (await resume(headers['last-modified']!)).status]).toEqual([206, 200])
  expect((await get('/photos/a%20b.html', { 'If-None-Match': etag })).status).toBe(304)
  expect((await send(images.port, 'DELETE', '/photos/a%20b.html')).status).toBe(405)
  for (const target of ['/', '/photos/b', '/9:a', '/other/a']) expect((await get(target)).status).toBe(404)
  for (const target of ['/%ff', '/1:-/b/photos/a%20b.html']) expect((await get(target)).status).toBe(400)
})

test('@nuxt/image and unpic work with their provider for imgix', async () => {
  const { coordinator, photos, get, images } = await smallImages()
  await photos.put('cat.jpg', await jpegOf(400, 200))
  await coordinator.put('cat.jpg', await jpegOf(400, 200))
  const file = new URL(
    '../../../../node_modules/@nuxt/image/dist/runtime/providers/imgix.js',
    import.meta.url,
  )
  const provider = (await import(file.href)) as {
    default: () => { getImage(source: string, options: object): { url: string } }
  }
  for (const path of ['photos/cat.jpg', '1:cat.jpg']) {
    const nuxt = (modifiers: object) =>
      targetOf(provider.default().getImage(`/${path}`, { baseURL: images.url, modifiers }).url)
    expect(await shown(get(nuxt({ width: 60, height: 60, fit: 'cover', format: 'webp', quality: 70 })))).toBe(
      'webp 60x60',
    )
    expect(await shown(get(nuxt({ width: 60, height: 60, fit: 'inside', format: 'jpeg' })))).toBe(
      'jpeg 60x30',
    )
    const url = transformUrl({ url: images.url + path, provider: 'imgix', width: 80, height: 60 })
    expect(await shown(get(targetOf(url), takesWebp))).toBe('webp 80x60')
  }
})

test('a site can allow only presets, some widths, and URLs signed by the imgix library', async () => {
  const folder = temporaryDirectory()
  const secureURLToken = 'the token of this site'
  writeFileSync(join(folder, 'token'), `${secureURLToken}\n`)
  writeFileSync(
    join(folder, 'images.yaml'),
    '\ufeffsizes:\r\n  thumb: h=10\r\nwidths: [100]\r\ntokenFile: token\r\n',
  )
  const { photos, get } = await smallImages({ configFile: join(folder, 'images.yaml') })
  await photos.put('süße cat.jpg', await jpegOf(400, 200))
  const Client = require('@imgix/js-core') as new (
    options: object,
  ) => { buildURL(path: string, size: object): string }
  const signed = targetOf(
    new Client({ domain: 'img.example.com', secureURLToken }).buildURL('photos/süße cat.jpg', { w: 30 }),
  )
  const [path] = signed.split('?')
  expect(await shown(get(signed))).toBe('jpeg 30x15')
  expect(await shown(get(`${path}?size=thumb`))).toBe('jpeg 20x10')
  expect(await shown(get(`${path}?w=50&dpr=2`))).toBe('jpeg 100x50')
  for (const target of [signed.replace('w=30', 'w=31'), `${signed}&h=5`, `${path}?w=30`, `${path}?w=100&q=3`])
    expect(await shown(get(target))).toBe('403 SIZE_REFUSED')
})

test('all errors of a configuration are reported', async () => {
  const reading = readImageConfig({
    sizes: { thumb: 'w=1&fitt=crop' },
    presets: ['big'],
    tokenFile: join(temporaryDirectory(), 'none'),
  })
  await expect(reading).rejects.toThrow(/sizes\.thumb: .*presets\.0: .*tokenFile: /s)
})

test.each(['', ' \n', '# widths: [400]\n', '---\n', 'null', '\ufeff'])(
  'a configuration file without settings is refused: %j',
  async (text) => {
    const configFile = join(temporaryDirectory(), 'images.yaml')
    writeFileSync(configFile, text)
    await expect(readImageConfig({ configFile })).rejects.toThrow(/images\.yaml:\s+the file is empty/)
    writeFileSync(configFile, '{}')
    expect((await readImageConfig({ configFile })).widths).toBeUndefined()
  },
)

test('any query is rejected, or gives a key that stores accept', async () => {
  const value = fc.oneof(
    fc.string(),
    fc.double().map(String),
    fc.nat(120).map(String),
    fc.constantFrom('crop', 'avif', 'format', '0.1'),
  )
  const queries = fc.array(fc.tuple(fc.constantFrom(...implementedNames), value), { maxLength: 3 })
  const keyOrCode = (pairs: [string, string][]) => {
    try {
      const size = parseQuery(pairs).variant
      return size === undefined ? 'original' : keyOf(size)
    } catch (error) {
      return (error as { code: string }).code
    }
  }
  const pattern =
    /^(?:original|SIZE_INVALID|1-\d{1,4}x\d{1,4}-[a-z]+-\d{1,3}(?:-[\da-f]{24})?\.[a-z]+(?:444)?)$/
  await fc.assert(
    fc.property(queries, (pairs) => pattern.test(keyOrCode(pairs))),
    { numRuns: 2_000, seed: 1 },
  )
})

test('an original has its MD5 ETag, and is immutable at the address of its version', async () => {
  const { photos, get, tree, coordinator } = await smallImages()
  await setBucketSettings(tree, { name: 'photos', settings: { etags: 'md5' } })
  await expect.poll(() => coordinator.snapshot.buckets.get('photos')?.etags).toBe('md5')
  const { version } = await photos.put('md5.txt', Buffer.from('hello'))
  const etag = '"5d41402abc4b2a76b9719d911017c592"'
  const { headers } = await get(`/photos/md5.txt?v=${version}`)
  expect([headers.etag, headers['cache-control']]).toEqual([etag, 'max-age=31536000, immutable'])
  expect((await get('/photos/md5.txt', { 'If-None-Match': etag })).status).toBe(304)
})

test('a listed width in the proportions of the original is one variant, until the photo changes', async () => {
  const { photos, get, made } = await smallImages({ widths: [40] })
  await photos.put('a', await jpegOf(100, 150))
  for (const query of ['w=40&h=60&fit=min', 'w=40&h=61&fit=min', 'w=40'])
    expect(await shown(get(`/photos/a?${query}`)), query).toBe('jpeg 40x60')
  expect(await shown(get('/photos/a?w=40&h=20&fit=min'))).toBe('403 SIZE_REFUSED')
  // The other one is the measurement.
  expect(await made()).toBe(2)
  await photos.put('a', await jpegOf(100, 50))
  expect(await shown(get('/photos/a?w=40&h=20&fit=min'))).toBe('jpeg 40x20')
  const { headers } = await get('/photos/a?w=40&dl=cat.jpg', takesWebp)
  expect(headers['content-disposition']).toBe('attachment; filename="cat.webp"')
})
