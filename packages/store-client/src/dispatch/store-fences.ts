// Makes the fences of requests. It learns from a store's statistics how the
// store's clock relates to the monotonic clock of this process.
import {
  ClusterError,
  codeOf,
  detailOf,
  type Fence,
  fenceClockPattern,
  modelHeader,
  plausibleModelMax,
  trailingDeadlineBytes,
} from '@backpack/protocol'
import { sleep } from '@backpack/system'
import * as z from 'zod'
import type { StoreNode, WriteFence } from '../node-client.js'
import { notAStore, showNode } from '../node-responses.js'
import type { ResponseHead } from '../transports/transport.js'

const statsSchema = z.object({
  fences: z.object({
    clock: z.string().regex(fenceClockPattern),
    nowMs: z.int().min(0),
    model: z.int().min(0),
  }),
})
const inBucket = /^\/-\/(?:undelete\/-\/)?[bupe]\//
const aboutBuckets = /^\/-\/(?:names\?|history[/?]|stats$)/
/** A write is sent again if it shared the fence of a batch, and again if the store's clock was not as estimated or its name was fenced. */
const sendsMax = 3
/** A store's clock has whole milliseconds, so only a write that is planned this long after a fence counts as later. */
const afterFenceMs = 2
/** A smaller change of the offset is taken for a faster response. */
const stepMsMin = 1_000
const latestMs = 10 ** trailingDeadlineBytes - 1

export interface StoreFencesOptions {
  /** The present version of the cluster model, a whole number below 10^15. Undefined: requests have none. */
  readonly model?: () => number | undefined
  /** Called when a store has seen this higher version, as a rejection or its statistics show. */
  readonly onNewerModel?: (model: number) => void
}

interface StoreClock {
  readonly clock: string
  /** The store's time minus performance.now(). A slow response makes it too low, so deadlines are early rather than late. */
  readonly offsetMs: number
  /** When the offset last grew by a step, as after a suspension. It is wrong for earlier times. */
  readonly steppedAtMs: number
}

interface FencedWrite<Result> {
  readonly path: string
  readonly fence: WriteFence
  /** Must end in noteStats(). */
  readonly queryStats: () => Promise<unknown>
  readonly send: (fence: Fence, mayBatch: boolean) => Promise<Result>
}

export class StoreFences {
  readonly #options: StoreFencesOptions
  /** By address. */
  readonly #clocks = new Map<string, StoreClock>()

  constructor(options: StoreFencesOptions = {}) {
    this.#options = options
  }

  /** Call it as soon as a store's statistics have arrived. */
  noteStats({ url }: StoreNode, stats: unknown): void {
    const fences = statsSchema.safeParse(stats).data?.fences
    if (fences === undefined) return void this.#clocks.delete(url)
    const [nowMs, last] = [performance.now(), this.#clocks.get(url)]
    const offsetMs = fences.nowMs - nowMs
    const hasStepped = last?.clock === fences.clock && offsetMs - last.offsetMs > stepMsMin
    this.#clocks.set(url, {
      clock: fences.clock,
      offsetMs,
      steppedAtMs: hasStepped ? nowMs : (last?.steppedAtMs ?? 0),
    })
    if (fences.model > (this.#options.model?.() ?? fences.model)) this.#noteNewer(fences.model)
  }

  /** Only requests about buckets depend on the model. */
  ofRead(path: string): Fence | undefined {
    return inBucket.test(path) || aboutBuckets.test(path) ? this.#withModel() : undefined
  }

  /** Like ofRead(), for a stored name. */
  ofLookup(name: string): Fence | undefined {
    return name.startsWith('-/') ? this.#withModel() : undefined
  }

  #withModel(): Fence | undefined {
    const model = this.#options.model?.()
    return model === undefined ? undefined : { model }
  }

