// The list of the parts of a photo, and how the photo is read by it. Neither a list nor a part ever changes.
import { ClusterError } from '@backpack/protocol'
import { WholeBody } from '@backpack/store-client'
import { Readable } from 'node:stream'
import { json } from 'node:stream/consumers'
import * as z from 'zod'
import { folderOfUpload, type BucketScope } from './bucket-scope.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { OpenPhoto } from './bucket.js'
import { findName, liveIn } from '../../consistency/find-name.js'
import type { PlacedPart } from '../../bucket-caches.js'
import { type PartsPointer } from './photo-of.js'
import { readNeedle } from '../../read/read-replicas.js'
import { joinedBody, resumableBody } from '../../read/resumable-body.js'

export const listPrefix = 'list.'

const listSchema = z.object({
  format: z.literal(1),
  /** The name of the photo. */
  name: z.string(),
  /** The algorithm of the checksums of the parts, as S3 names it. */
  checksumAlgorithm: z.string().optional(),
  /** The ids are names in the folder of the upload. */
  parts: z.array(
    z.object({
      id: z.string(),
      shardId: z.string(),
      sizeBytes: z.int().min(0),
      checksum: z.string().optional(),
    }),
  ),
})

export type PartList = z.output<typeof listSchema>

/** Undefined if there is none of this name. Throws NODES_AWAY. */
export async function readJson(scope: BucketScope, name: string): Promise<unknown> {
  const live = liveIn(await findName(scope, name))
  const read =
    live && (await readNeedle(scope.context, { shard: live.shard, name, versionMin: live.version }))
  return read && json(read.body)
}

/** Throws NODES_AWAY, also if it is gone. */
export async function readPartList(
  scope: BucketScope,
  { uploadId, listId }: Pick<PartsPointer, 'uploadId' | 'listId'>,
): Promise<PartList> {
  const list = await readJson(scope, folderOfUpload(scope, uploadId) + listPrefix + listId)
  if (list === undefined) throw partMissing()
  return parsePartList(list)
}

export function parsePartList(list: unknown): PartList {
  return listSchema.parse(list)
}

/** The first part is open when it resolves, so that most failures come before a response has begun. */
export async function readParts(
  scope: BucketScope,
  pointer: PartsPointer,
  range: NonNullable<OpenPhoto['range']>,
): Promise<Readable> {
  return readPlacedParts(
    scope,
    { uploadId: pointer.uploadId, parts: await placedParts(scope, pointer) },
    range,
  )
}

/** Like readParts(), for a list that need not be stored. */
export async function readPlacedParts(
  scope: BucketScope,
  { uploadId, parts }: { readonly uploadId: string; readonly parts: readonly PlacedPart[] },
  { start, end }: NonNullable<OpenPhoto['range']>,
): Promise<Readable> {
  const folder = folderOfUpload(scope, uploadId)
  async function* bodies() {
    for (let at = indexOfByte(parts, start); at < parts.length; at++) {
      const { id, shardId, offset, sizeBytes } = parts[at] as PlacedPart
      if (offset > end) return
      if (sizeBytes === 0) continue
      const piece = { start: Math.max(0, start - offset), end: Math.min(sizeBytes - 1, end - offset) }
      const range = piece.end - piece.start + 1 === sizeBytes ? undefined : piece
      const shard = bucketOf(scope).shards.find((each) => each.id === shardId)
      if (shard === undefined) throw partMissing()
      const wanted = { shard, name: folder + id, range }
      const read = await readNeedle(scope.context, wanted)
      if (read === undefined) throw partMissing()
      yield resumableBody(scope.context, wanted, read)
    }
    return undefined
  }
  const rest = bodies()
  const { value: first } = await rest.next()
  if (first === undefined) return Readable.from([], { objectMode: false })
  if (first instanceof WholeBody && first.length > end - start) return first
  return joinedBody(first, async ({ error }) => {
    if (error !== undefined) throw error
    return (await rest.next()).value
  })
}

/** Throws like readPartList(). */
export async function placedParts(scope: BucketScope, pointer: PartsPointer): Promise<readonly PlacedPart[]> {
  const name = folderOfUpload(scope, pointer.uploadId) + listPrefix + pointer.listId
  const cached = scope.context.partLists.get(name)
  if (cached !== undefined) return cached
  const placed = placeParts(await readPartList(scope, pointer))
  scope.context.partLists.set(name, placed)
  return placed
}

export function placeParts({ parts, checksumAlgorithm: algorithm }: PartList): PlacedPart[] {
  const placed: PlacedPart[] = []
  let offset = 0
  for (const { id, shardId, sizeBytes, checksum: value } of parts) {
    const checksum = algorithm === undefined || value === undefined ? undefined : { algorithm, value }
    placed.push({ id, shardId, offset, sizeBytes, checksum })
    offset += sizeBytes
  }
  return placed
}

/** The index of the part that has this byte of the photo, by binary search. */
function indexOfByte(parts: readonly PlacedPart[], byte: number): number {
  let low = 0
  let high = parts.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const { offset, sizeBytes } = parts[middle] as PlacedPart
    if (offset + sizeBytes <= byte) low = middle + 1
    else high = middle
  }
  return low
}

function partMissing(): ClusterError {
  return new ClusterError('NODES_AWAY', 'A part of the photo is missing on every store', { damaged: true })
}
