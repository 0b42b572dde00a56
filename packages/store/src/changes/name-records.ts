// The needles of one name that matter for its history since some time, in bounded memory.
import { type KnownNeedle, newestFirst, timeOf } from './known-needle.js'

/** The history of a name that was written more often has a gap. */
export const needlesPerNameMax = 1_000

export interface ChangedName {
  readonly name: string
  /** The newest first. */
  readonly needles: readonly KnownNeedle[]
  /** If later needles were left out: they are older than this version, and newer than the first one after `sinceMs`. */
  readonly gapBefore?: bigint | undefined
}

/** The names for one page of the history. Only their headers show whether all of them have changed. */
export interface Changes {
  /** In order. */
  readonly names: readonly ChangedName[]
  /** The `after` of the next page. Undefined if this is the last one. */
  readonly next: string | undefined
  /** See HistoryEnd. */
  readonly older: number | undefined
  /** The time of the query, unless its `latest` or `newest` has raised that. */
  readonly sinceMs: number
}

/** An estimate of the memory that a name takes in a page, in bytes. */
export function memoryOf(name: string, needles: number): number {
  return 240 + name.length + 120 * needles
}

export class NameRecords {
  readonly #sinceMs: number
  #needles: KnownNeedle[] = []
  #gapBefore: bigint | undefined
  /** The time of the newest needle up to `sinceMs`. All needles of that millisecond are kept, because they may be later changes of its tags. */
  #earlierMs = -1

  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs
  }

  get length(): number {
    return this.#needles.length
  }

  add(needle: KnownNeedle): void {
    const timeMs = timeOf(needle)
    if (timeMs < this.#earlierMs) return
    if (timeMs <= this.#sinceMs) this.#earlierMs = timeMs
    if (this.#needles.push(needle) > 3 * needlesPerNameMax) this.#prune()
  }

  /** Undefined if the name has certainly not changed after `sinceMs`. */
  changeOf(name: string): ChangedName | undefined {
    this.#prune()
    const needles = this.#needles
    const [newest] = needles
    if (newest === undefined) return undefined
    const mayHaveChanged = timeOf(newest) > this.#sinceMs || newest.version !== needles.at(-1)?.version
    return mayHaveChanged ? { name, needles, gapBefore: this.#gapBefore } : undefined
  }

  /** However often the name was written, this keeps its state at `sinceMs`, what replaced that, and its newest needles. */
  #prune(): void {
    const sorted = this.#needles.sort(newestFirst)
    const later = sorted.filter((needle) => timeOf(needle) > this.#sinceMs)
    const earlier = sorted.filter((needle) => timeOf(needle) === this.#earlierMs).slice(0, needlesPerNameMax)
    const [last = 0n, first] = [later[needlesPerNameMax - 1]?.version, later.at(-1)?.version]
    const kept = later.filter(({ version }) => version >= last || version === first)
    if (kept.length < later.length) this.#gapBefore = last
    this.#needles = kept.concat(earlier)
  }
}
