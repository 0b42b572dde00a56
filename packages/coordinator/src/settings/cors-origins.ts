// The arguments of `bucket cors`, which the console sends too.
import type { BucketSettings } from '@backpack/cluster-model'
import * as z from 'zod'

const preflightCacheSeconds = 3_600
/** The response to an upload has them if the image was measured. */
const imageHeaders = ['width', 'height', 'type', 'thumbhash'].map((name) => `x-amz-meta-image-${name}`)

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
    exposeHeaders: ['ETag', ...imageHeaders],
    maxAgeSeconds: preflightCacheSeconds,
  }
  return { cors: origins.length === 0 ? [] : [rule] }
}
