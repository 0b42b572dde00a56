// Keeps asking one store for its past. The store holds each question for a few seconds, so that a restart is noticed at once without
// asking often.
import type { ServerNode } from '@backpack/cluster-model'
import { detailOf, type LineageReport, lineageTarget } from '@backpack/protocol'
import type { NodeClient } from '@backpack/store-client'
import { setTimeout as delay } from 'node:timers/promises'
import * as z from 'zod'

const holdMs = 4_000
/** After a failure. The first reads of a store that starts wait for its replicator. */
const retryMs = 250
/** A store of an earlier release has no lineage. */
const askOldStoreMs = 60_000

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

/** 'silent': it does not answer. 'unknown': it is of an earlier release. */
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
  /** The next question waits for it. Must not reject. */
  readonly onNews: (news: NodeNews) => Promise<void>
}

export class NodeWatch {
  readonly #parts: NodeWatchContext
  readonly #closing = new AbortController()
  readonly #running: Promise<void>

  constructor(parts: NodeWatchContext) {
    this.#parts = parts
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
      const news = await this.#ask(held)
      if (signal.aborted) return
      await this.#parts.onNews(news)
      held = typeof news === 'string' ? 0 : holdMs
      const waitMs = news === 'silent' ? retryMs : news === 'unknown' ? askOldStoreMs : 0
      if (waitMs > 0) await delay(waitMs, undefined, { signal }).catch(() => undefined)
    }
  }

  #ask(waitMs: number): Promise<NodeNews> {
    return queryNodeState(this.#parts, { waitMs, signal: this.#closing.signal })
  }
}

/** The store answers after `waitMs`. Never rejects: `onSilent` is told why there is no answer. */
export async function queryNodeState(
  { nodes, node }: Pick<NodeWatchContext, 'nodes' | 'node'>,
  { waitMs, signal, onSilent }: { waitMs: number; signal: AbortSignal; onSilent?: (error: unknown) => void },
): Promise<NodeNews> {
  try {
    const answer = await nodes.getJson(node, `${lineageTarget}?wait=${waitMs}`, signal)
    return reportSchema.safeParse(answer).data ?? 'unknown'
  } catch (error) {
    if (detailOf(error, 'status') === 404) return 'unknown'
    onSilent?.(error)
    return 'silent'
  }
}
