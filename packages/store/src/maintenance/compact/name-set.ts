// Stores very many names in little memory. It may have false positives, but no false negatives.
import type { NameHash } from '../../engine/key-map/name-hash.js'
import type { IndexCursor } from '../../engine/volume/index-format.js'

const bitsPerName = 16
const bitsMin = 2 ** 16
/** 128 MiB. */
const bitsMax = 2 ** 30

export class NameSet {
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
  add(cursor: IndexCursor): void {
    const bit = this.#bitOf(cursor)
    this.#bits[bit >>> 3] = (this.#bits[bit >>> 3] as number) | (1 << (bit & 7))
  }

  has(cursor: IndexCursor): boolean {
    const bit = this.#bitOf(cursor)
    return ((this.#bits[bit >>> 3] as number) & (1 << (bit & 7))) !== 0
  }

  #bitOf({ bytes, nameStart, nameEnd }: IndexCursor): number {
    this.#hash.hash(bytes, nameStart, nameEnd)
    return this.#hash.low & (this.#bits.length * 8 - 1)
  }
}
