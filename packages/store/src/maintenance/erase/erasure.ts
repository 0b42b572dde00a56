// Starts, restarts and stops the eraser as the store's retention changes.
import { Sequence } from '@backpack/system'
import type { MaintenanceContext } from '../maintenance-context.js'
import { writeDeadline } from './deadline-file.js'
import { Eraser } from './eraser.js'
import { erasureRulesOf } from './erasure-times.js'

export class Erasure {
  readonly #context: MaintenanceContext
  readonly #steps = new Sequence()
  readonly #stopFollowing: () => void
  #periods: string | undefined
  #eraser: Eraser | undefined

  constructor(context: MaintenanceContext) {
    this.#context = context
    this.#stopFollowing = context.retention.onChange(() => this.#follow())
    this.#follow()
  }

  /** When it resolves, nothing of this touches the directory any more. */
  async close(): Promise<void> {
    this.#stopFollowing()
    this.#periods = undefined
    await Promise.all([this.#stop(), this.#steps.idle])
  }

  /** An eraser has computed when each volume is due, so other periods need a new one. The old one is interrupted at once. */
  #follow(): void {
    const { retention, options } = this.#context
    const { eraseAfterMs, erasesWithinMs: withinMs } = retention
    const rules = erasureRulesOf(retention)
    const periods = JSON.stringify(rules)
    if (periods === this.#periods) return
    const isFirst = this.#periods === undefined
    this.#periods = periods
    const start = () => {
      if (withinMs !== undefined && periods === this.#periods)
        this.#eraser ??= new Eraser(this.#context, rules, eraseAfterMs ?? withinMs)
    }
    const stopped = this.#stop()
    if (isFirst) start()
    this.#steps
      .run(async () => {
        await stopped
        start()
        await writeDeadline(options.path, { files: options.files, eraseAfterMs })
      })
      .catch((err: unknown) =>
        options.log.warn(
          { err },
          'the erasure settings could not be saved, so `backpack erased` cannot report deadlines',
        ),
      )
  }

  async #stop(): Promise<void> {
    const eraser = this.#eraser
    this.#eraser = undefined
    await eraser?.close()
  }
}
