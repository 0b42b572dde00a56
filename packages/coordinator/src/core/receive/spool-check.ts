// Tries what a large upload does with the spool directory, so that a disk that is full, read-only or hanging is noticed before a client does.
import { isDiskFull, type Jobs, type PeriodicJob, type SpaceGuard, within } from '@backpack/system'
import { isSpoolFull, probeSpool, spoolError } from './spool-file.js'

interface SpoolCheckOptions {
  readonly directory: string
  readonly space: SpaceGuard
  readonly jobs: Jobs
  readonly everyMs: number
}

const measureMsMax = 500
const probeMsMax = 10_000

export class SpoolCheck {
  readonly #space: SpaceGuard
  readonly #job: PeriodicJob
  /** A probe that hangs occupies a thread, so no second one begins. */
  #probe: Promise<void> | undefined
  #isFull = false

  constructor({ directory, space, jobs, everyMs }: SpoolCheckOptions) {
    this.#space = space
    this.#job = jobs.start({
      name: 'spool-check',
      failure: 'the spool directory cannot be written, so large uploads fail',
      everyMs,
      run: async () => {
        this.#probe ??= probeSpool(directory).finally(() => (this.#probe = undefined))
        const isDone = await within(
          probeMsMax,
          this.#probe.then(() => true),
        ).catch((cause: unknown) => {
          throw isDiskFull(cause) ? cause : spoolError(cause)
        })
        if (isDone === undefined) throw spoolError(new Error('its disk does not respond'))
      },
    })
  }

  get isFailing(): boolean {
    return this.#job.status.failing
  }

  /** Returns the last result if the disk hangs. Never rejects. */
  async isFull(): Promise<boolean> {
    this.#isFull = (await within(measureMsMax, isSpoolFull(this.#space))) ?? this.#isFull
    return this.#isFull
  }

  close(): Promise<void> {
    return this.#job.close()
  }
}
