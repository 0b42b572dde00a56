// Long-polls one store for its epoch history. The store holds each request for a few seconds, so that a restart is noticed at once
// without frequent requests.
import type { Jobs, PeriodicJob } from '@backpack/system'
import type { ServerNode } from '@backpack/cluster-model'
import { detailOf, type LineageReport, lineageTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import * as z from 'zod'

const holdMs = 4_000
/** After a failure. The first reads of a starting store wait for its replicator. */
const retryMs = 250
/** A store of an earlier release has no epoch history. */
const pollOldStoreMs = 60_000

const reportSchema: z.ZodType<LineageReport> = z.object({
  run: z.string(),
  earlierRuns: z.array(z.string()),
  changedAtMs: z.number(),
  openedWithChangeMs: z.number(),
  node: z.string().optional(),
  inDoubt: z.boolean(),
  awaitsVerdict: z.boolean().default(false),
  damagesNoted: z.number(),
  isEmpty: z.boolean(),
})

/** 'silent': the store is unreachable. 'unknown': it is of an earlier release. */
export type NodeNews = LineageReport | 'silent' | 'unknown'

export function isReport(news: NodeNews | undefined): news is LineageReport {
  return typeof news === 'object'
}

export function answers(news: NodeNews | undefined): boolean {
  return news !== undefined && news !== 'silent'
}

export function isBack(before: NodeNews | undefined, now: NodeNews): boolean {
  return isReport(before) && isReport(now) ? before.run !== now.run : before === 'silent' && answers(now)
}

export interface NodeWatchContext {
  readonly nodes: Pick<NodeClient, 'getJson'>
  readonly node: ServerNode
  readonly jobs: Jobs
  /** The next request waits for this callback. Must not reject. */
  readonly onNews: (news: NodeNews) => Promise<void>
}

/** Watches until the returned job is closed. */
export function watchNode(context: NodeWatchContext): PeriodicJob {
  let news: NodeNews = 'silent'
  const job = context.jobs.start({
    name: `epoch-watch:${context.node.id}`,
    failure: 'the epoch history of a node is not checked',
    waitMs: () => (news === 'unknown' ? pollOldStoreMs : retryMs),
    run: async (signal) => {
      news = await queryNodeState(context, { waitMs: isReport(news) ? holdMs : 0, signal })
      if (signal.aborted) return
      await context.onNews(news)
      // The store does the waiting.
      if (isReport(news)) void job.runNow()
    },
  })
  void job.runNow()
  return job
}

/** The store responds after `waitMs`. Never rejects: if there is no response, `onSilent` is called with the error. */
export async function queryNodeState(
  { nodes, node }: Pick<NodeWatchContext, 'nodes' | 'node'>,
  { waitMs, signal, onSilent }: { waitMs: number; signal: AbortSignal; onSilent?: (error: unknown) => void },
): Promise<NodeNews> {
  try {
    const response = await nodes.getJson(node, `${lineageTarget}?wait=${waitMs}`, signal)
    return reportSchema.safeParse(response).data ?? 'unknown'
  } catch (error) {
    if (detailOf(error, 'status') === 404) return 'unknown'
    onSilent?.(error)
    return 'silent'
  }
}
