// Data directories are for the user that runs the daemon: they hold photos, names and tokens.
import fs from 'node:fs'
import { chmod, stat, open, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { retryIfInUse } from './retry-if-in-use.js'

export const privateFileMode = 0o600
export const privateDirectoryMode = 0o700

/**
 * Restricts access to what an earlier version made world-readable with the usual umask. If others have no rights, somebody chose the
 * mode, perhaps for a group, and it stays. Never throws: only the owner can change a mode.
 */
export async function closeToOthers(path: string): Promise<void> {
  try {
    const { mode } = await stat(path)
    const closed = closedMode(mode)
    if (closed !== mode) await chmod(path, closed & 0o7777)
  } catch {
    // Whoever uses the path next gets the error, if it matters.
  }
}

/** The mode that closeToOthers() gives to a file with this one. On Windows, modes say nothing about other users. */
export function closedMode(mode: number): number {
  return (mode & 0o007) === 0 || process.platform === 'win32' ? mode : mode & ~0o077
}

/** For a small file with one writer. After a power cut it has the old content or the new. The new one is durable on return. */
export async function replacePrivateFile(path: string, content: string | Buffer): Promise<void> {
  const file = await open(`${path}.tmp`, 'w', privateFileMode)
  try {
    await file.writeFile(content)
    await file.sync()
  } finally {
    await file.close()
  }
  await retryIfInUse(() => rename(`${path}.tmp`, path))
  await syncDirectory(dirname(path))
}

/**
 * Makes the names in the directory durable. Windows flushes only handles with write access and answers EPERM here, so there it is left
 * to the journal of the file system.
 */
export async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return
  // Under Yarn's Plug'n'Play, a FileHandle cannot sync.
  const fd = await promisify(fs.open)(path, 'r')
  try {
    await promisify(fs.fsync)(fd)
  } catch (cause) {
    // An error of a file descriptor does not name the path.
    const { message, code, errno, syscall } = cause as NodeJS.ErrnoException
    throw Object.assign(new Error(`${message} '${path}'`, { cause }), { code, errno, syscall, path })
  } finally {
    await promisify(fs.close)(fd)
  }
}
