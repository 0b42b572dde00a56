// Reads volumes for a repair or a scan, which asks for needles in their order on the disk. While it asks for most of what it passes, the next
// blocks are read before they are needed. So the disk sees one ascending series of large reads, and works while the photos are sent.
import { noteGarbage, ReusedBuffers, usableMemoryBytes } from '@backpack/system'
import type { DiskShare } from './engine/disk/disk-share.js'
import { readFully } from './engine/disk/whole-io.js'
import type { VolumeFile } from './engine/volume/volume-file.js'

/** A spinning disk reads this much in the time of a seek, so a shorter gap is read rather than skipped. */
const gapBytesMax = 1536 * 1024
/** The same limit relative to the credit, so that a few scattered photos cost little more than their size. */
const gapTimesMax = 16
/** With less credit, nothing is read ahead. It is more than one batch, which proves no order yet. */
const aheadBytesMin = 3 * 1024 * 1024
/** A very slow disk gets smaller blocks, so that neither its clients nor the repair time out. */
const blockMsMax = 400
const blockBytesMin = 512 * 1024
/** The blocks are freed after this time without a read. */
const idleMs = 30_000
/** A read-ahead holds up to five blocks, and all of a process share a sixteenth of the memory. */
const blocksPerMemory = 5 * 16

/** Those of this process that hold blocks. */
const active = new Set<ReadAhead>()
let memoryBytes: number | undefined

/** Some bytes of a volume, and where they go. */
export interface WantedRange {
  readonly offsetBytes: number
  readonly into: Buffer
}

interface Block {
  readonly startBytes: number
  readonly endBytes: number
  /** Undefined if it could not be read, or was dropped before its turn. Never rejects. */
  readonly bytes: Promise<Buffer | undefined>
  readonly drop: () => void
}

