// Who may see metrics and status, and under which host names a server responds.
import { aclFlags, adoptLocalStores, createKey } from '@backpack/cluster-model'
import { documentPolicy, Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import type { IncomingMessage } from 'node:http'
import { describe, expect, test } from 'vitest'
import { hasAdminKey } from '../../../src/api/auth/admin-key.js'
import { signedFromModel } from '../../../../server/src/admin/sign-from-model.js'
import { sharedFixture } from '../../helpers/shared-fixture.js'
import { tokenOf } from '../s3/signing.js'
import { anonymous, type Sent, smallS3 } from '../s3/small-s3.js'

const address = { host: '127.0.0.1', port: 0 }
const foreign = { host: 'photos.example' }

/** root is an administrator, wendy is not. `open` has no access list. */
async function serverWith(protection: 'nothing' | 'an admin list' | 'required keys') {
  const cluster = await smallS3({ combined: true, buckets: { photos: { wendy: 2 }, open: {} } })
  const { coordinator, tree, node } = cluster
  if (protection === 'required keys') {
    const { path: directory, port, store } = node('11')
    await adoptLocalStores(tree, [{ id: '11', directory, port, storeUuid: store.uuid }])
  }
  if (protection !== 'nothing') {
    await createKey(tree, {
      accessKey: 'root',
      secretKey: new Secret(tokenOf('root')),
      buckets: [],
      admin: true,
    })
    await until(() => typeof coordinator.snapshot.adminAccess === 'object', 'the key is known')
    await cluster.leaveOpen('open')
  }
  expect(coordinator.snapshot.requiresKeys).toBe(protection === 'required keys')
  const ports = {
    combined: cluster.s3.port,
    plain: cluster.port,
    admin: (await coordinator.listenAdmin(address)).port,
    images: (await coordinator.listenImages(address)).port,
  }
  return { ...cluster, ports }
}

function basic(user: string, password = tokenOf(user), headers = {}): Sent {
  return { ...anonymous, headers: { ...headers, authorization: `Basic ${btoa(`${user}:${password}`)}` } }
}

describe('a server that requires keys', () => {
  const shared = sharedFixture(() => serverWith('required keys'))
  const status = ['GET /-/metrics', 'GET /-/cluster']
  const administration = [
    ...status,
    'GET /-/ui',
    'GET /-/ui/health',
    'GET /stats',
    'GET /-/explain?size=1',
    'GET /-/queue/parked',
    'POST /-/queue/retry',
    'POST /-/alerts/test',
  ]
  const routes = {
    combined: status,
    admin: administration,
    plain: administration,
    images: ['GET /-/metrics'],
  }

  test.each(Object.keys(routes) as (keyof typeof routes)[])(
    '%s: the status needs an admin key',
    async (listener) => {
      const { ask, outcome, ports, coordinator } = await shared()
      const port = ports[listener]
      for (const line of routes[listener]) {
        const [method = '', path = ''] = line.split(' ')
        const refused = [
          anonymous,
          basic('root', 'wrong'),
          basic('wendy'),
          basic('nobody', ''),
          { user: 'wendy' },
          { user: 'root', token: 'wrong' },
        ]
        for (const sent of refused) {
          const { outcome: result, headers } = await ask(line, { ...sent, port })
          expect([result, headers['www-authenticate']], line).toEqual([
            '401',
            expect.stringMatching(/^Basic /),
          ])
        }
        const headers = signedFromModel(coordinator.snapshot.adminAccess, aclFlags.admin, { method, path })
        for (const sent of [
          basic('root'),
          basic('root', undefined, foreign),
          { user: 'root' },
          { ...anonymous, headers },
        ])
          expect(await outcome(line, { ...sent, port }), line).toBe('200')
      }
      expect((await ask('GET /-/metrics', { ...basic('root'), port })).headers['cache-control']).toContain(
        'no-store',
      )
      expect(await outcome('GET /-/live', { ...anonymous, port })).toBe('200')
      expect((await ask('GET /-/ready', { ...anonymous, port })).text).toMatch(/^\{"ready":\w+\}$/)
    },
  )

  test('a password counts only for a named user with the admin flag', async () => {
    const { snapshot } = (await shared()).coordinator
    const accepts = (user: string, flags: number) => {
      const users = new Map([[user, { user, flags, token: new Secret(tokenOf(user)) }]])
      return hasAdminKey(
        { snapshot: () => ({ ...snapshot, adminAccess: { users } }), s3Domains: [] },
        basic(user) as IncomingMessage,
      )
    }
    expect(accepts('a:b', aclFlags.admin)).toBe(true)
    expect([accepts('writer', aclFlags.write), accepts('*', aclFlags.admin)]).toEqual([false, false])
  })

  test('other spellings and malformed targets do not bypass the check', async () => {
    const { outcome, ports } = await shared()
    for (const port of [ports.combined, ports.admin, ports.plain]) {
      for (const target of [
        '/-/%6Detrics',
        '/-/live/../metrics',
        '/-/metrics?/-/live',
        '/-/%ff',
        'http://localhost/-/metrics',
      ])
        expect(await outcome(`GET ${target}`, { ...anonymous, port }), target).toBe('401')
    }
    const forObject = { user: 'root', port: ports.admin, headers: { host: 'photos.localhost' } }
    expect(await outcome('GET /-/cluster', forObject)).toBe('401')
  })

  test('restoring a photo needs an admin key, or the signature of a writer', async () => {
    const { outcome, ports, coordinator } = await shared()
    const [path, port] = ['/-/undelete/photos/cat', ports.admin]
    await outcome('PUT /photos/cat', { body: 'meow' })
    const headers = signedFromModel(coordinator.snapshot.buckets.get('photos')!.access, aclFlags.write, {
      method: 'GET',
      path,
    })
    const senders = [
      anonymous,
      { ...anonymous, headers: { authorization: 'Backpack wendy:00' } },
      basic('root'),
      { ...anonymous, headers },
    ]
    expect(await Promise.all(senders.map((sent) => outcome(`GET ${path}`, { ...sent, port })))).toEqual([
      '401',
      '403',
      '200',
      '200',
    ])
  })

  test('an uploaded page is sandboxed, and cached credentials do not count for other origins', async () => {
    const { ask, outcome } = await shared()
    await ask('PUT /photos/page', { body: '<script></script>', headers: { 'content-type': 'text/html' } })
    await ask('PUT /photos/text', { body: '<script></script>', headers: { 'content-type': 'text/plain' } })
    for (const target of ['page', 'page?fit=crop', 'text?response-content-type=text%2Fhtml'])
      expect((await ask(`GET /photos/${target}`)).headers['content-security-policy'], target).toBe(
        documentPolicy,
      )
    const from = (site: string, destination: string) =>
      outcome(
        'GET /-/cluster',
        basic('root', undefined, { 'sec-fetch-site': site, 'sec-fetch-dest': destination }),
      )
    expect([await from('cross-site', 'empty'), await from('same-site', 'iframe')]).toEqual(['401', '401'])
    expect([await from('same-origin', 'empty'), await from('cross-site', 'document')]).toEqual(['200', '200'])
  })

  test('only a bucket without an access list refuses a foreign Host', async () => {
    const { outcome } = await shared()
    expect(await outcome('PUT /photos/a', { body: 'meow', headers: foreign })).toBe('200')
    expect(await outcome('PUT /open/a', { ...anonymous, body: 'meow' })).toBe('200')
    for (const line of ['GET /open/a', 'GET /%6Fpen/a?w=10', 'DELETE /open/a'])
      expect(await outcome(line, { ...anonymous, headers: foreign }), line).toBe('403 AccessDenied')
  })

  test('the admin listener is registered, and serves no photos', async () => {
    const { outcome, ports, coordinator } = await shared()
    expect(await outcome('PUT /cat', { ...anonymous, port: ports.admin, body: 'meow' })).toBe('404')
    await expect
      .poll(() => coordinator.snapshot.daemons.map(({ url }) => url).join())
      .toContain(`:${ports.admin}`)
  })
})

test('an admin list alone protects the status only on the combined port', async () => {
  const { outcome, ports } = await serverWith('an admin list')
  const outcomes = Object.values(ports).map((port) => outcome('GET /-/metrics', { ...anonymous, port }))
  expect(await Promise.all(outcomes)).toEqual(['401', '200', '200', '200'])
  expect(await outcome('GET /-/metrics', basic('root', undefined, foreign))).toBe('200')
})

test('an open server accepts only local host names, except for health checks', async () => {
  const { ask, outcome, ports, storedNames } = await serverWith('nothing')
  const requests = [
    ['PUT /open/a', ports.combined],
    ['GET /', ports.combined],
    ['GET /-/cluster', ports.combined],
    ['GET /-/cluster', ports.admin],
  ] as const
  for (const host of [
    'photos.example',
    'localhost.example',
    '127.0.0.1.example:80',
    'notlocalhost',
    '192.0.2.1',
  ]) {
    for (const [line, port] of requests) {
      const { outcome: result, text } = await ask(line, { ...anonymous, port, headers: { host } })
      expect([result.slice(0, 3), text], host).toEqual(['403', expect.stringContaining('create a key')])
    }
  }
  expect(await storedNames()).toEqual([])
  for (const host of ['localhost', 'LocalHost:9000', 'app.localhost:80', '127.0.0.2:9000', '[::1]:9000'])
    for (const [line, port] of requests)
      expect(await outcome(line, { ...anonymous, port, headers: { host } }), host).toBe('200')
  for (const port of [ports.combined, ports.admin])
    for (const line of ['GET /-/live', 'GET /-/ready'])
      await expect.poll(() => outcome(line, { ...anonymous, port, headers: foreign })).toBe('200')
  expect(await outcome('GET /-/cluster', { ...anonymous, port: ports.plain, headers: foreign })).toBe('200')
})
