// The rule of a bucket with `publicVariants` or `objectAcls`: nothing else in its entry lets anybody read without a key. Pure.
import { aclFlags, type PublicVariants } from './cluster-snapshot.js'
import type { BucketEntry } from './schema/acl-schemas.js'

/** The originals are private, and only signed links open a variant. */
export const noPublicVariants = Object.freeze({
  variants: [],
  widths: [],
  qualities: [],
  ratios: [],
  prefixes: [],
}) satisfies PublicVariants

export interface Exposure {
  /** Completes the sentence "anybody can read the originals …". */
  readonly cause: string
  /** The command that ends it. */
  readonly remedy: string
}

export function excludesPublicAccess({ publicVariants, objectAcls }: BucketEntry): boolean {
  return (publicVariants ?? objectAcls) !== undefined
}

/** The ways in which the entry contradicts such a setting. Empty if it has none. */
export function exposuresOf(name: string, entry: BucketEntry, program: string): Exposure[] {
  const { acl, publicAccess } = entry
  if (!excludesPublicAccess(entry)) return []
  if (acl.length === 0)
    return [{ cause: 'because it has no key', remedy: `${program} key create NAME --bucket ${name}` }]
  const deny = (user: string) => `${program} bucket deny ${name} '${user}'`
  return [
    ...acl
      .filter(({ flags }) => (flags & aclFlags.unsigned) !== 0)
      .map(({ user }) => ({ cause: `as the user ${user}`, remedy: deny(user) })),
    ...(publicAccess?.objects ?? []).map((pattern) => ({
      cause: `that match ${JSON.stringify(pattern)}`,
      remedy: deny('*'),
    })),
  ]
}

/**
 * All that an edit may not combine with such a setting: the exposures, and listings, which show the name, size and MD5 of each
 * original. Daemons still serve a listing that is stored. `what` completes "anybody can".
 */
export function conflictsOf(
  name: string,
  entry: BucketEntry,
  program: string,
): { what: string; remedy: string }[] {
  if (!excludesPublicAccess(entry)) return []
  const ofVariants = {
    what: `get the public or signed variants of bucket ${name}, whatever the ACL of their original`,
    remedy: `${program} bucket variants ${name} --off`,
  }
  return [
    ...(entry.objectAcls !== undefined && entry.publicVariants !== undefined ? [ofVariants] : []),
    ...exposuresOf(name, entry, program).map(({ cause, remedy }) => ({
      what: `read the originals of bucket ${name} ${cause}`,
      remedy,
    })),
    ...(entry.publicAccess?.listings ?? []).map((pattern) => ({
      what: `list the originals of bucket ${name} with the prefix ${JSON.stringify(pattern)}`,
      remedy: `${program} bucket deny ${name} '*'`,
    })),
  ]
}

/** The entry as daemons apply it. No edit writes a contradiction, but a text editor can. */
export function withoutExposures(entry: BucketEntry): BucketEntry {
  const { acl, publicAccess, publicVariants } = entry
  if (!excludesPublicAccess(entry)) return entry
  return {
    ...entry,
    publicVariants: entry.objectAcls === undefined ? publicVariants : undefined,
    acl: acl.map((each) => ({ ...each, flags: each.flags & ~aclFlags.unsigned })),
    publicAccess: publicAccess && { ...publicAccess, objects: [] },
  }
}

/** Such as `thumb, widths 400 800 of avatars/*`. Undefined if no variant is public. */
export function describePublicVariants(allowed: PublicVariants): string | undefined {
  const lists = (['widths', 'qualities', 'ratios', 'crops'] as const).flatMap((field) =>
    allowed[field]?.length ? `${field} ${allowed[field].join(' ')}` : [],
  )
  const text = [...allowed.variants, ...lists, ...(allowed.posters === true ? ['video posters'] : [])].join(
    ', ',
  )
  if (text === '') return undefined
  return allowed.prefixes.length === 0
    ? text
    : `${text} of ${allowed.prefixes.map((each) => `${each}*`).join(' ')}`
}
