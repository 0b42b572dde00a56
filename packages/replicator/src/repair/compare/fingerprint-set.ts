// Remembers which needles a node has listed, in ten bytes each, outside the heap.
import { hash, randomBytes } from 'node:crypto'
import type { ListedNeedle } from './digest-lines.js'

/** One word chooses the place in a table, and 62 bits of the others are stored there. */
export type Fingerprint = readonly [place: number, high: number, low: number]

const loadMax = 0.8
const capacityMin = 1_024
/** A table that is added to a full set takes at most 40 MB. */
const addedCapacityMax = 4_000_000
const flags = { taken: 1, handled: 2, all: 3 }
/** With a secret salt, nobody can choose names whose fingerprints collide. */
let salt: string | undefined

export function fingerprintOf({
  name,
  version,
  checksum,
  tombstone,
  details = '',
}: ListedNeedle): Fingerprint {
  salt ??= randomBytes(8).toString('hex')
  const bytes = hash(
    'sha256',
    `${salt}${version}${checksum}${tombstone ? '-' : '+'}${details} ${name}`,
    'binary',
  )
  return [wordAt(bytes, 0) >>> 1, wordAt(bytes, 4), wordAt(bytes, 8) & ~flags.all]
}

/** A search compares about 13 entries of each table, so it mistakes one needle for another less than once in 10^16 searches. */
export class FingerprintSet {
  size = 0
  /** How many are not marked as handled. */
  pending = 0
  /** Open addressing, with two words for each entry. An entry does not record its place, so the set grows by further tables. */
  readonly #tables: Int32Array[] = []
  readonly #expected: number
  #room = 0

  constructor(expected = 0) {
    this.#expected = expected
  }

  /** Returns false if the set has it already. */
  add(fingerprint: Fingerprint): boolean {
    if (this.has(fingerprint)) return false
    if (this.#room === 0) {
      const wanted =
        this.size === 0 ? this.#expected : Math.min(addedCapacityMax, 3 * (this.size - this.#expected))
      this.#room = capacityMin + Math.ceil(wanted)
      this.#tables.push(new Int32Array(2 * Math.ceil(this.#room / loadMax)))
    }
    const table = this.#tables.at(-1) as Int32Array
    const at = placeIn(table, fingerprint)
    table[at] = fingerprint[2] | flags.taken
    table[at + 1] = fingerprint[1]
    this.#room--
    this.size++
    this.pending++
    return true
  }

  has(fingerprint: Fingerprint): boolean {
    return this.#tables.some((table) => table[placeIn(table, fingerprint)] !== 0)
  }

  /** Marks it as handled if the set has it. Returns its state before that. */
  handle(fingerprint: Fingerprint): 'absent' | 'pending' | 'handled' {
    for (const table of this.#tables) {
      const at = placeIn(table, fingerprint)
      const word = table[at] as number
      if (word === 0) continue
      if ((word & flags.handled) !== 0) return 'handled'
      table[at] = word | flags.handled
      this.pending--
      return 'pending'
    }
    return 'absent'
  }
}

/** The index of its entry, or of the free entry that it would take. */
function placeIn(table: Int32Array, [place, high, low]: Fingerprint): number {
  for (let at = 2 * (place % (table.length / 2)); ; at = (at + 2) % table.length) {
    const word = table[at] as number
    if (word === 0 || ((word & ~flags.all) === low && table[at + 1] === high)) return at
  }
}

function wordAt(bytes: string, at: number): number {
  return (
    bytes.charCodeAt(at) |
    (bytes.charCodeAt(at + 1) << 8) |
    (bytes.charCodeAt(at + 2) << 16) |
    (bytes.charCodeAt(at + 3) << 24)
  )
}
