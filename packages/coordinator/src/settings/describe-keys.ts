// Collects the permissions of each key from all access lists. It never includes a secret.
import {
  aclFlags,
  type ClusterSnapshot,
  type KeyActivity,
  keyIdOf,
  type LimitedKey,
} from '@backpack/cluster-model'
import { allKeysOf } from '../core/index.js'
import { keysOf } from './describe-access.js'

export interface Grant {
  /** The name of a bucket, or the id of a shard. */
  readonly name: string
  readonly write: boolean
}

interface KeyDescription {
  readonly accessKey: string
  admin: boolean
  readonly buckets: Grant[]
  readonly shards: Grant[]
  /** Only for a limited key. */
  readonly limits?: KeyLimits
}

export interface KeyLimits
  extends Pick<LimitedKey, 'prefix' | 'noDelete' | 'writeOnly' | 'mayErase' | 'expiresAtMs'> {
  readonly metrics: boolean
}

/** `lastUsed` is a day in UTC, such as 2027-01-04. Null if no use is recorded. */
export function describeKeys(
  snapshot: ClusterSnapshot,
  activity?: KeyActivity,
): (KeyDescription & { lastUsed: string | null })[] {
  const lastUsedMs = new Map<string, number>()
  for (const key of allKeysOf(snapshot)) {
    const usedMs = activity?.lastUsedMs[keyIdOf(key)] ?? 0
    if (usedMs > (lastUsedMs.get(key.user) ?? 0)) lastUsedMs.set(key.user, usedMs)
  }
  return collectKeys(snapshot).map((key) => {
    const usedMs = lastUsedMs.get(key.accessKey)
    return { ...key, lastUsed: usedMs === undefined ? null : new Date(usedMs).toISOString().slice(0, 10) }
  })
}

function collectKeys({ adminAccess, metricsKeys, buckets, shards }: ClusterSnapshot): KeyDescription[] {
  const keys = new Map<string, KeyDescription>()
  const keyOf = (accessKey: string) => {
    const key = keys.get(accessKey) ?? { accessKey, admin: false, buckets: [], shards: [] }
    keys.set(accessKey, key)
    return key
  }
  for (const { user, flags } of keysOf(adminAccess)) keyOf(user).admin = (flags & aclFlags.admin) !== 0
  for (const [kind, owners] of [
    ['buckets', buckets],
    ['shards', shards],
  ] as const) {
    for (const [name, { access }] of owners)
      for (const { user, flags } of keysOf(access))
        keyOf(user)[kind].push({ name, write: (flags & aclFlags.write) !== 0 })
  }
  // An earlier version may have given the name to an ordinary key too.
  const limited = new Map<string, KeyDescription>()
  const limitedOf = (
    { user: accessKey, prefix, noDelete, writeOnly, mayErase, expiresAtMs }: LimitedKey,
    metrics: boolean,
  ) => {
    const limits = { prefix, noDelete, writeOnly, mayErase, expiresAtMs, metrics }
    const key = limited.get(accessKey) ?? { accessKey, admin: false, buckets: [], shards: [], limits }
    limited.set(accessKey, key)
    return key
  }
  for (const key of metricsKeys?.values() ?? []) limitedOf(key, true)
  for (const [name, { limitedKeys }] of buckets)
    for (const key of limitedKeys?.values() ?? [])
      limitedOf(key, false).buckets.push({ name, write: key.write })
  return [...keys.values(), ...limited.values()].sort((one, other) =>
    one.accessKey < other.accessKey ? -1 : 1,
  )
}
