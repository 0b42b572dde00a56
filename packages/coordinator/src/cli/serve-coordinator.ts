// Runs the daemon, from reading the model to responding to the last request.
import {
  type AlertUrls,
  CliError,
  clusterError,
  type DaemonLifecycle,
  imageOptionsOf,
  listenError,
  printLine,
  printNote,
  runDaemon,
  untilCluster,
  uploadLimitsOf,
  workerCountOf,
  notifyOptionsOf,
} from '@backpack/command-line'
import { isReachable, codeOf, type Secret } from '@backpack/protocol'
import type { RedisAccess } from '@backpack/system'
import { pino } from 'pino'
import { Coordinator } from '../coordinator.js'
import type { CombinedOptions, Listening, ListenOptions } from '../api/common/open-port.js'
import type { ServeArguments } from './serve-arguments.js'
import { CombinedCommand } from './serve-combined.js'
import { GatewayCommand } from './serve-gateway.js'
import { type Shard, watchDaemon } from '@backpack/cluster-model'
import type { Core } from '../core/index.js'

export interface DaemonSettings extends ServeArguments {
  readonly clusterSecret: Secret | undefined
  readonly redis: RedisAccess
  readonly urls?: AlertUrls
}

/**
 * Serves until `signal` is aborted, then finishes the requests in flight and returns 0. Throws CliError if it cannot listen
 * or cannot read the cluster's model.
 */
export async function serveCoordinator(settings: DaemonSettings, signal: AbortSignal): Promise<number> {
  const { zkServers, zkRoot, listenHost: host, listenPort: port, logLevel, copies, spool, statsd } = settings
  const { clusterSecret, redis, spoolReserveBytes } = settings
  const log = pino({ level: logLevel })
  const gateway = settings.config === undefined ? undefined : new GatewayCommand(settings.config)
  const { tlsCert: certFile, tlsKey: keyFile } = settings
  const tls = certFile === undefined || keyFile === undefined ? undefined : { certFile, keyFile }
  const combined = settings.combined && new CombinedCommand({ ...settings.combined, tls })
  const workers = workerCountOf(settings.workers)
  const cluster = { zookeeper: zkServers, root: zkRoot }
  const options = {
    copies,
    images: imageOptionsOf(settings),
    limits: uploadLimitsOf(settings),
    ...(clusterSecret === undefined ? {} : { clusterSecret: clusterSecret.revealAll() }),
    ...(spool === undefined ? {} : { spoolDirectory: spool }),
    spoolReserveBytes,
    s3Domains: settings.s3Domain,
    trustedProxies: settings.trustedProxy,
    encryptedDisks: settings.encryptedDisks,
    requestLog: settings.requestLog,
    ...(statsd === undefined ? {} : { statsd }),
  }

  async function listenForBuckets(coordinator: Coordinator) {
    const { s3 } = settings
    if (workers === 1) {
      const s3Url = s3 && (await listen(s3, (address) => coordinator.listenS3(address))).url
      return { s3Url, combinedUrl: await combined?.listen((address) => coordinator.listenCombined(address)) }
    }
    const { serveWithWorkers } = await import('../workers/serve-with-workers.js')
    let s3Url: string | undefined
    const start = async (address?: CombinedOptions) => {
      const listening = await serveWithWorkers(coordinator, workers, {
        cluster,
        options,
        s3,
        combined: address,
      }).catch((cause: unknown) => {
        throw s3 !== undefined && (address === undefined || (cause as { port?: number }).port === s3.port)
          ? listenError(cause, s3)
          : cause
      })
      s3Url = listening.s3Url
      return listening
    }
    const combinedUrl = combined === undefined ? void (await start()) : await combined.listen(start)
    return { s3Url, combinedUrl }
  }

  let stopWatching: (() => Promise<void>) | undefined
  const lifecycle: DaemonLifecycle<Coordinator> = {
    log,
    finishing: 'finishing the requests in progress',
    open: () => open({ ...options, cluster, log, redis: { ...redis, password: redis.password?.reveal() } }),
    async serve(coordinator) {
      await gateway?.listen(coordinator, { host, port })
      const { s3Url, combinedUrl } = await listenForBuckets(coordinator)
      const { url } = await listen({ host, port }, (address) => coordinator.listen(address))
      await untilCluster(coordinator, settings, signal)
      if (signal.aborted) return
      const { jobs } = (coordinator.core as Core).status
      stopWatching = await watchDaemon(coordinator.tree, {
        daemonName: 'backpack-coordinator',
        jobs,
        log,
        host,
        port,
      })
      coordinator.notify(notifyOptionsOf(settings.urls))
      for (const problem of coordinator.snapshot.problems) printNote(`The model: ${problem}`)
      // Whoever waits for these lines may send requests at once, so nothing can fail after them. They are printed in one
      // write, because log lines go to the same output and could come between them.
      const lines = [
        `coordinator is ready!\nListening to ${url}`,
        s3Url && `S3: ${s3Url}`,
        combinedUrl && `S3 and images: ${combinedUrl}`,
      ]
      printLine(lines.filter((line) => line !== undefined).join('\n'))
      warnWhenReachable(host, coordinator, clusterSecret)
      if (settings.s3 !== undefined) warnOfS3(settings.s3.host, coordinator)
      combined?.warn(coordinator)
      gateway?.print(coordinator, { warnOfSecret: clusterSecret === undefined && !isReachable(host) })
      log.info({ url, zkServers, zkRoot }, 'listening')
    },
    async close(coordinator) {
      await stopWatching?.()
      await coordinator.close()
      gateway?.close()
      combined?.close()
    },
  }
  return runDaemon(lifecycle, signal)
}

