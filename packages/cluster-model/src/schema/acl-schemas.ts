// Who may use a shard or a named bucket, in the tree and in Backrunner's bucket file. A token becomes a Secret when it is read.
import { Secret, bucketNameRule, isBucketName, isNamespace } from '@backpack/protocol'
import { bucketSettingsShape, originOptionsSchema } from './bucket-settings.js'
import { migrateBuckets } from './migrate-buckets.js'
import { idSchema } from './znode-schemas.js'
import * as z from 'zod'

const usersMax = 10_000
/** Their digests take a third of the 1,000,000 bytes that a znode holds. */
export const revokedKeysMax = 10_000
export const provisionedKeysMax = 100

/** Lone surrogates are refused, because no request can contain them. */
const userSchema = z
  .string()
  .regex(/^[^\p{Cc}\p{Cs}]{1,128}$/u, 'must have 1 to 128 characters, none of control')

const tokenSchema = z
  .string()
  .min(1, 'must not be empty')
  .max(4096)
  .transform((text) => new Secret(text))

export const aclEntryShape = {
  user: userSchema,
  token: tokenSchema,
  /** A sum of aclFlags. */
  flags: z.int().min(0).max(7, 'must be a sum of 1, 2 and 4'),
}

/** A list of entries with at most one for each user. */
export function aclListOf<Entry extends z.ZodType<{ readonly user: string }>>(entry: Entry) {
  return z
    .array(entry)
    .max(usersMax)
    .superRefine((entries, context) => {
      const seen = new Set<string>()
      for (const [index, { user }] of entries.entries()) {
        const message = `${JSON.stringify(user)} appears twice`
        if (seen.has(user)) context.addIssue({ code: 'custom', path: [index, 'user'], message })
        seen.add(user)
      }
    })
}

/** What a bucket has besides its users. 0 means no limit, as in Backrunner's bucket file. */
export const bucketLimitShape = {
  flags: z.int().optional(),
  'max-size': z.int().min(0).optional(),
  'max-key-num': z.int().min(0).optional(),
}

/** `/shard-acl-<id>` and `/admin-acl`: an entry of Backrunner's bucket file without its groups. */
export const shardAclSchema = z.looseObject({
  acl: aclListOf(z.looseObject(aclEntryShape)),
  ...bucketLimitShape,
  /** Only in `/admin-acl`, like the next two. Set permanently once a one-process server has had a key. */
  requires_keys: z.boolean().optional(),
  /** The keys that starts of a one-process server have created, each with the digest of its current secret. */
  provisioned_keys: z.array(z.looseObject({ user: userSchema, digest: z.string() })).optional(),
  /** The digests of the keys that no start may create again. */
  revoked_keys: z.array(z.string()).optional(),
  /** Only in `/admin-acl`. limited-keys.ts parses it. */
  metrics_keys: z.unknown().optional(),
})

export type ShardAclEntry = z.output<typeof shardAclSchema>

const bucketSchema = z.looseObject({
  /** In the order in which they were added. None is ever removed, because it may have photos. */
  shards: z.array(z.looseObject({ id: idSchema, writableAtMs: z.number().optional() })),
  /** Whether each shard that is enabled joins it. */
  grows: z.boolean(),
  acl: aclListOf(z.looseObject(aclEntryShape)),
  ...bucketSettingsShape,
  /** The credentials of its origin. They are no setting, so that no snapshot and no report has them. */
  originKey: z.object({ id: z.string(), secret: z.string() }).optional(),
  /** `origin.options` of a snapshot. */
  originOptions: originOptionsSchema.optional(),
  /** Where its events go. Like `originKey`, it is no setting. */
  eventTarget: z.object({ url: z.string(), secret: z.string() }).optional(),
  /** The header `Authorization` of its events. */
  eventAuthorization: z.string().optional(),
  createdAtMs: z.number(),
  /** The keys that starts of a one-process server have made writers. They do so only once. */
  provisionedKeys: z.array(z.string()).optional(),
  /** Whether the last start of a one-process server asked for public reading. A recovery sets it, so that the option opens nothing. */
  publicRead: z.boolean().optional(),
  /** Who has granted its anonymous access. public-grants.ts parses it, so that a bad record never makes the map unreadable. */
  grants: z.unknown().optional(),
  /** limited-keys.ts parses it. */
  limitedKeys: z.unknown().optional(),
  /** Where the stores keep its photos. Default: the name of the bucket. */
  namespace: z.string().refine(isNamespace, 'must be the namespace of a bucket').optional(),
  /** Set while the bucket is closed to uploads, because it is being deleted. */
  closingId: z.string().optional(),
})

export const bucketsMapSchema = z
  .preprocess(
    migrateBuckets,
    z.object({
      format: z.literal(2),
      buckets: z.record(z.string().refine(isBucketName, `must be ${bucketNameRule}`), bucketSchema),
    }),
  )
  .transform(({ buckets }) => new Map(Object.entries(buckets)))

export type BucketEntry = z.output<typeof bucketSchema>
export type BucketsMap = ReadonlyMap<string, BucketEntry>
