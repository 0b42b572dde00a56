// Makes the versions of what a coordinator writes: a hybrid logical clock on the cluster's time. A coordinator sends the same version
// to every node that it tries. So a request that arrives late writes the same needle again, or an older one, but never a newer one.
//
// Versions from the future push this clock ahead. It must not then stand still until the time has caught up, because only time orders
// the writes of different coordinators. So it runs at half speed. If it sees a version of 12:10 at 12:00, it shows 12:15 at 12:10, and
// meets the cluster's time at 12:20. That meeting time alone determines the lead, which coordinators share through the tree. See
// docs/design/clocks.md#versions.
import { type ClusterTree, type ClusterWatch, treePaths, versionClockCodec } from '@backpack/cluster-model'
import { codeOf, formatVersion, msOfVersion } from '@backpack/protocol'
import { type DaemonLog, within } from '@backpack/system'
import { randomInt } from 'node:crypto'
import type { CoordinatorLimits } from '../limits.js'
import type { ClusterClock } from './cluster-clock.js'
import { VersionTimes } from './version-times.js'

const tailBits = 16n
/** The first version of a millisecond has a random tail below this. The rest is room for further ones. */
const firstTailEnd = 2 ** 15
/** Further versions follow in random steps up to this, so that about a thousand fit into a millisecond. */
const stepMax = 64
/** A version that is ahead by no more than this does not push the clock. */
const slackMs = 50

/** The clock makes even versions. A conditional write uses the following one, so that other writers can recognise it. */
export function asConditional(version: string): string {
  return formatVersion(BigInt(`0x${version}`) | 1n)
}

export function isConditional(version: string): boolean {
  return Number.parseInt(version.slice(-1), 16) % 2 === 1
}

export interface VersionClockContext {
  readonly clock: Pick<ClusterClock, 'nowMs' | 'settle'>
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly health: { isUp(nodeId: string): boolean }
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
}

export class VersionClock {
  readonly #context: VersionClockContext
  readonly #stopWatching: () => void
  #last = 0n
  /** The time of the highest version that a store has reported. */
  #storedMs = 0
  /** The same, even if it is absurd. */
  #highestMs = 0
  /** When the cluster's time catches up with this clock, in ms since 1970. */
  #aheadUntilMs = 0
  #isUnshared = false
  /** The znode as it was last read or written. Undefined before that. */
  #sharedText: string | undefined
  #syncing: Promise<void> = Promise.resolve()
  /** What writes wait for. */
  #recording: Promise<void> | undefined

  constructor(context: VersionClockContext) {
    this.#context = context
    this.#stopWatching = context.tree.watchNode(treePaths.versionClock, () => void this.#sync())
    this.#record()
  }

