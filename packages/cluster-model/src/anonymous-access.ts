// All that anybody may do in a bucket, as one value. The model keeps it in two places: the user `*`, which covers the whole bucket for
// requests without a key, and the setting `publicAccess`, which also applies to every valid key. Pure.
import { type AclEntry, aclFlags, type NamedBucket, type PublicAccess } from './cluster-snapshot.js'

export interface AnonymousAccess extends PublicAccess {
  /** Writing includes reading and listing everything. */
  readonly writes: boolean
}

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
  { objects, listings, location }: PublicAccess = noAnonymousAccess,
): AnonymousAccess {
  const flags = anybody?.flags ?? 0
  const reads = (flags & aclFlags.unsigned) !== 0
  const writes = reads && (flags & aclFlags.write) !== 0
  return {
    objects: sortedPatterns(reads ? ['*', ...objects] : objects),
    listings: sortedPatterns(writes ? ['*', ...listings] : listings),
    location: location || writes,
    writes,
  }
}

export function sortedPatterns(patterns: readonly string[]): string[] {
  return [...new Set(patterns)].sort()
}

/** Keys are not paths, so nothing is normalised: `a/../b` begins with `a/`, and is another object than `b`. */
export function matchesPattern(patterns: readonly string[], text: string): boolean {
  return patterns.some((pattern) =>
    pattern.endsWith('*') ? text.startsWith(pattern.slice(0, -1)) : text === pattern,
  )
}

/** One phrase for each kind of access, such as `read public/*`. Empty if there is none. */
export function describePublicAccess({ objects, listings }: PublicAccess): string[] {
  const listOf = (patterns: readonly string[]) => patterns.map((each) => JSON.stringify(each)).join(', ')
  return [
    ...(objects.length === 0 ? [] : [`read ${listOf(objects)}`]),
    ...(listings.length === 0 ? [] : [`list ${listOf(listings)}`]),
  ]
}
