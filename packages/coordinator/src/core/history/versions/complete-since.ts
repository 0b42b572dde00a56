// Decides from the reports of its nodes since when the history of a bucket is complete. Pure. See docs/design/protocol.md#history.
//
// History is complete at a time if every version that was current then or later can be found. A node has these versions unless it has
// dropped or missed some. What it has missed, a sibling may have. For example, nodes A and B have both kept everything since Monday:
//
//   Wednesday   B is down while x is overwritten twice. It later receives only the second version, and records a gap that A can fill
//   Thursday    A is down, and records a gap that B can fill
//
// With both nodes, the history is complete since Monday. With A alone it is complete since Thursday, and with B alone since Wednesday.
import type { HistoryPeriod, HistoryReport } from '@backpack/protocol'

export interface NodeHistory {
  readonly id: string
  /** Undefined if the node is unreachable, or was wiped or restored and is not repaired yet. */
  readonly report: HistoryReport | undefined
  /** Set if copies to the node are outstanding: it may lack any version from this time on, without knowing that yet. */
  readonly lagsFromMs?: number | undefined
}

export interface BucketHistory {
  /** The nodes of each shard. */
  readonly shards: readonly (readonly NodeHistory[])[]
  /** When the bucket's trash was last emptied. 0: never. */
  readonly emptiedAtMs: number
}

/**
 * The history is complete at `atMs` if the result is not later than that. Infinity: a shard has no node that can tell.
 *
 * The result depends on `atMs` only in a server that was restored from a backup. Its history is valid before the backup and after the
 * restore, but for a time in between the result is the time of the restore.
 */
export function completeSince({ shards, emptiedAtMs }: BucketHistory, atMs: number): number {
  const periods = shards.flat().flatMap(({ report }) => report?.restored ?? [])
  const restores = periods.filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
  return Math.max(emptiedAtMs, ...shards.map(shardCompleteSince), ...restores.map(({ untilMs }) => untilMs))
}

/** The time of the best node. A gap passes from node to node, so the times are raised until none changes. */
function shardCompleteSince(nodes: readonly NodeHistory[]): number {
  const never = Number.POSITIVE_INFINITY
  const sinceMs = new Map(nodes.map(({ id, report }) => [id, report?.keptSinceMs ?? never]))
  for (let round = 0; round < nodes.length; round++) {
    for (const node of nodes) {
      for (const [holder, { fromMs, untilMs }] of gapsOf(node, nodes)) {
        // A node that has left the shard has taken its versions with it.
        const heldSinceMs = sinceMs.get(holder) ?? never
        if (heldSinceMs <= fromMs) continue
        sinceMs.set(node.id, Math.max(sinceMs.get(node.id) ?? never, Math.min(untilMs, heldSinceMs)))
      }
    }
  }
  return Math.min(...sinceMs.values())
}

function gapsOf({ id, report, lagsFromMs }: NodeHistory, nodes: readonly NodeHistory[]) {
  const gaps: [string, HistoryPeriod][] = Object.entries(report?.missed ?? {})
  if (lagsFromMs === undefined) return gaps
  for (const sibling of nodes)
    if (sibling.id !== id) gaps.push([sibling.id, { fromMs: lagsFromMs, untilMs: Number.POSITIVE_INFINITY }])
  return gaps
}
