// What the console shows of an object beyond its headers, and the undoing of a delete.
import type { Copies, Dimensions } from '@backpack/console'
import type { Original, ReplicaState } from '../core/index.js'
import type { Right } from '../api/auth/bucket-rights.js'
import { ApiError } from '../api/common/api-error.js'
import { allowedBucket, type ConsoleCall, maySeeHealth, requireAdmin } from './call.js'

/** Undefined if the object is not an image. */
export async function measureImage(call: ConsoleCall): Promise<Dimensions | undefined> {
  const original = await findOriginal(call)
  return (await call.images()).measure(original, call.request)
}

/** Only administrators learn about nodes. */
export async function findCopies(call: ConsoleCall): Promise<Copies> {
  requireAdmin(maySeeHealth(call))
  const { shard, photo } = await findOriginal(call)
  const stateOf = (replica: ReplicaState) => {
    if ('blob' in replica) return replica.blob.version < photo.version ? 'outdated' : 'stored'
    return 'unreachable' in replica ? 'unreachable' : 'missing'
  }
  const replicas = await call.core.replicas.inspect({ shard, name: photo.name })
  return {
    shard: shard.id,
    nodes: replicas.map((replica) => ({ id: replica.node.id, state: stateOf(replica) })),
  }
}

/** Restores only a deleted object. Otherwise a late or repeated undo would replace a newer upload. */
export async function restoreObject(call: ConsoleCall): Promise<void> {
  const { bucket, key } = allowedObject(call, 'write')
  if ((await bucket.head(key)) !== undefined)
    throw new ApiError('OperationAborted', 'An object of this name exists, so nothing was restored')
  await bucket.undelete(key)
}

function findOriginal(call: ConsoleCall): Promise<Original> {
  const { bucket, key } = allowedObject(call, 'list')
  return call.core.variants.findOriginal({ name: bucket.storedName(key) })
}

function allowedObject(call: ConsoleCall, right: Right) {
  const { name } = allowedBucket(call, right)
  return { bucket: call.core.bucket(name, call.request.requester), key: call.query.get('key') ?? '' }
}
