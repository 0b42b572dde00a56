// Every command changes the model through these functions. Each one plans its change against the current model, and returns what
// was done and its warnings. When it returns, the change is in the tree.
// They throw EDIT_REFUSED (a mistake, with the reasons), MODEL_MISSING (the cluster is not initialised), MODEL_INVALID (a znode
// cannot be parsed; it is not overwritten), EDIT_LOCKED (another admin edits; the message says who), TREE_AWAY (the message says
// whether anything was changed), TREE_CLOSED, and the signal's reason.
import type { ClusterTree } from '../tree/cluster-tree.js'
import { applyEdit, type EditOptions, type EditReport, editBy } from './apply-edit.js'
import { readBucketModel, readModel, readShardModel } from './read-model.js'
import { type ImportBucketsRequest, planImportBuckets } from './plans/import-buckets.js'
import { readRetention } from './edit-retention.js'
import { planInit, planSetQueue } from './plans/cluster.js'
import {
  planAddServer,
  planRemoveServer,
  planBeginDrain,
  planEndDrain,
  planReplaceDisk,
  planReplaceServer,
} from './plans/servers.js'
import {
  planAddCopies,
  planAddShard,
  planDropCopies,
  planResizeShard,
  planSetMaxAge,
  planSetShardWritable,
} from './plans/shards.js'
import { readBucketFile } from './plans/bucket-file.js'

/** Creates the maps and the queue if they are missing. Existing ones stay as they are. A new cluster gets a trash of 7 days. Idempotent. */
export const initCluster = editBy(planInit, async (tree) => {
  const { model, versions } = await readModel(tree)
  return { model: { ...model, retention: await readRetention(tree) }, versions }
})

/** Refuses an address that belongs to another id. */
export const addServer = editBy(planAddServer, readModel)

/** Refuses while a shard uses the server. */
export const removeServer = editBy(planRemoveServer, readModel)

/** A new, empty machine takes the place of a server. Refuses if no other server has its photos. */
export const replaceServer = editBy(planReplaceServer, readModel)

/** A new, empty directory takes the place of a local store's. Refuses if no other server has its photos. */
export const replaceDisk = editBy(planReplaceDisk, readModel)

/** The server takes no more uploads, but the others of its shard may still copy from it. */
export const beginDrain = editBy(planBeginDrain, readModel)

/** Call this when the others have everything. The server belongs to no shard any more. */
export const endDrain = editBy(planEndDrain, readModel)

/** A new shard is read-only until it is enabled. Of an existing shard, only the nodes are changed. */
export const addShard = editBy(planAddShard, readShardModel)

/** The shard keeps its other nodes, also those that were added meanwhile. */
export const addCopies = editBy(planAddCopies, readShardModel)

/** Takes nodes out of a shard at once, without copying from them. */
export const dropCopies = editBy(planDropCopies, readShardModel)

/** Coordinators notice the change without a restart. */
export const setShardWritable = editBy(planSetShardWritable, readShardModel)

/** The size may be smaller than what is already used. Then there is a warning, and the shard takes no more uploads. */
export const resizeShard = editBy(planResizeShard, readShardModel)

/** Coordinators notice the change without a restart. */
export const setMaxAge = editBy(planSetMaxAge, readShardModel)

/** Daemons notice the change without a restart. */
export const setQueue = editBy(planSetQueue, readModel)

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
      // A list names its users. An existing shard without one would be opened by omission.
      isNamed: ({ shard, before }) =>
        before === undefined || read.buckets.some(({ id, rules }) => id === shard && rules.acl.length > 0),
    },
    options,
  )
}
