// `backpack-coordinator` as users start it, against a real ZooKeeper and a real Redis.
// @module-tag openssl
// @module-tag redis
// @module-tag zookeeper
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { runHosted } from '@backpack/test-cluster/command-host'
import { type RunningCommand, runCommand, startCommand } from '@backpack/test-cluster/run-command'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import type { ZooKeeperEnsemble } from '@backpack/test-cluster/servers/zookeeper-ensemble'
import { emptyZooKeeper } from '@backpack/test-cluster/shared-servers'
import { makeCertificate } from '@backpack/test-cluster/make-certificate'
import { once } from 'node:events'
import { renameSync, symlinkSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { RawConnection } from '@backpack/test-cluster/raw-http'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { jsonOf, send } from '@backpack/test-cluster/http-request'

const bin = 'backpack-coordinator'
const usage =
  'Usage: backpack-coordinator <zk_servers> </zk/root> <listen_host> <listen_port> [statsd_host[:8125]] [options]\n'
let zooKeeper: ZooKeeperEnsemble
let redis: RedisProcess
let roots = 0

beforeAll(async () => {
  zooKeeper = await emptyZooKeeper()
  redis = await RedisProcess.start()
})
afterAll(() => redis.close())

/** A separate root with one shard of two stores; returns the leading arguments. */
async function cluster(): Promise<{ place: string[]; nodes: StoreNode[] }> {
  const place = [zooKeeper.connectString, `/serve-${++roots}`]
  const nodes = [await StoreNode.start({ id: '1' }), await StoreNode.start({ id: '2' })]
  const done = await runHosted(`${bin}-init`, [...place, `queue-${roots}`, redis.address])
  expect(done.code, done.stderr).toBe(0)
  for (const { id, url } of nodes) await runHosted(`${bin}-add-server`, [...place, id, url])
  await runHosted(`${bin}-add-shard`, [...place, '1', '1,2', '100gb'])
  await runHosted(`${bin}-enable-shard`, [...place, '1'])
  return { place, nodes }
}

async function started(args: readonly string[]): Promise<{ daemon: RunningCommand; port: number }> {
  const daemon = startCommand(bin, args)
  const [, port] = await daemon.printed(/coordinator is ready!\nListening to http:\/\/\S+:(\d+)\/\n/)
  return { daemon, port: Number(port) }
}

describe('the daemon', () => {
  test('reports that it is ready, accepts uploads, serves them, and exits on SIGTERM when they are done', async () => {
    const { place } = await cluster()
    const { daemon, port } = await started([...place, '127.0.0.1', '0'])
    expect(daemon.stdout).toMatch(/^coordinator is ready!\nListening to http:\/\/127\.0\.0\.1:\d+\/\n$/)
    const put = await send(port, 'PUT', '/cat.jpg', { body: 'meow' })
    expect([put.status, jsonOf(put), put.headers['x-backpack-copies']]).toEqual([200, { shard_id: '1' }, '2'])
    expect((await send(port, 'GET', '/1:cat.jpg')).body.toString()).toBe('meow')
    await expect
      .poll(async () => jsonOf(await send(port, 'GET', '/stats')))
      .toMatchObject({ processed_uploads: 1, queue_length: 0 })
    await expect
      .poll(async () => jsonOf(await send(port, 'GET', '/-/cluster')))
      .toMatchObject({
        daemons: [{ kind: 'coordinator', url: `http://127.0.0.1:${port}` }],
      })

    const upload = await RawConnection.open(port)
    upload.write('PUT /late HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n')
    expect((await upload.read())?.status).toBe(100)
    daemon.kill('SIGTERM')
    upload.write('late')
    expect((await upload.read())?.status).toBe(200)
    expect((await daemon.ended()).code).toBe(0)
  })

  test('waits for the number of copies in --copies, uses the directory of --spool, and serves S3 with --s3', async () => {
    const { place, nodes } = await cluster()
    const spool = temporaryDirectory()
    const { daemon, port } = await started([
      ...place,
      '127.0.0.1',
      '0',
      `127.0.0.1:${await freePort()}`,
      '--copies',
      '2',
      '--spool',
      spool,
      '--s3',
      '127.0.0.1:0',
    ])
    const body = Buffer.alloc(3_000_000, 'x')
    expect((await send(port, 'PUT', '/a', { body })).headers['x-backpack-copies']).toBe('2')
    for (const node of nodes) expect((await node.read('a'))?.equals(body)).toBe(true)

    const s3Port = Number((await daemon.printed(/S3: http:\S+:(\d+)\/\n/))[1])
    expect((await send(s3Port, 'PUT', '/photos')).status).toBe(200)
    expect((await send(s3Port, 'PUT', '/photos/cat', { body: 'meow' })).status).toBe(200)
    expect((await send(s3Port, 'GET', '/photos/cat')).body.toString()).toBe('meow')
  })

  test('serves the combined port with --combined', async () => {
    const { place } = await cluster()
    const { daemon } = await started([...place, '127.0.0.1', '0', '--combined', '127.0.0.1:0'])
    const port = Number((await daemon.printed(/S3 and images: http:\S+:(\d+)\/\n/))[1])
    await expect.poll(async () => (await send(port, 'GET', '/-/ready')).status).toBe(200)
    expect((await send(port, 'PUT', '/photos')).status).toBe(200)
    const svg = '<svg xmlns="http://www.w3.org/2000/svg" width="80" height="60"/>'
    expect((await send(port, 'PUT', '/photos/a.svg', { body: svg })).status).toBe(200)
    expect((await send(port, 'GET', '/photos/a.svg?w=40&fm=png')).headers['content-type']).toBe('image/png')
  })

  test('serves both ports from --workers, and counts their uploads', async () => {
    const { place } = await cluster()
    const ports = ['--combined', '127.0.0.1:0', '--s3', '127.0.0.1:0']
    const { daemon } = await started([...place, '127.0.0.1', '0', ...ports, '--workers', '2'])
    const found = await daemon.printed(
      /Listening to \S+:(\d+)\/\nS3: \S+:(\d+)\/\nS3 and images: \S+:(\d+)\/\n/,
    )
    const [plain, s3, combined] = found.slice(1).map(Number) as [number, number, number]
    expect((await send(s3, 'PUT', '/photos')).status).toBe(200)
    await expect
      .poll(async () => (await send(combined, 'PUT', '/photos/cat', { body: 'meow' })).status)
      .toBe(200)
    expect((await send(s3, 'GET', '/photos/cat')).body.toString()).toBe('meow')
    expect(jsonOf(await send(plain, 'GET', '/-/cluster'))).toMatchObject({
      traffic: { uploads: 1, reads: 1 },
      load: { workers: 2 },
    })
    expect((await runHosted(bin, [...place, '127.0.0.1', '0', '--workers', '2'])).stderr).toContain(
      'needs --combined or --s3',
    )
  })

  test('refuses an unusable certificate, and reloads a good one on SIGHUP', async () => {
    const { place } = await cluster()
    const [first, second, links] = [temporaryDirectory(), temporaryDirectory(), temporaryDirectory()]
    // A link to the directory changes no file, so only the signal can reload.
    const [current, next] = [join(links, 'current'), join(links, 'next')]
    for (const [directory, name, link] of [
      [first, 'first', current],
      [second, 'second', next],
    ] as const) {
      const { certFile, keyFile } = makeCertificate(directory, name)
      renameSync(certFile, join(directory, 'cert'))
      renameSync(keyFile, join(directory, 'key'))
      symlinkSync(directory, link)
    }
    const args = [
      ...place,
      '127.0.0.1',
      '0',
      '--combined',
      '127.0.0.1:0',
      '--tls-cert',
      join(current, 'cert'),
      '--tls-key',
    ]
    expect(await runCommand(bin, [...args, join(next, 'key')])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('not a certificate and its private key') as string,
    })
    const { daemon } = await started([...args, join(current, 'key')])
    const port = Number((await daemon.printed(/S3 and images: https:\S+:(\d+)\/\n/))[1])
    const servedName = async () => {
      const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false })
      await once(socket, 'secureConnect')
      const { subject } = socket.getPeerCertificate()
      socket.destroy()
      return subject.CN
    }
    expect(await servedName()).toBe('first')
    renameSync(next, current)
    daemon.kill('SIGHUP')
    await expect.poll(servedName).toBe('second')
  })

  test('warns when other machines can reach it', async () => {
    const { place } = await cluster()
    const { daemon } = await started([...place, '0.0.0.0', '0'])
    await daemon.printed(
      /Warning: anyone who can reach 0\.0\.0\.0 on this port can read, add and delete every photo/,
    )
    await daemon.printed(
      /The stores do not authenticate writes: give the stores and the coordinator a secret with --cluster-secret-file/,
    )
  })
})

