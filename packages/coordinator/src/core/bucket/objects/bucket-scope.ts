// The scope of every call to a bucket, and how the shards of the bucket are queried.
import type { NamedBucket, ServerNode, Shard } from '@backpack/cluster-model'
import type { Requester } from '@backpack/http-server'
import { checkNameInBucket, ClusterError, codeOf, type NamespaceKind, namespaceOf } from '@backpack/protocol'
import type { CoreContext } from '../../core-context.js'
import { isOutdated } from '../../model-version.js'
import type { ReadContext } from '../../read/read-replicas.js'
import type { UploadContext } from '../../upload/handle-put.js'

export type BucketReadContext = ReadContext &
  Pick<CoreContext, 'alarms' | 'incompleteShards' | 'clock' | 'places' | 'partLists' | 'limits'>

export type BucketWriteContext = BucketReadContext &
  UploadContext &
  Pick<CoreContext, 'tree' | 'intents' | 'clock' | 'releaseParts'>

export type LookupContext = Pick<CoreContext, 'alarms' | 'health' | 'isUp' | 'limits' | 'model'>

export interface BucketScope {
  readonly context: BucketReadContext
  readonly bucketName: string
  /** Set by the first bucketOf(), so that one call never continues in a later bucket with the same name. */
  namespace?: string
}

/** For calls that change the bucket. */
export interface BucketWriteScope extends BucketScope {
  readonly context: BucketWriteContext
  readonly requester?: Requester | undefined
}

const triesMax = 4

/** The bucket as it is now: it may grow during a call. Throws BUCKET_UNKNOWN, MODEL_MISSING and MODEL_OUTDATED. */
export function bucketOf(scope: BucketScope): NamedBucket {
  const { context, bucketName } = scope
  const bucket = context.watch.snapshot.buckets.get(bucketName)
  if (bucket === undefined) {
    const message = `There is no bucket ${JSON.stringify(bucketName)}; \`backpack-cluster bucket add\` creates one`
    throw new ClusterError('BUCKET_UNKNOWN', message)
  }
  context.model.requireUnchanged(bucket)
  scope.namespace ??= bucket.namespace
  if (scope.namespace !== bucket.namespace)
    throw new ClusterError('BUCKET_UNKNOWN', `Bucket ${bucketName} was deleted during the request`)
  if (bucket.unsupportedFeatures.length > 0) {
    const message = `Bucket ${bucketName} requires the feature ${bucket.unsupportedFeatures[0]}: upgrade this daemon`
    throw new ClusterError('MODEL_MISSING', message)
  }
  if (bucket.shards.length < bucket.writableAtMs.size)
    throw new ClusterError(
      'MODEL_MISSING',
      `A shard of bucket ${bucketName} is not in the cluster configuration`,
    )
  return bucket
}

/** Whether the bucket still has just these shards. Throws like bucketOf(). */
export function hasShards(scope: BucketScope, shards: readonly Shard[]): boolean {
  const present = bucketOf(scope).shards
  return present.length === shards.length && present.every(({ id }, at) => id === shards[at]?.id)
}

/** Calls `query` with the shards of the bucket, and again if they have changed meanwhile. Throws MODEL_OUTDATED. */
export async function withShards<Result>(
  scope: BucketScope,
  query: (shards: readonly Shard[]) => Promise<Result>,
): Promise<Result> {
  for (let tries = 0; tries < triesMax; tries++) {
    if (scope.context.model.isBehind) await scope.context.model.catchUp()
    const { shards } = bucketOf(scope)
    const result = await query(shards)
    if (hasShards(scope, shards)) return result
  }
  throw new ClusterError('COORDINATOR_BUSY', 'The shards of the bucket keep changing: try again')
}

/** The prefix of the bucket's names of this kind in the stores. Throws like bucketOf(). */
export function prefixOf(scope: BucketScope, kind: NamespaceKind): string {
  return namespaceOf(bucketOf(scope), kind)
}

/** The name of a photo in the stores. Throws NAME_INVALID and NAME_TOO_LONG, and like bucketOf(). */
export function storedNameOf(scope: BucketScope, name: string): string {
  checkNameInBucket(name)
  return prefixOf(scope, 'photo') + name
}

/** The prefix of the names of the parts and lists of an upload. */
export function folderOfUpload(scope: BucketScope, uploadId: string): string {
  return `${prefixOf(scope, 'part')}${uploadId}/`
}

export interface NodeResponse<Result> {
  readonly shard: Shard
  readonly node: ServerNode
  readonly result: Result
}

export interface ShardResponses<Result> {
  readonly responses: readonly NodeResponse<Result>[]
  /** Shards for which no node that should be complete has responded. */
  readonly unreachable: readonly Shard[]
  /** Whether every single node has responded. */
  readonly isComplete: boolean
  /** Why a node has not responded. */
  readonly cause: unknown
}

/** Queries the nodes of these shards concurrently. Those that are down would delay every request, so they are left out. */
export async function queryShards<Result>(
  context: LookupContext,
  shards: readonly Shard[],
  request: (node: ServerNode) => Promise<Result>,
): Promise<ShardResponses<Result>> {
  const responses: NodeResponse<Result>[] = []
  const requests: Promise<unknown>[] = []
  let cause: unknown
  let nodeCount = 0
  const onFailure = (error: unknown) => {
    if (codeOf(error) === undefined || isOutdated(error)) throw error
    cause = error
  }
  for (const shard of shards) {
    nodeCount += Math.max(1, shard.nodes.length)
    for (const node of shard.nodes.filter(context.isUp))
      requests.push(
        context.model
          .send(() => request(node))
          .then((result) => responses.push({ shard, node, result }), onFailure),
      )
  }
  await Promise.all(requests)
  const isComplete = responses.length === nodeCount
  return {
    responses,
    unreachable: isComplete ? [] : await findUnreachable(context, shards, responses),
    isComplete,
    cause,
  }
}

async function findUnreachable(
  { alarms, health, limits }: LookupContext,
  shards: readonly Shard[],
  responses: readonly NodeResponse<unknown>[],
): Promise<Shard[]> {
  const responded = new Set(responses.map(({ node }) => node.id))
  const unreachable: Shard[] = []
  for (const shard of shards) {
    const nodes = shard.nodes.filter(({ id }) => responded.has(id))
    if (nodes.length > 0 && nodes.length === shard.nodes.length) continue
    // A node that has just recovered may still be waiting for its copies.
    const steady = nodes.filter(({ id }) => !health.hasFailedWithin(id, limits.knownPlaceMs))
    const incomplete = await Promise.all(steady.map(({ id }) => alarms.isIncomplete(id)))
    if (incomplete.every(Boolean)) unreachable.push(shard)
  }
  return unreachable
}

/** Throws NODES_AWAY if a shard is unreachable. */
export function requireEveryShard({
  unreachable,
  cause,
}: Pick<ShardResponses<unknown>, 'unreachable' | 'cause'>): void {
  if (unreachable.length === 0) return
  const ids = unreachable.map(({ id }) => id).join(',')
  throw new ClusterError('NODES_AWAY', `Shard ${ids} of the bucket is unreachable`, { cause })
}

/** Throws NODES_AWAY unless all nodes have responded. */
export function requireEveryNode({ isComplete, cause }: ShardResponses<unknown>): void {
  if (!isComplete) throw new ClusterError('NODES_AWAY', 'Some nodes of the bucket are unreachable', { cause })
}
