// Reads from Backrunner's bucket file what each bucket should be. Pure.
import { nearestName, parseSize, withUnit } from '@backpack/system'
import * as z from 'zod'
import { type ShardAclEntry, aclEntryShape, aclListOf, bucketLimitShape } from '../../schema/acl-schemas.js'
import { idSchema } from '../../schema/znode-schemas.js'

/** Printed in place of a token. A file made from such output would lock everybody out. */
const maskPattern = /^\*+$/

export interface Bucket {
  /** The id of its shard. */
  readonly id: string
  /** Ids of servers. */
  readonly nodes: readonly string[]
  readonly rules: ShardAclEntry
}

export interface BucketFile {
  readonly buckets: readonly Bucket[]
  /** Undefined: the admin ACL stays as it is. */
  readonly admin: ShardAclEntry | undefined
  /** One message for each error, without tokens. After an error `buckets` holds only the buckets that have none. */
  readonly faults: readonly string[]
}

type Rules = NonNullable<BucketFileFields['generic']>

const entrySchema = z.strictObject({
  ...aclEntryShape,
  token: aclEntryShape.token.refine((token) => !maskPattern.test(token.reveal()), 'is a mask, not a token'),
})

const sizeMessage = 'must be a number of bytes, or a size such as "50GiB"'

const rulesShape = {
  acl: aclListOf(entrySchema).optional(),
  ...bucketLimitShape,
  'max-size': z.preprocess(withUnit(parseSize), z.int(sizeMessage).min(0, sizeMessage)).optional(),
}

/**
 * Backrunner's bucket file: who may use which shard, and its limits. The schema is strict, because a misspelt field would leave a
 * shard open or without a limit.
 */
const bucketFileSchema = z.strictObject({
  /** For each bucket that has no such settings of its own. */
  generic: z.strictObject(rulesShape).optional(),
  /** By shard id. `groups` are server ids. */
  buckets: z
    .record(
      idSchema,
      z.strictObject({ groups: z.array(idSchema).min(1, 'must name at least one store'), ...rulesShape }),
    )
    .optional(),
  /** An addition of Backpack: who may administer the cluster. */
  admin: z.strictObject({ acl: aclListOf(entrySchema) }).optional(),
})

type BucketFileFields = z.output<typeof bucketFileSchema>

/** The settings of a bucket replace those of `generic`. */
export function readBucketFile(json: unknown): BucketFile {
  const parsed = bucketFileSchema.safeParse(json)
  const { generic = {}, buckets = {}, admin } = parsed.success ? parsed.data : validPartOf(json)
  return {
    buckets: Object.entries(buckets).map(([id, { groups, ...own }]) => {
      return { id, nodes: groups, rules: rulesOf(own, generic) }
    }),
    admin: admin === undefined ? undefined : { acl: copyOf(admin.acl) },
    faults: parsed.success
      ? []
      : parsed.error.issues.map((issue) => `${issue.path.join('.') || 'The file'}: ${messageOf(issue)}`),
  }
}

/** The buckets without errors. They are still checked against the model, so that all errors are reported at once. */
function validPartOf(json: unknown): BucketFileFields {
  const { data } = z.object({ buckets: z.record(z.string(), z.unknown()) }).safeParse(json)
  const valid = Object.entries(data?.buckets ?? {}).flatMap(([id, fields]) => {
    return Object.entries(bucketFileSchema.safeParse({ buckets: { [id]: fields } }).data?.buckets ?? {})
  })
  return { buckets: Object.fromEntries(valid) }
}

/** For an invalid id, the message says why it is invalid. For a misspelt key, it suggests the right one. */
function messageOf(issue: z.core.$ZodIssue): string {
  if (issue.code === 'unrecognized_keys') {
    const known = ['groups', ...[bucketFileSchema.shape, rulesShape, aclEntryShape].flatMap(Object.keys)]
    const nearest = issue.keys.flatMap((key) => (known.includes(key) ? [] : (nearestName(key, known) ?? [])))
    if (nearest.length > 0) return `${issue.message}; did you mean ${nearest.join(', ')}?`
  }
  return (issue.code === 'invalid_key' ? issue.issues[0]?.message : undefined) ?? issue.message
}

/** Each bucket gets its own list. In Backrunner the buckets shared one, and users of one bucket got into the others. */
function rulesOf(own: Rules, generic: Rules): ShardAclEntry {
  return {
    acl: copyOf(own.acl ?? generic.acl ?? []),
    flags: own.flags ?? generic.flags ?? 0,
    'max-size': own['max-size'] ?? generic['max-size'] ?? 0,
    'max-key-num': own['max-key-num'] ?? generic['max-key-num'] ?? 0,
  }
}

function copyOf(acl: ShardAclEntry['acl']): ShardAclEntry['acl'] {
  return acl.map((entry) => ({ ...entry }))
}
