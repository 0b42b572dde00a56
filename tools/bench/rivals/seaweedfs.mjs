// SeaweedFS with two copies: a master, two volume servers, and a filer with S3. All listen on loopback only, without telemetry.
import { randomInt } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '../../setup/commands.mjs'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { required } from '../lists.mjs'
import { probe } from '../store/load/http-client.mjs'
import { freePort, startServer, untilListening, waitUntilReady } from '../store/servers/child.mjs'

/** Each server has its gRPC port this far above its HTTP port. */
const grpcOffset = 10_000
/** As many as it creates for a bucket by itself. */
const volumeCount = 6
const portAttemptsMax = 100

/** @type {import('./contenders.mjs').Start} */
export async function startSeaweedFs({ work }, scope) {
  /** @type {number[]} */
  const pids = []
  /** @param {string} command @param {string} path that answers when it is ready @param {string[]} args */
  async function start(command, path, ...args) {
    const port = await freePortPair()
    const address = ['-ip=127.0.0.1', '-ip.bind=127.0.0.1', `-port=${port}`]
    const whole = ['-logtostderr=true', command, ...address, ...args]
    const child = startServer(required(findProgram('weed')), whole)
    // An orderly stop takes many seconds, and the data is not needed again.
    scope.defer(child.kill)
    await untilListening(child, { port, path, label: `weed ${command}` })
    pids.push(child.pid)
    return { child, port }
  }
  /** @param {string} name */
  function folder(name) {
    mkdirSync(join(work, name))
    return join(work, name)
  }

  const alone = ['-peers=none', '-telemetry=false', '-defaultReplication=001']
  const { port: masterPort, child: masterChild } = await start(
    'master',
    'cluster/status',
    `-mdir=${folder('master')}`,
    ...alone,
  )
  const master = `-master=127.0.0.1:${masterPort}`
  for (const name of ['volume-1', 'volume-2'])
    await start('volume', 'healthz', master, `-dir=${folder(name)}`, '-max=32')
  // Uploads fail while a new master creates volumes on demand, so they are created first.
  const grow = `vol/grow?collection=${bucket}&count=${volumeCount}`
  await waitUntilReady(
    masterChild,
    'the volumes of weed',
    async () => (await probe(masterPort, grow)).status === 200,
  )
  const configPath = join(work, 's3.json')
  const credentials = [{ accessKey: user, secretKey: token }]
  writeFileSync(
    configPath,
    JSON.stringify({ identities: [{ name: 'bench', credentials, actions: ['Admin'] }] }),
  )
  const port = await freePortPair()
  const s3 = ['-s3', `-s3.port=${port}`, '-s3.port.iceberg=0', `-s3.config=${configPath}`]
  const sockets = [`-localSocket=${join(work, 'filer.sock')}`, `-s3.localSocket=${join(work, 's3.sock')}`]
  const filer = await start(
    'filer',
    'healthz',
    master,
    `-defaultStoreDir=${folder('filer')}`,
    ...s3,
    ...sockets,
  )
  /** @param {string} path @param {string} body */
  const put = async (path, body) =>
    (
      await fetch(`http://127.0.0.1:${port}${presign({ port, method: 'PUT', path })}`, {
        method: 'PUT',
        body,
      })
    ).ok
  await waitUntilReady(filer.child, 'the S3 port of weed', () => put(`/${bucket}`, ''))
  await waitUntilReady(filer.child, 'the bucket of weed', () => put(`/${bucket}/first`, 'first'))
  return { port, pids }
}

/** Both ports lie below those that the system gives to outgoing connections. */
async function freePortPair() {
  for (let attempt = 0; attempt < portAttemptsMax; attempt++) {
    const port = randomInt(13_000, 22_000)
    const both = await Promise.allSettled([freePort(port), freePort(port + grpcOffset)])
    if (both.every(({ status }) => status === 'fulfilled')) return port
  }
  throw new Error('found no free ports for weed')
}
