// Plans the creation and revocation of keys. A key is a user of one or more access lists, and its secret is that user's token.
import type { Secret } from '@backpack/protocol'
import { formatTime } from '@backpack/system'
import { describeFlags, aclFlags } from '../../cluster-snapshot.js'
import { type StoredLimitedKey, storedKeysIn, withoutStoredKey } from '../../limited-keys.js'
import { hasKeys, hasLocalStores } from '../../watch/build-snapshot.js'
import {
  AccessLists,
  keyDigest,
  limitedNamesOf,
  refuseReservedUser,
  refuseRevoked,
  withEntry,
} from './access-lists.js'
import { type BucketModel, requireInitialised } from '../read-model.js'
import { type EditPlan, refuse } from './edit-plan.js'
import { requireBucket } from './buckets.js'
import { closeOpenBuckets } from './first-key.js'
import { describeClosing, rightsOfEntry } from './public-access.js'
import { type BucketEntry, revokedKeysMax } from '../../schema/acl-schemas.js'

/** A limited key is recorded like a revoked one. It must leave room to revoke other keys. */
const reservedRevocations = 1_000
const prefixBytesMax = 1_024
const expiryMsMax = Date.UTC(10_000, 0)

export interface CreateKeyRequest {
  readonly accessKey: string
  readonly secretKey: Secret
  readonly buckets: readonly string[]
  readonly readOnly?: boolean | undefined
  readonly admin?: boolean | undefined
  /** Each of these five makes it a limited key, which works only for S3, variants and scans. */
  readonly prefix?: string | undefined
  /** It may add objects, but not delete, replace or change one. */
  readonly noDelete?: boolean | undefined
  /** It may upload, and nothing else. */
  readonly writeOnly?: boolean | undefined
  /** Only together with a prefix that is a folder. */
  readonly mayErase?: boolean | undefined
  readonly expiresAtMs?: number | undefined
  /** It has no buckets, and reads only metrics. */
  readonly metrics?: boolean | undefined
}

export function planCreateKey(model: BucketModel, request: CreateKeyRequest): EditPlan {
  const { accessKey: user, secretKey: token, readOnly = false, admin = false } = request
  const lists = new AccessLists(requireInitialised(model))
  checkKey({ user, token })
  refuseRevoked(model, [{ user, token }])
  const limited = limitedEntryOf(request)
  if (request.buckets.length === 0 && !admin && request.metrics !== true)
    refuse('A key needs at least one bucket, or admin rights')
  if (readOnly && admin) refuse('An admin key cannot be read-only: it may create and delete buckets')
  if (lists.entriesOf(user).length > 0)
    refuse(`Key ${user} already exists: choose another name, or revoke it first`)
  const done = [`Created key ${user}`]
  const warnings: string[] = []
  const beginsToRequire = hasLocalStores(model) && lists.admin.requires_keys !== true
  if (beginsToRequire) {
    lists.requireKeys()
    done.push('From now on, new buckets, shard addresses, status and metrics need a key')
  }
  const flags = readOnly ? 0 : aclFlags.write
  for (const name of new Set(request.buckets)) {
    const entry = requireBucket(model, name)
    if (entry.acl.length === 0) warnings.push(describeClosing(name, entry))
    if (limited === undefined) lists.allow(name, { user, token, flags })
    else {
      lists.close(name)
      lists.changeBucket(name, ({ limitedKeys }) => ({
        limitedKeys: [...storedKeysIn(limitedKeys), limited],
      }))
    }
    done.push(`Bucket ${name}: ${request.writeOnly === true ? 'write' : describeFlags(flags)}`)
  }
  if (request.metrics === true)
    lists.admin = { ...lists.admin, metrics_keys: [...storedKeysIn(lists.admin.metrics_keys), limited] }
  if (limited !== undefined) {
    if ((lists.admin.revoked_keys?.length ?? 0) >= revokedKeysMax - reservedRevocations)
      refuse(
        'Too many keys have had limits or were revoked: use presigned URLs or forms instead of a key for each user',
      )
    lists.recordRevoked([keyDigest({ user, token })])
    done.push(...describeLimits(request))
    warnings.push(...warnOfLimits(lists, request))
  }
  if (admin) {
    if (lists.admin.acl.length === 0)
      warnings.push('This is the first admin: now only admins may create and delete buckets, or administer')
    lists.admin = { ...lists.admin, acl: withEntry(lists.admin.acl, { user, token, flags: aclFlags.admin }) }
    done.push('It may administer, and create and delete buckets')
  }
  if (hasKeys(model) && !beginsToRequire)
    return { writes: lists.writes(), done, warnings: [...warnings, ...warnOfOpenBuckets(lists)] }
  // An admin gets the buckets that it closes, like the key of a start.
  const writers = admin ? [{ user, token, flags }] : []
  const { closed, questions, ...closing } = closeOpenBuckets(model, lists.buckets, writers)
  for (const [name] of closed) {
    if (admin) lists.allow(name, { user, token, flags })
    else lists.close(name)
  }
  return { writes: lists.writes(), done, warnings: [...warnings, ...closing.warnings], questions }
}

