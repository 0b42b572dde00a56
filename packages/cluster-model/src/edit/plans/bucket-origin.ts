// Plans for the origin of a bucket. Pure.
import type { BucketOrigin } from '../../cluster-snapshot.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { type GatedRequest, requireFeature } from '../feature-gate.js'
import type { ClusterModel } from '../read-model.js'
import { requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'

const feature = 'bucket-origin'
/** A write that is in flight while the origin is set, or is dated by a slower clock, must still outrank fetched copies. */
const versionLeadMs = 300_000

export interface SetOriginRequest extends GatedRequest {
  readonly name: string
  readonly origin: Omit<BucketOrigin, 'versionMs' | 'copiedAtMs'>
  readonly key: BucketEntry['originKey']
  /** Accepts another source in place of the present one. */
  readonly force: boolean
}

/** A repeated edit keeps the version of the fetched copies, which later writes have exceeded. It clears `copiedAtMs`. */
export function planSetOrigin(model: ClusterModel, { name, origin, key, force }: SetOriginRequest): EditPlan {
  const present = requireBucket(model, name)
  const before = present.origin
  const isSame = before?.source === origin.source && before.endpoint === origin.endpoint
  if (before !== undefined && !isSame && !force)
    refuse(`Bucket ${name} has the origin ${before.source}. If that has moved, repeat this with --force`)
  const versionMs = before?.versionMs ?? origin.changedAtMs - versionLeadMs
  const changed = {
    ...present,
    originKey: key,
    origin: { ...origin, versionMs },
  }
  return {
    writes: writeBuckets(model, [[name, requireFeature(model, changed, { feature, action: 'An origin' })]]),
    done: [
      `Bucket ${name} fetches what it lacks from ${origin.source}, and copies the rest in the background`,
    ],
    warnings: origin.allowsPartialListings
      ? ['Listings lack objects until the copy has finished, so a sync tool may delete by them']
      : before?.copiedAtMs === undefined
        ? []
        : [
            'Listings are refused again until the origin has been read once more. --partial-listings allows them',
          ],
  }
}

export function planRemoveOrigin(
  model: ClusterModel,
  { name, nowMs }: { readonly name: string; readonly nowMs: number },
): EditPlan {
  const { origin, ...present } = requireBucket(model, name)
  const done = [`Bucket ${name} has no origin`]
  if (origin === undefined) return { writes: [], done, warnings: [] }
  const requires = present.requires?.filter((each) => each !== feature)
  const entry = { ...present, requires, originKey: undefined, movedUntilMs: origin.copiedAtMs ?? nowMs }
  return { writes: writeBuckets(model, [[name, entry]]), done, warnings: [] }
}

/** Does nothing if the bucket has another origin by now. */
export function planOriginCopied(
  model: ClusterModel,
  { name, origin, nowMs }: { readonly name: string; readonly origin: BucketOrigin; readonly nowMs: number },
): EditPlan {
  const present = requireBucket(model, name)
  const writes =
    present.origin?.changedAtMs === origin.changedAtMs
      ? writeBuckets(model, [[name, { ...present, origin: { ...origin, copiedAtMs: nowMs } }]])
      : []
  return { writes, done: [], warnings: [] }
}
