// Changes named buckets and keys, in the way and with the errors of edit-cluster.ts.
import type { ClusterTree } from '../tree/cluster-tree.js'
import type { Opening } from './access-changes.js'
import { editBy } from './apply-edit.js'
import { readModel, readBucketModel, readRemovalModel } from './read-model.js'
import {
  planAddBucket,
  planAllowUser,
  planAnonymousAccess,
  planDenyUser,
  planGrowBucket,
  planPublicGrants,
} from './plans/buckets.js'
import { planCloseBucket, planRemoveClosedBucket, planReopenBucket } from './plans/bucket-closing.js'
import { planRecoverBucket, planRemoveBucket } from './plans/bucket-removal.js'
import { planSetSettings } from './plans/bucket-settings.js'
import { planDeclaration } from './plans/declaration.js'
import { planCreateKey, planRevokeKey } from './plans/keys.js'
import { planProvisioning } from './plans/provisioning.js'
import { planObjectAcls } from './plans/object-acls.js'
import { replacing } from './plans/replace-access.js'
import { planRemoveEvents, planSetEvents } from './plans/bucket-events.js'
import { planOriginCopied, planRemoveOrigin, planSetOrigin } from './plans/bucket-origin.js'

/** Refuses a name that any list has. The first key closes every open bucket, and on a one-process server sets `requiresKeys`. */
export const createKey = editBy(planCreateKey, readAllLists)

/** Removes the user from every list, and opens none of them. No start of a one-process server adds the key again. */
export const revokeKey = editBy(planRevokeKey, readAllLists)

/**
 * Applies the key and the bucket that a one-process server is started with. Idempotent: `done` names only what has changed. After
 * an interruption, the next call completes the work. A revoked key is ignored with a warning.
 */
export const provisionAccess = editBy(planProvisioning, readAllLists, isNamedByCreation)

/** The bucket gets a new namespace. */
export const addBucket = editBy(planAddBucket, readRemovalModel, isNamedByCreation)

/** Uploads continue. After some seconds they also go to the new shards. */
export const growBucket = editBy(planGrowBucket, readModel)

/** Deletes no photos: they stay in the bucket's namespace, of which a record remains. */
export const removeBucket = editBy(planRemoveBucket, readRemovalModel)

/** Serves the namespace of a removed bucket again, without keys, grants or rules, but with its object ACLs. It restores no objects. */
export const recoverBucket = editBy(
  planRecoverBucket,
  readModel,
  ({ right }) => right.kind === 'acl' || right.kind === 'kept',
)

/** Changes nothing if the bucket is closed already, or gone. */
export const closeBucket = editBy(planCloseBucket, readModel)

/** Changes nothing unless the bucket is still closed with this id. */
export const reopenBucket = editBy(planReopenBucket, readModel)

/** Changes nothing unless the bucket is still closed with this id. */
export const removeClosedBucket = editBy(planRemoveClosedBucket, readRemovalModel)

/** Adds a user, or replaces that user's token and rights. Refuses a revoked secret. The first key closes every open bucket. */
export const allowUser = editBy(planAllowUser, readModel, isGrant)

/** Refuses to remove the last user, because that would open the bucket. With the user `*`, all public access ends. */
export const denyUser = editBy(planDenyUser, readModel)

/** Changes what one source grants, such as the policy. Never opens a bucket, and never closes an open one. */
export const changePublicGrants = editBy(planPublicGrants, readModel, isGrant)

/** Like changePublicGrants(), but for an operator, who changes the sum, whichever source has granted a part of it. */
export const changeAnonymousAccess = editBy(replacing(planAnonymousAccess), readModel, isGrant)

/** Refuses a value beyond the limits. */
export const setBucketSettings = editBy(replacing(planSetSettings), readModel, isListedVariant)

/** Applies all settings or none, and removes no bucket. A declaration names all that it opens. */
export const declareBuckets = editBy(planDeclaration, readRemovalModel, (opening, { buckets }) =>
  isNamedByCreation(opening, buckets.find(({ name }) => name === opening.bucket) ?? {}),
)

function readAllLists(tree: ClusterTree) {
  return readBucketModel(tree)
}

export const setOrigin = editBy(planSetOrigin, readModel, ({ right }) => right.kind === 'origin')

export const removeOrigin = editBy(planRemoveOrigin, readModel)

export const markOriginCopied = editBy(planOriginCopied, readModel)

export const setEvents = editBy(planSetEvents, readModel)

export const removeEvents = editBy(planRemoveEvents, readModel)

export const setObjectAcls = editBy(replacing(planObjectAcls), readModel, ({ right }) => right.kind === 'acl')

function isGrant({ right }: Opening): boolean {
  return ['read', 'list', 'write', 'location'].includes(right.kind)
}

/** A bucket without keys is open. That is a surprise only if it takes over photos. */
function isNamedByCreation(
  { right }: Opening,
  { namespace }: { readonly namespace?: string | undefined },
): boolean {
  return namespace === undefined || right.kind !== 'write'
}

/** Where only some objects were public, leaving the prefixes out does not name the others. */
function isListedVariant({ right, before = [] }: Opening): boolean {
  const wasWhole = before.some(({ kind, patterns }) => kind === 'variants' && patterns.includes('*'))
  return right.kind === 'variants' && (before.length === 0 || wasWhole || !right.patterns.includes('*'))
}
