// Finds the original of an image variant, and reads and stores its variants on the nodes of its shard. A variant can be
// regenerated, so no node is required to have it or to store it.
import { bucketOfName, type ServerNode, type Shard } from '@backpack/cluster-model'
import { namespaceInName, ClusterError } from '@backpack/protocol'
import type { NodeBlob, StoredVariant } from '@backpack/store-client'
import { within } from '@backpack/system'
import type { ImageInspector, UploadWatcher } from './core-context.js'
import type { GenerationPlanner } from './generation-record.js'
import { orderNodes } from './nodes/node-order.js'
import { tryNode } from './nodes/node-health.js'
import type { Readable } from 'node:stream'
import type { OpenPhoto, Photo } from './bucket/objects/bucket.js'
import { findIn, findName, liveIn } from './consistency/find-name.js'
import { readParts } from './bucket/objects/part-list.js'
import { photoOf, pointerIn } from './bucket/objects/photo-of.js'
import { type ReadContext, readNeedle, type WantedNeedle } from './read/read-replicas.js'
import { findLive } from './bucket/objects/read-photo.js'
import type { BucketReadContext } from './bucket/objects/bucket-scope.js'

/** A client waits for its new variant while that is stored, and the disk may have begun to hang. */
const storeMsMax = 3_000

/** Image variants are stored on the nodes of their original, under a key that the adapter chooses. */
export interface Variants {
  /** With `variantKey`, the same request fetches that variant as `prefetched`. Throws BLOB_MISSING (details.deleted) and NODES_AWAY. */
  readonly findOriginal: (address: OriginalAddress, variantKey?: string) => Promise<Original>
  /** The first stored variant for which `accept` returns a value. Undefined if no reachable node has one. Skips the node of `prefetched`. */
  readonly read: <Accepted>(
    original: Original,
    key: string,
    accept: (stored: StoredVariant) => Accepted | undefined,
  ) => Promise<Accepted | undefined>
  /** Returns whether any node has stored it. */
  readonly store: (original: Original, key: string, variant: StoredVariant) => Promise<boolean>
  /** The watcher gets every upload of a photo from now on. */
  readonly watchUploads: (watcher: UploadWatcher, role?: 'bucketWatcher') => void
  /** The inspector gets the uploads to buckets that accept only images. */
  readonly inspectUploads: (inspector: ImageInspector) => void
  /** The planner gets the calls of planGeneration(). */
  readonly planWith: (planner: GenerationPlanner) => void
  /** Throws NOT_CONFIGURED without a planner. */
  readonly planGeneration: GenerationPlanner
}

export interface OriginalAddress {
  /** The name used on the stores. */
  readonly name: string
  /** Not needed for a photo of a bucket. */
  readonly shardId?: string | undefined
  /** Whether `details.deleted` is set for a photo of a bucket too. That takes the slower lookup in all shards. */
  readonly reportsDeletion?: boolean | undefined
  /** Whether anything but an object with the ACL `public-read` is refused with ACCESS_DENIED. */
  readonly isPublicOnly?: boolean | undefined
}

export interface Original {
  readonly shard: Shard
  /** Carries the name used on the stores. */
  readonly photo: Photo
  /** What a node has said about a variant while the original was looked up. */
  readonly prefetched?: { readonly key: string; readonly variant: NodeBlob['variant'] } | undefined
  /** Undefined if the photo was replaced or deleted meanwhile. */
  open(range?: OpenPhoto['range']): Promise<Readable | undefined>
}

interface VariantAddress {
  readonly original: Original
  readonly key: string
}

