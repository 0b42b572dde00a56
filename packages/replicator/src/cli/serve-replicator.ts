// Runs the daemon, from reading the model to finishing the last task.
import {
  clusterError,
  type DaemonLifecycle,
  listenError,
  printLine,
  printNote,
  runDaemon,
  untilCluster,
} from '@backpack/command-line'
import { isReachable, type Secret } from '@backpack/protocol'
import type { DaemonLog, RedisAccess } from '@backpack/system'
import { pino } from 'pino'
import { Replicator } from '../replicator.js'
import type { ServeArguments } from './serve-arguments.js'

export interface DaemonSettings extends ServeArguments {
  readonly clusterSecret: Secret | undefined
  readonly redis: RedisAccess
}

/**
 * Works until `signal` aborts, then finishes the tasks in flight and returns 0. Throws CliError when it cannot read the cluster's
 * model or cannot listen.
 */
export async function serveReplicator(settings: DaemonSettings, signal: AbortSignal): Promise<number> {
  const { zkServers, zkRoot, logLevel } = settings
  const log = pino({ level: logLevel })
  const life: DaemonLifecycle<Replicator> = {
    log,
    finishing: 'finishing the tasks in progress',
    open: () => open(settings, log),
    async serve(replicator) {
      await untilCluster(replicator, settings, signal)
      if (signal.aborted) return
      await replicator.watchProcess({ log, host: settings.host, port: settings.port })
      printLine('Replicator is ready!')
      for (const problem of replicator.snapshot.problems) printNote(`The model: ${problem}`)
      if (replicator.url !== undefined) printNote(`Metrics: ${replicator.url}/-/metrics`)
      warnWhenReachable(settings, log)
      printLine('Replicator started!')
      log.info({ zkServers, zkRoot, url: replicator.url }, 'started')
    },
    close: (replicator) => replicator.close(),
  }
  return runDaemon(life, signal)
}

async function open(settings: DaemonSettings, log: DaemonLog): Promise<Replicator> {
  const { zkServers, zkRoot, concurrency, host, port, redis } = settings
  try {
    return await Replicator.open({
      cluster: { zookeeper: zkServers, root: zkRoot },
      log,
      host,
      port,
      concurrency,
      redis: { ...redis, password: redis.password?.reveal() },
      clusterSecret: settings.clusterSecret?.revealAll(),
      bandwidthBytesPerSecond: settings.bandwidth,
      repairEveryMs: settings.repairEvery,
      keepTombstonesMs: settings.keepTombstones,
    })
  } catch (cause) {
    throw listenError(clusterError(cause), { host, port: port ?? 0, areOptions: true })
  }
}

/** The replicator serves only harmless pages. But if other machines can reach them, they can probably reach the stores too. */
function warnWhenReachable({ host, port, clusterSecret }: DaemonSettings, log: DaemonLog): void {
  if (clusterSecret !== undefined || port === undefined) return
  if (!isReachable(host)) return
  log.warn({ host }, 'listening on a non-loopback address without a cluster secret')
  printNote(`Warning: other machines can reach ${host}, and the stores do not authenticate writes.`)
  printNote('Give stores, coordinators and replicators a secret with --cluster-secret-file.')
}
