// Long-polls one store for its epoch history. The store holds each request for a few seconds, so that a restart is noticed at once
// without frequent requests.
import type { Jobs, PeriodicJob } from '@backpack/system'
import { lineageReportSchema, type ServerNode } from '@backpack/cluster-model'
import { type LineageReport, lineageTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'

const holdMs = 4_000
/** After a failure. The first reads of a starting store wait for its replicator. */
const retryMs = 250

/** 'silent': the store is unreachable. */
export type PollResult = LineageReport | 'silent'

export function isReport(polled: PollResult | undefined): polled is LineageReport {
  return typeof polled === 'object'
}

export function isBack(before: PollResult | undefined, now: PollResult): boolean {
  return isReport(now) && (isReport(before) ? before.run !== now.run : before === 'silent')
}

export interface NodeWatchContext {
  readonly nodes: Pick<NodeClient, 'getJson'>
  readonly node: ServerNode
  readonly jobs: Jobs
  /** The next request waits for this callback. Must not reject. */
  readonly onPoll: (polled: PollResult) => Promise<void>
}

/** Watches until the returned job is closed. */
export function watchNode(context: NodeWatchContext): PeriodicJob {
  let polled: PollResult = 'silent'
  const job = context.jobs.start({
    name: `epoch-watch:${context.node.id}`,
    failure: 'the epoch history of a store is not checked',
    waitMs: () => retryMs,
    run: async (signal) => {
      polled = await queryNodeState(context, { waitMs: isReport(polled) ? holdMs : 0, signal })
      if (signal.aborted) return
      await context.onPoll(polled)
      // The store does the waiting.
      if (isReport(polled)) void job.runNow()
    },
  })
  void job.runNow()
  return job
}

/** The store responds after `waitMs`. Never rejects: if there is no report, `onUnreachable` is called with the error. */
export async function queryNodeState(
  { nodes, node }: Pick<NodeWatchContext, 'nodes' | 'node'>,
  {
    waitMs,
    signal,
    onUnreachable,
  }: { waitMs: number; signal: AbortSignal; onUnreachable?: (error: unknown) => void },
): Promise<PollResult> {
  try {
    const response = await nodes.getJson(node, `${lineageTarget}?wait=${waitMs}`, signal)
    return lineageReportSchema.parse(response)
  } catch (error) {
    onUnreachable?.(error)
    return 'silent'
  }
}
