// Reports the progress of a long run to its server, so that `status` can show it.
import type { BackupRecord } from '@backpack/cluster-model'
import { ProgressMeter } from '@backpack/system'

const firstAfterMs = 3_000
const everyMs = 60_000
/** A run is slower while clients use the disks, so its speed is the average of a whole day. */
const speedWindowMs = 24 * 3_600_000

/** Never rejects. */
type Save = (progress: BackupRecord['progress']) => Promise<void>

export class RecordedProgress implements AsyncDisposable {
  readonly #save: Save
  readonly #meter = new ProgressMeter(speedWindowMs)
  #timer: NodeJS.Timeout | undefined
  #saving: Promise<void> | undefined
  #doneBytes = 0
  #totalBytes = 0
  /** What an interrupted run has copied. It says nothing about the speed. */
  resumedBytes = 0

  constructor(save: Save) {
    this.#save = save
  }

  /** The first call starts the reports. */
  setTotal(bytes: number): void {
    this.#totalBytes = bytes
    if (this.#timer !== undefined) return
    this.#meter.note(this.#doneBytes, bytes)
    this.#timer = setTimeout(() => this.#report(), firstAfterMs).unref()
  }

  advance(bytes: number): void {
    this.#doneBytes += bytes
  }

  /** Removes the progress from the record. */
  async stop(): Promise<void> {
    clearTimeout(this.#timer)
    const saving = this.#saving
    this.#saving = undefined
    await saving?.then(() => this.#save(undefined))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #report(): void {
    const leftBytes = Math.max(0, this.#totalBytes - this.#doneBytes)
    this.#meter.note(this.#doneBytes, this.#totalBytes)
    const { remainingMs } = this.#meter
    const doneBytes = this.resumedBytes + this.#doneBytes
    const atMs = Date.now()
    const endsAtMs = remainingMs === undefined ? undefined : atMs + remainingMs
    const progress = { doneBytes, totalBytes: doneBytes + leftBytes, atMs, endsAtMs }
    this.#saving = (this.#saving ?? Promise.resolve()).then(() => this.#save(progress))
    this.#timer = setTimeout(() => this.#report(), everyMs).unref()
  }
}
