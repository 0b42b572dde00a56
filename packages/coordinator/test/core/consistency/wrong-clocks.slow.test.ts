// Writes keep their order, and nothing is deleted early, whichever clock is wrong.
import { addBucket, treePaths } from '@backpack/cluster-model'
import { msOfVersion, versionOfTime } from '@backpack/protocol'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { MachineClock } from '@backpack/test-cluster/machine-clock'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { coordinate, patientLimits } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { advanceClock } from '../../helpers/advance-clock.js'
import { bytesOf, prepare } from '../../api/s3/signing.js'

const minuteMs = 60_000
const dayMs = 86_400_000
const limits = {
  ...patientLimits,
  sizesEveryMs: 50,
  probeFailedEveryMs: 50,
  clockPollMs: 10_000,
  versionRecordMs: 10_000,
}

async function twoShards(nodes = { 1: ['11'], 2: ['21'] }) {
  const cluster = await LocalCluster.start({ shards: nodes, capacityBytes: 2 ** 36 })
  await addBucket(cluster.tree, { name: 'photos' })
  return cluster
}

/** New names go to shard 1 while it is reachable. */
async function startS3(cluster: LocalCluster) {
  const coordinator = await coordinate(cluster, { limits, random: () => 0 })
  const { port } = await coordinator.listenS3({ host: '127.0.0.1', port: 0 })
  const ask = async (method: string, name: string, body?: string) => {
    const request = await prepare(method, `/photos/${name}`, { ...(body && { body }) })
    const response = await requestOnce(port, bytesOf(request))
    return response.status === 200 ? response.body.toString() : response.status
  }
  const photo = async (name: string) => (await coordinator.bucket('photos').head(name))!
  return { coordinator, ask, photo }
}

type S3 = Awaited<ReturnType<typeof startS3>>

function untilShared({ tree }: LocalCluster) {
  return until(async () => (await tree.get(treePaths.versionClock)) !== undefined, 'the lead is shared')
}

async function putOld({ ask, photo }: S3): Promise<void> {
  for (const name of ['replaced', 'deleted']) {
    expect(await ask('PUT', name, 'old')).toBe('')
    expect((await photo(name)).shardId).toBe('1')
  }
}

/** Starts a coordinator while shard 1 is unreachable, and checks that its writes win when the shard is back. */
async function expectLaterWritesWin(cluster: LocalCluster, start = () => startS3(cluster)): Promise<void> {
  await cluster.store('11').stop()
  const later = await start()
  expect(await later.ask('PUT', 'replaced', 'new')).toBe('')
  expect(await later.ask('PUT', 'deleted', 'new')).toBe('')
  expect(await later.ask('DELETE', 'deleted')).toBe(204)
  await later.coordinator.close()
  await cluster.store('11').restart()
  const { ask } = await startS3(cluster)
  expect([await ask('GET', 'replaced'), await ask('GET', 'deleted')]).toEqual(['new', 404])
}

test.each([10 * minuteMs, 900 * dayMs])(
  'a coordinator that is %i ms ahead neither outranks later writes nor dates objects ahead',
  async (aheadMs) => {
    const cluster = await twoShards()
    const ahead = await new MachineClock(aheadMs).run(() => startS3(cluster))
    await putOld(ahead)
    const { modifiedAtMs } = await ahead.photo('replaced')
    await ahead.coordinator.close()
    await expectLaterWritesWin(cluster)
    expect(modifiedAtMs).toBeLessThan(Date.now() + minuteMs)
  },
)

test('the writes of a coordinator that is behind outrank earlier ones on an unreachable shard', async () => {
  const cluster = await twoShards({ 1: ['11'], 2: ['21', '22'] })
  await putOld(await startS3(cluster))
  expect(await cluster.tree.get(treePaths.versionClock)).toBeUndefined()
  const behind = new MachineClock(-10 * minuteMs)
  await expectLaterWritesWin(cluster, () => behind.run(() => startS3(cluster)))
})

test.each([10 * minuteMs, 2 * dayMs])(
  'after all clocks were %i ms ahead, later writes win while the shard is unreachable',
  async (aheadMs) => {
    const cluster = await twoShards()
    const first = await startS3(cluster)
    advanceClock(aheadMs)
    await putOld(first)
    advanceClock(-aheadMs)
    await untilShared(cluster)
    await first.ask('PUT', 'other', 'x')
    // Only a small lead shows in the dates while all nodes are reachable.
    expect((await first.photo('other')).modifiedAtMs).toBeLessThan(Date.now() + 60 * minuteMs)
    await first.coordinator.close()
    await expectLaterWritesWin(cluster)
  },
)

test('versions exceed those of direct uploads, also after a restart of the store, unless they are absurd', async () => {
  const cluster = await twoShards()
  const aheadMs = Date.now() + 10 * minuteMs
  await cluster.store('11').store.put('a', Buffer.from('x'), { version: versionOfTime(aheadMs) })
  await cluster
    .store('21')
    .store.put('b', Buffer.from('x'), { version: versionOfTime(aheadMs + 900 * dayMs) })
  await cluster.store('11').restart()
  const { coordinator } = await startS3(cluster)
  await untilShared(cluster)
  const { version } = await coordinator.put('c', Buffer.from('x'))
  expect(msOfVersion(version)).toBeGreaterThan(aheadMs)
  expect(msOfVersion(version)).toBeLessThan(aheadMs + 10 * minuteMs)
})

test('a store whose clock jumps ahead destroys no object that has not expired, here or on its replica', async () => {
  const cluster = await LocalCluster.start({ shards: { 1: ['1', '2', '3'] }, capacityBytes: 2 ** 36 })
  const node = cluster.store('1')
  const machine = new MachineClock()
  const coordinator = await coordinate(cluster, { limits })
  const options = { version: versionOfTime(Date.now() - dayMs), expiresAtMs: Date.now() + dayMs }
  for (const id of ['1', '2']) await cluster.store(id).store.put('a', Buffer.alloc(5_000), options)
  await cluster.store('3').store.put('a', Buffer.from('older'), { version: options.version - 1n })
  await until(() => !node.store.clock.needsConfirmation, "the store has the cluster's time")

  machine.aheadMs = 2 * dayMs
  await machine.run(() => node.restart())
  const isFailing = async () =>
    (await node.store.stats()).jobs.some(({ name, failing }) => name === 'clock-check' && failing)
  await until(isFailing, 'the store reports its clock', 15_000)
  await coordinator.close()
  await machine.run(() => node.store.compact({ garbageRatioMin: 0.000_1 }))
  const replicator = await cluster.replicate()
  await cluster.queue.push([cluster.copyTask('a', { from: ['1'], to: '3' })])
  await cluster.drained()
  await replicator.close()
  const repairing = await cluster.replicate({ repairEveryMs: 50, repairLimits: { lookEveryMs: 20 } })
  await until(async () => (await repairing.stats()).repairs > 0, 'the shard is repaired')

  machine.aheadMs = 0
  for (const id of ['1', '2', '3']) expect((await cluster.store(id).read('a'))?.length).toBe(5_000)
})
