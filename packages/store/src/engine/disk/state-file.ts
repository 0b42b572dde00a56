// A small JSON file in the data directory, by which a store remembers something over a restart. None of them is needed to find a blob.
import type { DaemonLog } from '@backpack/system'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DiskFiles } from './disk-files.js'
import { replaceFile } from './replace-file.js'

export interface StateFileContext {
  readonly files: DiskFiles
  /** The directory of the store. */
  readonly path: string
  readonly log: DaemonLog
}

/** A schema of zod. The types of the package do not name the library. */
interface StateSchema<State> {
  parse(value: unknown): State
}

export class StateFile<State> {
  readonly path: string
  readonly #parts: StateFileContext
  readonly #schema: StateSchema<State>

  constructor(parts: StateFileContext, name: string, schema: StateSchema<State>) {
    this.#parts = parts
    this.#schema = schema
    this.path = join(parts.path, name)
  }

  /** Undefined if there is none. The same if it cannot be used, with a warning. */
  read(): State | undefined {
    try {
      return this.#schema.parse(JSON.parse(readFileSync(this.path, 'utf8')))
    } catch (err) {
      const isMissing = (err as NodeJS.ErrnoException).code === 'ENOENT'
      if (!isMissing) this.#parts.log.warn({ err }, `${this.path} is not used`)
      return undefined
    }
  }

  /** When it resolves, the state is durable. Throws the errors of the disk. */
  async write(state: State): Promise<void> {
    const { files, path } = this.#parts
    await replaceFile(files, { directory: path, path: this.path, text: `${JSON.stringify(state)}\n` })
  }

  /** Like write(), but if the disk refuses, it logs `consequence` and returns false. */
  async tryWrite(state: State, consequence: string): Promise<boolean> {
    try {
      await this.write(state)
      return true
    } catch (err) {
      this.#parts.log.warn({ err }, consequence)
      return false
    }
  }

  async remove(): Promise<void> {
    await this.#parts.files.remove(this.path)
  }
}
