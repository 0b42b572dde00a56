// Plans the edits of named buckets. Pure, except for the time and random ids.
import { bucketNameRule, isBucketName, isNamespace, newNamespace } from '@backpack/protocol'
import { problemsOf } from '@backpack/system'
import type { AnonymousAccess } from '../../anonymous-access.js'
import { describeFlags, type AclEntry, aclFlags, type PublicGrants } from '../../cluster-snapshot.js'
import { describePublicVariants, noPublicVariants } from '../../private-originals.js'
import { accessOfGrants, grantsOf, withExactAccess } from '../../public-grants.js'
import { aclEntryShape, type BucketEntry, type BucketsMap } from '../../schema/acl-schemas.js'
import { hasKeys, programOfModel } from '../../watch/build-snapshot.js'
import { bucketsMapCodec } from '../../znode-codec.js'
import { nameOfStoredKey, storedKeysIn, withoutStoredKey } from '../../limited-keys.js'
import { treePaths } from '../../znode-paths.js'
import {
  initialUsersOf,
  refuseExposure,
  refuseReservedUser,
  reservedEntryOf,
  refuseRevoked,
  withEntry,
} from './access-lists.js'
import { type ClusterModel, type RemovalModel, requireInitialised } from '../read-model.js'
import { type EditPlan, listIds, type PlannedWrite, refuse } from './edit-plan.js'
import { closeOpenBuckets } from './first-key.js'
import { describeAnonymousAccess, describeClosing, rightsOfEntry, withGrants } from './public-access.js'
import { withPrivacy } from './recorded-privacy.js'
import * as z from 'zod'

const bucketsMax = 1_000
/** How far an edit with `leavesReserve` may fill the map. A node of the tree holds 1,000,000 bytes. */
const clientLimits = { buckets: 900, bytes: 750_000 }
/** Every lookup of a name queries every shard. */
const shardsMax = 100
/** A shard accepts uploads for a bucket only after all coordinators have had time to learn that they must query it. */
const joiningMs = 3_000

const userSchema = z.object(aclEntryShape)

export interface BucketRequest {
  readonly name: string
}

export interface GrowingRequest extends BucketRequest {
  /** For edits by clients: refuses to use the part of the map that is reserved for the operator. Default: false. */
  readonly leavesReserve?: boolean | undefined
}

export interface AddBucketRequest extends GrowingRequest {
  /** A namespace that the stores already hold, to recover its photos. Default: a new one. */
  readonly namespace?: string | undefined
  /** Default: all that are enabled, now or later. */
  readonly shardIds?: readonly string[] | undefined
  /** Default: none, so that everybody may do everything. If the model has keys, its admins are added as writers. */
  readonly acl?: readonly AclEntry[] | undefined
  /** Replaces what `acl` allows the user `*`. */
  readonly anonymous?: AnonymousAccess | undefined
  /** The ACL of CreateBucket. It replaces `anonymous`. */
  readonly cannedAcl?: PublicGrants['acl']
}

export interface PublicGrantsRequest extends GrowingRequest {
  /** Returns the grants from now on. It is called again if another edit was faster. */
  readonly change: (present: PublicGrants) => PublicGrants
}

export interface AnonymousAccessRequest extends GrowingRequest {
  /** Returns what anybody may do from now on. It is called again if another edit was faster. */
  readonly change: (present: AnonymousAccess) => AnonymousAccess
}

/** Why a new bucket may not have this name. Undefined if it may. An existing bucket keeps its name. */
export function whyReserved(name: string): string | undefined {
  if (name !== 'get') return undefined
  return 'The name get is reserved for the addresses /get/SHARD/NAME of the image server: choose another name'
}

export function planAddBucket(model: RemovalModel, request: AddBucketRequest): EditPlan {
  const { entry, ...report } = addedBucket(model, request)
  return { writes: writeBuckets(model, [[request.name, entry]], request.leavesReserve), ...report }
}

