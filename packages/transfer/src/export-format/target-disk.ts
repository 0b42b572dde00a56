// Looks up paths in the target. Many file systems (exFAT, APFS, SMB) treat two names as equal if only the case or the Unicode form
// differs. There, one photo must not replace another.
import { ifMissing } from '@backpack/system'
import { type BigIntStats, lstatSync, renameSync } from 'node:fs'
import fs from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'

const cachedNamesMax = 100_000
/** é as one character, and as e with an accent. */
const probe = { name: 'probe-\u00e9', others: ['PROBE-\u00c9', 'probe-e\u0301'] }

/** The file system calls that an export needs. */
export type TargetFiles = Pick<typeof fs, 'lstat' | 'mkdir' | 'open' | 'readdir' | 'rename' | 'rm' | 'rmdir'>

/**
 * Photos get their paths one after the other, so the thread pool would add no concurrency to these two calls. It costs several times
 * as much as they do.
 */
export const targetFiles: TargetFiles = {
  ...fs,
  lstat: ((path, options) => Promise.try(lstatSync, path, options)) as TargetFiles['lstat'],
  rename: (from, to) => Promise.try(renameSync, from, to),
}

export class TargetDisk {
  /** Whether this file system treats some distinct names as equal. */
  readonly folds: boolean
  readonly #files: TargetFiles
  /** The exact names in some folders, only for a file system that folds names. */
  readonly #cachedNames = new Map<string, Set<string>>()
  #cachedNameCount = 0

  private constructor(files: TargetFiles, folds: boolean) {
    this.#files = files
    this.folds = folds
  }

  /** Probes the file system in `folder`, and leaves nothing there. */
  static async open(folder: string, files: TargetFiles): Promise<TargetDisk> {
    const path = join(folder, probe.name)
    await (await files.open(path, 'w')).close()
    try {
      const found = await Promise.all(probe.others.map((other) => statsOf(files, join(folder, other))))
      return new TargetDisk(
        files,
        found.some((stats) => stats !== undefined),
      )
    } finally {
      await files.rm(path, { force: true })
    }
  }

  /** Returns 'other name' if something is at the path whose name is spelled in another way. */
  async find(path: string): Promise<BigIntStats | 'other name' | undefined> {
    const stats = await statsOf(this.#files, path)
    if (stats === undefined || !this.folds) return stats
    return (await this.#namesIn(dirname(path))).has(basename(path)) ? stats : 'other name'
  }

  /** Call it for everything that was made at a path. */
  note(path: string): void {
    const names = this.#cachedNames.get(dirname(path))
    if (names === undefined || names.has(basename(path))) return
    names.add(basename(path))
    this.#cachedNameCount++
  }

  async #namesIn(folder: string): Promise<Set<string>> {
    const known = this.#cachedNames.get(folder)
    if (known !== undefined) return known
    const names = new Set(await this.#files.readdir(folder))
    if (this.#cachedNameCount + names.size > cachedNamesMax) {
      this.#cachedNames.clear()
      this.#cachedNameCount = 0
    }
    this.#cachedNames.set(folder, names)
    this.#cachedNameCount += names.size
    return names
  }
}

async function statsOf(files: TargetFiles, path: string): Promise<BigIntStats | undefined> {
  // Most paths are missing, and an error costs more than the call.
  const options = { bigint: true, throwIfNoEntry: false } as const
  return await files.lstat(path, options).catch(ifMissing)
}
