// Every kind of signature opens one bucket, whether the host or the path names it.
import { noPublicVariants, setBucketSettings } from '@backpack/cluster-model'
import { send } from '@backpack/test-cluster/http-request'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { imageUrl } from '../../../../src/client/image-url.js'
import { signLink } from '../../../../src/client/sign-link.js'
import { sharedFixture } from '../../../helpers/shared-fixture.js'
import { formOf, formType, signLinkV2, signPolicy } from '../../s3/forms.js'
import { prepare, tokenOf } from '../../s3/signing.js'
import { smallS3 } from '../../s3/small-s3.js'
import { jpegOf, shown } from '../small-images.js'

const token = 'the token of this site'
const user = 'wendy'
const denied = '403'
/** The shape of a variant shows its bucket. */
const [ofPhotos, ofBlog] = ['jpeg 30x15', 'jpeg 30x30']
const signed = (path: string, more = {}) => imageUrl(path, { w: 30, ...more }, { token })

/** The originals of `photos` are private, `blog` is public and `drafts` is private. wendy has one secret for all. */
const shared = sharedFixture(async () => {
  const tokenFile = join(temporaryDirectory(), 'token')
  writeFileSync(tokenFile, token)
  const images = { tokenFile, limits: { workers: 1, workMs: 120_000, waitMs: 120_000, shortWaitMs: 120_000 } }
  const buckets = { photos: { wendy: 2 }, blog: { wendy: 2, '*': 1 }, drafts: { wendy: 2 } }
  const s3 = await smallS3({ combined: true, buckets, options: { s3Domains: ['s3.test'], images } })
  const { tree, coordinator, outcome } = s3
  await setBucketSettings(tree, {
    name: 'photos',
    settings: { publicVariants: { ...noPublicVariants, widths: [20] } },
  })
  await until(() => coordinator.snapshot.buckets.get('photos')?.publicVariants !== undefined, 'it is known')
  for (const key of ['both', 'deleted', 'own', 'draft'])
    await outcome(`PUT /photos/${key}`, { body: await jpegOf(80, 40) })
  for (const path of ['blog/photos/both', 'blog/photos/deleted', 'drafts/photos/draft', 'drafts/draft'])
    await outcome(`PUT /${path}`, { body: await jpegOf(80, 80) })
  await outcome('DELETE /blog/photos/deleted')
  const ports = {
    combined: s3.s3.port,
    images: (await coordinator.listenImages({ host: '127.0.0.1', port: 0 })).port,
  }
  return { outcome, ports }
})

async function getOn(listener: 'combined' | 'images') {
  const { ports } = await shared()
  return (bucket: string, target: string) =>
    shown(
      send(ports[listener], 'GET', target, { headers: { host: `${bucket && `${bucket}.`}s3.test` } }),
    ).then((text) => text.replace(/^403 .*/, denied))
}

test.each(['combined', 'images'] as const)(
  'a token signature opens the bucket that it was made for: %s port',
  async (listener) => {
    const get = await getOn(listener)
    expect(await get('blog', signed('/photos/both'))).toBe(ofBlog)
    for (const link of [signed('/photos/both'), signed('/photos/deleted')])
      expect([await get('', link), await get('photos', link.slice('/photos'.length))], link).toEqual([
        denied,
        denied,
      ])
    const own = signed('/photos/own')
    expect([await get('', own), await get('photos', own.slice('/photos'.length))]).toEqual([
      ofPhotos,
      ofPhotos,
    ])
    expect(await get('', signed('/photos/both', { w: 20 })), 'a public variant').toBe('jpeg 20x10')

    const [forPhotos, forBlog] = [
      signed('/photos/both', { bucket: 'photos' }),
      signed('/photos/both', { bucket: 'blog' }),
    ]
    expect([await get('', forPhotos), await get('blog', forPhotos)]).toEqual([ofPhotos, denied])
    expect([await get('blog', forBlog), await get('', forBlog)]).toEqual([ofBlog, denied])
    expect(await get('', signed('/photos/own', { bucket: 'blog' }))).toBe(denied)
  },
)

test.each(['combined', 'images'] as const)(
  'a link of a key opens one bucket, also with a token signature: %s port',
  async (listener) => {
    const get = await getOn(listener)
    const query = signLink({
      method: 'GET',
      path: '/drafts/photos/draft',
      user,
      token: tokenOf(user),
      expiresAtSeconds: 4_102_444_800,
    }).split('?')[1]
    const links = [
      (await prepare('GET', '/photos/draft', { user, expiresIn: 600, headers: { host: 'drafts.s3.test' } }))
        .target,
      `/photos/draft?${signLinkV2('GET /drafts/photos/draft')}`,
      `/photos/draft?${query}`,
    ]
    for (const link of links.map((each) => signed(each))) {
      expect(await get('drafts', link), link).toBe(ofBlog)
      for (const [bucket, target] of [
        ['', link],
        ['photos', link.slice('/photos'.length)],
        ['drafts', link.slice('/photos'.length)],
      ] as const)
        expect(await get(bucket, target), `${bucket} ${target}`).toBe(denied)
    }
    const pathStyle = [
      (await prepare('GET', '/photos/draft', { user, expiresIn: 600, headers: { host: 's3.test' } })).target,
      `/photos/draft?${signLinkV2('GET /photos/draft')}`,
      signLink({
        method: 'GET',
        path: '/photos/draft',
        user,
        token: tokenOf(user),
        expiresAtSeconds: 4_102_444_800,
      }),
    ]
    for (const link of pathStyle) {
      expect(await get('drafts', link), link).toBe(denied)
      expect(await get('drafts', signed(link)), link).toBe(denied)
    }
  },
)

test.each([2, 4] as const)(
  'a form of Version %i writes to the bucket of its policy only',
  async (version) => {
    const { outcome } = await shared()
    const post = (target: string, host: string, conditions: object[]) => {
      const fields = { key: 'form', ...signPolicy([{ key: 'form' }, ...conditions], { version }) }
      const body = formOf([...Object.entries(fields), ['file', 'a', 'a']])
      return outcome(`POST ${target}`, { user: undefined, body, headers: { host, 'content-type': formType } })
    }
    const forDrafts = [{ bucket: 'drafts' }]
    expect([
      await post('/drafts', 's3.test', forDrafts),
      await post('/', 'drafts.s3.test', forDrafts),
    ]).toEqual(['204', '204'])
    for (const refused of [
      post('/photos', 's3.test', forDrafts),
      post('/', 'photos.s3.test', forDrafts),
      post('/drafts', 's3.test', []),
    ])
      expect(await refused).toBe('403 AccessDenied')
  },
)
