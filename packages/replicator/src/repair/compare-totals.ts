// Most comparisons find no difference. Then one line of totals from each node is enough.
import type { ServerNode } from '@backpack/cluster-model'
import { type DigestQuery, readTotal } from './query-digests.js'

/**
 * Returns how many buckets the nodes have if all are equal. Otherwise undefined, also if a node is unreachable, or is of an earlier
 * release. Never rejects.
 */
export async function compareTotals(
  query: DigestQuery,
  nodes: readonly ServerNode[],
): Promise<number | undefined> {
  const totals = await Promise.all(nodes.map((node) => readTotal(query, node).catch(() => undefined)))
  const [first] = totals
  if (nodes.length < 2 || first === undefined) return undefined
  const text = JSON.stringify(first)
  return totals.every((total) => JSON.stringify(total) === text) ? first.buckets : undefined
}
