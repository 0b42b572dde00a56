// Volumes that compaction has emptied stay for a grace period, because a copy of the directory may be in progress: the copy has the
// new location of a photo only if it began after that was written.
import { type Jobs, noteProgress, type PeriodicJob } from '@backpack/system'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { beginRemoval, endRemoval } from './hold.js'

const checkEveryMs = 1_000
/** After an error. */
const retryMs = 60_000

const fileSchema = z.object({ retired: z.record(z.string().regex(/^\d+$/), z.number()) })

export interface RetiredVolumesContext extends StateFileContext {
  readonly volumes: VolumeSet
  readonly jobs: Jobs
  readonly readOnly: boolean
  readonly graceMs: number
  /** Whether a backup or a rewind holds the store. */
  readonly isHeld: () => Promise<boolean>
  /** A hold lasts no longer than this after the volume was emptied. */
  readonly heldMsMax: number
  /** Whether uploads are about to be refused. Then the grace period is skipped. */
  readonly isShort: () => Promise<boolean>
  /** Removes a volume if nothing in it is needed. Returns false if something is. */
  readonly remove: (volume: Volume, signal: AbortSignal) => Promise<boolean>
}

export class RetiredVolumes {
  readonly #context: RetiredVolumesContext
  /** When each volume was emptied, in ms since 1970. */
  readonly #sinceMs = new Map<Volume, number>()
  /** The file only saves work. Without it, the next compaction finds these volumes empty. */
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  readonly #job: PeriodicJob
  #working: Promise<void> = Promise.resolve()

  constructor(context: RetiredVolumesContext) {
    this.#context = context
    this.#file = new StateFile(context, 'retired.json', fileSchema)
    this.#job = context.jobs.start({
      name: 'volume-removal',
      failure: 'a volume is not removed yet',
      waitMs: () =>
        this.#sinceMs.size === 0 ? undefined : this.#job.status.failing ? retryMs : checkEveryMs,
      run: () => this.#removeDue(),
    })
    if (context.readOnly) return
    // The last process may have died during a removal.
    this.#working = endRemoval(context.path)
    for (const [volumeId, sinceMs] of Object.entries(this.#file.read()?.retired ?? {})) {
      const volume = context.volumes.get(Number(volumeId))
      if (volume === undefined) continue
      volume.file.retired = true
      this.#sinceMs.set(volume, sinceMs)
    }
    if (this.#sinceMs.size > 0) this.#job.runWithin(checkEveryMs)
  }

  has(volume: Volume): boolean {
    return this.#sinceMs.has(volume)
  }

  /** The volume is removed when its grace period is over, perhaps before this resolves. */
  async add(volume: Volume): Promise<void> {
    this.#sinceMs.set(volume, Date.now())
    this.#job.runWithin(checkEveryMs)
    await this.#removeDue()
    if (this.#sinceMs.has(volume)) await this.#persist()
  }

  /** Removes the volumes that are not under a hold. */
  makeRoom(): Promise<void> {
    return this.#removeDue({ graceMs: 0 })
  }

  /** The remaining volumes are removed after the next start. */
  async close(): Promise<void> {
    await this.#job.close()
    await this.#working
  }

  #removeDue({ graceMs }: { graceMs: number } = this.#context): Promise<void> {
    if (this.#sinceMs.size > 0) this.#working = this.#working.then(() => this.#remove(graceMs))
    return this.#working
  }

  /** Never rejects. */
  async #remove(wantedGraceMs: number): Promise<void> {
    const { path, log, heldMsMax, isHeld, isShort, remove } = this.#context
    const graceMs = wantedGraceMs > 0 && (await isShort().catch(() => false)) ? 0 : wantedGraceMs
    const isDue = (sinceMs: number, hasHold: boolean) => {
      const agoMs = Date.now() - sinceMs
      // After the clock was set back, the grace period would never end.
      return hasHold ? agoMs >= heldMsMax : agoMs < 0 || agoMs >= graceMs
    }
    const wasHeld = await isHeld()
    if (![...this.#sinceMs.values()].some((sinceMs) => isDue(sinceMs, wasHeld))) return
    await beginRemoval(path)
    let removed = 0
    for (const [volume, sinceMs] of [...this.#sinceMs]) {
      if (this.#job.signal.aborted) break
      noteProgress(this.#job.signal)
      if (!isDue(sinceMs, await isHeld())) continue
      try {
        if (!(await remove(volume, this.#job.signal)))
          log.warn({ volumeId: volume.id }, 'an emptied volume is needed again')
        this.#sinceMs.delete(volume)
        removed++
      } catch (err) {
        if (err !== this.#job.signal.reason) this.#job.noteFailure(err, { volumeId: volume.id })
      }
    }
    if (removed > 0) await this.#persist()
    await endRemoval(path)
  }

  async #persist(): Promise<void> {
    const retired = Object.fromEntries([...this.#sinceMs].map(([{ id }, sinceMs]) => [id, sinceMs]))
    if (this.#sinceMs.size > 0) {
      await this.#file.tryWrite(
        { retired },
        'the list of emptied volumes could not be saved, and will be lost on restart',
      )
      return
    }
    await this.#file.remove().catch((err: unknown) => {
      this.#context.log.warn({ err }, `${this.#file.path} cannot be removed`)
    })
  }
}
