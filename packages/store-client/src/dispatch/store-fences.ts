// Makes the fences of requests: docs/design/formats/fences.md. It learns from a store's statistics whether the store checks them, and
// how its clock relates to the monotonic clock of this process.
import {
  ClusterError,
  codeOf,
  detailOf,
  type Feature,
  type Fence,
  fenceClockPattern,
  modelHeader,
  plausibleModelMax,
  trailingDeadlineBytes,
} from '@backpack/protocol'
import * as z from 'zod'
import type { StoreNode, WriteFence } from '../node-client.js'
import { showNode } from '../node-responses.js'
import type { ResponseHead } from '../transports/transport.js'

const statsSchema = z.object({
  features: z.array(z.string()).catch([]),
  fences: z.object({
    clock: z.string().regex(fenceClockPattern),
    nowMs: z.int().min(0),
    model: z.int().min(0).default(0),
  }),
})
const inBucket = /^\/-\/(?:undelete\/-\/)?[bup]\//
const aboutBuckets = /^\/-\/(?:names\?|history[/?]|stats$)/
/** A write is sent again if it shared the fence of a batch, and again if the store's clock was not as estimated. */
const sendsMax = 3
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
  readonly features: ReadonlySet<string>
}

interface FencedWrite<Result> {
  readonly path: string
  readonly fence: WriteFence
  /** Must end in noteStats(). */
  readonly queryStats: () => Promise<unknown>
  /** `fence` is undefined for a store that checks none. */
  readonly send: (fence: Fence | undefined, mayBatch: boolean) => Promise<Result>
}

export class StoreFences {
  readonly #options: StoreFencesOptions
  /** By address. Undefined for a store that checks no fences. */
  readonly #clocks = new Map<string, StoreClock | undefined>()

  constructor(options: StoreFencesOptions = {}) {
    this.#options = options
  }

  /** Call it as soon as a store's statistics have arrived. */
  noteStats({ url }: StoreNode, stats: unknown): void {
    const { fences, features = [] } = statsSchema.safeParse(stats).data ?? {}
    this.#clocks.set(
      url,
      fences && {
        clock: fences.clock,
        offsetMs: fences.nowMs - performance.now(),
        features: new Set(features),
      },
    )
    if (fences !== undefined && fences.model > (this.#options.model?.() ?? fences.model))
      this.#noteNewer(fences.model)
  }

  /** Only requests about buckets depend on the model. */
  ofRead(node: StoreNode, path: string): Fence | undefined {
    return inBucket.test(path) || aboutBuckets.test(path) ? this.#withModel(node) : undefined
  }

  /** Like ofRead(), for a stored name. */
  ofLookup(node: StoreNode, name: string): Fence | undefined {
    return name.startsWith('-/') ? this.#withModel(node) : undefined
  }

  #withModel({ url }: StoreNode): Fence | undefined {
    if (this.#clocks.get(url) === undefined) return undefined
    const model = this.#options.model?.()
    return model === undefined ? undefined : { model }
  }

  /** Sends a write with its fence. Throws DEADLINE_EXCEEDED, and what `queryStats` and `send` throw. */
  async write<Result>(
    node: StoreNode,
    { path, fence, queryStats, send }: FencedWrite<Result>,
  ): Promise<Result> {
    const model = fence.model ?? (inBucket.test(path) ? this.#options.model?.() : undefined)
    const { expected } = fence
    let needsClock = !this.#clocks.has(node.url)
    for (let sends = 1; ; sends++) {
      if (needsClock) await queryStats().catch((error) => this.#noteRefusal(node, error))
      const { deadlineMs } = fence
      if (deadlineMs !== undefined && performance.now() >= deadlineMs) throw deadlineExceeded()
      const known = this.#clocks.get(node.url)
      try {
        if (known === undefined) return await send(undefined, true)
        const deadline = { clock: known.clock, atMs: timeAt(known, deadlineMs) }
        const fitsBatch =
          expected === undefined || known.features.has('conditional-batches' satisfies Feature)
        return await send({ model, deadline, expected }, sends === 1 && fitsBatch)
      } catch (error) {
        const code = codeOf(error) === 'NODE_REFUSED' ? detailOf(error, 'code') : undefined
        // A store that was downgraded does not include the fence in the text that it verifies.
        const isStale = code === 'DEADLINE_EXCEEDED' || code === 'SIGNATURE_INVALID'
        if (known === undefined || sends === sendsMax || !(isStale || code === 'MODEL_OUTDATED')) throw error
        needsClock = isStale
      }
    }
  }

  /** False until the store's statistics have arrived. */
  takesTrailingMetadata({ url }: StoreNode): boolean {
    return this.#clocks.get(url)?.features.has('trailing-metadata' satisfies Feature) === true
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

  #noteRefusal(node: StoreNode, error: unknown): void {
    if (codeOf(error) !== 'NODE_REFUSED') throw error
    this.noteStats(node, undefined)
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
  for (const { fence } of records) {
    if (fence?.model !== undefined) model = Math.min(model ?? fence.model, fence.model)
    const own = fence?.deadline
    // If the clocks differ, the first record has the older one, which the store rejects.
    if (deadline === undefined || (own?.clock === deadline.clock && (own.atMs ?? 0) < (deadline.atMs ?? 0)))
      deadline = own
  }
  return model === undefined && deadline === undefined ? undefined : { model, deadline }
}
