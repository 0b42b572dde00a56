// Multipart objects while shards are missing, empty, unreachable or restored, and while a clock is wrong.
import { closeAll, type Closer, growBucket, setShardWritable, treePaths } from '@backpack/cluster-model'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { startCommand } from '@backpack/test-cluster/run-command'
import { untilSeen } from '@backpack/test-cluster/small-cluster'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { openCore, resolveOptions } from '../../../src/core/index.js'
import { backpackCluster } from '../../../../server/test/admin/backpack-cluster.js'
import { advanceClock } from '../../helpers/advance-clock.js'
import { partXml } from '../../api/s3/begin-upload.js'
import { type S3Plan, smallS3 } from '../../api/s3/small-s3.js'

const twoDaysMs = 2 * 86_400_000
const keys = Array.from({ length: 8 }, (_, at) => `key-${at}`)
const sweepingOften = { partsGraceMs: 100, partsSweepEveryMs: 50 }

async function start(plan: S3Plan = {}) {
  // Each needle draws its shard anew, and a node that has recovered is trusted at once.
  const limits = {
    sameShardBytesMax: 0,
    knownPlaceMs: 0,
    nodeRecoveryMs: 0,
    nameIndexMs: 30_000,
    ...plan.limits,
  }
  const s3 = await smallS3({ nodesPerShard: [1, 1], lists: true, ...plan, limits })
  const { ask, coordinator, node, tree } = s3
  const describe = async () =>
    (await (await fetch(`${s3.url}/-/cluster`)).json()) as { jobs: { name: string; lastRunAtMs?: number }[] }

  async function begin(key: string, body = key) {
    const target = `/photos/${key}?uploadId=${(await ask(`POST /photos/${key}?uploads`)).all('UploadId')[0]}`
    const { headers } = await ask(`PUT ${target}&partNumber=1`, { body })
    const document = `<CompleteMultipartUpload>${partXml(1, headers['etag']!)}</CompleteMultipartUpload>`
    return {
      complete: (conditions = {}) => s3.outcome(`POST ${target}`, { body: document, headers: conditions }),
      abort: () => s3.outcome(`DELETE ${target}`),
    }
  }

  async function setWritable(id: string, writable: boolean) {
    await setShardWritable(tree, { id, writable })
    await until(() => coordinator.snapshot.shards.get(id)?.readOnly === !writable, 'the change is known')
  }

  async function whileStopped(id: string, work: (path: string) => void) {
    await node(id).stop()
    work(node(id).path)
    await node(id).restart()
    await until(
      () =>
        node(id)
          .store.list()
          .then(Boolean, () => false),
      'the store can list',
    )
    await untilSeen(s3, id, 'up')
  }

  return {
    ...s3,
    begin,
    setWritable,
    upload: async (key: string, body = key) => expect(await (await begin(key, body)).complete()).toBe('200'),
    /** The parts go to shard 1, and the lists and names to shard 2. */
    async uploadSpread(names: readonly string[]) {
      await setWritable('2', false)
      const uploads = await Promise.all(names.map((key) => begin(key)))
      await setWritable('2', true)
      await setWritable('1', false)
      for (const { complete } of uploads) expect(await complete()).toBe('200')
      await setWritable('1', true)
    },
    read: (names: readonly string[]) =>
      Promise.all(
        names.map(async (key) => {
          const { outcome, text } = await ask(`GET /photos/${key}`)
          return outcome === '200' ? text : outcome
        }),
      ),
    partCount: async () => (await s3.storedNames()).filter((name) => /^-\/p\/.*\/00001\./.test(name)).length,
    /** Resolves when whole sweeps have begun and ended. */
    async sweeps() {
      const seen = new Set<number | undefined>()
      const lastRun = async () =>
        (await describe()).jobs.find(({ name }) => name === 'multipart-maintenance')?.lastRunAtMs
      await until(async () => seen.add(await lastRun()).size > 4, 'sweeps have passed')
    },
    /** Returns a function that restores the backup. */
    async backUp(id: string) {
      const backup = temporaryDirectory()
      await whileStopped(id, (path) => cpSync(path, backup, { recursive: true }))
      return () =>
        whileStopped(id, (path) => {
          rmSync(path, { recursive: true })
          cpSync(backup, path, { recursive: true })
        })
    },
    /** It keeps its UUID. With another one, the store would not be used at all. */
    empty: (id: string) =>
      whileStopped(id, (path) => {
        for (const name of readdirSync(path))
          if (name !== 'store.json') rmSync(join(path, name), { recursive: true })
      }),
    run: (...args: string[]) => backpackCluster([...args, '--file', s3.treeFile]),
  }
}

test('the sweep keeps the parts of objects whose shard is missing from an older configuration', async () => {
  const { tree, coordinator, uploadSpread, sweeps, read } = await start({ limits: sweepingOften })
  await uploadSpread(keys)
  const { data, version } = (await tree.get(treePaths.bucketsMap))!
  const { photos } = (JSON.parse(String(data)) as { buckets: { photos: object } }).buckets
  const earlier = { photos: { ...photos, grows: false, shards: [{ id: '1' }] } }
  await tree.set(treePaths.bucketsMap, Buffer.from(JSON.stringify(earlier)), version)
  const shardCount = () => coordinator.snapshot.buckets.get('photos')?.shards.length
  await until(() => shardCount() === 1, 'the shard is missing')
  advanceClock(twoDaysMs)
  await sweeps()
  await growBucket(tree, { name: 'photos', shardIds: ['2'] })
  await until(() => shardCount() === 2, 'the shard is back')
  expect(await read(keys)).toEqual(keys)
})

