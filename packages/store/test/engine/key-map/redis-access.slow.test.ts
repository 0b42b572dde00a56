// A key map in a Redis that requires a password or uses TLS.
// @module-tag openssl
// @module-tag redis
import { type GuardedRedis, startGuardedRedis } from '@backpack/test-cluster/guarded-redis'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { expect, test } from 'vitest'
import type { Store, StoreOptions } from '../../../src/index.js'
import { openStore } from '../../helpers/open-store.js'
import { patientRedis } from '../../helpers/redis-server.js'

type RedisSettings = NonNullable<Extract<StoreOptions['keyMap'], { kind: 'redis' }>['redis']>

function open(redis: RedisSettings, more: Partial<StoreOptions> = {}): Promise<Store> {
  return openStore({ keyMap: { kind: 'redis', redis: { ...patientRedis, ...redis } }, ...more })
}

test.each<[string, (redis: GuardedRedis) => RedisSettings]>([
  ['a password', ({ port, password }) => ({ port, password })],
  ['a user', ({ port, user }) => ({ port, user: user.name, password: user.password })],
  [
    'a user and TLS',
    ({ tlsPort: port, user, ca }) => ({ port, user: user.name, password: user.password, ca }),
  ],
])('with %s blobs are stored, found and deleted', async (_, settingsOf) => {
  const store = await open(settingsOf(await startGuardedRedis()))
  await store.put('a', Buffer.from('a'))
  await store.put('b', Buffer.from('b'))
  await store.delete('a')
  expect((await store.openBlob('a'))?.deleted).toBe(true)
  expect((await store.get('b'))?.data.toString()).toBe('b')
})

test.each<[string, (redis: GuardedRedis) => RedisSettings, RegExp]>([
  ['a missing password', ({ port }) => ({ port }), /requires a password: .*--redis-password-file/],
  [
    'a wrong password',
    ({ port }) => ({ port, password: 'a-wrong-password' }),
    /refuses the password of its default user: .*BACKPACK_REDIS_PASSWORD/,
  ],
  [
    'an unknown authority',
    ({ tlsPort: port, password }) => ({ port, tls: true, password }),
    /unknown authority .*--redis-ca-file/,
  ],
])('%s is rejected at once, and the error says what to do', async (_, settingsOf, message) => {
  const error = await thrownBy(open(settingsOf(await startGuardedRedis())))
  expect(error).toMatchObject({
    code: 'KEY_MAP_REFUSED',
    message: expect.stringMatching(message) as string,
  })
  expect(JSON.stringify([error, error.cause])).not.toContain('a-wrong-password')
})

test('TLS against a Redis without TLS gives an explanatory error', async () => {
  const { port } = await startGuardedRedis()
  const error = await thrownBy(open({ port, tls: true, commandTimeoutMs: 1_000 }))
  expect(error).toMatchObject({
    code: 'KEY_MAP_AWAY',
    message: expect.stringContaining('If it does not speak TLS at this port') as string,
  })
})

test('a password that is changed while the store runs is logged once, and never shown', async () => {
  const { port, password, client } = await startGuardedRedis()
  const logged: { details: { err?: Error }; message: string }[] = []
  const note = (details: object, message: string) => void logged.push({ details, message })
  const store = await open({ port, password }, { log: { info: note, warn: note, error: note } })
  await client.config('SET', 'requirepass', 'another')
  await client.call('CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'yes')
  const rejections = () =>
    logged.filter(({ details }) => details.err?.message.includes('refuses the password'))
  await expect.poll(rejections).not.toEqual([])
  await client.config('SET', 'requirepass', password)
  await expect.poll(() => store.ready()).toBe(true)
  expect(rejections()).toHaveLength(1)
  const shown = logged.map(({ details, message }) => [message, details.err, { ...details.err }])
  expect(JSON.stringify(shown)).not.toContain(password)
})

test('a user without a password is not a valid login', async () => {
  expect(await thrownBy(open({ user: 'backpack' }))).toMatchObject({
    code: 'INVALID_OPTIONS',
    message: expect.stringContaining('a user needs a password') as string,
  })
})
