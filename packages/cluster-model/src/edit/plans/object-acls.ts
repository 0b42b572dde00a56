// Plans the edit that turns the object ACLs of a bucket on or off. Pure.
import { type GatedRequest, requireFeature } from '../feature-gate.js'
import type { ClusterModel } from '../read-model.js'
import { requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'

const feature = 'object-acls'

export interface ObjectAclsRequest extends GatedRequest {
  readonly name: string
  /** For a bucket that does not have the setting yet. Undefined turns it off. */
  readonly newId: string | undefined
  readonly force: boolean
}

export function planObjectAcls(model: ClusterModel, { name, newId, force }: ObjectAclsRequest): EditPlan {
  const present = requireBucket(model, name)
  if (newId !== undefined) {
    const entry = { ...present, objectAcls: present.objectAcls ?? { id: newId } }
    return {
      writes: writeBuckets(model, [
        [name, requireFeature(model, entry, { feature, action: 'An object ACL' })],
      ]),
      done: [
        `In bucket ${name}, anybody may read the objects with the ACL public-read, and all others need a key`,
        ...(present.objectAcls === undefined ? ['The objects that it has now are private'] : []),
      ],
      warnings: [],
    }
  }
  if (present.objectAcls !== undefined && !force)
    refuse(
      `Every object of bucket ${name} would become private, and stay so if you turn ACLs on again. To accept that, repeat this with --force`,
    )
  const requires = present.requires?.filter((each) => each !== feature)
  return {
    writes: writeBuckets(model, [[name, { ...present, requires, objectAcls: undefined }]]),
    done: [`The objects of bucket ${name} have the access of the bucket`],
    warnings: [],
  }
}
