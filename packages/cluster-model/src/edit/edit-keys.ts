// Changes the keys, in the way and with the errors of edit-cluster.ts.
import type { ClusterTree } from '../tree/cluster-tree.js'
import { applyEdit, type EditOptions, type EditReport } from './apply-edit.js'
import { type BucketModel, readBucketModel } from './cluster-model.js'
import type { EditPlan } from './edit-plan.js'
import { planCreateKey, planRevokeKey } from './plan-key-edits.js'
import { planProvisioning } from './plan-provisioning.js'

/** Refuses a name that any list has. The first key of a one-process server sets `requiresKeys`. */
export const createKey = editBy(planCreateKey)

/** Removes the user from every list, and opens none of them. No start of a one-process server adds the key again. */
export const revokeKey = editBy(planRevokeKey)

/**
 * Applies the key and the bucket that a one-process server is started with. Idempotent: `done` names only what has changed. After
 * an interruption, the next call completes the work. A revoked key is ignored with a warning.
 */
export const provisionAccess = editBy(planProvisioning)

function editBy<Request>(plan: (model: BucketModel, request: Request) => EditPlan) {
  return (tree: ClusterTree, request: Request, options: EditOptions = {}): Promise<EditReport> =>
    applyEdit(tree, { read: () => readBucketModel(tree), plan: (model) => plan(model, request) }, options)
}
