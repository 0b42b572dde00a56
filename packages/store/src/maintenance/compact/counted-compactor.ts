// Persists what the last compaction did across restarts, so that statistics can show it without reading a volume.
import * as z from 'zod'
import { StateFile, type StateFileContext } from '../../engine/disk/state-file.js'
import { Compactor, type CompactorContext, type CompactResult } from './compactor.js'
import { garbageOf } from './measure-volume.js'

const figuresSchema = z.object({
  endedAtMs: z.number(),
  movedBytes: z.number(),
  regainedBytes: z.number(),
  removedVolumes: z.number(),
}) satisfies z.ZodType<LastCompaction>

/** The last compaction that moved or removed anything, even if it was interrupted. */
export interface LastCompaction {
  /** ms since 1970 */
  readonly endedAtMs: number
  readonly movedBytes: number
  readonly regainedBytes: number
  readonly removedVolumes: number
}

export type CountedCompactorContext = CompactorContext & StateFileContext

export class CountedCompactor extends Compactor {
  readonly #file: StateFile<LastCompaction>
  #last: LastCompaction | undefined
  #running: Promise<unknown> = Promise.resolve()

  constructor(context: CountedCompactorContext) {
    super(context)
    this.#file = new StateFile(context, 'compaction.json', figuresSchema)
    this.#last = this.#file.read()
  }

  get last(): LastCompaction | undefined {
    return this.#last
  }

  /** Waits until the figures are written, too. */
  override async close(): Promise<void> {
    await super.close()
    await this.#running
  }

  override run(options: Parameters<Compactor['run']>[0]): Promise<CompactResult> {
    const run = this.#runCounted(options)
    this.#running = Promise.allSettled([this.#running, run]).then(() => undefined)
    return run
  }

  async #runCounted(options: Parameters<Compactor['run']>[0]): Promise<CompactResult> {
    let movedBytes = 0
    let regainedBytes = 0
    let removedVolumes = 0
    try {
      return await super.run({
        ...options,
        onProgress(progress) {
          movedBytes = progress.movedBytes
          options.onProgress?.(progress)
        },
        onVolume(volume) {
          if (volume.outcome === 'removed') {
            removedVolumes++
            regainedBytes += garbageOf(volume)
          }
          options.onVolume?.(volume)
        },
      })
    } finally {
      if (movedBytes > 0 || removedVolumes > 0) {
        await this.#persist({ endedAtMs: Date.now(), movedBytes, regainedBytes, removedVolumes })
      }
    }
  }

  /** The file is only informational. If it cannot be written, the figures are gone after a restart. */
  async #persist(last: LastCompaction): Promise<void> {
    this.#last = last
    await this.#file.tryWrite(last, 'the figures of this compaction are not remembered over a restart')
  }
}
