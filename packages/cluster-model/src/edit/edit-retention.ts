// The edits of the retention setting. They throw like those of edit-cluster.ts. Coordinators then deliver the setting to the stores.
import type { Retention } from '@backpack/protocol'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { retentionCodec } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import { editBy } from './apply-edit.js'
import type { EditPlan } from './plans/edit-plan.js'
import {
  planAdoptRetention,
  planEnableErasure,
  planLowerEmptied,
  planRecordEmptied,
  planSetRetention,
} from './plans/retention.js'
import { readModel, requireInitialised } from './read-model.js'

/** Changes the periods. */
export const setRetention = editRetentionBy(planSetRetention)

/** Lets the stores drop the trash of one namespace. The recorded time never becomes earlier. */
export const recordEmptied = editRetentionBy(planRecordEmptied)

/** Corrects the times at which a trash was emptied, if they are in the future. */
export const lowerEmptied = editRetentionBy(planLowerEmptied)

export const enableErasure = editRetentionBy(planEnableErasure)

/** Call it with the setting of a store that has refused the configuration's as older. */
export const adoptRetention = editRetentionBy(planAdoptRetention)

/** Undefined if there has never been a setting. Throws MODEL_INVALID, TREE_AWAY and TREE_CLOSED. */
export async function readRetention(tree: ClusterTree): Promise<Retention | undefined> {
  return (await readVersioned(tree)).retention
}

async function readVersioned(tree: ClusterTree) {
  const node = await tree.get(treePaths.retention)
  return { retention: node && retentionCodec.decode(treePaths.retention, node.data), version: node?.version }
}

async function readWithRetention(tree: ClusterTree) {
  const model = requireInitialised((await readModel(tree)).model)
  const { retention, version } = await readVersioned(tree)
  return { model: { ...model, retention }, versions: new Map([[treePaths.retention, version]]) }
}

function editRetentionBy<Request>(
  plan: (present: Retention | undefined, request: Request, nowMs: number) => EditPlan,
) {
  return editBy(({ retention }, request: Request) => plan(retention, request, Date.now()), readWithRetention)
}
