// The records from which a rewind brings a removed bucket back. See "Removed buckets" in docs/design/formats/buckets.md.
import { isBucketName, isNamespace } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import * as z from 'zod'
import type { ClusterSnapshot, NamedBucket } from './cluster-snapshot.js'
import { noPublicVariants } from './private-originals.js'
import type { BucketEntry } from './schema/acl-schemas.js'
import { bucketSettingsShape } from './schema/bucket-settings.js'
import { idSchema } from './schema/znode-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { jsonCodec } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** With 100 shards each, the records stay below the 1,000,000 bytes of a znode. */
const recordsMax = { latest: 50, longestLived: 150 }
/** As JSON. Longer patterns would exceed that limit, so the objects that they match return as private. */
export const keptPublicBytesMax = 1_000

const removedBucketSchema = z.object({
  name: z.string().refine(isBucketName),
  namespace: z.string().refine(isNamespace),
  shardIds: z.array(idSchema),
  grows: z.boolean(),
  etags: bucketSettingsShape.etags,
  stripsSlashes: bucketSettingsShape.stripsSlashes,
  /** A record without it returns as a private bucket without object ACLs. */
  privacy: z
    .object({
      /** Whether anybody could read every object. */
      wasPublic: z.boolean(),
      objectAcls: bucketSettingsShape.objectAcls,
      keptPublic: bucketSettingsShape.keptPublic,
      hasPrivateOriginals: z.literal(true).optional(),
      requiredMark: bucketSettingsShape.requiredMark,
    })
    .optional(),
  createdAtMs: z.number(),
  removedAtMs: z.number(),
})

const recordsSchema = z.object({ format: z.literal([1, 2, 3]), buckets: z.array(removedBucketSchema) })

export const removedBucketsCodec = jsonCodec(recordsSchema)

/** What it takes to find the objects of a removed bucket and to serve them again. It has no keys, grants or rules. */
export type RemovedBucket = z.output<typeof removedBucketSchema>

/**
 * The latest removal comes first. A record proves nothing about the present: if a bucket has its namespace, that bucket was
 * recovered, or its removal was interrupted. Throws TREE_AWAY and TREE_CLOSED.
 */
export async function readRemovedBuckets(tree: ClusterTree): Promise<readonly RemovedBucket[]> {
  return decodeRemovedBuckets((await tree.get(treePaths.removedBuckets))?.data) ?? []
}

/** Undefined if the znode is damaged or has a later format. */
export function decodeRemovedBuckets(data: Buffer | undefined): readonly RemovedBucket[] | undefined {
  return data === undefined ? [] : recordsSchema.safeParse(parseJson(data.toString())).data?.buckets
}

/**
 * Adds a record, and drops one if there are too many. Age alone must not decide which: a client that creates and removes a thousand
 * buckets after it has removed the real one would push that one out. Such buckets are short-lived, so beyond the latest removals,
 * the buckets that existed longest are kept.
 */
export function encodeRemovedBuckets(added: RemovedBucket, present: readonly RemovedBucket[]): Buffer {
  const all = [added, ...present.filter(({ namespace }) => namespace !== added.namespace)]
  const lifetimeMs = ({ createdAtMs, removedAtMs }: RemovedBucket) => removedAtMs - createdAtMs
  const earlier = all.slice(recordsMax.latest).sort((one, other) => lifetimeMs(other) - lifetimeMs(one))
  const dropped = new Set(earlier.slice(recordsMax.longestLived))
  const buckets = all.filter((each) => !dropped.has(each))
  return Buffer.from(JSON.stringify({ format: 3, buckets }))
}

/** The settings that return with the bucket. Its public variants do not, but its originals stay private. */
export function recordedSettingsOf({
  privacy = { wasPublic: false },
  stripsSlashes,
}: RemovedBucket): Pick<
  BucketEntry,
  'objectAcls' | 'keptPublic' | 'publicVariants' | 'requiredMark' | 'stripsSlashes'
> {
  const { wasPublic: _, hasPrivateOriginals, ...settings } = privacy
  return {
    ...settings,
    ...(stripsSlashes && { stripsSlashes }),
    ...(hasPrivateOriginals && { publicVariants: noPublicVariants }),
  }
}

/** The removed bucket as one that admits nobody, for reading its history. */
export function asNamedBucket(
  removed: RemovedBucket,
  { shards }: Pick<ClusterSnapshot, 'shards'>,
): NamedBucket {
  const { shardIds, grows: _, removedAtMs: __, privacy: ___, ...bucket } = removed
  return {
    ...bucket,
    ...recordedSettingsOf(removed),
    shards: shardIds.flatMap((id) => shards.get(id) ?? []),
    writableAtMs: new Map(shardIds.map((id) => [id, 0])),
    access: 'closed',
    cors: [],
  }
}
