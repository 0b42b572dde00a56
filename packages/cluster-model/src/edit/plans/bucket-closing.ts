// Plans how a bucket is closed to uploads before it is removed. Each closing has a random id, and the bucket is removed only while it
// still has that id. So anybody may reopen a bucket at any time: at worst, its removal fails. Pure.
import type { ClusterModel, RemovalModel } from '../read-model.js'
import { planRemoveBucket } from './bucket-removal.js'
import { type BucketRequest, writeBuckets } from './buckets.js'
import type { EditPlan } from './edit-plan.js'

const nothing: EditPlan = { writes: [], done: [], warnings: [] }

export interface ClosingRequest extends BucketRequest {
  readonly closingId: string
}

export interface CloseBucketRequest extends ClosingRequest {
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
  const entry = { ...present, closingId }
  return { ...nothing, writes: writeBuckets(model, [[name, entry]]) }
}

export function planReopenBucket(model: ClusterModel, { name, closingId }: ClosingRequest): EditPlan {
  const present = model.buckets?.get(name)
  if (present?.closingId !== closingId) return nothing
  const entry = { ...present, closingId: undefined }
  return { ...nothing, writes: writeBuckets(model, [[name, entry]]) }
}

export function planRemoveClosedBucket(model: RemovalModel, { name, closingId }: ClosingRequest): EditPlan {
  return model.buckets?.get(name)?.closingId === closingId ? planRemoveBucket(model, { name }) : nothing
}
