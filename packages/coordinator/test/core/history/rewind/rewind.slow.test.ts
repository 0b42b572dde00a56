import { treePaths } from '@backpack/cluster-model'
import { HttpNodeClient } from '@backpack/store-client'
import { hash } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { RewindObject, RewindProgress } from '../../../../src/core/index.js'
import { listAll, textOf } from '../../bucket/bucket-cluster.js'
import { bytes, rewindCluster, stateOf } from './rewind-cluster.js'

const noTrash = { compactGraceMs: 0 }

test('a rewind reproduces content and metadata, writes nothing when repeated, and can be undone', async () => {
  const { bucket, mark, setWritable } = await rewindCluster()
  const names = ['deleted', 'empty', 'large', 'moved', 'newer', 'retagged', 'same', 'untouched', '../a\n?%']
  const states = () => Promise.all(names.map((name) => stateOf(bucket, name)))
  const checksum = { algorithm: 'CRC32C', type: 'FULL_OBJECT', value: 'AAAAAA==' } as const
  const about = { contentType: 'text/x-test', headers: { 'x-amz-meta-a': 'b', 'cache-control': 'no-store' } }
  await bucket.put('deleted', bytes('one'), {
    ...about,
    expiresAtMs: Date.now() + 86_400_000,
    attributes: { checksum, tags: { größe: 'ß' }, modifiedAtMs: 1_000_000 },
  })
  await bucket.put('empty', bytes(''))
  await bucket.put('large', Buffer.alloc(1_500_000, 'large'))
  await bucket.put('retagged', bytes('one'), { attributes: { tags: { a: '1' } } })
  const { shardId } = await bucket.put('moved', bytes('one'), about)
  const md5 = { attributes: { etag: hash('md5', 'one') } }
  for (const name of ['same', 'untouched', '../a\n?%']) await bucket.put(name, bytes('one'), md5)
  const [before, toMs] = [await states(), await mark()]

  for (const name of ['deleted', 'empty', 'large', '../a\n?%']) await bucket.delete(name)
  await bucket.retag('retagged', { tags: { b: '2' } })
  await bucket.put('same', bytes('one'), md5)
  await bucket.put('newer', bytes('two'))
  await bucket.put('passing', bytes('two'))
  await bucket.delete('passing')
  await setWritable(shardId, false)
  await bucket.put('moved', bytes('two'))
  const after = await states()
  await mark()

  const counts = { restored: 4, reverted: 2, unchanged: 2, newer: 1, deleted: 0, unknown: 0, skipped: 0 }
  const plan = await bucket.planRewind({ toMs })
  expect(plan).toMatchObject({ ...counts, toMs, hasSpace: true })
  expect(plan.neededBytes).toBeGreaterThan(1_500_000)
  expect(plan.shards.find((each) => each.shardId === shardId)).toMatchObject({ neededBytes: 0 })
  expect(plan.sample).toContainEqual({ name: 'retagged', outcome: 'reverted' })
  expect(await states()).toEqual(after)

  const progress: RewindProgress[] = []
  const done = await bucket.rewind({ toMs, onProgress: (each) => progress.push(each) })
  expect(done).toMatchObject(counts)
  expect(progress.at(-1)).toEqual({ done: 6, total: 6, writtenBytes: 1_500_012 })
  const kept = new Set(['newer', 'same'])
  expect(await states()).toEqual(names.map((name, at) => (kept.has(name) ? after : before)[at]))

  const listed = await bucket.list()
  expect(await bucket.rewind({ toMs })).toMatchObject({ restored: 0, reverted: 0, unchanged: 8 })
  expect(await bucket.list()).toEqual(listed)

  const undone = await bucket.rewind({ toMs: done.startedAtMs, deleteNewer: true })
  expect(undone).toMatchObject({ reverted: 2, deleted: 4 })
  expect(await states()).toEqual(after)
})

test('writes that arrive during a rewind stay, whether or not its history shows them', async () => {
  const { bucket, photos, mark, tree } = await rewindCluster()
  for (const name of ['early', 'late', 'other', 'tagged']) await bucket.put(name, bytes('old'))
  const toMs = await mark()
  for (const name of ['early', 'late', 'other', 'tagged', 'new-early', 'new-late'])
    await bucket.put(name, bytes('bad'))
  await mark()
  // These arrive after the rewind has read the history, just before it takes the lock of the name.
  const create = tree.create.bind(tree)
  const lockOf = (name: string) => `${treePaths.nameLocks}/${hash('sha256', `-/b/photos/${name}`)}`
  vi.spyOn(tree, 'create').mockImplementation(async (path, ...rest) => {
    for (const name of ['late', 'new-late']) if (path === lockOf(name)) await bucket.put(name, bytes('mine'))
    return create(path, ...rest)
  })
  const onPlan = async () => {
    await mark()
    for (const name of ['early', 'new-early']) await bucket.put(name, bytes('mine'))
    await bucket.retag('tagged', { tags: { mine: 'yes' } })
  }
  const done = await bucket.rewind({ toMs, deleteNewer: true, onPlan })
  expect(done).toMatchObject({ skipped: 5, reverted: 1, deleted: 0 })
  for (const name of ['early', 'late', 'new-early', 'new-late'])
    expect(await textOf(photos, name)).toBe('mine')
  expect(await stateOf(bucket, 'tagged')).toMatchObject({ text: 'bad', tags: { mine: 'yes' } })
  expect(await textOf(photos, 'other')).toBe('old')
})

