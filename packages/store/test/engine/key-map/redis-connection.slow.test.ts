// Connections that die silently, and publications that are rejected out of order.
// @module-tag redis
import { DeadlineClock, deadlineMs } from '@backpack/test-cluster/deadline-clock'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import type { Socket } from 'node:net'
import { expect, test } from 'vitest'
import { openStore } from '../../helpers/open-store.js'
import { startRedis } from '../../helpers/redis-server.js'
import { whenReachable } from './expected-listing.js'
import { SyncGate } from './sync-gate.js'

/** The timeout for responses that are dropped on purpose; long enough for real responses on a busy machine. */
const commandTimeoutMs = 4_000

test('a connection that no longer responds is replaced with a new one', async () => {
  const redis = await startRedis()
  const links: Socket[] = []
  const proxy = await TcpProxy.start(
    () => redis.port,
    (client, server) => {
      client.pipe(server).pipe(client)
      links.push(client, server)
    },
  )
  const keyMap = { kind: 'redis', redis: { port: proxy.port, commandTimeoutMs: deadlineMs } } as const
  const clock = new DeadlineClock()
  const store = await openStore({ keyMap })
  await whenReachable(() => store.put('a', Buffer.from('a')))
  // The existing connections stay open and carry nothing any more; new ones work.
  for (const link of links) link.unpipe().pause()
  await expect(clock.expire(store.openBlob('a'))).rejects.toMatchObject({ code: 'KEY_MAP_AWAY' })
  expect((await whenReachable(() => store.get('a')))?.data.toString()).toBe('a')
})

test('a publication rejected while an older one is still in flight fails its put and nothing else', async () => {
  const redis = await startRedis()
  const gate = new SyncGate()
  const keyMap = { kind: 'redis', redis: { port: redis.port, commandTimeoutMs } } as const
  const store = await openStore({ keyMap, files: gate.files, batchBlobsMax: 1 })
  await store.put('makes', Buffer.from('the volume'))
  const isUnreachable = expect.objectContaining({ code: 'KEY_MAP_AWAY' }) as unknown
  let lookup: Promise<unknown> | undefined
  let syncs = 0
  gate.beforeSync = async () => {
    if (++syncs === 1) {
      // Redis responds in order. So the put of this name has its response too, and continues.
      await store.openBlob('second')
      redis.freeze()
      lookup = expect(store.openBlob('makes')).rejects.toEqual(isUnreachable)
    } else if (syncs === 2) {
      await lookup
    }
  }
  const puts = await Promise.allSettled([
    store.put('first', Buffer.from('sent to a frozen Redis')),
    store.put('second', Buffer.from('not even sent')),
  ])
  expect(puts).toEqual([
    { status: 'rejected', reason: isUnreachable },
    { status: 'rejected', reason: isUnreachable },
  ])
  redis.thaw()
  expect((await whenReachable(() => store.get('first')))?.data.toString()).toBe('sent to a frozen Redis')
  expect((await whenReachable(() => store.get('second')))?.data.toString()).toBe('not even sent')
})