/** Undefined for a key without limits. */
function limitedEntryOf(request: CreateKeyRequest): StoredLimitedKey | undefined {
  const {
    prefix,
    expiresAtMs,
    noDelete = false,
    writeOnly = false,
    metrics = false,
    readOnly = false,
  } = request
  const { mayErase = false } = request
  if (mayErase && (prefix?.endsWith('/') !== true || readOnly || writeOnly || noDelete))
    refuse('A key that erases needs a folder as its prefix, such as users/, and the right to delete')
  if (prefix === undefined && expiresAtMs === undefined && !noDelete && !writeOnly && !metrics)
    return undefined
  if (writeOnly && readOnly) refuse('A key cannot be both read-only and write-only')
  if (request.admin === true)
    refuse('An admin key cannot have limits, because it could create a key without them')
  if (metrics && (request.buckets.length > 0 || prefix !== undefined || noDelete || writeOnly || readOnly))
    refuse('A key for metrics has no buckets, and no other limit than an expiry')
  // A script with an unset variable must not get the whole bucket.
  if (prefix === '' || prefix?.isWellFormed() === false || Buffer.byteLength(prefix ?? '') > prefixBytesMax)
    refuse('A prefix is text of 1 to 1,024 bytes, such as users/1/')
  if (prefix?.endsWith('*') === true) refuse('A prefix has no wildcard: leave out the * at its end')
  if (
    expiresAtMs !== undefined &&
    !(Number.isInteger(expiresAtMs) && expiresAtMs > Date.now() && expiresAtMs < expiryMsMax)
  )
    refuse('The expiry of a key must be in the future, and before the year 10000')
  const key = { format: 1, user: request.accessKey, token: request.secretKey.reveal(), expiresAtMs } as const
  return metrics
    ? key
    : {
        ...key,
        write: !readOnly,
        prefix,
        noDelete: noDelete || undefined,
        ...(writeOnly && { format: 2, writeOnly }),
        ...(mayErase && { format: 2, mayErase }),
      }
}

function describeLimits({
  prefix,
  noDelete,
  writeOnly,
  mayErase,
  expiresAtMs,
  metrics,
}: CreateKeyRequest): string[] {
  return [
    metrics === true
      ? 'It may only read /-/metrics'
      : `It works for S3${writeOnly === true ? '' : ', variants and scans'}, but not in the console`,
    prefix !== undefined && `It may use only the objects whose keys begin with ${JSON.stringify(prefix)}`,
    writeOnly === true && 'It may only upload',
    mayErase === true && 'It may erase the objects and folders below that prefix for good',
    noDelete === true && 'It may not delete, overwrite or change objects',
    expiresAtMs !== undefined && `It expires at ${formatTime(expiresAtMs)}`,
  ].filter((line) => line !== false)
}

function warnOfLimits({ buckets }: AccessLists, { prefix, buckets: names }: CreateKeyRequest): string[] {
  const isWritable = (name: string) =>
    rightsOfEntry(buckets.get(name) as BucketEntry).some(({ kind }) => kind === 'write')
  return [
    prefix?.endsWith('/') === false &&
      `The prefix does not end with a slash, so it also covers keys such as ${JSON.stringify(`${prefix}2/a.jpg`)}`,
    prefix?.startsWith('/') === true &&
      'The prefix begins with a slash, which the keys of objects usually lack',
    ...names.map(
      (name) =>
        isWritable(name) && `Anybody may write to bucket ${name} without a key, and so without limits`,
    ),
  ].filter((line) => line !== false)
}

export function planRevokeKey(model: BucketModel, { accessKey }: { readonly accessKey: string }): EditPlan {
  const lists = new AccessLists(requireInitialised(model))
  refuseReservedUser(accessKey)
  if (accessKey === '*')
    refuse(`* stands for requests without a key: remove it with "bucket deny BUCKET '*'"`)
  if (!lists.revokeSecrets(accessKey) && !limitedNamesOf(model).has(accessKey))
    refuse(`There is no key ${JSON.stringify(accessKey)}: "key list" shows the keys`)
  lists.changeUser(accessKey, () => undefined)
  const provisioned = lists.admin.provisioned_keys?.filter(({ user }) => user !== accessKey)
  const metricsKeys = withoutStoredKey(lists.admin.metrics_keys, accessKey)
  lists.admin = { ...lists.admin, provisioned_keys: provisioned, metrics_keys: metricsKeys }
  for (const name of lists.buckets.keys())
    lists.changeBucket(name, ({ limitedKeys }) => ({ limitedKeys: withoutStoredKey(limitedKeys, accessKey) }))
  const warnings = [...model.acls].flatMap(([id, acl]) =>
    acl === 'unreadable'
      ? `The access list of shard ${id} cannot be parsed, and may still contain the key`
      : [],
  )
  return { writes: lists.writes(), done: [`Revoked key ${accessKey}`], warnings }
}

/** The name must fit into the Authorization header of every client, where `/`, `,`, `:` and spaces are separators. */
export function checkKey({ user, token }: { readonly user: string; readonly token: Secret }): void {
  refuseReservedUser(user)
  if (!/^[A-Za-z0-9][\w.@+-]{0,127}$/.test(user))
    refuse('An access key has 1 to 128 letters, digits and . _ @ + -, and begins with a letter or digit')
  const { length } = token.reveal()
  if (length < 8 || length > 4_096) refuse('A secret key has 8 to 4,096 characters')
}

export function warnOfOpenBuckets({ model, buckets }: AccessLists): string[] {
  if (!hasKeys(model)) return []
  return [...buckets].flatMap(([name, { acl }]) =>
    acl.length === 0
      ? `Everybody may still read and write bucket ${name}: "key create NAME --bucket ${name}" closes it`
      : [],
  )
}
