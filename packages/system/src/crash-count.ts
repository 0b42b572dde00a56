// Counts how often in a row a daemon has ended without a clean stop. No time of day is recorded, so a wrong clock changes nothing. See
// "Crash loops" in docs/design/formats/records.md.
import { readdir, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { DaemonLog } from './log.js'
import type { Jobs, PeriodicJob } from './periodic-job.js'
import { privateFileMode, syncDirectory } from './private-files.js'
import { within } from './waiting.js'

/** This many crashes in a row are a loop. A process that has run for `calmMs` ends the row. */
export const crashLoop = { crashesMin: 3, calmMs: 30 * 60_000 }
export const runningFilePrefix = 'running.'

const markerMsMax = 5_000

/** It exists while the daemon runs, and holds the number of crashes before that run. Undefined stands for its absence. */
export interface RunningMarker {
  read(): Promise<number | undefined>
  write(crashes: number | undefined): Promise<void>
}

export interface CrashCountOptions {
  /** Such as `backpack serve`. */
  readonly daemonName: string
  readonly jobs: Jobs
  readonly log: Pick<DaemonLog, 'warn'>
}

export class CrashCount {
  readonly #marker: RunningMarker
  readonly #options: CrashCountOptions
  #crashes = 0
  #job: PeriodicJob | undefined

  private constructor(marker: RunningMarker, options: CrashCountOptions) {
    this.#marker = marker
    this.#options = options
  }

  /** Call it when no other process can use the marker. In a loop, a job fails with the code CRASH_LOOP. Never rejects. */
  static async open(marker: RunningMarker, options: CrashCountOptions): Promise<CrashCount> {
    const count = new CrashCount(marker, options)
    await count.#begin()
    return count
  }

  get description(): string {
    return `${this.#options.daemonName} has crashed or was killed ${this.#crashes} times in a row`
  }

  /** True after 6, 60, 600 and so on. The runs may be too short for an ordinary alert. */
  get isReminderDue(): boolean {
    return /^60*$/.test(String(this.#crashes))
  }

  /** Records a clean stop. Never rejects. */
  close(): Promise<void> {
    return this.#end(undefined)
  }

  /** For a start that has failed, which neither adds to the count nor ends it. Never rejects. */
  abandon(): Promise<void> {
    // Otherwise each further attempt would repeat the reminder.
    if (this.isReminderDue) return this.#end(this.#crashes)
    return this.#end(this.#crashes === 0 ? undefined : this.#crashes - 1)
  }

  async #begin(): Promise<void> {
    const { jobs } = this.#options
    const crashes = await this.#attempt(this.#marker.read().then((before = -1) => before + 1))
    // A marker that cannot be read keeps its count for the next start.
    if (crashes === undefined) return
    this.#crashes = crashes
    await this.#attempt(this.#marker.write(this.#crashes))
    if (this.#crashes === 0) return
    this.#job = jobs.start({
      name: 'crash-check',
      failure: this.description,
      waitMs: () => crashLoop.calmMs,
      run: () => this.#attempt(this.#marker.write(0)),
    })
    if (this.#crashes >= crashLoop.crashesMin) this.#job.noteFailure({ code: 'CRASH_LOOP' })
  }

  async #end(crashes: number | undefined): Promise<void> {
    await this.#job?.close()
    await this.#attempt(this.#marker.write(crashes))
  }

  /** A daemon must start and stop without its marker too. */
  #attempt<Result>(call: Promise<Result>): Promise<Result | undefined> {
    return within(markerMsMax, call).catch(
      (err: unknown) => void this.#options.log.warn({ err }, 'the count of crashes cannot be kept'),
    )
  }
}

/** The count is in the name of an empty file, because a full disk still allows a rename. */
export function runningFileIn(directory: string): RunningMarker {
  const pathOf = (crashes: number) => join(directory, `${runningFilePrefix}${crashes}`)
  let current: number | undefined
  return {
    async read() {
      const names = (await readdir(directory)).filter((name) => /^running\.(?:0|[1-9]\d{0,11})$/.test(name))
      const counts = names.map((name) => Number(name.slice(runningFilePrefix.length)))
      current = counts.sort((one, other) => one - other).pop()
      // A directory that was copied over another one can have several.
      for (const lower of counts) await rm(pathOf(lower), { force: true })
      return current
    },
    async write(crashes) {
      if (crashes === current) return
      if (crashes === undefined) await rm(pathOf(current ?? 0), { force: true })
      else if (current === undefined) await writeFile(pathOf(crashes), '', { mode: privateFileMode })
      else await rename(pathOf(current), pathOf(crashes))
      current = crashes
      await syncDirectory(directory)
    },
  }
}
