import { addBucket, addServer, allowUser, growBucket, removeServer, treePaths } from '@backpack/cluster-model'
import { Secret } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { smallS3 } from '../../api/s3/small-s3.js'

const daemon = { hostname: 'one', pid: 7, startedAtMs: 0, packageVersion: '0.0.0' }

test.each([
  [treePaths.daemons, { ...daemon, kind: 'replicator' }, 'the replicator on one (process 7)'],
  [treePaths.modelReaders, { hostname: 'two', pid: 8, features: [] }, 'process 8 on two'],
])(
  'buckets are neither created nor deleted while a daemon in %s lacks the feature',
  async (folder, entry, named) => {
    const { ask, outcome, tree } = await smallS3({ lists: true })
    await tree.create(`${folder}/old`, Buffer.from(JSON.stringify(entry)), { ephemeral: true })
    for (const line of ['PUT /more', 'DELETE /photos']) {
      const refused = await ask(line)
      expect([refused.outcome, refused.text]).toEqual([
        '409 OperationAborted',
        expect.stringContaining(`upgrade ${named}`),
      ])
    }
    await addBucket(tree, { name: 'shared', namespace: 'shared' })
    await tree.remove(`${folder}/old`)
    expect([await outcome('PUT /more'), await outcome('DELETE /photos')]).toEqual(['200', '204'])
  },
)

test('a store without the feature is named, and one that is down is not waited for', async () => {
  const { ask, outcome, tree, coordinator, node } = await smallS3()
  const old = createServer((_request, response) => response.end('{"usedBytes":0}')).listen(0, '127.0.0.1')
  onTestFinished(() => void old.close().closeAllConnections())
  await once(old, 'listening')
  await addServer(tree, {
    id: '9',
    url: `http://127.0.0.1:${(old.address() as AddressInfo).port}`,
    ifExists: 'refuse',
  })
  await until(() => coordinator.snapshot.servers.has('9'), 'the server is known')
  expect((await ask('PUT /more')).text).toContain('upgrade the store of server 9')
  await removeServer(tree, { id: '9' })
  await until(() => !coordinator.snapshot.servers.has('9'), 'the server is gone')
  await node('11').stop()
  expect(await outcome('PUT /more')).toBe('200')
})

test('the guard shard survives edits, and a bucket with an unknown feature fails closed', async () => {
  const { outcome, tree, coordinator } = await smallS3({
    buckets: { photos: { wendy: 2 }, other: { wendy: 2 } },
  })
  await outcome('PUT /photos/a', { body: 'a' })
  await growBucket(tree, { name: 'photos', shardIds: ['1'] })
  await allowUser(tree, { name: 'photos', user: 'rita', token: new Secret('a token'), flags: 0 })
  const { data, version } = (await tree.get(treePaths.bucketsMap))!
  const map = JSON.parse(data.toString()) as { photos: { requires: string[] } }
  expect(map.photos).toMatchObject({
    namespace: expect.stringMatching(/^photos\.\.[0-9a-f]{12}$/) as string,
    requires: ['bucket-namespaces', 'md5-etags'],
    shards: [{ id: '1' }, { id: 'requires-backpack-1_2_0' }],
  })
  expect(coordinator.snapshot.problems).toEqual([])
  map.photos.requires.push('teleport')
  await tree.set(treePaths.bucketsMap, Buffer.from(JSON.stringify(map)), version)
  await until(() => coordinator.snapshot.problems.join().includes('teleport'), 'the feature is reported')
  for (const line of [
    'GET /photos/a',
    'GET /photos/b',
    'GET /photos',
    'PUT /photos/b',
    'DELETE /photos/a',
    'DELETE /photos',
  ])
    expect([line, await outcome(line)]).toEqual([line, '503 ServiceUnavailable'])
  await expect(growBucket(tree, { name: 'photos', shardIds: ['1'] })).rejects.toThrow('teleport')
  expect(await outcome('PUT /other/a', { body: 'a' })).toBe('200')
})
