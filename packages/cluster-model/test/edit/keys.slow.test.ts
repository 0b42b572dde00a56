import { Secret } from '@backpack/protocol'
import { beforeEach, describe, expect, test } from 'vitest'
import { noAnonymousAccess } from '../../src/anonymous-access.js'
import { publicRightsOf } from '../../src/public-rights.js'
import type { PublicGrants, ShardAccess } from '../../src/cluster-snapshot.js'
import {
  addBucket,
  allowUser,
  changePublicGrants,
  denyUser,
  createKey,
  provisionAccess,
  revokeKey,
} from '../../src/edit/edit-buckets.js'
import {
  addServer,
  addShard,
  importBuckets,
  initCluster,
  removeServer,
  replaceDisk,
  resizeShard,
} from '../../src/edit/edit-cluster.js'
import { setLocalStores } from '../../src/edit/edit-local-stores.js'
import { readCluster } from '../../src/watch/watch-cluster.js'
import { setStoreUuid } from '../../src/store-uuid.js'
import type { ClusterTree } from '../../src/tree/cluster-tree.js'
import { writeNode } from '../../src/tree/write-node.js'
import { dumpTree, useTreeBackend } from '../tree-backends.js'
import { interceptTree } from './intercept-tree.js'

const backend = useTreeBackend('file')
const storeUuid = '6f1c2a52-58a5-4a3e-9a0e-0d6f4b1c2a52'
const own = 'backpack-cluster'
let tree: ClusterTree

const keyOf = (accessKey: string, secret = 'first secret') => ({ accessKey, secretKey: new Secret(secret) })
const app = keyOf('app')
const start = (request: Partial<Parameters<typeof provisionAccess>[1]> = {}, on = tree) =>
  provisionAccess(on, { key: app, bucket: 'photos', publicRead: false, ...request })
const allow = (name: string, user: string, flags: number) =>
  allowUser(tree, { name, user, flags, token: new Secret('of an operator') })
const write = (path: string, value: unknown) => writeNode(tree, path, Buffer.from(JSON.stringify(value)))
const addSecondShard = () => addShard(tree, { id: '2', nodes: ['2'], capacityBytes: 9, ifExists: 'refuse' })

/** The flags of each user, by list. */
async function lists(): Promise<Record<string, unknown>> {
  const { adminAccess, shards, buckets } = await readCluster(tree)
  const show = (access: ShardAccess) =>
    typeof access === 'string'
      ? access
      : Object.fromEntries([...access.users].map(([user, { flags }]) => [user, flags]))
  const others = [...shards, ...buckets].map(([name, { access }]) => [name, show(access)] as const)
  return { admin: show(adminAccess), ...Object.fromEntries(others) }
}

const modelText = async () => Object.values(await dumpTree(tree)).join()

/** Interrupts the edit before each of its writes in turn, and then lets it finish. */
async function killRepeatedly(edit: (tree: ClusterTree) => Promise<unknown>, check: () => Promise<void>) {
  const before = await dumpTree(tree)
  for (let writes = 0; ; writes++) {
    for (const path of Object.keys(await dumpTree(tree))) await tree.remove(path)
    for (const [path, text] of Object.entries(before))
      await tree.create(path, Buffer.from(text.replace(/^\d+ /, '')))
    let left = writes
    const beforeWrite = async (path: string) => {
      if (path !== '/edit-lock' && left-- === 0) throw new Error('killed')
    }
    await edit(interceptTree(tree, { beforeWrite })).catch((error: Error) =>
      expect(error.message).toBe('killed'),
    )
    if (left >= 0) return writes
    await check()
  }
}

beforeEach(async () => {
  tree = await backend.open()
  await initCluster(tree, { queueKey: 'q', queueServers: [] })
  await setLocalStores(
    tree,
    ['1', '2'].map((id) => ({ id, directory: `store-${id}`, port: Number(id), storeUuid })),
  )
  await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 9, ifExists: 'refuse', writable: true })
})

