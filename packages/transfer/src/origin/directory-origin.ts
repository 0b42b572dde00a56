// A directory as an origin: the reader of an import, and a check that the directory is mounted.
import { isUtf8 } from 'node:buffer'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { DirectorySource } from '../sources/directory-source.js'
import { isEmptyFolder } from '../sources/source-folder.js'
import { isHidden } from '../hidden-files.js'
import type { SourceOptions } from '../sources/source-options.js'
import { TransferError } from '../transfer-error.js'
import type { Origin } from './origin.js'

/** How many entries are considered as the witness. */
const candidatesMax = 100

/** `witness` comes from findWitness(). */
export function directoryOrigin(root: string, witness: string | undefined, options: SourceOptions): Origin {
  const source = sourceOf(root, options)
  const requireAvailable = async () => {
    try {
      if (witness !== undefined) await fs.lstat(join(root, witness))
      else if (await isEmptyFolder(root)) throw new Error('it is empty')
    } catch (error) {
      throw new TransferError(
        'READ_FAILED',
        `The directory is probably not mounted: ${(error as Error).message}. If that entry was removed on purpose, repeat \`bucket origin\` with the directory`,
      )
    }
  }
  // A miss counts only if the directory was mounted both before and after the lookup. Otherwise a directory that is mounted between
  // the lookup and the check would seem to lack the file.
  const checked = async <Result>(lookUp: () => Promise<Result>) => {
    const first = await lookUp()
    if (first) return first
    await requireAvailable()
    const second = await lookUp()
    if (!second) await requireAvailable()
    return second
  }
  return {
    find: (name) => checked(() => source.find(name)),
    has: (name) => checked(() => source.has(name)),
    entries: () => source.entries(),
    requireAvailable,
    close: () => source.close(),
  }
}

function sourceOf(root: string, options: SourceOptions): DirectorySource {
  return new DirectorySource(root, {
    ...options,
    excludeHidden: options.excludeHidden ?? true,
    isOrigin: true,
  })
}

/**
 * An entry whose absence shows later that the directory is not mounted. Undefined if only hidden names and names that are not UTF-8 are
 * there. Throws if the directory cannot be an origin.
 */
export async function findWitness(root: string, options: SourceOptions): Promise<string | undefined> {
  if (!(await hasContent(sourceOf(root, options))))
    throw new TransferError('READ_FAILED', 'It is empty, so it is probably not mounted')
  const all = await fs.readdir(root, { encoding: 'buffer' })
  const names = all
    .filter((name) => isUtf8(name))
    .map(String)
    .filter((name) => !isHidden(name))
    .sort()
  const statsOf = (name: string) => fs.lstat(join(root, name)).catch(() => undefined)
  const known = new Set(names)
  const otherCase = names
    .flatMap((name) => [name.toUpperCase(), name.toLowerCase()])
    .find((name) => !known.has(name))
  if (otherCase !== undefined && (await statsOf(otherCase)) !== undefined)
    throw new TransferError(
      'READ_FAILED',
      'Its file system ignores case, so a deleted photo would return under another spelling. Use `backpack import`',
    )
  // A folder is less likely to be removed during the move than a file or a link.
  for (const name of names.slice(0, candidatesMax)) if ((await statsOf(name))?.isDirectory()) return name
  return names[0]
}

/** A mount point may have a file such as `.keep`. This also shows whether the list of an export can be read. */
async function hasContent(source: DirectorySource): Promise<boolean> {
  for await (const entry of source.entries())
    if (entry.kind === 'item' || entry.cause !== 'hidden') return true
  return false
}
