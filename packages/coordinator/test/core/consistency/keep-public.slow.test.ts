// A public bucket adopts object ACLs while a coordinator has missed that, or requests are in flight.
import { aclFlags, addBucket, allowUser, setObjectAcls } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { expect, test } from 'vitest'
import type { Core } from '../../../src/core/index.js'
import { prepare, tokenOf } from '../../api/s3/signing.js'
import { heldCluster } from './held-cluster.js'

const open = { 'x-amz-acl': 'public-read' }

async function publicBucket() {
  const held = await heldCluster({ 1: ['11'] })
  for (const [user, flags] of Object.entries({ app: aclFlags.write, '*': aclFlags.unsigned }))
    await allowUser(held.tree, { name: 'photos', user, token: new Secret(tokenOf(user)), flags })
  const openCoordinator = async () => {
    const opened = await held.open()
    // Its reads have a fence only once it has the statistics of the store.
    await (opened.coordinator.core as Core).bucket('photos').announceSettings()
    return opened
  }
  const [current, other] = [await openCoordinator(), await openCoordinator()]
  const bucket = (current.coordinator.core as Core).bucket('photos')
  await bucket.put('old', Buffer.from('old'))
  const adopt = async () => {
    await setObjectAcls(held.tree, {
      name: 'photos',
      newId: '0123456789abcdef',
      force: false,
      keptPrefixes: [],
    })
    return bucket.announceSettings()
  }
  /** As the application, through the other coordinator. */
  const send = async (method: string, target: string, given: Record<string, string> = {}, body = '') => {
    const headers = { ...given, host: `127.0.0.1:${other.port}` }
    const signed = await prepare(method, `/photos/${target}`, { user: 'app', headers, body })
    return other.ask(`${method} ${target}`, signed.headers, body || undefined)
  }
  return { ...held, openCoordinator, current, other, bucket, adopt, send }
}

test.each([
  ['late', {}, 200, 403],
  ['late', open, 200, 200],
  ['cut', {}, 503, 403],
] as const)(
  'an upload through a coordinator whose link is %s gets its ACL %j',
  async (state, acl, ...expected) => {
    const { current, other, adopt, send } = await publicBucket()
    other.link.set(state)
    expect(await adopt()).toEqual([])
    expect([(await send('PUT', 'new', acl, 'new')).status, await current.status('GET new')]).toEqual(expected)
  },
)

test('a coordinator that has missed the change serves the kept objects, and no private one', async () => {
  const { openCoordinator, bucket, adopt } = await publicBucket()
  const urls: string[] = []
  for (const name of ['old', 'new']) {
    const [s3, images] = [await openCoordinator(), await openCoordinator()]
    const { port } = await images.coordinator.listenImages({ host: '127.0.0.1', port: 0 })
    for (const { link } of [s3, images]) link.set('late')
    urls.push(...[s3.port, port].map((each) => `http://127.0.0.1:${each}/photos/${name}`))
  }
  await adopt()
  await bucket.put('new', Buffer.from('new'))
  const statusOf = async (url: string) => {
    const response = await fetch(url)
    await response.arrayBuffer()
    return response.status
  }
  expect(await Promise.all(urls.map(statusOf))).toEqual([200, 200, 403, 403])
})

test.each([
  ['old', true],
  ['new', false],
])('a stranger copies %s through a coordinator that has missed the change: %s', async (name, isCopied) => {
  const { tree, current, openCoordinator, bucket, adopt } = await publicBucket()
  await addBucket(tree, {
    name: 'copies',
    anonymous: { objects: [], listings: [], location: false, writes: true },
  })
  const { link, port } = await openCoordinator()
  link.set('late')
  await adopt()
  await bucket.put('new', Buffer.from('new'))
  const headers = { 'x-amz-copy-source': `/photos/${name}` }
  await (await fetch(`http://127.0.0.1:${port}/copies/a`, { method: 'PUT', headers })).text()
  expect((await current.coordinator.bucket('copies').head('a')) !== undefined).toBe(isCopied)
})

test('uploads in flight succeed, and a multipart upload gets the ACL that it began with', async () => {
  const { current, hold, adopt, send } = await publicBucket()
  const completions = []
  for (const [name, acl] of Object.entries({ public: open, private: {} })) {
    const [, id] = /<UploadId>(.*?)</.exec((await send('POST', `${name}?uploads`, acl)).text)!
    const { etag } = await send('PUT', `${name}?uploadId=${id}&partNumber=1`, {}, name)
    const list = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
    completions.push(() => send('POST', `${name}?uploadId=${id}`, {}, list))
  }
  const holding = hold('11')
  const putting = send('PUT', 'held', open, 'held')
  const release = await holding
  await adopt()
  release()
  expect((await putting).status).toBe(200)
  for (const complete of completions) expect((await complete()).status).toBe(200)
  const statuses = await Promise.all(
    ['held', 'public', 'private'].map((name) => current.status(`GET ${name}`)),
  )
  expect(statuses).toEqual([200, 200, 403])
})

test('a store that cannot be told is named', async () => {
  const { unreachable, adopt } = await publicBucket()
  unreachable.add('11')
  expect(await adopt()).toEqual([expect.stringContaining('does not know of the change')])
})