describe('startup', () => {
  const closed = {
    admin: { [own]: 6, app: 4 },
    1: { [own]: 2 },
    old: { [own]: 2, app: 2 },
    photos: { [own]: 2, app: 2 },
  }

  test('without a key creates an open bucket, which public reading does not close', async () => {
    await start({ key: undefined, publicRead: true })
    expect(await lists()).toEqual({ admin: 'open', 1: 'open', photos: 'open' })
    expect((await readCluster(tree)).requiresKeys).toBe(false)
  })

  test('with a key closes everything that is open, and the next one writes nothing', async () => {
    await addBucket(tree, { name: 'old' })
    await addBucket(tree, { name: 'theirs', acl: [{ user: 'mary', token: app.secretKey, flags: 2 }] })
    await start()
    expect(await lists()).toEqual({ ...closed, theirs: { mary: 2 } })
    const before = await dumpTree(tree)
    expect(await start()).toEqual({ done: [], warnings: [], changed: false })
    expect(await dumpTree(tree)).toEqual(before)
    await start({ key: undefined, bucket: 'later' })
    expect((await lists())['later']).toEqual(closed.photos)
  })

  test('that is killed opens nothing, and the next one completes it', async () => {
    await addBucket(tree, { name: 'old' })
    const writes = await killRepeatedly(
      (dying) => start({}, dying),
      async () => {
        expect((await readCluster(tree)).requiresKeys).toBe(false)
        expect((await lists())['photos']).not.toBe('open')
        await start()
        expect(await lists()).toEqual(closed)
      },
    )
    expect(writes).toBe(3)
  })

  test('with a new secret replaces the old one everywhere and permanently, even if it is killed', async () => {
    await start()
    await addBucket(tree, { name: 'second' })
    const key = keyOf('app', 'second secret')
    await killRepeatedly(
      (dying) => start({ key }, dying),
      async () => {
        await start({ key })
        expect(await modelText()).not.toContain('first secret')
        expect(await start()).toMatchObject({
          changed: false,
          warnings: [expect.stringContaining('was revoked')],
        })
      },
    )
    expect((await modelText()).match(/second secret/g)).toHaveLength(3)
  })

  test.each([
    ['a start', () => start()],
    ['key create', () => createKey(tree, { ...app, buckets: [], admin: true }).then(() => start())],
  ])(
    'does not revive a revoked key that %s created, even if the revocation was killed',
    async (_, create) => {
      await create()
      await killRepeatedly(
        (dying) => revokeKey(dying, app),
        async () => {
          await revokeKey(tree, app)
          expect(await start()).toMatchObject({
            changed: false,
            warnings: [expect.stringContaining('was revoked')],
          })
          expect(await lists()).toEqual({ admin: { [own]: 6 }, 1: { [own]: 2 }, photos: { [own]: 2 } })
          expect(await modelText()).not.toContain('first secret')
        },
      )
      await start({ key: keyOf('app', 'second secret') })
      expect((await lists())['photos']).toEqual(closed.photos)
    },
  )

  test.each([
    () => denyUser(tree, { name: 'photos', user: 'app' }),
    () => allow('photos', 'app', 0),
    () => denyUser(tree, { name: 'photos', user: '*' }),
    () => importBuckets(tree, { file: { admin: { acl: [] } } }),
  ])('leaves change %# of an operator alone', async (change) => {
    await start({ publicRead: true })
    await change()
    expect((await start({ publicRead: true })).changed).toBe(false)
  })

  test('ends public reading when the option is left out, unless an operator has allowed it', async () => {
    await start({ publicRead: true })
    expect((await lists())['photos']).toEqual({ ...closed.photos, '*': 1 })
    await start()
    expect((await lists())['photos']).toEqual(closed.photos)
    await start({ publicRead: true })
    await allow('photos', '*', 1)
    await start()
    expect((await lists())['photos']).toEqual({ ...closed.photos, '*': 1 })
  })

  test.each([
    [{ key: keyOf(own) }, 'reserved'],
    [{ key: keyOf('*') }, 'An access key has'],
    [{ key: keyOf('app', 'short') }, 'A secret key has'],
    [{ bucket: 'My Photos' }, 'not a valid bucket name'],
    [{ bucket: undefined, publicRead: true }, 'needs a bucket'],
  ])('with %j is refused and changes nothing', async (request, reason) => {
    const before = await dumpTree(tree)
    await expect(start(request)).rejects.toThrow(reason)
    expect(await dumpTree(tree)).toEqual(before)
  })
})

