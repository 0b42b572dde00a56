import { Secret } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import * as model from '../../src/index.js'

async function openTree(path: string) {
  const tree = await model.FileTree.open({ path })
  onTestFinished(() => tree.close())
  return tree
}

async function original() {
  const directory = temporaryDirectory()
  const source = join(directory, 'cluster.json')
  const tree = await openTree(source)
  await model.initCluster(tree, { queueKey: 'queue', queueServers: [] })
  for (const id of ['7', '8'])
    await model.addServer(tree, { id, url: `http://host-${id}:1`, ifExists: 'refuse' })
  await model.addShard(tree, {
    id: 'a',
    nodes: ['7', '8'],
    capacityBytes: 1e9,
    ifExists: 'refuse',
    writable: true,
  })
  const key = { accessKey: 'app', secretKey: new Secret('a-secret-key') }
  await model.provisionAccess(tree, { key, bucket: 'photos', publicRead: false })
  for (const path of [model.treePaths.lineage, model.treePaths.serverIdentity])
    await tree.create(path, Buffer.from('{}'))
  const store = { shardId: 'a', directory: 'store-1', storeUuid: randomUUID() }
  return { tree, source, target: join(directory, 'new.json'), store }
}

test('the new model has the given store, the buckets and the keys, and nothing else from the original', async () => {
  const { tree, source, target, store } = await original()
  await model.writeModelForStores({ source, target, stores: [store] })
  const written = await openTree(target)
  const { servers, shards } = await model.readCluster(written)
  expect([...servers.values()]).toMatchObject([
    { id: '1', localDirectory: 'store-1', storeUuid: store.storeUuid },
  ])
  expect(shards.get('a')).toMatchObject({ nodes: [{ id: '1' }], capacityBytes: 1e9 })
  for (const path of ['/admin-acl', '/buckets-map', '/shard-acl-a'])
    expect((await written.get(path))?.data.toString()).toBe(String((await tree.get(path))?.data))
  for (const path of [model.treePaths.lineage, model.treePaths.serverIdentity])
    expect(await written.get(path)).toBeUndefined()
})

test('stores that do not match the shards, and an existing file, are refused', async () => {
  const { source, target, store } = await original()
  const write = (stores: model.ShardStore[], to = target) =>
    model.writeModelForStores({ source, target: to, stores })
  await expect(write([])).rejects.toThrow('no store for these shards of the model: a')
  await expect(write([store, store])).rejects.toThrow('two stores')
  await expect(write([store, { ...store, shardId: 'b' }])).rejects.toThrow('no shard b')
  await expect(write([store], source)).rejects.toThrow('exists already')
  expect(existsSync(target)).toBe(false)
})
