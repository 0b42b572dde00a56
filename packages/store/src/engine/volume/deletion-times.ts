// Records since when needles have been waiting to be overwritten. The key map shows this only until the next blob of the name is
// stored: then the present needle is newer than the one that replaced it, and compaction may have dropped all those in between.
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../disk/state-file.js'
import type { Place } from './needle-location.js'

/** Beyond this, further needles wait until their names are no longer written, or until others are erased. */
const needlesMax = 2 ** 18

const digits = z.string().regex(/^\d+$/)
const fileSchema = z.object({ diedAtMs: z.record(digits, z.record(digits, z.number())) })

export class DeletionTimes {
  readonly #file: StateFile<z.infer<typeof fileSchema>>
  /** By volume and offset, in ms since 1970. */
  readonly #times = new Map<number, Map<number, number>>()
  #count = 0
  #changed = false

  constructor(context: StateFileContext) {
    this.#file = new StateFile(context, 'deaths.json', fileSchema)
  }

  get({ volumeId, offsetBytes }: Place): number | undefined {
    return this.#times.get(volumeId)?.get(offsetBytes)
  }

  /** Returns the earliest time that was noted for this needle. */
  note(place: Place, deletedAtMs: number): number {
    const known = this.get(place)
    if (known !== undefined && known <= deletedAtMs) return known
    if (known === undefined && this.#count >= needlesMax) return deletedAtMs
    if (known === undefined) this.#count++
    const { volumeId, offsetBytes } = place
    const times = this.#times.get(volumeId) ?? new Map<number, number>()
    this.#times.set(volumeId, times.set(offsetBytes, deletedAtMs))
    this.#changed = true
    return deletedAtMs
  }

  /** For a needle that is erased, or that is the newest of its name after all: the directory was restored from an older state. */
  forget({ volumeId, offsetBytes }: Place): void {
    if (this.#times.get(volumeId)?.delete(offsetBytes) !== true) return
    this.#count--
    this.#changed = true
  }

  /** A copy of a dead needle inherits its deletion time. */
  copy(from: Place, to: Place): void {
    const deletedAtMs = this.get(from)
    if (deletedAtMs !== undefined) this.note(to, deletedAtMs)
  }

  /** If the file cannot be read, the needles are noted anew. */
  load(): void {
    for (const [volumeId, times] of Object.entries(this.#file.read()?.diedAtMs ?? {})) {
      for (const [offsetBytes, atMs] of Object.entries(times))
        this.note({ volumeId: Number(volumeId), offsetBytes: Number(offsetBytes) }, atMs)
    }
    this.#changed = false
  }

  /** Also forgets the volumes that are gone. Never rejects. */
  async save(volumes: { get(volumeId: number): unknown }): Promise<void> {
    for (const [volumeId, times] of this.#times) {
      if (times.size > 0 && volumes.get(volumeId) !== undefined) continue
      this.#times.delete(volumeId)
      this.#count -= times.size
      this.#changed = true
    }
    if (!this.#changed) return
    this.#changed = false
    const diedAtMs = Object.fromEntries(
      [...this.#times].map(([id, times]) => [id, Object.fromEntries(times)]),
    )
    const consequence =
      'the erasure schedule of deleted blobs could not be saved, and will be lost on restart'
    if (!(await this.#file.tryWrite({ diedAtMs }, consequence))) this.#changed = true
  }
}
