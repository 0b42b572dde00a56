// Decides what the sender of a request may do. The access key is a user of an access list, and the secret key its token. Pure.
import {
  type AclEntry,
  aclFlags,
  type ClusterSnapshot,
  hasKeyExpired,
  type LimitedKey,
  matchesPattern,
  type NamedBucket,
  type ShardAccess,
} from '@backpack/cluster-model'
import { ApiError } from '../common/api-error.js'
import { anyLimitedKeyOf, type KeyUse, limitedKeyOf, limitedKeysNamed, refusalOf } from './key-limits.js'
import { type Signature, signatureMismatch } from './signature.js'

/**
 * To manage a bucket is to delete it or to change its settings. The last five are the parts of reading and listing that a bucket's
 * public access can grant.
 */
export type Right =
  | 'read'
  | 'list'
  | 'write'
  | 'manage'
  | 'scan'
  | 'getObject'
  | 'getPublicObject'
  | 'getLocation'
  | 'headBucket'
  | 'listObjects'

/** Undefined: anonymous. */
type Sender = Signature | undefined

/** The key whose token has signed a request, in any bucket. It has neither member if there is no such key. */
interface Signer {
  readonly verified?: Pick<AclEntry, 'user' | 'token'> | undefined
  readonly expired?: LimitedKey
}

const anybody = '*'

/**
 * Returns the bucket. `subject` is as for isPublic(). Without `use`, a limited key may do only what anybody may. Throws NoSuchBucket, or
 * what denialOf() returns.
 */
export function checkRight(
  snapshot: ClusterSnapshot,
  sender: Sender,
  name: string,
  right: Right,
  subject = '',
  use?: KeyUse,
): NamedBucket {
  const bucket = snapshot.buckets.get(name)
  if (bucket === undefined) throw noSuchBucket(name)
  const limited = limitedKeyOf(bucket, sender)
  const refusal = limited && refusalOf(limited, use, subject)
  const mayByLists = () =>
    right === 'manage' ? mayManage(snapshot, sender, bucket) : may(bucket.access, sender, right)
  if (limited === undefined ? mayByLists() : refusal === undefined) return bucket
  const signer = signerOf(snapshot, sender)
  // A wrong signature is reported even where none is needed.
  if (
    isPublic(bucket, right, subject) &&
    // The console's writes have no `use`. They move and restore objects, which would reveal them.
    (right !== 'write' || use !== undefined) &&
    (sender === undefined || signer.verified !== undefined)
  )
    return bucket
  throw refusal === undefined ? denialOf(snapshot, sender, signer) : new ApiError('AccessDenied', refusal)
}

/** The right by which the sender reads objects. With `getPublicObject`, the caller must read from Core.publicObjects(). */
export function readingRight(
  { buckets }: ClusterSnapshot,
  sender: Sender,
  { bucket: name, key }: { readonly bucket: string; readonly key: string },
): Right {
  const bucket = buckets.get(name)
  return bucket?.objectAcls === undefined ||
    mayUse(bucket, sender, { right: 'getObject', use: 'read', subject: key })
    ? 'getObject'
    : 'getPublicObject'
}

/**
 * Whether the sender's own key allows a request, whatever is public. The signer is either a limited key, which is judged by `use`, or a
 * user of the access list, who needs `right`. `subject` is as for isPublic(). Default: the prefix of the limited key.
 */
export function mayUse(
  bucket: NamedBucket,
  sender: Sender,
  {
    right,
    use,
    subject,
  }: { readonly right: Exclude<Right, 'manage'>; readonly use: KeyUse; readonly subject?: string },
): boolean {
  const limited = limitedKeyOf(bucket, sender)
  if (limited === undefined) return may(bucket.access, sender, right)
  return refusalOf(limited, use, subject ?? limited.prefix) === undefined
}

/** Whether the bucket's public access grants the right. `subject` is the key of an object, or the prefix of a listing. */
export function isPublic({ publicAccess, objectAcls }: NamedBucket, right: Right, subject: string): boolean {
  if (right === 'getPublicObject') return objectAcls !== undefined
  if (publicAccess === undefined) return false
  if (right === 'getObject') return matchesPattern(publicAccess.objects, subject)
  if (right === 'write') return publicAccess.uploads === true
  if (right === 'listObjects') return matchesPattern(publicAccess.listings, subject)
  if (right === 'headBucket') return publicAccess.listings.includes('*')
  return right === 'getLocation' && publicAccess.location
}

export function noSuchBucket(name: string): ApiError {
  return new ApiError('NoSuchBucket', 'The specified bucket does not exist', { BucketName: name })
}

export function may(access: ShardAccess, sender: Sender, right: Exclude<Right, 'manage'> | 'admin'): boolean {
  if (access === 'open') return true
  const entry = entryOf(access, sender)
  if (entry === undefined) return false
  if ((right === 'write' || right === 'admin') && !has(entry, right)) return false
  if (verifiedIn(access, sender) !== undefined) return true
  // A scan costs the owner more than any other request.
  if (right === 'scan') return false
  // Names that nobody can guess protect public photos, so those who read without a signature get no list of them.
  const isListing = right === 'list' || right === 'listObjects'
  return has(entry, 'unsigned') && (!isListing || has(entry, 'write'))
}