export async function open(options: Parameters<typeof Coordinator.open>[0]): Promise<Coordinator> {
  try {
    return await Coordinator.open(options)
  } catch (cause) {
    if (codeOf(cause) !== 'SPOOL_FAILED') throw clusterError(cause)
    throw new CliError((cause as Error).message, { advice: 'Choose another directory with --spool.', cause })
  }
}

export async function listen(
  address: ListenOptions,
  start: (address: ListenOptions) => Promise<Listening>,
): Promise<Listening> {
  try {
    return await start(address)
  } catch (cause) {
    throw listenError(cause, address)
  }
}

function warnOfS3(host: string, { snapshot }: Coordinator): void {
  if (!isReachable(host)) return
  printNote(`Warning: S3 listens on ${host} without HTTPS: photos and links can be read in transit.`)
  const buckets = [...snapshot.buckets.values()]
  const open = buckets.filter(({ access }) => access === 'open').map(({ name }) => name)
  if (open.length > 0)
    printNote(`Anyone who can reach it can read, add and delete every photo of: ${open.join(', ')}.`)
  const lists = [...buckets, ...snapshot.shards.values(), { access: snapshot.adminAccess }]
  if (lists.every(({ access }) => access === 'open'))
    printNote('Anyone can create buckets, because the cluster has no ACL.')
}

function warnWhenReachable(host: string, { snapshot }: Coordinator, clusterSecret: Secret | undefined): void {
  if (!isReachable(host)) return
  printNote(`Warning: anyone who can reach ${host} on this port ${mayDo([...snapshot.shards.values()])}.`)
  if (clusterSecret === undefined) {
    printNote(
      'The stores do not authenticate writes: give the stores and the coordinator a secret with --cluster-secret-file.',
    )
  }
  printNote('Restrict access to your own servers with a firewall or an authenticating proxy.')
}

/**
 * Says in words what anybody who can reach the port of the 2013 API may do. Only shards with an ACL check who the client is.
 * Continues a sentence that begins with `whoever reaches it`.
 */
export function mayDo(shards: readonly Pick<Shard, 'access'>[]): string {
  const open = shards.filter(({ access }) => access === 'open').length
  // A cluster without shards counts as open, because its first shard will be.
  if (open === shards.length) return 'can read, add and delete every photo'
  if (open === 0) return "can see the cluster's layout; its shards require signatures"
  return `can read, add and delete every photo of ${open} of ${shards.length} shards: they have no ACL`
}
