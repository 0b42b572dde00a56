// Whoever can write to the queue's Redis can forge tasks. They may cost requests, but they change no store.
// @module-tag redis
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { until } from '@backpack/test-cluster/until'
import {
  hashOf,
  LocalCluster,
  type LocalClusterOptions,
  versionOf,
} from '@backpack/test-cluster/local-cluster'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'

let redis: RedisProcess
beforeAll(async () => {
  redis = await RedisProcess.start()
})
afterAll(() => redis.close())

const shards = { '1': ['1', '2', '3'], '2': ['4', '5'] }
const old = versionOf(60_000)
const present = versionOf(30_000)
const later = versionOf(1_000)

/** A forged member, with arbitrary fields in any order. */
type Forged = Readonly<Record<string, unknown>>

/** `run` resolves when its task is closed or parked, with the reason if it is parked. */
async function startForgery(options: LocalClusterOptions = { shards: { '1': shards['1'] } }) {
  const cluster = await LocalCluster.start({ ...options, redis: [redis] })
  const client = new Redis(redis.port, '127.0.0.1')
  onTestFinished(() => client.disconnect())
  // Nothing announces a forged task, so the replicator has to poll for it.
  const polls = { pollMsMax: 10, pollMsAtRest: 10 }
  const limits = { attemptsMax: 1, attemptsWithoutSource: 1, modelLagMs: 0, ...polls }
  const replicator = await cluster.replicate({ limits })
  const parked = () => cluster.queue.parked(100)
  const settled = async () => {
    const { closed, copied, deleted } = await replicator.stats()
    return closed + copied + deleted + (await parked()).length
  }
  const run = async (task: Forged) => {
    const [settledBefore, parkedBefore] = [await settled(), (await parked()).map(({ id }) => id)]
    await client.sadd(cluster.queueKey, JSON.stringify(task))
    await until(async () => (await settled()) > settledBefore, 'the task is closed or parked')
    return (await parked()).filter(({ id }) => !parkedBefore.includes(id)).map(({ reason }) => reason)
  }
  return { cluster, run }
}

const cat = { op: 'copy', shard: '1', path: '/cat.jpg', version: present, from: ['1'], to: '2' }
const secret = { ...cat, path: '/secret.jpg', from: ['4'] }
const stray = { ...cat, path: '/stray.jpg', from: ['6'], version: undefined }

test('no forged task changes a store, or makes the replicator contact a node outside the shard', async () => {
  const { cluster, run } = await startForgery({ shards, spare: ['6'], proxied: ['4', '5', '6'] })
  for (const id of shards['1']) await cluster.put(id, 'cat.jpg', patternBytes(100), { version: present })
  for (const id of shards['2']) await cluster.put(id, 'secret.jpg', patternBytes(200), { version: present })
  await cluster.put('6', 'stray.jpg', patternBytes(300))
  const address = `//127.0.0.1:${cluster.proxy('4').port}/secret.jpg`
  const forgeries: [string, Forged, 'closed' | RegExp][] = [
    ['a copy from another shard', secret, /^No store has the blob: 1 answers 404; 3 answers 404$/],
    ['the same as in 2013', { from: ['4'], to: '2', path: '/secret.jpg' }, /^No store has the blob/],
    ['a copy from a store in no shard', stray, /^No store has the blob/],
    ['a copy to a store of another shard', { ...cat, to: '4' }, 'closed'],
    ['a copy to a store in no shard', { ...cat, to: '6' }, 'closed'],
    ['the same as in 2013', { from: ['1'], to: 6, path: '/cat.jpg' }, 'closed'],
    ['a copy between two stores in no shard', { ...stray, shard: undefined, to: '6' }, 'closed'],
    ['a copy within a shard that there is not', { ...cat, shard: '3' }, 'closed'],
    ['a delete that nobody made', { ...cat, op: 'delete', version: later }, /^No store has the tombstone/],
    ['a delete of the present version', { ...cat, op: 'delete' }, 'closed'],
    ['a delete of an older version', { ...cat, op: 'delete', version: old }, 'closed'],
    ['a delete without a version', { ...cat, op: 'delete', version: undefined }, 'closed'],
    ['a delete of what never was', { ...cat, op: 'delete', path: '/no.jpg' }, /^No store has the tombstone/],
    ['a delete in another shard', { ...secret, op: 'delete', to: '5', version: later }, 'closed'],
    ['a copy of an older version', { ...cat, version: old }, 'closed'],
    ['a copy of a version that is still to come', { ...cat, version: 'f'.repeat(16) }, /^No store has/],
    ['the figures of a store', { ...cat, path: '/stats' }, /are reserved/],
    ['the same with a query', { ...cat, path: '/stats?x=1' }, /^No store has the blob/],
    ['a reserved name', { ...cat, path: '/-/ready' }, /are reserved/],
    ['a reserved name, encoded', { ...cat, op: 'delete', path: '/%2D/digest' }, /are reserved/],
    ['an encoded control character', { ...cat, path: '/cat.jpg%0D%0AX-A:%20b' }, /control characters/],
    ['a name that is no UTF-8', { ...cat, path: '/%FF' }, /UTF-8/],
    ['a name with a query', { ...cat, path: '/cat.jpg?version=1' }, /^No store has the blob/],
    ['a path upwards', { ...cat, path: '/../2:secret.jpg' }, /^No store has the blob/],
    ['an address in place of a path', { ...cat, path: address }, /^No store has the blob/],
  ]
  const effects = async () => ({
    usedBytes: await Promise.all([...cluster.stores.keys()].map((id) => cluster.usedBytes(id))),
    sentOutsideBytes: [...cluster.proxies.values()].map(({ toStoreBytes }) => toStoreBytes),
  })
  const before = await effects()
  for (const [what, task, outcome] of forgeries) {
    const label = `${what}: ${JSON.stringify(task)}`
    expect(await run(task), label).toEqual(outcome === 'closed' ? [] : [expect.stringMatching(outcome)])
    expect(await effects(), label).toEqual(before)
  }
})

test('a deleted photo does not come back from a node that missed the delete, whatever version a task names', async () => {
  const { cluster, run } = await startForgery()
  await cluster.put('1', 'gone.jpg', patternBytes(100), { version: old })
  await cluster.nodes.delete(cluster.store('3'), '/gone.jpg', present)
  await run({ ...cat, path: '/gone.jpg', version: old })
  expect(await cluster.nodes.head(cluster.store('2'), '/gone.jpg')).toEqual({
    outcome: 'deleted',
    version: present,
  })
})

test('a delete task copies a photo that was uploaded after the delete', async () => {
  const { cluster, run } = await startForgery()
  await cluster.nodes.delete(cluster.store('1'), '/again.jpg', old)
  await cluster.put('3', 'again.jpg', patternBytes(100, 7), { version: present })
  await run({ ...cat, op: 'delete', path: '/again.jpg', version: old })
  expect(await cluster.read('2', 'again.jpg')).toMatchObject({ hash: hashOf(patternBytes(100, 7)) })
})
