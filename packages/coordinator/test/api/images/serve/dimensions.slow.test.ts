// `fm=json`. private-originals.slow.test.ts has its rules for a private bucket.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { imageUrl } from '../../../../src/client/image-url.js'
import { responsiveImage } from '../../../../src/client/responsive-image.js'
import type { ImageFacts } from '../../../../src/core/index.js'
import { jpegOf, shown, smallImages, takesAvif } from '../small-images.js'

const target = '/photos/cat.jpg?fm=json'
const factsIn = ({ body }: { body: Buffer }) => JSON.parse(String(body)) as ImageFacts

test('each version of a photo is measured once, from its bytes, and is not rewritten', async () => {
  const { photos, get, made } = await smallImages({ strict: true, unresizable: 'original' })
  const turned = await sharp(await jpegOf(300, 200))
    .withMetadata({ orientation: 6 })
    .toBuffer()
  await photos.put('cat.jpg', turned, { headers: { 'x-amz-meta-image-width': '7' } })
  const before = await photos.head('cat.jpg')
  const [first] = await Promise.all([get(target, takesAvif), get(target)])
  const facts = factsIn(first)
  expect(facts).toEqual({ width: 200, height: 300, type: 'image/jpeg', thumbhash: facts.thumbhash })
  expect(first.headers).toMatchObject({ 'content-type': 'application/json', 'cache-control': 'max-age=300' })
  const credentials = { accessKeyId: 'app', secretAccessKey: 'secret' }
  const image = responsiveImage(
    { key: 'cat.jpg', ...facts },
    { endpoint: 'http://localhost', bucket: 'photos', credentials },
  )
  expect(image).toMatchObject({ width: 200, height: 300 })
  expect(image.placeholder).toMatch(/^data:image/)

  const other = await get(`${target}&w=17&blur=3&auto=format`, takesAvif)
  expect([factsIn(other), other.headers['x-backpack-ignored']]).toEqual([facts, 'w, blur, auto'])
  expect(await made()).toBe(1)
  expect(await photos.head('cat.jpg')).toEqual(before)
  expect(await shown(get('/photos/cat.jpg?auto=compress'))).toBe('jpeg 200x300')

  const cached = { 'if-none-match': String(first.headers['etag']) }
  expect((await get(target, cached)).status).toBe(304)
  await photos.put('cat.jpg', await jpegOf(50, 40))
  expect(factsIn(await get(target, cached))).toMatchObject({ width: 50, height: 40 })
  await photos.put('cat.jpg', Buffer.from('{"width":1}'))
  expect(await shown(get(target))).toBe('415 IMAGE_UNSUPPORTED')
  await photos.delete('cat.jpg')
  expect((await get(target)).status).toBe(404)
})

test('an allow-list admits it with a signature, or if it has the entry that the refusal advises', async () => {
  const token = 'the token of this site'
  const tokenFile = join(temporaryDirectory(), 'token')
  writeFileSync(tokenFile, token)
  const unlisted = await smallImages({ widths: [40], tokenFile })
  const listed = await smallImages({ widths: [40], sizes: { dimensions: 'fm=json' } })
  for (const { photos } of [unlisted, listed]) await photos.put('cat.jpg', await jpegOf(80, 60))
  expect(factsIn(await unlisted.get(imageUrl(target, {}, { token }))).width).toBe(80)
  expect(await shown(unlisted.get(`${target}&w=40`))).toBe('403 SIZE_REFUSED')
  expect(String((await unlisted.get(target)).body)).toContain('dimensions: fm=json')
  for (const each of [target, '/photos/cat.jpg?size=dimensions'])
    expect(factsIn(await listed.get(each)).width).toBe(80)
})
