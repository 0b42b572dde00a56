// Opens a core for a command that works on the stores directly, as a coordinator does.
import { closeAll, type Closer } from '@backpack/cluster-model'
import { pathArgument, readRedisAccess, redisAccessArguments } from '@backpack/command-line'
import type * as z from 'zod'
import { inspectOnDemand } from '../api/images/inspect-on-demand.js'
import type { ImageContext } from '../api/images/open-images.js'
import { type CoordinatorOptions, type Core, openCore, resolveOptions } from '../core/index.js'
import { clusterSecretOf, clusterShape, withCluster } from './cluster-options.js'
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
  /** False: the stores of a stopped server are unreachable, as the commands of `backpack-cluster` 1.2.0 report them. Default: true. */
  readonly opensStopped?: boolean
}

/**
 * Calls `work` with a core for a cluster, a running server or a stopped one. A stopped server's stores, queue and replicator run in this
 * process until `work` ends. The queue of a running server is out of reach, so a write fails unless every node of its shard accepts it.
 */
export async function withCore<Result>(
  args: CoreArguments,
  work: (core: Core) => Promise<Result>,
  { signal, opensStopped = true, ...options }: CoreOptions = {},
): Promise<Result> {
  const allLimits = { ...limits, ...options.limits }
  const server = opensStopped ? await openIfStopped(args, { limits: allLimits, signal }) : undefined
  if (server === undefined) return withOwnCore(args, work, { ...options, limits: allLimits })
  try {
    return await work(server.coordinator.core)
  } finally {
    await server.close()
  }
}

async function withOwnCore<Result>(
  args: CoreArguments,
  work: (core: Core) => Promise<Result>,
  options: Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'>,
): Promise<Result> {
  const clusterSecret = (await clusterSecretOf(args))?.revealAll()
  const access = await readRedisAccess(args)
  const redis = { ...access, password: access.password?.reveal() }
  return withCluster(args, async (tree) => {
    const closers: Closer[] = []
    try {
      const given = { ...options, cluster: tree, redis, clusterSecret }
      const core = await openCore(resolveOptions(given), closers)
      let images: Promise<ImageContext> | undefined
      const openImages = async () =>
        (await import('../api/images/open-images.js')).openImages(core, {}, closers)
      inspectOnDemand(core, () => (images ??= openImages()))
      return await work(core)
    } finally {
      await closeAll(closers)
    }
  })
}