describe('keys', () => {
  beforeEach(async () => {
    for (const name of ['photos', 'other']) await addBucket(tree, { name })
  })

  test('the first one of a single-process server closes the shards and the other buckets', async () => {
    const { warnings } = await createKey(tree, { ...app, buckets: ['photos'], readOnly: true })
    expect(warnings.at(-1)).toContain('Bucket other was open to everybody')
    expect(await lists()).toEqual({
      admin: { [own]: 6 },
      1: { [own]: 2 },
      photos: { [own]: 2, app: 0 },
      other: { [own]: 2 },
    })
  })

  test('in a cluster they close only the buckets, which stay closed without them', async () => {
    for (const id of ['1', '2']) await addServer(tree, { id, url: `http://host:${id}`, ifExists: 'update' })
    await createKey(tree, { ...app, buckets: ['photos'] })
    expect(await lists()).toEqual({ admin: 'open', 1: 'open', photos: { app: 2 }, other: { [own]: 2 } })
    await revokeKey(tree, app)
    expect(await lists()).toEqual({ admin: 'open', 1: 'open', photos: { [own]: 2 }, other: { [own]: 2 } })
    expect((await readCluster(tree)).requiresKeys).toBe(false)
  })

  test('once they are required, no edit opens anything', async () => {
    await allow('other', 'mary', 2)
    await createKey(tree, { ...app, buckets: ['photos'], admin: true })
    await addBucket(tree, { name: 'new' })
    await addSecondShard()
    expect((await dumpTree(tree))['/shard-acl-2']).toContain(own)
    await importBuckets(tree, { file: { buckets: { 1: { groups: [1] } }, admin: { acl: [] } } })
    await denyUser(tree, { name: 'other', user: 'mary' })
    const [shut, shared] = [{ [own]: 2 }, { [own]: 2, app: 2 }]
    expect(await lists()).toEqual({
      admin: { [own]: 6 },
      1: shut,
      2: shut,
      photos: shared,
      other: shut,
      new: shared,
    })
    await tree.remove('/shard-acl-2')
    expect((await lists())['2']).not.toBe('open')
    expect((await readCluster(tree)).requiresKeys).toBe(true)
    await write('/admin-acl', 'damaged')
    await addBucket(tree, { name: 'newer' })
    expect((await lists())['newer']).toEqual(shut)
    expect((await readCluster(tree)).requiresKeys).toBe(true)
  })

  test('mistakes are refused and change nothing', async () => {
    await createKey(tree, { ...app, buckets: ['photos'] })
    const full = Array.from({ length: 10_000 }, (_, at) => String(at))
    await write('/admin-acl', {
      ...JSON.parse(String((await tree.get('/admin-acl'))?.data)),
      revoked_keys: full,
    })
    const before = await dumpTree(tree)
    const mistakes: [() => Promise<unknown>, string][] = [
      [() => createKey(tree, { ...app, buckets: ['other'] }), 'Key app already exists'],
      [() => createKey(tree, { ...keyOf('b'), buckets: ['other', 'fotos'] }), 'no bucket "fotos"'],
      [
        () => createKey(tree, { ...keyOf('b'), buckets: [], admin: true, readOnly: true }),
        'cannot be read-only',
      ],
      [() => revokeKey(tree, keyOf('b')), 'There is no key "b"'],
      [() => revokeKey(tree, app), 'at most 10000 revoked keys'],
      [() => revokeKey(tree, keyOf(own)), 'reserved'],
      [() => denyUser(tree, { name: 'photos', user: own }), 'reserved'],
      [() => allow('photos', own, 3), 'reserved'],
    ]
    for (const [mistake, reason] of mistakes) await expect(mistake()).rejects.toThrow(reason)
    expect(await dumpTree(tree)).toEqual(before)
  })
})

test('a replaced disk has no UUID, even if a coordinator still sees the old store', async () => {
  const request = { id: '1', directory: '/mnt/new' }
  await expect(replaceDisk(tree, request)).rejects.toThrow('has the only copy')
  const { done } = await addShard(tree, { id: '1', nodes: ['1', '2'], capacityBytes: 30, ifExists: 'update' })
  expect(done).toEqual(['Shard 1 consists of stores 1,2'])
  await replaceDisk(tree, request)
  await setStoreUuid(tree, '1', storeUuid)
  expect((await readCluster(tree)).servers.get('1')).toMatchObject({
    localDirectory: '/mnt/new',
    storeUuid: undefined,
  })
})

