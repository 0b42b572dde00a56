import { createKey } from '@backpack/cluster-model'
import type { Report } from '@backpack/console'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { tokenOf } from '../api/s3/signing.js'
import { smallS3 } from '../api/s3/small-s3.js'

test('one kind of public access replaces another, but only after the owner has accepted what they did not name', async () => {
  const { ask, outcome, tree, coordinator } = await smallS3({ combined: true })
  await createKey(tree, {
    accessKey: 'root',
    secretKey: new Secret(tokenOf('root')),
    buckets: ['photos'],
    admin: true,
  })
  await until(() => coordinator.snapshot.adminAccess !== 'open', 'the key is known')
  const choose = async (name: string, args: object) => {
    const sent = { user: 'root', body: JSON.stringify(args) }
    return JSON.parse((await ask(`POST /-/ui/setting?bucket=photos&name=${name}`, sent)).text) as Report
  }
  const isPublic = async (key: string) => (await outcome(`GET /photos/${key}`, { user: undefined })) === '200'
  await outcome('PUT /photos/shop/old')
  expect((await choose('allow', { objects: ['shop/*'] })).done).toContain(
    'Opens in bucket photos: anybody may read "shop/*"',
  )

  const variants = { widths: ['400'], off: false, signedOnly: false }
  const { questions } = await choose('variants', variants)
  expect(questions).toEqual([expect.stringContaining('of every object')])
  expect((await choose('variants', { ...variants, widths: ['800'], accepted: questions })).done).toEqual([])
  expect((await choose('object-acls', { keepPublic: false })).questions?.join()).toContain(
    'links stop working',
  )
  expect(await isPublic('shop/old')).toBe(true)

  await choose('object-acls', { keepPublic: true })
  await outcome('PUT /photos/shop/new')
  const { questions: losses = [] } = await choose('allow', { objects: ['*'] })
  expect([await isPublic('shop/old'), await isPublic('shop/new')]).toEqual([true, false])

  const { done } = await choose('variants', { ...variants, accepted: [...losses, ...questions!] })
  expect(done.join()).toContain(
    'can no longer read the objects with the ACL public-read and read "shop/*" from before',
  )
  expect(await isPublic('shop/old')).toBe(false)
  const ending = await choose('allow', { objects: [] })
  await choose('allow', { objects: [], accepted: ending.questions })
  expect((await ask('GET /-/ui/session', { user: 'root' })).text).toContain('Bucket photos is private')
})
