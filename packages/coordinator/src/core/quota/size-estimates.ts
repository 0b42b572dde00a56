// The sizes of the buckets as their stores report them, at most a minute ago. See docs/design/quotas.md.
import type { NamedBucket, ServerNode, Shard } from '@backpack/cluster-model'
import { type BucketFigures, bucketSizesTarget } from '@backpack/protocol'
import { within } from '@backpack/system'
import pMap from 'p-map'
import * as z from 'zod'
import type { ConsistencyContext } from '../consistency/consistency-context.js'

const freshMs = 3_000
const validMs = 60_000
const figure = z.number().min(0)
const reportSchema = z.object({ buckets: z.record(z.string(), z.tuple([figure, figure, figure, figure])) })
const nothing: BucketFigures = [0, 0, 0, 0]

export type EstimateContext = Pick<
  ConsistencyContext,
  'watch' | 'nodes' | 'health' | 'limits' | 'currentCopies'
>

export interface SizeEstimate {
  readonly objects: number
  /** Includes the parts of unfinished uploads. */
  readonly bytes: number
  readonly unfinishedUploads: number
  /** When the oldest of its figures was requested, on the clock of performance.now(). */
  readonly sinceMs: number
}

interface Report {
  readonly buckets: Readonly<Record<string, BucketFigures>>
  readonly url: string
  readonly requestedAtMs: number
}

export class SizeEstimates {
  readonly #context: EstimateContext
  /** By node id. */
  readonly #reports = new Map<string, Report>()
  #round: Promise<void> | undefined
  #roundAtMs = Number.NEGATIVE_INFINITY

  constructor(context: EstimateContext) {
    this.#context = context
  }

  /** When the last round has begun, on the clock of performance.now(). */
  get roundAtMs(): number {
    return this.#roundAtMs
  }

  /**
   * Asks the stores, unless a round has begun within `ageMsMax`. Returns a promise if a round has been running for less than `waitMs`.
   * It resolves by then, and never rejects.
   */
  refresh({ ageMsMax = freshMs, waitMs = Number.POSITIVE_INFINITY } = {}): Promise<unknown> | undefined {
    const nowMs = performance.now()
    if (this.#round === undefined && nowMs - this.#roundAtMs >= ageMsMax) {
      this.#roundAtMs = nowMs
      this.#round = this.#queryAll().finally(() => (this.#round = undefined))
    }
    const leftMs = this.#roundAtMs + waitMs - nowMs
    if (this.#round === undefined || leftMs <= 0) return undefined
    return Number.isFinite(leftMs) ? within(leftMs, this.#round) : this.#round
  }

  /** Undefined if a shard has not reported for a minute. Sends no request. */
  of({ shards, namespace }: NamedBucket): SizeEstimate | undefined {
    const estimate = { objects: 0, bytes: 0, unfinishedUploads: 0, sinceMs: performance.now() }
    const figuresIn = ({ buckets }: Report) =>
      (Object.hasOwn(buckets, namespace) && buckets[namespace]) || nothing
    const bytesIn = (report: Report) => figuresIn(report)[1] + figuresIn(report)[2]
    for (const shard of shards) {
      let fullest: Report | undefined
      for (const report of this.#latestOf(shard))
        if (fullest === undefined || bytesIn(report) > bytesIn(fullest)) fullest = report
      if (fullest === undefined) return undefined
      const [objects, , , uploads] = figuresIn(fullest)
      estimate.objects += objects
      estimate.bytes += bytesIn(fullest)
      estimate.unfinishedUploads += uploads
      estimate.sinceMs = Math.min(estimate.sinceMs, fullest.requestedAtMs)
    }
    return estimate
  }

  /** The reports of the last round in which a current copy has responded. */
  #latestOf(shard: Shard): Report[] {
    const reports = (this.#context.currentCopies.of(shard)?.current ?? shard.nodes).flatMap(({ id, url }) => {
      const report = this.#reports.get(id)
      return report?.url === url ? report : []
    })
    const latestMs = Math.max(performance.now() - validMs, ...reports.map((each) => each.requestedAtMs))
    return reports.filter(({ requestedAtMs }) => requestedAtMs === latestMs)
  }

  async #queryAll(): Promise<void> {
    const { watch, nodes, health, limits } = this.#context
    const requestedAtMs = this.#roundAtMs
    const { servers } = watch.snapshot
    const query = async (node: ServerNode) => {
      const signal = AbortSignal.timeout(limits.statsAnswerMs)
      const json = await nodes.getJson(node, bucketSizesTarget, signal).catch(() => undefined)
      const buckets = reportSchema.safeParse(json).data?.buckets
      if (buckets !== undefined) this.#reports.set(node.id, { buckets, url: node.url, requestedAtMs })
    }
    for (const id of this.#reports.keys()) if (!servers.has(id)) this.#reports.delete(id)
    const up = [...servers.values()].filter(({ id }) => health.isUp(id))
    await pMap(up, query, { concurrency: Math.max(1, Math.floor(limits.statsAskedMax)) })
  }
}