export class ReadAhead {
  readonly #share: DiskShare
  readonly #blockBytesMax: number
  /** With the block in use and the last one begun, it holds about twice as much. */
  readonly #aheadBytesMax: number
  readonly #buffers = new ReusedBuffers()
  #volume: VolumeFile | undefined
  /** Adjacent parts of `#volume`, in order. They have only committed bytes, which change only when a replaced needle is erased. */
  #blocks: Block[] = []
  /** The end of the furthest range that was wanted in `#volume`. */
  #wantedEndBytes = 0
  /** How far to read ahead: the bytes that were wanted in order, less the long gaps between them. */
  #creditBytes = 0
  #blockBytes: number
  #lastCall: Promise<unknown> = Promise.resolve()
  #lastLoad: Promise<unknown> = Promise.resolve()
  #idleTimer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(share: DiskShare, blockBytesMax: number) {
    this.#share = share
    this.#blockBytes = this.#blockBytesMax = blockBytesMax
    this.#aheadBytesMax = 2 * blockBytesMax
  }

  /** Whether this position was just read, or is being read ahead. */
  covers(volume: VolumeFile, offsetBytes: number): boolean {
    const contains = ({ startBytes, endBytes }: Block) => startBytes <= offsetBytes && offsetBytes < endBytes
    return volume === this.#volume && this.#blocks.some(contains)
  }

  /**
   * Fills ranges that are in order and close to each other, up to the committed end of the volume. The caller is going to continue up to
   * `untilBytes`. Returns false if a block could not be read. The fault may be outside of the ranges, so read those separately then.
   */
  read(volume: VolumeFile, ranges: readonly WantedRange[], untilBytes = 0): Promise<boolean> {
    return this.#exclusively(async () => {
      try {
        return await this.#fill(volume, ranges, untilBytes)
      } finally {
        if (!this.#isClosed)
          this.#idleTimer = this.#idleTimer?.refresh() ?? setTimeout(this.#onIdle, idleMs).unref()
      }
    })
  }

  /** Frees the blocks. A read in flight keeps its volume open until it ends. */
  close(): void {
    this.#isClosed = true
    clearTimeout(this.#idleTimer)
    this.#onIdle()
  }

  async #fill(volume: VolumeFile, ranges: readonly WantedRange[], untilBytes: number): Promise<boolean> {
    if (ranges.some(({ offsetBytes }) => offsetBytes >= volume.committedBytes)) return false
    const startBytes = (ranges[0] as WantedRange).offsetBytes
    const endBytes = Math.max(...ranges.map(({ offsetBytes, into }) => offsetBytes + into.length))
    const loadFromBytes = this.#moveTo(volume, startBytes)
    this.#addCredit(ranges)
    noteGarbage(endBytes - startBytes)
    this.#loadAhead(volume, { loadFromBytes, endBytes, untilBytes })
    for (const block of this.#blocks) {
      if (block.startBytes >= endBytes) break
      const bytes = await block.bytes
      if (bytes === undefined) return false
      for (const range of ranges) copyOverlap(bytes, block.startBytes, range)
    }
    return true
  }

  /** No block may be dropped while a call copies from it. */
  #exclusively<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const result = this.#lastCall.then(work)
    this.#lastCall = result.catch(() => undefined)
    return result
  }

  readonly #onIdle = (): void => {
    this.#idleTimer = undefined
    void this.#exclusively(() => {
      if (this.#idleTimer !== undefined) return
      this.#dropBefore(Number.POSITIVE_INFINITY)
      this.#volume = undefined
      active.delete(this)
    })
  }

  /** Drops the blocks that are not needed any more. Returns where the next block begins. */
  #moveTo(volume: VolumeFile, offsetBytes: number): number {
    const skippedBytes = this.#distanceTo(volume, offsetBytes)
    this.#creditBytes = Math.max(0, this.#creditBytes - Math.max(0, skippedBytes - gapBytesMax))
    const loadedEndBytes = this.#blocks.at(-1)?.endBytes ?? 0
    const isNear = offsetBytes - loadedEndBytes <= Math.min(gapBytesMax, gapTimesMax * this.#creditBytes)
    if (volume === this.#volume && Number.isFinite(skippedBytes) && isNear) {
      this.#dropBefore(offsetBytes)
      return loadedEndBytes
    }
    this.#dropBefore(Number.POSITIVE_INFINITY)
    this.#volume = volume
    active.add(this)
    this.#wantedEndBytes = offsetBytes
    return offsetBytes
  }

  /** From the last wanted byte. Infinite if the position is before the blocks. */
  #distanceTo(volume: VolumeFile, offsetBytes: number): number {
    const [first] = this.#blocks
    const last = this.#volume
    if (last === undefined || first === undefined) return Number.POSITIVE_INFINITY
    if (volume.id > last.id) return last.committedBytes - this.#wantedEndBytes + offsetBytes
    const isAhead = volume === last && offsetBytes >= first.startBytes
    return isAhead ? offsetBytes - this.#wantedEndBytes : Number.POSITIVE_INFINITY
  }

  #addCredit(ranges: readonly WantedRange[]): void {
    for (const { offsetBytes, into } of ranges) {
      const newBytes = Math.min(into.length, offsetBytes + into.length - this.#wantedEndBytes)
      if (newBytes <= 0) continue
      this.#creditBytes = Math.min(this.#aheadBytesMax, this.#creditBytes + newBytes)
      this.#wantedEndBytes = offsetBytes + into.length
    }
  }

  #dropBefore(offsetBytes: number): void {
    while (this.#blocks[0] !== undefined && this.#blocks[0].endBytes <= offsetBytes)
      this.#blocks.shift()?.drop()
  }

  #loadAhead(
    volume: VolumeFile,
    { loadFromBytes, endBytes, untilBytes }: { loadFromBytes: number; endBytes: number; untilBytes: number },
  ): void {
    const likelyBytes = this.#creditBytes < aheadBytesMin ? 0 : this.#creditBytes
    const neededEndBytes = Math.max(endBytes, untilBytes)
    const shareBytes = blockShareBytes()
    const aheadBytes = Math.min(
      this.#aheadBytesMax,
      2 * shareBytes,
      Math.max(likelyBytes, neededEndBytes - endBytes),
    )
    const { committedBytes } = volume
    for (let at = loadFromBytes; at < Math.min(committedBytes, endBytes + aheadBytes);) {
      const bytes = Math.min(
        this.#blockBytes,
        shareBytes,
        committedBytes - at,
        Math.max(likelyBytes, neededEndBytes - at),
      )
      this.#blocks.push(this.#load(volume, at, bytes))
      at += bytes
    }
  }

  /** One block is read at a time. The kernel splits large reads, so two at once would make the head jump between them. */
  #load(volume: VolumeFile, startBytes: number, lengthBytes: number): Block {
    let isDropped = false
    const read = async () => {
      if (isDropped || !volume.acquire()) return undefined
      try {
        const buffer = this.#buffers.take(lengthBytes)
        const startedAtMs = performance.now()
        const readBytes = await readFully(volume.file, buffer, startBytes)
        const factor = performance.now() - startedAtMs > blockMsMax ? 0.5 : 1.25
        this.#blockBytes = Math.min(
          this.#blockBytesMax,
          Math.max(blockBytesMin, Math.floor(this.#blockBytes * factor)),
        )
        return readBytes === lengthBytes ? buffer : undefined
      } finally {
        volume.release()
      }
    }
    const bytes = this.#lastLoad.then(() => this.#share.run(read)).catch(() => undefined)
    // It must not keep the last buffer alive.
    this.#lastLoad = bytes.then(() => undefined)
    const drop = () => {
      isDropped = true
      void bytes.then((buffer) => buffer && this.#buffers.giveBack(buffer))
    }
    return { startBytes, endBytes: startBytes + lengthBytes, bytes, drop }
  }
}

/** A power of two, because buffers have such sizes. */
function blockShareBytes(): number {
  memoryBytes ??= usableMemoryBytes()
  return Math.max(blockBytesMin, 2 ** Math.floor(Math.log2(memoryBytes / blocksPerMemory / active.size)))
}

function copyOverlap(block: Buffer, startBytes: number, { offsetBytes, into }: WantedRange): void {
  const at = offsetBytes - startBytes
  if (at < block.length && at + into.length > 0) block.copy(into, Math.max(0, -at), Math.max(0, at))
}
