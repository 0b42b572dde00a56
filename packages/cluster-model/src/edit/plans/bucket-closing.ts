// Plans how a bucket is closed to uploads before it is removed. Each closing has a random id, and the bucket is removed only while it
// still has that id. So anybody may reopen a bucket at any time: at worst, its removal fails. Pure.
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { type GatedRequest, requireFeature } from '../feature-gate.js'
import type { ClusterModel, RemovalModel } from '../read-model.js'
import { planRemoveBucket } from './bucket-removal.js'
import { type BucketRequest, requireBucket, writeBuckets } from './buckets.js'
import type { EditPlan } from './edit-plan.js'

const feature = 'bucket-closing'
const nothing: EditPlan = { writes: [], done: [], warnings: [] }

export interface ClosingRequest extends BucketRequest {
  readonly closingId: string
}

export interface CloseBucketRequest extends ClosingRequest, GatedRequest {
  /** A later bucket with the same name is left alone. */
  readonly namespace: string
}

export function planCloseBucket(
  model: ClusterModel,
  { name, namespace, closingId }: CloseBucketRequest,
): EditPlan {
  const present = model.buckets?.get(name)
  if (present === undefined || (present.namespace ?? name) !== namespace || present.closingId !== undefined)
    return nothing
  const closed = { ...requireBucket(model, name), closingId }
  const entry = requireFeature(model, closed, { feature, action: 'Deleting a bucket' })
  return { ...nothing, writes: writeBuckets(model, [[name, entry]]) }
}

export function planReopenBucket(model: ClusterModel, { name, closingId }: ClosingRequest): EditPlan {
  const present = model.buckets?.get(name)
  if (present?.closingId !== closingId) return nothing
  const others = present.requires?.filter((each) => each !== feature) ?? []
  const entry: BucketEntry = {
    ...present,
    closingId: undefined,
    requires: others.length > 0 ? others : undefined,
  }
  return { ...nothing, writes: writeBuckets(model, [[name, entry]]) }
}

export function planRemoveClosedBucket(model: RemovalModel, { name, closingId }: ClosingRequest): EditPlan {
  return model.buckets?.get(name)?.closingId === closingId ? planRemoveBucket(model, { name }) : nothing
}
