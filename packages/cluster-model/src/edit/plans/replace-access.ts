// Grants, separate variants and object ACLs exclude each other. This ends one kind in the same write that begins another. Pure.
import { withoutExposures } from '../../private-originals.js'
import { bucketsMapCodec } from '../../znode-codec.js'
import type { ClusterModel } from '../read-model.js'
import { planSetSettings } from './bucket-settings.js'
import { type BucketRequest, planPublicGrants, requireBucket } from './buckets.js'
import type { EditPlan } from './edit-plan.js'
import { planObjectAcls } from './object-acls.js'

export type AccessKind = 'grants' | 'variants' | 'acls'

export interface ReplacingRequest {
  /** The kind of public access to end. Default: none, so that an edit that conflicts with it is refused. */
  readonly replaces?: AccessKind | undefined
}

const endings: Readonly<Record<AccessKind, (model: ClusterModel, name: string) => EditPlan>> = {
  grants: (model, name) => planPublicGrants(model, { name, change: () => ({}) }),
  variants: (model, name) =>
    planSetSettings(model, { name, settings: { publicVariants: undefined, requiredMark: undefined } }),
  acls: (model, name) => planObjectAcls(model, { name, newId: undefined, force: true }),
}

/** For a plan that writes only the map of buckets. */
export function replacing<Request extends BucketRequest>(
  plan: (model: ClusterModel, request: Request) => EditPlan,
): (model: ClusterModel, request: Request & ReplacingRequest) => EditPlan {
  return (model, request) => {
    const { name, replaces } = request
    if (replaces === undefined) return plan(model, request)
    // A grant that the daemons have ignored must not take effect now.
    const buckets = new Map(model.buckets).set(name, withoutExposures(requireBucket(model, name)))
    const [ending] = endings[replaces]({ ...model, buckets }, name).writes
    if (ending === undefined) return plan(model, request)
    const next = plan({ ...model, buckets: bucketsMapCodec.decode(ending.path, ending.data) }, request)
    return next.writes.length > 0 ? next : { ...next, writes: [ending] }
  }
}
