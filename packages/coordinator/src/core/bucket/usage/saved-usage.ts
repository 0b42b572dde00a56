// The counts of the buckets in the tree, and the request to update them.
import { type ClusterTree, type NamedBucket, treePaths, writeNode } from '@backpack/cluster-model'
import { parseJson, pollUntil } from '@backpack/system'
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
const requestSchema = z.object({ requestedAtMs: z.number() })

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
  const hasLeader = (await tree.get(treePaths.sizeLeader)) !== undefined
  const withinMs = hasLeader ? await sendRequest(tree).catch(() => 0) : 0
  const isAnswered = async () => (await tree.get(treePaths.bucketUsageRequest)) === undefined
  if (withinMs > 0) await pollUntil(isAnswered, { everyMs: pollMs, withinMs, signal })
  return loadCounts(tree)
}

/**
 * Returns how long to wait for the leader. An unanswered request keeps its time, so that a leader that is paused
 * delays only the first sender.
 */
async function sendRequest(tree: ClusterTree): Promise<number> {
  const path = treePaths.bucketUsageRequest
  const pending = await tree.get(path)
  if (pending === undefined) {
    await tree.create(path, Buffer.from(JSON.stringify({ format: 1, requestedAtMs: Date.now() })))
    return responseMsMax
  }
  await tree.set(path, pending.data, pending.version)
  const requestedAtMs = requestSchema.safeParse(parseJson(pending.data.toString())).data?.requestedAtMs ?? 0
  return responseMsMax - Math.abs(Date.now() - requestedAtMs)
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
