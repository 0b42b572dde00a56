// Whoever can write to the queue's Redis can make up tasks. They may cost requests, but no store changes for them.
import { addServer, RedisQueue } from '@backpack/cluster-model'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { hashOf, LocalCluster, versionOf } from '@backpack/test-cluster/local-cluster'
import { WeatherProxy } from '@backpack/test-cluster/weather-proxy'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Replicator } from '../src/index.js'

let redis: RedisProcess
beforeAll(async () => {
  redis = await RedisProcess.start()
})
afterAll(() => redis.close())

const shards = { '1': ['1', '2', '3'], '2': ['4', '5'] }
const old = versionOf(60_000)
const present = versionOf(30_000)
const later = versionOf(1_000)

/** What a forger writes, in the order and with the fields that he likes. */
type Forged = Readonly<Record<string, unknown>>

class Forgery {
  readonly cluster: LocalCluster
  readonly replicator: Replicator
  readonly queue: RedisQueue
  readonly outside: WeatherProxy
  readonly #stores: readonly StoreNode[]
  readonly #client: Redis
  readonly #key: string

  private constructor(parts: {
    cluster: LocalCluster
    replicator: Replicator
    queue: RedisQueue
    outside: WeatherProxy
    stores: readonly StoreNode[]
    client: Redis
    key: string
  }) {
    this.cluster = parts.cluster
    this.replicator = parts.replicator
    this.queue = parts.queue
    this.outside = parts.outside
    this.#stores = parts.stores
    this.#client = parts.client
    this.#key = parts.key
  }

  /** Shard 1 has cat.jpg on every node, shard 2 secret.jpg. Node 6 is in no shard. */
  static async start(): Promise<Forgery> {
    const cluster = await LocalCluster.start({ shards, proxied: ['4', '5'] })
    const stray = await StoreNode.start({ id: '6' })
    const outside = await WeatherProxy.start(() => stray.port)
    const url = `http://127.0.0.1:${outside.port}`
    await addServer(cluster.tree, { id: '6', url, ifExists: 'refuse' })
    for (const id of ['1', '2', '3'])
      await cluster.put(id, 'cat.jpg', patternBytes(100), { version: present })
    for (const id of ['4', '5']) await cluster.put(id, 'secret.jpg', patternBytes(200), { version: present })
    await stray.store.put('stray.jpg', patternBytes(300))
    const client = new Redis(redis.port, '127.0.0.1')
    onTestFinished(() => client.disconnect())
    const key = `queue-${Math.random()}`
    const queue = RedisQueue.open({ key, servers: [{ host: '127.0.0.1', port: redis.port }] })
    onTestFinished(() => queue.close())
    const limits = { attemptsMax: 1, attemptsWithoutSource: 1, modelLagMs: 0, compareMs: 60_000 }
    const replicator = await cluster.replicate({ queue, limits })
    const stores = [...cluster.stores.values(), stray]
    return new Forgery({ cluster, replicator, queue, outside, stores, client, key })
  }

  /** Resolves when nothing but parked tasks is left. Gives why they were parked. */
  async run(...tasks: readonly Forged[]): Promise<string[]> {
    await this.#client.sadd(this.#key, ...tasks.map((task) => JSON.stringify(task)))
    const isSettled = async () => {
      const { closed, copied, deleted, queue } = await this.replicator.stats()
      return closed + copied + deleted + (queue?.parked ?? 0) >= tasks.length
    }
    await until(isSettled, 'every task is closed or parked')
    return (await this.queue.parked(tasks.length)).map(({ reason }) => reason)
  }

  /** Every needle grows a volume, also a tombstone. */
  sizes(): Promise<number[]> {
    return Promise.all(
      this.#stores.map(async ({ store }) => {
        const { volumes } = await store.stats()
        return volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
      }),
    )
  }
}

const cat = { op: 'copy', shard: '1', path: '/cat.jpg', version: present, from: ['1'], to: '2' }
const secret = { ...cat, path: '/secret.jpg', from: ['4'] }
const stray = { ...cat, path: '/stray.jpg', from: ['6'], version: undefined }

