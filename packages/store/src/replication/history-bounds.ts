// Records since when the history of this store is complete. See docs/design/formats/history-bounds.md.
//
// The bounds may be later than the truth, but never earlier. So they are raised before a version is dropped, and a store that cannot
// trust its file claims nothing about the time before it was opened.
import type { HistoryPeriod, HistoryReport } from '@backpack/protocol'
import { Sequence } from '@backpack/system'
import * as z from 'zod'
import { writeError } from '../engine/disk/disk-errors.js'
import { StateFile, type StateFileContext } from '../engine/disk/state-file.js'
import { hasStaleHistory } from '../engine/recovery/migrate-directory.js'
import type { StoreClock } from '../engine/store-clock.js'
import type { VolumeSet } from '../engine/volume/volume-set.js'
import { StoreError } from '../errors.js'
import { copiedVolumes, type VolumeFiles } from './epochs/volume-files.js'

/** The maximum length of `missed` and of `restored`. Beyond this, the oldest period raises `keptSinceMs` instead. */
const periodsMax = 64
/** The clocks of a cluster count as equal within this. */
const clockToleranceMs = 5_000

const time = z.int().min(0)
const period = z.object({ fromMs: time, untilMs: time })
const fileSchema = z.object({
  format: z.literal(1),
  keptSinceMs: time,
  missed: z.record(z.string(), period),
  restored: z.array(period).readonly(),
  /** The copied volumes that the bounds allow for. Missing after a restore, which has written all volumes itself. */
  copies: z.record(z.string(), z.string()).optional(),
})

type BoundsFile = StateFile<z.infer<typeof fileSchema>>

export type OwnHistory = Omit<HistoryReport, 'missed'>

export interface HistoryBoundsContext extends StateFileContext {
  readonly volumes: VolumeSet
  /** As they were before recovery. */
  readonly volumeFiles: VolumeFiles
  readonly clock: Pick<StoreClock, 'latestMs'>
  readonly writable: boolean
  /** Whether the directory became a store just now. */
  readonly isNew: boolean
}

export class HistoryBounds {
  readonly #context: HistoryBoundsContext
  readonly #file: BoundsFile
  readonly #copies: Record<string, string>
  readonly #saves = new Sequence()
  #bounds: HistoryReport = { keptSinceMs: 0, missed: {}, restored: [] }
  /** The bounds that will survive a restart. */
  #durable: HistoryReport | undefined
  #closed = false

  private constructor(context: HistoryBoundsContext) {
    this.#context = context
    this.#file = boundsFile(context)
    this.#copies = copiedVolumes(context.volumeFiles, context.volumes.all())
  }

