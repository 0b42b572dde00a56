// Plans changes of what anybody may do in a bucket. The user `*`, the setting `publicAccess` and the record of who granted what
// change together. Pure, except for random tokens.
import { problemsOf } from '@backpack/system'
import { accessOfAcl, grantsNothing, sumOfAccess } from '../../anonymous-access.js'
import { aclFlags, type PublicGrants } from '../../cluster-snapshot.js'
import { excludesPublicAccess, withoutExposures } from '../../private-originals.js'
import { describeRights, type PublicRight, rightsOfUsers } from '../../public-rights.js'
import { accessOfGrants, recordOfGrants } from '../../public-grants.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { publicAccessSchema } from '../../schema/bucket-settings.js'
import type { ClusterModel } from '../read-model.js'
import { type AccessList, generateToken, closingEntryOf, withEntry } from './access-lists.js'
import { refuse } from './edit-plan.js'

/** Throws EDIT_REFUSED. */
export function withGrants(model: ClusterModel, entry: BucketEntry, wanted: PublicGrants): BucketEntry {
  // A first user would close an open bucket for writing. There, the setting holds the grants until the bucket has a key.
  const isOpen = entry.acl.length === 0
  const grants = isOpen ? withoutWrites(wanted) : wanted
  const acl = isOpen ? entry.acl : withAnybody(model, entry.acl, grants)
  const access = sumOfAccess(grants.policy?.access, accessOfAcl(grants.acl), grants.direct)
  const { success, data, error } = publicAccessSchema.safeParse(access)
  if (!success) refuse(...problemsOf(error, 'public access'))
  const changed: BucketEntry = { ...entry, acl, publicAccess: grantsNothing(access) ? undefined : data }
  return { ...changed, grants: recordOfGrants(changed, grants) }
}

function withoutWrites(grants: PublicGrants): PublicGrants {
  const { acl, direct } = grants
  const reading = acl === 'list' || acl === 'list-write' ? 'list' : 'public-read'
  return { ...grants, acl: acl && reading, direct: direct && { ...direct, writes: false } }
}

function withAnybody(model: ClusterModel, acl: AccessList, grants: PublicGrants): AccessList {
  const { objects, writes } = accessOfGrants(grants)
  if (!objects.includes('*')) {
    const others = acl.filter(({ user }) => user !== '*')
    if (others.length > 0) return others
    // An empty list would admit everybody.
    return [closingEntryOf(model)]
  }
  const present = acl.find(({ user }) => user === '*')
  return withEntry(acl, {
    user: '*',
    token: present?.token ?? generateToken(),
    flags: aclFlags.unsigned | (writes ? aclFlags.write : 0) | ((present?.flags ?? 0) & aclFlags.admin),
    ...(grants.startup === true && { provisioned: true }),
  })
}

/** What publicRightsOf() says of the bucket that daemons make of this entry. */
export function rightsOfEntry(entry: BucketEntry): PublicRight[] {
  const applied = withoutExposures(entry)
  const isOpen = entry.acl.length === 0 && !excludesPublicAccess(entry)
  const origin = entry.origin && { ...entry.origin, options: entry.originOptions }
  return rightsOfUsers(isOpen ? 'open' : applied.acl, { ...applied, origin })
}

/** As a sentence. */
export function describeAnonymousAccess(name: string, entry: BucketEntry): string {
  const rights = rightsOfEntry(entry)
  if (rights.length === 0) return `Bucket ${name} grants no anonymous access`
  return `In bucket ${name}, anybody may ${describeRights(rights)}`
}

/** For an open bucket that gets its first user. What a policy or an ACL has granted meanwhile takes effect then. */
export function describeClosing(name: string, { publicAccess }: BucketEntry): string {
  const rights = describeRights(rightsOfUsers([], { publicAccess }))
  const rest =
    rights === ''
      ? 'only its users have access'
      : `only its users may write, but anybody may still ${rights}. "bucket deny ${name} '*'" ends that`
  return `Bucket ${name} was open to everybody: now ${rest}`
}
