// What the writes of a plan open and close for strangers. It follows from their bytes, so no plan can forget to report it. Pure.
import { type AccessChange, compareRights, type PublicRight, rightsOfUsers } from '../public-rights.js'
import { requiresKeys } from '../watch/build-snapshot.js'
import { bucketsMapCodec, shardAclCodec, shardsMapCodec, type ZnodeCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import type { PlannedWrite } from './plans/edit-plan.js'
import { rightsOfEntry } from './plans/public-access.js'
import type { BucketModel, ClusterModel, PresentAcl } from './read-model.js'

export interface Opening extends Pick<AccessChange, 'bucket' | 'shard'> {
  readonly right: PublicRight
  /** What was public there before the edit. Undefined for a new bucket or shard. */
  readonly before: readonly PublicRight[] | undefined
}

export function accessChangesOf(
  model: ClusterModel & Partial<Pick<BucketModel, 'acls'>>,
  writes: readonly PlannedWrite[],
  isNamed: (opening: Opening) => boolean = () => false,
): AccessChange[] {
  const changes: AccessChange[] = []
  function compare(
    place: { bucket: string } | { shard: string },
    before: PublicRight[] | undefined,
    after: PublicRight[] = [],
  ) {
    const change = compareRights(before ?? [], after)
    const unnamed = change.opens.filter((right) => !isNamed({ ...place, right, before }))
    if (change.opens.length + change.closes.length > 0) changes.push({ ...place, ...change, unnamed })
  }
  function written<Value>(path: string, codec: ZnodeCodec<Value>): Value | undefined {
    const data = writes.findLast((each) => each.path === path)?.data
    return data && codec.decode(path, data)
  }

  const buckets = written(treePaths.bucketsMap, bucketsMapCodec)
  for (const bucket of new Set(buckets && [...(model.buckets?.keys() ?? []), ...buckets.keys()])) {
    const [before, after] = [model.buckets?.get(bucket), buckets?.get(bucket)]
    compare({ bucket }, before && rightsOfEntry(before), after && rightsOfEntry(after))
  }
  const edited = { ...model, adminAcl: written(treePaths.adminAcl, shardAclCodec) ?? model.adminAcl }
  for (const shard of (written(treePaths.shardsMap, shardsMapCodec) ?? model.shards)?.keys() ?? []) {
    const acl = written(treePaths.shardAcl(shard), shardAclCodec)
    const exists = model.shards?.has(shard) === true
    // A shard that arrives together with its servers is being restored. Any other new shard has no photos.
    const isRestored = !exists && (model.servers?.size ?? 0) === 0
    if (acl === undefined && !isRestored) continue
    const before = exists ? rightsOfShard(model, model.acls?.get(shard) ?? model.acl) : undefined
    compare({ shard }, before, rightsOfShard(edited, acl))
  }
  return changes
}

function rightsOfShard(model: ClusterModel, present: PresentAcl): PublicRight[] {
  if (present === 'unreadable') return []
  const users = present?.acl ?? []
  return rightsOfUsers(users.length === 0 && !requiresKeys(model) ? 'open' : users)
}
