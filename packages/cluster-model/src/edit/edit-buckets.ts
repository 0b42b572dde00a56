// Changes named buckets, in the way and with the errors of edit-cluster.ts.
import type { AclEntry } from '../cluster-snapshot.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { applyEdit, type EditOptions, type EditReport } from './apply-edit.js'
import { type ClusterModel, readModel } from './cluster-model.js'
import type { EditPlan } from './edit-plan.js'
import {
  type AddBucketRequest,
  type BucketRequest,
  planAddBucket,
  planAllowUser,
  planDenyUser,
  planGrowBucket,
  planRemoveBucket,
  planSetCors,
  type SetCorsRequest,
} from './plan-named-buckets.js'

type BucketEdit<Request> = (
  tree: ClusterTree,
  request: BucketRequest & Request,
  options?: EditOptions,
) => Promise<EditReport>

export const addBucket: BucketEdit<AddBucketRequest> = editBy(planAddBucket)

/** Uploads continue. After some seconds they also go to the new shards. */
export const growBucket: BucketEdit<{ readonly shardIds: readonly string[] }> = editBy(planGrowBucket)

/** Deletes no photos: a new bucket with this name and these shards would have them. */
export const removeBucket: BucketEdit<BucketRequest> = editBy(planRemoveBucket)

/** Adds a user, or replaces that user's token and rights. */
export const allowUser: BucketEdit<AclEntry> = editBy(planAllowUser)

/** Refuses to remove the last user, because that would open the bucket. */
export const denyUser: BucketEdit<{ readonly user: string }> = editBy(planDenyUser)

/** Replaces all rules. */
export const setBucketCors: BucketEdit<SetCorsRequest> = editBy(planSetCors)

function editBy<Request>(plan: (model: ClusterModel, request: Request) => EditPlan) {
  return (tree: ClusterTree, request: Request, options: EditOptions = {}) =>
    applyEdit(
      tree,
      { read: () => readModel(tree, undefined), plan: (model) => plan(model, request) },
      options,
    )
}
