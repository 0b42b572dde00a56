// Every command changes the model through these functions. Each one plans its change against the current model, and returns what
// was done and its warnings. When it returns, the change is in the tree.
// They throw EDIT_REFUSED (a mistake, with the reasons), MODEL_MISSING (the cluster is not initialised), MODEL_INVALID (a znode
// cannot be parsed; it is not overwritten), EDIT_LOCKED (another admin edits; the message says who), TREE_AWAY (the message says
// whether anything was changed), TREE_CLOSED, and the signal's reason.
import type { ClusterTree } from '../tree/cluster-tree.js'
import { applyEdit, type EditOptions, type EditReport } from './apply-edit.js'
import { type ClusterModel, readBucketModel, readModel } from './cluster-model.js'
import type { EditPlan } from './edit-plan.js'
import { type ImportBucketsRequest, planImportBuckets } from './plan-bucket-edits.js'
import { type InitRequest, planInit, planSetQueue, type QueueRequest } from './plan-cluster-edits.js'
import {
  type AddServerRequest,
  planAddServer,
  planRemoveServer,
  type RemoveServerRequest,
} from './plan-server-edits.js'
import {
  type DrainRequest,
  planBeginDrain,
  planEndDrain,
  planReplaceDisk,
  planReplaceServer,
  type ReplaceDiskRequest,
  type ReplaceServerRequest,
} from './plan-server-moves.js'
import {
  type AddShardRequest,
  planAddShard,
  planResizeShard,
  planSetMaxAge,
  planSetShardWritable,
  type ResizeShardRequest,
  type SetMaxAgeRequest,
  type SetWritableRequest,
} from './plan-shard-edits.js'
import { readBucketFile } from './read-bucket-file.js'

export type { EditOptions, EditReport } from './apply-edit.js'

/** Creates the maps and the queue if they are missing. Existing ones stay as they are. Idempotent. */
export function initCluster(
  tree: ClusterTree,
  request: InitRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planInit(model, request)),
    options,
  )
}

/** Refuses an address that belongs to another id. */
export function addServer(
  tree: ClusterTree,
  request: AddServerRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planAddServer(model, request)),
    options,
  )
}

/** Refuses while a shard uses the server. */
export function removeServer(
  tree: ClusterTree,
  request: RemoveServerRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planRemoveServer(model, request)),
    options,
  )
}

/** A new, empty machine takes the place of a server. Refuses if no other server has its photos. */
export function replaceServer(
  tree: ClusterTree,
  request: ReplaceServerRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planReplaceServer(model, request)),
    options,
  )
}

/** A new, empty directory takes the place of a local store's. Refuses if no other server has its photos. */
export function replaceDisk(
  tree: ClusterTree,
  request: ReplaceDiskRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planReplaceDisk(model, request)),
    options,
  )
}

/** The server takes no more uploads, but the others of its shard may still copy from it. */
export function beginDrain(
  tree: ClusterTree,
  request: DrainRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planBeginDrain(model, request)),
    options,
  )
}

/** Call this when the others have everything. The server belongs to no shard any more. */
export function endDrain(
  tree: ClusterTree,
  request: Pick<DrainRequest, 'id'>,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planEndDrain(model, request)),
    options,
  )
}

/** A new shard is read-only until it is enabled. Of an existing shard, only the nodes are changed. */
export function addShard(
  tree: ClusterTree,
  request: AddShardRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(request.id, (model) => planAddShard(model, request)),
    options,
  )
}

/** Coordinators notice the change without a restart. */
export function setShardWritable(
  tree: ClusterTree,
  request: SetWritableRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(request.id, (model) => planSetShardWritable(model, request)),
    options,
  )
}

/** The size may be smaller than what is already used. Then there is a warning, and the shard takes no more uploads. */
export function resizeShard(
  tree: ClusterTree,
  request: ResizeShardRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(request.id, (model) => planResizeShard(model, request)),
    options,
  )
}

/** Coordinators notice the change without a restart. */
export function setMaxAge(
  tree: ClusterTree,
  request: SetMaxAgeRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(request.id, (model) => planSetMaxAge(model, request)),
    options,
  )
}

/** Daemons notice the change without a restart. */
export function setQueue(
  tree: ClusterTree,
  request: QueueRequest,
  options: EditOptions = {},
): Promise<EditReport> {
  return applyEdit(
    tree,
    about(undefined, (model) => planSetQueue(model, request)),
    options,
  )
}

/**
 * Imports Backrunner's bucket file: groups are servers, buckets are shards, and `admin` lists who may administer. Buckets that it
 * does not name stay as they are, and so does the admin ACL if it has none. Coordinators notice the change without a restart.
 */
export async function importBuckets(
  tree: ClusterTree,
  { file, ...request }: Omit<ImportBucketsRequest, 'file'> & { readonly file: unknown },
  options: EditOptions = {},
): Promise<EditReport> {
  const read = readBucketFile(file)
  return applyEdit(
    tree,
    {
      read: () =>
        readBucketModel(
          tree,
          read.buckets.map(({ id }) => id),
        ),
      plan: (model) => planImportBuckets(model, { ...request, file: read }),
    },
    options,
  )
}

/** For an edit that needs the size of a shard. Undefined: it needs none. */
function about(shardId: string | undefined, plan: (model: ClusterModel) => EditPlan) {
  return { read: (tree: ClusterTree) => readModel(tree, shardId), plan }
}