  /** Sends a write with its fence. Throws DEADLINE_EXCEEDED, NODE_REFUSED if the node reports no clock, and what its callbacks throw. */
  async write<Result>(
    node: StoreNode,
    { path, fence, queryStats, send }: FencedWrite<Result>,
  ): Promise<Result> {
    const model = fence.model ?? (inBucket.test(path) ? this.#options.model?.() : undefined)
    const { expected, recheck } = fence
    let { sinceMs } = fence
    let needsClock = !this.#clocks.has(node.url)
    for (let sends = 1; ; sends++) {
      if (needsClock) await queryStats()
      if (recheck !== undefined && (sinceMs === undefined || (needsClock && sends > 1))) {
        if (needsClock) await sleep(afterFenceMs)
        sinceMs = performance.now()
        await recheck()
      }
      const { deadlineMs } = fence
      if (deadlineMs !== undefined && performance.now() >= deadlineMs) throw deadlineExceeded()
      const known = this.#clocks.get(node.url)
      if (known === undefined) throw notAStore(node, 200, 'no clock for fences')
      try {
        const deadline = { clock: known.clock, atMs: timeAt(known, deadlineMs) }
        const since = sinceMs && (sinceMs < known.steppedAtMs ? 0 : timeAt(known, sinceMs))
        return await send({ model, deadline, expected, sinceMs: since }, sends === 1)
      } catch (error) {
        const code = codeOf(error) === 'NODE_REFUSED' ? detailOf(error, 'code') : undefined
        const isStale = code === 'DEADLINE_EXCEEDED'
        if (sends === sendsMax || !(isStale || code === 'MODEL_OUTDATED')) throw error
        needsClock = isStale
      }
    }
  }

  /** The deadline that follows a body. Call it when the body has ended. */
  trailerOf({ url }: StoreNode, { deadlineMs }: WriteFence): Buffer {
    const known = this.#clocks.get(url)
    const atMs = known === undefined ? 0 : timeAt(known, deadlineMs)
    return Buffer.from(String(atMs).padStart(trailingDeadlineBytes, '0'), 'latin1')
  }

  /** Returns MODEL_OUTDATED if the response rejects the model version of its request. */
  rejectionIn(node: StoreNode, { status, headers }: ResponseHead): ClusterError | undefined {
    const model = status === 412 ? Number(headers[modelHeader]) : Number.NaN
    if (!Number.isSafeInteger(model)) return undefined
    this.#noteNewer(model)
    const message = `Store ${showNode(node)} has seen a newer cluster configuration`
    return new ClusterError('MODEL_OUTDATED', message, { nodeId: node.id, model })
  }

  #noteNewer(model: number): void {
    if (model <= plausibleModelMax) this.#options.onNewerModel?.(model)
  }
}

function timeAt({ offsetMs }: StoreClock, deadlineMs = Number.POSITIVE_INFINITY): number {
  return Math.min(latestMs, Math.max(0, Math.floor(deadlineMs + offsetMs)))
}

export function deadlineExceeded(): ClusterError {
  return new ClusterError('DEADLINE_EXCEEDED', 'The write was not completed in time: try again')
}

/** The fence of a batch, which is out of date as soon as that of one record is. An expected version is part of its record. */
export function strictestOf(records: readonly { readonly fence?: Fence | undefined }[]): Fence | undefined {
  let model: Fence['model']
  let deadline: Fence['deadline']
  let sinceMs: Fence['sinceMs']
  for (const { fence } of records) {
    if (fence?.model !== undefined) model = Math.min(model ?? fence.model, fence.model)
    if (fence?.sinceMs !== undefined) sinceMs = Math.min(sinceMs ?? fence.sinceMs, fence.sinceMs)
    const own = fence?.deadline
    // If the clocks differ, the first record has the older one, which the store rejects.
    if (deadline === undefined || (own?.clock === deadline.clock && (own.atMs ?? 0) < (deadline.atMs ?? 0)))
      deadline = own
  }
  return model === undefined && deadline === undefined ? undefined : { model, deadline, sinceMs }
}
