// Lets one process at a time write to a directory. Node has no flock(2), so every process first makes its own file, and only then
// checks whether the owner of another one is alive. So if two start at once, at most one proceeds. The files of dead owners are
// removed, so that a killed process can be replaced at once.
import fs from 'node:fs'
import { findProcessFiles, livingOwnerOf, ProcessFile, type ProcessFilePlace } from './process-file.js'

export interface ProcessLockOptions extends ProcessFilePlace {
  /** Called with the pid of a living owner. Returns the error to throw. */
  readonly refusal: (pid: number) => Error
  /** Called with `<pid>-<random>` of each dead owner, to remove what belongs to its file. */
  readonly onDead?: (id: string) => void
}

export class ProcessLock {
  readonly #file: ProcessFile

  private constructor(file: ProcessFile) {
    this.#file = file
  }

  /** Throws what `refusal` returns. */
  static take(options: ProcessLockOptions): ProcessLock {
    const lock = new ProcessLock(new ProcessFile(options))
    try {
      lock.#refuseOthers(options)
      return lock
    } catch (error) {
      lock.release()
      throw error
    }
  }

  /** Returns the pid of the process that writes to the directory, if there is one. Changes nothing. */
  static ownerOf(place: ProcessFilePlace): number | undefined {
    for (const found of findProcessFiles(place)) {
      const pid = livingOwnerOf(found)
      if (pid !== undefined) return pid
    }
    return undefined
  }

  /** `<pid>-<random>`, as in the name of the file. */
  get id(): string {
    return this.#file.id
  }

  /**
   * Sets the function that is called if another process considered this one dead and removed its file. This process must then stop
   * writing.
   */
  onLost(listener: () => void): void {
    this.#file.onLost(listener)
  }

  release(): void {
    this.#file.release()
  }

  #refuseOthers({ refusal, onDead, ...place }: ProcessLockOptions): void {
    for (const found of findProcessFiles(place, { tidy: true })) {
      if (found.id === this.id) continue
      const pid = livingOwnerOf(found)
      if (pid !== undefined) throw refusal(pid)
      fs.rmSync(found.path, { force: true })
      onDead?.(found.id)
    }
  }
}
