// Real files without the thread pool, which costs several times as much as a call on a file in memory. A call still takes effect later
// than it is made, and ends later than that, so that calls overtake each other. Syncs do nothing.
import fs from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { privateFileMode } from '@backpack/system'
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import type { DiskFiles } from '../../src/engine/disk/disk-files.js'
import { unsyncedFiles } from './unsynced-files.js'

export function threadlessFiles(random: SeededRandom): DiskFiles {
  const later = async <T>(call: () => T): Promise<T> => {
    do await setImmediate()
    while (random.chance(0.3))
    const result = call()
    while (random.chance(0.3)) await setImmediate()
    return result
  }
  return {
    ...unsyncedFiles,
    async open(path, flags) {
      const fd = await later(() => fs.openSync(path, flags, privateFileMode))
      const readSync = (buffer: Buffer, position: number) =>
        fs.readSync(fd, buffer, 0, buffer.length, position)
      return {
        readSync,
        read: (buffer, position) => later(() => readSync(buffer, position)),
        write: (buffers, position) => later(() => fs.writevSync(fd, buffers, position)),
        truncate: (sizeBytes) => later(() => fs.ftruncateSync(fd, sizeBytes)),
        dataSync: () => Promise.resolve(),
        size: () => later(() => fs.fstatSync(fd).size),
        close: () => later(() => fs.closeSync(fd)),
      }
    },
    rename: (from, to) => later(() => fs.renameSync(from, to)),
    remove: (path) => later(() => fs.rmSync(path, { force: true })),
  }
}