/** The entry of a bucket after some steps of an edit, with what the plan says about them. */
export interface BucketDraft extends Pick<EditPlan, 'done' | 'warnings'> {
  readonly entry: BucketEntry
}

export function addedBucket(model: RemovalModel, request: AddBucketRequest): BucketDraft {
  const { name, anonymous, cannedAcl } = request
  const { entry: blank, warnings } = newBucket(model, request)
  const removed = model.removed?.find(({ namespace }) => namespace === request.namespace)
  const created = removed === undefined ? blank : withPrivacy(model, blank, removed)
  if (created.acl.length === 0)
    warnings.push(`Everybody may read and write bucket ${name} until it has a user`)
  const grants = cannedAcl ? { acl: cannedAcl } : anonymous && withExactAccess({}, anonymous)
  const entry = grants === undefined ? created : withGrants(model, created, grants)
  const done = [`Added bucket ${name} with shards ${listIds(entry.shards.map(({ id }) => id))}`]
  if (hasKeys(model)) {
    const ofRights = rightsOfEntry(entry).length === 0 ? 'private' : 'public'
    const kind = entry.objectAcls === undefined ? ofRights : 'public where its object ACLs say so'
    done.push(`It is ${kind}: admin keys may write to it, and "key create NAME --bucket ${name}" adds a key`)
  }
  return { entry, done, warnings }
}

export function newBucket(
  model: ClusterModel,
  { name, shardIds, acl: given = [], namespace = newNamespace(name) }: AddBucketRequest,
): { entry: BucketEntry; warnings: string[] } {
  const acl = [...initialUsersOf(model, given), ...given]
  const { shards, buckets } = requireInitialised(model)
  if (!isBucketName(name)) refuse(`${JSON.stringify(name)} is not a valid bucket name: ${bucketNameRule}`)
  if (buckets?.has(name) === true) refuse(`Bucket ${name} already exists`)
  refuseRevoked(model, given)
  const reserved = whyReserved(name)
  if (reserved !== undefined) refuse(reserved)
  if (shards.has(name)) refuse(`A shard is called ${name}: choose another name`)
  if ((buckets?.size ?? 0) >= bucketsMax) refuse(`A cluster has at most ${bucketsMax} buckets`)
  if (!isNamespace(namespace))
    refuse(`${JSON.stringify(namespace)} is not a namespace: "bucket namespaces" lists those in the stores`)
  for (const [other, entry] of buckets ?? [])
    if ((entry.namespace ?? other) === namespace) refuse(`Bucket ${other} has the namespace ${namespace}`)
  const enabled = [...shards].flatMap(([id, { read_only }]) => (read_only === true ? [] : id))
  const ids = [...new Set(shardIds ?? enabled)]
  if (ids.length === 0)
    refuse(`Bucket ${name} would have no shard: enable a shard, or list the shards to use`)
  const warnings = checkShards(model, ids, ids.length)
  const entry = {
    shards: ids.map((id) => ({ id })),
    grows: shardIds === undefined,
    acl: [...new Map(acl.map((each) => [each.user, checkedUser(each)])).values()],
    cors: [],
    createdAtMs: Date.now(),
  }
  // The objects in a namespace that is a bare name have opaque ETags.
  return { entry: namespace === name ? entry : { ...entry, namespace, etags: 'md5' }, warnings }
}

export function planGrowBucket(
  model: ClusterModel,
  { name, shardIds }: BucketRequest & { readonly shardIds: readonly string[] },
): EditPlan {
  const entry = withShards(requireBucket(model, name), shardIds)
  return {
    warnings: checkShards(model, shardIds, entry.shards.length),
    writes: writeBuckets(model, [[name, entry]]),
    done: [`Bucket ${name} has shards ${listIds(entry.shards.map(({ id }) => id))}`],
  }
}

