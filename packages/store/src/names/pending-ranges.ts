// The parts of the volumes whose attributes are still to be read. They change in the same writes as the entries.
import {
  type Batch,
  binary,
  type Checkpoints,
  decodeJson,
  encodeJson,
  markKey,
} from '../indexes/checkpoints.js'
import type { WorkFigures } from '../indexes/index-kind.js'

export interface VolumeRange {
  readonly volumeId: number
  readonly fromBytes: number
  readonly toBytes: number
}

interface PendingRange extends VolumeRange {
  /** How many of its entries are pending. It is an estimate once a part of the range has been read. */
  readonly entries: number
}

/** After a failed write, the index is opened again, so these methods need not wait for the write of their batch. */
export class PendingRanges {
  /** How many entries have become pending since the last time that none was. */
  total: number
  readonly #ranges = new Map<number, PendingRange>()
  #left = 0

  constructor(total: number) {
    this.total = total
  }

  /** Throws the errors of LevelDB, and IndexDamaged. */
  async load({ database }: Checkpoints): Promise<void> {
    const keys = { gte: markKey(0), lt: markKey(1), ...binary }
    for await (const [key, value] of database.iterator<Buffer, Buffer>(keys)) {
      const range = decodeJson(key, value) as PendingRange
      this.#ranges.set(range.volumeId, range)
      this.#left += range.entries
    }
  }

  get first(): VolumeRange | undefined {
    return this.#ranges.values().next().value
  }

  /** Undefined if nothing is pending. */
  get figures(): WorkFigures | undefined {
    return this.#ranges.size === 0 ? undefined : { done: this.total - this.#left, total: this.total }
  }

  add(batch: Batch, added: PendingRange): void {
    const known = this.#ranges.get(added.volumeId) ?? { ...added, entries: 0 }
    this.total += added.entries
    this.#set(batch, {
      volumeId: added.volumeId,
      fromBytes: Math.min(known.fromBytes, added.fromBytes),
      toBytes: Math.max(known.toBytes, added.toBytes),
      entries: known.entries + added.entries,
    })
  }

  /** The index may have been rebuilt while `read` was being read. So it counts only if nothing before it is pending. */
  remove(batch: Batch, read: VolumeRange): void {
    const known = this.#ranges.get(read.volumeId)
    if (known === undefined || read.fromBytes > known.fromBytes || read.toBytes <= known.fromBytes) return
    const leftRatio = Math.max(0, known.toBytes - read.toBytes) / (known.toBytes - known.fromBytes)
    this.#set(batch, { ...known, fromBytes: read.toBytes, entries: Math.ceil(known.entries * leftRatio) })
    if (this.#ranges.size === 0) this.total = 0
  }

  /** The key sorts among the marks of volume 0, which does not exist. */
  #set(batch: Batch, range: PendingRange): void {
    const { volumeId, entries } = range
    const key = Buffer.concat([markKey(0), markKey(volumeId).subarray(1)])
    this.#left += entries - (this.#ranges.get(volumeId)?.entries ?? 0)
    if (entries === 0) {
      this.#ranges.delete(volumeId)
      batch.del(key, binary)
    } else {
      this.#ranges.set(volumeId, range)
      batch.put(key, encodeJson(key, range), binary)
    }
  }
}
