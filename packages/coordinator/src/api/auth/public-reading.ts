// What anybody may get of one object. Pure.
import { aclFlags, type NamedBucket, type PublicVariants } from '@backpack/cluster-model'
import { isPublic } from './bucket-rights.js'

/** Whether the original needs no secret. Anybody can claim the name of a user who needs no signature. */
export function isReadableByAnybody(bucket: NamedBucket, key: string): boolean {
  const { access } = bucket
  if (access === 'open' || isPublic(bucket, 'getObject', key)) return true
  if (access === 'closed') return false
  for (const { flags } of access.users.values()) if ((flags & aclFlags.unsigned) !== 0) return true
  return false
}

/** Undefined if no variant of the object is public, or if its variants have the access of the original. */
export function publicVariantsOf(bucket: NamedBucket, key: string): PublicVariants | undefined {
  const allowed = bucket.publicVariants
  if (allowed === undefined || allowed.variants.length + allowed.widths.length === 0) return undefined
  const { prefixes } = allowed
  return prefixes.length === 0 || prefixes.some((prefix) => key.startsWith(prefix)) ? allowed : undefined
}

/** Undefined if the object is private. */
function publicPartOf(bucket: NamedBucket, key: string): 'original' | 'variants' | undefined {
  if (isReadableByAnybody(bucket, key)) return 'original'
  return publicVariantsOf(bucket, key) === undefined ? undefined : 'variants'
}

/** How the access to an object contradicts the ACL that its upload asked for, as a clause. Undefined if it does not. */
export function contradictionOf(
  bucket: NamedBucket,
  key: string,
  acl: 'private' | 'public',
): string | undefined {
  if (bucket.objectAcls !== undefined) return undefined
  const part = publicPartOf(bucket, key)
  if (acl === 'private') return part && `anybody can read ${part === 'original' ? 'it' : 'its variants'}`
  if (part === 'original') return undefined
  return part === 'variants' ? 'strangers can read only its variants' : 'strangers cannot read it'
}