/** For a shard that is enabled: it joins the buckets that span all shards. */
export function planJoining(model: ClusterModel, shardId: string): PlannedWrite[] {
  const growing = [...(model.buckets ?? [])].filter(
    ([, { grows, shards }]) => grows && shards.length < shardsMax,
  )
  return writeBuckets(
    model,
    growing.map(([name, entry]) => [name, withShards(entry, [shardId])]),
  )
}

export function planAllowUser(model: ClusterModel, { name, ...given }: BucketRequest & AclEntry): EditPlan {
  const entry = requireBucket(model, name)
  const { user, flags } = given
  refuseReservedUser(user)
  refuseRevoked(model, [given])
  let changed: BucketEntry = { ...entry, acl: withEntry(entry.acl, checkedUser(given)) }
  if (user === '*' && (flags & aclFlags.unsigned) !== 0) {
    // The operator decides whether anybody may write, whatever an ACL has allowed.
    const writes = (flags & aclFlags.write) !== 0
    const present = grantsOf(entry)
    const access = accessOfGrants(present)
    const listings = access.listings.filter((pattern) => pattern !== '*')
    const others =
      (access.writes || access.uploads) && !writes
        ? withExactAccess(present, { ...access, listings, location: false, writes, uploads: undefined })
        : present
    changed = withGrants(model, changed, { ...others, user: writes ? 'write' : 'read', startup: false })
  }
  const warnings = []
  const isOpen = (flags & aclFlags.unsigned) !== 0 && (flags & aclFlags.write) !== 0
  if (isOpen) warnings.push(`Everybody can write to bucket ${name} without a signature`)
  if (entry.acl.length === 0)
    warnings.push(
      isOpen
        ? 'That now holds for any host name, and through a proxy. A request that is signed with an unknown key is refused'
        : describeClosing(name, entry),
    )
  const closing =
    user === '*' || hasKeys(model)
      ? undefined
      : closeOpenBuckets(model, new Map(model.buckets).set(name, changed))
  return {
    writes: writeBuckets(model, [[name, changed], ...(closing?.closed ?? [])]),
    done: [`User ${JSON.stringify(user)} of bucket ${name} may: ${describeFlags(flags)}`],
    warnings: [...warnings, ...(closing?.warnings ?? [])],
    questions: closing?.questions ?? [],
  }
}

export function planDenyUser(
  model: ClusterModel,
  { name, user }: BucketRequest & { readonly user: string },
): EditPlan {
  const entry = requireBucket(model, name)
  refuseReservedUser(user)
  const acl = entry.acl.filter((each) => each.user !== user)
  const shown = JSON.stringify(user)
  const endsPublicAccess = user === '*' && entry.publicAccess !== undefined
  const endsVariants =
    user === '*' && describePublicVariants(entry.publicVariants ?? noPublicVariants) !== undefined
  const isLimited = storedKeysIn(entry.limitedKeys).some((each) => nameOfStoredKey(each) === user)
  if (acl.length === entry.acl.length && !isLimited && !endsPublicAccess && !endsVariants)
    refuse(
      user === '*' && entry.objectAcls !== undefined
        ? `The objects of bucket ${name} are public by their ACLs. To end that, run: ${programOfModel(model)} bucket object-acls ${name} --off`
        : `Bucket ${name} has no user ${shown}`,
    )
  if (acl.length === 0 && entry.acl.length > 0) {
    acl.push(
      reservedEntryOf(model) ??
        refuse(`Without ${shown}, bucket ${name} would be open to everybody: allow another user first`),
    )
  }
  const done = [`Removed user ${shown} from bucket ${name}`]
  if (endsVariants) done.push(`No variant of bucket ${name} is public any more`)
  // The setting stays, because signed links to variants depend on it.
  const denied = {
    ...entry,
    acl,
    limitedKeys: withoutStoredKey(entry.limitedKeys, user),
    ...(endsVariants && { publicVariants: noPublicVariants }),
  }
  const changed = user === '*' ? withGrants(model, denied, {}) : denied
  const remaining = user === '*' && acl.length > 0 && rightsOfEntry(changed).length > 0
  const warnings = remaining ? [describeAnonymousAccess(name, changed)] : warnIfOpen(name, changed)
  return { writes: writeBuckets(model, [[name, changed]]), done, warnings }
}

