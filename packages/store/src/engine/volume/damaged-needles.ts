// Remembers needles that did not verify when they were read, also after a restart. A digest leaves them out, so that a replica sends
// its copy. This copy has the same version, and wins because the first one is listed here.
import { existsSync } from 'node:fs'
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../disk/state-file.js'
import type { Place } from './needle-location.js'

/** At most this many are remembered. The oldest are forgotten first, and are noted again when they are read again. */
const needlesMax = 10_000

const fileSchema = z.object({ damaged: z.array(z.string().regex(/^\d+:\d+$/)) })

type DamagedFile = StateFile<{ damaged: string[] }>

export class DamagedNeedles {
  readonly #file: DamagedFile | undefined
  readonly #places: Set<string>
  /** How many were ever noted in this run, with those from before it. It only grows, so it shows whether there are new ones. */
  notedCount: number
  /** Set if the file could not be read, so that any needle may be damaged. */
  isIncomplete = false
  #changed = false
  #saving: Promise<void> | undefined

  /** Without a file, they are only remembered in memory. */
  constructor(file?: DamagedFile, places: readonly string[] = []) {
    this.#file = file
    this.#places = new Set(places)
    this.notedCount = this.#places.size
  }

  /** If the file cannot be read, the scrub finds the needles again. */
  static open({ writable, ...context }: StateFileContext & { writable: boolean }): DamagedNeedles {
    const file = new StateFile(context, 'damaged.json', fileSchema)
    const saved = file.read()
    const needles = new DamagedNeedles(writable ? file : undefined, saved?.damaged)
    needles.isIncomplete = saved === undefined && existsSync(file.path)
    return needles
  }

  /** Replaces an unreadable file. Call it when a new pass of the scrub has been saved. */
  startAnew(): void {
    this.isIncomplete = false
    this.#change()
  }

  note(place: Place): void {
    const key = keyOf(place)
    if (this.#places.has(key)) return
    this.#places.add(key)
    this.notedCount++
    if (this.#places.size > needlesMax) {
      const [oldest = ''] = this.#places
      this.#places.delete(oldest)
    }
    this.#change()
  }

  /** For a needle that verifies after all, because the disk or a backup has restored its bytes. */
  forget(place: Place): void {
    if (this.#places.delete(keyOf(place))) this.#change()
  }

  forgetVolume(volumeId: number): void {
    for (const key of [...this.#places]) {
      if (key.startsWith(`${volumeId}:`) && this.#places.delete(key)) this.#change()
    }
  }

  has(place: Place): boolean {
    return this.#places.size > 0 && this.#places.has(keyOf(place))
  }

  places(): Place[] {
    return [...this.#places].map((key) => {
      const [volumeId, offsetBytes] = key.split(':')
      return { volumeId: Number(volumeId), offsetBytes: Number(offsetBytes) }
    })
  }

  /** Resolves when the file has everything that was noted before the call, or could not be written. */
  async saved(): Promise<void> {
    while (this.#saving !== undefined) await this.#saving
  }

  #change(): void {
    this.#changed = true
    if (this.#file === undefined) return
    this.#saving ??= this.#save(this.#file).finally(() => {
      this.#saving = undefined
    })
  }

  async #save(file: DamagedFile): Promise<void> {
    while (this.#changed) {
      this.#changed = false
      await file.tryWrite(
        { damaged: [...this.#places] },
        'the list of damaged blobs could not be saved, and will be lost on restart',
      )
    }
  }
}

function keyOf({ volumeId, offsetBytes }: Place): string {
  return `${volumeId}:${offsetBytes}`
}
