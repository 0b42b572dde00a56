// Runs `backpack serve`, from opening the store to responding to the last request.
import {
  actAsOwner,
  type DaemonLifecycle,
  exitCodes,
  listenError,
  printNote,
  runDaemon,
  uploadLimitsOf,
  CliError,
} from '@backpack/command-line'
import { isReachable, type Secret } from '@backpack/protocol'
import { type Logger, pino } from 'pino'
import { type Daemon, type DaemonOptions, startDaemon } from '../http/start-daemon.js'
import type { StoreOptions } from '../engine/options.js'
import { Store } from '../store.js'
import { refuseDirectoryOf2013 } from './open-store.js'
import { isRetiredSecret, readModelCopy } from '@backpack/store-client'
import {
  countOf,
  CrashCount,
  formatBytes,
  type PeriodicJob,
  runningFileIn,
  watchInstallation,
  watchLimits,
} from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

export interface DaemonSettings {
  readonly directory: string
  readonly host: string
  readonly port: number
  readonly store: Omit<StoreOptions, 'path' | 'log' | 'onFatal'>
  readonly logLevel: string
  readonly clusterSecret: Secret | undefined
  /** Undefined if the secret comes from the environment. */
  readonly clusterSecretFile: string | undefined
  readonly redirectToken: Secret | undefined
  readonly refuseUnsignedReads: boolean
  readonly connectionsMax?: number | undefined
  readonly uploadSilence?: number | undefined
  readonly uploadRate?: number | undefined
}

export interface TriedStore {
  /** With a slash at the end. */
  readonly url: string
  readonly hasSecret: boolean
  /** Undefined if the secret comes from the environment. */
  readonly clusterSecretFile: string | undefined
  readonly refuseUnsignedReads: boolean
}

/**
 * Serves until `signal` is aborted. Then it finishes the requests in flight, closes the store and returns 0. Throws CliError if
 * it cannot listen, and the errors of Store.open(). If the store cannot continue, the process exits with 70.
 */
export async function serveStore(settings: DaemonSettings, signal: AbortSignal): Promise<number> {
  const { directory, host, port, logLevel, clusterSecret, redirectToken, refuseUnsignedReads } = settings
  refuseDirectoryOf2013(directory)
  await refuseTakenOver(directory, clusterSecret)
  actAsOwner(directory)
  const log = pino({ level: logLevel })
  const onFatal = (error: Error) => {
    log.fatal({ err: error }, 'the store cannot continue')
    printNote(`The store is stopping after a fatal error: ${error.message}`)
    process.exit(exitCodes.internal)
  }
  let daemon: Daemon | undefined
  let crashes: CrashCount | undefined
  let installation: PeriodicJob | undefined
  let closeLimits: (() => Promise<void>) | undefined
  const lifecycle: DaemonLifecycle<Store> = {
    log,
    finishing: 'finishing the requests in progress',
    open: () => Store.open({ path: directory, log, onFatal, ballast: true, ...settings.store }),
    async serve(store) {
      // A takeover may have finished just before the store was locked.
      await refuseTakenOver(directory, clusterSecret)
      const daemonName = 'backpack serve'
      installation = watchInstallation(store.jobs, daemonName)
      closeLimits = watchLimits(store.jobs, daemonName)
      crashes = await CrashCount.open(runningFileIn(directory), { daemonName, jobs: store.jobs, log })
      daemon = await listen({
        store,
        host,
        port,
        log,
        refuseUnsignedReads,
        limits: uploadLimitsOf(settings),
        ...(clusterSecret === undefined ? {} : { clusterSecret: clusterSecret.revealAll() }),
        ...(redirectToken === undefined ? {} : { redirectToken: redirectToken.revealAll() }),
      })
      log.info({ url: daemon.url, directory, durability: settings.store.durability }, 'listening')
      await announce(store, daemon, settings)
      reportAccess(settings, log)
    },
    async close(store) {
      await daemon?.drain()
      await installation?.close()
      await closeLimits?.()
      await (daemon === undefined ? crashes?.abandon() : crashes?.close())
      await store.close()
    },
  }
  return runDaemon(lifecycle, signal)
}

async function listen(options: DaemonOptions): Promise<Daemon> {
  const { host, port } = options
  try {
    return await startDaemon(options)
  } catch (cause) {
    throw listenError(cause, { host, port, areOptions: true })
  }
}

