// Decides which replaced needles one compaction retains. The retention is read for each needle, so a change applies at once.
import { fullyEmptiedAtMs, namespaceInName, thresholdOf } from '@backpack/protocol'
import type { StoreClock } from '../../engine/store-clock.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { isErased } from '../../engine/volume/index-format.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { type JudgedNeedle, notReplaced, type ReplacementTimes } from './replacement-times.js'

/** The trash yields in steps of this length. */
const yieldStepMs = 60_000

/**
 * - `retained`: it belongs in the trash.
 * - `due`: its time in the trash is over, or there is no trash. Dropping it shortens the store's history.
 * - `emptied`: the trash of its bucket was emptied. That shortens only the history of this bucket.
 * - `void`: it is no part of the history, like an erased needle or the old location of one that has moved.
 */
export type Fate = 'retained' | 'due' | 'emptied' | 'void'

/** Asks a plan to count the emptied trash of one namespace separately. */
export interface TrashPreview {
  readonly namespace: string
  /** Plans as if that trash were emptied now, with the highest threshold. */
  readonly assumesEmptied: boolean
}

export interface TrashRulesContext {
  readonly retention: Pick<
    StoreRetention,
    'keepDeletedMs' | 'yields' | 'guaranteedMs' | 'emptiedAtMs' | 'setting'
  >
  readonly volumes: Pick<VolumeSet, 'isLost'>
  readonly clock: Pick<StoreClock, 'dueUntilMs'>
}

/** What was replaced until this time need not be retained, in ms since 1970. Infinity if there is no trash. */
export function dueUntilMs({ retention: { keepDeletedMs }, clock }: TrashRulesContext): number {
  return keepDeletedMs === undefined ? Number.POSITIVE_INFINITY : clock.dueUntilMs(keepDeletedMs)
}

function namespaceAt({ bytes, nameStart, nameEnd }: JudgedNeedle): string | undefined {
  return namespaceInName(bytes.toString('latin1', nameStart, nameEnd))
}

export class TrashRules {
  readonly #context: TrashRulesContext
  readonly times: ReplacementTimes
  readonly preview: TrashPreview | undefined
  /** If it is set, the retained needles are also counted here. */
  bytesByNamespace: Map<string, number> | undefined
  readonly #bytesByStep = new Map<number, number>()
  #yieldsUntilMs = 0

  constructor(context: TrashRulesContext, times: ReplacementTimes, preview?: TrashPreview) {
    this.#context = context
    this.times = times
    this.preview = preview
  }

  /** For a replaced needle. `present` is where the newest one of its name is. */
  fateOf(cursor: JudgedNeedle, present: NeedleLocation | undefined): Fate {
    // Without a newer needle, a retained one would be the name's newest after a restart.
    if (present === undefined || isErased(cursor)) return 'void'
    const { retention, clock, volumes } = this.#context
    const replacedAtMs = this.times.of(cursor)
    if (replacedAtMs === notReplaced) return 'void'
    if (replacedAtMs <= this.#emptiedAtMs(cursor)) return 'emptied'
    // The owner may yet choose an earlier version. Erasure reaches it in the trash too.
    if (!present.tombstone && volumes.isLost(present)) return 'retained'
    if (replacedAtMs <= dueUntilMs(this.#context)) return 'due'
    const hasYielded =
      retention.yields &&
      replacedAtMs <= this.#yieldsUntilMs &&
      replacedAtMs <= clock.dueUntilMs(retention.guaranteedMs)
    return hasYielded ? 'due' : 'retained'
  }

  /** For an emptied needle: its volume is compacted if at least this fraction is garbage. */
  garbageRatioFor(cursor: JudgedNeedle): number {
    const { setting } = this.#context.retention
    const namespace = namespaceAt(cursor)
    if (this.times.of(cursor) <= fullyEmptiedAtMs(setting, namespace)) return 0
    return this.#isAssumedEmptied(namespace) ? 1 : (thresholdOf(setting, namespace)?.percent ?? 0) / 100
  }

  isPreviewed(cursor: JudgedNeedle): boolean {
    return this.preview !== undefined && namespaceAt(cursor) === this.preview.namespace
  }

  /**
   * Whether a replaced needle must leave a tombstone if it is dropped, because it shows that an older blob was emptied. Suppose that
   * `cat` is written on Monday, Tuesday and Friday, and the trash is emptied on Wednesday. Without Tuesday's needle, Monday's would seem
   * to have lasted until Friday, and could be restored. A needle that is emptied itself leaves this task to its successor.
   */
  provesEmptied(cursor: JudgedNeedle, fate: Fate): boolean {
    if (fate === 'emptied' || (fate === 'void' && !isErased(cursor))) return false
    const emptiedAtMs = this.#emptiedAtMs(cursor)
    return emptiedAtMs > 0 && cursor.versionMs <= emptiedAtMs && this.times.mayHaveOlderBlob(cursor)
  }

  /** Call it before the needles are counted again. */
  resetCounts(): void {
    this.#bytesByStep.clear()
    this.bytesByNamespace?.clear()
  }

  /** Counts a retained needle for yieldBytes(). */
  readonly countRetained = (needle: JudgedNeedle): void => {
    const untilMs = Math.ceil(this.times.of(needle) / yieldStepMs) * yieldStepMs
    this.#bytesByStep.set(untilMs, (this.#bytesByStep.get(untilMs) ?? 0) + needle.lengthBytes)
    const counts = this.bytesByNamespace
    const namespace = counts && namespaceAt(needle)
    if (namespace !== undefined) counts?.set(namespace, (counts.get(namespace) ?? 0) + needle.lengthBytes)
  }

  /** Gives up the oldest needles of a trash that yields, until they have this size or only the guaranteed ones are left. */
  yieldBytes(bytes: number): void {
    for (const [untilMs, stepBytes] of [...this.#bytesByStep].sort(([one], [other]) => one - other)) {
      if (bytes <= 0) break
      this.#yieldsUntilMs = untilMs
      bytes -= stepBytes
    }
  }

  #emptiedAtMs(cursor: JudgedNeedle): number {
    const namespace = namespaceAt(cursor)
    return this.#isAssumedEmptied(namespace)
      ? Number.POSITIVE_INFINITY
      : this.#context.retention.emptiedAtMs(namespace)
  }

  #isAssumedEmptied(namespace: string | undefined): boolean {
    return this.preview?.assumesEmptied === true && namespace === this.preview.namespace
  }
}
