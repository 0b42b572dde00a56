// Decides which replaced needles one compaction retains. The retention is read for each needle, so a change applies at once.
import { namespaceInName } from '@backpack/protocol'
import type { StoreClock } from '../../engine/store-clock.js'
import type { StoreRetention } from '../../engine/store-retention.js'
import { type IndexCursor, isErased } from '../../engine/volume/index-format.js'
import type { NeedleLocation } from '../../engine/volume/needle-location.js'
import type { Volume } from '../../engine/volume/volume.js'
import { type CurrentNeedlesContext, replacedNeedles } from '../../engine/index-scan/current-needles.js'
import { notReplaced, type ReplacementTimes } from './replacement-times.js'

/** The trash yields in steps of this length. */
const yieldStepMs = 60_000

/**
 * - `retained`: it belongs in the trash.
 * - `due`: its time in the trash is over, or there is no trash. Dropping it shortens the store's history.
 * - `emptied`: the trash of its bucket was emptied. That shortens only the history of this bucket.
 * - `void`: it is no part of the history, like an erased needle or the old location of one that has moved.
 */
export type Fate = 'retained' | 'due' | 'emptied' | 'void'

export interface TrashRulesContext {
  readonly retention: Pick<StoreRetention, 'keepDeletedMs' | 'yields' | 'guaranteedMs' | 'emptiedAtMs'>
  readonly clock: Pick<StoreClock, 'dueUntilMs'>
}

/** What was replaced until this time need not be retained, in ms since 1970. Infinity if there is no trash. */
export function dueUntilMs({ retention: { keepDeletedMs }, clock }: TrashRulesContext): number {
  return keepDeletedMs === undefined ? Number.POSITIVE_INFINITY : clock.dueUntilMs(keepDeletedMs)
}

export function namespaceAt({ bytes, nameStart, nameEnd }: IndexCursor): string | undefined {
  return namespaceInName(bytes.toString('latin1', nameStart, nameEnd))
}

export class TrashRules {
  readonly #context: TrashRulesContext
  readonly times: ReplacementTimes
  #yieldsUntilMs = 0

  constructor(context: TrashRulesContext, times: ReplacementTimes) {
    this.#context = context
    this.times = times
  }

  /** For a replaced needle. `present` is where the newest one of its name is. */
  fateOf(cursor: IndexCursor, present: NeedleLocation | undefined): Fate {
    // Without a newer needle, a retained one would be the name's newest after a restart.
    if (present === undefined || isErased(cursor)) return 'void'
    const { retention, clock } = this.#context
    const replacedAtMs = this.times.of(cursor)
    if (replacedAtMs === notReplaced) return 'void'
    if (replacedAtMs <= retention.emptiedAtMs(namespaceAt(cursor))) return 'emptied'
    if (replacedAtMs <= dueUntilMs(this.#context)) return 'due'
    const hasYielded =
      retention.yields &&
      replacedAtMs <= this.#yieldsUntilMs &&
      replacedAtMs <= clock.dueUntilMs(retention.guaranteedMs)
    return hasYielded ? 'due' : 'retained'
  }

  /** Gives up the oldest needles of a trash that yields, until they have this size or only the guaranteed ones are left. */
  async yieldBytes(context: CurrentNeedlesContext, volumes: readonly Volume[], bytes: number): Promise<void> {
    const bytesByStep = new Map<number, number>()
    for (const volume of volumes) {
      for await (const { cursor, places, present } of replacedNeedles(context, volume)) {
        for (const [at, place] of places.entries()) {
          cursor.at = place
          if (this.fateOf(cursor, present[at]) !== 'retained') continue
          const untilMs = Math.ceil(this.times.of(cursor) / yieldStepMs) * yieldStepMs
          bytesByStep.set(untilMs, (bytesByStep.get(untilMs) ?? 0) + cursor.lengthBytes)
        }
      }
    }
    for (const [untilMs, stepBytes] of [...bytesByStep].sort(([one], [other]) => one - other)) {
      if (bytes <= 0) break
      this.#yieldsUntilMs = untilMs
      bytes -= stepBytes
    }
  }
}
