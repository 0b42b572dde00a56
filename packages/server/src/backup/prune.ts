// Decides over the earlier generations during a run, and removes them. A manifest always goes before its segments, so a kill never
// leaves a listed generation without its data.
import { formatLocalTime } from '@backpack/system'
import { type Generation, isCertain } from './generations.js'
import { chooseKept, chooseYoung, isProtected, type Keep, keepsHistory, periodMsOf } from './keep-policy.js'
import type { BackupContents } from './manifest.js'
import { onlyIn, type References, referencesOf, sweep } from './unused-files.js'
import { type SegmentFiles, sizeOf } from './volumes/segment-files.js'

export interface PruneOptions {
  readonly segments: SegmentFiles
  readonly keep: Keep | undefined
  /** No generation is protected because of a large loss. */
  readonly force: boolean
  /** A generation with vanished objects may be removed to make room. */
  readonly release: boolean
  /** What is dated until the result is at least this old, also by the time that has really passed on the server. */
  readonly dueUntilMs: (periodMs: number) => number
  /** With an erasure period: a generation ends if it has the bytes of a photo that was deleted until this time. */
  readonly erasedUntilMs?: number | undefined
  readonly onNote: (note: string) => void
}

export class Pruner {
  readonly #options: PruneOptions
  /** The newest first. */
  #earlier: readonly Generation[]
  /** The earlier states whose files were not yet considered for removal. */
  #unswept: readonly (BackupContents | undefined)[]
  /** False: the target has no leftovers, so it need not be listed to find the unused files. */
  sweeps = true
  /** Set by an uncertain run: an earlier generation may have what it lacks. */
  keepsAll = false
  freedBytes = 0

  constructor(earlier: readonly Generation[], options: PruneOptions) {
    this.#earlier = earlier
    this.#unswept = contentsOf(earlier)
    this.#options = options
  }

  get earlier(): readonly Generation[] {
    return this.#earlier
  }

  /** The generations before a large loss. */
  get protected(): Generation[] {
    return this.#earlier.filter((generation) => this.#isProtected(generation))
  }

  /** The generations with objects that have vanished from the server. They stay until these are back, or the owner releases them. */
  get held(): Generation[] {
    return this.#earlier.filter(isHeld)
  }

  mustBeErased({ createdAtMs, contents }: Generation): boolean {
    return (contents?.oldestDeletionMs ?? createdAtMs) <= (this.#options.erasedUntilMs ?? -1)
  }

  /** For a generation whose manifest has changed. */
  replace(generation: Generation): void {
    this.#earlier = this.#earlier.map((each) => (each.path === generation.path ? generation : each))
  }

  /** Whether the previous state stays when a state of this time is added. If so, it is among the earlier generations from now on. */
  retire(previous: Generation, createdAtMs: number): boolean {
    const others = this.#earlier.filter(({ path }) => path !== previous.path)
    const isKept = this.#keptAmong([previous, ...others], createdAtMs).includes(previous)
    if (isKept) this.#earlier = [previous, ...others]
    // A killed run may have written its manifest already.
    else this.replace(previous)
    return isKept
  }

  /** The earlier generations that stay when a state of this time is added. */
  keptBeside(createdAtMs: number): Generation[] {
    return this.#keptAmong(this.#earlier, createdAtMs)
  }

  /** Call it when `latest` is committed. `spent` is the previous state, and what the run has written. */
  async removeAllBut(kept: readonly Generation[], latest: BackupContents, spent: References): Promise<void> {
    await this.#remove(this.#earlier.filter((generation) => !kept.includes(generation)))
    await this.removeUnused(referencesOf([latest]), spent)
  }

  /** Returns the bytes that it has deleted. A damaged manifest may list any segment, so none is removed while there is one. */
  async removeUnused(inUse: References, spent?: References): Promise<number> {
    if (this.#earlier.some(isDamaged)) return 0
    const { segments } = this.#options
    const earlier = contentsOf(this.#earlier)
    const kept = referencesOf(earlier, inUse)
    const dropped = referencesOf(
      this.#unswept.filter((state) => !earlier.includes(state)),
      spent,
    )
    const sweptBytes = this.sweeps ? await sweep(segments, kept) : undefined
    const deletedBytes = sweptBytes ?? (await segments.remove(await onlyIn(segments, dropped, kept)))
    this.#unswept = earlier
    this.freedBytes += deletedBytes
    return deletedBytes
  }

  /**
   * For a full target: removes as few of the oldest generations as it takes to delete anything, and returns the bytes. It removes none
   * unless all that may go have `neededBytes` together. The files in `inUse` stay.
   */
  async removeOldest(inUse: References, neededBytes: number): Promise<number | undefined> {
    if (this.keepsAll) return undefined
    const mayGo = (each: Generation) => !this.#isProtected(each) && (this.#options.release || !isHeld(each))
    const candidates = this.#earlier.filter(mayGo).reverse()
    const freedBy = async (dropped: readonly Generation[]) => {
      const left = this.#earlier.filter((generation) => !dropped.includes(generation))
      const kept = referencesOf(contentsOf(left), inUse)
      return sizeOf(await onlyIn(this.#options.segments, referencesOf(contentsOf(dropped)), kept))
    }
    const dropped = candidates.filter(isDamaged)
    if (dropped.length === 0) {
      if ((await freedBy(candidates)) < Math.max(1, neededBytes)) return undefined
      for (const candidate of candidates) {
        dropped.push(candidate)
        if ((await freedBy(dropped)) > 0) break
      }
    }
    await this.#remove(dropped)
    for (const { createdAtMs } of dropped)
      this.#options.onNote(
        `The target is full, so the generation of ${formatLocalTime(createdAtMs)} was removed`,
      )
    return this.removeUnused(inUse)
  }

  #keptAmong(all: readonly Generation[], latestMs: number): Generation[] {
    const { keep, force, dueUntilMs } = this.#options
    if (this.keepsAll) return [...all]
    if (!keepsHistory(keep)) return all.filter(isHeld)
    const earlier = all.filter((generation) => isHeld(generation) || !this.mustBeErased(generation))
    const choose = (candidates: readonly Generation[]) => {
      const states = [{ createdAtMs: latestMs }, ...candidates]
      return [...chooseKept(states, keep), ...chooseYoung(states, keep, dueUntilMs)]
    }
    // The second choice keeps an uncertain generation from taking the day or the week of a certain one.
    const chosen = new Set([
      ...choose(earlier.filter((each) => !isDamaged(each))),
      ...choose(earlier.filter(isCertain)),
    ])
    return earlier.filter((generation) =>
      isDamaged(generation)
        ? !force && generation.createdAtMs > dueUntilMs(periodMsOf(keep))
        : chosen.has(generation) || this.#isProtected(generation) || isHeld(generation),
    )
  }

  #isProtected(generation: Generation): boolean {
    const { keep, force, dueUntilMs } = this.#options
    if (force || !keepsHistory(keep)) return false
    return isProtected(generation, keep, dueUntilMs(periodMsOf(keep)) + periodMsOf(keep))
  }

  async #remove(generations: readonly Generation[]): Promise<void> {
    const { files } = this.#options.segments
    for (const { path } of generations) await files.remove(path)
    await files.sync(generations.map(({ path }) => path))
    this.#earlier = this.#earlier.filter((generation) => !generations.includes(generation))
  }
}

function contentsOf(generations: readonly Generation[]): (BackupContents | undefined)[] {
  return generations.map(({ contents }) => contents)
}

function isDamaged({ contents }: Generation): boolean {
  return contents === undefined
}

function isHeld({ contents }: Generation): boolean {
  return contents?.vanished !== undefined
}
