// Runs `backpack-images`: a coordinator that has no other listener than the one for pictures.
import {
  type DaemonLifecycle,
  parseArguments,
  printLine,
  printNote,
  readClusterSecret,
  readRedisAccess,
  runDaemon,
  untilCluster,
  uploadLimitsOf,
} from '@backpack/command-line'
import { isReachable } from '@backpack/protocol'
import { watchLimits } from '@backpack/system'
import { pino } from 'pino'
import { allowListWarning } from '../api/images/allow-list-warning.js'
import type { Coordinator } from '../coordinator.js'
import type { Core } from '../core/index.js'
import { serveSchema } from './serve-arguments.js'
import { listen, open } from './serve-coordinator.js'

/** Runs the daemon until `signal` is aborted, and returns its exit code. */
export async function runServeImages(given: unknown, signal: AbortSignal): Promise<number> {
  const args = parseArguments(serveSchema, given)
  const { zkServers, zkRoot, listenHost: host, listenPort: port, config: configFile } = args
  const clusterSecret = await readClusterSecret(args.clusterSecretFile)
  const redis = await readRedisAccess(args)
  const log = pino({ level: args.logLevel })
  let closeLimits: (() => Promise<void>) | undefined
  const lifecycle: DaemonLifecycle<Coordinator> = {
    log,
    finishing: 'finishing the requests in progress',
    open: () =>
      open({
        cluster: { zookeeper: zkServers, root: zkRoot },
        redis: { ...redis, password: redis.password?.reveal() },
        clusterSecret: clusterSecret?.revealAll(),
        images: { configFile },
        s3Domains: args.s3Domain,
        trustedProxies: args.trustedProxy,
        requestLog: args.requestLog,
        limits: uploadLimitsOf(args),
        log,
      }),
    async serve(coordinator) {
      const { url } = await listen({ host, port }, (address) => coordinator.listenImages(address))
      await untilCluster(coordinator, args, signal)
      if (signal.aborted) return
      closeLimits = watchLimits((coordinator.core as Core).status.jobs, 'backpack-images')
      printLine(`image server is ready!\nListening to ${url}`)
      const unrestricted = coordinator.allowsAnyVariant
        ? allowListWarning(coordinator.snapshot, { option: '--config' })
        : undefined
      if (isReachable(host) && configFile === undefined)
        printNote(
          `Warning: anyone who can reach ${host} can request any dimensions. List the widths of your site in --config.`,
        )
      else if (unrestricted !== undefined) printNote(`Warning: ${unrestricted.says}. ${unrestricted.remedy}.`)
    },
    async close(coordinator) {
      await closeLimits?.()
      await coordinator.close()
    },
  }
  return runDaemon(lifecycle, signal)
}
