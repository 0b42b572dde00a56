// A window over a volume that moves forward in large reads. While one window is used, the next one is read. So the disk and the
// checksums work at the same time.
import { readFully } from '../disk/whole-io.js'
import { StoreError } from '../../errors.js'
import type { VolumeFile } from './volume-file.js'

const windowBytes = 4 * 1024 * 1024
/**
 * Free space before the bytes that are read ahead. If a window ends inside a needle, the beginning of that needle is copied
 * there.
 */
const roomBytes = 1024 * 1024 + 64 * 1024

interface ReadAhead {
  readonly start: number
  /** The bytes that were read begin after roomBytes free bytes. */
  readonly bytes: Promise<Buffer>
}

export class ScanWindow {
  readonly #volume: VolumeFile
  readonly limitBytes: number
  #bytes: Buffer = Buffer.alloc(0)
  #start = 0
  #ahead: ReadAhead | undefined

  /** `first` are bytes that the caller has read already. */
  constructor(volume: VolumeFile, limitBytes: number, first?: { start: number; bytes: Buffer }) {
    if (first !== undefined) [this.#start, this.#bytes] = [first.start, first.bytes]
    this.#volume = volume
    this.limitBytes = limitBytes
  }

  /**
   * Returns the bytes from `position` on. There are at least `wanted` of them unless the limit comes first. They are not
   * overwritten later.
   */
  async at(position: number, wanted: number): Promise<Buffer> {
    const end = Math.min(position + wanted, this.limitBytes)
    if (position < this.#start || end > this.#start + this.#bytes.length) await this.#moveTo(position, end)
    return this.#bytes.subarray(position - this.#start)
  }

  async #moveTo(position: number, end: number): Promise<void> {
    const ahead = this.#ahead
    this.#ahead = undefined
    const held = position < this.#start ? 0 : this.#start + this.#bytes.length - position
    const read = await ahead?.bytes
    const fits =
      ahead !== undefined &&
      read !== undefined &&
      held >= 0 &&
      held <= roomBytes &&
      ahead.start === position + held
    if (fits && end <= ahead.start + read.length - roomBytes) {
      this.#bytes.copy(read, roomBytes - held, this.#bytes.length - held)
      this.#bytes = read.subarray(roomBytes - held)
    } else {
      this.#bytes = (await this.#read(position, Math.max(end - position, windowBytes))).subarray(roomBytes)
    }
    this.#start = position
    const next = position + this.#bytes.length
    if (next >= this.limitBytes || end === position) return
    const bytes = this.#read(next, windowBytes)
    // A failure is thrown when the bytes are requested, and that may never happen.
    bytes.catch(() => undefined)
    this.#ahead = { start: next, bytes }
  }

  async #read(position: number, lengthBytes: number, freeBytes = roomBytes): Promise<Buffer> {
    const wanted = Math.max(0, Math.min(lengthBytes, this.limitBytes - position))
    const buffer = Buffer.allocUnsafeSlow(freeBytes + wanted)
    if (!this.#volume.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
    try {
      const read = await readFully(this.#volume.file, buffer.subarray(freeBytes), position)
      this.#volume.noteRead()
      return buffer.subarray(0, freeBytes + read)
    } finally {
      this.#volume.release()
    }
  }

  /** Returns the bytes that are on disk now, bypassing the window. */
  async now(position: number, lengthBytes: number): Promise<Buffer> {
    return this.#read(position, lengthBytes, 0)
  }

  /** The next bytes are read from the disk again. */
  async forget(): Promise<void> {
    await this.settle()
    this.#ahead = undefined
    this.#bytes = Buffer.alloc(0)
    this.#start = 0
  }

  /** Waits until the reading ahead is done. After that the volume may be closed. */
  async settle(): Promise<void> {
    await this.#ahead?.bytes.catch(() => undefined)
  }
}
