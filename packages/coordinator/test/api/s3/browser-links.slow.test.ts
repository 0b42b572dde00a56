// What lets a browser keep a presigned photo, and save a public one.
import { createKey, setBucketSettings } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { expect, test } from 'vitest'
import { tokenOf } from './signing.js'
import { anonymous, smallS3 } from './small-s3.js'

const week = 604_800

test.each(['', '?w=4'])(
  'a link to /photos/a%s is kept only if the photo says so, and only while all is valid',
  async (query) => {
    const { ask, tree, coordinator } = await smallS3({ combined: true })
    const secretKey = new Secret(tokenOf('brief'))
    await createKey(tree, {
      accessKey: 'brief',
      secretKey,
      buckets: ['photos'],
      expiresAtMs: Date.now() + 3_000_000,
    })
    await expect.poll(() => coordinator.snapshot.buckets.get('photos')?.limitedKeys?.size).toBe(1)
    async function keptSeconds(own: string, { expiresIn = week, user = 'wendy', headers = {} } = {}) {
      await ask('PUT /photos/a', { body: tinyPhoto, headers: { 'cache-control': own, ...headers } })
      const response = await ask(`GET /photos/a${query}`, { expiresIn, user })
      expect(response.outcome).toBe('200')
      const control = response.headers['cache-control']
      // In thousands, because time passes.
      return control === 'private, no-store'
        ? 0
        : Math.ceil(Number(/^private, max-age=(\d+)$/.exec(control!)![1]) / 1_000) * 1_000
    }
    const long = 'private, max-age=31536000, immutable'
    expect(await keptSeconds('Max-Age=5000,Private')).toBe(5_000)
    expect(await keptSeconds(long)).toBe(87_000)
    expect(await keptSeconds(long, { expiresIn: 2_000 })).toBe(2_000)
    expect(await keptSeconds(long, { user: 'brief' })).toBe(3_000)
    expect(await keptSeconds(long, { headers: { 'x-backpack-expire-after': '4000s' } })).toBe(4_000)
    for (const own of [
      'max-age=60',
      'public, max-age=60',
      'private',
      'private, max-age=0',
      'private, no-cache, max-age=60',
      'private="a", max-age=60',
    ])
      expect(await keptSeconds(own), own).toBe(0)

    const tags = [{ key: 'brief', value: 'yes' }]
    const rule = { id: 'brief', enabled: true, prefix: 'a', tags, expireAtMs: Date.now() + 6_000_000 }
    await setBucketSettings(tree, { name: 'photos', settings: { lifecycle: [rule] } })
    await expect.poll(() => coordinator.snapshot.buckets.get('photos')?.lifecycle?.length).toBe(1)
    expect(await keptSeconds(long)).toBe(87_000)
    expect(await keptSeconds(long, { headers: { 'x-amz-tagging': 'brief=yes' } })).toBe(6_000)
  },
)

test('anybody can download a public original, but can name only a picture', async () => {
  const { ask } = await smallS3({ combined: true, buckets: { photos: { wendy: 2, '*': 1 } } })
  await ask('PUT /photos/a', { body: tinyPhoto, headers: { 'content-type': 'image/png' } })
  const own = { 'content-type': 'text/plain', 'content-disposition': 'inline; filename="notes.txt"' }
  await ask('PUT /photos/b', { body: 'text', headers: own })
  await ask('PUT /photos/c', { body: 'text' })
  const dispositionOf = async (target: string) =>
    (await ask(`GET /photos/${target}`, anonymous)).headers['content-disposition']
  expect(
    await Promise.all(
      ['a', 'a?dl', 'a?dl=cat.png', 'a?dl=setup.exe', 'b?dl=setup.exe', 'c?dl=setup.exe'].map(dispositionOf),
    ),
  ).toEqual([
    undefined,
    'attachment',
    'attachment; filename="cat.png"',
    'attachment; filename="setup.exe.png"',
    'attachment; filename="notes.txt"',
    'attachment',
  ])
  expect((await ask('GET /photos/a?dl=cat.png', anonymous)).body).toEqual(tinyPhoto)
  expect((await ask('GET /photos/a?response-content-disposition=attachment', anonymous)).text).toContain(
    '?dl=',
  )
})
