// How far the opening of a store has come, in bytes of its index logs.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { StoreOptions } from './options.js'

/** The part of the time that recovery usually takes. The rest is the second pass of the key map. */
const recoveryShare = 0.75

export class OpeningProgress {
  readonly totalBytes: number
  #onOpening: StoreOptions['onOpening']
  #recoveredBytes = 0
  #loadedBytes = 0
  #doneBytesMin = 0

  private constructor(totalBytes: number, onOpening: StoreOptions['onOpening']) {
    this.totalBytes = totalBytes
    this.#onOpening = onOpening
  }

  /** `directory` has the volumes. Its errors are left to recovery. */
  static async open(directory: string, onOpening: StoreOptions['onOpening']): Promise<OpeningProgress> {
    let totalBytes = 0
    for (const name of await readdir(directory).catch(() => []))
      if (name.endsWith('.index'))
        totalBytes += (await stat(join(directory, name)).catch(() => undefined))?.size ?? 0
    return new OpeningProgress(totalBytes, onOpening)
  }

  /** The part of the logs that recovery has read. It is never 0. */
  get recoveredRatio(): number {
    return this.#recoveredBytes === 0 ? 1 : Math.min(1, this.#recoveredBytes / this.totalBytes)
  }

  noteRecovered(bytes: number): void {
    this.#recoveredBytes += bytes
    this.report()
  }

  noteLoaded(bytes: number): void {
    this.#loadedBytes += bytes
    this.report()
  }

  /** For the progress of another thread. */
  noteDone(doneBytes: number): void {
    this.#doneBytesMin = doneBytes
    this.report()
  }

  finish(): void {
    this.#recoveredBytes = this.#loadedBytes = this.totalBytes
    this.report()
    this.#onOpening = undefined
  }

  /** Without new bytes, it shows that other work goes on. */
  report(): void {
    const { totalBytes } = this
    const ownBytes = recoveryShare * this.#recoveredBytes + (1 - recoveryShare) * this.#loadedBytes
    const doneBytes = Math.max(this.#doneBytesMin, ownBytes)
    this.#onOpening?.({ doneBytes: Math.min(totalBytes, Math.round(doneBytes)), totalBytes })
  }
}
