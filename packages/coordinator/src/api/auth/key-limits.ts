// Decides what a limited key may do in its bucket. docs/design/formats/limited-keys.md has the rules. Pure, except for the time.
import {
  type ClusterSnapshot,
  hasKeyExpired,
  type LimitedKey,
  type NamedBucket,
  normalKeyOf,
} from '@backpack/cluster-model'
import { formatTime } from '@backpack/system'
import type { Signature } from './signature.js'

/**
 * What an operation does, as far as limits care. `visit` reveals only that the bucket exists. `create` never replaces an object if the key
 * may not delete. `change each` names its objects in its body, and checks each of them as a `change`.
 */
export type KeyUse = 'visit' | 'list' | 'read' | 'create' | 'change' | 'change each'

export const noDeleteAdvice =
  'A program that replaces or deletes files of its own, such as restic or tus, needs a key without --no-delete'

const keysBySnapshot = new WeakMap<object, ReadonlyMap<string, readonly LimitedKey[]>>()

/** The limited key of the bucket that has signed the request. It may have expired. */
export function limitedKeyOf(
  bucket: Pick<NamedBucket, 'limitedKeys' | 'stripsSlashes'> | undefined,
  sender: Signature | undefined,
): LimitedKey | undefined {
  const key = sender && bucket?.limitedKeys?.get(sender.claim.user)
  if (key === undefined || sender?.isMadeWith(key.token) !== true) return undefined
  // A prefix of slashes alone, such as `/$UNSET/` from a script, must not become the whole bucket.
  const prefix = normalKeyOf(bucket, key.prefix) || key.prefix
  return prefix === key.prefix ? key : { ...key, prefix }
}

/** The limited keys with this name, of all buckets and for metrics. */
export function limitedKeysNamed(snapshot: ClusterSnapshot, user: string | undefined): readonly LimitedKey[] {
  let byName = keysBySnapshot.get(snapshot)
  if (byName === undefined) {
    const keys = new Map<string, LimitedKey[]>()
    for (const list of [
      snapshot.metricsKeys,
      ...[...snapshot.buckets.values()].map((each) => each.limitedKeys),
    ])
      for (const [name, key] of list ?? []) if (keys.get(name)?.push(key) === undefined) keys.set(name, [key])
    keysBySnapshot.set(snapshot, (byName = keys))
  }
  return (user === undefined ? undefined : byName.get(user)) ?? []
}

/** Like limitedKeyOf(), for any bucket and for metrics. */
export function anyLimitedKeyOf(
  snapshot: ClusterSnapshot,
  sender: Signature | undefined,
): LimitedKey | undefined {
  return limitedKeysNamed(snapshot, sender?.claim.user).find(({ token }) => sender?.isMadeWith(token))
}

/** Whether a limited key of the bucket has signed the request, and allows this. */
export function limitedKeyAllows(
  bucket: NamedBucket | undefined,
  sender: Signature | undefined,
  use: KeyUse,
  subject = '',
): boolean {
  const key = limitedKeyOf(bucket, sender)
  return key !== undefined && refusalOf(key, use, subject) === undefined
}

/** Why the key may not do this. Undefined if it may. `subject` is the key of an object, or the prefix of a listing. */
export function refusalOf(key: LimitedKey, use: KeyUse | undefined, subject: string): string | undefined {
  const { user, prefix, write, noDelete, expiresAtMs = 0 } = key
  if (hasKeyExpired(key, Date.now())) return `The key ${user} expired at ${formatTime(expiresAtMs)}`
  if (use === undefined) return `The key ${user} has limits, and this request needs a key without limits`
  if (key.writeOnly === true && use !== 'create' && use !== 'visit') return `The key ${user} may only upload`
  const changes = use === 'change' || use === 'change each'
  if ((changes || use === 'create') && !write) return `The key ${user} is read-only`
  if (changes && noDelete) return `The key ${user} may not delete or change objects. ${noDeleteAdvice}`
  if (use === 'visit' || use === 'change each' || subject.startsWith(prefix)) return undefined
  if (`${subject}/` === prefix)
    return `The key ${user} may use only the folder ${JSON.stringify(prefix)}: end its name with the slash`
  return use === 'list'
    ? `The key ${user} may list only with a prefix that begins with ${JSON.stringify(prefix)}`
    : `The key ${user} may use only the objects whose keys begin with ${JSON.stringify(prefix)}`
}
