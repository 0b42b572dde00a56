// `backpack-coordinator --config`: the gateway of the real daemon, its configuration file, SIGHUP, and what is refused.
// @module-tag redis
// @module-tag zookeeper
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { runHosted } from '@backpack/test-cluster/command-host'
import { type RunningCommand, runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { send } from '@backpack/test-cluster/http-request'

const bin = 'backpack-coordinator'
const token = 'a redirect token in a file'
let zooKeeper: ZooKeeperEnsemble
let redis: RedisProcess
let place: string[] = []
let configFile = ''

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
  redis = await RedisProcess.start()
  place = [zooKeeper.connectString, '/gateway']
  const done = await runHosted(`${bin}-init`, [...place, 'queue', redis.address])
  expect(done.code, done.stderr).toBe(0)
})
afterAll(() => redis.close())

/** The file is a symlink: the watcher misses changes to its target, so only SIGHUP loads them. */
let target = ''
beforeEach(() => {
  target = join(temporaryDirectory(), 'target.yaml')
  configFile = join(temporaryDirectory(), 'gateway.yaml')
  symlinkSync(target, configFile)
})

const proxyOf = (lines: readonly string[]) => `proxy:\n${lines.map((line) => `  ${line}\n`).join('')}`
const configure = (...lines: string[]) =>
  writeFileSync(target, proxyOf(['bucket-update-interval: 3600', `redirect-token: ${token}`, ...lines]))
const args = () => [...place, '127.0.0.1', '0', '--config', configFile]

async function started(
  ...options: string[]
): Promise<{ daemon: RunningCommand; port: number; plainPort: number }> {
  const daemon = startCommand(bin, [...args(), ...options])
  const [, plain] = await daemon.printed(/coordinator is ready!\nListening to http:\/\/\S+:(\d+)\/\n/)
  const [, port] = await daemon.printed(/^Gateway: http:\/\/\S+:(\d+)\/\n/m)
  return { daemon, port: Number(port), plainPort: Number(plain) }
}

const headerOf = async (port: number) => (await send(port, 'GET', '/ping/')).headers['x-round']

test('a daemon serves the gateway beside the API of 2013, and SIGHUP reloads the configuration', async () => {
  const node = await StoreNode.start({ id: '1' })
  await runHosted(`${bin}-add-server`, [...place, '1', node.url])
  await runHosted(`${bin}-add-shard`, [...place, '1', '1', '100gb'])
  await runHosted(`${bin}-enable-shard`, [...place, '1'])
  configure('address: 127.0.0.1:0', 'headers: {X-Round: one}', 'redirect-root: /srv')
  const { daemon, port, plainPort } = await started()
  await daemon.printed(/gateway\.yaml: these keys are ignored: proxy\.redirect-root\n/)
  expect((await send(port, 'PUT', '/upload/1/a/b', { body: 'meow' })).status).toBe(200)
  expect((await send(plainPort, 'GET', '/1:a/b')).body.toString()).toBe('meow')
  expect(await headerOf(port)).toBe('one')

  configure('address: 127.0.0.1:0', 'headers: {X-Round: two}')
  daemon.kill('SIGHUP')
  await until(async () => (await headerOf(port)) === 'two', 'the new configuration is used')

  configure('address: 127.0.0.1:0', 'headers: {X-Round: three}', 'frob: 1', 'idle-timeout: soon')
  daemon.kill('SIGHUP')
  await daemon.printed(
    /"problems":\["line \d+: proxy\.idle-timeout: [^\]]+","line \d+: proxy\.frob: unknown key; remove it or correct its spelling"\]/,
  )
  expect(await headerOf(port)).toBe('two')

  configure('address: 127.0.0.1:1', 'headers: {X-Round: four}')
  daemon.kill('SIGHUP')
  await daemon.printed(/"names":\["proxy\.address"\].*after a restart/)
  await until(async () => (await headerOf(port)) === 'four', 'what needs no restart is used')

  daemon.kill('SIGTERM')
  const { code, stdout, stderr } = await daemon.ended()
  expect(code).toBe(0)
  expect(stdout + stderr).not.toContain(token)
})

test('an invalid configuration stops the daemon before it listens, and all errors are listed', async () => {
  configure('frob: 1', 'address: 127.0.0.1', 'free-space-ratio-soft: 2')
  const { code, stdout, stderr } = await runCommand(bin, args())
  expect(code).toBe(2)
  // The log is on standard output too, and reports a pause on a busy machine.
  expect(stdout.replaceAll(/^\{"level":40,.*\n/gm, '')).toBe('')
  for (const name of ['frob', 'address', 'free-space-ratio-soft']) expect(stderr).toContain(`proxy.${name}: `)
  expect(stderr).not.toContain(token)
  configure()
  expect((await runCommand(bin, args())).stderr).toContain('proxy.address: is required')
  const missing = await runCommand(bin, [...place, '127.0.0.1', '0', '--config', '/none'])
  expect([missing.code, missing.stderr]).toEqual([
    2,
    expect.stringContaining('/none:\n  the file cannot be read: ENOENT'),
  ])
})

test('a port in use is reported in one line', async () => {
  const port = await listenOnFreePort(createServer())
  configure(`address: 127.0.0.1:${port}`)
  const { code, stderr } = await runCommand(bin, args())
  expect([code, stderr]).toEqual([1, expect.stringContaining(`Port ${port} of 127.0.0.1 is in use`)])
})

test('a gateway that others can reach warns of missing HTTPS, ACLs and cluster secret', async () => {
  await runHosted(`${bin}-add-server`, [...place, '9', `http://127.0.0.1:${await freePort()}`])
  await runHosted(`${bin}-add-shard`, [...place, '9', '9', '100gb'])
  const openShards =
    /Warning: anyone who can reach the gateway can .* every photo of (\d+) of \1 shards: they have no ACL/
  const noSecret = 'Warning: stores do not authenticate writes'
  configure('address: ":0"')
  const { daemon } = await started()
  await daemon.printed(/Warning: \S+ listens on all addresses of this machine without HTTPS/)
  await daemon.printed(openShards)
  await daemon.printed(/Warning: stores do not authenticate writes: .* --cluster-secret-file/)
  const secretFile = join(temporaryDirectory(), 'secret')
  writeFileSync(secretFile, 'the secret of this cluster')
  const secured = await started('--cluster-secret-file', secretFile)
  await secured.daemon.printed(openShards)
  configure('address: 127.0.0.1:0')
  const local = await started()
  for (const { daemon: other } of [secured, local]) {
    other.kill('SIGTERM')
    expect((await other.ended()).stderr).not.toContain(noSecret)
  }
  expect(local.daemon.stderr).not.toMatch(openShards)
})

test("the gateway cannot use the coordinator's own address, which is reported before it is ready", async () => {
  const port = await freePort()
  configure(`address: localhost:${port}`)
  const { code, stdout, stderr } = await runCommand(bin, [
    ...place,
    '127.0.0.1',
    `${port}`,
    '--config',
    configFile,
  ])
  expect(code).toBe(2)
  expect(stdout).not.toContain('coordinator is ready!')
  expect(stderr).toContain(
    `proxy.address: must not be where the coordinator itself listens, 127.0.0.1:${port}`,
  )
})
