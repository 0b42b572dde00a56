// What the owner expects: which version each key has, and until when the earlier ones can be restored. Times are real, not those of the clock.
import { dayMs } from './site.js'

/** A version is not required in its last hour, so that the time of a step does not matter. */
const marginMs = 3_600_000

interface Trashed {
  readonly key: string
  readonly deletedAtMs: number
  untilMs: number
}

export class Reference {
  readonly live = new Map<string, number>()
  readonly trash = new Map<number, Trashed>()
  /** The key of every version, also of those whose upload has failed. */
  readonly keyOf: string[] = []
  /** After a failed request, the key may have its old or its new version. */
  readonly uncertain = new Set<string>()
  /** The versions whose upload has failed. Their parts may belong to an upload that is still open, which nobody has deleted. */
  readonly failed = new Set<number>()
  #keepMs = 7 * dayMs

  newVersion(key: string): number {
    return this.keyOf.push(key) - 1
  }

  /** `id` is undefined for a deletion. */
  change(key: string, id: number | undefined, atMs: number): void {
    const old = this.live.get(key)
    if (old !== undefined) this.trash.set(old, { key, deletedAtMs: atMs, untilMs: atMs + this.#keepMs })
    this.live.delete(key)
    this.uncertain.delete(key)
    if (id === undefined) return
    this.trash.delete(id)
    this.live.set(key, id)
  }

  keepDays(days: number): void {
    this.#keepMs = days * dayMs
    for (const each of this.trash.values())
      each.untilMs = Math.min(each.untilMs, each.deletedAtMs + this.#keepMs)
  }

  retained(atMs: number): number[] {
    return [...this.trash].flatMap(([id, { untilMs }]) => (untilMs - marginMs > atMs ? id : []))
  }
}
