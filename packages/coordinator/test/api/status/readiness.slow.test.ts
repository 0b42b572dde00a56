// /-/ready of the combined port, and whenReady().
import { addBucket } from '@backpack/cluster-model'
import { StoreError } from '@backpack/store'
import { send } from '@backpack/test-cluster/http-request'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { coordinate, patientLimits, untilSeen } from '@backpack/test-cluster/small-cluster'
import { expect, test, vi } from 'vitest'
import { anonymous, smallS3 } from '../s3/small-s3.js'

const behind = () => new StoreError('NAME_INDEX_BEHIND', 'The name index is not complete')
const never = 3_600_000

test('it is ready when the name index responds, writes nothing and reveals no details', async () => {
  const { ask, outcome, node, coordinator, storedNames } = await smallS3({ combined: true })
  const lines = vi.spyOn(node('11').store.names, 'page').mockRejectedValue(behind())
  expect(await ask('GET /-/ready', anonymous)).toMatchObject({
    outcome: '503',
    text: expect.stringMatching(/^\{"ready":false,"alarms":\[[A-Z_",]*\]\}$/) as string,
  })
  expect(await outcome('GET /-/live', anonymous)).toBe('200')
  const ready = coordinator.whenReady()
  lines.mockRestore()
  await ready
  expect(await ask('GET /-/ready', anonymous)).toMatchObject({
    outcome: '200',
    text: expect.stringMatching(/^\{"ready":true,"alarms":\[[A-Z_",]*\]\}$/) as string,
  })
  expect(await outcome('GET /photos')).toBe('200')
  expect(await storedNames()).toEqual([])
})

test('many calls cost the stores few requests', async () => {
  const { outcome, node } = await smallS3({ combined: true, lists: true })
  const lines = vi.spyOn(node('11').store.names, 'page')
  await Promise.all(Array.from({ length: 20 }, () => outcome('GET /-/ready', anonymous)))
  for (let count = 0; count < 20; count++) expect(await outcome('GET /-/ready', anonymous)).toBe('200')
  expect(lines.mock.calls.length).toBeLessThan(10)
})

test('one node of every shard is enough', async () => {
  const cluster = await smallS3({ combined: true, lists: true, nodesPerShard: [2, 1] })
  const { outcome, node } = cluster
  await node('11').stop()
  await untilSeen(cluster, '11', 'down')
  expect([await outcome('GET /-/ready'), await outcome('GET /photos')]).toEqual(['200', '200'])
  await node('21').stop()
  await expect.poll(() => outcome('GET /-/ready')).toBe('503')
})

test('a store with a full disk is ready, even if its index cannot catch up', async () => {
  const storeOptions = { reserveBytes: 2 ** 50 }
  const { outcome, node, coordinator } = await smallS3({ combined: true, storeOptions })
  await coordinator.whenReady()
  expect(await outcome('PUT /photos/cat', { body: 'meow' })).toMatch(/^5/)
  expect(await outcome('GET /-/ready')).toBe('200')
  vi.spyOn(node('11').store.names, 'page').mockRejectedValue(behind())
  await coordinator.whenReady({ signal: AbortSignal.timeout(20_000) })
})

test('only the shards of buckets need an index', async () => {
  const { outcome, tree } = await smallS3({ combined: true, buckets: {}, storeOptions: { nameIndex: false } })
  expect(await outcome('GET /-/ready', anonymous)).toBe('200')
  await addBucket(tree, { name: 'photos', acl: [] })
  await expect.poll(() => outcome('GET /-/ready', anonymous)).toBe('503')
})

test('whenReady() notices a store that starts late without any regular probe, and can be aborted', async () => {
  const cluster = await LocalCluster.start({ shards: { 1: ['1'] } })
  await cluster.store('1').stop()
  const limits = { ...patientLimits, probeFailedEveryMs: never, sizesEveryMs: never }
  const coordinator = await coordinate(cluster, { limits })
  await expect(coordinator.whenReady({ signal: AbortSignal.timeout(100) })).rejects.toMatchObject({
    name: 'TimeoutError',
  })
  const { port } = await coordinator.listenCombined({ host: '127.0.0.1', port: 0 })
  const ready = coordinator.whenReady()
  await cluster.store('1').restart()
  await ready
  expect((await send(port, 'GET', '/-/ready')).status).toBe(200)
  await cluster.store('1').stop()
  const ended = expect(coordinator.whenReady()).rejects.toMatchObject({ code: 'COORDINATOR_CLOSED' })
  await coordinator.close()
  await ended
})
