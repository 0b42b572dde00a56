import { Secret } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import { beforeEach, expect, test } from 'vitest'
import { reservedUser } from '../src/cluster-snapshot.js'
import {
  addBucket,
  createKey,
  provisionAccess,
  recoverBucket,
  removeBucket,
  setBucketSettings,
  setObjectAcls,
} from '../src/edit/edit-buckets.js'
import { addShard, initCluster } from '../src/edit/edit-cluster.js'
import { setLocalStores } from '../src/edit/edit-local-stores.js'
import { loadModel, readModelNodes } from '../src/edit/saved-model.js'
import { noPublicVariants } from '../src/private-originals.js'
import { publicRightsOf } from '../src/public-rights.js'
import {
  decodeRemovedBuckets,
  encodeRemovedBuckets,
  keptPublicBytesMax,
  readRemovedBuckets,
  type RemovedBucket,
} from '../src/removed-buckets.js'
import type { ClusterTree } from '../src/tree/cluster-tree.js'
import { readCluster } from '../src/watch/watch-cluster.js'
import { treePaths } from '../src/znode-paths.js'
import { interceptTree } from './edit/intercept-tree.js'
import { useTreeBackend } from './tree-backends.js'

const backend = useTreeBackend('file')
const name = 'photos'
let tree: ClusterTree

const bucketNamed = async (wanted: string) => (await readCluster(tree)).buckets.get(wanted)

async function enableShard(id: string) {
  await addShard(tree, { id, nodes: [id], capacityBytes: 9, ifExists: 'refuse', writable: true })
}

beforeEach(async () => {
  tree = await backend.open()
  await initCluster(tree, { queueKey: 'q', queueServers: [] })
  const stores = ['1', '2'].map((id) => ({ id, directory: id, port: Number(id), storeUuid: randomUUID() }))
  await setLocalStores(tree, stores)
  await enableShard('1')
  await addBucket(tree, { name, cannedAcl: 'public-read' })
})

test('a removed bucket returns with its namespace and the shards added since, and without keys, grants or rules', async () => {
  await createKey(tree, {
    accessKey: 'app',
    secretKey: new Secret('the old secret'),
    buckets: [name],
    admin: true,
  })
  const lifecycle = [{ id: 'all', enabled: true, expireAfterDays: 1 }]
  await setBucketSettings(tree, { name, settings: { lifecycle } })
  const { namespace, createdAtMs } = (await bucketNamed(name))!
  await removeBucket(tree, { name })
  await enableShard('2')

  const saved = loadModel(await readModelNodes(tree)).nodes.get(treePaths.removedBuckets)
  expect(String(saved)).not.toContain('the old secret')
  const [removed] = decodeRemovedBuckets(saved)!
  await recoverBucket(tree, { name: 'back', removed: removed! })

  const { access, shards, lifecycle: rules, publicAccess, ...bucket } = (await bucketNamed('back'))!
  expect(bucket).toMatchObject({ namespace, createdAtMs, etags: 'md5' })
  expect([rules, publicAccess]).toEqual([undefined, undefined])
  expect(shards.map(({ id }) => id)).toEqual(['1', '2'])
  expect(typeof access === 'object' && [...access.users.keys()]).toEqual([reservedUser])
  await expect(recoverBucket(tree, { name, removed: removed! })).rejects.toThrow(
    'Bucket back has the namespace',
  )
})

const key = { accessKey: 'app', secretKey: new Secret('the secret of the app') }
const startPublic = (bucket?: string) => provisionAccess(tree, { key, bucket, publicRead: true })
const rightsOf = async (wanted: string) =>
  publicRightsOf((await bucketNamed(wanted))!).map(({ kind, patterns }) => `${kind} ${patterns.join()}`)

async function removeNamed(wanted: string): Promise<RemovedBucket> {
  await removeBucket(tree, { name: wanted })
  return (await readRemovedBuckets(tree))[0]!
}

