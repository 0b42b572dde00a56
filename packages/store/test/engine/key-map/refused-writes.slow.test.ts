// A Redis that serves reads but rejects writes: blobs are served, puts and deletes fail with the reason, and the store
// recovers automatically once Redis accepts writes.
// @module-tag redis
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Store } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis, type RedisServer, startRedis } from '../../helpers/redis-server.js'
import { whenReachable } from './expected-listing.js'

const text = async (store: Store, name: string) => (await store.get(name))?.data.toString()

async function expectRefused(store: Store, reason: RegExp): Promise<void> {
  const isRefused = { code: 'KEY_MAP_AWAY', message: expect.stringMatching(reason) as string }
  for (let attempt = 0; attempt < 3; attempt++) {
    await expect(store.put(`new ${attempt}`, Buffer.from('new'))).rejects.toMatchObject(isRefused)
    await expect(store.delete('a')).rejects.toMatchObject(isRefused)
    expect(await text(store, 'a')).toBe('a')
    expect(await store.openBlob('never')).toBeUndefined()
    expect(store.ready()).toBe(true)
  }
}

const openOn = (port: number) => openStore({ keyMap: { kind: 'redis', redis: { port, ...patientRedis } } })

/** Each makes Redis reject writes, and returns a function that undoes that. */
const causes: [string, RegExp, (redis: RedisServer) => Promise<() => Promise<unknown>>][] = [
  [
    'full',
    /full.*maxmemory/,
    async ({ client }) => {
      await client.config('SET', 'maxmemory', '1')
      return () => client.config('SET', 'maxmemory', '0')
    },
  ],
  [
    'unable to save',
    /cannot save/,
    async ({ client }) => {
      const [, directory = ''] = await client.config('GET', 'dir')
      // Redis cannot replace a directory with its file.
      mkdirSync(join(directory, 'dump.rdb'))
      await client.config('SET', 'save', '3600 1')
      await client.bgsave()
      await until(async () => (await client.info('persistence')).includes('bgsave_status:err'), 'it fails')
      return () => client.config('SET', 'save', '')
    },
  ],
  [
    'without its replicas',
    /min-replicas-to-write/,
    async ({ client }) => {
      await client.config('SET', 'min-replicas-to-write', '1')
      return () => client.config('SET', 'min-replicas-to-write', '0')
    },
  ],
]

test.each(causes)('%s', async (_, reason, refuse) => {
  const redis = await startRedis()
  const store = await openOn(redis.port)
  await store.put('a', Buffer.from('a'))
  const end = await refuse(redis)
  await expectRefused(store, reason)
  await end()
  await whenReachable(() => store.put('a', Buffer.from('newer')))
  expect(await text(store, 'a')).toBe('newer')
})

test('a store that has all its keys in a full Redis can be restarted, also after a lost connection', async () => {
  const redis = await startRedis()
  const path = temporaryDirectory()
  const keyMap = { kind: 'redis', redis: { port: redis.port, ...patientRedis } } as const
  const store = await openStore({ path, keyMap })
  await store.put('a', Buffer.from('a'))
  await redis.client.config('SET', 'maxmemory', '1')
  await store.close()
  const again = await openStore({ path, keyMap })
  expect(await text(again, 'a')).toBe('a')
  await expectRefused(again, /full/)
  await redis.client.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes')
  expect(await whenReachable(() => text(again, 'a'))).toBe('a')
  await expect.poll(() => again.ready()).toBe(true)
  await expectRefused(again, /full/)
})

test.each(causes)(
  'a store whose last puts were rejected can be restarted on a Redis that is %s',
  async (_, reason, refuse) => {
    const redis = await startRedis()
    const path = temporaryDirectory()
    const keyMap = { kind: 'redis', redis: { port: redis.port, ...patientRedis } } as const
    const store = await openStore({ path, keyMap })
    await store.put('a', Buffer.from('a'))
    await store.put('old', Buffer.from('old'))
    const end = await refuse(redis)
    const puts = ['b', 'c', 'old'].map((name) => store.put(name, Buffer.from(`new ${name}`)))
    for (const { status } of await Promise.allSettled(puts)) expect(status).toBe('rejected')
    await store.close()
    const again = await openStore({ path, keyMap })
    await expectRefused(again, reason)
    await redis.client.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes')
    expect(await whenReachable(() => text(again, 'a'))).toBe('a')
    await expect.poll(() => again.ready()).toBe(true)
    await expectRefused(again, reason)
    const before = await Promise.all(['b', 'c', 'old'].map((name) => text(again, name)))
    await end()
    await whenReachable(() => again.put('a', Buffer.from('newer')))
    expect(await text(again, 'a')).toBe('newer')
    expect(await Promise.all(['b', 'c', 'old'].map((name) => text(again, name)))).toEqual(before)
  },
)

test('what a full Redis lacks after a restore from backup is served from the volumes', async () => {
  const redis = await startRedis()
  const path = temporaryDirectory()
  const keyMap = { kind: 'redis', redis: { port: redis.port, ...patientRedis } } as const
  const store = await openStore({ path, keyMap })
  for (const name of ['kept', 'deleted']) await store.put(name, Buffer.from('first'))
  const own = await redis.client.keys('\0backpack*')
  const backup = await Promise.all(own.map((key) => redis.client.dumpBuffer(key)))
  await store.put('kept', Buffer.from('second'))
  await store.put('new', Buffer.from('new'))
  await store.delete('deleted')
  await store.close()
  const located = await redis.client.get('new')
  for (const [at, key] of own.entries()) await redis.client.restore(key, 0, backup[at]!, 'REPLACE')
  expect(located).not.toBeNull()
  await redis.client.del('new')
  await redis.client.config('SET', 'maxmemory', '1')
  const again = await openStore({ path, keyMap })
  expect(await text(again, 'kept')).toBe('second')
  expect(await text(again, 'new')).toBe('new')
  expect(await again.openBlob('deleted')).toMatchObject({ deleted: true })
  await redis.client.config('SET', 'maxmemory', '0')
  await whenReachable(() => again.put('more', Buffer.from('more')))
  expect(await text(again, 'new')).toBe('new')
  expect(await redis.client.get('new')).toBe(located)
})

test('after a failover the store finds the new primary behind the same address', async () => {
  // By default a primary waits five seconds for more replicas before it sends its data.
  const primary = await startRedis('--repl-diskless-sync-delay', '0')
  const replica = await startRedis('--replicaof', '127.0.0.1', String(primary.port))
  let target = primary.port
  const proxy = await TcpProxy.start(() => target)
  const store = await openOn(proxy.port)
  await until(async () => (await replica.client.info('replication')).includes('link_status:up'), 'it follows')
  await store.put('a', Buffer.from('a'))
  await until(async () => (await replica.client.exists('a')) === 1, 'the replica has the blob')
  await replica.client.replicaof('NO', 'ONE')
  await primary.client.replicaof('127.0.0.1', replica.port)
  await expectRefused(store, /read-only replica/)
  target = replica.port
  await whenReachable(() => store.put('b', Buffer.from('b')))
  expect([await text(store, 'a'), await text(store, 'b')]).toEqual(['a', 'b'])
  expect(await replica.client.exists('b')).toBe(1)
})
