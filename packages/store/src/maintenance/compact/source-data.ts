// The data of a large needle, as a file of its own. So it can be written to another volume like an upload that waits in a file.
import type { DiskFile } from '../../engine/disk/disk-files.js'

/** `atBytes` is where the data begins in its volume. */
export function dataAsFile(volume: DiskFile, atBytes: number, lengthBytes: number): DiskFile {
  const inside = (buffer: Buffer, position: number) =>
    buffer.subarray(0, Math.max(0, Math.min(buffer.length, lengthBytes - position)))
  const readOnly = () => Promise.reject(new Error('A needle that is moved is not written to'))
  return {
    read: (buffer, position) => volume.read(inside(buffer, position), atBytes + position),
    readSync: (buffer, position) => volume.readSync(inside(buffer, position), atBytes + position),
    size: () => Promise.resolve(lengthBytes),
    write: readOnly,
    truncate: readOnly,
    dataSync: () => Promise.resolve(),
    close: () => Promise.resolve(),
  }
}
