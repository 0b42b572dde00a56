// Finds the photos whose newest version no copy can serve. Each store lists what it has lost itself, and a lookup or a read shows
// whether a sibling still has that. See docs/design/protocol.md#lost-versions.
import { bucketOfName, type ServerNode, type Shard } from '@backpack/cluster-model'
import { codeOf, compareCodePoints, detailOf, type Loss, namespaceInName } from '@backpack/protocol'
import { lossPages } from '@backpack/store-client'
import pMap from 'p-map'
import { isReadable } from '../../bucket/find-damage.js'
import { readMarker } from '../../bucket/multipart/upload-markers.js'
import {
  type BucketWriteContext,
  type BucketWriteScope,
  folderOfUpload,
  prefixOf,
  storedNameOf,
} from '../../bucket/objects/bucket-scope.js'
import { walkNames } from '../../bucket/objects/list-names.js'
import { listPrefix, placedParts } from '../../bucket/objects/part-list.js'
import { listedPhotoOf, pointerIn } from '../../bucket/objects/photo-of.js'
import { findIn, findName, isLive, isLost, type LiveNeedle } from '../../consistency/find-name.js'
import { readNeedle } from '../../read/read-replicas.js'

export interface LostSelection {
  /** `BUCKET`, `BUCKET/FOLDER/`, `BUCKET/NAME` or `SHARD:NAME`. Default: everything. */
  readonly address?: string | undefined
  readonly signal: AbortSignal
}

export interface LostNeedle {
  readonly name: string
  readonly shard: Shard
  readonly version: string
}

/** Its name is the one in its bucket. */
export interface LostPhoto extends LostNeedle {
  readonly address: string
  readonly bucket: string | undefined
  readonly etag: string
}

export interface Losses {
  /** In the order of their addresses. */
  readonly photos: readonly LostPhoto[]
  /**
   * Lost needles that no photo needs, such as the parts of a replaced object. They have their stored names. A bucket has none while the
   * metadata of one of its objects is lost, because they may be the parts of that object.
   */
  readonly leftovers: readonly LostNeedle[]
  /** The ids of the stores that are unreachable. They may have intact copies, or further losses. */
  readonly unchecked: readonly string[]
}

const checksAtOnce = 8

/** Throws NODES_AWAY and the signal's reason. */
export async function findLost(
  context: BucketWriteContext,
  { address = '', signal }: LostSelection,
): Promise<Losses> {
  const { snapshot } = context.watch
  const photos = new Map<string, LostPhoto>()
  const leftovers: LostNeedle[] = []
  const unchecked = new Set<string>()
  const undecidedBuckets = new Set<string | undefined>()
  const [ownerName = ''] = address.split('/')
  const isFolder = address === '' || address.endsWith('/')
  const add = (bucket: string | undefined, name: string, { shard, version, blob }: LiveNeedle) => {
    const own = bucket === undefined ? `${shard.id}:${name}` : `${bucket}/${name}`
    if (isFolder ? own.startsWith(address) : address === own || address === bucket)
      photos.set(own, {
        address: own,
        bucket,
        name,
        shard,
        version,
        etag: listedPhotoOf(name, shard.id, blob).etag,
      })
  }
  const check = async (shard: Shard, { name, version }: Loss) => {
    signal.throwIfAborted()
    const bucket = bucketOfName(snapshot, name)
    const isOutside = namespaceInName(name) === undefined
    if (address !== '' && !isOutside && bucket?.name !== ownerName) return
    const needle = await confirmLoss(context, bucket?.shards ?? [shard], { name, version, unchecked, signal })
    if (needle === undefined) return
    if (isOutside) return add(undefined, name, needle)
    const owner = bucket && (await findOwner({ context, bucketName: bucket.name }, name, needle))
    if (owner === undefined) leftovers.push({ name, shard, version })
    else add(bucket?.name, owner.name, owner.needle)
    if (isLost(owner?.needle)) undecidedBuckets.add(bucket?.name)
  }
  for (const shard of snapshot.buckets.get(ownerName)?.shards ?? snapshot.shards.values()) {
    const losses = new Map<string, Loss>()
    for (const node of shard.nodes)
      if (!(await collect(context, node, { losses, signal }))) unchecked.add(node.id)
    await pMap(losses.values(), (loss) => check(shard, loss), { concurrency: checksAtOnce })
  }
  const sorted = [...photos.values()].sort((one, other) => compareCodePoints(one.address, other.address))
  const unneeded = leftovers.filter(({ name }) => !undecidedBuckets.has(bucketOfName(snapshot, name)?.name))
  return { photos: sorted, leftovers: unneeded, unchecked: [...unchecked] }
}

