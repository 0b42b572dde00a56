// What the console shows of an object beyond its headers.
import type { Copies, ImageDetails } from '@backpack/console'
import { nameOfStore } from '@backpack/cluster-model'
import type { Original, ReplicaState } from '../core/index.js'
import { allowedBucket, type ConsoleCall, maySeeHealth, requireAdmin } from './call.js'

/** Undefined if the object is not an image. */
export async function describeImage(call: ConsoleCall): Promise<ImageDetails | undefined> {
  const original = await findOriginal(call)
  return (await call.images()).describe(original, call.request)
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
  const snapshot = call.core.snapshot()
  return {
    shard: shard.id,
    nodes: replicas.map((replica) => ({
      name: nameOfStore(snapshot, 'Store', replica.node.id),
      state: stateOf(replica),
    })),
  }
}

function findOriginal(call: ConsoleCall): Promise<Original> {
  const bucket = call.core.bucket(allowedBucket(call, 'list').name)
  return call.core.variants.findOriginal({ name: bucket.storedName(call.query.get('key') ?? '') })
}
