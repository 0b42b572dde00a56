// The free and total space of a disk.
import { execFile } from 'node:child_process'
import { statfs } from 'node:fs/promises'
import { promisify } from 'node:util'

const fuseType = 0x65735546
const commandMsMax = 5_000
const blockBytes = new Map<string, Promise<number>>()

export interface DiskSpace {
  readonly freeBytes: number
  readonly totalBytes: number
}

export async function spaceOf(path: string): Promise<DiskSpace> {
  const { type, bavail, blocks, bsize } = await statfs(path)
  const unitBytes = type === fuseType ? await unitBytesOf(path, bsize) : bsize
  return { freeBytes: bavail * unitBytes, totalBytes: blocks * unitBytes }
}

/**
 * The unit of a file system's block counts. Node reports only the preferred read size. The two differ with FUSE, and so with virtiofs,
 * which holds the folders of Docker Desktop: there the read size is 256 times the unit. The command runs once for each path.
 */
export function unitBytesOf(path: string, preferredBytes: number): Promise<number> {
  let cached = blockBytes.get(path)
  if (cached === undefined) {
    cached = promisify(execFile)('stat', ['-f', '-c', '%S', '--', path], { timeout: commandMsMax }).then(
      ({ stdout }) => Number(stdout) || preferredBytes,
      () => preferredBytes,
    )
    blockBytes.set(path, cached)
  }
  return cached
}
