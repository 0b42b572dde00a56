// Decides over the earlier generations during a run, and removes them. A manifest always goes before its segments, so a kill never
// leaves a listed generation without its data.
import { formatLocalTime } from '@backpack/command-line'
import type { SegmentFiles } from './backup-internals.js'
import type { Generation } from './generations.js'
import { chooseKept, isProtected, type Keep, keepsHistory, periodMsOf } from './keep-policy.js'
import { type BackupContents, hashesOf } from './manifest.js'

export interface PruneOptions {
  readonly segments: SegmentFiles
  readonly keep: Keep | undefined
  /** No generation is protected. */
  readonly force: boolean
  readonly onNote: (note: string) => void
}

export class Pruner {
  readonly #options: PruneOptions
  /** The newest first. */
  #earlier: readonly Generation[]
  freedBytes = 0

  constructor(earlier: readonly Generation[], options: PruneOptions) {
    this.#earlier = earlier
    this.#options = options
  }

  get earlier(): readonly Generation[] {
    return this.#earlier
  }

  get protected(): Generation[] {
    return this.#earlier.filter((generation) => this.#isProtected(generation))
  }

  /** Whether the previous state stays when a state of this time is added. If so, it is among the earlier generations from now on. */
  retire(previous: Generation, createdAtMs: number): boolean {
    const others = this.#earlier.filter(({ path }) => path !== previous.path)
    const isKept = this.#keptAmong([previous, ...others], createdAtMs).includes(previous)
    if (isKept) this.#earlier = [previous, ...others]
    // A killed run may have written its manifest already.
    else this.#earlier = this.#earlier.map((each) => (each.path === previous.path ? previous : each))
    return isKept
  }

  /** Call it when `latest` is committed. */
  async removeExpired(latest: BackupContents): Promise<void> {
    const kept = this.#keptAmong(this.#earlier, Date.parse(latest.createdAt))
    await this.#remove(this.#earlier.filter((generation) => !kept.includes(generation)))
    await this.removeUnused(hashesOf(latest))
  }

  /** A damaged manifest may list any segment, so none is removed while there is one. */
  async removeUnused(inUse: Iterable<string>): Promise<void> {
    if (this.#earlier.some(({ contents }) => contents === undefined)) return
    const ofEarlier = hashesOf(...this.#earlier.map(({ contents }) => contents))
    this.freedBytes += await this.#options.segments.removeAllBut([...inUse, ...ofEarlier])
  }

  /**
   * For a full target: removes leftovers, or else as few of the oldest generations as it takes to free anything. Returns false if that
   * is not possible. The previous state and the files of this run always stay.
   */
  async makeRoom(previous: BackupContents | undefined): Promise<boolean> {
    const inUse = () => [...hashesOf(previous), ...this.#options.segments.added]
    const freedBefore = this.freedBytes
    await this.removeUnused(inUse())
    if (this.freedBytes > freedBefore) return true
    const isDamaged = ({ contents }: Generation) => contents === undefined
    const candidates = this.#earlier.filter((each) => !this.#isProtected(each)).reverse()
    const dropped = candidates.filter(isDamaged)
    const usedCount = () => {
      const left = this.#earlier.filter((generation) => !dropped.includes(generation))
      return new Set([...inUse(), ...hashesOf(...left.map(({ contents }) => contents))]).size
    }
    if (dropped.length === 0) {
      const before = usedCount()
      for (const candidate of candidates) if (usedCount() === before) dropped.push(candidate)
      if (usedCount() === before) return false
    }
    await this.#remove(dropped)
    for (const { createdAtMs } of dropped)
      this.#options.onNote(
        `The target is full, so the generation of ${formatLocalTime(createdAtMs)} was removed`,
      )
    await this.removeUnused(inUse())
    return true
  }

  #keptAmong(earlier: readonly Generation[], latestMs: number): Generation[] {
    const { keep, force } = this.#options
    if (!keepsHistory(keep)) return []
    const intact = earlier.filter(({ contents }) => contents !== undefined)
    const chosen = chooseKept([{ createdAtMs: latestMs }, ...intact], keep)
    return earlier.filter((generation) =>
      generation.contents === undefined
        ? !force && latestMs < generation.createdAtMs + periodMsOf(keep)
        : chosen.has(generation) || this.#isProtected(generation),
    )
  }

  #isProtected(generation: Generation): boolean {
    const { keep, force } = this.#options
    return !force && keepsHistory(keep) && isProtected(generation, keep, Date.now())
  }

  async #remove(generations: readonly Generation[]): Promise<void> {
    const { files } = this.#options.segments
    for (const { path } of generations) await files.remove(path)
    await files.sync(generations.map(({ path }) => path))
    this.#earlier = this.#earlier.filter((generation) => !generations.includes(generation))
  }
}
