import { Secret } from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import { beforeEach, expect, test } from 'vitest'
import { reservedUser } from '../src/cluster-snapshot.js'
import {
  addBucket,
  createKey,
  recoverBucket,
  removeBucket,
  setBucketSettings,
} from '../src/edit/edit-buckets.js'
import { addShard, initCluster } from '../src/edit/edit-cluster.js'
import { setLocalStores } from '../src/edit/edit-local-stores.js'
import { loadModel, readModelNodes } from '../src/edit/saved-model.js'
import {
  decodeRemovedBuckets,
  encodeRemovedBuckets,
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
    hasObjectTags: true,
  }
  expect(records.length * (JSON.stringify(largest).length + 1)).toBeLessThan(999_000)
})
