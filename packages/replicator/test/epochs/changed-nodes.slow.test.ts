// A wiped or restored node is detected, compared immediately, and serves no stale data meanwhile.
import { requestRepair, epochRecordCodec, judgeEpochs } from '@backpack/cluster-model'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { expect, test } from 'vitest'
import type { RepairLoopOptions } from '../../src/repair/repair-loop.js'
import { advanceClock } from '../helpers/advance-clock.js'
import { begin, snapshotOf } from '../repair/loop-of-stores.js'
import {
  contentsOf,
  hoursAgo,
  type NodeOptions,
  openClient,
  openHeldClient,
  startNodes,
} from '../repair/store-nodes.js'

/** A file counts as a copy if it is a second newer than its volume. */
const copyAgeMs = 1_100

/** Reads wait for a replicator, however long that takes. */
const patient = { daemon: { limits: { drainMs: 100, firstVerdictMs: 3_600_000 } } }

async function settledShard(count: number, options?: NodeOptions, loopOptions?: Partial<RepairLoopOptions>) {
  const nodes = (await startNodes(count, options)) as [StoreNode, StoreNode, ...StoreNode[]]
  for (const { store } of nodes) {
    for (const name of ['a', 'b']) await store.put(name, Buffer.from(`photo ${name}`), { version: 7n << 16n })
  }
  const { openTree, start, ...rest } = await begin(nodes)
  const tree = await openTree()
  const { reports, loop } = start(tree, loopOptions)
  const recordOf = async (id: string) => {
    const node = await tree.get(`/lineage/${id}`)
    return node && epochRecordCodec.decode('', node.data)
  }
  const settled = async () => {
    const records = await Promise.all(nodes.map(({ id }) => recordOf(id)))
    return records.every((record) => record?.run !== undefined && record.problem === undefined)
  }
  await until(settled, 'all nodes are known')
  return { ...rest, nodes, reports, loop, settled, recordOf, start, openTree }
}

async function restoreBackup(node: StoreNode, backup: string): Promise<void> {
  await node.stop()
  await rm(node.path, { recursive: true })
  await cp(backup, node.path, { recursive: true, preserveTimestamps: true })
  await node.restart()
}

/** Returns a function that restores the bytes into the same files, so that the store cannot detect it. */
async function takeSnapshot(path: string): Promise<() => Promise<void>> {
  const files = async () => {
    const entries = await readdir(path, { recursive: true, withFileTypes: true })
    return entries.filter((each) => each.isFile()).map((each) => join(each.parentPath, each.name))
  }
  const kept = new Map<string, Buffer>()
  for (const file of await files()) if (!file.includes('/lock-')) kept.set(file, await readFile(file))
  return async () => {
    for (const file of await files()) if (!kept.has(file)) await rm(file)
    for (const [file, bytes] of kept) await writeFile(file, bytes)
  }
}

test('a wiped node is refilled immediately', async () => {
  const { nodes, reports, settled } = await settledShard(2)
  const before = reports.length
  await nodes[1].restartEmpty()
  await until(async () => (await nodes[1].read('b')) !== undefined, 'the node has its photos again')
  await until(async () => reports.length > before && (await settled()), 'the node is known again')
  expect(await contentsOf(nodes[1].store)).toEqual(await contentsOf(nodes[0].store))
})

test('a new disk counts as emptied even if it takes a write before its first report', async () => {
  const [{ store }] = (await startNodes(1)) as [StoreNode]
  await store.put('early', Buffer.from('photo'))
  expect(judgeEpochs({ run: 'of the old disk' }, store.lineage.report(), () => false)).toBe('emptied')
})

test('a store that was filled before it joined is compared immediately', async () => {
  const nodes = (await startNodes(3)) as [StoreNode, StoreNode, StoreNode]
  const { openTree, start, watch } = await begin(nodes)
  watch.snapshot = snapshotOf({ '1': nodes.slice(0, 2) })
  start(await openTree())
  await until(() => nodes[0].store.lineage.report().node !== undefined, 'the shard is known')
  await nodes[2].store.put('by hand', Buffer.from('photo'))
  watch.snapshot = snapshotOf({ '1': nodes })
  for (const node of nodes) await expect.poll(async () => String(await node.read('by hand'))).toBe('photo')
})

test('the only node of a shard is not reported as one that must be compared', async () => {
  const nodes = await startNodes(3)
  const { openTree, start, watch } = await begin(nodes)
  watch.snapshot = snapshotOf({ '1': nodes.slice(0, 1), '2': nodes.slice(1) })
  const tree = await openTree()
  start(tree)
  const others = nodes.slice(1)
  await until(
    () => others.every(({ store }) => store.lineage.report().node !== undefined),
    'the others are known',
  )
  expect(await tree.get('/lineage/1')).toBeUndefined()
  expect(await tree.get('/lineage/2')).toBeDefined()
})

