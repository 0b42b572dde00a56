import type { RewindObject, RewindOptions, RewindOutcome } from '../../bucket/objects/rewind-types.js'
import { isWrite } from './decide-object.js'
import type { Change } from './rewind-source.js'

type Listeners = Pick<RewindOptions, 'onObject' | 'onLeftPrivate'>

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
  keptPrivate = 0
  readonly #sample: RewindObject[] = []
  readonly #listeners: Listeners

  constructor(listeners: Listeners) {
    this.#listeners = listeners
  }

  get sample(): RewindObject[] {
    return this.#sample.toSorted((one, other) =>
      Buffer.compare(Buffer.from(one.name), Buffer.from(other.name)),
    )
  }

  addChange(
    { name, newer, earlier, privateBecause: reason }: Change,
    outcome: RewindOutcome | undefined,
  ): void {
    if (outcome === undefined && newer !== undefined) this.newerDeleted++
    if (outcome === undefined) return
    if (
      reason !== undefined &&
      typeof earlier !== 'string' &&
      (isWrite(outcome) || outcome === 'unchanged')
    ) {
      this.keptPrivate++
      this.#listeners.onLeftPrivate?.({ name, checksum: earlier.photo.checksum || undefined, reason })
    }
    const count = ++this.counts[outcome]
    if (outcome === 'unchanged') return
    if (count <= namesPerOutcomeMax) this.#sample.push({ name, outcome })
    this.#listeners.onObject?.({ name, outcome })
  }
}
