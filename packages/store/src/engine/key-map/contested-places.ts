// The locations of needles whose names share a fingerprint. With this, a second pass over the index logs need not hash each name
// again.
import type { Place } from '../volume/needle-location.js'
import type { SomePlaces } from '../volume/volume-set.js'

/** Above this, it is faster to visit all records than to search for a location in each range of a volume. */
const searchedMax = 1_000
/** A store with many overwrites has more. Then all names are hashed again, which takes no memory. */
const placesMax = 2 ** 17

export class ContestedPlaces implements SomePlaces {
  readonly #offsetsByVolume = new Map<number, Set<number>>()
  #count = 0

  add({ volumeId, offsetBytes }: Place): void {
    if (this.#count > placesMax) return
    const offsets = this.#offsetsByVolume.get(volumeId)
    if (offsets === undefined) this.#offsetsByVolume.set(volumeId, new Set([offsetBytes]))
    else offsets.add(offsetBytes)
    if (++this.#count > placesMax) this.#offsetsByVolume.clear()
  }

  /** False only if no other needle has the fingerprint of the one at this location. */
  mayHave(place: Place): boolean {
    if (this.#count > placesMax) return true
    return this.#offsetsByVolume.get(place.volumeId)?.has(place.offsetBytes) === true
  }

  mayBeIn(volumeId: number, fromBytes: number, toBytes: number): boolean {
    if (this.#count > searchedMax) return true
    const offsets = [...(this.#offsetsByVolume.get(volumeId) ?? [])]
    return offsets.some((offset) => offset >= fromBytes && offset < toBytes)
  }
}
