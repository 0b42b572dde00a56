// Who has granted each part of a bucket's anonymous access. Daemons enforce only the sum, which is the user `*` and the setting
// `publicAccess`. See "Public grants" in docs/design/formats/buckets.md. Pure.
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import {
  accessOfAcl,
  type AnonymousAccess,
  grantsNothing,
  joinAccess,
  noAnonymousAccess,
  sumOfAccess,
} from './anonymous-access.js'
import { aclFlags, type PublicGrants } from './cluster-snapshot.js'
import type { BucketEntry } from './schema/acl-schemas.js'
import { publicAccessSchema } from './schema/bucket-settings.js'

const accessSchema = publicAccessSchema.extend({ writes: z.boolean() })
const recordSchema = z.object({
  format: z.literal([1, 2]),
  policy: z.object({ text: z.string().optional(), access: accessSchema }).optional(),
  acl: z.enum(['list', 'list-write', 'public-read', 'public-read-write']).optional(),
  direct: accessSchema.optional(),
  user: z.enum(['read', 'write']).optional(),
})

const readAll: AnonymousAccess = { ...noAnonymousAccess, objects: ['*'] }

export function accessOfEntry({ acl, publicAccess }: BucketEntry): AnonymousAccess {
  return joinAccess(anybodyIn(acl), publicAccess)
}

/** The access is what daemons enforce, so a record counts only while it adds up to that. */
export function grantsOf(entry: BucketEntry): PublicGrants {
  const record = entry.grants === undefined ? undefined : recordSchema.safeParse(entry.grants).data
  const inferred = inferGrants(entry)
  if (record === undefined) return inferred
  const { policy, acl, direct, user } = record
  const recorded = { policy, acl, direct, user, startup: inferred.startup }
  return isDeepStrictEqual(accessOfGrants(recorded), accessOfEntry(entry)) ? recorded : inferred
}

/** The field `grants` for an entry that has the sum of `grants` already. Undefined if the entry implies them. */
export function recordOfGrants(entry: BucketEntry, grants: PublicGrants): object | undefined {
  const recordOf = ({ policy, acl, direct, user }: PublicGrants) => ({
    format: 2,
    policy,
    acl,
    direct,
    user,
  })
  const record = recordOf(grants)
  return JSON.stringify(record) === JSON.stringify(recordOf(inferGrants(entry))) ? undefined : record
}

/** Only `bucket allow` and `--public-read` add the user `*` without the pattern `*`. The origin of the rest is unknown. */
function inferGrants(entry: BucketEntry): PublicGrants {
  const { acl, publicAccess } = entry
  const anybody = anybodyIn(acl)
  const startup = anybody?.['provisioned'] === true
  const access = accessOfEntry(entry)
  if (publicAccess?.objects.includes('*') === true) return { policy: { access }, startup }
  return {
    policy: publicAccess && { access: joinAccess(undefined, publicAccess) },
    user: access.writes ? 'write' : anybody === undefined || startup ? undefined : 'read',
    startup,
  }
}

function anybodyIn(acl: BucketEntry['acl']) {
  return acl.find(({ user, flags }) => user === '*' && (flags & aclFlags.unsigned) !== 0)
}

export function accessOfGrants(grants: PublicGrants): AnonymousAccess {
  return sumOfAccess(grants.policy?.access, accessOfAcl(grants.acl), operatorAccessOf(grants))
}

/** What `bucket allow`, the console and `--public-read` have granted. No S3 request changes it. */
export function operatorAccessOf({ direct, user, startup }: PublicGrants): AnonymousAccess {
  const ofUser = user === 'write' ? accessOfAcl('public-read-write') : user === 'read' ? readAll : undefined
  return sumOfAccess(direct, ofUser, startup === true ? readAll : undefined)
}

/**
 * The grants after an operator has decided that anybody may do exactly `wanted`. That overrides a policy and an ACL. A policy that
 * loses a grant also loses its text, which is no longer true.
 */
export function withExactAccess(grants: PublicGrants, wanted: AnonymousAccess): PublicGrants {
  const { policy, acl, direct = noAnonymousAccess, user, startup } = grants
  const isWanted = (access: AnonymousAccess) => grantsNothing(partOf(access, { notIn: wanted }))
  const wantedOf = (access: AnonymousAccess) => partOf(access, { notIn: partOf(access, { notIn: wanted }) })
  const rest = wantedOf(policy?.access ?? noAnonymousAccess)
  const readsAll = wanted.objects.includes('*')
  const kept: PublicGrants = {
    policy: grantsNothing(rest) ? undefined : policy && isWanted(policy.access) ? policy : { access: rest },
    acl: isWanted(accessOfAcl(acl)) ? acl : undefined,
    user: wanted.writes ? user : readsAll ? user && 'read' : undefined,
    startup: readsAll && startup,
  }
  const own = sumOfAccess(wantedOf(direct), partOf(wanted, { notIn: accessOfGrants(kept) }))
  return { ...kept, direct: grantsNothing(own) ? undefined : own }
}

/** Compares patterns as text. */
function partOf(access: AnonymousAccess, { notIn }: { readonly notIn: AnonymousAccess }): AnonymousAccess {
  return {
    objects: access.objects.filter((pattern) => !notIn.objects.includes(pattern)),
    listings: access.listings.filter((pattern) => !notIn.listings.includes(pattern)),
    location: access.location && !notIn.location,
    writes: access.writes && !notIn.writes,
    ...(access.uploads && !notIn.uploads && { uploads: true }),
  }
}
