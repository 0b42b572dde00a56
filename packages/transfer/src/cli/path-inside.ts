// Checks whether one path is inside another. Links are resolved.
import { realpath } from 'node:fs/promises'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'

/** `path` need not exist yet. `folder` must be a real path. A folder counts as inside itself. */
export async function isInside(path: string, folder: string): Promise<boolean> {
  const below = relative(folder, await realPathOf(resolve(path)))
  return below === '' || (below !== '..' && !below.startsWith(`..${sep}`))
}

/** If the path does not exist, this resolves the nearest folder above it that does. */
export async function realPathOf(path: string): Promise<string> {
  try {
    return await realpath(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error
    return join(await realPathOf(dirname(path)), basename(path))
  }
}
