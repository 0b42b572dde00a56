// The programs of a cluster whose queue is on a Redis with a password and TLS.
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
import { runHosted } from '@backpack/test-cluster/command-host'
import { type GuardedRedis, startGuardedRedis } from '@backpack/test-cluster/guarded-redis'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { type RunningCommand, startCommand } from '@backpack/test-cluster/run-command'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { until } from '@backpack/test-cluster/until'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'

let zooKeeper: ZooKeeperEnsemble
let roots = 0

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
})

/** A shard of two stores. Returns the first two arguments of every daemon. */
async function cluster(redisPort: number): Promise<{ place: string[]; nodes: StoreNode[] }> {
  const place = [zooKeeper.connectString, `/guarded-${++roots}`]
  const nodes = [await StoreNode.start({ id: '1' }), await StoreNode.start({ id: '2' })]
  const make = (what: string, ...args: string[]) =>
    runHosted(`backpack-coordinator-${what}`, [...place, ...args])
  await make('init', 'queue', `127.0.0.1:${redisPort}`)
  for (const { id, url } of nodes) await make('add-server', id, url)
  await make('add-shard', '1', '1,2', '100gb')
  await make('enable-shard', '1')
  return { place, nodes }
}

function passwordFile(password: string): string {
  const file = join(temporaryDirectory(), 'password')
  writeFileSync(file, `${password}\n`, { mode: 0o600 })
  return file
}

function accessOptions({ user, caFile }: GuardedRedis, password = user.password): string[] {
  return [
    ...['--redis-user', user.name],
    ...['--redis-password-file', passwordFile(password)],
    ...['--redis-ca-file', caFile],
  ]
}

async function portOf(daemon: RunningCommand): Promise<number> {
  const [, port] = await daemon.printed(/Listening to http:\/\/\S+:(\d+)\/\n/)
  return Number(port)
}

test('coordinator, replicator and commands log in, by options or the environment', async () => {
  const redis = await startGuardedRedis()
  const { place, nodes } = await cluster(redis.tlsPort)
  const options = accessOptions(redis)
  const env = {
    BACKPACK_REDIS_USER: redis.user.name,
    BACKPACK_REDIS_PASSWORD: redis.user.password,
    BACKPACK_REDIS_CA_FILE: redis.caFile,
  }
  const port = await portOf(startCommand('backpack-coordinator', [...place, '127.0.0.1', '0', ...options]))
  const where = ['--zookeeper', place[0] ?? '', '--root', place[1] ?? '']
  // Until it has logged in to Redis, the coordinator makes all copies itself.
  await expect.poll(async () => jsonOf(await send(port, 'GET', '/-/ready'))).toMatchObject({ ready: true })
  const headers = { 'X-Backpack-Copies': '1' }
  expect((await send(port, 'PUT', '/cat.jpg', { body: 'meow', headers })).status).toBe(200)
  const shown = await runHosted('backpack-cluster', ['queue', 'show', '--json', ...where, ...options])
  expect(JSON.parse(shown.stdout)).toMatchObject({ due: 1, serversUp: 1 })
  const address = `127.0.0.1:${redis.tlsPort}`
  const push = [...place, address, 'queue', '1,2', '1', '/cat.jpg']
  expect(await runHosted('backpack-replicator-push', push, { env })).toMatchObject({ code: 0 })
  startCommand('backpack-replicator', place, { env })
  const isCopied = async () => (await Promise.all(nodes.map((node) => node.read('cat.jpg')))).every(Boolean)
  await until(isCopied, 'both nodes have it')
  const status = await runHosted('backpack-cluster', ['status', '--json', ...where], { env })
  expect(JSON.parse(status.stdout)).toMatchObject({ queue: { figures: { serversUp: 1 } } })
})

test('with a wrong password the daemons run and log once why there is no queue', async () => {
  const redis = await startGuardedRedis()
  const { place } = await cluster(redis.tlsPort)
  const options = accessOptions(redis, 'a-wrong-password')
  const rejection =
    /cannot be used: it refuses the password of its user \\"backpack\\": [^"]*--redis-password-file/
  const coordinator = startCommand('backpack-coordinator', [...place, '127.0.0.1', '0', ...options])
  const replicator = startCommand('backpack-replicator', [...place, ...options])
  const port = await portOf(coordinator)
  await Promise.all([coordinator.printed(rejection), replicator.printed(rejection)])
  const put = await send(port, 'PUT', '/cat.jpg', { body: 'meow' })
  expect([put.status, put.headers['x-backpack-copies']]).toEqual([200, '2'])
  expect(jsonOf(await send(port, 'GET', '/-/ready'))).toMatchObject({ ready: false })
  const where = ['--zookeeper', place[0] ?? '', '--root', place[1] ?? '']
  const shown = await runHosted('backpack-cluster', ['queue', 'show', ...where, ...options])
  expect(shown).toMatchObject({ code: 1, stdout: '' })
  expect(shown.stderr).toContain('refuses the password of its user "backpack"')
  const described = (await send(port, 'GET', '/-/cluster')).body.toString()
  const printed = [coordinator, replicator, shown].map(({ stdout, stderr }) => stdout + stderr)
  expect([...printed, described].join()).not.toContain('a-wrong-password')
  for (const { stdout } of [coordinator, replicator]) {
    expect(stdout.match(/a Redis server of the queue cannot be used/g)).toHaveLength(1)
  }
})
