// Volumes that compaction has emptied stay for a while, because somebody may be copying the directory: his copy has the new place of a
// photo only if he began after it was written.
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { beginRemoval, endRemoval, isHeld } from './hold.js'

const lookEveryMs = 1_000
/** After an error. */
const retryMs = 60_000

const fileSchema = z.object({ retired: z.record(z.string().regex(/^\d+$/), z.number()) })

export interface RetiredVolumesContext extends StateFileContext {
  readonly volumes: VolumeSet
  readonly readOnly: boolean
  readonly graceMs: number
  /** A hold lasts no longer than this after the volume was emptied. */
  readonly heldMsMax: number
  /** Whether uploads are about to be refused. Then nothing waits for its time. */
  readonly isShort: () => Promise<boolean>
  /** Removes a volume if nothing in it is needed. Returns false if something is. */
  readonly remove: (volume: Volume) => Promise<boolean>
}

export class RetiredVolumes {
  readonly #parts: RetiredVolumesContext
  /** Since when, in ms since 1970. */
  readonly #sinceMs = new Map<Volume, number>()
  /** The file only saves work. Without it, the next compaction finds these volumes empty. */
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  /** Set while there are any. */
  #timer: NodeJS.Timeout | undefined
  #working: Promise<void> = Promise.resolve()
  #closed = false
  /** As in performance.now(). */
  #notBeforeMs = 0

  constructor(parts: RetiredVolumesContext) {
    this.#parts = parts
    this.#file = new StateFile(parts, 'retired.json', fileSchema)
    if (parts.readOnly) return
    // The last process may have died in one.
    this.#working = endRemoval(parts.path)
    for (const [volumeId, sinceMs] of Object.entries(this.#file.read()?.retired ?? {})) {
      const volume = parts.volumes.get(Number(volumeId))
      if (volume === undefined) continue
      volume.file.retired = true
      this.#sinceMs.set(volume, sinceMs)
    }
    this.#lookLater()
  }

  #lookLater(): void {
    if (this.#sinceMs.size === 0 || this.#closed) return
    this.#timer ??= setTimeout(() => void this.#look(), lookEveryMs).unref()
  }

  async #look(): Promise<void> {
    if (performance.now() >= this.#notBeforeMs) await this.#removeDue()
    this.#timer = undefined
    this.#lookLater()
  }

  has(volume: Volume): boolean {
    return this.#sinceMs.has(volume)
  }

  /** The volume goes when its time is over, perhaps before this resolves. */
  async add(volume: Volume): Promise<void> {
    this.#sinceMs.set(volume, Date.now())
    this.#lookLater()
    await this.#removeDue()
    if (this.#sinceMs.has(volume)) await this.#remember()
  }

  /** Gives back what nobody holds. */
  makeRoom(): Promise<void> {
    return this.#removeDue({ graceMs: 0 })
  }

  /** The rest goes after the next start. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#timer)
    await this.#working
  }

  #removeDue({ graceMs }: { graceMs: number } = this.#parts): Promise<void> {
    if (this.#sinceMs.size > 0) this.#working = this.#working.then(() => this.#remove(graceMs))
    return this.#working
  }

  /** Never rejects. */
  async #remove(wantedGraceMs: number): Promise<void> {
    const { path, log, heldMsMax, isShort, remove } = this.#parts
    const graceMs = wantedGraceMs > 0 && (await isShort().catch(() => false)) ? 0 : wantedGraceMs
    const isDue = (sinceMs: number) => {
      const agoMs = Date.now() - sinceMs
      // After the clock was set back, the time would never be over.
      return isHeld(path) ? agoMs >= heldMsMax : agoMs < 0 || agoMs >= graceMs
    }
    if (![...this.#sinceMs.values()].some(isDue)) return
    await beginRemoval(path)
    let removed = 0
    for (const [volume, sinceMs] of [...this.#sinceMs]) {
      if (this.#closed) break
      if (!isDue(sinceMs)) continue
      try {
        if (!(await remove(volume))) log.warn({ volumeId: volume.id }, 'an emptied volume is needed again')
        this.#sinceMs.delete(volume)
        removed++
      } catch (err) {
        log.warn({ err, volumeId: volume.id }, 'a volume is not removed yet')
        this.#notBeforeMs = performance.now() + retryMs
      }
    }
    if (removed > 0) await this.#remember()
    await endRemoval(path)
  }

  async #remember(): Promise<void> {
    const retired = Object.fromEntries([...this.#sinceMs].map(([{ id }, sinceMs]) => [id, sinceMs]))
    if (this.#sinceMs.size > 0) {
      await this.#file.tryWrite({ retired }, 'emptied volumes are not remembered over a restart')
      return
    }
    await this.#file.remove().catch((err: unknown) => {
      this.#parts.log.warn({ err }, `${this.#file.path} cannot be removed`)
    })
  }
}