  /** A full disk does not prevent it. */
  static async open(context: HistoryBoundsContext): Promise<HistoryBounds> {
    const history = new HistoryBounds(context)
    const saved = readTrusted(context, history.#copies)
    if (saved !== undefined) history.#bounds = saved.bounds
    else if (!context.isNew || context.volumes.all().length > 0)
      history.#bounds = { ...history.#bounds, keptSinceMs: history.#nowMs }
    if (saved?.hasCopies === true) history.#durable = history.#bounds
    else if (context.writable) {
      try {
        await history.#save()
      } catch (err) {
        context.log.warn({ err }, 'the bounds of the history could not be saved, and will be lost on restart')
      }
    }
    return history
  }

  /** What a store has without its siblings. Another process may have it open. Undefined if it cannot tell. */
  static readOwn(context: StateFileContext): OwnHistory | undefined {
    const bounds = readTrusted(context, {})?.bounds
    return bounds && { keptSinceMs: ownSinceMs(bounds), restored: bounds.restored }
  }

  /** For a store that was just restored from a backup of the time `backupMs`. Throws the errors of the disk. */
  static async restore(
    context: StateFileContext,
    { backupMs, ...history }: OwnHistory & { backupMs: number },
  ): Promise<void> {
    const restored = [...history.restored, { fromMs: backupMs, untilMs: Math.max(backupMs, Date.now()) }]
    await boundsFile(context).write({ format: 1, ...pruned({ ...history, missed: {}, restored }) })
  }

  report(): HistoryReport {
    return this.#bounds
  }

  /**
   * Call it before a version is dropped or erased, with the time at which it stopped being current. For a tombstone that nothing has
   * replaced, that is its own time. When it resolves, the bound is durable. Throws STORE_CLOSED, DISK_FULL and WRITE_FAILED.
   */
  noteDropped(replacedAtMs: number): Promise<void> {
    const keptSinceMs = Math.ceil(replacedAtMs)
    return this.#change(keptSinceMs > this.#bounds.keptSinceMs ? { keptSinceMs } : undefined)
  }

  /** For a store that was wiped or rolled back, and has been refilled by now. Resolves and throws like noteDropped(). */
  noteWiped(): Promise<void> {
    return this.noteDropped(this.#nowMs)
  }

  /** For a takeover: no sibling is left to fill a gap, and other stores will get their ids. Resolves and throws like noteDropped(). */
  noteAlone(): Promise<void> {
    return this.noteDropped(ownSinceMs(this.#bounds))
  }

  /** The nodes `holders` may have versions of the period that this store never received. Resolves and throws like noteDropped(). */
  noteMissed(holders: readonly string[], fromMs = 0, untilMs = this.#nowMs): Promise<void> {
    const missed = new Map(Object.entries(this.#bounds.missed))
    for (const id of holders) {
      const known = missed.get(id) ?? { fromMs, untilMs }
      missed.set(id, { fromMs: Math.min(known.fromMs, fromMs), untilMs: Math.max(known.untilMs, untilMs) })
    }
    return this.#change({ missed: Object.fromEntries(missed) })
  }

  /**
   * Takes the cluster's time. A bound that was set while the system clock was a year ahead would otherwise last for a year. Nothing can
   * have been dropped or missed later than now, or than the highest version. Resolves and throws like noteDropped().
   */
  async confirmTime(nowMs: number): Promise<void> {
    const limitMs = Math.max(nowMs, this.#context.volumes.highestVersionMs) + clockToleranceMs
    const { keptSinceMs, missed, restored } = this.#bounds
    const ends = [...Object.values(missed), ...restored].map(({ untilMs }) => untilMs)
    if (!this.#context.writable || Math.max(keptSinceMs, ...ends) <= limitMs) return
    await this.#change({ keptSinceMs: limitMs, missed: {}, restored: [] })
  }

  /** When it resolves, the file is not touched any more. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#saves.idle
  }

  /** Versions have the cluster's time, which may be ahead of this store's clock. */
  get #nowMs(): number {
    const { clock, volumes } = this.#context
    return Math.ceil(Math.max(clock.latestMs, volumes.highestVersionMs))
  }

  /** Also without a change it waits for the file, because the caller may depend on a change that another has not saved yet. */
  async #change(change: Partial<HistoryReport> | undefined): Promise<void> {
    if (this.#closed) throw new StoreError('STORE_CLOSED', 'The store is closed')
    if (!this.#context.writable) throw new StoreError('READ_ONLY', 'The store was opened read-only')
    if (change !== undefined) this.#bounds = pruned({ ...this.#bounds, ...change })
    if (this.#bounds !== this.#durable) await this.#saves.run(() => this.#save())
  }

  /** Compaction must be able to free a disk that has no room for this file. Without the file, the next start claims nothing. */
  async #save(): Promise<void> {
    const bounds = this.#bounds
    if (bounds === this.#durable) return
    const { files, path } = this.#context
    const consequence = 'the bounds of the history could not be saved, and will be lost on restart'
    if (!(await this.#file.tryWrite({ format: 1, ...bounds, copies: this.#copies }, consequence))) {
      try {
        await this.#file.remove()
        await files.syncDirectory(path)
      } catch (cause) {
        throw writeError(cause, `${this.#file.path} cannot be written`)
      }
    }
    this.#durable = bounds
  }
}

function ownSinceMs({ keptSinceMs, missed }: HistoryReport): number {
  return Math.max(keptSinceMs, ...Object.values(missed).map(({ untilMs }) => untilMs))
}

function boundsFile(context: StateFileContext): BoundsFile {
  return new StateFile(context, 'history.json', fileSchema)
}

/** The file says nothing about volumes that were copied here. */
function readTrusted(context: StateFileContext, copiesNow: Record<string, string>) {
  const state = hasStaleHistory(context.path) ? undefined : boundsFile(context).read()
  if (state === undefined) return undefined
  const { keptSinceMs, missed, restored, copies } = state
  if (copies !== undefined && Object.entries(copiesNow).some(([name, copy]) => copies[name] !== copy))
    return undefined
  return { bounds: { keptSinceMs, missed, restored }, hasCopies: copies !== undefined }
}

/** Omits the periods that `keptSinceMs` covers, and raises it if too many remain. */
function pruned({ keptSinceMs: givenMs, missed, restored }: HistoryReport): HistoryReport {
  const excessMs = (periods: readonly HistoryPeriod[]) =>
    periods.map(({ untilMs }) => untilMs).sort((a, b) => b - a)[periodsMax] ?? 0
  const keptSinceMs = Math.max(givenMs, excessMs(Object.values(missed)), excessMs(restored))
  return {
    keptSinceMs,
    missed: Object.fromEntries(Object.entries(missed).filter(([, { untilMs }]) => untilMs > keptSinceMs)),
    restored: restored.filter(({ untilMs }) => untilMs > keptSinceMs),
  }
}
