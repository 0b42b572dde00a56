// Makes the versions of what a coordinator writes: a hybrid logical clock on the cluster's time. A coordinator sends the same version
// to every node that it tries. So a request that arrives late writes the same needle again, or an older one, but never a newer one.
//
// Versions from the future push this clock ahead. It then runs at half speed until the cluster's time has caught up. It must not stand
// still, because only time orders the writes of different coordinators. They share the time of catching up through the tree.
import { type ClusterTree, type ClusterWatch, treePaths, versionClockCodec } from '@backpack/cluster-model'
import { codeOf, formatVersion, msOfVersion } from '@backpack/protocol'
import { type DaemonLog, within } from '@backpack/system'
import { randomInt } from 'node:crypto'
import type { CoordinatorLimits } from '../limits.js'
import type { ClusterClock } from './cluster-clock.js'

const tailBits = 16n
/** The first version of a millisecond has a random tail below this. The rest is room for further ones. */
const firstTailEnd = 2 ** 15
/** Further versions follow in random steps up to this, so that about a thousand fit into a millisecond. */
const stepMax = 64
/** A version that is ahead by no more than this does not push the clock. */
const slackMs = 50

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
  /** When the cluster's time catches up with this clock, in ms since 1970. */
  #aheadUntilMs = 0
  /** The same, as far as the tree has it. Undefined until it was read. */
  #sharedUntilMs: number | undefined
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
    for (const ms of [this.#storedMs, this.#lastMs]) this.#advance(ms, this.#nowMs())
    // The tree was unreachable, or has lost its contents.
    if (this.#sharedUntilMs === undefined || this.#aheadUntilMs > Math.max(nowMs, this.#sharedUntilMs))
      void this.#sync()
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
    let version = (BigInt(ms) << tailBits) | BigInt(randomInt(firstTailEnd))
    if (version <= this.#last && this.#lastMs <= timeMs + 2 * slackMs)
      version = this.#last + BigInt(randomInt(2, stepMax))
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
    if (seenMs <= nowMs + slackMs) return
    const untilMs = 2 * (seenMs + 1) - nowMs
    if (this.#leadMs(untilMs, nowMs) <= this.#leadMs(this.#aheadUntilMs, nowMs) + slackMs) return
    this.#aheadUntilMs = untilMs
    this.#record()
  }

  #record(): void {
    const recording = within(this.#context.limits.clockPollMs, this.#sync()).then(() => {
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

  /** This coordinator and the tree both end up with the later time. */
  async #exchange(): Promise<void> {
    const { tree } = this.#context
    const path = treePaths.versionClock
    const node = await tree.get(path)
    const sharedMs = node === undefined ? 0 : untilMsIn(node.data)
    this.#sharedUntilMs = sharedMs
    const [nowMs, ownMs] = [this.#nowMs(), this.#aheadUntilMs]
    if (this.#leadMs(ownMs, nowMs) <= this.#leadMs(sharedMs, nowMs)) {
      this.#aheadUntilMs = sharedMs
      return
    }
    const data = versionClockCodec.encode({ format: 1, aheadUntilMs: ownMs })
    // If another coordinator comes first, the watch leads here again.
    await (node === undefined ? tree.create(path, data) : tree.set(path, data, node.version))
    this.#sharedUntilMs = ownMs
  }
}

function untilMsIn(data: Buffer): number {
  try {
    return versionClockCodec.decode(treePaths.versionClock, data).aheadUntilMs
  } catch {
    return 0
  }
}
