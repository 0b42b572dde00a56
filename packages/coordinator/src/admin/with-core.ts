// Opens a core for a command that works on the stores directly, as a coordinator does.
import { closeAll, type Closer } from '@backpack/cluster-model'
import { pathArgument, readRedisAccess, redisAccessArguments } from '@backpack/command-line'
import type * as z from 'zod'
import { inspectOnDemand } from '../api/images/inspect-on-demand.js'
import type { ImageContext } from '../api/images/open-images.js'
import { type CoordinatorOptions, type Core, openCore, resolveOptions } from '../core/index.js'
import { clusterSecretOf, clusterShape, withCluster } from './cluster-options.js'

/** To be spread into the schema of the command. */
export const coreShape = {
  clusterSecretFile: pathArgument.optional(),
  ...redisAccessArguments,
  ...clusterShape,
}

/** No client is waiting, so a slow store times out later than in a daemon. */
const limits = { connectMs: 10_000, probeAnswerMs: 20_000, statsAnswerMs: 10_000, readSilenceMsMax: 20_000 }

export async function withCore<Result>(
  args: z.output<z.ZodObject<typeof coreShape>>,
  work: (core: Core) => Promise<Result>,
  options: Pick<CoordinatorOptions, 'spoolDirectory' | 'limits'> = {},
): Promise<Result> {
  const clusterSecret = (await clusterSecretOf(args))?.revealAll()
  const access = await readRedisAccess(args)
  const redis = { ...access, password: access.password?.reveal() }
  return withCluster(args, async (tree) => {
    const closers: Closer[] = []
    try {
      const given = {
        ...options,
        cluster: tree,
        redis,
        clusterSecret,
        limits: { ...limits, ...options.limits },
      }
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
