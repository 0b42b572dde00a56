import type { RewindObject, RewindOptions, RewindOutcome } from '../../bucket/objects/rewind-types.js'
import type { Change } from './rewind-source.js'

const namesPerOutcomeMax = 20

/** Counts the outcomes of a rewind or of its plan, and keeps the first names of each. */
export class RewindTally {
  readonly counts: Record<RewindOutcome, number> = {
    restored: 0,
    reverted: 0,
    unchanged: 0,
    newer: 0,
    deleted: 0,
    unknown: 0,
    unavailable: 0,
    skipped: 0,
  }
  newerDeleted = 0
  readonly #sample: RewindObject[] = []
  readonly #onObject: RewindOptions['onObject']

  constructor(onObject: RewindOptions['onObject']) {
    this.#onObject = onObject
  }

  get sample(): RewindObject[] {
    return this.#sample.toSorted((one, other) =>
      Buffer.compare(Buffer.from(one.name), Buffer.from(other.name)),
    )
  }

  addChange({ name, newer }: Change, outcome: RewindOutcome | undefined): void {
    if (outcome === undefined && newer !== undefined) this.newerDeleted++
    this.add(name, outcome)
  }

  add(name: string, outcome: RewindOutcome | undefined): void {
    if (outcome === undefined) return
    const count = ++this.counts[outcome]
    if (outcome === 'unchanged') return
    if (count <= namesPerOutcomeMax) this.#sample.push({ name, outcome })
    this.#onObject?.({ name, outcome })
  }
}
