// Plans what the first key does to the open buckets: it closes them all. Pure, except for random tokens.
import { aclFlags, reservedUser } from '../../cluster-snapshot.js'
import { limitedKeysIn } from '../../limited-keys.js'
import type { BucketEntry, BucketsMap } from '../../schema/acl-schemas.js'
import { programOfModel } from '../../watch/build-snapshot.js'
import type { ClusterModel } from '../read-model.js'
import { type AccessList, closingEntryOf } from './access-lists.js'
import { describeClosing } from './public-access.js'

export interface Closing {
  /** The entries of the buckets that were still open. */
  readonly closed: readonly (readonly [string, BucketEntry])[]
  readonly warnings: readonly string[]
  readonly questions: readonly string[]
}

/** `wanted` has the key in the buckets that its request names. `writers` get the other open buckets. Public grants stay. */
export function closeOpenBuckets(model: ClusterModel, wanted: BucketsMap, writers: AccessList = []): Closing {
  const acl = writers.length > 0 ? writers : [closingEntryOf(model)]
  const open = [...wanted].filter(([name]) => model.buckets?.get(name)?.acl.length === 0)
  const closed = open.flatMap(([name, entry]) =>
    entry.acl.length === 0 ? [[name, { ...entry, acl }] as const] : [],
  )
  const questions = [...new Map([...open, ...closed])]
    .filter(([, entry]) => !hasWriter(entry))
    .map(
      ([name]) =>
        `The first key closes every open bucket, and no key will be able to write to bucket ${name} ` +
        `until you run "${programOfModel(model)} key create NAME --bucket ${name}"`,
    )
  return { closed, warnings: closed.map(([name, entry]) => describeClosing(name, entry)), questions }
}

function hasWriter({ acl, limitedKeys }: BucketEntry): boolean {
  return (
    acl.some(({ user, flags }) => user !== reservedUser && (flags & aclFlags.write) !== 0) ||
    [...(limitedKeysIn(limitedKeys)?.values() ?? [])].some(({ write }) => write)
  )
}