test('an ordinary restart costs nothing', async () => {
  const { nodes, reports, recordOf } = await settledShard(2)
  const before = reports.length
  const { run } = (await recordOf('2'))!
  await nodes[1].store.put('late', Buffer.from('late'))
  await nodes[0].store.put('late', Buffer.from('late'))
  await nodes[1].restart()
  await until(async () => (await recordOf('2'))?.run !== run, 'the new run is known')
  expect((await recordOf('2'))?.problem).toBeUndefined()
  expect(reports.length).toBe(before)
})

test.each([
  ['the same replicator', false],
  ['another replicator', true],
])('a restored node never serves what was deleted since: %s', async (_, isOther) => {
  const { nodes, settled, loop, start, openTree } = await settledShard(2)
  const [one, two] = nodes
  const backup = temporaryDirectory()
  await delay(copyAgeMs)
  await cp(two.path, backup, { recursive: true, preserveTimestamps: true })
  for (const { store } of nodes) await store.delete('a', { version: 8n << 16n })
  if (isOther) await loop.close()
  await restoreBackup(two, backup)
  if (isOther) start(await openTree())
  const statuses = new Set<number>()
  const read = async () => {
    statuses.add((await fetch(`${two.url}/a`)).status)
    return statuses.has(410) && !two.store.lineage.isUnverified && (await settled())
  }
  await until(read, 'the node knows of the delete')
  expect([...statuses].filter((status) => status !== 502 && status !== 410)).toEqual([])
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
  expect((await fetch(`${two.url}/b`)).status).toBe(200)
})

test.each([
  ['the same replicator', false],
  ['a replicator that comes later', true],
])('a disk rolled back to a snapshot never serves what was deleted since: %s', async (_, isLater) => {
  const { nodes, settled, loop, start, openTree, recordOf } = await settledShard(2, patient)
  const [one, two] = nodes
  const restore = await takeSnapshot(two.path)
  for (const { store } of nodes) await store.delete('a', { version: 8n << 16n })
  await two.restart()
  const { run } = two.store.lineage.report()
  await until(async () => (await recordOf('2'))?.run === run, 'the new run is known')
  if (isLater) await loop.close()
  await two.stop()
  await restore()
  await two.restart()
  expect(two.store.lineage.isUnverified).toBe(false)
  const firstRead = fetch(`${two.url}/a`)
  if (isLater) start(await openTree())
  expect([502, 410]).toContain((await firstRead).status)
  await until(async () => !two.store.lineage.isUnverified && (await settled()), 'the node was compared')
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
})

test('after an ordinary restart, reads wait only for the replicator', async () => {
  const { nodes } = await settledShard(2, patient)
  await nodes[1].restart()
  expect(await (await fetch(`${nodes[1].url}/a`)).text()).toBe('photo a')
})

test('an old backup does not bring back what all nodes have forgotten since', async () => {
  const { nodes, settled } = await settledShard(2)
  const [one, two] = nodes
  const backup = temporaryDirectory()
  await delay(copyAgeMs)
  await cp(two.path, backup, { recursive: true, preserveTimestamps: true })
  for (const { store } of nodes) await store.delete('a', { version: 8n << 16n })
  await one.store.tombstones.raise(Date.now() - 1_000)
  const isForgotten = async () => {
    await one.store.compact({ garbageRatioMin: 0.000_1 })
    return !(await contentsOf(one.store)).has('a')
  }
  await until(isForgotten, 'the tombstone is gone')
  await restoreBackup(two, backup)
  await until(async () => !two.store.lineage.isUnverified && (await settled()), 'the node was compared')
  expect([await one.read('a'), await two.read('a')]).toEqual([undefined, undefined])
  expect((await two.read('b'))?.toString()).toBe('photo b')
})

test('the disk of another shard is not mixed with this one', async () => {
  const { nodes, settled, watch, recordOf } = await settledShard(4)
  const [one, two, three] = nodes as [StoreNode, StoreNode, StoreNode]
  watch.snapshot = snapshotOf({ '1': nodes.slice(0, 2), '2': nodes.slice(2) })
  await three.store.put('only here', Buffer.from('of shard 2'))
  await three.stop()
  await two.stop()
  await rm(two.path, { recursive: true })
  await cp(three.path, two.path, { recursive: true, preserveTimestamps: true })
  await two.restart()
  await until(async () => (await recordOf('2'))?.problem === 'misplaced', 'the wrong disk is noticed')
  await until(() => two.store.lineage.isMisplaced, 'it knows that')
  await delay(200)
  expect(await one.read('only here')).toBeUndefined()
  expect(await settled()).toBe(false)

  // Both shards have a photo of this name.
  for (const method of ['GET', 'DELETE']) expect((await fetch(`${two.url}/a`, { method })).status).toBe(502)
  expect((await two.store.get('a'))?.data.toString()).toBe('photo a')
})