/** Adds the node's losses, and returns whether it has listed them. A damaged delete needs no decision: a repair repeats it. */
async function collect(
  { nodes }: BucketWriteContext,
  node: ServerNode,
  { losses, signal }: { losses: Map<string, Loss>; signal: AbortSignal },
): Promise<boolean> {
  try {
    for await (const page of lossPages(nodes, node, signal)) {
      for (const loss of page) if (!loss.tombstone) losses.set(loss.version + loss.name, loss)
    }
    return true
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return false
  }
}

/** Undefined if the version was replaced, or a node can serve it. Nodes that do not respond are added to `unchecked`. */
async function confirmLoss(
  context: BucketWriteContext,
  shards: readonly Shard[],
  {
    name,
    version,
    unchecked,
    signal,
  }: { name: string; version: string; unchecked: Set<string>; signal: AbortSignal },
): Promise<LiveNeedle | undefined> {
  const { newest, responses } = await findIn(context, shards, name, 'write')
  const hasResponded = ({ id }: ServerNode) => responses.some(({ node }) => node.id === id)
  for (const node of shards.flatMap(({ nodes }) => nodes)) if (!hasResponded(node)) unchecked.add(node.id)
  if (!isLive(newest) || newest.version !== version) return undefined
  if (isLost(newest)) return newest
  const wanted = { shard: newest.shard, name, versionMin: version }
  // Each copy is read by itself, because the damage of a large photo shows only after its response has begun.
  for (const node of newest.shard.nodes.filter(hasResponded)) {
    let hasVersion = false
    const open = async () => {
      const read = await readNeedle(context, wanted, [node])
      hasVersion = read !== undefined
      return read?.body
    }
    if ((await isReadable(open)) && hasVersion) return undefined
    if (!hasVersion) continue
    // A bad connection also ends a response early, so the store itself must confirm the damage.
    const losses = new Map<string, Loss>()
    await collect(context, node, { losses, signal })
    if (!losses.has(version + name)) unchecked.add(node.id)
  }
  return newest
}

/** The object that cannot be read without this needle. */
async function findOwner(
  scope: BucketWriteScope,
  stored: string,
  needle: LiveNeedle,
): Promise<{ name: string; needle: LiveNeedle } | undefined> {
  const [photoPrefix, partPrefix] = [prefixOf(scope, 'photo'), prefixOf(scope, 'part')]
  if (stored.startsWith(photoPrefix)) return { name: stored.slice(photoPrefix.length), needle }
  if (!stored.startsWith(partPrefix)) return undefined
  const [uploadId = '', id] = stored.slice(partPrefix.length).split('/')
  const name = await nameOfUpload(scope, uploadId)
  if (name === undefined) return undefined
  const { newest } = await findName(scope, storedNameOf(scope, name), 'write')
  if (!isLive(newest)) return undefined
  const pointer = pointerIn(newest.blob)
  if (pointer?.uploadId !== uploadId) return undefined
  const parts = await placedParts(scope, pointer).catch(ignoreDamage)
  return parts === undefined || parts.some((part) => part.id === id) ? { name, needle: newest } : undefined
}

/** Each list and marker of an upload has the name of its object. */
async function nameOfUpload(scope: BucketWriteScope, uploadId: string): Promise<string | undefined> {
  const folder = folderOfUpload(scope, uploadId)
  for await (const { name } of walkNames(scope, { prefix: folder + listPrefix })) {
    const marker = await readMarker(scope, uploadId, name.slice(folder.length)).catch(ignoreDamage)
    if (marker !== undefined) return marker.name
  }
  return undefined
}

function ignoreDamage(error: unknown): undefined {
  if (detailOf(error, 'damaged') !== true) throw error
  return undefined
}
