import fs from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import type { DiskFiles } from './disk-files.js'

/**
 * Makes the directory and its missing parents. When it resolves, they survive a power cut. It does not use the recursive mkdir of
 * Node, which never returns on file systems where we cannot make directories, such as /proc. `mode` is not for the parents.
 */
export async function makeDirectory(path: string, files: DiskFiles, mode = 0o777): Promise<void> {
  const parent = dirname(resolve(path))
  try {
    await fs.mkdir(path, mode)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EEXIST' && (await isDirectory(path))) return
    if (code !== 'ENOENT' || (await isDirectory(parent))) throw error
    await makeDirectory(parent, files)
    await fs.mkdir(path, mode)
  }
  await files.syncDirectory(parent)
}

async function isDirectory(path: string): Promise<boolean> {
  const found = await fs.stat(path).catch(() => undefined)
  return found?.isDirectory() === true
}
