// Lets a store's own small writes use its ballast when another program has filled the disk: tombstones, index logs and state files.
import { Ballast } from '@backpack/system'
import { basename, dirname, join } from 'node:path'
import type { DiskFile, DiskFiles } from './disk-files.js'

/** More than a batch of tombstones. Uploads are refused from the first release on, so only those in flight can slip through. */
const volumeWriteBytesMax = 128 * 1024

/** Every version ignores a name that begins with a dot when it decides whether a directory is empty. */
export function ballastOf(storePath: string): Ballast {
  return new Ballast(join(storePath, '.ballast'))
}

export function withBallast(files: DiskFiles, storePath: string, ballast: Ballast): DiskFiles {
  const expendable = ['sizes', 'incoming'].map((folder) => join(storePath, folder))
  return {
    async open(path, flags) {
      if (flags === 'r' || expendable.includes(dirname(path))) return files.open(path, flags)
      const bytesMax = basename(path).endsWith('.volume') ? volumeWriteBytesMax : Number.POSITIVE_INFINITY
      return fileWithBallast(await ballast.retry(() => files.open(path, flags)), ballast, bytesMax)
    },
    syncDirectory: (path) => files.syncDirectory(path),
    rename: (from, to) => ballast.retry(() => files.rename(from, to)),
    remove: (path) => ballast.retry(() => files.remove(path)),
    space: (path) => files.space(path),
  }
}

function fileWithBallast(file: DiskFile, ballast: Ballast, bytesMax: number): DiskFile {
  return {
    read: (buffer, position) => file.read(buffer, position),
    readSync: (buffer, position) => file.readSync(buffer, position),
    write(buffers, position) {
      const write = () => file.write(buffers, position)
      const bytes = buffers.reduce((sum, { length }) => sum + length, 0)
      return bytes <= bytesMax ? ballast.retry(write, bytes) : write()
    },
    truncate: (sizeBytes) => file.truncate(sizeBytes),
    // A sync is never repeated: the second one could succeed although the data is lost.
    dataSync: () => file.dataSync(),
    size: () => file.size(),
    close: () => file.close(),
  }
}
