// Gives a key map access to the index logs and volumes, so that it can fill itself.
import { StoreError } from '../../errors.js'
import type { OpeningProgress } from '../opening-progress.js'
import type { IndexCursor, IndexRecord } from '../volume/index-format.js'
import { nameOf, rankOf, readNeedle } from '../volume/needle-reader.js'
import type { SomePlaces, VolumeSet } from '../volume/volume-set.js'
import type { LocationSource, RankedName, VolumeRange } from './key-map.js'
import type { NeedleLocation, Place } from '../volume/needle-location.js'

export class LocationIndex implements LocationSource {
  readonly #volumes: VolumeSet
  readonly #progress: OpeningProgress | undefined

  constructor(volumes: VolumeSet, progress?: OpeningProgress) {
    this.#progress = progress
    this.#volumes = volumes
  }

  isDamaged(place: Place): boolean {
    return this.#volumes.isLost(place)
  }

  get recordCount(): number {
    return this.#volumes.all().reduce((sum, { index }) => sum + index.recordCount, 0)
  }

  forEach(visit: (cursor: IndexCursor) => void, places?: SomePlaces): Promise<void> {
    return this.#volumes.forEachRecord(visit, places, (bytes) => this.#progress?.noteLoaded(bytes))
  }

  async *pages(
    { volumeId, fromBytes, toBytes }: VolumeRange,
    recordsMax: number,
  ): AsyncGenerator<readonly IndexRecord[], void, undefined> {
    const volume = this.#volumes.get(volumeId)
    if (volume === undefined) return
    const isWanted = ({ offsetBytes, damage }: IndexCursor) =>
      offsetBytes >= fromBytes && offsetBytes < toBytes && !damage
    let page: IndexRecord[] = []
    for await (const record of volume.index.records(isWanted)) {
      page.push(record)
      if (page.length < recordsMax) continue
      yield page
      this.#progress?.report()
      page = []
    }
    if (page.length > 0) yield page
    this.#progress?.noteLoaded(volume.index.sizeBytes)
  }

  ends(): ReadonlyMap<number, number> {
    return new Map(this.#volumes.all().map(({ id, file }) => [id, file.committedBytes]))
  }

  async needleAt(entry: NeedleLocation): Promise<RankedName | undefined> {
    const volume = this.#volumes.get(entry.volumeId)
    if (volume === undefined) return undefined
    if (!volume.file.acquire()) throw new StoreError('STORE_CLOSED', 'The store is closed')
    try {
      const needle = await readNeedle(volume.file, entry, { name: undefined, withData: false })
      return typeof needle === 'string'
        ? undefined
        : { name: nameOf(needle), kind: needle.header.kind, ...rankOf(needle) }
    } finally {
      volume.file.release()
    }
  }

  async recordAt({ volumeId, offsetBytes }: NeedleLocation): Promise<RankedName | undefined> {
    return this.#volumes.get(volumeId)?.index.recordAt(offsetBytes)
  }
}
