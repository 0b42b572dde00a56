// The arguments of `bucket cors`, which the console sends too.
import type { BucketSettings } from '@backpack/cluster-model'
import { measurementHeaders } from '@backpack/protocol'
import * as z from 'zod'

const preflightCacheSeconds = 3_600

const origin = z
  .string()
  .regex(/^(?:\*|[a-z][\w+.-]*:\/\/[^/\s]+\/?)$/, "must be like https://example.com, without a path, or '*'")
  .transform((text) => text.replace(/\/$/, ''))

export const corsSchema = z.object({ origins: z.array(origin).default([]) })

export function corsSettings({ origins }: z.output<typeof corsSchema>): Pick<BucketSettings, 'cors'> {
  const methods = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE']
  const rule = {
    origins,
    methods,
    headers: ['*'],
    exposeHeaders: ['ETag', ...measurementHeaders],
    maxAgeSeconds: preflightCacheSeconds,
  }
  return { cors: origins.length === 0 ? [] : [rule] }
}
