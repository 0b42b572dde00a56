// Who may use each route of the console.
import {
  aclFlags,
  allowUser,
  confirmEdits,
  readCluster,
  setBucketSettings,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'
import type { Session } from '@backpack/console'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { sharedFixture } from '../helpers/shared-fixture.js'
import { tokenOf } from '../api/s3/signing.js'
import { anonymous, replacing, type Sent, smallS3 } from '../api/s3/small-s3.js'

const json = (value: object) => ({ body: JSON.stringify(value) })
const newKey = (accessKey: string, more = {}) =>
  json({ accessKey, buckets: [], readOnly: false, admin: false, ...more })

/** wendy writes `photos` and rita reads it. root is an admin without access to it. Anybody reads `site` by name. */
async function protectedServer() {
  const buckets = { photos: { wendy: 2, rita: 0 }, site: { wendy: 2, '*': aclFlags.unsigned }, open: {} }
  const cluster = await smallS3({ combined: true, buckets })
  const { ask } = cluster
  await cluster.addAdminKey()
  for (const bucket of Object.keys(buckets)) await ask(`PUT /${bucket}/empty`)
  return cluster
}

describe('on a server with an admin key', () => {
  const shared = sharedFixture(protectedServer)
  const senders: Sent[] = [
    anonymous,
    { user: 'rita' },
    { user: 'wendy' },
    { user: 'root' },
    { user: 'root', token: 'wrong' },
    { user: 'root', expiresIn: 60 },
  ]

  // A POST has a body that is refused with 400 once access is granted.
  test.each([
    ['GET session', '200 200 200 200 403 403'],
    ['GET health', '403 403 403 200 403 403'],
    ['GET keys', '403 403 403 200 403 403'],
    ['POST keys', '403 403 403 400 403 403'],
    ['POST revoke', '403 403 403 400 403 403'],
    ['POST grant?bucket=photos', '403 403 403 400 403 403'],
    ['POST setting?bucket=photos&name=etags', '403 403 403 400 403 403'],
    ['POST setting?bucket=photos&name=allow', '403 403 403 400 403 403'],
    ['POST setting?bucket=photos&name=variants', '403 403 403 403 403 403'],
    ['POST setting?bucket=open&name=variants', '403 403 403 400 403 403'],
    ['GET mark?bucket=photos&name=logo', '403 403 403 200 403 403'],
    ['GET image?bucket=photos&key=empty', '403 200 200 403 403 403'],
    ['GET image?bucket=site&key=empty', '403 403 200 403 403 403'],
    ['GET copies?bucket=photos&key=empty', '403 403 403 403 403 403'],
    ['GET copies?bucket=open&key=empty', '403 403 403 200 403 403'],
    ['GET traffic', '403 403 403 200 403 403'],
    ['GET safety', '403 403 403 200 403 403'],
    ['GET generation', '403 403 403 200 403 403'],
    ['POST generation-plan?bucket=photos', '403 403 403 400 403 403'],
    ['POST generation?bucket=photos', '403 403 403 400 403 403'],
    ['POST generation-cancel', '403 403 403 200 403 403'],
    ...['delete', 'move', 'acl', 'restore', 'restore-version', 'versions', 'preview'].map((route) => [
      `POST ${route}?bucket=photos`,
      '403 403 400 403 403 403',
    ]),
    ['POST archive?bucket=photos', '403 400 400 403 403 403'],
    ['POST archive?bucket=site', '403 403 400 403 403 403'],
  ])('%s', async (route, expected) => {
    const { outcome } = await shared()
    const body = route.startsWith('POST') ? json({}) : {}
    const outcomes = senders.map((sent) => outcome(route.replace(' ', ' /-/ui/'), { ...sent, ...body }))
    expect((await Promise.all(outcomes)).join(' ')).toBe(expected)
  })

  test('a session names the buckets of ListBuckets, and no secret', async () => {
    const { ask } = await shared()
    for (const sent of senders.slice(0, 4)) {
      const { text } = await ask('GET /-/ui/session', sent)
      const { buckets, maySeeTraffic } = JSON.parse(text) as Session
      expect(maySeeTraffic).toBe(sent.user === 'root')
      expect(buckets.map(({ name }) => name)).toEqual((await ask('GET /', sent)).all('Name'))
      expect(buckets.some(({ shards }) => shards !== undefined)).toBe(sent.user === 'root')
      expect(text).not.toMatch(/the token|wendy/)
    }
    expect((await ask('GET /-/ui/keys', { user: 'root' })).text).not.toContain('the token')
  })

  test('a session reports the rights that the routes check, and counts cover only its buckets', async () => {
    const { ask } = await shared()
    const rights = senders.slice(0, 4).map(async (sent) => {
      const { buckets } = JSON.parse((await ask('GET /-/ui/session', sent)).text) as Session
      const photos = buckets.find(({ name }) => name === 'photos')
      return photos && [photos.mayList, photos.mayWrite, photos.mayManage].join(' ')
    })
    expect(await Promise.all(rights)).toEqual([
      undefined,
      'true false false',
      'true true false',
      'false false true',
    ])
    await until(async () => (await ask('GET /-/ui/usage')).text.includes('photos'), 'the buckets are counted')
    expect((await ask('GET /-/ui/usage', anonymous)).text).not.toMatch(/photos|site/)
  })

  test('the Basic credentials that a browser has cached count as anonymous', async () => {
    const { outcome } = await shared()
    const sent = { ...anonymous, headers: { authorization: `Basic ${btoa(`root:${tokenOf('root')}`)}` } }
    const paths = ['cluster', 'ui/session', 'ui/keys']
    expect(await Promise.all(paths.map((path) => outcome(`GET /-/${path}`, sent)))).toEqual([
      '200',
      '200',
      '403',
    ])
  })

  test.each([
    ['setting?bucket=open&name=allow', { objects: ['/public/*'] }, 'leading slash'],
    ['setting?bucket=open&name=allow', { objects: ['a*b'] }, 'final *'],
    ['setting?bucket=open&name=cors', { origins: ['example.com'] }, 'https://example.com'],
    ['setting?bucket=open&name=accept', { types: ['pdf'], anything: false }, 'jpeg'],
    ['setting?bucket=open&name=etags', { form: 'opaque', more: 1 }, 'more'],
    ['setting?bucket=open&name=grow', { shards: ['9'] }, 'no shard'],
    ['setting?bucket=open&name=color', {}, 'no such setting'],
    ['setting?bucket=gone&name=cors', {}, 'does not exist'],
    ['keys', { accessKey: 'a b', buckets: [], readOnly: false, admin: true }, 'letters'],
    ['keys', { accessKey: 'wendy', buckets: ['open'], readOnly: true, admin: false }, 'already exists'],
    ['revoke', { accessKey: 'backpack-cluster' }, 'reserved'],
    ['grant?bucket=open', { accessKey: '*', access: 'write' }, 'no key'],
    ['grant?bucket=open', { accessKey: 'backpack-cluster', access: 'read' }, 'no key'],
    ['delete?bucket=open', { keys: 'empty' }, 'keys'],
    ['move?bucket=open', { moves: [{ key: 'empty' }] }, 'moves'],
  ])('POST %s with %j is refused, and changes nothing', async (route, body, message) => {
    const { ask, tree } = await shared()
    const lists = () => Promise.all([tree.get(treePaths.bucketsMap), tree.get(treePaths.adminAcl)])
    const before = await lists()
    const { outcome, text } = await ask(`POST /-/ui/${route}`, { user: 'root', ...json(body) })
    expect([outcome, text]).toEqual([expect.stringMatching(/^4/), expect.stringContaining(message)])
    expect(await lists()).toEqual(before)
  })

  test('a bucket without keys is out of reach under a foreign host name', async () => {
    const { ask, outcome } = await shared()
    const sent = { ...anonymous, headers: { host: 'photos.example' } }
    expect(JSON.parse((await ask('GET /-/ui/session', sent)).text)).toMatchObject({ buckets: [] })
    expect((await ask('GET /-/ui/usage', sent)).text).toBe('[]')
    expect(await outcome('POST /-/ui/delete?bucket=open', { ...sent, ...json({ keys: ['empty'] }) })).toBe(
      '403',
    )
  })

  test('a signature covers the body, which is bounded', async () => {
    const { outcome, coordinator } = await shared()
    const line = 'POST /-/ui/setting?bucket=photos&name=allow'
    const sent = { user: 'root', ...json({ objects: ['a*'] }) }
    expect(await outcome(line, { ...sent, tamper: replacing('"a*"', ' "*"') })).toBe('400')
    expect(await outcome(line, { ...sent, headers: { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' } })).toBe(
      '400',
    )
    expect(await outcome(line, { ...sent, body: sent.body.padEnd(70_000) })).toBe('400')
    expect(await outcome(line, { ...sent, headers: { 'sec-fetch-site': 'same-site' } })).toBe(
      '403 BadRequest',
    )
    expect(coordinator.snapshot.buckets.get('photos')?.publicAccess).toBeUndefined()
  })

  test('the page needs no key, and has less than 80 KB gzipped', async () => {
    const { body, headers } = await (await shared()).ask('GET /-/ui', {
      ...anonymous,
      headers: { 'accept-encoding': 'gzip, br' },
    })
    expect(body.length).toBeLessThan(80_000)
    expect(gunzipSync(body).toString()).toContain('<body data-views="all">')
    expect(headers['content-security-policy']).toMatch(/script-src 'sha256-[^' ]+';/)
  })
})

test('an admin passes on only the access that it has, and cannot revoke itself', async () => {
  const { outcome, tree, coordinator } = await protectedServer()
  const user = 'root'
  const create = (name: string, access: 'read' | 'write') =>
    outcome('POST /-/ui/keys', {
      user,
      ...newKey(name, { buckets: ['photos'], readOnly: access === 'read' }),
    })
  const grant = (access: string) =>
    outcome('POST /-/ui/grant?bucket=photos', { user, ...json({ accessKey: user, access }) })
  expect([await create('a', 'read'), await grant('read')]).toEqual(['403', '403'])
  await allowUser(tree, { name: 'photos', user, token: new Secret(tokenOf(user)), flags: 0 })
  await until(async () => (await outcome('GET /photos/empty', { user })) === '200', 'root can read')
  expect([await create('a', 'write'), await grant('write'), await create('a', 'read')]).toEqual([
    '403',
    '403',
    '200',
  ])
  expect(await outcome('POST /-/ui/revoke', { user, ...json({ accessKey: user }) })).toBe('400')
  expect(coordinator.snapshot.adminAccess).toMatchObject({ users: new Map([[user, expect.anything()]]) })
})

test('without an admin key, only a server without any key accepts the setup code to create one, and that must be an admin key', async () => {
  const keyed = await smallS3({ combined: true })
  for (const sent of [anonymous, { user: 'wendy' }])
    expect(await keyed.outcome('POST /-/ui/keys', { ...sent, ...newKey('a', { admin: true }) })).toBe('403')
  const { outcome, coordinator } = await smallS3({ combined: true, buckets: { open: {} } })
  const { port, setupCode = '' } = await coordinator.listenCombined({ host: '127.0.0.1', port: 0 })
  const headers = { 'x-backpack-setup-code': ` ${setupCode.toLowerCase().replaceAll('-', ' ')}` }
  const create = (more: object, host = 'localhost') =>
    outcome('POST /-/ui/keys', { ...anonymous, port, ...newKey('a', more), headers: { ...headers, host } })
  expect(await create({ admin: true }, 'photos.example')).toBe('403')
  expect([
    await create({ buckets: ['open'] }),
    await create({ admin: true }),
    await create({ admin: true }),
  ]).toEqual(['400', '200', '403'])
})

test('without keys, the edits that S3 lacks need the setup code of that listener', async () => {
  const { outcome, coordinator } = await smallS3({ combined: true, buckets: { open: {} } })
  const { port, setupCode = '' } = await coordinator.listenCombined({ host: '127.0.0.1', port: 0 })
  const post = (route: string, body: Sent, sent: Sent) =>
    outcome(`POST /-/ui/${route}`, { ...anonymous, ...sent, ...body })
  const withCode = (code: string) => ({ headers: { 'x-backpack-setup-code': code } })
  for (const sent of [
    { port },
    { port, ...withCode('') },
    { port, ...withCode('AAAA') },
    withCode(setupCode),
  ]) {
    expect(await post('keys', newKey('a', { admin: true }), sent)).toBe('403')
    expect(await post('setting?bucket=open&name=etags', json({ form: 'opaque' }), sent)).toBe('403')
    expect(await post('setting?bucket=open&name=cors', json({ origins: [] }), sent)).toBe('200')
  }
  const sent = { port, ...withCode(setupCode) }
  expect(await post('setting?bucket=open&name=etags', json({ form: 'opaque' }), sent)).toBe('200')
})

test('without an admin list, a writer sees no traffic, and changes only the settings that S3 can change', async () => {
  const { ask, outcome } = await smallS3({ combined: true, buckets: { photos: { wendy: 2, rita: 0 } } })
  expect(await outcome('GET /-/ui/traffic')).toBe('403')
  expect((await ask('GET /-/metrics', anonymous)).text).not.toContain('"photos"')
  expect(JSON.parse((await ask('GET /-/ui/session')).text)).toMatchObject({
    maySeeHealth: true,
    maySeeTraffic: false,
  })
  const outcomesOf = (user: string) =>
    Promise.all(
      ['allow', 'cors', 'variants', 'accept', 'etags', 'grow'].map((name) =>
        outcome(`POST /-/ui/setting?bucket=photos&name=${name}`, { user, ...json({ invalid: true }) }),
      ),
    )
  expect((await outcomesOf('wendy')).join(' ')).toBe('400 400 403 403 403 403')
  expect((await outcomesOf('rita')).join(' ')).toBe('403 403 403 403 403 403')
})

test('a name with several secrets gets no grant, which would pick one of them', async () => {
  const { ask, tree } = await protectedServer()
  await allowUser(tree, { name: 'site', user: 'rita', token: new Secret('another token'), flags: 0 })
  await confirmEdits(tree, { timeoutMs: 60_000 })
  const sent = { user: 'root', ...json({ accessKey: 'rita', access: 'read' }) }
  expect((await ask('POST /-/ui/grant?bucket=open', sent)).text).toContain('several secrets')
})

test('an admin without access cannot publish private originals', async () => {
  const { outcome, tree } = await protectedServer()
  const publicVariants = { variants: [], widths: [400], qualities: [], ratios: [], prefixes: [] }
  await setBucketSettings(tree, { name: 'photos', settings: { publicVariants } })
  const set = (name: string, body: object) =>
    outcome(`POST /-/ui/setting?bucket=photos&name=${name}`, { user: 'root', ...json(body) })
  expect(await set('variants', { off: true, signedOnly: false })).toBe('403')
  expect(await set('object-acls', { keepPublic: false })).toBe('403')
  expect(await set('allow', { objects: ['*'] })).toBe('409')
  expect((await readCluster(tree)).buckets.get('photos')).toMatchObject({ publicVariants })
})

test.each([
  ['admits unsigned requests', JSON.stringify({ acl: [{ user: '*', token: 'unused', flags: 5 }] }), '200'],
  ['cannot be parsed', 'unreadable', '403'],
])('nobody manages keys without a secret if the admin list %s', async (_, list, health) => {
  const { outcome, tree, coordinator } = await smallS3({ combined: true, buckets: { open: {} } })
  await writeNode(tree, treePaths.adminAcl, Buffer.from(list))
  await until(() => coordinator.snapshot.adminAccess !== 'open', 'the list is known')
  expect(await outcome('GET /-/ui/health', anonymous)).toBe(health)
  expect(await outcome('POST /-/ui/keys', { ...anonymous, ...newKey('a', { admin: true }) })).toBe('403')
})

test('making a bucket private also ends its public listing', async () => {
  const { outcome } = await smallS3({ combined: true, lists: true })
  await outcome('PUT /photos?acl', { headers: { 'x-amz-acl': 'public-read' } })
  expect(await outcome('GET /photos', anonymous)).toBe('200')
  expect(await outcome('POST /-/ui/setting?bucket=photos&name=allow', json({ objects: ['public/*'] }))).toBe(
    '200',
  )
  expect([await outcome('GET /photos', anonymous), await outcome('GET /photos/public/a', anonymous)]).toEqual(
    ['403', '404 NoSuchKey'].map((each) => expect.stringContaining(each) as string),
  )
})