test.each([
  ['a rewind', (removed: RemovedBucket) => recoverBucket(tree, { name, removed })],
  ['its namespace', ({ namespace }: RemovedBucket) => addBucket(tree, { name, namespace })],
])('a bucket that returns by %s keeps its ACLs, so --public-read opens nothing', async (_, bringBack) => {
  await startPublic(name)
  await setObjectAcls(tree, { name, newId: 'a'.repeat(16), force: false, keptPrefixes: ['shop/'] })
  const { objectAcls } = (await bucketNamed(name))!
  await bringBack(await removeNamed(name))
  await startPublic(name)
  expect(await rightsOf(name)).toEqual(['acl *', 'kept shop/*'])
  expect((await bucketNamed(name))?.objectAcls).toEqual(objectAcls)
})

test('private originals and the watermark stay required', async () => {
  await startPublic(name)
  await addBucket(tree, { name: 'marked' })
  const settings = { publicVariants: { ...noPublicVariants, widths: [8] }, requiredMark: 'logo' }
  await setBucketSettings(tree, { name: 'marked', settings })
  await recoverBucket(tree, { name: 'marked', removed: await removeNamed('marked') })
  expect(await bucketNamed('marked')).toMatchObject({ ...settings, publicVariants: noPublicVariants })
})

test('--public-read opens a recovered bucket only if its record says that every object was public', async () => {
  await startPublic(name)
  const removed = await removeNamed(name)
  await addBucket(tree, { name: 'secret' })
  const { privacy: _, ...ofEarlierRelease } = removed
  for (const record of [await removeNamed('secret'), ofEarlierRelease]) {
    await recoverBucket(tree, { name, removed: record })
    await startPublic()
    expect(await rightsOf(name)).toEqual([])
    await removeBucket(tree, { name })
  }
  await recoverBucket(tree, { name: 'secret', removed: (await readRemovedBuckets(tree))[1]! })
  await recoverBucket(tree, { name, removed })
  await startPublic(name)
  expect([await rightsOf('secret'), await rightsOf(name)]).toEqual([[], ['read *']])
})

test('the record is written before the bucket is removed, and a repeated removal leaves one', async () => {
  const beforeWrite = (path: string) =>
    path === treePaths.bucketsMap ? Promise.reject(new Error('killed')) : Promise.resolve()
  await expect(removeBucket(interceptTree(tree, { beforeWrite }), { name })).rejects.toThrow('killed')
  expect(await readRemovedBuckets(tree)).toMatchObject([{ name }])
  await removeBucket(tree, { name })
  expect(await readRemovedBuckets(tree)).toMatchObject([{ name }])
})

test('records of a later format are not overwritten', async () => {
  await tree.create(treePaths.removedBuckets, Buffer.from('{"format":2}'))
  expect((await removeBucket(tree, { name })).warnings).toHaveLength(1)
  expect(String((await tree.get(treePaths.removedBuckets))?.data)).toBe('{"format":2}')
})

test('short-lived buckets push out neither a long-lived one nor the latest, and the largest records fit a znode', () => {
  const record = (bucket: string, createdAtMs: number, removedAtMs: number): RemovedBucket => ({
    name: bucket,
    namespace: bucket,
    shardIds: ['1'],
    grows: true,
    createdAtMs,
    removedAtMs,
  })
  const add = (present: readonly RemovedBucket[], added: RemovedBucket) =>
    (JSON.parse(String(encodeRemovedBuckets(added, present))) as { buckets: RemovedBucket[] }).buckets
  let records = [record(name, 0, 60_000)]
  for (let at = 1; at <= 400; at++)
    records = add(records, record(`flood-${at}`, at * 1e5, at * 1e5 + 999 - at))
  expect(records).toHaveLength(200)
  expect(records.map((each) => each.name)).toEqual(expect.arrayContaining([name, 'flood-400', 'flood-351']))

  const shardIds = Array.from({ length: 100 }, () => 'x'.repeat(32))
  const largest = {
    ...record('x'.repeat(63), Date.now(), Date.now()),
    shardIds,
    etags: 'md5',
    privacy: {
      wasPublic: false,
      objectAcls: { id: 'a'.repeat(16) },
      keptPublic: ['x'.repeat(keptPublicBytesMax)],
    },
  }
  expect(records.length * (JSON.stringify(largest).length + 1)).toBeLessThan(999_000)
})
