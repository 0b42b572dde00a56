// Finds the last line of a list for a path. It takes at most 18 bytes of memory for each path, because it keeps hashes. The caller
// reads the line and compares the path.
import { hash, randomUUID } from 'node:crypto'

/** A fingerprint, and the low and the high half of the line's offset. The high one counts from 1, because 0 marks a free slot. */
const wordsPerSlot = 3
const slotsMin = 16
const loadMax = 0.85
const growth = 1.25

interface Table {
  words: Uint32Array
  used: number
}

/** Returns at least five bytes. */
type HashOf = (path: string) => Buffer

export class LineIndex {
  readonly #hashOf: HashOf
  /** Partitioned by the first byte of the hash, so that growing duplicates only a small part in memory. */
  readonly #tables: Table[] = []

  constructor(hashOf = saltedHash()) {
    this.#hashOf = hashOf
  }

  /** Returns where the line begins that was set for this path, or for another one with the same hash. */
  get(path: string): number | undefined {
    const { table, fingerprint } = this.#placeOf(path)
    const at = slotOf(table.words, fingerprint)
    const high = table.words[at + 2] as number
    return high === 0 ? undefined : (high - 1) * 2 ** 32 + (table.words[at + 1] as number)
  }

  set(path: string, atBytes: number): void {
    const { table, fingerprint } = this.#placeOf(path)
    if (table.used * wordsPerSlot >= table.words.length * loadMax) table.words = grown(table.words)
    const at = slotOf(table.words, fingerprint)
    if (table.words[at + 2] === 0) table.used++
    table.words.set([fingerprint, atBytes % 2 ** 32, Math.floor(atBytes / 2 ** 32) + 1], at)
  }

  #placeOf(path: string): { table: Table; fingerprint: number } {
    const bytes = this.#hashOf(path)
    const table = (this.#tables[bytes.readUInt8(0)] ??= {
      words: new Uint32Array(slotsMin * wordsPerSlot),
      used: 0,
    })
    return { table, fingerprint: bytes.readUInt32LE(1) }
  }
}

/** The salt ensures that nobody can choose names that have the same slot. */
function saltedHash(): HashOf {
  const salt = randomUUID()
  return (path) => hash('sha256', salt + path, 'buffer')
}

/** The slot that has the fingerprint, or the free one where it belongs. */
function slotOf(words: Uint32Array, fingerprint: number): number {
  let at = (fingerprint * wordsPerSlot) % words.length
  while (words[at + 2] !== 0 && words[at] !== fingerprint) at = (at + wordsPerSlot) % words.length
  return at
}

function grown(words: Uint32Array): Uint32Array {
  const larger = new Uint32Array(Math.ceil((words.length / wordsPerSlot) * growth) * wordsPerSlot)
  for (let at = 0; at < words.length; at += wordsPerSlot) {
    if (words[at + 2] !== 0)
      larger.set(words.subarray(at, at + wordsPerSlot), slotOf(larger, words[at] as number))
  }
  return larger
}
