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
export function publicPartOf(bucket: NamedBucket, key: string): 'original' | 'variants' | undefined {
  if (isReadableByAnybody(bucket, key)) return 'original'
  return publicVariantsOf(bucket, key) === undefined ? undefined : 'variants'
}
