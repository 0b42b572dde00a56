// Verifies that the part lists and parts of a bucket's multipart photos exist. It reads no part data.
import { detailOf, formatVersion, msOfVersion } from '@backpack/protocol'
import { bucketOf } from '../../consistency/current-bucket.js'
import { type BucketScope, folderOfUpload, prefixOf, storedNameOf } from '../objects/bucket-scope.js'
import { findIn, findName, isLive, existingIn } from '../../consistency/find-name.js'
import { listNames, walkNames } from '../objects/list-names.js'
import { listPrefix, readPartList } from '../objects/part-list.js'
import { type PartsPointer, pointerIn } from '../objects/photo-of.js'

export interface PartsVerification {
  /** How many multipart photos were verified. */
  readonly checked: number
  /** How many of them lack their part list or a part on every node. */
  readonly damaged: number
  /** The names of the first 1,000 of those. */
  readonly damagedNames: readonly string[]
}

export interface VerifyPartsOptions {
  /** Verifies at most this many photos, at a cost that does not depend on the size of the bucket. Default: all photos. */
  readonly sampleSize?: number | undefined
  /** These photos are verified in addition to a sample. */
  readonly alsoNames?: readonly string[] | undefined
  readonly signal?: AbortSignal | undefined
  /** Without a sample, it is called for each name of the bucket. */
  readonly onListed?: (() => void) | undefined
}

interface Candidate {
  readonly name: string
  readonly pointer: PartsPointer
}

const damagedNamesMax = 1_000
const partsAtOnce = 256
/** How many names a sample searches for multipart photos. */
const sampledNamesMax = 200

/** Throws NODES_AWAY if a shard is unreachable, and what listings throw. */
export async function verifyParts(
  scope: BucketScope,
  { sampleSize, alsoNames = [], signal, onListed }: VerifyPartsOptions = {},
): Promise<PartsVerification> {
  const damagedNames: string[] = []
  let checked = 0
  let damaged = 0
  const photos =
    sampleSize === undefined
      ? listedPhotos(scope, { signal, onListed })
      : sampledPhotos(scope, sampleSize, alsoNames)
  for await (const { name, pointer } of photos) {
    signal?.throwIfAborted()
    checked++
    if (await isWhole(scope, pointer)) continue
    // A photo that was replaced meanwhile has rightly lost its parts.
    if ((await pointerOf(scope, name))?.uploadId !== pointer.uploadId) continue
    if (damaged++ < damagedNamesMax) damagedNames.push(name)
  }
  return { checked, damaged, damagedNames }
}

async function* listedPhotos(
  scope: BucketScope,
  { namesMax, signal, onListed }: VerifyPartsOptions & { readonly namesMax?: number },
): AsyncGenerator<Candidate> {
  const prefix = prefixOf(scope, 'photo')
  const lines =
    namesMax === undefined ? walkNames(scope, { prefix }) : await listNames(scope, { prefix }, namesMax)
  for await (const { name, blob } of lines) {
    signal?.throwIfAborted()
    onListed?.()
    const pointer = blob && pointerIn(blob)
    if (pointer !== undefined) yield { name: name.slice(prefix.length), pointer }
  }
}

/** Upload folders lead to multipart photos among any number of others. Only a listing finds those whose whole folder is lost. */
async function* sampledPhotos(
  scope: BucketScope,
  size: number,
  alsoNames: readonly string[],
): AsyncGenerator<Candidate> {
  const seen = new Set(alsoNames)
  for (const name of alsoNames) {
    const pointer = await pointerOf(scope, name)
    if (pointer !== undefined) yield { name, pointer }
  }
  for (const photos of [
    photosOfRandomUploads(scope, Math.floor(size / 2)),
    listedPhotos(scope, { namesMax: (await mayLackNames(scope)) ? size : sampledNamesMax }),
  ]) {
    for await (const photo of photos) {
      if (seen.size === size + alsoNames.length) return
      if (!seen.has(photo.name)) yield photo
      seen.add(photo.name)
    }
  }
}

/** Whether a node is being filled or is about to be. Each listed name that it lacks would cost its sibling a seek. */
async function mayLackNames(scope: BucketScope): Promise<boolean> {
  const { incompleteNodes, currentCopies } = scope.context
  for (const shard of bucketOf(scope).shards)
    for (const node of shard.nodes) {
      if (!currentCopies.isRequired(shard, node)) return true
      if (await incompleteNodes.has(node.id)) return true
    }
  return false
}

async function* photosOfRandomUploads(scope: BucketScope, count: number): AsyncGenerator<Candidate> {
  const prefix = prefixOf(scope, 'part')
  const oldest = await listNames(scope, { prefix, delimiter: '/' }, count)
  if (oldest[0] === undefined) return
  // Upload ids begin with their time.
  const firstMs = msOfVersion(oldest[0].name.slice(prefix.length))
  const fromMs = Math.floor(firstMs + Math.random() * Math.max(0, Date.now() - firstMs))
  const after = prefix + formatVersion(BigInt(fromMs) << 16n)
  const later = await listNames(scope, { prefix, delimiter: '/', after }, count)
  for (const folder of [...later, ...oldest].slice(0, count)) {
    const uploadId = folder.name.slice(prefix.length, -1)
    const lists = folder.name + listPrefix
    const [line] = await listNames(scope, { prefix: lists }, 1)
    const list = line && (await findList(scope, { uploadId, listId: line.name.slice(lists.length) }))
    const pointer = list && (await pointerOf(scope, list.name))
    if (list !== undefined && pointer !== undefined) yield { name: list.name, pointer }
  }
}

async function pointerOf(scope: BucketScope, name: string): Promise<PartsPointer | undefined> {
  const { newest } = await findName(scope, storedNameOf(scope, name))
  return isLive(newest) ? pointerIn(newest.blob) : undefined
}

function findList(scope: BucketScope, pointer: Pick<PartsPointer, 'uploadId' | 'listId'>) {
  return readPartList(scope, pointer).catch((error: unknown) => {
    if (detailOf(error, 'damaged') !== true) throw error
    return undefined
  })
}

/** Whether the list and every part exist. Throws NODES_AWAY. */
export async function isWhole(scope: BucketScope, pointer: PartsPointer): Promise<boolean> {
  const list = await findList(scope, pointer)
  if (list === undefined) return false
  const folder = folderOfUpload(scope, pointer.uploadId)
  for (let at = 0; at < list.parts.length; at += partsAtOnce) {
    const found = list.parts.slice(at, at + partsAtOnce).map(async ({ id, shardId, sizeBytes }) => {
      const shards = bucketOf(scope).shards.filter((shard) => shard.id === shardId)
      return existingIn(await findIn(scope.context, shards, folder + id))?.blob.sizeBytes === sizeBytes
    })
    if ((await Promise.all(found)).includes(false)) return false
  }
  return true
}
