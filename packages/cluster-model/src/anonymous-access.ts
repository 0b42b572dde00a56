// All that anybody may do in a bucket, as one value. The model keeps it in two places: the user `*`, which covers the whole bucket for
// requests without a key, and the setting `publicAccess`, which also applies to every valid key. Pure.
import {
  type AclEntry,
  aclFlags,
  type AnonymousAccess,
  type NamedBucket,
  type PublicAccess,
  type PublicGrants,
} from './cluster-snapshot.js'

export type { AnonymousAccess }

export const noAnonymousAccess: AnonymousAccess = Object.freeze({
  objects: [],
  listings: [],
  location: false,
  writes: false,
})

/** What has been granted. A bucket without users allows everything, whatever this says. */
export function anonymousAccessOf({ access, publicAccess }: NamedBucket): AnonymousAccess {
  return joinAccess(typeof access === 'string' ? undefined : access.users.get('*'), publicAccess)
}

export function joinAccess(
  anybody: Pick<AclEntry, 'flags'> | undefined,
  { objects, listings, location, uploads }: PublicAccess = noAnonymousAccess,
): AnonymousAccess {
  const flags = anybody?.flags ?? 0
  const reads = (flags & aclFlags.unsigned) !== 0
  const writes = reads && (flags & aclFlags.write) !== 0
  return {
    objects: sortedPatterns(reads ? ['*', ...objects] : objects),
    listings: sortedPatterns(writes ? ['*', ...listings] : listings),
    location: location || writes,
    writes,
    ...(uploads && { uploads }),
  }
}

/** As at Amazon, READ on a bucket allows listing it, and WRITE allows changing its objects. Neither allows reading them. */
export function accessOfAcl(acl: PublicGrants['acl']): AnonymousAccess {
  if (acl === undefined) return noAnonymousAccess
  const listing = { ...noAnonymousAccess, listings: ['*'] }
  if (acl === 'list') return listing
  if (acl === 'list-write') return { ...listing, uploads: true }
  return { objects: ['*'], listings: ['*'], location: true, writes: acl === 'public-read-write' }
}

export function sumOfAccess(...parts: readonly (AnonymousAccess | undefined)[]): AnonymousAccess {
  const given = parts.filter((part) => part !== undefined)
  const writes = given.some((part) => part.writes)
  const all = writes ? [...given, accessOfAcl('public-read')] : given
  return {
    objects: sortedPatterns(all.flatMap(({ objects }) => objects)),
    listings: sortedPatterns(all.flatMap(({ listings }) => listings)),
    location: all.some(({ location }) => location),
    writes,
    ...(all.some(({ uploads }) => uploads) && { uploads: true }),
  }
}

export function grantsNothing({ objects, listings, location, writes, uploads }: AnonymousAccess): boolean {
  return objects.length + listings.length === 0 && !location && !writes && !uploads
}

function sortedPatterns(patterns: readonly string[]): string[] {
  return [...new Set(patterns)].sort()
}

/** Keys are not paths, so nothing is normalised: `a/../b` begins with `a/`, and is another object than `b`. */
export function matchesPattern(patterns: readonly string[], text: string): boolean {
  return patterns.some((pattern) =>
    pattern.endsWith('*') ? text.startsWith(pattern.slice(0, -1)) : text === pattern,
  )
}

/** Anonymous writes end, and so do public listings of anything that is no longer public. */
export function withPublicObjects(present: AnonymousAccess, objects: readonly string[]): AnonymousAccess {
  const listings = present.writes ? [] : present.listings.filter((each) => matchesPattern(objects, each))
  return { objects, listings, location: present.location && objects.length > 0, writes: false }
}