test('a restored node responds if no other node can', async () => {
  const { nodes } = await settledShard(2)
  const [one, two] = nodes
  const backup = temporaryDirectory()
  await delay(copyAgeMs)
  await cp(two.path, backup, { recursive: true, preserveTimestamps: true })
  await one.stop()
  await restoreBackup(two, backup)
  // A silent node counts as unreachable after ten seconds.
  advanceClock(10_000)
  await until(async () => (await fetch(`${two.url}/b`)).status === 200, 'the node answers')
})

test.each([
  ['few', 12],
  ['more than the store names', 150],
])('%s damaged photos are replaced from the other node once the damage is detected', async (_, count) => {
  const { client, release } = openHeldClient()
  const { nodes } = await settledShard(2, {}, { nodes: client })
  const [one, two] = nodes
  const names = Array.from({ length: count }, (_each, at) => `damaged/${at}`)
  for (const { store } of nodes)
    for (const name of names) await store.put(name, Buffer.from(`photo ${name}`), { version: 7n << 16n })
  const folder = join(two.path, 'volumes')
  for (const file of (await readdir(folder)).filter((each) => each.endsWith('.volume'))) {
    const bytes = (await readFile(join(folder, file))).toString('latin1')
    const changed = Buffer.from(bytes.replaceAll('photo damaged', 'Photo damaged'), 'latin1')
    await writeFile(join(folder, file), changed, { flag: 'r+' })
  }
  for (const name of names) await expect(two.store.get(name)).rejects.toMatchObject({ code: 'BLOB_DAMAGED' })
  release()
  const isHealed = async () => (await two.store.stats()).damagedBlobs.count === 0
  await until(isHealed, 'all photos are sound')
  expect(await contentsOf(two.store)).toEqual(await contentsOf(one.store))
})

test('a disk that was swapped a moment ago does not take part in a repair', async () => {
  const { nodes, watch, start, openTree, loop } = await settledShard(4)
  const [one, two, three] = nodes as [StoreNode, StoreNode, StoreNode]
  await loop.close()
  watch.snapshot = snapshotOf({ '1': nodes.slice(0, 3), '2': nodes.slice(3) })
  const tree = await openTree()
  const next = start(tree)
  await until(async () => (await tree.children('/repairs'))?.length === 2, 'both shards are led')
  // Its next response to the replicator is due in some seconds.
  await delay(500)
  await three.store.lineage.markVerified('4')
  await three.store.put('theirs', Buffer.from('theirs'), { version: hoursAgo(2) })
  const before = next.reports.length
  await requestRepair(tree, { shard: '1', node: undefined, dryRun: false })
  await until(() => next.reports.length > before, 'the shard was compared')
  expect([await one.read('theirs'), await two.read('theirs')]).toEqual([undefined, undefined])
})

test('while a node has the disk of another shard, the others keep their tombstones', async () => {
  const nodes = await startNodes(4)
  const [one, two, three] = nodes as [StoreNode, StoreNode, StoreNode]
  await three.store.lineage.markVerified('4')
  const { openTree, start, watch } = await begin(nodes)
  watch.snapshot = snapshotOf({ '1': nodes.slice(0, 3), '2': nodes.slice(3) })
  const { loop, reports } = start(await openTree(), { repairEveryMs: 50 })
  await until(() => reports.filter(({ shard }) => shard === '1').length > 4, 'the shard was compared')
  await expect.poll(() => loop.tombstonesStay['1']).toBe('store 3 has the disk of another shard')
  expect([one, two].map(({ store }) => store.tombstones.safeBeforeMs)).toEqual([0, 0])
})

test('a node that does not report whose disk it has takes no part in a repair', async () => {
  const nodes = (await startNodes(2)) as [StoreNode, StoreNode]
  await nodes[1].store.put('foreign', Buffer.from('x'), { version: 7n << 16n })
  const { openTree, start } = await begin(nodes)
  // As if it came up right after the request.
  const client = openClient()
  const getJson = client.getJson.bind(client)
  client.getJson = (node, target, signal) =>
    node.id === '2' && target.startsWith('/-/lineage')
      ? Promise.reject(new Error('not up yet'))
      : getJson(node, target, signal)
  const { reports } = start(await openTree(), { nodes: client, repairEveryMs: 20 })
  await until(() => reports.length > 0, 'the shard is compared')
  expect(await nodes[0].read('foreign')).toBeUndefined()
  expect(reports[0]).toMatchObject({ complete: false, unreachable: [{ nodeId: '2', reason: 'not up yet' }] })
})
