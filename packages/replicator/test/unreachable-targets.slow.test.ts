// A target that cannot accept its copies: its tasks wait, those of others do not, and it catches up immediately.
import { StoreError } from '@backpack/store'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { hashOf, LocalCluster } from '@backpack/test-cluster/local-cluster'
import { cp, rm } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'

const threeNodes = { shards: { '1': ['1', '2', '3'] } }
const quickLooks = { probeEveryMs: 50, pauseMsMin: 50, pollMsMax: 50 }

test('while one target is unreachable the others get their copies, and when it is back it catches up', async () => {
  const cluster = await LocalCluster.start(threeNodes)
  await cluster.store('2').stop()
  const replicator = await cluster.replicate({ limits: quickLooks })
  const count = 40
  for (let at = 0; at < count; at++)
    await cluster.upload(`blob-${at}`, patternBytes(500, at), { to: ['2', '3'] })
  await until(async () => (await cluster.queue.figures()).total === count, 'only those of 2 are left')
  await expect.poll(() => replicator.stats()).toMatchObject({ copied: count, parked: 0, awayNodes: ['2'] })
  // There were no repeated retries meanwhile.
  expect((await replicator.stats()).failed).toBe(0)
  await cluster.store('2').restart()
  await cluster.drained()
  expect(await replicator.stats()).toMatchObject({ copied: 2 * count, parked: 0, awayNodes: [] })
  for (let at = 0; at < count; at += 7) {
    expect(await cluster.read('2', `blob-${at}`)).toMatchObject({ hash: hashOf(patternBytes(500, at)) })
  }
})

test('a target that comes back with the disk of another shard gets its copies when it has its own again', async () => {
  // No replicator gives a verdict here, so a restarted store must not wait for one.
  const daemon = { limits: { drainMs: 100, firstVerdictMs: 1 } }
  const cluster = await LocalCluster.start({ shards: { '1': ['1', '2', '4'], '2': ['3'] }, daemon })
  const [two, three, four] = [cluster.store('2'), cluster.store('3'), cluster.store('4')]
  for (const { id, store } of [two, three]) await store.lineage.markVerified(id)
  await cluster.put('3', 'cat', Buffer.from('of shard 2'))
  await two.stop()
  await four.stop()
  const replicator = await cluster.replicate({ limits: quickLooks })
  await cluster.upload('cat', Buffer.from('of shard 1'), { to: ['2', '4'] })
  await expect.poll(async () => (await replicator.stats()).awayNodes.toSorted()).toEqual(['2', '4'])
  await three.stop()
  const own = temporaryDirectory()
  await cp(two.path, own, { recursive: true })
  const change = async (disk: string) => {
    await rm(two.path, { recursive: true })
    await cp(disk, two.path, { recursive: true, preserveTimestamps: true })
    await two.restart()
  }
  await change(three.path)
  await four.restart()
  await until(async () => (await cluster.read('4', 'cat')) !== undefined, 'another node has caught up')
  expect((await two.store.get('cat'))?.data.toString()).toBe('of shard 2')

  await two.stop()
  await change(own)
  await cluster.drained()
  expect((await two.store.get('cat'))?.data.toString()).toBe('of shard 1')
})

test('a target that accepts connections and never responds does not block the others', async () => {
  const cluster = await LocalCluster.start({ ...threeNodes, proxied: ['2'] })
  cluster.proxy('2').faults = { silent: true }
  const replicator = await cluster.replicate({ concurrency: 4, limits: { ...quickLooks, compareMs: 20 } })
  for (let at = 0; at < 12; at++) await cluster.upload(`blob-${at}`, patternBytes(500), { to: ['2'] })
  await until(async () => (await replicator.stats()).underWay > 0, 'tasks hang at it')
  for (let at = 0; at < 6; at++) {
    await cluster.upload(`other-${at}`, patternBytes(500), { to: ['3'] })
    await until(async () => (await cluster.read('3', `other-${at}`)) !== undefined, 'it is copied')
  }
  cluster.proxy('2').faults = {}
  cluster.proxy('2').cut()
  await cluster.drained()
  expect(await replicator.stats()).toMatchObject({ copied: 18, parked: 0 })
})

test('a target that drops a single connection is not considered unreachable', async () => {
  const cluster = await LocalCluster.start({ proxied: ['2'] })
  let cuts = 1
  cluster.proxy('2').faults = { cutAfterBytes: () => (cuts-- > 0 ? 10 : undefined) }
  const replicator = await cluster.replicate()
  await cluster.upload('blob', patternBytes(500))
  await cluster.drained()
  const stats = await replicator.stats()
  expect(stats).toMatchObject({ copied: 1, parked: 0 })
  expect(stats.failed).toBeGreaterThan(0)
})

test('a failing target is recorded in the queue, and its tasks stay for the queue’s retention period', async () => {
  const cluster = await LocalCluster.start()
  await cluster.store('2').stop()
  const replicator = await cluster.replicate({ limits: { pauseMsMin: 3_600_000, pauseMsMax: 3_600_000 } })
  await cluster.upload('blob', patternBytes(500))
  await until(async () => (await replicator.stats()).awayNodes.length === 1, 'it is noticed')
  await expect.poll(() => cluster.queue.figures()).toMatchObject({ due: 0, delayed: 1, total: 1 })
})

test('a target whose disk is full gets its copies once it has room, and no task is parked', async () => {
  const cluster = await LocalCluster.start()
  const { store } = cluster.store('2')
  // Photos are sent singly and in batches.
  const { writes } = store.batches
  const [put, putInBatch] = [store.put.bind(store), writes.put.bind(writes)]
  const full = new StoreError('DISK_FULL', 'The disk is full up to its reserve')
  store.put = () => Promise.reject(full)
  writes.put = (_name, _data, _options, onPut) => onPut(full, undefined)
  const replicator = await cluster.replicate({
    limits: { attemptsMax: 1, pauseMsMin: 50, pauseMsMax: 200, probeEveryMs: 50 },
  })
  for (let at = 0; at < 20; at++) await cluster.upload(`blob-${at}`, patternBytes(500))
  await until(async () => (await replicator.stats()).awayNodes.length === 1, 'it is noticed')
  expect(await replicator.stats()).toMatchObject({ copied: 0, failed: 0, parked: 0 })
  store.put = put
  writes.put = putInBatch
  await cluster.drained()
  expect(await replicator.stats()).toMatchObject({ copied: 20, failed: 0, parked: 0 })
})

test('a target that refuses a blob as too large has that task parked, and gets the others', async () => {
  const cluster = await LocalCluster.start({ store: { blobBytesMax: 10_000 } })
  const { store } = cluster.store('2')
  const put = store.put.bind(store)
  store.put = async (...given) => {
    if (given[0] === 'large') throw new StoreError('BLOB_TOO_LARGE', 'Too large')
    return put(...given)
  }
  await cluster.replicate()
  await cluster.upload('large', patternBytes(9_000))
  await cluster.upload('small', patternBytes(100))
  await cluster.drained()
  expect(await cluster.read('2', 'small')).toBeDefined()
  const [parked, ...others] = await cluster.queue.parked(10)
  expect(parked?.task.path).toBe('/large')
  expect(parked?.reason).toMatch(/refused with 413/)
  expect(others).toEqual([])
})
