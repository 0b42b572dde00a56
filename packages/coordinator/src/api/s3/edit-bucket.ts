// Edits the bucket of a request in the cluster model, so that the client's next request sees the change.
import {
  changePublicGrants,
  confirmEdits,
  type PublicGrants,
  readCluster,
  type BucketSettings,
  type NamedBucket,
  setBucketSettings,
} from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import { findOpenStores } from '@backpack/store-client'
import { pollUntil } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import { clientActor } from '../auth/client-actor.js'
import { ApiError } from '../common/api-error.js'
import type { Call } from './call.js'

const waitMsMax = 5_000
const pollMs = 2

/** Undefined removes a setting. Rejects with InvalidRequest if the cluster model, which validates the values, refuses the edit. */
export async function setSettings(call: Call, settings: Partial<BucketSettings>): Promise<void> {
  const { core, target } = call
  const request = { name: target.bucket, settings, leavesReserve: true }
  await setBucketSettings(core.tree, request, { actor: clientActor('s3', call), findOpenStores }).catch(
    rethrow,
  )
  // The tree has JSON, which omits undefined fields.
  const asStored = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null))
  const isSet = (bucket: NamedBucket) =>
    Object.entries(settings).every(([field, value]) =>
      isDeepStrictEqual(asStored(Reflect.get(bucket, field)), asStored(value)),
    )
  await untilSeen(call, (bucket) => bucket === undefined || isSet(bucket))
}

/** Resolves with the bucket after the edit. Rejects like setSettings(), and with what `change` throws. */
export async function setGrants(
  call: Call,
  change: (present: PublicGrants) => PublicGrants,
): Promise<NamedBucket | undefined> {
  const { core, target } = call
  const request = { name: target.bucket, change, leavesReserve: true }
  await changePublicGrants(core.tree, request, { actor: clientActor('s3', call), findOpenStores }).catch(
    rethrow,
  )
  const stored = (await readCluster(core.tree)).buckets.get(target.bucket)
  await untilSeen(call, (bucket) => JSON.stringify(bucket?.grants) === JSON.stringify(stored?.grants))
  return stored
}

function rethrow(error: unknown): never {
  throw codeOf(error) === 'EDIT_REFUSED' ? new ApiError('InvalidRequest', messageOf(error)) : error
}

/**
 * An edit reaches the local snapshot through the tree, a moment after it was made. The next request of the client must see it.
 * Also resolves on timeout: somebody else may have changed the bucket again.
 */
export async function untilSeen(
  { core, target }: Call,
  isEdited: (bucket: NamedBucket | undefined) => boolean,
): Promise<void> {
  const isSeen = () => isEdited(core.snapshot().buckets.get(target.bucket))
  await pollUntil(isSeen, { everyMs: pollMs, withinMs: waitMsMax })
  // That request may reach another worker.
  for (const warning of core.isWorker ? await confirmEdits(core.tree) : []) core.log.warn({}, warning)
}
