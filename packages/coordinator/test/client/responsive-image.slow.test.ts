// The URLs of responsiveImage() at a server whose bucket has `variants --signed-only`.
import { noPublicVariants, setBucketSettings } from '@backpack/cluster-model'
import { send } from '@backpack/test-cluster/http-request'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { encodePath } from '../../src/api/common/target.js'
import { type ResponsiveOptions, responsiveImage } from '../../src/client.js'
import { corsSettings } from '../../src/settings/cors-origins.js'
import { jpegOf, shown, takesAvif } from '../api/images/small-images.js'
import { tokenOf } from '../api/s3/signing.js'
import { smallS3 } from '../api/s3/small-s3.js'
import { sharedFixture } from '../helpers/shared-fixture.js'

const site = 'https://example.com'
const credentials = { accessKeyId: 'wendy', secretAccessKey: tokenOf('wendy') }

const shared = sharedFixture(async () => {
  const images = {
    describe: true,
    limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 },
  }
  const buckets = { photos: { wendy: 2 }, plain: { wendy: 2 } }
  const { tree, coordinator, ask, s3 } = await smallS3({ combined: true, buckets, options: { images } })
  const settings = { publicVariants: noPublicVariants, ...corsSettings({ origins: [site] }) }
  await setBucketSettings(tree, { name: 'photos', settings })
  await until(() => coordinator.snapshot.buckets.get('photos')?.publicVariants !== undefined, 'it is known')

  async function upload(key: string, width: number, height: number) {
    const body = await jpegOf(width, height)
    const path = encodePath(key)
    const { outcome, headers } = await ask(`PUT /photos/${path}`, { body, headers: { origin: site } })
    expect(outcome).toBe('200')
    const photo = {
      key,
      width,
      height,
      etag: headers['etag'],
      thumbhash: headers['x-amz-meta-image-thumbhash'],
    }
    const imageWith = (more: Partial<ResponsiveOptions> = {}) =>
      responsiveImage(photo, {
        endpoint: `http://127.0.0.1:${s3.port}`,
        bucket: 'photos',
        credentials,
        widths: [40, 80, 160],
        ...more,
      })
    return { headers, imageWith }
  }

  /** Normalises the URL as a browser does. */
  function get(url: string) {
    const { pathname, search, host } = new URL(url)
    return send(s3.port, 'GET', pathname + search, { headers: { ...takesAvif, host } })
  }
  return { upload, get, ask, coordinator }
})

test.each([
  [200, 100, undefined, ['40x20', '80x40', '160x80']],
  [100, 75, undefined, ['40x30', '80x60', '100x75']],
  [30, 90, undefined, ['30x90']],
  [200, 60, '1:1', ['40x40', '60x60']],
  [100, 300, '2:1', ['40x20', '80x40', '100x50']],
] as const)(
  'the variants of %i × %i with the ratio %s have the stated sizes',
  async (width, height, ar, sizes) => {
    const { upload, get } = await shared()
    const image = (await upload(`${width}x${height}`, width, height)).imageWith({ parameters: { ar } })
    const entries = image.srcset.split(', ').map((entry) => entry.split(' '))
    expect(entries.map(([, descriptor]) => descriptor)).toEqual(sizes.map((size) => size.replace(/x.*/, 'w')))
    for (const [at, [url = '']] of entries.entries()) expect(await shown(get(url))).toBe(`webp ${sizes[at]}`)
    expect(await shown(get(image.src))).toBe(`webp ${image.width}x${image.height}`)
    expect(image.placeholder).toMatch(/^data:image\/png/)
  },
)

test('the first response is cacheable for the whole period, and no parameter is ignored', async () => {
  const { upload, get } = await shared()
  const parameters = {
    ar: '1:1',
    crop: 'focalpoint',
    'fp-x': 0.2,
    'fp-y': 1,
    q: 50,
    blur: 5,
    bg: '#fc0',
  } as const
  const { headers } = await get((await upload('cached', 100, 100)).imageWith({ parameters }).src)
  expect(headers['cache-control']).toBe('private,max-age=86400,immutable')
  expect(headers['x-backpack-ignored']).toBeUndefined()
})

test('a URL opens neither another variant, nor another photo, nor the original', async () => {
  const { upload, get } = await shared()
  await upload('other', 100, 50)
  const { src } = (await upload('private', 100, 50)).imageWith({ widths: [40] })
  expect(await shown(get(src))).toBe('webp 40x20')
  const changed = [
    src.replace('&w=40', ''),
    src.replace('&w=40', '&w=41'),
    src.replace('&w=40', '').replace('&fm=webp', ''),
    src.replace('&w=40', '&w=100&w=40'),
    `${src}&dpr=2`,
    src.replace('/private?', '/other?'),
    src.replace(/\?.*/, ''),
    src.replace(/\?.*/, '?w=40&fm=webp'),
  ]
  for (const url of changed) expect((await get(url)).status, url).toBe(403)
})

test('a port that ignores image parameters does not serve the original, in any bucket', async () => {
  const { ask, coordinator } = await shared()
  const { port } = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  const body = await jpegOf(100, 50)
  const outcomes = []
  for (const bucket of ['plain', 'photos']) {
    await ask(`PUT /${bucket}/original`, { body })
    const { src } = responsiveImage(
      { key: 'original', width: 100, height: 50 },
      { endpoint: `http://127.0.0.1:${port}`, bucket, credentials, widths: [40] },
    )
    const response = await fetch(src)
    outcomes.push([response.status, body.equals(Buffer.from(await response.arrayBuffer()))])
  }
  expect(outcomes).toEqual([
    [403, false],
    [403, false],
  ])
})

test.each(["a b+c, 100% (ä)'s?#&.jpg", 'a/../b', './a', '..', '/a//b/'])(
  'the key %s is reached',
  async (key) => {
    const { upload, get } = await shared()
    expect(await shown(get((await upload(key, 20, 10)).imageWith().src))).toBe('webp 20x10')
  },
)

test('the rule of `bucket cors` lets a page read the measurements of its upload', async () => {
  const { headers } = await (await shared()).upload('measured', 20, 10)
  const measurements = Object.keys(headers).filter((name) => name.startsWith('x-amz-meta-image-'))
  expect(measurements).toHaveLength(4)
  expect(headers['access-control-expose-headers']?.split(', ')).toEqual(expect.arrayContaining(measurements))
})
