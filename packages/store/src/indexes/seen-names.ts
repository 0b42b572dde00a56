// A Bloom filter of the names that a new index has got. Most records have a new name, and need no lookup. That matters because LevelDB
// also compacts its tables more often after lookups that find nothing.

/** About 11 bits for a record with a name of 50 bytes. */
const logBytesPerWord = 256
/** At most 64 MiB. */
const words = { min: 256, max: 2 ** 24 }

export class SeenNames {
  readonly #words: Int32Array

  constructor(logBytes: number) {
    this.#words = new Int32Array(Math.min(words.max, words.min + Math.floor(logBytes / logBytesPerWord)))
  }

  /** Returns true only if the name was never added before. It returns false for a few new names too. */
  add(name: string): boolean {
    let place = 0
    let bits = 0
    for (let at = 0; at < name.length; at++) {
      const code = name.charCodeAt(at)
      place = Math.imul(place ^ (place >>> 15) ^ code, 0x9e37_79b1)
      bits = Math.imul(bits ^ (bits >>> 13) ^ code, 0x85eb_ca6b)
    }
    const at = (place >>> 1) % this.#words.length
    // A shift uses only the lowest five bits of its count.
    const mask = (1 << (bits >>> 27)) | (1 << (bits >>> 22)) | (1 << (bits >>> 17)) | (1 << (bits >>> 12))
    const word = this.#words[at] as number
    this.#words[at] = word | mask
    return (word & mask) !== mask
  }
}