export function planAnonymousAccess(model: ClusterModel, request: AnonymousAccessRequest): EditPlan {
  const change = (grants: PublicGrants) => withExactAccess(grants, request.change(accessOfGrants(grants)))
  return planPublicGrants(model, { ...request, change })
}

export function planPublicGrants(model: ClusterModel, request: PublicGrantsRequest): EditPlan {
  const { name, change, leavesReserve } = request
  const present = requireBucket(model, name)
  const entry = withGrants(model, present, change(grantsOf(present)))
  return {
    writes: writeBuckets(model, [[name, entry]], leavesReserve),
    done: [describeAnonymousAccess(name, entry)],
    warnings: warnIfOpen(name, entry),
  }
}

function warnIfOpen(name: string, { acl }: BucketEntry): string[] {
  return acl.length === 0 ? [`Everybody may read and write bucket ${name} until it has a user`] : []
}

export function requireBucket(model: ClusterModel, name: string): BucketEntry {
  const { buckets } = requireInitialised(model)
  const known = listIds(buckets?.keys() ?? [])
  return buckets?.get(name) ?? refuse(`There is no bucket ${JSON.stringify(name)}; there are ${known}`)
}

/** Returns warnings. */
function checkShards(model: ClusterModel, ids: readonly string[], total: number): string[] {
  const { shards } = requireInitialised(model)
  const unknown = ids.filter((id) => !shards.has(id)).map((id) => JSON.stringify(id))
  if (unknown.length > 0) refuse(`There is no shard ${listIds(unknown)}; there are ${listIds(shards.keys())}`)
  if (total > shardsMax) refuse(`A bucket has at most ${shardsMax} shards`)
  return ids
    .filter((id) => shards.get(id)?.read_only === true)
    .map(
      (id) =>
        `Shard ${id} accepts no uploads until it is enabled, but its stores must be running from now on`,
    )
}

function checkedUser({ user, token, flags }: AclEntry) {
  const { success, data, error } = userSchema.safeParse({ user, token: token.reveal(), flags })
  return success ? data : refuse(...problemsOf(error, 'user'))
}

function withShards(entry: BucketEntry, ids: readonly string[]): BucketEntry {
  const added = [...new Set(ids)].filter((id) => !entry.shards.some((shard) => shard.id === id))
  const writableAtMs = Date.now() + joiningMs
  return { ...entry, shards: [...entry.shards, ...added.map((id) => ({ id, writableAtMs }))] }
}

/** Empty if nothing changes. */
export function writeBuckets(
  model: ClusterModel,
  changes: readonly (readonly [string, BucketEntry | undefined])[],
  leavesReserve = false,
): PlannedWrite[] {
  const present: BucketsMap = model.buckets ?? new Map()
  const wanted = new Map(present)
  for (const [name, entry] of changes) {
    if (entry === undefined) wanted.delete(name)
    else wanted.set(name, entry)
  }
  refuseExposure(model, wanted)
  const data = bucketsMapCodec.encode(wanted)
  const before = bucketsMapCodec.encode(present)
  const exceedsLimits =
    wanted.size > Math.max(present.size, clientLimits.buckets) ||
    data.length > Math.max(before.length, clientLimits.bytes)
  if (leavesReserve && exceedsLimits) {
    refuse(
      `Clients may create ${clientLimits.buckets} buckets with ${clientLimits.bytes} bytes of users and settings in total: delete some, or ask the operator`,
    )
  }
  return data.equals(before) ? [] : [{ path: treePaths.bucketsMap, data }]
}
