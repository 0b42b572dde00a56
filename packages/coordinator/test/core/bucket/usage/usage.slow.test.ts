// The job that counts the objects and bytes of buckets, and `bucket list`, which shows them.
import { addBucket, closeAll, type Closer, treePaths, writeNode } from '@backpack/cluster-model'
import { patientLimits } from '@backpack/test-cluster/small-cluster'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test, vi } from 'vitest'
import { loadCounts } from '../../../../src/core/bucket/usage/saved-usage.js'
import {
  type Core,
  type CoordinatorLimits,
  openCore,
  requestCounts,
  resolveOptions,
} from '../../../../src/core/index.js'
import { backpackCluster } from '../../../../../server/test/admin/backpack-cluster.js'
import { advanceClock } from '../../../helpers/advance-clock.js'
import { bucketCluster, uploadOf } from '../bucket-cluster.js'

type Cluster = Awaited<ReturnType<typeof bucketCluster>>

async function openOther({ tree, queue }: Cluster, given: Partial<CoordinatorLimits> = {}): Promise<Core> {
  const closers: Closer[] = []
  onTestFinished(() => closeAll(closers))
  const limits = { ...patientLimits, usageEveryMs: 20, ...given }
  return openCore(
    resolveOptions({ cluster: tree, queue, limits, spoolDirectory: temporaryDirectory() }),
    closers,
  )
}

/** A cluster whose coordinator leads. */
async function start(plan?: Parameters<typeof bucketCluster>[0]): Promise<Cluster> {
  const cluster = await bucketCluster(plan)
  await until(async () => (await cluster.tree.get(treePaths.sizeLeader)) !== undefined, 'there is a leader')
  return cluster
}

function untilCounted(core: Core, bucket: string, objects: number, bytes: number): Promise<void> {
  return until(async () => {
    expect((await core.usage()).get(bucket)).toMatchObject({ objects, bytes })
    return true
  }, `${bucket} is counted`)
}

test('a coordinator that does not lead shows what a listing shows, and follows deletes and expiry', async () => {
  const cluster = await start()
  const { photos, tree } = cluster
  await photos.put('cat', Buffer.from('replaced'))
  await photos.put('cat', Buffer.from('meow'))
  await photos.put('folder/empty', Buffer.alloc(0))
  await photos.put('brief', Buffer.from('x'), { expiresAtMs: Date.now() + 3_600_000 })
  const { upload, parts } = await uploadOf(photos, 'long', ['12345', '67890'])
  await photos.uploads.complete(upload, parts)
  await uploadOf(photos, 'unfinished', ['not counted'])
  expect(await tree.get(treePaths.bucketUsage)).toBeUndefined()

  const core = await openOther(cluster)
  const { modelVersion } = core.snapshot()
  await untilCounted(core, 'photos', 4, 15)
  await photos.delete('cat')
  await untilCounted(core, 'photos', 3, 11)
  await until(async () => {
    const before = await loadCounts(tree)
    const after = await requestCounts(tree)
    const isAnswered = (await tree.get(treePaths.bucketUsageRequest)) === undefined
    return isAnswered && before.get('photos')?.countedAtMs === after.get('photos')?.countedAtMs
  }, 'an unchanged bucket is not counted again')
  // The name index runs in a process with its own clock, and still lists the object.
  advanceClock(2 * 3_600_000)
  const expiredAtMs = Date.now()
  await until(
    async () => ((await core.usage()).get('photos')?.countedAtMs ?? 0) >= expiredAtMs,
    'the expiry causes a count',
  )
  expect(core.snapshot().modelVersion).toBe(modelVersion)
})

test('the counts stay while a shard is unreachable, and a new leader takes them over', async () => {
  const cluster = await start({ nodesPerShard: [1, 1] })
  await cluster.setWritable('1', false)
  await cluster.photos.put('cat', Buffer.from('meow'))
  const core = await openOther(cluster)
  await untilCounted(core, 'photos', 1, 4)
  const untilJobIs = ({ failing }: { failing: boolean }) =>
    until(async () => {
      expect((await core.usage()).get('photos')).toMatchObject({ objects: 1, bytes: 4 })
      return (
        (await core.status.describe()).jobs.find(({ name }) => name === 'bucket-usage')?.failing === failing
      )
    }, `failing is ${failing}`)
  await cluster.coordinator.close()
  await cluster.stop('2')
  await untilJobIs({ failing: true })
  await cluster.node('21').restart()
  await untilJobIs({ failing: false })
})

test('a bucket of several pages is counted, and a new bucket has nothing of a removed one', async () => {
  const cluster = await start({ nodesPerShard: [1] })
  const { coordinator, photos, tree } = cluster
  for (let at = 0; at < 1_100; at += 100)
    await Promise.all(Array.from({ length: 100 }, (_, add) => photos.put(`${at + add}`, Buffer.from('xy'))))
  await coordinator.close()
  const removed = { objects: 7, bytes: 7, countedAtMs: Date.now(), stores: '' }
  const saved = { format: 1, buckets: { 'pets..000000000000': removed } }
  await writeNode(tree, treePaths.bucketUsage, Buffer.from(JSON.stringify(saved)))
  await addBucket(tree, { name: 'pets' })
  const core = await openOther(cluster)
  expect((await core.usage()).get('pets')?.objects ?? 0).toBe(0)
  await untilCounted(core, 'photos', 1_100, 2_200)
  await untilCounted(core, 'pets', 0, 0)
  await until(async () => !(await requestCounts(tree)).has('pets..000000000000'), 'the old entry is dropped')
})

test('bucket list has the buckets counted, and says which are not', async () => {
  const { coordinator, photos, tree, treeFile } = await start({ nodesPerShard: [1] })
  const list = (...args: string[]) => backpackCluster(['bucket', 'list', '--file', treeFile, ...args])
  await writeNode(tree, treePaths.bucketUsage, Buffer.from('unreadable'))
  await photos.put('cat', Buffer.alloc(2_048))
  await until(
    async () => /^photos +open +1 +2 KB +\d+ \w+ ago /m.test((await list()).stdout),
    'it is counted',
  )

  await coordinator.close()
  await addBucket(tree, { name: 'pets' })
  expect(JSON.parse((await list('--json')).stdout)).toMatchObject([
    { name: 'pets', objects: null, bytes: null, countedAtMs: null },
    { name: 'photos', objects: 1, bytes: 2_048, countedAtMs: expect.any(Number) as number },
  ])
  const { code, stdout, stderr } = await list()
  expect(code).toBe(0)
  expect(stdout).toMatch(/^pets +open +- +- +not yet /m)
  expect(stderr).toContain('Counting needs a running server')
})

test('a request waits neither for a leader that never answers, nor if the tree is read-only', async () => {
  const { coordinator, tree } = await start({ nodesPerShard: [1] })
  await coordinator.close()
  await tree.create(treePaths.sizeLeader, Buffer.from('a coordinator of 1.1.0'))
  const requestWith = (requestedAtMs: number) =>
    writeNode(tree, treePaths.bucketUsageRequest, Buffer.from(JSON.stringify({ format: 1, requestedAtMs })))
  // Any wait would reject with this signal.
  const signal = AbortSignal.abort()
  await requestWith(Date.now() - 60_000)
  expect(await requestCounts(tree, signal)).toEqual(new Map())

  await requestWith(Date.now())
  const denied = Object.assign(new Error('permission denied'), { code: 'EACCES' })
  const set = vi.spyOn(tree, 'set').mockRejectedValue(denied)
  expect(await requestCounts(tree, signal)).toEqual(new Map())
  set.mockRestore()
})