test('a resized shard no longer follows its disks, also at the same size', async () => {
  await write('/shard-size-1', { capacity: 9, current: 0, follows_disks: true })
  await resizeShard(tree, { id: '1', capacityBytes: 9 })
  expect(await modelText()).not.toContain('follows_disks')
})

test('--public-read and a policy end independently', async () => {
  const policy = { text: '{}', access: { ...noAnonymousAccess, objects: ['*'] } }
  const setPolicy = (wanted: PublicGrants['policy']) =>
    changePublicGrants(tree, { name: 'photos', change: (grants) => ({ ...grants, policy: wanted }) })
  const bucket = async () => (await readCluster(tree)).buckets.get('photos')!
  await start()
  await setPolicy(policy)
  await start({ publicRead: true })
  await setPolicy(undefined)
  expect(publicRightsOf(await bucket())).toMatchObject([{ text: 'read every object' }])
  await setPolicy(policy)
  expect((await start()).done).toEqual(['In bucket photos, anybody may read every object'])
  expect((await bucket()).grants?.policy).toEqual(policy)
  await setPolicy(undefined)
  expect(publicRightsOf(await bucket())).toEqual([])
})

test('no edit accepts a revoked secret again', async () => {
  await start()
  await revokeKey(tree, { accessKey: 'app' })
  const entry = { user: 'app', token: app.secretKey, flags: 2 }
  const file = { buckets: {}, admin: { acl: [{ ...entry, token: app.secretKey.reveal() }] } }
  const before = await modelText()
  for (const edit of [
    () => allowUser(tree, { name: 'photos', ...entry }),
    () => addBucket(tree, { name: 'more', acl: [entry] }),
    () => createKey(tree, { ...app, buckets: ['photos'] }),
    () => importBuckets(tree, { file }),
  ])
    await expect(edit()).rejects.toThrow('This secret of key "app" was revoked')
  expect(await modelText()).toBe(before)
  await allow('photos', 'app', 2)
})

test('a store that leaves a server with keys is said to have them', async () => {
  const remove = async () => {
    await addServer(tree, { id: '9', url: 'http://nine:10001', ifExists: 'refuse' })
    return (await removeServer(tree, { id: '9' })).warnings
  }
  expect(await remove()).toEqual([])
  await start()
  expect(await remove()).toEqual([
    expect.stringMatching(/nine:10001 has all secret keys in plain text.*rotate/),
  ])
})

describe.each(['a server', 'separate daemons'])('the first key of %s', (setup) => {
  const asking = { accepted: [] }
  beforeEach(async () => {
    if (setup !== 'a server') await write('/servers-map', { 1: { host: '127.0.0.1', port: '1' } })
    for (const name of ['photos', 'other']) await addBucket(tree, { name })
  })

  test('closes every bucket and keeps its grants, but asks if no key can write to one', async () => {
    const direct = { ...noAnonymousAccess, objects: ['shop/*'] }
    await changePublicGrants(tree, { name: 'other', change: () => ({ direct }) })
    const request = { ...app, buckets: ['photos'] }
    const question = /^[^\n]*no key will be able to write to bucket other [^\n]*$/
    await expect(createKey(tree, request, asking)).rejects.toThrow(question)
    const allowed = { name: 'photos', user: 'app', token: app.secretKey, flags: 2 }
    await expect(allowUser(tree, allowed, asking)).rejects.toThrow(question)
    expect(await lists()).toMatchObject({ photos: 'open', other: 'open' })

    await createKey(tree, request)
    await addBucket(tree, { name: 'later' })
    const { buckets } = await readCluster(tree)
    expect([...buckets.values()].map((each) => publicRightsOf(each).map(({ text }) => text))).toEqual([
      [],
      ['read "shop/*"'],
      [],
    ])
    expect((await lists())[1]).toEqual(setup === 'a server' ? { [own]: 2 } : 'open')
  })

  test('writes to the buckets that it closes, and to later ones, if it is an admin', async () => {
    await createKey(tree, { ...app, buckets: ['photos'], admin: true }, asking)
    await addBucket(tree, { name: 'later' })
    expect(await lists()).toMatchObject({ photos: { app: 2 }, other: { app: 2 }, later: { app: 2 } })
  })
})
