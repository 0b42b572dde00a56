// The counts of the buckets in the tree, and the request to update them. docs/design/formats/buckets.md describes both znodes.
import { type ClusterTree, type NamedBucket, treePaths, writeNode } from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { parseJson } from '@backpack/system'
import { setTimeout } from 'node:timers/promises'
import * as z from 'zod'

/** What a listing of a bucket showed. */
export interface BucketUsage {
  readonly objects: number
  /** The sum of their sizes, without replicas and variants. */
  readonly bytes: number
  /** When the count began, in ms since 1970. A bucket in which nothing changes is not counted again. */
  readonly countedAtMs: number
}

const responseMsMax = 3_000
const pollMs = 50

const countSchema = z.object({
  objects: z.int().min(0),
  bytes: z.number().min(0),
  countedAtMs: z.int().min(0).max(8.64e15),
  /** A hash of the statistics of the bucket's stores before the count. */
  stores: z.string(),
  /** When the first of the objects expires. */
  expiresAtMs: z.number().optional(),
})
const usageSchema = z.object({ format: z.literal(1), buckets: z.record(z.string(), countSchema) })

export type Count = z.output<typeof countSchema>

/** By namespace. An unreadable znode counts as empty. Throws TREE_AWAY. */
export async function loadCounts(tree: ClusterTree): Promise<Map<string, Count>> {
  const node = await tree.get(treePaths.bucketUsage)
  return new Map(
    Object.entries(usageSchema.safeParse(parseJson(node?.data.toString() ?? '')).data?.buckets ?? {}),
  )
}

/** Throws like writeNode(). */
export function saveCounts(tree: ClusterTree, counts: ReadonlyMap<string, Count>): Promise<void> {
  const text = JSON.stringify({ format: 1, buckets: Object.fromEntries(counts) })
  return writeNode(tree, treePaths.bucketUsage, Buffer.from(text))
}

/**
 * Asks the leading coordinator to update the counts, and waits a moment for those of small buckets. Returns the saved counts, also if
 * there is no leader or this process cannot write to the tree. Throws TREE_AWAY.
 */
export async function requestCounts(tree: ClusterTree, signal?: AbortSignal): Promise<Map<string, Count>> {
  if ((await tree.get(treePaths.sizeLeader)) !== undefined) {
    const request = Buffer.from(JSON.stringify({ format: 1, requestedAtMs: Date.now() }))
    await writeNode(tree, treePaths.bucketUsageRequest, request).catch(ignoreTreeError)
    const deadlineMs = performance.now() + responseMsMax
    while (performance.now() < deadlineMs && (await tree.get(treePaths.bucketUsageRequest)) !== undefined)
      await setTimeout(pollMs, undefined, { signal })
  }
  return loadCounts(tree)
}

/** By bucket name. */
export function usageOf(
  buckets: Iterable<NamedBucket>,
  counts: ReadonlyMap<string, Count>,
): Map<string, BucketUsage> {
  const usage = new Map<string, BucketUsage>()
  for (const { name, namespace } of buckets) {
    const count = counts.get(namespace)
    if (count !== undefined)
      usage.set(name, { objects: count.objects, bytes: count.bytes, countedAtMs: count.countedAtMs })
  }
  return usage
}

/** A request that is lost only leaves the counts as they are until the next one. */
export function ignoreTreeError(error: unknown): undefined {
  if (codeOf(error) === undefined) throw error
}