  /**
   * Sixteen hex digits: milliseconds since 1970 in the upper 48 bits. Later than `present`, the version that a node has of the same name.
   * If that is from the future, other coordinators are told first, provided that the tree responds.
   */
  async next(present?: string): Promise<string> {
    const { clock } = this.#context
    const settling = clock.settle()
    if (settling !== undefined) await settling
    const nowMs = this.#nowMs()
    const presentMs = present === undefined ? -1 : msOfVersion(present)
    this.#advance(Math.max(this.#lastMs, presentMs), nowMs)
    if (this.#recording === undefined) return this.#mint(presentMs, nowMs)
    await this.#recording
    return this.#mint(presentMs, this.#nowMs())
  }

  /** Call it after each poll, with the time of each store's highest version. */
  observe(highestMs: readonly number[]): void {
    const nowMs = this.#nowMs()
    const plausible = highestMs.filter((ms) => ms - nowMs <= this.#context.limits.versionAheadMsMax)
    this.#storedMs = Math.max(0, ...plausible)
    this.#highestMs = Math.max(this.#highestMs, ...highestMs)
    for (const ms of [this.#storedMs, this.#lastMs]) this.#advance(ms, this.#nowMs())
    // The tree was unreachable.
    const isDue = this.#sharedText === undefined || this.#isUnshared
    if (isDue && this.#context.tree.state === 'connected') void this.#sync()
  }

  /** Whether a store has a version that a new one would not exceed, because its lead is too large to follow. */
  async trailsStores(): Promise<boolean> {
    await this.#context.clock.settle()
    return this.#highestMs > this.timeMs + slackMs
  }

  /** The time that a version would get now, unless its name has a later one. */
  get timeMs(): number {
    return this.#timeMs(this.#nowMs())
  }

  /** How far that time is ahead only because a node is unreachable. Stores date such a version by their own clock. */
  get largeLeadMs(): number {
    const nowMs = this.#nowMs()
    const leadMs = this.#timeMs(nowMs) - nowMs
    return leadMs > this.#context.limits.versionLeadMsMax ? leadMs : 0
  }

  /** Converts between the times of versions and those of the clock. */
  async times(): Promise<VersionTimes> {
    const nowMs = msOfVersion(await this.next())
    const lead = decode(Buffer.from(this.#sharedText ?? ''))
    const leadMsMax = this.#context.limits.versionLeadMsMax
    return new VersionTimes({ lead, leadMsMax, latestMs: Math.max(nowMs, this.#storedMs) })
  }

  /** Idempotent. */
  close(): Promise<void> {
    this.#stopWatching()
    return this.#syncing
  }

  get #lastMs(): number {
    return Number(this.#last >> tailBits)
  }

  #nowMs(): number {
    return this.#context.clock.nowMs(this.#storedMs)
  }

  #mint(presentMs: number, nowMs: number): string {
    const timeMs = this.#timeMs(nowMs)
    const ms = Math.max(timeMs, presentMs + 1)
    let version = (BigInt(ms) << tailBits) | BigInt(2 * randomInt(firstTailEnd / 2))
    if (version <= this.#last && this.#lastMs <= timeMs + 2 * slackMs)
      version = this.#last + BigInt(2 * randomInt(1, stepMax / 2))
    // A name whose version is far ahead must not date other names.
    if (ms <= timeMs + 2 * slackMs) this.#last = version
    return formatVersion(version)
  }

  /** Versions are also dates. So a large lead is used only while an unreachable node may hide a version that must be exceeded. */
  #timeMs(nowMs: number): number {
    const { watch, health, limits } = this.#context
    const leadMs = this.#leadMs(this.#aheadUntilMs, nowMs)
    if (leadMs <= limits.versionLeadMsMax) return nowMs + leadMs
    const shards = [...watch.snapshot.shards.values()]
    return shards.every(({ nodes }) => nodes.every(({ id }) => health.isUp(id))) ? nowMs : nowMs + leadMs
  }

  /** How far this clock is ahead of the cluster's time. An absurd lead counts as none. */
  #leadMs(untilMs: number, nowMs: number): number {
    const leadMs = Math.ceil((untilMs - nowMs) / 2)
    return leadMs > 0 && leadMs <= this.#context.limits.versionAheadMsMax ? leadMs : 0
  }

  #advance(seenMs: number, nowMs: number): void {
    if (!this.#raise(2 * (seenMs + 1) - nowMs, nowMs, slackMs)) return
    this.#isUnshared = true
    this.#record()
  }

  /** False unless the lead grows by more than `growthMs`. */
  #raise(untilMs: number, nowMs: number, growthMs: number): boolean {
    const grows = this.#leadMs(untilMs, nowMs) > this.#leadMs(this.#aheadUntilMs, nowMs) + growthMs
    if (grows) this.#aheadUntilMs = untilMs
    return grows
  }

  #record(): void {
    const recording = within(this.#context.limits.versionRecordMs, this.#sync()).then(() => {
      if (this.#recording === recording) this.#recording = undefined
    })
    this.#recording = recording
  }

  /** Never rejects. After a failure, observe() tries again. */
  #sync(): Promise<void> {
    this.#syncing = this.#syncing.then(() =>
      this.#exchange().catch((err: unknown) => {
        if (codeOf(err) === undefined) this.#context.log.warn({ err }, 'the version clock was not shared')
      }),
    )
    return this.#syncing
  }

  /** Takes over the lead in the tree, and writes this coordinator's if it has grown or the tree has lost it. */
  async #exchange(): Promise<void> {
    const { tree } = this.#context
    const path = treePaths.versionClock
    const node = await tree.get(path)
    const nowMs = this.#nowMs()
    const shared = node && decode(node.data)
    if (shared !== undefined && node?.data.toString() !== this.#sharedText) {
      // News counts from now, not from the writer's time. Otherwise coordinators whose times differ would keep raising each other.
      const atMs = this.#sharedText === undefined ? shared.atMs : nowMs
      const sharedUntilMs = 2 * shared.versionMs - atMs
      this.#raise(sharedUntilMs, nowMs, 0)
      // A new process finds the same lead in the stores. The record stays, because it also tells when that lead began.
      if (this.#sharedText === undefined && this.#aheadUntilMs <= sharedUntilMs + 2 * slackMs)
        this.#isUnshared = false
    }
    this.#sharedText = node?.data.toString() ?? ''
    const untilMs = this.#aheadUntilMs
    const leadMs = this.#leadMs(untilMs, nowMs)
    if (leadMs > 0 && (this.#isUnshared || shared === undefined)) {
      const data = versionClockCodec.encode({ format: 1, versionMs: nowMs + leadMs, atMs: nowMs })
      // If another coordinator comes first, the watch leads here again.
      await (node === undefined ? tree.create(path, data) : tree.set(path, data, node.version))
      this.#sharedText = data.toString()
    }
    if (untilMs === this.#aheadUntilMs) this.#isUnshared = false
  }
}

function decode(data: Buffer) {
  try {
    return versionClockCodec.decode(treePaths.versionClock, data)
  } catch {
    return undefined
  }
}
