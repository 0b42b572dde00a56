// Where a copy comes from when the first choice fails, and what happens to tasks whose blob no node has.
import { until } from '@backpack/test-cluster/until'
import { hashOf, LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { expect, test } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'

const threeNodes = { shards: { '1': ['1', '2', '3'] } }

/** In the order of two reads: what the store sends is wrong in the last byte of a body that ends with this text. */
const marker = Buffer.from('the end of the blob')

function damaged(chunk: Buffer): Buffer {
  const at = chunk.lastIndexOf(marker)
  if (at === -1) return chunk
  const changed = Buffer.from(chunk)
  changed[at] = 0
  return changed
}

function queueNowhere(cluster: LocalCluster, count: number): Promise<void> {
  const version = versionOf(0)
  return cluster.queue.push(
    Array.from({ length: count }, (_, at) => cluster.copyTask(`nowhere-${at}`, { version })),
  )
}

test('a source that lost its copy is skipped for another node of the shard', async () => {
  const cluster = await LocalCluster.start(threeNodes)
  await cluster.replicate()
  const version = await cluster.put('3', 'lost.jpg', patternBytes(100))
  await cluster.queue.push([cluster.copyTask('lost.jpg', { from: ['1'], to: '2', version })])
  await cluster.drained()
  expect(await cluster.read('2', 'lost.jpg')).toMatchObject({ hash: hashOf(patternBytes(100)) })
})

test('a source with an older version than the task requires is skipped', async () => {
  const cluster = await LocalCluster.start(threeNodes)
  await cluster.replicate()
  await cluster.put('1', 'old.jpg', patternBytes(100, 1), { version: versionOf(2_000) })
  const version = await cluster.put('3', 'old.jpg', patternBytes(100, 3))
  await cluster.queue.push([cluster.copyTask('old.jpg', { from: ['1'], to: '2', version })])
  await cluster.drained()
  expect(await cluster.read('2', 'old.jpg')).toMatchObject({ hash: hashOf(patternBytes(100, 3)) })
})

test('an older tombstone at a source does not prevent copies of a newer blob', async () => {
  const cluster = await LocalCluster.start(threeNodes)
  await cluster.replicate()
  await cluster.nodes.delete(cluster.store('1'), '/back.jpg', versionOf(2_000))
  const version = await cluster.put('3', 'back.jpg', patternBytes(100))
  await cluster.queue.push([cluster.copyTask('back.jpg', { from: ['1'], to: '2', version })])
  await cluster.drained()
  expect(await cluster.read('2', 'back.jpg')).toMatchObject({ hash: hashOf(patternBytes(100)) })
})

test('an unreachable source is skipped, and its node is marked unreachable', async () => {
  const cluster = await LocalCluster.start(threeNodes)
  const version = await cluster.put('1', 'away.jpg', patternBytes(100))
  await cluster.put('3', 'away.jpg', patternBytes(100), { version })
  await cluster.store('1').stop()
  const replicator = await cluster.replicate()
  await cluster.queue.push([cluster.copyTask('away.jpg', { from: ['1'], to: '2', version })])
  await cluster.drained()
  expect(await cluster.read('2', 'away.jpg')).toMatchObject({ hash: hashOf(patternBytes(100)) })
  await expect.poll(async () => (await replicator.stats()).awayNodes).toEqual(['1'])
})

test('a task whose only source is unreachable is never parked, and done soon after it is back', async () => {
  const cluster = await LocalCluster.start()
  await cluster.upload('waits.jpg', patternBytes(100))
  await cluster.store('1').stop()
  const replicator = await cluster.replicate({
    limits: { attemptsMax: 1, attemptsWithoutSource: 1, probeEveryMs: 50 },
  })
  await until(async () => (await replicator.stats()).failed >= 2, 'it failed twice')
  await cluster.store('1').restart()
  await cluster.drained()
  expect(await cluster.read('2', 'waits.jpg')).toMatchObject({ hash: hashOf(patternBytes(100)) })
  expect(await replicator.stats()).toMatchObject({ parked: 0, queue: { parked: 0 } })
})

test.each([30_000, 3_000_000])(
  'damaged data from a source reaches no target; another source is tried, %i bytes',
  async (sizeBytes) => {
    const cluster = await LocalCluster.start({ ...threeNodes, proxied: ['1'] })
    const data = Buffer.concat([patternBytes(sizeBytes - marker.length), marker])
    const version = await cluster.put('1', 'damaged', data)
    await cluster.put('3', 'damaged', data, { version })
    cluster.proxy('1').faults = { onResponse: damaged }
    const usedBytes = await cluster.usedBytes('2')
    await cluster.replicate()
    await cluster.queue.push([cluster.copyTask('damaged', { from: ['1'], to: '2', version })])
    await cluster.drained()
    expect(await cluster.read('2', 'damaged')).toEqual(await cluster.read('3', 'damaged'))
    expect((await cluster.usedBytes('2')) - usedBytes).toBeLessThan(sizeBytes + 8_192)
  },
)

test('when the newest version is damaged, the one that the task names is copied', async () => {
  const cluster = await LocalCluster.start({ ...threeNodes, proxied: ['3'] })
  const version = await cluster.put('1', 'blob', patternBytes(100), { version: versionOf(2_000) })
  await cluster.put('3', 'blob', Buffer.concat([patternBytes(1_000), marker]))
  cluster.proxy('3').faults = { onResponse: damaged }
  await cluster.replicate()
  await cluster.queue.push([cluster.copyTask('blob', { version })])
  await cluster.drained()
  expect(await cluster.read('2', 'blob')).toMatchObject({ version, hash: hashOf(patternBytes(100)) })
})

test('a blob that is damaged at its only source is not copied, and its task is parked', async () => {
  const cluster = await LocalCluster.start({ proxied: ['1'] })
  const data = Buffer.concat([patternBytes(30_000), marker])
  cluster.proxy('1').faults = { onResponse: damaged }
  await cluster.replicate({ limits: { attemptsMax: 1 } })
  await cluster.upload('damaged', data)
  await until(async () => (await cluster.queue.figures()).parked === 1, 'it is parked')
  expect(await cluster.read('2', 'damaged')).toBeUndefined()
  const [parked] = await cluster.queue.parked(10)
  expect(parked?.reason).toMatch(/^No source gives the blob: 1: .*checksum/)
})

test('a read repair is closed if only its target has the blob by then', async () => {
  const cluster = await LocalCluster.start()
  await cluster.put('2', 'blob', patternBytes(100))
  await cluster.queue.push([
    { op: 'copy', shard: '1', path: '/blob', version: undefined, from: ['1'], to: '2' },
  ])
  await cluster.replicate({ limits: { attemptsWithoutSource: 1 } })
  await expect.poll(() => cluster.queue.figures()).toMatchObject({ total: 0, parked: 0 })
})

test('tasks whose blob no node has are parked with the list of nodes tried', async () => {
  const cluster = await LocalCluster.start(threeNodes)
  const [count, attempts] = [5, 4]
  await queueNowhere(cluster, count)
  const replicator = await cluster.replicate({ limits: { attemptsWithoutSource: attempts } })
  await until(async () => (await cluster.queue.figures()).parked === count, 'all are parked')
  const [parked] = await cluster.queue.parked(1)
  expect(parked?.reason).toBe('No store has the blob: 1 answers 404; 3 answers 404')
  expect(await replicator.stats()).toMatchObject({ copied: 0, failed: attempts * count, parked: count })
})

test('tasks that wait for their next attempt do not delay others', async () => {
  const queueLimits = { backoffFirstMs: 3_600_000, backoffMostMs: 3_600_000 }
  const cluster = await LocalCluster.start({ queueLimits })
  const count = 20
  await queueNowhere(cluster, count)
  const replicator = await cluster.replicate({ concurrency: 4 })
  await cluster.upload('other.jpg', patternBytes(100))
  await expect.poll(() => replicator.stats()).toMatchObject({ copied: 1, failed: count, parked: 0 })
  expect(await cluster.read('2', 'other.jpg')).toBeDefined()
})

test('a parked task is done after a retry once its blob exists', async () => {
  const cluster = await LocalCluster.start()
  await cluster.replicate({ limits: { attemptsWithoutSource: 1 } })
  await cluster.queue.push([cluster.copyTask('late.jpg')])
  await until(async () => (await cluster.queue.figures()).parked === 1, 'it is parked')
  await cluster.put('1', 'late.jpg', patternBytes(100))
  expect(await cluster.queue.retry()).toBe(1)
  await cluster.drained()
  expect(await cluster.read('2', 'late.jpg')).toMatchObject({ hash: hashOf(patternBytes(100)) })
})

test.each([
  ['a name that no store takes', '/%FF', /400|UTF-8/],
  ['a reserved name', '/-/stats', /./],
])('a task for %s is parked, not retried forever', async (_, path, reason) => {
  const cluster = await LocalCluster.start()
  await cluster.replicate({ limits: { attemptsMax: 1 } })
  await cluster.queue.push([{ op: 'copy', shard: '1', path, version: undefined, from: ['1'], to: '2' }])
  await until(async () => (await cluster.queue.figures()).parked === 1, 'it is parked')
  expect((await cluster.queue.parked(1))[0]?.reason).toMatch(reason)
})
