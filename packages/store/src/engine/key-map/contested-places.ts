// The locations of the needles whose names share a fingerprint. With them, the second pass of a load reads only the logs that have such
// a needle, and hashes no other name. A location takes 4 to 8 bytes, outside the heap.
import type { Place } from '../volume/needle-location.js'
import type { SomePlaces } from '../volume/volume-set.js'

interface Offsets {
  values: Uint32Array
  count: number
  /** Where the last search ended. */
  at: number
}

export class ContestedPlaces implements SomePlaces {
  readonly #byVolume = new Map<number, Offsets>()
  #searchedId = -1
  #searched: Offsets | undefined

  add({ volumeId, offsetBytes }: Place): void {
    let offsets = this.#byVolume.get(volumeId)
    if (offsets === undefined) {
      offsets = { values: new Uint32Array(16), count: 0, at: 0 }
      this.#byVolume.set(volumeId, offsets)
    } else if (offsets.count === offsets.values.length) {
      const grown = new Uint32Array(2 * offsets.count)
      grown.set(offsets.values)
      offsets.values = grown
    }
    offsets.values[offsets.count++] = offsetBytes
  }

  /** Call it between the last add() and the first search. */
  sort(): void {
    for (const { values, count } of this.#byVolume.values()) values.subarray(0, count).sort()
  }

  /** It is exact, and fast if each range is close to the one before. */
  mayBeIn(volumeId: number, fromBytes: number, toBytes: number): boolean {
    if (volumeId !== this.#searchedId) this.#searched = this.#byVolume.get((this.#searchedId = volumeId))
    const offsets = this.#searched
    if (offsets === undefined) return false
    const { values, count } = offsets
    let { at } = offsets
    while (at > 0 && (values[at - 1] as number) >= fromBytes) at--
    while (at < count && (values[at] as number) < fromBytes) at++
    offsets.at = at
    return at < count && (values[at] as number) < toBytes
  }
}
