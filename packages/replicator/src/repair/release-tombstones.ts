// After a comparison that found the nodes of a shard equal, they may drop old tombstones.
import type { ClusterWatch, Shard, ClusterSnapshot, ServerNode } from '@backpack/cluster-model'
import type { DaemonLog } from '@backpack/system'
import type { NodeClient } from '@backpack/store-client'
import { differenceIn, type RepairReport } from './report/outcome.js'
import type { ShardLeadership } from './schedule/shard-leadership.js'
import { type ShardTombstones, sendTombstoneTime } from './shard-tombstones.js'
import { namespaceInName, codeOf, messageOf, pathOfName, versionBefore } from '@backpack/protocol'
import { type DigestQuery, readDigest, readListing } from './compare/query-digests.js'
import type { ComparedBucket } from './compare/compare-digests.js'
import { bucketAfter, type ListedNeedle, slotsPerHour } from './compare/digest-lines.js'
import { planSlices } from './compare/plan-slices.js'

const sliceNamesMax = 50_000
/** For each node, this many names are looked up at once. */
const lookupsAtOnce = 250

export interface Compared {
  readonly report: RepairReport
  readonly tombstones: ShardTombstones
}

interface ReleaseContext {
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly nodes: Pick<NodeClient, 'post' | 'getStream' | 'lookUp' | 'delete'>
  readonly keepTombstonesMs: number
  readonly log: Pick<DaemonLog, 'info' | 'warn'>
  readonly leadership: ShardLeadership
}

interface AcrossOptions extends DigestQuery {
  readonly nodes: Pick<NodeClient, 'getStream' | 'lookUp' | 'delete'>
  readonly snapshot: ClusterSnapshot
  /** The time ranges of the versions to compare: from and to, in ms since 1970. */
  readonly spans: readonly (readonly [number, number])[]
}

/** Tells all nodes which tombstones they may drop. Returns why they may not. */
export async function releaseTombstones(
  shard: Shard,
  { report, tombstones, beforeMs }: Compared & { readonly beforeMs: number },
  { nodes, watch, keepTombstonesMs, log, leadership }: ReleaseContext,
): Promise<string | undefined> {
  // The model omits a node that it cannot read.
  const [problem] = watch.snapshot.problems
  const { signal } = leadership
  if (signal.aborted || !leadership.held()) return undefined
  const safeBeforeMs = Math.max(0, Math.min(beforeMs, tombstones.clockMs) - keepTombstonesMs)
  // What is new since the last time, and again what may be dropped now: a shard may have been restored from a backup since.
  const { droppedBeforeMs } = tombstones
  const spans = [
    [droppedBeforeMs, safeBeforeMs],
    [Math.max(droppedBeforeMs, leadership.comparedAcrossMs), beforeMs],
  ] as const
  const difference =
    differenceIn(report) ??
    (await compareAcross(shard, { nodes, snapshot: watch.snapshot, spans, beforeMs, signal }))
  if (difference === undefined) leadership.comparedAcrossMs = beforeMs
  const reason =
    tombstones.obstacle ??
    difference ??
    (problem === undefined ? undefined : `the model has a problem: ${problem}`) ??
    (await sendTombstoneTime(shard.nodes, safeBeforeMs, { nodes, signal }))
  if (reason !== undefined) {
    const level = reason === leadership.tombstonesStay ? 'info' : 'warn'
    log[level]({ shard: shard.id, reason }, 'tombstone removal is paused for a shard')
  }
  return reason
}

/**
 * Compares a shard with the other shards of its buckets: for each name that it received recently, they must not have an older photo.
 * Until that is verified, only its tombstones keep such a photo from reappearing. Call it when the nodes of the shard are equal.
 * Returns why it could not be done. Throws the signal's reason.
 */
async function compareAcross(shard: Shard, options: AcrossOptions): Promise<string | undefined> {
  const others = new Map<string, ServerNode[]>()
  for (const { namespace, shards } of options.snapshot.buckets.values()) {
    const rest = shards.filter(({ id }) => id !== shard.id)
    if (rest.length > 0 && rest.length < shards.length)
      others.set(
        namespace,
        rest.flatMap(({ nodes, leaving = [] }) => [...nodes, ...leaving]),
      )
  }
  const [node] = shard.nodes
  if (others.size === 0 || node === undefined) return undefined
  try {
    for await (const needles of needlesOf(node, options)) {
      const requests = needles.flatMap((needle) => {
        const nodes = others.get(namespaceInName(needle.name) ?? '') ?? []
        return nodes.map((other) => dropIfOlder(other, needle, options))
      })
      await Promise.all(requests)
    }
    return undefined
  } catch (error) {
    if (codeOf(error) === undefined) throw error
    return `it was not compared with the other shards of its buckets: ${messageOf(error)}`
  }
}

async function* needlesOf(
  node: ServerNode,
  options: AcrossOptions,
): AsyncGenerator<ListedNeedle[], void, undefined> {
  const groups: ComparedBucket[] = []
  await readDigest(options, node, ({ bucket, live, tombstones }) => {
    const differs = options.spans.some(
      ([from, to]) => bucket >= bucketAfter(from) - slotsPerHour && bucket < bucketAfter(to),
    )
    groups.push({ bucket, names: live.count + tombstones.count, differs })
  })
  groups.sort((one, other) => one.bucket - other.bucket)
  for (const slice of planSlices(groups, sliceNamesMax)) {
    const limits = { needlesMax: 4 * sliceNamesMax, bytesMax: Number.POSITIVE_INFINITY }
    const listing = await readListing(options, node, { ...slice, ...limits })
    const needles = listing === 'long' ? [] : [...listing.values()]
    for (let at = 0; at < needles.length; at += lookupsAtOnce) {
      options.signal.throwIfAborted()
      yield needles.slice(at, at + lookupsAtOnce)
    }
  }
}

async function dropIfOlder(
  node: ServerNode,
  { name, version }: ListedNeedle,
  { nodes, signal }: AcrossOptions,
): Promise<void> {
  const there = await nodes.lookUp(node, name)
  if (there.outcome === 'found' && there.blob.version < version)
    await nodes.delete(node, pathOfName(name), versionBefore(version), signal)
}
