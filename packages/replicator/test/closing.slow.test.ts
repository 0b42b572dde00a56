// What happens to tasks when a replicator stops or is slow, and how it reports its status.
import { readCluster } from '@backpack/cluster-model'
import { HttpNodeClient } from '@backpack/store-client'
import { until } from '@backpack/test-cluster/until'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { expect, onTestFinished, test, vi } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { Replicator } from '../src/index.js'

test('close finishes the tasks in flight and claims no more', async () => {
  const cluster = await LocalCluster.start()
  const numbers = Array.from({ length: 60 }, (_, at) => at)
  await Promise.all(numbers.map((at) => cluster.upload(`blob-${at}`, patternBytes(2_000, at))))
  const replicator = await cluster.replicate({ concurrency: 4 })
  await until(async () => (await replicator.stats()).copied > 0, 'it has begun')
  await replicator.close()
  const { copied } = await replicator.stats()
  const { leased, total } = await cluster.queue.figures()
  expect({ leased, total }).toEqual({ leased: 0, total: numbers.length - copied })
  await cluster.replicate()
  await cluster.drained()
})

test('close releases tasks that do not finish in time without counting an attempt, and another replicator does them', async () => {
  const cluster = await LocalCluster.start({ proxied: ['2'] })
  cluster.proxy('2').faults = { silent: true }
  await cluster.upload('blob', patternBytes(100))
  const replicator = await cluster.replicate({ leaseMs: 3_600_000, limits: { closeMs: 50 } })
  await until(async () => (await replicator.stats()).underWay === 1, 'it hangs')
  await replicator.close()
  expect(await cluster.queue.figures()).toMatchObject({ leased: 0, total: 1 })
  cluster.proxy('2').faults = {}
  cluster.proxy('2').cut()
  // One counted failure would park it.
  const other = await cluster.replicate({ limits: { attemptsMax: 1 } })
  await cluster.drained()
  expect(await other.stats()).toMatchObject({ copied: 1, parked: 0 })
})

test('a task that takes longer than its lease stays leased to its replicator', async () => {
  const cluster = await LocalCluster.start()
  await cluster.upload('slow', patternBytes(100))
  onTestFinished(() => void vi.restoreAllMocks())
  // The queue's clock moves only when the test says so, and the copy waits until then.
  let nowMs = performance.now()
  let mayCopy = false
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  const put = cluster.nodes.put.bind(cluster.nodes)
  vi.spyOn(HttpNodeClient.prototype, 'put').mockImplementation(async (...request) => {
    await until(() => mayCopy, 'the copy may go on')
    return put(...request)
  })
  const renew = vi.spyOn(cluster.queue, 'renew')
  const leaseMs = 150
  const replicator = await cluster.replicate({ leaseMs })
  await until(async () => (await replicator.stats()).underWay === 1, 'it is under way')
  for (let step = 0; step < 3; step++) {
    nowMs += leaseMs - 1
    expect(await cluster.queue.claim({ limit: 1, leaseMs })).toEqual([])
    renew.mockClear()
    await until(() => renew.mock.calls.length > 0, 'the lease is renewed')
  }
  mayCopy = true
  await cluster.drained()
  expect(await replicator.stats()).toMatchObject({ copied: 1, closed: 0, failed: 0 })
})

test('a task that is claimed again while its failure is still being logged does not wait for its lease', async () => {
  const cluster = await LocalCluster.start()
  await cluster.upload('blob', patternBytes(100))
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(HttpNodeClient.prototype, 'put').mockRejectedValueOnce(new Error('The first attempt fails'))
  const { queue } = cluster
  const fail = queue.fail.bind(queue)
  vi.spyOn(queue, 'fail').mockImplementationOnce(async (...failure) => {
    await fail(...failure)
    await until(async () => (await queue.figures()).leased === 1, 'it is claimed again')
  })
  const replicator = await cluster.replicate({ leaseMs: 3_600_000 })
  await expect.poll(() => replicator.stats()).toMatchObject({ failed: 1, copied: 1 })
})

test('a replicator is registered in the tree as long as it runs', async () => {
  const cluster = await LocalCluster.start()
  const replicator = await cluster.replicate({ port: 0 })
  expect((await readCluster(cluster.tree)).daemons).toMatchObject([
    { kind: 'replicator', url: replicator.url, pid: process.pid },
  ])
  await replicator.close()
  expect((await readCluster(cluster.tree)).daemons).toEqual([])
})

test('metrics and health are served on the port', async () => {
  const cluster = await LocalCluster.start()
  const replicator = await cluster.replicate({ port: 0 })
  await cluster.upload('blob', patternBytes(1_234))
  await cluster.drained()
  const metrics = async () => (await (await fetch(`${replicator.url}/-/metrics`)).text()).split('\n')
  const lines = [
    'backpack_replicator_copied_total 1',
    'backpack_replicator_copied_bytes_total 1234',
    'backpack_replicator_targets_paused 0',
    'backpack_replicator_queue_due 0',
    'backpack_replicator_queue_parked 0',
    'backpack_replicator_queue_oldest_seconds 0',
    'backpack_replicator_needs_repair 0',
    'backpack_replicator_task_seconds_count 1',
  ]
  // A task's duration is recorded after the queue has closed it.
  await expect.poll(metrics).toEqual(expect.arrayContaining(lines))
  const responses = await Promise.all(
    ['/-/live', '/-/ready', '/elsewhere'].map((path) => fetch(replicator.url + path)),
  )
  expect(responses.map(({ status }) => status)).toEqual([200, 200, 404])
  expect((await fetch(`${replicator.url}/-/live`, { method: 'POST' })).status).toBe(405)
})

test('a replicator that cannot listen leaves nothing behind', async () => {
  const cluster = await LocalCluster.start()
  const first = await cluster.replicate({ port: 0 })
  const port = Number(new URL(first.url ?? '').port)
  const second = Replicator.open({ cluster: cluster.tree, queue: cluster.queue, repairEveryMs: 0, port })
  await expect(second).rejects.toMatchObject({ code: 'EADDRINUSE' })
  expect((await readCluster(cluster.tree)).daemons).toHaveLength(1)
})
