// A file in `incoming/` that holds a body while it arrives. When the body is complete, it is copied to a volume. The file is never synced,
// because the blob does not exist before that.
import { join } from 'node:path'
import { writeError } from '../../disk/disk-errors.js'
import type { DiskFile, DiskFiles } from '../../disk/disk-files.js'
import { writeFully } from '../../disk/whole-io.js'
import type { BodyPlace } from './body-place.js'

export class IncomingFile implements BodyPlace {
  readonly data: DiskFile
  readonly writer = undefined
  /** A completely received body is normally copied to a volume. */
  readonly isStored = true
  readonly #path: string
  readonly #files: DiskFiles

  private constructor(file: DiskFile, files: DiskFiles, path: string) {
    this.data = file
    this.#files = files
    this.#path = path
  }

  /** `id` becomes its name. Throws DISK_FULL and WRITE_FAILED. */
  static async create(files: DiskFiles, directory: string, id: number): Promise<IncomingFile> {
    const path = join(directory, `${id}.part`)
    try {
      return new IncomingFile(await files.open(path, 'wx+'), files, path)
    } catch (cause) {
      throw writeError(cause, 'An upload could not be begun')
    }
  }

  write(buffers: readonly Buffer[], position: number): Promise<void> {
    return writeFully(this.data, buffers, position)
  }

  async discard(): Promise<void> {
    // An error does not matter here. It does not change whether the blob was stored, and the next open removes files that are
    // left.
    await this.data.close().catch(() => undefined)
    await this.#files.remove(this.#path).catch(() => undefined)
  }
}
