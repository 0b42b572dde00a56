// What a copy is: the same blob on another node, whatever its name and size.
import { until } from '@backpack/test-cluster/until'
import { hashOf, LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { expect, test } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { replicatorLimits } from '../src/limits.js'

const names = [
  'plain.jpg',
  'a?b=c&d',
  '100%.jpg',
  '%41 stays',
  'with space and +plus',
  '1:colon:again.jpg',
  '😀/photo-é.jpg',
  '/leading//double//slashes',
  '../not/../resolved/./',
  '#hash;semi',
]

test('a copy has the bytes, ETag and content type of its source, for every unusual name', async () => {
  const cluster = await LocalCluster.start()
  const replicator = await cluster.replicate()
  for (const [index, name] of names.entries()) {
    const version = await cluster.put('1', name, patternBytes(1_000 + index, index), {
      contentType: `image/x-test-${index}`,
    })
    await cluster.queue.push([cluster.copyTask(name, { version })])
  }
  await cluster.drained()
  for (const [index, name] of names.entries()) {
    const source = await cluster.read('1', name)
    expect(await cluster.read('2', name), name).toEqual(source)
    expect(source).toMatchObject({ hash: hashOf(patternBytes(1_000 + index, index)) })
    expect(source).toMatchObject({ contentType: `image/x-test-${index}` })
  }
  expect(await replicator.stats()).toMatchObject({ copied: names.length, failed: 0, parked: 0 })
})

test.each([1, 1024 * 1024, 1024 * 1024 + 1, replicatorLimits.memoryBodyBytesMax + 1])(
  'a blob of %i bytes is copied whole',
  async (sizeBytes) => {
    const cluster = await LocalCluster.start()
    await cluster.replicate()
    await cluster.upload('blob', patternBytes(sizeBytes))
    await cluster.drained()
    const copy = await cluster.read('2', 'blob')
    expect(copy).toEqual(await cluster.read('1', 'blob'))
    expect(copy).toMatchObject({ sizeBytes, hash: hashOf(patternBytes(sizeBytes)) })
  },
)

test('a task that was already done writes no new needle', async () => {
  const cluster = await LocalCluster.start()
  const replicator = await cluster.replicate()
  const version = await cluster.upload('done.jpg', patternBytes(5_000))
  await cluster.drained()
  const usedBytes = await cluster.usedBytes('2')
  await cluster.queue.push([
    cluster.copyTask('done.jpg', { version }),
    cluster.copyTask('done.jpg', { version: undefined, shard: undefined }),
    cluster.copyTask('done.jpg', { version, from: [] }),
  ])
  await cluster.drained()
  expect(await cluster.usedBytes('2')).toBe(usedBytes)
  expect(await replicator.stats()).toMatchObject({ copied: 1, closed: 3, failed: 0 })
})

test('a 2013-format task, which names neither shard nor version, copies what its source has', async () => {
  const cluster = await LocalCluster.start()
  await cluster.replicate()
  await cluster.put('1', 'old.jpg', patternBytes(100, 1))
  await cluster.put('1', 'old.jpg', patternBytes(100, 2))
  await cluster.queue.push([cluster.copyTask('old.jpg', { shard: undefined, version: undefined })])
  await cluster.drained()
  expect(await cluster.read('2', 'old.jpg')).toMatchObject({ hash: hashOf(patternBytes(100, 2)) })
})

test('overwrites while copies are in flight converge on the newest version on every node', async () => {
  const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', '3'] } })
  await cluster.replicate()
  for (let round = 0; round < 20; round++) {
    await cluster.upload('often.jpg', patternBytes(2_000, round), { to: ['2', '3'] })
  }
  await cluster.drained()
  for (const id of ['1', '2', '3']) {
    expect(await cluster.read(id, 'often.jpg'), id).toMatchObject({ hash: hashOf(patternBytes(2_000, 19)) })
  }
})

test('a copy of an older version never replaces a newer one at the target', async () => {
  const cluster = await LocalCluster.start()
  const version = await cluster.put('1', 'cat.jpg', patternBytes(100, 1), { version: versionOf(1_000) })
  await cluster.put('2', 'cat.jpg', patternBytes(100, 2))
  await cluster.replicate()
  await cluster.queue.push([cluster.copyTask('cat.jpg', { version })])
  await cluster.drained()
  expect(await cluster.read('2', 'cat.jpg')).toMatchObject({ hash: hashOf(patternBytes(100, 2)) })
})

test('a delete is not undone by a copy that was queued before it', async () => {
  const cluster = await LocalCluster.start()
  await cluster.upload('gone.jpg', patternBytes(100))
  const { version } = await cluster.store('1').store.delete('gone.jpg')
  const deletedVersion = (version ?? 0n).toString(16).padStart(16, '0')
  const replicator = await cluster.replicate()
  await cluster.drained()
  expect(await cluster.read('2', 'gone.jpg')).toBe('deleted')
  expect(await cluster.nodes.head(cluster.store('2'), '/gone.jpg')).toEqual({
    outcome: 'deleted',
    version: deletedVersion,
  })
  expect(await replicator.stats()).toMatchObject({ copied: 0, deleted: 1 })
})

test('a queued delete writes the tombstone of another node, even where the blob never existed', async () => {
  const cluster = await LocalCluster.start()
  await cluster.replicate()
  await cluster.put('2', 'both.jpg', patternBytes(100), { version: versionOf(2_000) })
  const version = versionOf(1_000)
  const deleted = { outcome: 'deleted', version }
  for (const path of ['/both.jpg', '/never.jpg']) {
    await cluster.nodes.delete(cluster.store('1'), path, version)
    await cluster.queue.push([{ op: 'delete', shard: '1', path, version, from: ['1'], to: '2' }])
    await cluster.drained()
    expect(await cluster.nodes.head(cluster.store('2'), path)).toEqual(deleted)
  }
})

test('a queued delete leaves a newer blob alone', async () => {
  const cluster = await LocalCluster.start()
  const version = await cluster.put('1', 'again.jpg', patternBytes(100, 1), { version: versionOf(1_000) })
  await cluster.put('2', 'again.jpg', patternBytes(100, 2))
  await cluster.replicate()
  await cluster.queue.push([{ op: 'delete', shard: '1', path: '/again.jpg', version, from: [], to: '2' }])
  await cluster.drained()
  expect(await cluster.read('2', 'again.jpg')).toMatchObject({ hash: hashOf(patternBytes(100, 2)) })
})

test.each([
  [2, 3],
  [3, 4],
])('in a shard of %i nodes a copy takes %i requests', async (nodes, requests) => {
  const ids = ['1', '2', '3'].slice(0, nodes)
  const cluster = await LocalCluster.start({ shards: { '1': ids }, proxied: ids })
  let responses = 0
  const onResponse = (chunk: Buffer) => {
    responses += chunk.toString('latin1').split('HTTP/1.1 ').length - 1
    return chunk
  }
  for (const id of ids) cluster.proxy(id).faults = { onResponse }
  await cluster.replicate()
  await cluster.upload('counted.jpg', patternBytes(100))
  await cluster.drained()
  expect(await cluster.read('2', 'counted.jpg')).toBeDefined()
  expect(responses).toBe(requests)
})

test('a copy is made soon after it was queued to an idle replicator', async () => {
  const cluster = await LocalCluster.start()
  await cluster.replicate()
  for (let round = 0; round < 3; round++) {
    await cluster.upload(`soon-${round}`, patternBytes(100))
    await until(async () => (await cluster.read('2', `soon-${round}`)) !== undefined, 'it is copied')
  }
})
