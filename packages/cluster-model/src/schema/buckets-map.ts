// `/buckets-map`: the named buckets, with their shards, users and CORS rules.
import { bucketNameRule, isBucketName } from '@backpack/protocol'
import * as z from 'zod'
import { aclEntryShape, aclListOf } from './acl-schemas.js'
import { idSchema } from './znode-schemas.js'

const words = z
  .array(z.string().regex(/^[!-~]{1,255}$/, 'must be 1 to 255 characters without spaces'))
  .max(100)

export const corsRulesSchema = z
  .array(
    z.object({
      id: z.string().max(255).optional(),
      origins: words.min(1),
      methods: z.array(z.enum(['GET', 'HEAD', 'PUT', 'POST', 'DELETE'])).min(1),
      headers: words,
      exposeHeaders: words,
      maxAgeSeconds: z.int().min(0).optional(),
    }),
  )
  .max(100)

const bucketSchema = z.looseObject({
  /** In the order in which they were added. None is ever removed, because it may have photos. */
  shards: z.array(z.looseObject({ id: idSchema, writableAtMs: z.number().optional() })),
  /** Whether each shard that is enabled joins it. */
  grows: z.boolean(),
  acl: aclListOf(z.looseObject(aclEntryShape)),
  cors: corsRulesSchema,
  createdAtMs: z.number(),
  /** The keys that starts of a one-process server have made writers. They do so only once. */
  provisionedKeys: z.array(z.string()).optional(),
  /** Whether the last start of a one-process server asked for public reading. */
  publicRead: z.boolean().optional(),
})

export const bucketsMapSchema = z
  .record(z.string().refine(isBucketName, `must be ${bucketNameRule}`), bucketSchema)
  .transform((byName) => new Map(Object.entries(byName)))

export type BucketEntry = z.output<typeof bucketSchema>
export type BucketsMap = ReadonlyMap<string, BucketEntry>
