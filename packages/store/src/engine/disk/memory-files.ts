// Files that exist only in memory, for what recovery must write while a store is opened for reading.
import type { DiskFile, DiskFiles } from './disk-files.js'

const done = () => Promise.resolve()

/** Each open() creates an empty file. */
export const memoryFiles: DiskFiles = {
  open: () => Promise.resolve(memoryFile()),
  syncDirectory: done,
  rename: done,
  remove: done,
  space: () => Promise.resolve({ freeBytes: 0, totalBytes: 0 }),
}

function memoryFile(): DiskFile {
  let memory = Buffer.alloc(0)
  let sizeBytes = 0
  const readSync = (buffer: Buffer, position: number) => memory.subarray(position, sizeBytes).copy(buffer)
  return {
    readSync,
    read: (buffer, position) => Promise.resolve(readSync(buffer, position)),
    write(buffers, position) {
      const bytes = Buffer.concat(buffers)
      sizeBytes = Math.max(sizeBytes, position + bytes.length)
      if (sizeBytes > memory.length) memory = Buffer.concat([memory], 2 * sizeBytes)
      return Promise.resolve(bytes.copy(memory, position))
    },
    truncate: () => Promise.reject(new Error('A file in memory only grows')),
    size: () => Promise.resolve(sizeBytes),
    dataSync: done,
    close: done,
  }
}
