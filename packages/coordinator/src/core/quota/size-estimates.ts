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
const reportSchema = z.object({
  buckets: z.record(z.string(), z.tuple([figure, figure, figure, figure])),
  roomBytes: figure.optional(),
  trashBytes: z.record(z.string(), figure).optional(),
})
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
  /** The part of `bytes` that is in the parts of uploads, finished or not. */
  readonly partBytes: number
  /** What can be uploaded until all writable shards are nearly full. Infinity unless some bucket has a quota. */
  readonly roomBytes: number
  /** Only the trash in nearly full shards. */
  readonly trashBytes: number
  /** When the oldest of its figures was requested, on the clock of performance.now(). */
  readonly sinceMs: number
}

interface Report {
  readonly buckets: Readonly<Record<string, BucketFigures>>
  readonly roomBytes?: number | undefined
  readonly trashBytes?: Readonly<Record<string, number>> | undefined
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
    const estimate = {
      objects: 0,
      bytes: 0,
      unfinishedUploads: 0,
      partBytes: 0,
      roomBytes: 0,
      trashBytes: 0,
      sinceMs: performance.now(),
    }
    const figuresIn = ({ buckets }: Report) =>
      (Object.hasOwn(buckets, namespace) && buckets[namespace]) || nothing
    const bytesIn = (report: Report) => figuresIn(report)[1] + figuresIn(report)[2]
    const trashIn = ({ trashBytes = {} }: Report) =>
      (Object.hasOwn(trashBytes, namespace) && trashBytes[namespace]) || 0
    for (const shard of shards) {
      let fullest: Report | undefined
      const reports = this.#latestOf(shard)
      for (const report of reports)
        if (fullest === undefined || bytesIn(report) > bytesIn(fullest)) fullest = report
      if (fullest === undefined) return undefined
      const [objects, , partBytes, uploads] = figuresIn(fullest)
      estimate.partBytes += partBytes
      if (!shard.readOnly)
        estimate.roomBytes += Math.min(...reports.map(({ roomBytes = Infinity }) => roomBytes))
      estimate.trashBytes += Math.max(...reports.map(trashIn))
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
    const { servers, shards, buckets } = watch.snapshot
    const hasQuota = [...buckets.values()].some(({ quotaBytes }) => quotaBytes !== undefined)
    // With the capacity of its shard, a store also reports its room, and its trash if it is nearly full.
    const queries = new Map<string, string>()
    for (const { nodes: members, capacityBytes = Number.MAX_SAFE_INTEGER } of hasQuota ? shards.values() : [])
      for (const { id } of members) queries.set(id, `?shardBytes=${capacityBytes}`)
    const query = async (node: ServerNode) => {
      const signal = AbortSignal.timeout(limits.statsAnswerMs)
      const json = await nodes
        .getJson(node, bucketSizesTarget + (queries.get(node.id) ?? ''), signal)
        .catch(() => undefined)
      const report = reportSchema.safeParse(json).data
      if (report !== undefined) this.#reports.set(node.id, { ...report, url: node.url, requestedAtMs })
    }
    for (const id of this.#reports.keys()) if (!servers.has(id)) this.#reports.delete(id)
    const up = [...servers.values()].filter(({ id }) => health.isUp(id))
    await pMap(up, query, { concurrency: Math.max(1, Math.floor(limits.statsAskedMax)) })
  }
}
