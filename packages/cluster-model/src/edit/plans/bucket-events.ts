// Plans for the target of a bucket's events. Pure.
import type { BucketEvents } from '../../cluster-snapshot.js'
import { type GatedRequest, requireFeature } from '../feature-gate.js'
import type { ClusterModel } from '../read-model.js'
import { requireBucket, writeBuckets } from './buckets.js'
import type { EditPlan } from './edit-plan.js'

const feature = 'bucket-events'

export interface SetEventsRequest extends GatedRequest {
  readonly name: string
  readonly url: string
  readonly settings: Pick<BucketEvents, 'prefix' | 'suffix' | 'kinds' | 'format'>
  /** For a bucket that has no target yet. */
  readonly newId: string
  readonly newSecret: string
  readonly replacesSecret: boolean
}

/** A target keeps its id, so the events that are waiting go to the new URL. */
export function planSetEvents(model: ClusterModel, request: SetEventsRequest): EditPlan {
  const { name, url, settings, newId, newSecret, replacesSecret } = request
  const present = requireBucket(model, name)
  const before = present.eventTarget
  const secret = before === undefined || replacesSecret ? newSecret : before.secret
  const isSame = before?.url === url && before.secret === secret
  const { origin: receiver, protocol, hostname } = new URL(url)
  const revision = (present.events?.revision ?? 0) + (isSame ? 0 : 1)
  const events = {
    ...settings,
    kinds: [...settings.kinds],
    id: present.events?.id ?? newId,
    receiver,
    revision,
  }
  const changed = { ...present, events, eventTarget: { url, secret } }
  const isLoopback = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname)
  const { prefix, suffix, kinds } = settings
  const names = [
    prefix && ` begins with ${JSON.stringify(prefix)}`,
    suffix && ` ends with ${JSON.stringify(suffix)}`,
  ].filter(Boolean)
  const filter = names.length === 0 ? '' : `, if its name${names.join(' and')}`
  return {
    writes: writeBuckets(model, [
      [name, requireFeature(model, changed, { feature, action: 'A target for events' })],
    ]),
    done: [
      `Bucket ${name} sends an event to ${receiver} for each object that is ${kinds.join(' or ')}${filter}`,
    ],
    warnings:
      protocol === 'https:' || isLoopback
        ? []
        : ['The URL has no TLS, so the names and metadata of objects cross the network as plain text'],
  }
}

export function planRemoveEvents(model: ClusterModel, { name }: { readonly name: string }): EditPlan {
  const { events, ...present } = requireBucket(model, name)
  const requires = present.requires?.filter((each) => each !== feature)
  const entry = { ...present, requires, eventTarget: undefined }
  return {
    writes: events === undefined ? [] : writeBuckets(model, [[name, entry]]),
    done: [`Bucket ${name} sends no events`],
    warnings: [],
  }
}
