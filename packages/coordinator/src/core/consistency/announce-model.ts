// Keeps a shard that has joined a bucket from taking writes too early. A coordinator that has missed the change queries only the
// earlier shards, and would report "not found" for an object in the new one.
//
// Such a coordinator does query the bucket's first shards, however old its configuration is. So before its first write to a new shard,
// a coordinator announces the configuration version to their stores, which from then on reject the outdated coordinator. If none of
// them responds, the new shard becomes writable after `announceMsMax`. See docs/design/protocol.md#configuration-versions.
import { type NamedBucket, readModelVersion, type ServerNode } from '@backpack/cluster-model'
import { namespaceOf } from '@backpack/protocol'
import type { Announcement } from './model-version.js'
import { queryNode } from '../nodes/node-health.js'
import { bucketOf } from './current-bucket.js'
import type { ConsistencyContext, ConsistencyScope } from './consistency-context.js'

/** Resolves when the store rejects model versions below the present one. Throws NODE_AWAY, NODE_REFUSED and MODEL_OUTDATED. */
export async function announceModel(scope: ConsistencyScope, node: ServerNode): Promise<void> {
  const { nodes, health, model, limits } = scope.context
  const queryStats = () =>
    queryNode(health, node, () => nodes.getJson(node, '/-/stats', AbortSignal.timeout(limits.statsAnswerMs)))
  // Requests have a fence only once the statistics have shown that the store checks them.
  await queryStats()
  await queryNode(health, node, () =>
    model.send(() => nodes.lookUp(node, `${namespaceOf(bucketOf(scope), 'photo')}-`)),
  )
  // The store responds once it has saved the version.
  await queryStats()
}

/** See CoreBucket.announceSettings(). */
export async function announceSettings(scope: ConsistencyScope): Promise<string[]> {
  const { tree, model, leases } = scope.context
  model.noteNewer((await readModelVersion(tree)) ?? 0)
  // The first call may share an earlier attempt, which aims at a lower version.
  await model.catchUp()
  if (model.isBehind) await model.catchUp()
  const nodes = bucketOf(scope).shards.flatMap((shard) => shard.nodes)
  const results = await Promise.allSettled(nodes.map((node) => announceModel(scope, node)))
  await Promise.all(nodes.map((node) => leases.expiryAt(node)))
  return nodes
    .filter((_, at) => results[at]?.status === 'rejected')
    .map(
      ({ localDirectory, url }) =>
        `The store ${localDirectory ?? url} does not know of the change yet. A process that has missed it too can store private uploads there as public, and a takeover from it would publish private objects: repeat this when the store responds, and check the ACLs of the uploads until then`,
    )
}

/** Whether the shard may take needles of the bucket now. */
export function isWritable(context: ConsistencyContext, bucket: NamedBucket, shardId: string): boolean {
  return (
    (bucket.writableAtMs.get(shardId) ?? Number.POSITIVE_INFINITY) <= Date.now() &&
    !awaitsAnnouncement(context, bucket, shardId)
  )
}

export function hasUnannouncedShard(context: ConsistencyContext, bucket: NamedBucket): boolean {
  return bucket.shards.some(({ id }) => awaitsAnnouncement(context, bucket, id))
}

function awaitsAnnouncement(
  { model }: ConsistencyContext,
  { name, writableAtMs }: NamedBucket,
  shardId: string,
): boolean {
  const atMs = writableAtMs.get(shardId)
  return atMs !== 0 && model.announcements.get(name)?.shards.get(shardId) !== atMs
}

/** Concurrent writes share one announcement. If no store responds, only the shards that joined long ago become writable. */
export function announceShards(scope: ConsistencyScope): Promise<void> {
  const { announcements } = scope.context.model
  const announcement: Announcement = announcements.get(scope.bucketName) ?? {
    shards: new Map(),
    inFlight: undefined,
  }
  announcements.set(scope.bucketName, announcement)
  announcement.inFlight ??= announce(scope, announcement).finally(() => {
    announcement.inFlight = undefined
  })
  return announcement.inFlight
}

async function announce(scope: ConsistencyScope, announcement: Announcement): Promise<void> {
  const { clock, isUp, leases, limits } = scope.context
  const { shards, writableAtMs } = bucketOf(scope)
  const first = shards.filter(({ id }, at) => at === 0 || writableAtMs.get(id) === 0)
  const nodes = first.flatMap((shard) => shard.nodes.filter(isUp))
  const results = await Promise.allSettled(nodes.map((node) => announceModel(scope, node)))
  const told = nodes.filter((_, at) => results[at]?.status === 'fulfilled')
  const isKnown = told.length > 0
  // Under a lease, a coordinator may query only a node that has not been told.
  if (told.length < first.flatMap((shard) => shard.nodes).length)
    await Promise.all(told.map((node) => leases.expiryAt(node)))
  for (const [id, atMs] of writableAtMs)
    if (isKnown || atMs + limits.announceMsMax < clock.nowMs()) announcement.shards.set(id, atMs)
}