/** The entry whose token signed the request. That of `*` proves nothing: it is usually a placeholder. */
export function verifiedIn(access: ShardAccess, sender: Sender): AclEntry | undefined {
  const entry = entryOf(access, sender)
  return entry !== undefined && entry.user !== anybody && sender?.isMadeWith(entry.token) === true
    ? entry
    : undefined
}

export function isAdmin({ adminAccess }: ClusterSnapshot, sender: Sender): boolean {
  return adminAccess !== 'open' && may(adminAccess, sender, 'admin')
}

/** Whether the server has administrators, who alone may see its status. */
export function isProtected({ requiresKeys, adminAccess }: ClusterSnapshot): boolean {
  return requiresKeys || adminAccess !== 'open'
}

/** Whether somebody may learn the names, the sizes and the traffic of all buckets. */
export function maySeeAllBuckets(snapshot: ClusterSnapshot, hasAdminKey: boolean): boolean {
  return isProtected(snapshot)
    ? hasAdminKey
    : [...snapshot.buckets.values()].every(({ access }) => access === 'open')
}

/** The creator of a bucket for this request. Undefined if the sender may not create buckets. */
export function creatorOf(snapshot: ClusterSnapshot, sender: Sender): AclEntry | 'anybody' | undefined {
  const { adminAccess } = snapshot
  if (adminAccess !== 'open')
    return isAdmin(snapshot, sender) ? (verifiedIn(adminAccess, sender) ?? 'anybody') : undefined
  const lists = listsOf(snapshot)
  if (lists.length === 0) return 'anybody'
  return entriesOf(lists, sender).find((entry) => has(entry, 'write') && sender?.isMadeWith(entry.token))
}

function mayManage(snapshot: ClusterSnapshot, sender: Sender, { access }: NamedBucket): boolean {
  if (snapshot.adminAccess !== 'open') return isAdmin(snapshot, sender)
  return may(access, sender, 'write') && creatorOf(snapshot, sender) !== undefined
}

/** The entry of any list, or the unexpired limited key, whose token signed the request. */
export function verifiedAnywhere(
  snapshot: ClusterSnapshot,
  sender: Sender,
): Pick<AclEntry, 'user' | 'token'> | undefined {
  return signerOf(snapshot, sender).verified
}

function signerOf(snapshot: ClusterSnapshot, sender: Sender): Signer {
  const limited = anyLimitedKeyOf(snapshot, sender)
  if (limited !== undefined)
    return hasKeyExpired(limited, Date.now()) ? { expired: limited } : { verified: limited }
  return { verified: entriesOf(listsOf(snapshot), sender).find(({ token }) => sender?.isMadeWith(token)) }
}

export function isKnownKey(snapshot: ClusterSnapshot, user: string): boolean {
  return (
    limitedKeysNamed(snapshot, user).length > 0 ||
    listsOf(snapshot).some((access) => typeof access !== 'string' && access.users.has(user))
  )
}

/** Why a sender is refused: InvalidAccessKeyId, SignatureDoesNotMatch or AccessDenied. */
export function denialOf(
  snapshot: ClusterSnapshot,
  sender: Sender,
  { verified, expired } = signerOf(snapshot, sender),
): ApiError {
  if (sender === undefined || verified !== undefined) return new ApiError('AccessDenied', 'Access Denied')
  if (expired !== undefined) return new ApiError('AccessDenied', refusalOf(expired, undefined, '') as string)
  if (sender.claim.user !== anybody && isKnownKey(snapshot, sender.claim.user))
    return signatureMismatch(sender)
  return new ApiError('InvalidAccessKeyId', 'No access list has a user with the name of this access key')
}

function listsOf({ adminAccess, buckets, shards }: ClusterSnapshot): ShardAccess[] {
  const others = [...buckets.values(), ...shards.values()].map(({ access }) => access)
  return [adminAccess, ...others].filter((access) => access !== 'open')
}

/** Each token and set of flags once: a user of a thousand buckets must not cost a thousand signatures. */
function entriesOf(lists: readonly ShardAccess[], sender: Sender): AclEntry[] {
  const entries = new Map<string, AclEntry>()
  for (const access of lists) {
    const entry = entryOf(access, sender)
    if (entry !== undefined && entry.user !== anybody)
      entries.set(`${entry.flags} ${entry.token.reveal()}`, entry)
  }
  return [...entries.values()]
}

function entryOf(access: ShardAccess, sender: Sender): AclEntry | undefined {
  return typeof access === 'string' ? undefined : access.users.get(sender?.claim.user ?? anybody)
}

function has({ flags }: AclEntry, flag: keyof typeof aclFlags): boolean {
  return (flags & aclFlags[flag]) !== 0
}