async function announce(
  store: Store,
  { url, port }: Daemon,
  { host, directory, clusterSecret, ...access }: DaemonSettings,
): Promise<void> {
  const { volumes, usedBytes } = await store.stats()
  const everywhere = host === '0.0.0.0' || host === '::'
  const near = everywhere ? `http://127.0.0.1:${port}/` : url
  printNote(
    `Serving ${directory} at ${url} (${countOf(volumes.length, 'volume')}, ${formatBytes(usedBytes)})`,
  )
  printNote(tryIt({ ...access, url: near, hasSecret: clusterSecret !== undefined }))
  printNote('Ctrl-C stops it.')
}

function reportAccess(settings: DaemonSettings, log: Logger): void {
  const { host, clusterSecret, redirectToken, refuseUnsignedReads } = settings
  if (!isReachable(host)) {
    if (redirectToken === undefined || clusterSecret !== undefined) return
    log.warn({ host }, 'gateways redirect clients to a store without a cluster secret')
    printNote('Warning: clients that a gateway redirects here can overwrite and delete every blob.')
    printNote('Set a secret with --cluster-secret-file.')
    return
  }
  if (clusterSecret !== undefined) {
    log.info({ host, refuseUnsignedReads }, 'listening beyond this machine; writes need the cluster secret')
    if (!refuseUnsignedReads) {
      printNote(
        `Anyone who can reach ${host} on this port can read blobs. --refuse-unsigned-reads prevents that.`,
      )
    }
    return
  }
  log.warn({ host }, 'listening beyond this machine without a cluster secret')
  const anything = refuseUnsignedReads ? 'overwrite and delete' : 'read, overwrite and delete'
  printNote(`Warning: anyone who can reach ${host} on this port can ${anything} every blob.`)
  printNote('Set a secret with --cluster-secret-file, and restrict access to your own servers')
  printNote('with a firewall or an authenticating proxy.')
}

/**
 * After a takeover, the replaced server must not reach a store again through an old `backpack serve` unit. The exit code is that
 * of a wrong command line, so that systemd does not retry.
 */
async function refuseTakenOver(directory: string, clusterSecret: Secret | undefined): Promise<void> {
  const has = (file: string) => existsSync(join(directory, file))
  if (!has('model.json')) return
  if (has('cluster.json') && !has('migrated.json')) {
    throw new CliError(`${directory} is the data directory of a server since \`backpack takeover\`.`, {
      advice: `Disable this service, and run: backpack start ${directory}`,
      exitCode: exitCodes.usage,
    })
  }
  // A file that cannot be read must not keep the photos from being served. /-/model reports it.
  const copy = await readModelCopy(directory).catch(() => undefined)
  if (typeof copy === 'object' && clusterSecret !== undefined && isRetiredSecret(clusterSecret, copy)) {
    throw new CliError('This cluster secret belongs to a server that was replaced by `backpack takeover`.', {
      advice: 'Use only the file cluster-secret from the data directory of the new server.',
      exitCode: exitCodes.usage,
    })
  }
}

/** Makes a line with which a user can try a new store. Pasted into a shell, it stores a text and shows it. */
export function tryIt({ url, hasSecret, clusterSecretFile, refuseUnsignedReads }: TriedStore): string {
  const blob = `'${url}hello.txt'`
  if (!hasSecret) {
    const put = `curl -X PUT --data 'hello' ${blob}`
    // This store serves only signed links, and only a gateway makes them. So there is no line to read the text.
    return refuseUnsignedReads ? `Try it: ${put}` : `Try it: ${put} && curl ${blob}`
  }
  const where = clusterSecretFile === undefined ? ' where BACKPACK_CLUSTER_SECRET is set' : ''
  const secret = clusterSecretFile === undefined ? '' : ` --cluster-secret-file ${quoted(clusterSecretFile)}`
  const options = `--url '${url}'${secret}`
  const put = `echo hello | backpack upload - --name hello.txt ${options}`
  const get = refuseUnsignedReads ? `backpack get hello.txt ${options}` : `curl ${blob}`
  return `Try it${where}: ${put} && ${get}`
}

function quoted(path: string): string {
  return `'${path.replaceAll("'", `'\\''`)}'`
}
