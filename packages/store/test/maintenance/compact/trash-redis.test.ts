// Redis must know the offsets of the trash volumes, although no name points to them.
// @module-tag redis
import { expect, test } from 'vitest'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis, startRedis } from '../../helpers/redis-server.js'

test('a reader beside a store with a trash finds photos through Redis', async () => {
  const redis = await startRedis()
  const path = temporaryDirectory()
  const keyMap = { kind: 'redis' as const, redis: { port: redis.port, ...patientRedis } }
  const store = await openStore({ path, keyMap, keepDeletedMs: 3_600_000 })
  await store.put('a', Buffer.alloc(5_000, 'a'))
  await store.put('b', Buffer.alloc(5_000, 'b'))
  await store.delete('b')
  await store.put('ended', Buffer.alloc(5_000, 'ended'), { expiresAtMs: 1_000_000_000_000 })
  await store.compact()
  const reader = await openStore({ path, keyMap, readOnly: true })
  expect((await reader.get('a'))?.data.equals(Buffer.alloc(5_000, 'a'))).toBe(true)
})
