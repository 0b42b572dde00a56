// Tries what a large upload does with the spool directory, so that a disk that is full, read-only or hanging is noticed before a client does.
import { isDiskFull, type Jobs, type PeriodicJob, type SpaceGuard, within } from '@backpack/system'
import { isSpoolFull, probeSpool, spoolError } from './spool-file.js'

interface SpoolCheckOptions {
  readonly directory: string
  readonly isInDataDirectory: boolean
  readonly space: SpaceGuard
  readonly jobs: Jobs
  readonly everyMs: number
}

const measureMsMax = 500

export class SpoolCheck {
  readonly #space: SpaceGuard
  readonly #job: PeriodicJob
  #isFull = false

  constructor({ directory, isInDataDirectory, space, jobs, everyMs }: SpoolCheckOptions) {
    this.#space = space
    this.#job = jobs.start({
      name: 'spool-check',
      failure: 'the spool directory cannot be written, so large uploads fail',
      hang: `the disk of the ${isInDataDirectory ? 'data' : 'spool'} directory hangs`,
      everyMs,
      run: () =>
        probeSpool(directory).catch((cause: NodeJS.ErrnoException) => {
          throw isDiskFull(cause) || cause.code === 'NO_RESPONSE' ? cause : spoolError(cause)
        }),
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
