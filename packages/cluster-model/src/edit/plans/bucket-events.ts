// Plans for the target of a bucket's events. Pure.
import type { BucketEvents } from '../../cluster-snapshot.js'
import type { ClusterModel } from '../read-model.js'
import { requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'

type Settings = Pick<BucketEvents, 'prefix' | 'suffix' | 'kinds' | 'format'>

export interface SetEventsRequest {
  readonly name: string
  /** Without these two, the present ones stay. */
  readonly url?: string | undefined
  readonly settings?: Settings | undefined
  /** The value of the header. Without it, the present one stays unless there is a URL. */
  readonly authorization?: string | undefined
  /** For a bucket that has no target yet. */
  readonly newId: string
  readonly newSecret: string
  readonly replacesSecret: boolean
}

/** A target keeps its id, so the events that are waiting go to the new URL. */
export function planSetEvents(model: ClusterModel, request: SetEventsRequest): EditPlan {
  const { name, newId, newSecret, replacesSecret } = request
  const present = requireBucket(model, name)
  const before = present.eventTarget
  const { url = before?.url, settings = present.events } = request
  if (url === undefined || settings === undefined)
    refuse(`Bucket ${name} has no target for events. Give its URL`)
  const secret = before === undefined || replacesSecret ? newSecret : before.secret
  const { authorization = request.url === undefined ? present.eventAuthorization : undefined } = request
  const keepsHeader = authorization === present.eventAuthorization
  const isSame = before?.url === url && before.secret === secret && keepsHeader
  const { origin: receiver, protocol, hostname } = new URL(url)
  const revision = (present.events?.revision ?? 0) + (isSame ? 0 : 1)
  const events = {
    ...settings,
    kinds: [...settings.kinds],
    id: present.events?.id ?? newId,
    receiver,
    revision,
  }
  const changed = { ...present, events, eventTarget: { url, secret }, eventAuthorization: authorization }
  const isLoopback = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname)
  const { prefix, suffix, kinds } = settings
  const names = [
    prefix && ` begins with ${JSON.stringify(prefix)}`,
    suffix && ` ends with ${JSON.stringify(suffix)}`,
  ].filter(Boolean)
  const filter = names.length === 0 ? '' : `, if its name${names.join(' and')}`
  return {
    writes: writeBuckets(model, [[name, changed]]),
    done: [
      `Bucket ${name} sends an event to ${receiver} for each object that is ${kinds.join(' or ')}${filter}`,
      ...(present.events === undefined ? [] : describeChanges(present.events, settings)),
      ...(before === undefined || before.url === url ? [] : ['The URL has changed']),
      ...(keepsHeader
        ? []
        : [`The header Authorization is ${authorization === undefined ? 'no longer sent' : 'set'}`]),
    ],
    warnings: [
      ...(protocol === 'https:' || isLoopback
        ? []
        : ['The URL has no TLS, so the names and metadata of objects cross the network as plain text']),
      ...warnOfFilters(name, settings),
    ],
  }
}

function describeChanges(before: Settings, after: Settings): string[] {
  return (['prefix', 'suffix', 'kinds', 'format'] as const).flatMap((field) => {
    const [from, to] = [before, after].map((settings) => JSON.stringify(String(settings[field])))
    return from === to ? [] : `The ${field} changed from ${from} to ${to}`
  })
}

/** A key may have any of these characters, so they are no reason to refuse. */
function warnOfFilters(bucket: string, { prefix, suffix }: Settings): string[] {
  const warnings: string[] = []
  for (const [field, text] of Object.entries({ prefix, suffix }))
    if (/[*?,|^$\\]|^\s|\s$/.test(text))
      warnings.push(
        `The ${field} ${JSON.stringify(text)} is compared as it is. It is neither a pattern nor a list, so it may match no key`,
      )
  if (['/', './', `${bucket}/`].some((start) => prefix.startsWith(start)))
    warnings.push(
      `The prefix ${JSON.stringify(prefix)} may match no key. Keys usually begin neither with a slash nor with the name of the bucket`,
    )
  return warnings
}

export function planRemoveEvents(model: ClusterModel, { name }: { readonly name: string }): EditPlan {
  const { events, ...present } = requireBucket(model, name)
  const entry = { ...present, eventTarget: undefined, eventAuthorization: undefined }
  return {
    writes: events === undefined ? [] : writeBuckets(model, [[name, entry]]),
    done: [`Bucket ${name} sends no events`],
    warnings: [],
  }
}
