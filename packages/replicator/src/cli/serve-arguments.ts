// The arguments and options of `backpack-replicator`.
import {
  durationArgument,
  listenPortArgument,
  logLevelArgument,
  pathArgument,
  redisAccessArguments,
  rateArgument,
  wholeNumberArgument,
} from '@backpack/command-line'
import * as z from 'zod'

const concurrencyMax = 256

export const serveSchema = z.object({
  zkServers: z.string().min(1, 'must be host:port, or several separated by commas'),
  zkRoot: z.string().startsWith('/', 'must begin with a slash'),
  concurrency: wholeNumberArgument({ min: 1, max: concurrencyMax }).optional(),
  bandwidth: rateArgument.refine((sizeBytes) => sizeBytes > 0, 'must be more than 0').optional(),
  host: z.string().min(1, 'must be an address or host name'),
  port: listenPortArgument.optional(),
  repairEvery: durationArgument.optional(),
  keepTombstones: durationArgument.refine((ms) => ms > 0, 'must be more than 0').optional(),
  clusterSecretFile: pathArgument.optional(),
  ...redisAccessArguments,
  logLevel: logLevelArgument,
})

export type ServeArguments = z.output<typeof serveSchema>
