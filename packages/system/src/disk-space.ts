// How much room a disk has.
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
 * What the block counts of a file system are counted in. Node only tells the preferred size of a read. With FUSE the two differ, and so
 * with virtiofs, on which the folders of Docker Desktop are: there it is 256 times as much. The command is asked once for each path.
 */
export function unitBytesOf(path: string, preferredBytes: number): Promise<number> {
  let known = blockBytes.get(path)
  if (known === undefined) {
    known = promisify(execFile)('stat', ['-f', '-c', '%S', '--', path], { timeout: commandMsMax }).then(
      ({ stdout }) => Number(stdout) || preferredBytes,
      () => preferredBytes,
    )
    blockBytes.set(path, known)
  }
  return known
}
