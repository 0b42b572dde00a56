// Collects the permissions of each key from all access lists. It never includes a secret.
import { aclFlags, type ClusterSnapshot } from '@backpack/cluster-model'
import { keysOf } from './describe-access.js'

export interface Grant {
  /** Of a bucket, or the id of a shard. */
  readonly name: string
  readonly write: boolean
}

interface KeyDescription {
  readonly accessKey: string
  admin: boolean
  readonly buckets: Grant[]
  readonly shards: Grant[]
}

export function describeKeys({ adminAccess, buckets, shards }: ClusterSnapshot): KeyDescription[] {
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
  return [...keys.values()].sort((one, other) => (one.accessKey < other.accessKey ? -1 : 1))
}
