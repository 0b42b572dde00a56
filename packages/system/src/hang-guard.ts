// A call to a disk that hangs cannot be cancelled, and keeps its thread. So the calls in flight are bounded, and their callers give up.
import { utimes } from 'node:fs/promises'
import { syncDirectory } from './private-files.js'
import { ProgressDeadline } from './progress-deadline.js'

/** A sync can take several seconds on a healthy disk. */
const hangMsDefault = 10_000

export interface HangGuardOptions {
  /** How many calls may be in flight. Default: any number, for work that bounds its own threads. */
  readonly callsMax?: number
  /** The disk hangs if calls are in flight for this long, and none ends. */
  readonly hangMs?: number
  readonly hangError: () => Error
}

interface Call {
  readonly start: () => Promise<void>
  readonly reject: (error: Error) => void
  readonly mustRun: boolean
}

export class HangGuard {
  readonly #options: HangGuardOptions
  readonly #running = new Set<Call>()
  #waiting: Call[] = []
  /** Set while calls are in flight. */
  #deadline: ProgressDeadline | undefined

  constructor(options: HangGuardOptions) {
    this.#options = options
  }

  /** Throws `hangError` when the disk hangs, and at once while that lasts. Work that has begun goes on. Other work never begins. */
  run<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#add(work, false)
  }

  /** Like run(), but the work gets its turn even after its caller has given up. An example is closing a file. */
  runEvenIfLate<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#add(work, true)
  }

  /** For a call that has many steps. */
  noteProgress(): void {
    this.#deadline?.note()
  }

  #add<Result>(work: () => Promise<Result>, mustRun: boolean): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.#deadline?.isOver === true) {
        reject(this.#options.hangError())
        if (!mustRun) return
      }
      const attempt = async () => work()
      const start = async () => {
        await attempt().then(resolve, reject)
        this.noteProgress()
      }
      this.#waiting.push({ start, reject, mustRun })
      void this.#runNext()
    })
  }

  async #runNext(): Promise<void> {
    const { callsMax = Number.POSITIVE_INFINITY, hangMs = hangMsDefault } = this.#options
    const call = this.#running.size < callsMax ? this.#waiting.shift() : undefined
    if (call === undefined) return
    this.#deadline ??= new ProgressDeadline(hangMs, () => this.#giveUp())
    this.#running.add(call)
    await call.start()
    this.#running.delete(call)
    void this.#runNext()
    if (this.#running.size > 0) return
    this.#deadline?.stop()
    this.#deadline = undefined
  }

  #giveUp(): void {
    for (const { reject } of [...this.#running, ...this.#waiting]) reject(this.#options.hangError())
    this.#waiting = this.#waiting.filter(({ mustRun }) => mustRun)
  }
}

/** Resolves when the disk of the directory has responded to a write, even with an error. */
export async function untilDiskResponds(directory: string): Promise<void> {
  const now = new Date()
  await utimes(directory, now, now).catch(() => undefined)
  await syncDirectory(directory).catch(() => undefined)
}
