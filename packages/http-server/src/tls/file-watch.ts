// Reports that files may have changed, by watching their directories. A watch on the file itself would be lost when an
// editor renames the file or a mount replaces a link. Changes can be missed, so callers also need a timer or a signal.
import { type FSWatcher, watch } from 'node:fs'
import { basename, dirname } from 'node:path'
import type { DaemonLog } from '@backpack/system'

/** Writing a file takes several steps, and a copy over a network may pause between two of them. */
const settleTimes = { quietMs: 500, mostMs: 5_000 }
/** Kubernetes replaces the link `..data` when it brings new files. */
const linkPrefix = '..'

export interface SettleTimes {
  /** How long to wait after the last step. */
  readonly quietMs: number
  /** How long to wait after the first step at most, in case the steps never end. */
  readonly mostMs: number
}

export class FileWatch {
  readonly #change: SettledChange
  readonly #log: DaemonLog
  readonly #watchers = new Map<string, FSWatcher>()
  #names: ReadonlySet<string> = new Set()
  #closed = false

  constructor(onChange: () => void, log: DaemonLog) {
    this.#change = new SettledChange(onChange, settleTimes)
    this.#log = log
  }

  /** Watches these files and no others. A further call also tries again what could not be watched before. */
  watch(files: readonly string[]): void {
    if (this.#closed) return
    this.#names = new Set(files.map((file) => basename(file)))
    const directories = new Set(files.map((file) => dirname(file)))
    for (const [directory, watcher] of this.#watchers) {
      if (directories.has(directory)) continue
      watcher.close()
      this.#watchers.delete(directory)
    }
    for (const directory of directories) if (!this.#watchers.has(directory)) this.#watchDirectory(directory)
  }

  close(): void {
    this.#closed = true
    this.#change.close()
    for (const watcher of this.#watchers.values()) watcher.close()
    this.#watchers.clear()
  }

  #watchDirectory(directory: string): void {
    try {
      const watcher = watch(directory, { persistent: false }, (_event, name) => this.#note(name))
      watcher.on('error', () => {
        watcher.close()
        this.#watchers.delete(directory)
      })
      this.#watchers.set(directory, watcher)
    } catch (error) {
      // The directory is missing, or this machine has too many watches. The caller's timer or signal still works.
      this.#log.warn({ err: error, directory }, 'a directory cannot be watched for changes')
    }
  }

  #note(name: string | null): void {
    if (name !== null && !this.#names.has(name) && !name.startsWith(linkPrefix)) return
    this.#change.note()
  }
}

/** Reports several steps as one change, once no more of them come, so that a half-written file is not read. */
export class SettledChange {
  readonly #onSettled: () => void
  readonly #times: SettleTimes
  #firstAtMs: number | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(onSettled: () => void, times: SettleTimes) {
    this.#onSettled = onSettled
    this.#times = times
  }

  note(): void {
    const { quietMs, mostMs } = this.#times
    const nowMs = performance.now()
    this.#firstAtMs ??= nowMs
    const waitMs = Math.max(0, Math.min(quietMs, this.#firstAtMs + mostMs - nowMs))
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      this.#firstAtMs = undefined
      this.#onSettled()
    }, waitMs).unref()
  }

  /** Changes that are not reported yet are forgotten. */
  close(): void {
    clearTimeout(this.#timer)
  }
}
