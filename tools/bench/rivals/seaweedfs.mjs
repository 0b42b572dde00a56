// SeaweedFS as a cluster and as one process. All its servers listen on loopback only, without telemetry.
import { randomInt } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '../../setup/commands.mjs'
import { presign } from '../gateway/s3-targets.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { required } from '../lists.mjs'
import { probe } from '../store/load/http-client.mjs'
import { freePort, startServer, untilListening, waitUntilReady } from '../store/servers/child.mjs'
import { makeCertificate } from './certificate.mjs'
/** @import { Child } from '../store/servers/child.mjs' */
/** @import { Start } from './contenders.mjs' */

/** Each server has its gRPC port this far above its HTTP port. */
const grpcOffset = 10_000
/** As many as it creates for a bucket by itself. */
const volumeCount = 6
const portAttemptsMax = 100
const writableMsMax = 120_000

/** Two copies: a master, two volume servers, and a filer with S3. @param {Parameters<Start>[0]} place @param {Parameters<Start>[1]} scope */
export async function startSeaweedFs({ work }, scope, { isTls = false } = {}) {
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
    mkdirSync(join(work, name), { recursive: true })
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
  await createVolumes(masterChild, masterPort)
  const port = await freePortPair()
  const tls = isTls ? await tlsOf(work) : undefined
  const filer = await start(
    'filer',
    'healthz',
    master,
    `-defaultStoreDir=${folder('filer')}`,
    `-localSocket=${join(work, 'filer.sock')}`,
    ...s3Flags(work, port),
    ...(tls?.flags ?? []),
  )
  await createBucket(filer.child, port)
  return { port: tls?.port ?? port, pids }
}

/** The flags for a second port of S3, with HTTPS. @param {string} work */
async function tlsOf(work) {
  const [port, { certFile, keyFile }] = [await freePort(), await makeCertificate(work)]
  return { port, flags: [`-s3.port.https=${port}`, `-s3.cert.file=${certFile}`, `-s3.key.file=${keyFile}`] }
}

/** One copy: `weed server -s3`. @param {{ isTls: boolean }} settings @returns {Start} */
export const startWeedServer =
  ({ isTls }) =>
  async ({ work }, scope) => {
    const ports = await freeWeedPorts()
    const tls = isTls ? await tlsOf(work) : undefined
    const child = launchWeedServer({ work, ports, flags: tls?.flags ?? [] })
    scope.defer(child.kill)
    await setUpWeedServer(child, ports)
    return { port: tls?.port ?? ports.s3, pids: [child.pid] }
  }

/** @typedef {Awaited<ReturnType<typeof freeWeedPorts>>} WeedPorts */
export async function freeWeedPorts() {
  return {
    master: await freePortPair(),
    volume: await freePortPair(),
    filer: await freePortPair(),
    s3: await freePortPair(),
  }
}

/** It does not wait for the server. @param {{ work: string, ports: WeedPorts, flags: string[], env?: object }} settings */
export function launchWeedServer({ work, ports, flags, env = {} }) {
  const args = [
    ...['-logtostderr=true', 'server', '-ip=127.0.0.1', '-ip.bind=127.0.0.1', `-dir=${work}`],
    ...[`-master.port=${ports.master}`, '-master.peers=none', '-master.telemetry=false'],
    ...[`-volume.port=${ports.volume}`, '-volume.max=32', `-filer.port=${ports.filer}`],
    `-filer.localSocket=${join(work, 'filer.sock')}`,
    ...s3Flags(work, ports.s3),
  ]
  return startServer(required(findProgram('weed')), [...args, ...flags], { env })
}

/** For the first start. @param {Child} child @param {WeedPorts} ports */
export async function setUpWeedServer(child, ports) {
  await createVolumes(child, ports.master)
  await createBucket(child, ports.s3)
}

/** Uploads fail while a new master creates volumes on demand. @param {Child} child @param {number} masterPort */
function createVolumes(child, masterPort) {
  const grow = `vol/grow?collection=${bucket}&count=${volumeCount}`
  return waitUntilReady(
    child,
    'the volumes of weed',
    async () => (await probe(masterPort, grow)).status === 200,
  )
}

/** @param {string} work @param {number} port */
function s3Flags(work, port) {
  const configPath = join(work, 's3.json')
  const credentials = [{ accessKey: user, secretKey: token }]
  writeFileSync(
    configPath,
    JSON.stringify({ identities: [{ name: 'bench', credentials, actions: ['Admin'] }] }),
  )
  const socket = `-s3.localSocket=${join(work, 's3.sock')}`
  return ['-s3', `-s3.port=${port}`, '-s3.port.iceberg=0', `-s3.config=${configPath}`, socket]
}

/** @param {Child} child @param {number} port */
async function createBucket(child, port) {
  await waitUntilReady(child, 'the S3 port of weed', () => put(port, `/${bucket}`, ''))
  await untilWritable(child, port)
}

/** After a restart, uploads fail for some seconds longer than reads. @param {Child} child @param {number} port */
export function untilWritable(child, port) {
  return waitUntilReady(
    child,
    'the bucket of weed',
    () => put(port, `/${bucket}/first`, 'first'),
    writableMsMax,
  )
}

/** @param {number} port @param {string} path @param {string} body */
async function put(port, path, body) {
  const link = `http://127.0.0.1:${port}${presign({ port, method: 'PUT', path })}`
  return (await fetch(link, { method: 'PUT', body })).ok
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
