// Plans the removal of a bucket, which leaves a record of it, and its recovery from that record. Pure, except for the time and tokens.
import { encodeRemovedBuckets, type RemovedBucket } from '../../removed-buckets.js'
import { treePaths } from '../../znode-paths.js'
import { type ClusterModel, type RemovalModel, requireInitialised } from '../read-model.js'
import { type BucketRequest, newBucket, requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'
import { closedListOf, privacyOf, withPrivacy } from './recorded-privacy.js'

export interface RecoverBucketRequest extends BucketRequest {
  readonly removed: RemovedBucket
}

/** The record is written first, so that no kill leaves a removed bucket without one. Records that cannot be read stay as they are. */
export function planRemoveBucket(model: RemovalModel, { name }: BucketRequest): EditPlan {
  const present = requireBucket(model, name)
  const { namespace = name, shards, grows, etags, createdAtMs, origin, events } = present
  if (origin !== undefined) refuse(`Bucket ${name} has an origin: first run "bucket origin ${name} --off"`)
  if (events !== undefined) refuse(`Bucket ${name} sends events: first run "bucket notify ${name} --off"`)
  const removal = { writes: writeBuckets(model, [[name, undefined]]), done: [`Removed bucket ${name}`] }
  if (model.removed === undefined)
    return { ...removal, warnings: [`${treePaths.removedBuckets} cannot be read, and has no record of it`] }
  const shardIds = shards.map(({ id }) => id)
  const record = {
    name,
    namespace,
    shardIds,
    grows,
    etags,
    stripsSlashes: present.stripsSlashes,
    privacy: privacyOf(present),
    createdAtMs,
    removedAtMs: Date.now(),
  }
  const recording = { path: treePaths.removedBuckets, data: encodeRemovedBuckets(record, model.removed) }
  return { ...removal, writes: [recording, ...removal.writes], warnings: [] }
}

export function planRecoverBucket(model: ClusterModel, { name, removed }: RecoverBucketRequest): EditPlan {
  const { namespace, grows, etags, createdAtMs } = removed
  const { shards } = requireInitialised(model)
  const joined = grows ? [...shards].flatMap(([id, { read_only }]) => (read_only === true ? [] : id)) : []
  const { entry: created } = newBucket(model, { name, namespace, shardIds: [...removed.shardIds, ...joined] })
  // Not even the admin keys are added, as they are to a new bucket: this one has objects that they may never have had access to.
  const acl = closedListOf(model)
  const entry = withPrivacy(model, { ...created, acl, grows, etags, createdAtMs }, removed)
  const kind = entry.objectAcls === undefined ? 'private bucket' : 'bucket'
  return {
    writes: writeBuckets(model, [[name, entry]]),
    done: [`Recovered the removed bucket ${removed.name} as the ${kind} ${name}`],
    warnings: [],
  }
}
