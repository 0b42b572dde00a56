// Opens a core for a command that works on the stores directly, as a coordinator does.
import { closeAll, type Closer, type ClusterTree, isOneProcess, readCluster } from '@backpack/cluster-model'
import { pathArgument, readRedisAccess, redisAccessArguments } from '@backpack/command-line'
import { ClusterError, messageOf, type Secret } from '@backpack/protocol'
import { inspectWithOwnWorkers } from '@backpack/coordinator/internal'
import {
  type CoordinatorOptions,
  type Core,
  openCore,
  resolveOptions,
  signTasks,
  type TaskSink,
} from '@backpack/coordinator/core'
import * as z from 'zod'
import { clusterSecretOf, clusterShape, withCluster } from './cluster-options.js'
import { coordinatorUrls } from './coordinator-urls.js'
import { requestJson } from './request-json.js'
import { openIfStopped } from './stopped-server.js'

/** To be spread into the schema of the command. */
export const coreShape = {
  clusterSecretFile: pathArgument.optional(),
  ...redisAccessArguments,
  ...clusterShape,
}

/** No client is waiting, so a slow store times out later than in a daemon. */
const limits = { connectMs: 10_000, probeAnswerMs: 20_000, statsAnswerMs: 10_000, readSilenceMsMax: 20_000 }

export type CoreArguments = z.output<z.ZodObject<typeof coreShape>>

interface CoreOptions extends Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> {
  /** Ends the wait for a stopped server's directory and stores. */
  readonly signal?: AbortSignal | undefined
  /**
   * False for the commands that `backpack-cluster` had in 1.2.0: they fail on a stopped server, and on a running one their writes need every
   * node of the shard. Default: true.
   */
  readonly opensStopped?: boolean
}

/**
 * Calls `work` with a core for a cluster, a running server or a stopped one. A stopped server's stores, queue and replicator run in this
 * process until `work` ends. A running server queues the copies that the command cannot make.
 */
export async function withCore<Result>(
  args: CoreArguments,
  work: (core: Core) => Promise<Result>,
  { signal, opensStopped = true, ...options }: CoreOptions = {},
): Promise<Result> {
  const allLimits = { ...limits, ...options.limits }
  const server = opensStopped ? await openIfStopped(args, { limits: allLimits, signal }) : undefined
  if (server === undefined)
    return withOwnCore(args, work, { ...options, limits: allLimits, usesServerQueue: opensStopped })
  try {
    return await work(server.core)
  } finally {
    await server.close()
  }
}

async function withOwnCore<Result>(
  args: CoreArguments,
  work: (core: Core) => Promise<Result>,
  {
    usesServerQueue,
    ...options
  }: Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> & { usesServerQueue: boolean },
): Promise<Result> {
  const secret = await clusterSecretOf(args)
  const access = await readRedisAccess(args)
  const redis = { ...access, password: access.password?.reveal() }
  return withCluster(args, async (tree) => {
    const closers: Closer[] = []
    try {
      const isServer = usesServerQueue && isOneProcess(await readCluster(tree))
      const taskSink = isServer && secret !== undefined ? serverQueue(tree, secret) : undefined
      const given = { ...options, cluster: tree, redis, clusterSecret: secret?.revealAll(), taskSink }
      const core = await openCore(resolveOptions({ ...given, isCommand: true }), closers)
      inspectWithOwnWorkers(core, closers)
      return await work(core)
    } finally {
      await closeAll(closers)
    }
  })
}

/** Sends tasks to the queue in the process of a running server. One of 1.2.0 has no such route, so its queue counts as unreachable. */
function serverQueue(tree: ClusterTree, secret: Secret): TaskSink {
  return {
    async push(tasks) {
      try {
        const snapshot = await readCluster(tree)
        const [url] = coordinatorUrls(snapshot)
        if (url === undefined) throw new Error('it is not running')
        const request = { url, path: '/-/queue/tasks', body: signTasks(tasks, secret), signWith: snapshot }
        await requestJson(z.object({}), { ...request, timeoutMs: limits.probeAnswerMs })
      } catch (error) {
        throw new ClusterError('QUEUE_AWAY', `The server did not queue the copies: ${messageOf(error)}`)
      }
    },
  }
}