/** Queries all nodes of the shard, so that one that missed a delete cannot make the photo reappear. See Variants.findOriginal(). */
export async function findOriginal(
  context: BucketReadContext,
  { name, shardId = '', reportsDeletion, isPublicOnly }: OriginalAddress,
  variantKey?: string,
): Promise<Original> {
  const bucket = bucketOfName(context.watch.snapshot, name)
  if (bucket === undefined && namespaceInName(name) !== undefined)
    throw new ClusterError('BUCKET_UNKNOWN', 'The bucket of this photo was deleted')
  const scope = bucket && { context, bucketName: bucket.name, namespace: bucket.namespace, isPublicOnly }
  const named = scope === undefined ? context.watch.snapshot.shards.get(shardId) : undefined
  if (scope && bucket?.origin !== undefined && reportsDeletion === true) await findLive(scope, name)
  const lookup =
    scope && reportsDeletion === true && isPublicOnly !== true
      ? await findName(scope, name)
      : named && (await findIn(context, [named], name))
  const live = lookup === undefined ? scope && (await findLive(scope, name, variantKey)) : liveIn(lookup)
  if (live === undefined && isPublicOnly === true)
    throw new ClusterError(
      'ACCESS_DENIED',
      'Access denied: there is no public object of this name, and no valid signature',
    )
  if (live === undefined)
    throw new ClusterError('BLOB_MISSING', 'There is no photo of this name', {
      deleted: lookup?.newest !== undefined,
    })
  const { shard, blob, version } = live
  // Outside of buckets, the reserved headers are untrusted text.
  const pointer = scope && pointerIn(blob)
  const { etag, sizeBytes } = blob
  const stated = photoOf(name, shard.id, blob)
  const photo = scope === undefined ? { ...stated, etag, sizeBytes, attributes: undefined } : stated
  return {
    shard,
    photo,
    prefetched: variantKey === undefined ? undefined : { key: variantKey, variant: blob.variant },
    open: async (range) =>
      scope !== undefined && pointer !== undefined
        ? readParts(scope, pointer, range ?? { start: 0, end: photo.sizeBytes - 1 })
        : openExactly(context, { shard, name, range, etag, versionMin: version }),
  }
}

/** A store serves only unconditional reads on its fast path, so the ETag is compared here first. */
async function openExactly(context: ReadContext, wanted: WantedNeedle): Promise<Readable | undefined> {
  if (wanted.range === undefined) {
    const read = await readNeedle(context, { ...wanted, etag: undefined })
    if (read === undefined || read.blob.etag === wanted.etag) return read?.body
    read.body.destroy()
  }
  return (await readNeedle(context, wanted))?.body
}

/** See Variants.read(). */
export async function readVariant<Accepted>(
  context: ReadContext,
  { original: { shard, photo, prefetched }, key }: VariantAddress,
  accept: (stored: StoredVariant) => Accepted | undefined,
): Promise<Accepted | undefined> {
  const known = prefetched?.key === key ? prefetched.variant : undefined
  for (const node of orderNodes(promptNodes(context, shard), photo.name, context.isUp)) {
    if (node.id === known?.nodeId) continue
    const stored = await tryNode(context, node, () => readVariantAt(context, node, photo, key))
    const accepted = stored && accept(stored)
    if (accepted !== undefined) return accepted
  }
  return undefined
}

async function readVariantAt(
  { nodes }: ReadContext,
  node: ServerNode,
  { name, version }: Photo,
  key: string,
): Promise<StoredVariant | undefined> {
  const result = await nodes.lookUp(node, name, key)
  if (result.outcome !== 'found' || result.blob.version !== version) return undefined
  const { variant } = result.blob
  // A large variant needs a request of its own.
  return variant === undefined ? nodes.variants.get(node, { name, version, key }) : variant.stored
}

/** See Variants.store(). */
export async function storeVariant(
  context: ReadContext,
  { original: { shard, photo }, key }: VariantAddress,
  variant: StoredVariant,
): Promise<boolean> {
  const { nodes, health } = context
  const address = { name: photo.name, version: photo.version, key }
  const writes = promptNodes(context, shard)
    .filter(({ id }) => health.disks.verdictOn(id, performance.now(), shard.nodes) !== 'stalled')
    .map((node) => tryNode(context, node, () => nodes.variants.put(node, address, variant)))
  return (await within(storeMsMax, Promise.all(writes)))?.includes(true) ?? false
}

/** Generating a variant again costs less than waiting for a slow disk. */
function promptNodes({ isUp, health }: ReadContext, { nodes }: Shard): ServerNode[] {
  return nodes.filter((node) => isUp(node) && !health.disks.isAvoided(node, nodes))
}
