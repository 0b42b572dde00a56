// Removes a volume when nothing in it is needed any more, and finds out whether that is so.
import { noteProgress } from '@backpack/system'
import type { BlobFinder } from '../../engine/blob/blob-finder.js'
import { holdsPresentBlob } from '../../engine/blob/present-in-damage.js'
import type { VolumeWriter } from '../../engine/blob/volume-writer.js'
import {
  type CurrentNeedles,
  currentNeedles,
  type CurrentNeedlesContext,
} from '../../engine/index-scan/current-needles.js'
import { StoreError } from '../../errors.js'
import type { KeyMap } from '../../engine/key-map/key-map.js'
import { DamagedNeedles } from '../../engine/volume/damaged-needles.js'
import type { Volume } from '../../engine/volume/volume.js'
import type { VolumeSet } from '../../engine/volume/volume-set.js'
import { measureVolume } from './measure-volume.js'
import type { LivenessScan } from './liveness-scan.js'

export interface VolumeRemoverContext {
  readonly volumes: VolumeSet
  readonly keyMap: KeyMap
  readonly liveness: LivenessScan
  readonly finder: BlobFinder
  /** All writers that may be appending to a volume. */
  readonly writers: readonly VolumeWriter[]
  /** Each index reads what it needs of a volume. That throws only the reason of the signal. */
  readonly indexes: readonly { release(volume: Volume, signal: AbortSignal): Promise<void> }[]
}

export class VolumeRemover {
  readonly #context: VolumeRemoverContext

  constructor(context: VolumeRemoverContext) {
    this.#context = context
  }

  /**
   * Whether everything in the volume is durably stored in other volumes. Throws KEY_MAP_AWAY, the reason of the signal and the errors
   * of sync().
   */
  async isEmptied(volume: Volume, signal?: AbortSignal): Promise<boolean> {
    const { keyMap } = this.#context
    // A Redis that takes no writes may lack the newest needles of this volume.
    keyMap.requireWritable?.()
    if (!keyMap.ready()) throw new StoreError('KEY_MAP_AWAY', 'The key map is waiting for Redis')
    const { liveNeedles } = await measureVolume(currentContext(keyMap, signal), volume, {
      needs: this.#context.liveness,
    })
    if (liveNeedles > 0 || (await this.#hidesBlobs(volume)) || volume.index.isDamaged) return false
    return this.#isReplacedForGood(volume)
  }

  /** A power cut leaves damage where unacknowledged photos were being written. Such damage need not be preserved. */
  async #hidesBlobs(volume: Volume): Promise<boolean> {
    if (volume.damagedRegions === 0) return false
    if (!volume.file.acquire()) return true
    try {
      for await (const region of volume.index.records(({ damage }) => damage))
        if (await holdsPresentBlob(volume.file, this.#context.finder, region)) return true
      return false
    } catch {
      // Unreadable bytes may be anything.
      return true
    } finally {
      volume.file.release()
    }
  }

  /** With durability 'os', a power cut could otherwise lose both a needle and the one that it replaced. */
  async #isReplacedForGood(volume: Volume): Promise<boolean> {
    for (const writer of this.#context.writers) await writer.sync()
    // What a sealed volume did not sync is lost at the next start.
    const isLosing = ({ file }: Volume) => file.sealed && file.syncedBytes < file.committedBytes
    return !this.#context.volumes.all().some((other) => other !== volume && isLosing(other))
  }

  /** Returns false if something in it is needed. Throws the errors of isEmptied() and of the disk. */
  async remove(volume: Volume, signal: AbortSignal): Promise<boolean> {
    if (!(await this.isEmptied(volume))) return false
    const { keyMap, volumes } = this.#context
    for (const index of this.#context.indexes) await index.release(volume, signal)
    await keyMap.forgetVolume?.(volume.id)
    // A reader of an index log can read it to its end, even after the volume was removed.
    const tombstones = currentNeedles(currentContext(keyMap), volume, (cursor) => cursor.tombstone)
    try {
      const first = await tombstones.next()
      await volumes.remove(volume)
      // A name whose tombstone has no volume is unknown all the same. It only takes space, until the key map is rebuilt.
      await forgetNames(keyMap, first, tombstones).catch(() => undefined)
    } finally {
      await tombstones.return()
    }
    return true
  }
}

async function forgetNames(
  keyMap: KeyMap,
  first: IteratorResult<CurrentNeedles, void>,
  others: AsyncGenerator<CurrentNeedles, void, undefined>,
): Promise<void> {
  for (let some = first; some.done !== true; some = await others.next()) {
    const { cursor, places } = some.value
    const forgotten = places.map(async (place) => {
      cursor.at = place
      const { bytes, nameStart, nameEnd, volumeId, offsetBytes, lengthBytes } = cursor
      const name = Buffer.from(bytes.subarray(nameStart, nameEnd))
      await keyMap.forget?.(name, { volumeId, offsetBytes, lengthBytes, tombstone: true })
    })
    await Promise.all(forgotten)
  }
}

/** Damaged needles count: what they replaced must not reappear. A damaged log keeps its volume, and must not stop work on the others. */
export function currentContext(keyMap: KeyMap, signal?: AbortSignal): CurrentNeedlesContext {
  const throwIfStopped = () => {
    signal?.throwIfAborted()
    noteProgress(signal)
  }
  return { keyMap, damaged: new DamagedNeedles(), throwIfStopped, acceptsDamagedLog: true }
}
