// Photos of a bucket that were replaced or deleted in another shard while theirs was unreachable.
import { addBucket, repairRequestCodec, requestRepair, type Task } from '@backpack/cluster-model'
import { pathOfName } from '@backpack/protocol'
import { until } from '@backpack/test-cluster/until'
import { LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { expect, test } from 'vitest'

const dayMs = 86_400_000
const [old, newer] = [versionOf(9 * dayMs), versionOf(8 * dayMs)]
const often = {
  repairEveryMs: 50,
  keepTombstonesMs: dayMs,
  repairLimits: { settleMs: 1, lookEveryMs: 20, retryMsMin: 20, retryMsMax: 40 },
}
const namespace = 'photos..0123456789ab'
const inBucket = (name: string) => `-/b/${namespace}/${name}`
const at = (version: string) => ({ version: BigInt(`0x${version}`) })

/** Shard 3 does not belong to the bucket. */
async function afterAbsence() {
  const cluster = await LocalCluster.start({
    shards: { '1': ['1'], '2': ['2'], '3': ['3'] },
    queueLimits: { backoffMostMs: 5 },
  })
  await addBucket(cluster.tree, { name: 'photos', namespace, shardIds: ['1', '2'] })
  const names = [...['replaced', 'deleted', 'kept'].map(inBucket), 'plain']
  for (const name of names) await cluster.store('1').store.put(name, Buffer.from('old'), at(old))
  for (const name of [inBucket('replaced'), 'plain'])
    await cluster.store('2').store.put(name, Buffer.from('new'), at(newer))
  await cluster.store('2').store.delete(inBucket('deleted'), at(newer))
  await cluster.store('3').store.delete(inBucket('kept'), at(newer))
  const left = async (id: string) => {
    const read = await Promise.all(names.map((name) => cluster.store(id).read(name)))
    return names.filter((_, place) => read[place] !== undefined)
  }
  return { cluster, names, left }
}

test('a task deletes only what another shard of the bucket has replaced', async () => {
  const { cluster, names, left } = await afterAbsence()
  const tasks = names.flatMap((name) =>
    ['2', '3'].map(
      (from): Task => ({
        op: 'delete',
        shard: '1',
        path: pathOfName(name),
        version: versionOf(0),
        from: [from],
        to: '1',
      }),
    ),
  )
  await cluster.queue.push(tasks)
  await cluster.replicate({ limits: { attemptsMax: 2, attemptsWithoutSource: 2, compareMs: 30_000 } })
  await until(async () => {
    const { due, delayed, leased } = await cluster.queue.figures()
    return due + delayed + leased === 0
  }, 'all tasks are done or parked')
  expect(await left('1')).toEqual([inBucket('kept'), 'plain'])
  // The tombstone must not win over the new photo, whatever the task says.
  expect((await cluster.store('1').store.openBlob(inBucket('replaced')))?.info.version).toBe(
    at(newer).version - 1n,
  )
})

test('without tasks, tombstones stay until all shards of the bucket have been compared', async () => {
  const { cluster, left } = await afterAbsence()
  await cluster.store('1').stop()
  const replicator = await cluster.replicate(often)
  const reason = async () => (await replicator.stats()).tombstonesStay['2'] ?? ''
  await until(async () => (await reason()).includes('other shards of its buckets'), 'it says why they stay')
  const { tombstones } = cluster.store('2').store
  expect(tombstones.safeBeforeMs).toBe(0)
  await cluster.store('1').restart()
  await until(() => tombstones.safeBeforeMs > 0, 'they may go')
  expect(await left('1')).toEqual([inBucket('kept'), 'plain'])
  expect(await left('2')).toEqual([inBucket('replaced'), 'plain'])
})

test('a lost version supersedes the photo of another shard, and is superseded like one', async () => {
  const { cluster } = await afterAbsence()
  const { losses } = cluster.store('1').store
  await cluster.store('2').store.losses.record(inBucket('kept'), at(newer).version)
  await losses.record(inBucket('replaced'), at(old).version + 1n)
  await cluster.replicate(often)
  await expect.poll(() => cluster.store('1').read(inBucket('kept'))).toBeUndefined()
  await expect.poll(() => losses.page()).toEqual({ losses: [] })
})

test('a dry run counts superseded photos, and a requested repair deletes them in both directions', async () => {
  const { cluster, left } = await afterAbsence()
  await cluster.store('2').store.put(inBucket('kept'), Buffer.from('older'), at(versionOf(10 * dayMs)))
  await cluster.replicate({ repairEveryMs: 2 ** 40 })
  const repair = async ({ dryRun }: { dryRun: boolean }) => {
    const { path } = await requestRepair(cluster.tree, { shard: '1', node: undefined, dryRun })
    const read = async () => repairRequestCodec.decode(path, (await cluster.tree.get(path))!.data).result
    await until(async () => (await read()) !== undefined, 'the repair has ended')
    return read()
  }
  expect(await repair({ dryRun: true })).toMatchObject({ equal: false, nodesEqual: true, superseded: 3 })
  expect(await repair({ dryRun: false })).toMatchObject({ equal: true, superseded: 3 })
  expect(await left('1')).toEqual([inBucket('kept'), 'plain'])
  expect(await left('2')).toEqual([inBucket('replaced'), 'plain'])
})

test('a shard that was unreachable is repaired when it returns, even if nobody recorded a missed change', async () => {
  const { cluster } = await afterAbsence()
  await cluster.store('1').stop()
  const replicator = await cluster.replicate({ repairEveryMs: 2 ** 40 })
  const hasPolled = async () =>
    (await replicator.stats()).jobs.some(({ name, lastRunAtMs }) => name === 'epoch-watch:1' && lastRunAtMs)
  await until(hasPolled, 'the absence is noticed')
  await cluster.store('2').store.delete(inBucket('kept'), at(versionOf(0)))
  await cluster.store('1').restart()
  await until(async () => (await cluster.store('1').read(inBucket('kept'))) === undefined, 'it is deleted')
})

test('a repair copies all that belongs to a bucket, with any name', async () => {
  const cluster = await LocalCluster.start()
  const names = [
    inBucket('\0\n"'),
    inBucket('../stats'),
    `-/u/photos/${'\u0001'.repeat(1_057)}`,
    '-/p/photos/large',
  ]
  for (const [place, name] of names.entries())
    await cluster.store('1').store.put(name, Buffer.alloc(place * 600_000), at(old))
  await cluster.replicate(often)
  for (const [place, name] of names.entries())
    await until(
      async () => (await cluster.store('2').read(name))?.length === place * 600_000,
      `photo ${place} is copied`,
    )
})
