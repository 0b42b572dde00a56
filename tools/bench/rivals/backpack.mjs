// Backpack as a contender, with its defaults: every copy is synced before the response, and ETags are MD5 sums.
import { randomUUID } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startBase } from '../cluster/daemons.mjs'
import { bucket, token, user } from '../gateway/system.mjs'
import { range } from '../lists.mjs'
import { startBackpack } from '../store/servers/backpack.mjs'
import { freePort, runProgram, startServer, waitUntilReady } from '../store/servers/child.mjs'
import { RedisProcess, until, ZooKeeperEnsemble } from '../test-cluster.mjs'
import { makeCertificate } from './certificate.mjs'
/** @import { Start } from './contenders.mjs' */

/** The first start creates a store on each disk, of which there may be 24. */
const startMsMax = 120_000

/** @param {string} checkout */
export const programIn = (checkout) => join(checkout, 'packages/store/bin/backpack.cjs')

/**
 * A cluster with the bucket, but without a coordinator. Its shards have two stores each, and its daemons sign their requests.
 * @param {Parameters<Start>[0] & { shardCount: number }} settings @param {Parameters<Start>[1]} scope
 */
export async function startShards({ work, checkout, shardCount }, scope) {
  const shards = Object.fromEntries(range(shardCount, 1).map((id) => [id, [2 * id - 1, 2 * id]]))
  const base = await startBase({ work, checkout, shards, secret: randomUUID() }, scope)
  const tokenPath = join(work, 'token')
  writeFileSync(tokenPath, token, { mode: 0o600 })
  await base.administer('bucket', 'add', bucket)
  await base.administer('bucket', 'allow', bucket, user, '--write', '--token-file', tokenPath)
  return base
}

/** @param {number} shardCount @returns {Start} */
export const startCluster = (shardCount) => async (place, scope) => {
  const base = await startShards({ ...place, shardCount }, scope)
  const port = await freePort()
  const coordinator = await base.startCoordinator('--s3', `127.0.0.1:${port}`)
  return { port, pids: [...coordinator.pids, ...base.pids] }
}

/**
 * `backpack start`, with one copy unless `options` add more.
 * @param {Parameters<Start>[0] & { options?: readonly string[], env?: object }} settings @param {Parameters<Start>[1]} scope
 */
export async function startOneProcess({ work, checkout, options = [], env: given }, scope) {
  const port = await freePort()
  const args = [programIn(checkout), 'start', work, '--port', String(port)]
  const env = { ...given, BACKPACK_ACCESS_KEY: user, BACKPACK_SECRET_KEY: token, BACKPACK_BUCKET: bucket }
  const child = startServer(process.execPath, [...args, ...options], { env })
  scope.defer(child.stop)
  const label = 'backpack start'
  await waitUntilReady(child, label, async () => child.output().includes('Ctrl-C stops it'), startMsMax)
  return { port, pids: [child.pid], label, stop: child.stop, child }
}

/** The options of `backpack start` for shards with a copy on each of `copies` disks. @param {string[]} paths @param {number} copies */
export function diskOptions(paths, copies) {
  return [
    ...paths.slice(0, copies).flatMap((path) => ['--disk', path]),
    ...range(paths.length / copies - 1, 1).flatMap((at) => [
      '--grow',
      paths.slice(at * copies, (at + 1) * copies).join(','),
    ]),
  ]
}

/** `backpack start` with two copies. Its disks are directories of one file system. @param {number} diskCount @returns {Start} */
export const startOnDisks =
  (diskCount, { isTls = false } = {}) =>
  async ({ work, checkout }, scope) => {
    const paths = range(diskCount, 1).map((number) => join(work, `disk-${number}`))
    for (const path of paths) mkdirSync(path, { recursive: true })
    const options = [...diskOptions(paths, 2), ...(isTls ? await tlsOptions(work) : [])]
    return startOneProcess({ work: join(work, 'data'), checkout, options }, scope)
  }

/** @param {string} work */
async function tlsOptions(work) {
  const { certFile, keyFile } = await makeCertificate(work)
  return ['--tls-cert', certFile, '--tls-key', keyFile]
}

/** The two data machines of a cluster, as processes on loopback. The first one gets the requests. @type {Start} */
export async function startMachines({ work, checkout }, scope) {
  const zookeeper = await scope.use(ZooKeeperEnsemble.start())
  const redises = [await scope.use(RedisProcess.start()), await scope.use(RedisProcess.start())]
  const secretPath = join(work, 'secret')
  writeFileSync(secretPath, randomUUID(), { mode: 0o600 })
  /** @param {string} name */
  const start = async (name) => {
    const options = [
      ...['--advertise', '127.0.0.1', '--store-port', String(await freePort())],
      ...['--zookeeper', zookeeper.connectString, '--cluster-secret-file', secretPath],
      ...['--redis', redises.map(({ address }) => address).join()],
    ]
    return startOneProcess({ work: join(work, name), checkout, options }, scope)
  }
  const [one, two] = [await start('one'), await start('two')]
  const status = [programIn(checkout), 'status', '--json', '--file', join(work, 'one')]
  const isHealthy = async () => {
    const { alarms, servers } = JSON.parse(await runProgram(process.execPath, status, startMsMax))
    return alarms.length === 0 && servers.length === 2
  }
  await until(isHealthy, 'both machines have a copy', startMsMax)
  const services = [...zookeeper.ids.map((id) => zookeeper.pidOf(id)), ...redises.map(({ pid }) => pid)]
  return { port: one.port, pids: [...one.pids, ...two.pids, ...services] }
}

/** @param {{ isTls: boolean, workers?: string | undefined }} settings @returns {Start} */
export const startWith =
  ({ isTls, workers }) =>
  async ({ work, checkout }, scope) => {
    const options = workers === undefined ? [] : ['--workers', workers]
    if (isTls) options.push(...(await tlsOptions(work)))
    return startOneProcess({ work: join(work, 'data'), checkout, options }, scope)
  }

/** One store with its own API, which has no signatures, MD5 sums or listings. @type {Start} */
export const startBareStore = ({ work, checkout }, scope) =>
  scope.use(startBackpack({ data: work, root: checkout }))