test('the repetition of an interrupted rewind does the rest of the prefix', async () => {
  const { photos, mark } = await rewindCluster({ nodesPerShard: [1] })
  const names = ['in/a', 'in/c', 'out']
  for (const name of names) await photos.put(name, bytes(name))
  const options = { toMs: await mark(), prefix: 'in/' }
  for (const name of names) await photos.delete(name)
  await photos.put('in/b', bytes('newer'))
  await mark()
  const stop = new AbortController()
  const onObject = ({ name }: RewindObject) => name === 'in/b' && stop.abort('stop')
  await expect(photos.rewind({ ...options, signal: stop.signal, onObject })).rejects.toBe('stop')
  expect(await photos.head('in/c')).toBeUndefined()
  const { unchanged, restored } = await photos.rewind(options)
  expect(unchanged + restored).toBe(2)
  expect((await listAll(photos)).names).toEqual(['in/a', 'in/b', 'in/c'])
})

test('a write that a killed rewind has left on one node is made again', async () => {
  const { photos, mark, holders } = await rewindCluster({ nodesPerShard: [2] })
  await photos.put('a', bytes('old'))
  const toMs = await mark()
  await photos.delete('a')
  const { put } = HttpNodeClient.prototype
  let stored: Promise<unknown> | undefined
  const spy = vi.spyOn(HttpNodeClient.prototype, 'put')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(async function (this: HttpNodeClient, ...args) {
    await (stored ??= put.apply(this, args))
    throw new Error('killed')
  })
  await expect(photos.rewind({ toMs })).rejects.toThrow('killed')
  spy.mockRestore()
  expect(await holders('a')).toHaveLength(1)
  expect(await photos.rewind({ toMs })).toMatchObject({ reverted: 1 })
  expect(await holders('a')).toHaveLength(2)
})

test('a rewind without space, or with invalid options, changes nothing', async () => {
  const { photos, mark } = await rewindCluster({ nodesPerShard: [1], capacityBytes: 1_000_000 })
  await photos.put('a', bytes('small'))
  await photos.put('b', Buffer.alloc(600_000))
  const toMs = await mark()
  for (const name of ['a', 'b']) await photos.delete(name)
  const plan = await photos.planRewind({ toMs })
  expect(plan).toMatchObject({ restored: 2, hasSpace: false })
  expect(plan.availableBytes).toBeLessThan(400_000)
  await expect(photos.rewind({ toMs })).rejects.toMatchObject({ code: 'OUT_OF_SPACE' })
  const invalid = [{ toMs: Date.now() + 3_600_000 }, { toMs: Number.NaN }, { toMs, prefx: 'a' }]
  for (const options of invalid)
    await expect(photos.rewind(options)).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  expect((await listAll(photos)).names).toEqual([])
  expect(await photos.rewind({ toMs, prefix: 'a' })).toMatchObject({ restored: 1 })
})

test('where history is incomplete, objects are left alone unless asked for, and none is deleted', async () => {
  const { photos, mark, compact } = await rewindCluster({ nodesPerShard: [1], storeOptions: noTrash })
  await photos.put('dropped', Buffer.alloc(5_000, 'old'))
  await photos.put('kept', bytes('old'))
  const toMs = await mark()
  await photos.put('dropped', bytes('new'))
  await compact()
  await photos.put('kept', bytes('new'))
  const done = await photos.rewind({ toMs })
  expect(done).toMatchObject({ unknown: 2, reverted: 0, newer: 0 })
  expect(done.completeSinceMs).toBeGreaterThan(toMs)
  const refusal = { code: 'HISTORY_INCOMPLETE', details: { completeSinceMs: done.completeSinceMs } }
  await expect(photos.rewind({ toMs, deleteNewer: true, includeUncertain: true })).rejects.toMatchObject(
    refusal,
  )
  expect(await textOf(photos, 'kept')).toBe('new')
  expect(await photos.rewind({ toMs, includeUncertain: true })).toMatchObject({ unknown: 1, reverted: 1 })
  expect([await textOf(photos, 'dropped'), await textOf(photos, 'kept')]).toEqual(['new', 'old'])
})

test('compaction drops nothing while a rewind runs', async () => {
  const { photos, mark, compact } = await rewindCluster({ nodesPerShard: [1], storeOptions: noTrash })
  await photos.put('a', Buffer.alloc(5_000, 'a'))
  const toMs = await mark()
  await photos.delete('a')
  const onPlan = () => expect(compact()).rejects.toMatchObject({ code: 'STORE_BUSY' })
  expect(await photos.rewind({ toMs, onPlan })).toMatchObject({ restored: 1 })
  await compact()
  expect((await photos.planRewind({ toMs })).completeSinceMs).toBeGreaterThan(toMs)
})
