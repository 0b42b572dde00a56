// Reads the bounds of a store's history, and tells a store about versions that it lacks. See docs/design/formats/history-bounds.md.
import { historyGapTarget, type HistoryReport } from '@backpack/protocol'
import * as z from 'zod'
import type { NodeClient, StoreNode } from '../node-client.js'

const time = z.int().min(0)
const period = z.object({ fromMs: time, untilMs: time })

export const historyReportSchema: z.ZodType<HistoryReport> = z.object({
  keptSinceMs: time,
  missed: z.record(z.string(), period),
  restored: z.array(period),
})

/**
 * `wiped`: the store has lost versions that it once had. Otherwise it has missed versions that `holders` may have, and that were
 * current from `fromMs` (default: any time) until `untilMs` (default: now).
 */
export type HistoryGap =
  'wiped' | { readonly holders: readonly string[]; readonly fromMs?: number; readonly untilMs?: number }

/** When it resolves, the gap is durable. Throws like post(). */
export async function sendHistoryGap(
  nodes: Pick<NodeClient, 'post'>,
  node: StoreNode,
  gap: HistoryGap,
  signal?: AbortSignal,
): Promise<void> {
  const query = new URLSearchParams()
  if (gap !== 'wiped') {
    if (gap.holders.length === 0) return
    query.set('nodes', gap.holders.join(','))
    if (gap.fromMs !== undefined) query.set('from', String(gap.fromMs))
    if (gap.untilMs !== undefined) query.set('until', String(gap.untilMs))
  }
  await nodes.post(
    node,
    query.size === 0 ? historyGapTarget : `${historyGapTarget}?${query.toString()}`,
    signal,
  )
}
