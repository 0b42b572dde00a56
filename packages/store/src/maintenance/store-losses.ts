// Lists and counts the names whose newest version this store cannot serve, and the writes that recovery has rolled back.
import { type Loss, type LossPage, lossesPerPageMax, type RolledBackWrite } from '@backpack/protocol'
import type { BlobFinder } from '../engine/blob/blob-finder.js'
import type { BlobWriter } from '../engine/blob/blob-writer.js'
import { checkVersion } from '../engine/blob/put-rules.js'
import { currentNeedles } from '../engine/index-scan/current-needles.js'
import { isRecent, readRolledBack } from '../engine/recovery/rolled-back.js'
import { parseCursor } from '../engine/scan.js'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { encodeName } from '../engine/volume/blob-name.js'
import { formatVersion } from '../engine/volume/blob-version.js'
import type { IndexCursor } from '../engine/volume/index-format.js'
import { isLossMarker } from '../engine/volume/loss-markers.js'
import { isSamePlace, type Place } from '../engine/volume/needle-location.js'
import type { Volume } from '../engine/volume/volume.js'
import type { StoreContext } from '../open-context.js'
import type { StoreState } from '../store-state.js'
import { currentContext } from './compact/volume-remover.js'
import { type DamagedBlobs, damagedNamesMax } from './scrub/damage-report.js'

/** Markers expire without any write, so a count is repeated after this time. */
const countAgeMsMax = 60_000
/** While a lost volume is refilled, its count changes all the time. So a count is reused for this long for each marker. */
const reuseMsPerMarker = 0.02

export interface StoreLossesContext extends Pick<StoreContext, 'options' | 'volumes' | 'keyMap'> {
  readonly finder: BlobFinder
  readonly blobs: BlobWriter
  readonly state: StoreState
}

interface Counted extends DamagedBlobs {
  readonly revision: number
  /** On the clock of performance.now(). */
  readonly atMs: number
}

export class StoreLosses {
  readonly #context: StoreLossesContext
  readonly #counted = new WeakMap<Volume, Counted>()
  /** With the older needle that each name had when it was last read. */
  #rolledBack: Map<RolledBackWrite, Place | undefined> | undefined

  constructor(context: StoreLossesContext) {
    this.#context = context
  }

  /** Lists the current markers and damaged needles, in the order of the volumes. Throws INVALID_OPTIONS, STORE_CLOSED and KEY_MAP_AWAY. */
  async page({
    after,
    limit = lossesPerPageMax,
  }: {
    after?: string | undefined
    limit?: number | undefined
  } = {}): Promise<LossPage> {
    const { volumes } = this.#context
    const from = parseCursor(after)
    const losses: Loss[] = []
    const damagedIds = new Set(volumes.damaged.places().map(({ volumeId }) => volumeId))
    for (const volume of volumes.all().sort((one, other) => one.id - other.id)) {
      if (volume.id < from.volumeId || (volume.index.markers.count === 0 && !damagedIds.has(volume.id)))
        continue
      const fromBytes = volume.id === from.volumeId ? from.endBytes : 0
      const isWanted = (cursor: IndexCursor) => cursor.offsetBytes >= fromBytes && volumes.isLost(cursor)
      for await (const cursor of this.#current(volume, isWanted)) {
        if (losses.length >= limit) return { losses, next: `${volume.id}:${cursor.offsetBytes}` }
        const { versionHex: version, tombstone, expirySeconds } = cursor
        losses.push({
          name: nameAt(cursor),
          version,
          tombstone,
          expirySeconds,
          isMarked: isLossMarker(cursor),
        })
      }
    }
    return { losses }
  }

  /** Marks a version as lost. Returns false if the store has that version or a newer one. Resolves and throws like Store.delete(). */
  async record(name: string, version: bigint, expirySeconds = 0): Promise<boolean> {
    const { state, blobs, volumes } = this.#context
    state.requireWritable()
    checkVersion(version)
    const isRecorded = await blobs.markLost({ name: encodeName(name), version, expirySeconds })
    if (isRecorded) volumes.markersNoted++
    return isRecorded
  }

  /** Adds the names that have a current marker. Never rejects. */
  async addMarked(damaged: DamagedBlobs): Promise<DamagedBlobs> {
    let { count, names } = damaged
    for (const volume of this.#context.volumes.all()) {
      const { markers } = volume.index
      if (markers.count === 0) continue
      // A marker that could not be looked up counts as current.
      const marked = await this.#count(volume).catch(
        () => this.#counted.get(volume) ?? { count: markers.count, names: [] },
      )
      count += marked.count
      names = [...names, ...marked.names].slice(0, damagedNamesMax)
    }
    return { count, names }
  }

  /** Leaves out the names that have got that version or a newer one since. */
  async rolledBack(): Promise<RolledBackWrite[]> {
    const { options, keyMap, finder } = this.#context
    try {
      this.#rolledBack ??= new Map(readRolledBack(options).map((write) => [write, undefined]))
      for (const [write, place] of this.#rolledBack) {
        const name = Buffer.from(write.name)
        if (place !== undefined && isSamePlace(place, await keyMap.find(name))) continue
        const present = await finder.present(name)
        if (present === undefined) continue
        if (formatVersion(present.rank.version) >= write.version) this.#rolledBack.delete(write)
        else this.#rolledBack.set(write, present.entry)
      }
    } catch {
      // The key map is unreachable, or the store is closed. The next call tries again.
    }
    return [...(this.#rolledBack?.keys() ?? [])].filter(isRecent)
  }

  async #count(volume: Volume): Promise<DamagedBlobs> {
    const { revision } = volume.index.markers
    const last = this.#counted.get(volume)
    if (last !== undefined) {
      const ageMs = performance.now() - last.atMs
      if (last.revision === revision && (last.count === 0 || ageMs < countAgeMsMax)) return last
      if (last.count > lossesPerPageMax && ageMs < last.count * reuseMsPerMarker) return last
    }
    const { damaged } = this.#context.volumes
    const names: string[] = []
    let count = 0
    for await (const cursor of this.#current(volume, (each) => isLossMarker(each) && !damaged.has(each)))
      if (count++ < damagedNamesMax) names.push(nameAt(cursor))
    this.#counted.set(volume, { count, names, revision, atMs: performance.now() })
    return { count, names }
  }

  async *#current(volume: Volume, isWanted: (cursor: IndexCursor) => boolean): AsyncGenerator<IndexCursor> {
    const { keyMap, state } = this.#context
    const throwIfStopped = () => state.requireReadable()
    throwIfStopped()
    const context = { ...currentContext(keyMap), throwIfStopped, acceptsDamagedLog: false }
    for await (const { cursor, places } of currentNeedles(context, volume, isWanted)) {
      for (const place of places) {
        cursor.at = place
        if (!hasExpired(cursor.expirySeconds)) yield cursor
      }
    }
    throwIfStopped()
  }
}

function nameAt({ bytes, nameStart, nameEnd }: IndexCursor): string {
  return bytes.toString('utf8', nameStart, nameEnd)
}
