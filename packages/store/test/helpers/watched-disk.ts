// Real files, and a list of what was read from them.
import { type DiskFile, type DiskFiles, nodeDiskFiles } from '../../src/engine/disk/disk-files.js'
import { superblockBytes } from '../../src/engine/volume/superblock.js'

export interface DiskRead {
  readonly path: string
  readonly position: number
  readonly lengthBytes: number
}

export class WatchedDisk implements DiskFiles {
  readonly reads: DiskRead[] = []
  /** Reads of this byte of a volume fail. */
  unreadableAt: number | undefined
  /** Called before the next needle is read, and then no more. */
  beforeRead: (() => Promise<void>) | undefined
  readonly syncDirectory = nodeDiskFiles.syncDirectory
  readonly rename = nodeDiskFiles.rename
  readonly remove = nodeDiskFiles.remove
  readonly space = nodeDiskFiles.space

  async open(path: string, flags: 'r' | 'r+' | 'wx+'): Promise<DiskFile> {
    const file = await nodeDiskFiles.open(path, flags)
    return {
      read: async (buffer, position) => {
        const { beforeRead } = this
        if (beforeRead !== undefined && path.endsWith('.volume') && position >= superblockBytes) {
          this.beforeRead = undefined
          await beforeRead()
        }
        this.reads.push({ path, position, lengthBytes: buffer.length })
        const { unreadableAt = -1 } = this
        if (path.endsWith('.volume') && position <= unreadableAt && unreadableAt < position + buffer.length)
          throw Object.assign(new Error('EIO: i/o error, read'), { code: 'EIO' })
        return file.read(buffer, position)
      },
      readSync: (buffer, position) => file.readSync(buffer, position),
      write: (buffers, position) => file.write(buffers, position),
      truncate: (sizeBytes) => file.truncate(sizeBytes),
      dataSync: () => file.dataSync(),
      size: () => file.size(),
      close: () => file.close(),
    }
  }

  /** The locations in volumes that were read since the last call. */
  takePositions(): number[] {
    const reads = this.reads.splice(0).filter(({ path }) => path.endsWith('.volume'))
    return reads.map(({ position }) => position)
  }
}