describe('nothing changes on any store, and no node outside of the shard is asked, for', () => {
  test.each<[string, Forged, 'closed' | RegExp]>([
    ['a copy from another shard', secret, /^No node has the blob: 1 answers 404; 3 answers 404$/],
    ['the same as in 2013', { from: ['4'], to: '2', path: '/secret.jpg' }, /^No node has the blob/],
    ['a copy from a node in no shard', stray, /^No node has the blob/],
    ['a copy to a node of another shard', { ...cat, to: '4' }, 'closed'],
    ['a copy to a node in no shard', { ...cat, to: '6' }, 'closed'],
    ['the same as in 2013', { from: ['1'], to: 6, path: '/cat.jpg' }, 'closed'],
    ['a copy between two nodes in no shard', { ...stray, shard: undefined, to: '6' }, 'closed'],
    ['a copy within a shard that there is not', { ...cat, shard: '3' }, 'closed'],
    ['a delete that nobody made', { ...cat, op: 'delete', version: later }, /^No node has the tombstone/],
    ['a delete of the present version', { ...cat, op: 'delete' }, 'closed'],
    ['a delete of an older version', { ...cat, op: 'delete', version: old }, 'closed'],
    ['a delete without a version', { ...cat, op: 'delete', version: undefined }, 'closed'],
    ['a delete of what never was', { ...cat, op: 'delete', path: '/no.jpg' }, /^No node has the tombstone/],
    ['a delete in another shard', { ...secret, op: 'delete', to: '5', version: later }, 'closed'],
    ['a copy of an older version', { ...cat, version: old }, 'closed'],
    ['a copy of a version that is still to come', { ...cat, version: 'f'.repeat(16) }, /^No node has/],
    ['the figures of a store', { ...cat, path: '/stats' }, /stores' own/],
    ['the same with a query', { ...cat, path: '/stats?x=1' }, /^No node has the blob/],
    ['a reserved name', { ...cat, path: '/-/ready' }, /stores' own/],
    ['a reserved name, encoded', { ...cat, op: 'delete', path: '/%2D/digest' }, /stores' own/],
    ['an encoded control character', { ...cat, path: '/cat.jpg%0D%0AX-A:%20b' }, /control characters/],
    ['a name that is no UTF-8', { ...cat, path: '/%FF' }, /UTF-8/],
    ['a name with a query', { ...cat, path: '/cat.jpg?version=1' }, /^No node has the blob/],
    ['a path upwards', { ...cat, path: '/../2:secret.jpg' }, /^No node has the blob/],
    ['an address in place of a path', { ...cat, path: '//127.0.0.1:1/secret.jpg' }, /^No node has the blob/],
  ])('%s', async (_, task, outcome) => {
    const forgery = await Forgery.start()
    const before = await forgery.sizes()
    const { proxies } = forgery.cluster
    const elsewhere = [...proxies.values(), forgery.outside]
    const sent = elsewhere.map(({ toStoreBytes }) => toStoreBytes)
    const reasons = await forgery.run(task)
    expect(await forgery.sizes()).toEqual(before)
    expect(elsewhere.map(({ toStoreBytes }) => toStoreBytes)).toEqual(sent)
    expect(reasons).toEqual(outcome === 'closed' ? [] : [expect.stringMatching(outcome)])
  })
})

test('a deleted photo does not come back from a node that missed the delete, whatever version a task names', async () => {
  const forgery = await Forgery.start()
  const { cluster } = forgery
  await cluster.put('1', 'gone.jpg', patternBytes(100), { version: old })
  await cluster.nodes.delete(cluster.store('3'), '/gone.jpg', present)
  await forgery.run({ ...cat, path: '/gone.jpg', version: old })
  expect(await cluster.nodes.head(cluster.store('2'), '/gone.jpg')).toEqual({
    outcome: 'deleted',
    version: present,
  })
})

test('a delete brings a photo that was uploaded after it', async () => {
  const forgery = await Forgery.start()
  const { cluster } = forgery
  await cluster.nodes.delete(cluster.store('1'), '/again.jpg', old)
  await cluster.put('3', 'again.jpg', patternBytes(100, 7), { version: present })
  await forgery.run({ ...cat, op: 'delete', path: '/again.jpg', version: old })
  expect(await cluster.read('2', 'again.jpg')).toMatchObject({ hash: hashOf(patternBytes(100, 7)) })
})