test('the sweep keeps the parts of objects whose shard is empty, although their predecessors have tombstones', async () => {
  const s3 = await start({ limits: sweepingOften })
  await s3.setWritable('2', false)
  for (const key of keys.slice(4)) await s3.ask(`PUT /photos/${key}`, { body: 'old' })
  await s3.uploadSpread(keys)
  const restore = await s3.backUp('21')
  await s3.empty('21')
  advanceClock(twoDaysMs)
  await s3.sweeps()
  await restore()
  await s3.sweeps()
  expect(await s3.read(keys)).toEqual(keys)
})

test('a coordinator whose clock is two days ahead keeps the parts of open uploads', async () => {
  const port = await freePort()
  const url = `http://127.0.0.1:${port}`
  startCommand('backpack', ['serve', temporaryDirectory(), '--host', '127.0.0.1', '--port', String(port)])
  await until(
    () =>
      fetch(`${url}/-/names`).then(
        ({ ok }) => ok,
        () => false,
      ),
    'the store can list',
  )
  const { begin, sweeps, read } = await start({
    nodesPerShard: [1],
    otherNodes: { 11: url },
    limits: sweepingOften,
  })
  const upload = await begin('a')
  const { now } = Date
  const correctClock = () => void (Date.now = now)
  onTestFinished(correctClock)
  Date.now = () => now() + twoDaysMs
  await sweeps()
  correctClock()
  await expect.poll(() => upload.complete()).toBe('200')
  expect(await read(['a'])).toEqual(['a'])
})

test('backups of shards from different times restore the old or the new version of each object', async () => {
  const { upload, backUp, read } = await start()
  for (const key of keys) await upload(key, 'old')
  const restore = await backUp('11')
  for (const key of keys) await upload(key, 'new')
  await restore()
  for (const text of await read(keys)) expect(['old', 'new']).toContain(text)
})

test('an unreachable shard affects only the objects and uploads that are in it', async () => {
  const s3 = await start({ nodesPerShard: [1, 1, 1] })
  const { store } = s3.node('11')
  for (const key of keys) await s3.upload(key)
  const uploads = await Promise.all(keys.map((key) => s3.begin(`open-${key}`)))
  const inShard: string[] = []
  for await (const { info } of store.scan()) inShard.push(info.name)
  const isIn = (text: string) => inShard.some((name) => name.includes(text))
  await s3.node('11').stop()
  await untilSeen(s3, '11', 'down')
  const unavailable = '503 ServiceUnavailable'
  expect(await s3.read(keys)).toEqual(keys.map((key) => (isIn(`/${key}`) ? unavailable : key)))
  expect(await Promise.all(uploads.map(({ complete }) => complete()))).toEqual(
    keys.map((key) => (isIn(`/open-${key}`) ? unavailable : '200')),
  )
  await s3.upload('new')
})

test('the parts of an upload are removed after its condition has failed and it was aborted', async () => {
  const { ask, begin, partCount } = await start({ limits: sweepingOften })
  await ask('PUT /photos/a', { body: 'first' })
  const { complete, abort } = await begin('a')
  expect(await complete({ 'if-none-match': '*' })).toBe('412 PreconditionFailed')
  expect(await abort()).toBe('204')
  await expect.poll(partCount).toBe(0)
})

test('orphans are reported, and removed only by the command while all nodes respond', async () => {
  const s3 = await start({ limits: sweepingOften })
  const { node, run, partCount } = s3
  await s3.upload('kept')
  // A part of an upload that 1.1.0 began, and whose record is gone.
  const folder = (await s3.storedNames())
    .find((name) => name.startsWith('-/p/'))!
    .split('/', 3)
    .join('/')
  const uploadId = (Date.now() - twoDaysMs).toString(16).padStart(12, '0').padEnd(32, '0')
  await node('11').store.put(`${folder}/${uploadId}/00001.0`, Buffer.from('left'))
  await s3.sweeps()
  expect((await run('status')).stdout).toContain(
    'photos: 1 upload; see `backpack-cluster bucket orphans photos`',
  )
  expect(JSON.parse((await run('bucket', 'orphans', 'photos', '--json')).stdout)).toMatchObject({
    orphans: [{ uploadId, name: null, parts: 1, sizeBytes: 4, deleted: false }],
  })
  await node('21').stop()
  expect(await run('bucket', 'orphans', 'photos', '--delete')).toMatchObject({ code: 1 })
  await node('21').restart()
  expect(await partCount()).toBe(2)
  expect((await run('bucket', 'orphans', 'photos', '--delete')).stdout).toContain('Deleted 1 orphaned upload')
  expect([await partCount(), await s3.read(['kept'])]).toEqual([1, ['kept']])
})

test('an object whose parts are lost is found by a full verification and by a sample', async () => {
  const { upload, node, storedNames, tree, queue } = await start({ nodesPerShard: [1] })
  await upload('damaged')
  await node('11').store.delete((await storedNames()).find((name) => name.includes('/00001.'))!)
  await upload('whole')
  const closers: Closer[] = []
  onTestFinished(() => closeAll(closers))
  const bucket = (await openCore(resolveOptions({ cluster: tree, queue }), closers)).bucket('photos')
  for (const sampleSize of [undefined, 4])
    expect(await bucket.verifyParts({ sampleSize })).toEqual({
      checked: 2,
      damaged: 1,
      damagedNames: ['damaged'],
    })
})
