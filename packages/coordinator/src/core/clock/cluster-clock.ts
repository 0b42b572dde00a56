// The cluster's time: the median of this coordinator's clock and those of the stores, which the statistics polls read. The readings
// are tied to the monotonic clock, so a jump of this machine's clock does not move them.
import {
  type ClusterSnapshot,
  type ClusterWatch,
  ownMachineId,
  type ServerNode,
} from '@backpack/cluster-model'
import { SteadyClock, systemOriginMs, within } from '@backpack/system'
import { noteStoreClock } from '@backpack/store-client'
import type { CoordinatorLimits } from '../limits.js'

/** Clocks are read in whole milliseconds, and not at the same instant. */
const precisionMs = 5
/** After a jump of more than this, the stores are polled at once: their clocks may have jumped too. */
const jumpMsMax = 1_000

export interface ClusterClockContext {
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly limits: CoordinatorLimits
  /** Resolves when the stores have been polled again. Never rejects. */
  readonly poll: () => Promise<void>
}

/** A store's clock showed `clockMs` at some time between `fromMs` and `toMs` of performance.now(). */
export interface ClockReading {
  readonly clockMs: number
  readonly fromMs: number
  readonly toMs: number
}

export class ClusterClock {
  readonly #context: ClusterClockContext
  /** By node id, of those that responded to their last poll. */
  readonly #readings = new Map<string, ClockReading & { readonly originMs: number }>()
  readonly #steady = new SteadyClock()
  /** What must be added to this clock to get the middle one of all clocks, or the middle two. */
  #median: { readonly originMs: number; readonly lowMs: number; readonly highMs: number } | undefined
  /** systemOriginMs() when the last poll was requested. */
  #polledOriginMs = Number.NEGATIVE_INFINITY
  #polling: Promise<void> | undefined

  constructor(context: ClusterClockContext) {
    this.#context = context
  }

