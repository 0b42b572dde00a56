// Plans the edit that turns the object ACLs of a bucket on or off. Pure.
import { problemsOf } from '@backpack/system'
import { joinAccess, noAnonymousAccess, sumOfAccess } from '../../anonymous-access.js'
import { aclFlags, reservedUser } from '../../cluster-snapshot.js'
import { commonPatterns } from '../../kept-public.js'
import { describeRights, rightsOfUsers } from '../../public-rights.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { bucketSettingsShape } from '../../schema/bucket-settings.js'
import { programOfModel } from '../../watch/build-snapshot.js'
import type { ClusterModel } from '../read-model.js'
import { withoutAclOption } from './bucket-origin.js'
import { requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'
import { withGrants } from './public-access.js'

export interface ObjectAclsRequest {
  readonly name: string
  /** For a bucket that does not have the setting yet. Undefined turns it off. */
  readonly newId: string | undefined
  readonly force: boolean
  /** The existing objects with these prefixes stay public, as far as they are. Empty: all that are public. Default: none. */
  readonly keptPrefixes?: readonly string[] | undefined
}

export function planObjectAcls(model: ClusterModel, request: ObjectAclsRequest): EditPlan {
  const { name, newId, keptPrefixes } = request
  if (newId === undefined) return planOff(model, request)
  const present = requireBucket(model, name)
  const isNew = present.objectAcls === undefined
  if (isNew) refuseOutage(model, present, request)
  const kept = keptPrefixes === undefined ? present : withKeptPublic(model, present, request)
  const entry = { ...kept, objectAcls: present.objectAcls ?? { id: newId } }
  const done = [`In bucket ${name}, anybody may read the objects with the ACL public-read`]
  if (entry.keptPublic === undefined) {
    done[0] += ', and all others need a key'
    if (isNew) done.push('The objects that it has now are private')
  } else {
    const publicAccess = { ...noAnonymousAccess, objects: entry.keptPublic }
    const reading = describeRights(rightsOfUsers([], { publicAccess }))
    done.push(`Among the objects that have no ACL yet, anybody may still ${reading}`)
    if (isNew) done.push('From now on, an upload or overwrite is private unless it has the ACL public-read')
  }
  return {
    writes: writeBuckets(model, [[name, entry]]),
    done,
    warnings: keptPrefixes === undefined ? [] : warningsOfKeeping(present, entry),
  }
}

function planOff(model: ClusterModel, { name, force }: ObjectAclsRequest): EditPlan {
  const { objectAcls, keptPublic: _, keptOriginMs: __, ...present } = requireBucket(model, name)
  if (objectAcls !== undefined && !force)
    refuse(
      `Every object of bucket ${name} would become private, and stay so if you turn ACLs on again. To accept that, run \`${programOfModel(model)} bucket object-acls ${name} --off --force\``,
    )
  return {
    writes: writeBuckets(model, [[name, withoutAclOption(present)]]),
    done: [`The objects of bucket ${name} have the access of the bucket`],
    warnings:
      objectAcls === undefined
        ? []
        : ['If you make the bucket public now, that includes the objects that were private'],
  }
}

/** Anybody can claim the name of a user who needs no signature. */
function accessOfStrangers({ acl, publicAccess }: BucketEntry) {
  return sumOfAccess(...acl.map((each) => joinAccess(each)), joinAccess(undefined, publicAccess))
}

/** The advice lets a site that is public stay so at every step. */
function refuseOutage(
  model: ClusterModel,
  entry: BucketEntry,
  { name, keptPrefixes }: ObjectAclsRequest,
): void {
  const program = programOfModel(model)
  const { objects, writes } = accessOfStrangers(entry)
  const adopt = `\`${program} bucket object-acls ${name} --keep-public\``
  const createKey = `\`${program} key create NAME --bucket ${name}\``
  if (entry.acl.length === 0)
    refuse(
      `Bucket ${name} has no key, so anybody can read and write it. First run ${createKey}, which closes it. ` +
        `If its site is live, run \`${program} bucket allow ${name} '*' --write\` before that, which keeps it open`,
    )
  if (writes)
    refuse(
      `Anybody can write to bucket ${name}, and ACLs would end that. Give your application a key from ${createKey}. ` +
        `Then run \`${program} bucket allow ${name} '*'\`, which allows only reading, and ${adopt}`,
    )
  if (entry.publicVariants !== undefined)
    refuse(
      `Bucket ${name} has separate variants, which object ACLs cannot replace: a public object includes its original. ` +
        `Keep private files in another bucket or prefix. To make all variants private instead, first run: ${program} bucket variants ${name} --off`,
    )
  if (keptPrefixes === undefined && objects.length > 0)
    refuse(
      `Bucket ${name} is public. To keep its objects public, run ${adopt}. ` +
        `To make them all private instead, first run \`${program} bucket deny ${name} '*'\``,
    )
}

/** The patterns never widen, because an object without an ACL that is private now may have been private on purpose. */
function withKeptPublic(
  model: ClusterModel,
  entry: BucketEntry,
  { name, keptPrefixes = [] }: ObjectAclsRequest,
): BucketEntry {
  const isNew = entry.objectAcls === undefined
  const readable = isNew ? accessOfStrangers(entry).objects : (entry.keptPublic ?? [])
  if (readable.length === 0)
    refuse(
      isNew
        ? `No object of bucket ${name} is public, so none can stay so. To turn ACLs on anyway, run \`${programOfModel(model)} bucket object-acls ${name}\``
        : `Bucket ${name} has object ACLs already, and its objects without an ACL are private. To publish one, give it the ACL public-read`,
    )
  const wanted = keptPrefixes.length === 0 ? ['*'] : keptPrefixes.map((prefix) => `${prefix}*`)
  for (const pattern of wanted)
    if (commonPatterns(readable, [pattern]).length === 0)
      refuse(`In bucket ${name}, ${JSON.stringify(pattern)} is not public, so it cannot stay so`)
  const {
    success,
    data: keptPublic,
    error,
  } = bucketSettingsShape.keptPublic.safeParse(commonPatterns(readable, wanted))
  if (!success) refuse(...problemsOf(error, 'public prefixes'))
  // Only the first edit is gated, so that access can be withdrawn while an old daemon runs.
  if (!isNew) return { ...entry, keptPublic }
  // An earlier move may have left its option.
  const closed = withGrants(model, withoutAclOption(entry), {})
  const acl = closed.acl.map((each) => ({ ...each, flags: each.flags & ~aclFlags.unsigned }))
  return { ...closed, acl, keptPublic, keptOriginMs: entry.origin?.versionMs }
}

function warningsOfKeeping(before: BucketEntry, after: BucketEntry): string[] {
  if (before.objectAcls !== undefined)
    return before.keptPublic?.join('\n') === after.keptPublic?.join('\n')
      ? []
      : [
          'An object that has got the ACL public-read meanwhile, for example by a rename, stays public under any prefix',
        ]
  const warnings = [
    'Earlier uploads whose ACL private was ignored stay public, including those that are still in progress. If the bucket has had object ACLs before, the objects that were private then may become private again',
  ]
  if (accessOfStrangers(before).listings.length > 0) warnings.push('Listings need a key from now on')
  if (before.publicAccess !== undefined)
    warnings.push('The bucket refuses a public policy or bucket ACL, so your application must not set one')
  if (after.acl.every(({ user }) => user === reservedUser))
    warnings.push('The bucket has no key, so nobody can upload to it until you create one')
  return warnings
}