describe('the command line', () => {
  test('without arguments prints its usage and exits 1, as in 2013', async () => {
    expect(await runHosted(bin, [])).toMatchObject({ code: 1, stdout: usage })
  })

  test.each([[['one:2181']], [['one:2181', '/root', 'host']], [['a', '/b', 'c', '1', 'd', 'e']]])(
    'with %j prints its usage and exits 1',
    async (args) => {
      const { code, stdout, stderr } = await runHosted(bin, args)
      expect([code, stdout]).toEqual([1, usage])
      expect(stderr).toBe(`Expected 4 or 5 arguments, but got ${args.length}.\n`)
    },
  )

  test('with invalid arguments reports all errors and exits 2', async () => {
    const wrong = ['one:2181', 'root', 'host', '70000', 'stats:0', '--copies', '0', '--log-level', 'loud']
    const { code, stdout, stderr } = await runHosted(bin, wrong)
    expect([code, stdout]).toEqual([2, ''])
    for (const option of ['zk-root', 'listen-port', 'statsd', 'copies', 'log-level'])
      expect(stderr).toContain(option)
    expect((await runHosted(bin, ['a', '/b', 'c', '1', '--frob'])).code).toBe(2)
    const place = [zooKeeper.connectString, '/root', '127.0.0.1', '0']
    expect((await runHosted(bin, [...place, '--s3', '12002'])).stderr).toContain('must be host:port')
    expect((await runHosted(bin, [...place, '--tls-key', 'key'])).stderr).toContain('needs --tls-cert')
    expect((await runHosted(bin, [...place, '--tls-cert', 'cert'])).stderr).toMatch(
      /needs --tls-key.*needs --combined/s,
    )
  })

  test('--help explains everything and --version prints the package version', async () => {
    const help = await runHosted(bin, ['--help'])
    expect(help.code).toBe(0)
    for (const text of [
      '--copies',
      '--spool',
      '--log-level',
      'statsd_host  The statsd',
      'listen_host  The',
      'zk_servers   The Zoo',
    ])
      expect(help.stdout).toContain(text)
    expect((await runHosted(bin, ['--version'])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
  })

  test('a port in use and an unusable spool are reported in one line', async () => {
    const { place } = await cluster()
    const port = await listenOnFreePort(createServer())
    const [inUse, spool] = await Promise.all([
      runCommand(bin, [...place, '127.0.0.1', String(port)]),
      runCommand(bin, [...place, '127.0.0.1', '0', '--spool', '/proc/none']),
    ])
    expect(inUse.stderr).toContain(`Port ${port} of 127.0.0.1 is in use`)
    expect(spool.stderr).toContain('--spool')
    expect([inUse.code, spool.code]).toEqual([1, 1])
    // A caller that waits for the ready line would consider it ready.
    expect([inUse.stdout, spool.stdout]).toEqual(['', ''])
  })
})
