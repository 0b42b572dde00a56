// Long-polls one store for its epoch history. The store holds each request for a few seconds, so that a restart is noticed at once
// without frequent requests.
import type { ServerNode } from '@backpack/cluster-model'
import { detailOf, type LineageReport, lineageTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { setTimeout as delay } from 'node:timers/promises'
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
  /** The next request waits for this callback. Must not reject. */
  readonly onNews: (news: NodeNews) => Promise<void>
}

export class NodeWatch {
  readonly #context: NodeWatchContext
  readonly #closing = new AbortController()
  readonly #running: Promise<void>

  constructor(context: NodeWatchContext) {
    this.#context = context
    this.#running = this.#run()
  }

  /** Aborts when the node is not watched any more. */
  get signal(): AbortSignal {
    return this.#closing.signal
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error('The node is not watched any more'))
    await this.#running
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing
    for (let held = 0; !signal.aborted; ) {
      const news = await this.#query(held)
      if (signal.aborted) return
      await this.#context.onNews(news)
      held = typeof news === 'string' ? 0 : holdMs
      const waitMs = news === 'silent' ? retryMs : news === 'unknown' ? pollOldStoreMs : 0
      if (waitMs > 0) await delay(waitMs, undefined, { signal }).catch(() => undefined)
    }
  }

  #query(waitMs: number): Promise<NodeNews> {
    return queryNodeState(this.#context, { waitMs, signal: this.#closing.signal })
  }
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
