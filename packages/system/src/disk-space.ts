// The free and total space of a disk, and the guard of its reserve.
import { execFile } from 'node:child_process'
import { statfs } from 'node:fs/promises'
import { promisify } from 'node:util'

const fuseType = 0x65735546
const commandMsMax = 5_000
const blockBytes = new Map<string, Promise<number>>()
const refreshMs = 1_000

export interface DiskSpace {
  readonly freeBytes: number
  readonly totalBytes: number
}

export interface GuardedDisk {
  look(): Promise<{ freeBytes: number; totalBytes: number }>
  /** How much always stays free on a disk of this size. */
  reserveBytes(totalBytes: number): number
  /** The part of the reserve that urgent writes may use. Default: none. */
  urgentBytes?(totalBytes: number): number
  /** Makes the error for bytes that would use the reserve. */
  full(details: { availableBytes: number; neededBytes: number }): Error
}

/** Whether the error, or one of its causes, says that a disk is full or that a quota is exceeded. */
export function isDiskFull(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false
  const { code, cause } = error as NodeJS.ErrnoException
  return code === 'ENOSPC' || code === 'EDQUOT' || code === 'DISK_FULL' || isDiskFull(cause)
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

/** Keeps a reserve of free disk space, for whoever else needs the disk: recovery and index logs of a store, other programs. */
export class SpaceGuard {
  readonly #disk: GuardedDisk
  #availableBytes = Number.POSITIVE_INFINITY
  #totalBytes = 0
  #urgentBytes = 0
  /** Bytes that were released, but that the disk still counts as used. */
  #removedBytes = 0
  #claimedBytes = 0
  /** Bytes that were claimed, and that the disk may not count yet. */
  #unwrittenBytes = 0
  /** Only grows. */
  #settledBytes = 0
  #checkedAtMs = 0
  #checking: Promise<void> | undefined

  constructor(disk: GuardedDisk) {
    this.#disk = disk
  }

  /** How many bytes may still be written before the reserve is reached. After refresh(), this is at most 1 s old. */
  get availableBytes(): number {
    return this.#availableBytes
  }

  /** What was claimed and has not been given back. */
  get claimedBytes(): number {
    return this.#claimedBytes
  }

  get totalBytes(): number {
    return this.#totalBytes
  }

  /** Measures the disk if the last measurement is older than a second. Returns undefined if there is nothing to wait for. */
  refresh(): Promise<void> | undefined {
    // The clock may have been set back.
    if (Math.abs(Date.now() - this.#checkedAtMs) < refreshMs) return undefined
    this.#checking ??= this.#measure().finally(() => {
      this.#checking = undefined
    })
    return this.#checking
  }

  async #measure(): Promise<void> {
    const settledBefore = this.#settledBytes
    const { freeBytes, totalBytes } = await this.#disk.look()
    this.#totalBytes = totalBytes
    // The figure may lack any write that has overlapped with the measurement. One that it includes counts twice until the next one.
    const unseenBytes = this.#unwrittenBytes + this.#settledBytes - settledBefore
    const certainBytes = freeBytes - unseenBytes - this.#disk.reserveBytes(totalBytes)
    // It may also include a file that is being removed, so such a file only preserves what was available before.
    this.#availableBytes = Math.max(
      certainBytes,
      Math.min(this.#availableBytes, certainBytes + this.#removedBytes),
    )
    this.#urgentBytes = this.#disk.urgentBytes?.(totalBytes) ?? 0
    this.#checkedAtMs = Date.now()
  }

  /** A write has found the disk full. Nothing is available until the next measurement. */
  noteFull(): void {
    this.#availableBytes = Math.min(this.#availableBytes, 0)
    this.#urgentBytes = 0
  }

  /** Counts bytes that are about to be written. Throws like check(). Otherwise settle() must follow. */
  claim(bytes: number, isUrgent = false): void {
    this.check(bytes, isUrgent)
    this.#availableBytes -= bytes
    this.#claimedBytes += bytes
    this.#unwrittenBytes += bytes
  }

  /** The write of these claimed bytes has succeeded or failed. From now on, the disk itself tells what it has used. */
  settle(bytes: number): void {
    this.#unwrittenBytes -= bytes
    this.#settledBytes += bytes
  }

  /** Throws the error from `full()` if this many bytes would use the reserve, or more of it than an urgent write may. */
  check(bytes: number, isUrgent = false): void {
    // An urgent write without data is as small as a deletion, which a full disk takes too.
    if (isUrgent && bytes === 0) return
    if (bytes <= this.#availableBytes + (isUrgent ? this.#urgentBytes : 0)) return
    throw this.#disk.full({ availableBytes: Math.floor(this.#availableBytes), neededBytes: bytes })
  }

  /** Counts the bytes of a file as free, although it is still there. removed() must follow. */
  giveBack(bytes: number): void {
    this.#availableBytes += bytes
    this.#claimedBytes -= bytes
    this.#removedBytes += bytes
  }

  /** The file is gone. */
  removed(bytes: number): void {
    this.#removedBytes -= bytes
  }
}
