// The options of `backpack migrate`.
import { addressListSchema } from '@backpack/cluster-model'
import { listenPortArgument, pathArgument, redisAccessArguments } from '@backpack/command-line'
import { resolve } from 'node:path'
import * as z from 'zod'
import { advertiseArgument } from '../member/member-options.js'

export const migrateSchema = z.object({
  directory: pathArgument,
  zookeeper: z.string({ error: 'is needed, such as one:2181,two:2181,three:2181' }).min(1, 'needs a value'),
  root: z.string().min(1, 'needs a value'),
  redis: z.string({ error: 'is needed, such as one:6379,two:6379' }).pipe(addressListSchema),
  queueKey: z.string().min(1, 'needs a value').max(256),
  store: z.preprocess((given) => [given ?? []].flat(), z.array(z.string())),
  advertise: advertiseArgument.optional(),
  storePort: listenPortArgument.optional(),
  ...redisAccessArguments,
  dryRun: z.boolean(),
  json: z.boolean(),
})

export type MigrateOptions = z.output<typeof migrateSchema>

/** The options for Redis that the printed commands must repeat. */
export function redisOptionsOf({
  redisUser,
  redisPasswordFile,
  redisTls,
  redisCaFile,
}: MigrateOptions): string[] {
  return [
    ...(redisUser === undefined ? [] : ['--redis-user', redisUser]),
    ...(redisPasswordFile === undefined ? [] : ['--redis-password-file', resolve(redisPasswordFile)]),
    ...(redisCaFile === undefined ? [] : ['--redis-ca-file', resolve(redisCaFile)]),
    ...(redisTls === true ? ['--redis-tls'] : []),
  ]
}
