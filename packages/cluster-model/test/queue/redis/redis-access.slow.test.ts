// Queues on Redis servers that require a password or TLS. Each misconfiguration is reported once, without the password.
// @module-tag openssl
// @module-tag redis
import { Secret } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'
import { type GuardedRedis, startGuardedRedis } from '@backpack/test-cluster/guarded-redis'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { thrownBy } from '@backpack/test-cluster/thrown-by'
import { readFileSync } from 'node:fs'
import { describe, expect, onTestFinished, test } from 'vitest'
import { RedisQueue } from '../../../src/queue/redis/redis-queue.js'
import { copyTask } from '../some-tasks.js'
import { patientMs } from '../test-servers.js'

interface Logged {
  readonly details: object
  readonly message: string
}

function openQueue(
  ports: readonly number[],
  access: RedisAccess,
  commandTimeoutMs = patientMs,
): { queue: RedisQueue; logged: Logged[] } {
  const logged: Logged[] = []
  const note = (details: object, message: string) => void logged.push({ details, message })
  const servers = ports.map((port) => ({ host: '127.0.0.1', port }))
  const log = { info: note, warn: note }
  const queue = RedisQueue.open({ key: 'queue', servers, access, log, commandTimeoutMs, silentMs: 20 })
  onTestFinished(() => queue.close())
  return { queue, logged }
}

type Place = Pick<GuardedRedis, 'port' | 'tlsPort'>

test.each<[string, (redis: GuardedRedis) => RedisAccess, (redis: Place) => number]>([
  ['a password', ({ password }) => ({ password: new Secret(password) }), ({ port }) => port],
  ['a user', ({ user }) => ({ user: user.name, password: new Secret(user.password) }), ({ port }) => port],
  [
    'a user and TLS',
    ({ user, ca }) => ({ user: user.name, password: new Secret(user.password), ca }),
    ({ tlsPort }) => tlsPort,
  ],
])('with %s all queue operations work', async (_, accessOf, portOf) => {
  const redis = await startGuardedRedis()
  await redis.client.call('ACL', 'SETUSER', redis.user.name, 'resetkeys', '~queue*')
  const { queue, logged } = openQueue([portOf(redis)], accessOf(redis))
  await queue.push([copyTask(1), copyTask(2)])
  const [first, second] = await queue.claim({ limit: 2, leaseMs: 60_000 })
  await queue.renew([first?.id ?? ''], 60_000)
  await queue.fail(first?.id ?? '', 0)
  await queue.park(second?.id ?? '', 'no reason')
  expect(await queue.parked(1)).toHaveLength(1)
  expect(await queue.retry()).toBe(1)
  await queue.pauseTarget('2', 1)
  await queue.markTarget('2', 'failing')
  await queue.beginRepair('2')
  await queue.endRepair('2')
  await queue.complete([first?.id ?? '', second?.id ?? ''])
  expect(await queue.figures()).toMatchObject({ total: 0, serversUp: 1 })
  expect(logged).toEqual([])
})

const wrong = new Secret('a-wrong-password')

describe('the error names the problem and the fix for', () => {
  test.each<[string, (redis: GuardedRedis) => [number, RedisAccess], RegExp]>([
    ['a missing password', ({ port }) => [port, {}], /requires a password: .*--redis-password-file/],
    [
      'a wrong password',
      ({ port }) => [port, { password: wrong }],
      /refuses the password of its default user: .*BACKPACK_REDIS_PASSWORD/,
    ],
    [
      'a wrong user',
      ({ port }) => [port, { user: 'bob', password: wrong }],
      /refuses the password of its user "bob": .*--redis-user/,
    ],
    [
      'an unknown authority',
      ({ tlsPort, password }) => [tlsPort, { tls: true, password: new Secret(password) }],
      /unknown authority \(DEPTH_ZERO_SELF_SIGNED_CERT\): .*--redis-ca-file/,
    ],
    ['another authority', ({ tlsPort }) => [tlsPort, { ca: otherAuthority() }], /unknown authority/],
    ['a plain client of a TLS port', ({ tlsPort }) => [tlsPort, {}], /accepts only TLS, .*--redis-tls/],
  ])('%s', async (_, placeOf, message) => {
    const redis = await startGuardedRedis()
    const [serverPort, access] = placeOf(redis)
    let connections = 0
    const { port } = await TcpProxy.start(
      () => serverPort,
      (client, server) => {
        connections++
        client.pipe(server).pipe(client)
      },
    )
    const { queue, logged } = openQueue([port], access)
    const error = await thrownBy(queue.push([copyTask(1)]))
    expect(error).toMatchObject({ code: 'QUEUE_AWAY', message: expect.stringMatching(message) as string })
    await expect.poll(() => connections).toBeGreaterThan(5)
    expect(logged).toEqual([
      { details: { server: `127.0.0.1:${port}` }, message: expect.any(String) as string },
    ])
    expect(JSON.stringify([logged, error, error.cause])).not.toContain(wrong.reveal())
  })

  test('TLS against a server without TLS', async () => {
    const redis = await startGuardedRedis()
    const { queue, logged } = openQueue([redis.port], { tls: true }, 1_000)
    expect((await thrownBy(queue.push([copyTask(1)]))).message).toMatch(/speak TLS at this port/)
    await expect.poll(() => logged).toHaveLength(1)
  })

  test('missing user permissions', async () => {
    const redis = await startGuardedRedis()
    await redis.client.call('ACL', 'SETUSER', 'reader', 'on', '>of-reader', '~*', '+@read', '+info')
    const { queue, logged } = openQueue([redis.port], { user: 'reader', password: new Secret('of-reader') })
    for (let tries = 0; tries < 3; tries++) {
      expect((await thrownBy(queue.push([copyTask(1)]))).message).toMatch(/NOPERM.*ACL SETUSER/)
    }
    expect(logged).toHaveLength(1)
  })
})

test('one server that refuses does not stop the queue, but is logged until it is in use', async () => {
  const [guarded, open] = [await startGuardedRedis(), await RedisProcess.start()]
  onTestFinished(() => open.close())
  const { queue, logged } = openQueue([guarded.port, open.port], { password: wrong })
  await queue.push([copyTask(1)])
  expect(await queue.figures()).toMatchObject({ serversUp: 1, servers: 2 })
  await expect.poll(() => logged).toHaveLength(1)
  await guarded.client.config('SET', 'requirepass', wrong.reveal())
  await expect.poll(async () => (await queue.figures()).serversUp).toBe(2)
  expect(logged.map(({ message }) => message)).toEqual([
    expect.stringMatching(/refuses the password/),
    'a Redis server of the queue can be used again',
  ])
})

function otherAuthority(): string {
  return readFileSync(makeCertificate(temporaryDirectory(), 'other').certFile, 'utf8')
}
