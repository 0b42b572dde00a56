// Verifies the table files that LevelDB had when it was opened. A compaction copies what it can read of a damaged table into a new one
// with valid checksums, and removes the evidence. So each table has a hard link in `unchecked/` until it is verified, also across a kill.
import { privateDirectoryMode } from '@backpack/system'
import fs from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { IndexDamaged } from './checkpoints.js'
import { hasFooter, isSoundTable } from './table-format.js'

export interface TablePaths {
  /** The directory of LevelDB. */
  readonly level: string
  readonly unchecked: string
}

export class TableCheck {
  readonly #paths: TablePaths
  /** The newest is last. */
  readonly #files: string[]

  constructor(paths: TablePaths, files: readonly string[] = []) {
    this.#paths = paths
    this.#files = files.toSorted(
      (a, b) => Number.parseInt(basename(a), 10) - Number.parseInt(basename(b), 10),
    )
  }

  /** Call it before LevelDB opens. It reads no table. Throws the errors of the disk. */
  static async prepare(paths: TablePaths): Promise<TableCheck> {
    const { level, unchecked } = paths
    // Without room for links, or on a file system that has none, tables are verified in place if they are still there.
    await fs.mkdir(unchecked, { mode: privateDirectoryMode }).catch(() => undefined)
    const linked = (await fs.readdir(unchecked).catch(ifMissing)) ?? []
    const files = new Set(linked.map((name) => join(unchecked, name)))
    for (const name of await fs.readdir(level)) {
      if (!name.endsWith('.ldb')) continue
      const table = join(level, name)
      // Windows does not remove a link to a table that LevelDB has open.
      if (process.platform === 'win32') {
        files.add(table)
        continue
      }
      // LevelDB reuses the name of a table that a kill left unfinished.
      const link = join(unchecked, `${name}-${await inodeOf(table)}`)
      if (files.has(link)) continue
      files.add(
        await fs.link(table, link).then(
          () => link,
          () => table,
        ),
      )
    }
    return new TableCheck(paths, [...files])
  }

  get isDone(): boolean {
    return this.#files.length === 0
  }

  /** Verifies tables, the newest first, until it has read `bytes`. LevelDB must be open. Throws IndexDamaged and the errors of the disk. */
  async verify(bytes: number): Promise<void> {
    for (let readBytes = 0; readBytes < bytes && !this.isDone;) {
      const file = this.#files.pop() as string
      const table = await fs.readFile(file).catch(ifMissing)
      if (table === undefined) continue
      readBytes += table.length
      // An unfinished table is normal after a kill, and LevelDB has removed it while opening.
      if (!isSoundTable(table) && (hasFooter(table) || (await this.#isInUse(file))))
        throw new IndexDamaged(`The index has a damaged table, ${tableName(file)}`)
      if (dirname(file) === this.#paths.unchecked) await fs.rm(file, { force: true })
    }
  }

  async #isInUse(file: string): Promise<boolean> {
    return (await inodeOf(file)) === (await inodeOf(join(this.#paths.level, tableName(file))))
  }
}

async function inodeOf(path: string): Promise<bigint | undefined> {
  return (await fs.stat(path, { bigint: true }).catch(ifMissing))?.ino
}

function tableName(file: string): string {
  return basename(file).split('-')[0] as string
}

function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code === 'EIO') throw new IndexDamaged('The index cannot be read', { cause: error })
  if (error.code !== 'ENOENT') throw error
  return undefined
}
