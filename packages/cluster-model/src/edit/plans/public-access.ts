// Plans changes of what anybody may do in a bucket. The user `*` and the setting `publicAccess` change together.
// Pure, except for random tokens.
import { problemsOf } from '@backpack/system'
import {
  type AnonymousAccess,
  describePublicAccess,
  joinAccess,
  noAnonymousAccess,
  sortedPatterns,
} from '../../anonymous-access.js'
import { aclFlags, reservedUser } from '../../cluster-snapshot.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { publicAccessSchema } from '../../schema/bucket-settings.js'
import { requireFeature } from '../feature-gate.js'
import type { ClusterModel } from '../read-model.js'
import { type AccessList, generateToken, reservedEntryOf, withEntry } from './access-lists.js'
import { refuse } from './edit-plan.js'

const feature = 'public-access'

export function accessOfEntry({ acl, publicAccess }: BucketEntry): AnonymousAccess {
  return joinAccess(
    acl.find(({ user }) => user === '*'),
    publicAccess,
  )
}

/** The model must come from withDaemons(), unless nothing is granted. Throws EDIT_REFUSED. */
export function withAnonymousAccess(
  model: ClusterModel,
  entry: BucketEntry,
  wanted: AnonymousAccess,
): BucketEntry {
  // A first user would close an open bucket for writing. There, the setting holds the grants until the bucket has a key.
  const isOpen = entry.acl.length === 0
  const acl = isOpen ? entry.acl : withAnybody(model, entry.acl, wanted)
  const writes = wanted.writes && !isOpen
  // A change that only repeats what the user `*` has been allowed must not outlive that user.
  const isLeftToUser = !isOpen && acl === entry.acl && entry.publicAccess?.objects.includes('*') !== true
  const { success, data, error } = publicAccessSchema.safeParse({
    objects: sortedPatterns(wanted.objects).filter((pattern) => !isLeftToUser || pattern !== '*'),
    listings: sortedPatterns(wanted.listings).filter((pattern) => !writes || pattern !== '*'),
    location: wanted.location && !writes,
  })
  if (!success) refuse(...problemsOf(error, 'public access'))
  if (data.objects.length > 0 || data.listings.length > 0 || data.location) {
    const changed = { ...entry, acl, publicAccess: data }
    // Access can be withdrawn while an old daemon runs.
    if (entry.requires?.includes(feature) === true) return changed
    return requireFeature(model, changed, { feature, action: 'Public access by policy, ACL or prefix' })
  }
  const requires = entry.requires?.filter((each) => each !== feature)
  return { ...entry, acl, publicAccess: undefined, requires: requires?.length === 0 ? undefined : requires }
}

function withAnybody(model: ClusterModel, acl: AccessList, wanted: AnonymousAccess): AccessList {
  if (!wanted.writes && !wanted.objects.includes('*')) {
    const others = acl.filter(({ user }) => user !== '*')
    if (others.length > 0) return others
    // An empty list would admit everybody.
    return [reservedEntryOf(model) ?? { user: reservedUser, token: generateToken(), flags: aclFlags.write }]
  }
  const present = acl.find(({ user }) => user === '*')
  const flags = aclFlags.unsigned | (wanted.writes ? aclFlags.write : 0)
  // Replacing the entry would make `--public-read` permanent. A public listing must not outlive it, though.
  if (present?.flags === flags && !wanted.listings.includes('*')) return acl
  return withEntry(acl, { user: '*', token: present?.token ?? generateToken(), flags })
}

/** As a sentence. */
export function describeAnonymousAccess(name: string, entry: BucketEntry): string {
  const access = accessOfEntry(entry)
  const rights = access.writes ? ['read, list and write everything'] : describePublicAccess(access)
  if (rights.length === 0) return `Bucket ${name} grants no anonymous access`
  return `In bucket ${name}, anybody may ${rights.join(' and ')}`
}

/** For an open bucket that gets its first user. What a policy or an ACL has granted meanwhile takes effect then. */
export function describeClosing(name: string, { publicAccess }: BucketEntry): string {
  const rights = describePublicAccess(publicAccess ?? noAnonymousAccess).join(' and ')
  const rest =
    rights === ''
      ? 'only its users have access'
      : `only its users may write, but anybody may still ${rights}. "bucket deny ${name} '*'" ends that`
  return `Bucket ${name} was open to everybody: now ${rest}`
}
