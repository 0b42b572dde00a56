import { mkdir, stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'

/**
 * Makes the directory and its missing parents. Does not use Node's recursive mkdir, which never returns on a file system
 * that does not allow new directories, such as /proc. `mode` does not apply to the parents. With `files`, the new directories
 * survive a power cut when it resolves.
 */
export async function makeDirectory(
  path: string,
  mode = 0o777,
  files?: { syncDirectory(path: string): Promise<void> },
): Promise<void> {
  const parent = dirname(resolve(path))
  try {
    await mkdir(path, mode)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    // For the root of a drive, Windows reports EPERM instead of EEXIST.
    if (code !== 'ENOENT' && (await isDirectory(path))) return
    if (code !== 'ENOENT' || (await isDirectory(parent))) throw error
    await makeDirectory(parent, undefined, files)
    return makeDirectory(path, mode, files)
  }
  await files?.syncDirectory(parent)
}

async function isDirectory(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined)
  return found?.isDirectory() === true
}
