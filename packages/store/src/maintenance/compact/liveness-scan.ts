// Scans all index logs before a compaction, to find the tombstones that it need not move.
//
// A tombstone hides older needles in two places, and may be dropped only when neither has one:
//
// - On other nodes, which would copy the blob back. A replicator vouches for them with a time (replication/digest/tombstones.ts).
// - In this store's own volumes, from which the key map is rebuilt. Suppose volume 1 has `cat` and volume 2 its tombstone.
//   If compacting volume 2 dropped the tombstone, `cat` would be back after a restart. So the tombstone is moved, until a scan finds that
//   `cat` has left volume 1.
//
// The history needs a tombstone too, for as long as the retention lasts.
//
// Writes continue during the scan and the compaction. Whatever the scan has not seen, or cannot be sure of, is kept.
import { randomBytes } from 'node:crypto'
import {
  type CurrentNeedlesContext,
  indexedNeedles,
  standsAt,
} from '../../engine/index-scan/current-needles.js'
import type { Tombstones } from '../../replication/digest/tombstones.js'
import { hashKeyBytes, NameHash } from '../../engine/key-map/name-hash.js'
import type { StoreClock } from '../../engine/store-clock.js'
import { isErased } from '../../engine/volume/index-format.js'
import type { Place } from '../../engine/volume/needle-location.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import type { Needs } from './measure-volume.js'
import type { JudgedNeedle } from './replacement-times.js'
import { dueUntilMs, type TrashRulesContext } from './trash-rules.js'

const bitsPerName = 16
const bitsMin = 2 ** 16
/** 128 MiB. */
const bitsMax = 2 ** 30

export interface LivenessScanContext extends TrashRulesContext {
  readonly volumes: VolumeSet
  readonly tombstones: Tombstones
  readonly clock: StoreClock
}

interface ScanResult {
  /** All other nodes know the deletions before this time, in ms since 1970. */
  readonly safeBeforeMs: number
  /** The end offset of each volume at the time of the scan. Nothing is known about later needles. */
  readonly ends: ReadonlyMap<number, number>
  /** Deleted names that still have older needles. These would reappear when the key map is rebuilt. */
  readonly needTombstone: NameSet
}

export class LivenessScan implements Needs {
  readonly #context: LivenessScanContext
  #result: ScanResult | undefined
  /** Damaged regions may hide older needles that a later repair of the index log finds. */
  #hidesNeedles = false

  constructor(context: LivenessScanContext) {
    this.#context = context
  }

  /** Throws the errors of the key map. */
  async run(context: CurrentNeedlesContext): Promise<void> {
    const { volumes, tombstones, clock } = this.#context
    const safeBeforeMs = Math.min(tombstones.safeBeforeMs, clock.passedMs)
    const counted = context.keyMap.stats()
    if (safeBeforeMs === 0 || counted.tombstones === 0) return
    const hash = new NameHash(randomBytes(hashKeyBytes))
    const result = {
      safeBeforeMs,
      // Before the scan: whatever changes meanwhile counts as new.
      ends: new Map(volumes.all().map(({ id, file }) => [id, file.committedBytes])),
      needTombstone: new NameSet(hash, counted.tombstones),
    }
    for (const volume of volumes.living()) {
      for await (const { cursor, places, present } of indexedNeedles(context, volume, () => true)) {
        for (const [at, place] of places.entries()) {
          cursor.at = place
          const entry = present[at]
          if (entry === undefined || standsAt(cursor, entry)) continue
          if (entry.tombstone && !isErased(cursor)) result.needTombstone.add(cursor)
        }
      }
    }
    this.#result = result
    this.#hidesNeedles = volumes
      .all()
      .some(({ damagedRegions, index }) => damagedRegions > 0 || index.isDamaged)
  }

  /**
   * Whether the newest needle of a name must be kept. A tombstone that was written after the scan began is kept whatever its version: a
   * repair may have just copied one from last month, and the scan has not looked for the needles that it hides.
   */
  readonly isNeeded = (cursor: JudgedNeedle): boolean => {
    const result = this.#result
    if (!cursor.tombstone || result === undefined || this.#hidesNeedles) return true
    if (cursor.versionMs >= result.safeBeforeMs || isLater(result, cursor)) return true
    return cursor.versionMs > dueUntilMs(this.#context) || result.needTombstone.has(cursor)
  }

  hasExpired(expirySeconds: number): boolean {
    return this.#context.clock.hasCertainlyExpired(expirySeconds)
  }
}

function isLater({ ends }: ScanResult, { volumeId, offsetBytes }: Place): boolean {
  return offsetBytes >= (ends.get(volumeId) ?? 0)
}

/**
 * Stores very many names in little memory: a Bloom filter with one hash. A false positive only keeps a needle longer, and each scan has
 * a new hash key, so the next one is unlikely to repeat it.
 */
class NameSet {
  readonly #hash: NameHash
  readonly #bits: Uint8Array

  /** `names` is how many there may be; -1 if unknown. */
  constructor(hash: NameHash, names: number) {
    this.#hash = hash
    let bits = names === -1 ? bitsMax / 8 : bitsMin
    while (bits < names * bitsPerName && bits < bitsMax) bits *= 2
    this.#bits = new Uint8Array(bits / 8)
  }

  /** Adds the name of the record under the cursor. */
  add(cursor: JudgedNeedle): void {
    const bit = this.#bitOf(cursor)
    this.#bits[bit >>> 3] = (this.#bits[bit >>> 3] as number) | (1 << (bit & 7))
  }

  has(cursor: JudgedNeedle): boolean {
    const bit = this.#bitOf(cursor)
    return ((this.#bits[bit >>> 3] as number) & (1 << (bit & 7))) !== 0
  }

  #bitOf({ bytes, nameStart, nameEnd }: JudgedNeedle): number {
    this.#hash.hash(bytes, nameStart, nameEnd)
    return this.#hash.low & (this.#bits.length * 8 - 1)
  }
}
