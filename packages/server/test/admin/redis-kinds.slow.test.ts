// @module-tag openssl
// @module-tag redis
// Redis behind a TLS proxy, and kinds of servers that are not supported, for everything that connects to Redis.
import { inspectRedis, RedisQueue } from '@backpack/cluster-model'
import { messageOf } from '@backpack/protocol'
import { Store } from '@backpack/store'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { runCommand } from '@backpack/test-cluster/run-command'
import { RedisProcess, type RedisOptions } from '@backpack/test-cluster/servers/redis-process'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'

const commandTimeoutMs = 30_000
const task = { op: 'copy', shard: '1', path: '/a', version: undefined, from: ['1'], to: '2' } as const

async function startRedis(options: RedisOptions = {}) {
  const redis = await RedisProcess.start(options)
  onTestFinished(() => redis.close())
  return { host: '127.0.0.1', port: redis.port }
}

async function pushTo(server: { host: string; port: number }, access = {}): Promise<void> {
  const queue = RedisQueue.open({ key: 'queue', servers: [server], access, commandTimeoutMs })
  onTestFinished(() => queue.close())
  await queue.push([task])
}

async function openStore(redis: object): Promise<void> {
  const keyMap = { kind: 'redis', redis: { ...redis, commandTimeoutMs } } as const
  await (await Store.open({ path: temporaryDirectory(), reserveBytes: 0, keyMap })).close()
}

test('a TLS proxy that routes by the server name is told the host', async () => {
  const redis = await startRedis()
  const { certFile, keyFile } = makeCertificate(temporaryDirectory(), 'proxy')
  const ca = readFileSync(certFile, 'utf8')
  const proxy = createServer({ cert: ca, key: readFileSync(keyFile) }, (socket) => {
    if (socket.servername === 'localhost') pipeline(socket, connect(redis), socket, () => {})
    else socket.destroy()
  })
  const server = { host: 'localhost', port: await listenOnFreePort(proxy) }
  expect(await inspectRedis(server, { ca })).toEqual({ settings: [], unknown: [] })
  await pushTo(server, { ca })
  await openStore({ ...server, ca })
  const from2013 = ['--redis', `localhost:${server.port}`, '--redis-ca-file', certFile]
  const old = temporaryDirectory()
  writeFileSync(join(old, 'data_1'), 'data')
  const { stderr } = await runCommand('backpack', [
    'import',
    '--from-2013',
    old,
    temporaryDirectory(),
    ...from2013,
  ])
  expect(stderr).toContain('has no hash "files"')
})

test.each<[string, RedisOptions]>([
  ['Sentinel, which is not supported', { isSentinel: true }],
  ['Redis Cluster, which is not supported', { args: ['--cluster-enabled', 'yes', '--cluster-port', 'PORT'] }],
])('a server is named as a %s', async (reason, options) => {
  const clusterPort = String(await freePort())
  const server = await startRedis({
    ...options,
    args: options.args?.map((arg) => arg.replace('PORT', clusterPort)) ?? [],
  })
  const named = expect.stringContaining(reason) as unknown
  expect(await inspectRedis(server)).toEqual({ problem: named, isUnsuitable: true })
  expect(await pushTo(server).catch(messageOf)).toEqual(named)
  expect(await openStore(server).catch(messageOf)).toEqual(named)
})

test('a replica is unsuitable, and a hidden setting is unknown', async () => {
  const primary = await startRedis({ args: ['--rename-command', 'CONFIG', '', '--appendfsync', 'everysec'] })
  expect(await inspectRedis(primary)).toEqual({ settings: [], unknown: ['appendfsync'] })
  const replica = await startRedis({ args: ['--replicaof', primary.host, String(primary.port)] })
  await expect
    .poll(() => inspectRedis(replica), { timeout: 60_000 })
    .toEqual({ problem: expect.stringContaining('read-only replica') as unknown, isUnsuitable: true })
})
