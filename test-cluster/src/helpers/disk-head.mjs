// A model of a spinning disk. It has one head, serves reads in the order of their arrival, and charges for each seek and each byte.

/** @typedef {{ seekMs: number, bytesPerSecond: number }} DiskSpeed */

/** @type {DiskSpeed} */
export const spinningDisk = { seekMs: 10, bytesPerSecond: 150e6 }

export class DiskHead {
  /** When the last read ends, and its file. */
  freeAtMs = 0
  file = -1
  position = 0
  seeks = 0
  readBytes = 0
  /** How long all reads have kept the disk busy. */
  busyMs = 0

  /**
   * Queues a read, and returns how long its caller must wait. The head passes over a short gap instead of seeking.
   * @param {{ file: number, position: number, bytes: number, nowMs: number }} read @param {DiskSpeed} speed
   */
  charge({ file, position, bytes, nowMs }, { seekMs, bytesPerSecond }) {
    if (bytes === 0) return 0
    const isAhead = file === this.file && position >= this.position
    const moveMs = isAhead ? Math.min(seekMs, (1000 * (position - this.position)) / bytesPerSecond) : seekMs
    const costMs = moveMs + (1000 * bytes) / bytesPerSecond
    if (moveMs === seekMs) this.seeks++
    this.readBytes += bytes
    this.busyMs += costMs
    this.file = file
    this.position = position + bytes
    this.freeAtMs = Math.max(this.freeAtMs, nowMs) + costMs
    return this.freeAtMs - nowMs
  }
}