  /**
   * Whether most clocks of the cluster, including at least one store's, have recently agreed with this one, and it has not jumped
   * since. Check it right before a deletion that depends on the time: a clock that is a year ahead would expire everything.
   *
   * This coordinator's clock counts as one vote. So one of two stores must agree, two of three, and two of four.
   */
  get agrees(): boolean {
    const { watch, limits } = this.#context
    const voters = votersOf(watch.snapshot)
    // The stores of one machine share its clock, so their agreement proves nothing.
    const isAlone =
      watch.snapshot.setup === 'server' ||
      voters.flat().every(({ localDirectory }) => localDirectory !== undefined)
    if (isAlone && this.#steady.aheadMs !== 0) return false
    const originMs = systemOriginMs()
    const agreeing = voters.filter((nodes) => {
      const reading = this.#readingOf(nodes)
      if (reading === undefined || performance.now() - reading.toMs > limits.clockReadingMsMax) return false
      const differences = [offsetOf(reading, originMs), reading.originMs - originMs]
      return differences.every((ms) => Math.abs(ms) <= limits.clockAgreementMsMax)
    })
    return agreeing.length > 0 && 2 * (agreeing.length + 1) > voters.length + 1
  }

  /** Like `agrees`, but polls the stores before it returns false. */
  async confirm(): Promise<boolean> {
    if (!this.agrees) await this.#context.poll()
    return this.agrees
  }

  /** Undefined unless nowMs() needs new readings: at the start, and after a jump. Then it resolves within `clockPollMs`. */
  settle(): Promise<void> | undefined {
    const originMs = systemOriginMs()
    if (Math.abs(originMs - this.#polledOriginMs) <= jumpMsMax) return this.#polling
    const isFirst = this.#polledOriginMs === Number.NEGATIVE_INFINITY
    this.#polledOriginMs = originMs
    if (isFirst && this.agrees) return undefined
    const polling = within(this.#context.limits.clockPollMs, this.#context.poll()).then(() => {
      if (this.#polling === polling) this.#polling = undefined
    })
    this.#polling = polling
    return polling
  }

  /**
   * The cluster's time in ms since 1970. With an odd number of clocks it is the middle one, so a minority of wrong clocks has no
   * effect.
   *
   * With an even number, two are in the middle, say 12:00 and 14:00. The earlier one is used, because versions from the future are
   * harder to recover from. But if `passedMs`, a time known to be past, is 13:00, the earlier clock must be the wrong one, and the
   * later is used. If the two are more than `versionAheadMsMax` apart, the time between them that is closest to this machine's is
   * used.
   */
  nowMs(passedMs = 0): number {
    const originMs = systemOriginMs()
    if (this.#median === undefined || Math.abs(originMs - this.#median.originMs) > precisionMs) {
      const { snapshot } = this.#context.watch
      const readings =
        ownMachineId(snapshot) === undefined
          ? [...this.#readings.values()]
          : votersOf(snapshot).flatMap((nodes) => this.#readingOf(nodes) ?? [])
      const offsets = [0, ...readings.map((reading) => offsetOf(reading, originMs))]
      offsets.sort((one, other) => one - other)
      const [lowMs = 0, highMs = lowMs] = offsets.slice((offsets.length - 1) >> 1, (offsets.length >> 1) + 1)
      this.#median = { originMs, lowMs, highMs }
    }
    const { lowMs, highMs } = this.#median
    const { clockAgreementMsMax, versionAheadMsMax } = this.#context.limits
    const nowMs = Date.now()
    if (highMs - lowMs > versionAheadMsMax) return nowMs + Math.min(Math.max(0, lowMs), highMs)
    return nowMs + (nowMs + lowMs + clockAgreementMsMax < passedMs ? highMs : lowMs)
  }

  /** `reading` is undefined if the node did not respond. */
  note(nodeId: string, reading: ClockReading | undefined): void {
    if (reading === undefined) this.#readings.delete(nodeId)
    else this.#readings.set(nodeId, { ...reading, originMs: systemOriginMs() })
    const { servers } = this.#context.watch.snapshot
    const { machine, storeUuid } = servers.get(nodeId) ?? {}
    if (reading !== undefined && machine !== undefined && storeUuid !== undefined)
      noteStoreClock(storeUuid, offsetOf(reading, systemOriginMs()))
    for (const id of this.#readings.keys()) if (!servers.has(id)) this.#readings.delete(id)
    this.#median = undefined
  }

  #readingOf(nodes: readonly ServerNode[]): (ClockReading & { readonly originMs: number }) | undefined {
    return nodes.map(({ id }) => this.#readings.get(id)).find((reading) => reading !== undefined)
  }
}

/** The stores of the shards, by the vote that they share. Each other member has one, and the coordinator votes for its own. */
function votersOf(snapshot: ClusterSnapshot): ServerNode[][] {
  const byClock = new Map<string, ServerNode[]>()
  for (const node of new Set([...snapshot.shards.values()].flatMap(({ nodes }) => nodes))) {
    const clock = node.machine?.id ?? node.id
    byClock.set(clock, [...(byClock.get(clock) ?? []), node])
  }
  const own = ownMachineId(snapshot)
  if (own !== undefined && byClock.size > 1) byClock.delete(own)
  return [...byClock.values()]
}

/**
 * How far our clock is ahead of another one that was read at `clockMs`, some time between `fromMs` and `toMs` of ours. Below 0 if
 * it is behind. A slow response never looks like a difference. Pure.
 */
export function aheadOf(clockMs: number, { fromMs, toMs }: { fromMs: number; toMs: number }): number {
  return Math.max(0, fromMs - clockMs) + Math.min(0, toMs - clockMs)
}

/** What must be added to this machine's clock to get the store's. A slow response never looks like a difference. */
function offsetOf({ clockMs, fromMs, toMs }: ClockReading, originMs: number): number {
  const range = { fromMs: originMs + fromMs - precisionMs, toMs: originMs + toMs + precisionMs }
  return -Math.round(aheadOf(clockMs, range))
}
