// A file system like exFAT: it treats names that differ in case or Unicode form as equal, and refuses some characters.
import fs from 'node:fs/promises'
import { basename, dirname, join, relative } from 'node:path'
import type { TargetFiles } from '@backpack/transfer'

const refused = /[:*?"<>|\\]/

export interface FoldingDisk extends TargetFiles {
  /** Every file, under the name that it was given first, with its text. */
  texts(): Promise<Map<string, string>>
}

export function foldingDisk(root: string): FoldingDisk {
  /** The names that a person sees, by folded path. */
  const shown = new Map<string, string>()
  const fold = (path: string) => {
    const below = relative(root, path)
    if (refused.test(below)) throw Object.assign(new Error('invalid argument'), { code: 'EINVAL', path })
    return join(root, below.normalize('NFC').toLowerCase())
  }
  const made = (path: string) => {
    const folded = fold(path)
    if (!shown.has(folded)) shown.set(folded, basename(path))
    return folded
  }
  const readdir = async (path: string) =>
    (await fs.readdir(fold(path))).map((name) => shown.get(join(fold(path), name)) ?? name)
  const call = <Result>(work: () => Promise<Result>) => Promise.resolve().then(work)
  const files = {
    lstat: (path: string, options: object) => call(() => fs.lstat(fold(path), options)),
    mkdir: (path: string) => call(() => fs.mkdir(made(path))),
    open: (path: string, flags: string) => call(() => fs.open(made(path), flags)),
    readdir,
    rename: (from: string, to: string) => call(() => fs.rename(fold(from), made(to))),
    rm: (path: string, options: object) =>
      call(() => {
        shown.delete(fold(path))
        return fs.rm(fold(path), options)
      }),
    rmdir: (path: string) => call(() => fs.rmdir(fold(path))),
  } as unknown as TargetFiles
  const shownPath = (folded: string): string =>
    folded === root ? '' : join(shownPath(dirname(folded)), shown.get(folded) ?? basename(folded))
  return {
    ...files,
    async texts() {
      const found = await fs.readdir(root, { recursive: true, withFileTypes: true })
      const paths = found.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
      const texts = paths.map(async (path) => [shownPath(path), await fs.readFile(path, 'utf8')] as const)
      return new Map(await Promise.all(texts))
    },
  }
}
