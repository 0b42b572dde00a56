import { allowUser } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { signLink } from '../../../../src/client/sign-link.js'
import { prepare, tokenOf } from '../../s3/signing.js'
import { jpegOf, shown, smallImages } from '../small-images.js'

const refused = '403 SIZE_REFUSED'

/** Everybody can read it, and `reader` has a key. */
async function publicBucket(...options: Parameters<typeof smallImages>) {
  const server = await smallImages(...options)
  const { coordinator, tree, photos } = server
  await photos.put('a', await jpegOf(100, 100), { contentType: 'image/jpeg' })
  for (const [user, flags] of [
    ['reader', 0],
    ['*', 1],
  ] as const)
    await allowUser(tree, { name: 'photos', user, token: new Secret(tokenOf(user)), flags })
  await until(() => {
    const access = coordinator.snapshot.buckets.get('photos')?.access
    return typeof access === 'object' && access.users.size === 2
  }, 'the list is known')
  const presigned = async (query: string, token = tokenOf('reader')) => {
    const { target, headers } = await prepare('GET', `/photos/a?${query}`, {
      user: 'reader',
      token,
      expiresIn: 600,
    })
    return (added = '') => server.get(target + added, headers)
  }
  return { ...server, presigned }
}

test('an anonymous request cannot enlarge a picture far, in any way', async () => {
  const { photos, get } = await publicBucket()
  const frames = await Promise.all(['red', 'lime', 'blue', 'white'].map((colour) => jpegOf(50, 50, colour)))
  await photos.put(
    'gif',
    await sharp(frames, { join: { animated: true } })
      .gif()
      .toBuffer(),
  )
  await photos.put('long', await jpegOf(6_000, 10))
  await photos.put('large', await jpegOf(4_000, 3_000))
  await photos.put(
    'svg',
    Buffer.from('<svg xmlns="http://www.w3.org/2000/svg" width="24" height="24"><circle r="9"/></svg>'),
  )
  const results = {
    'a?w=7000&h=5700&fit=scale&fm=png': refused,
    ...Object.fromEntries(
      ['crop', 'clip', 'fill', 'fillmax', 'clamp'].map((fit) => [`a?w=3000&h=3000&fit=${fit}`, refused]),
    ),
    'a?w=600&dpr=5&fit=clip': refused,
    'a?w=9000&fit=clip': refused,
    'a?w=3000&fit=clip&user=*&signature=00': refused,
    'long?rot=45&rot-type=pivot': refused,
    'gif?w=2000&fit=clip': refused,
    'svg?w=5000': refused,
    'svg?w=200&h=200&fit=crop&crop=focalpoint&fp-z=100': refused,
    'a?w=100&h=100&dpr=2&fit=crop': 'jpeg 200x200',
    'a?w=8000': 'jpeg 100x100',
    'gif?w=200&fit=clip': 'gif 200x200',
    'svg?w=1200': 'png 1200x1200',
    'large?w=3900': 'jpeg 3900x2925',
  }
  for (const [target, result] of Object.entries(results))
    expect.soft(await shown(get(`/photos/${target}`)), target).toBe(result)
  expect(String((await get('/photos/svg?w=5000')).body)).toContain('request a smaller one, sign the URL')
})

test('a valid signature, a named size and an allow-list lift the limit', async () => {
  const limits = { addedPixelsMax: 10_000 }
  const { get, presigned } = await publicBucket({ limits, sizes: { big: 'w=310&fit=clip' } })
  const [valid, forged] = await Promise.all([presigned(''), presigned('', 'wrong')])
  expect(await shown(forged('&w=300&fit=clip'))).toBe(refused)
  // Whichever of them begins the job.
  const together = await Promise.all([get('/photos/a?w=300&fit=clip'), valid('&w=300&fit=clip')])
  expect(await shown(together[1])).toBe('jpeg 300x300')
  const link = { method: 'GET', path: '/photos/a', user: 'reader', token: tokenOf('reader') }
  const signed = signLink({ ...link, expiresAtSeconds: Math.floor(Date.now() / 1000) + 600 })
  expect(await shown(get(`${signed}&w=320&fit=clip`))).toBe('jpeg 320x320')
  expect(await shown(get('/photos/a?size=big'))).toBe('jpeg 310x310')
  const listed = await publicBucket({ limits, widths: [300] })
  expect(await shown(listed.get('/photos/a?w=300&fit=clip'))).toBe('jpeg 300x300')
})

test('a signed link sets the headers of its variant, and anybody can ask for a download', async () => {
  const { get, presigned } = await publicBucket()
  const query =
    'response-cache-control=private,max-age=600&response-content-disposition=inline&response-content-type=text/html'
  const valid = await presigned(query)
  for (const source of ['made', 'kept']) {
    expect((await valid('&w=10&dl=a.jpg')).headers).toMatchObject({
      'x-backpack-size': source,
      'cache-control': 'private,max-age=600',
      'content-disposition': 'inline',
      'content-type': 'image/jpeg',
      'x-backpack-ignored': 'response-content-type',
    })
  }
  const withoutSignature = [
    get(`/photos/a?${query}&w=10`),
    (await presigned(query, 'wrong'))('&w=10'),
    (await presigned(''))(`&${query}&w=10`),
  ]
  for (const { headers } of await Promise.all(withoutSignature)) {
    expect(headers['content-disposition']).toBeUndefined()
    expect(headers['x-backpack-ignored']).toContain('response-cache-control')
  }
  expect(await shown((await presigned('response-expires=a%0Ab'))('&w=10'))).toBe('400 SIZE_INVALID')
  const dispositions = {
    'w=10&dl=a.jpg': 'attachment; filename="a.jpg"',
    'w=10&dl=': 'attachment',
    'w=10&dl=%C3%A4%22%0D%0A/': `attachment; filename="_____"; filename*=UTF-8''%C3%A4%22___`,
    'dl=a.exe': 'attachment; filename="a.exe.jpg"',
  }
  for (const [sent, disposition] of Object.entries(dispositions))
    expect((await get(`/photos/a?${sent}`)).headers['content-disposition'], sent).toBe(disposition)
})

test('dl does not rename an original that is served because it cannot be resized', async () => {
  const { get, photos } = await publicBucket({ unresizable: 'original' })
  await photos.put('notes', Buffer.from('not a picture'))
  const { status, headers } = await get('/photos/notes?w=10&dl=a.html')
  expect([status, headers['content-disposition']]).toEqual([200, 'attachment'])
})

test('the less common parameters of imgix are implemented or reported', async () => {
  const { get } = await publicBucket({ strict: true })
  const results = {
    'q=0': 'jpeg 20x20',
    'h=10&f=crop': 'jpeg 20x10',
    'dpr=0': 'jpeg 20x20',
    'f=x': '400 SIZE_INVALID',
  }
  for (const [query, result] of Object.entries(results))
    expect.soft(await shown(get(`/photos/a?w=20&${query}`)), query).toBe(result)
  const { status, headers } = await get('/photos/a?w=20&ch=Width,DPR&dpi=300&cs=srgb&chromasub=444')
  expect([status, headers['x-backpack-ignored']]).toEqual([200, 'chromasub, ch, dpi'])
  for (const format of ['jpg', 'pjpg']) {
    const { isProgressive } = await sharp((await get(`/photos/a?w=20&fm=${format}`)).body).metadata()
    expect(isProgressive).toBe(format === 'pjpg')
  }
})
