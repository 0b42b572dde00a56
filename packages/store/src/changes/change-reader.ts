// Reads the entries and key ranges of the change index. Every method throws the errors of LevelDB, and IndexDamaged.
import type { ClassicLevel, Snapshot } from 'classic-level'
import { isSamePlace } from '../engine/volume/needle-location.js'
import type { Checkpoints } from '../indexes/checkpoints.js'
import { type ChangeEntry, entryIn, keySpaces, overflowKey, verified } from './change-entry.js'
import { type KnownNeedle, newestFirst } from './known-needle.js'

/** A batch of keys takes about as long as a batch of entries. */
const batch = { keys: 1_024, entries: 256, bytes: 256 * 1024 }
/** No name is as long, so this text sorts after every name. */
const afterAllNames = '\u{10ffff}'.repeat(300)

export interface KeyRange {
  readonly gte: string
  readonly lt: string
  readonly reverse?: boolean
  readonly limit?: number
}

export interface ReaderOptions {
  /** Default: each read sees the latest state. */
  readonly snapshot?: Snapshot
  /** After this time on the clock of performance.now(), reading a range throws. */
  readonly untilMs?: number
}

export function keysFrom(first: string, lastPrefix: string = first): KeyRange {
  return { gte: first, lt: lastPrefix + afterAllNames }
}

export class ChangeReader {
  /** How many keys it has visited in ranges. The growth test compares this count. */
  visitedKeys = 0
  readonly #database: ClassicLevel
  readonly #options: Pick<ReaderOptions, 'snapshot'>
  readonly #untilMs: number

  constructor(
    { database }: Checkpoints,
    { untilMs = Number.POSITIVE_INFINITY, ...options }: ReaderOptions = {},
  ) {
    this.#database = database as ClassicLevel
    this.#options = options
    this.#untilMs = untilMs
  }

  async entriesOf(names: readonly string[]): Promise<ChangeEntry[]> {
    const keys = names.map((name) => keySpaces.name + name)
    const values = await this.#database.getMany(keys, this.#options)
    return keys.map((key, at) => entryIn(key, values[at]))
  }

  /** The needles of the entry and of its overflow, the newest first. */
  async allNeedles(name: string, { needles, hasOverflow }: ChangeEntry): Promise<readonly KnownNeedle[]> {
    if (!hasOverflow) return needles
    const all = [...needles]
    for await (const pairs of this.pairs(keysFrom(overflowKey(name))))
      for (const [key, value] of pairs) all.push(...entryIn(key, value).needles)
    // A needle is in both after its volume was read twice.
    return all.sort(newestFirst).filter((needle, at) => !isSamePlace(needle, all[at - 1]))
  }

  /** The number of current blobs in a scope, including the expired ones. */
  async countOf(scope: string): Promise<number> {
    const key = keySpaces.count + scope
    const value = await this.#database.get(key, this.#options)
    return value === undefined ? 0 : Number(verified(key, value))
  }

  /** Yields keys with their values, which are not verified yet. */
  pairs(range: KeyRange): AsyncGenerator<[string, string][], void, undefined> {
    return this.#batches(this.#database.iterator(this.#optionsOf(range)), batch.entries)
  }

  keys(range: KeyRange): AsyncGenerator<string[], void, undefined> {
    return this.#batches(this.#database.keys(this.#optionsOf(range)), batch.keys)
  }

  #optionsOf(range: KeyRange): KeyRange & { highWaterMarkBytes: number } {
    return { ...range, ...this.#options, highWaterMarkBytes: batch.bytes }
  }

  async *#batches<Item>(
    iterator: { nextv(size: number): Promise<Item[]>; close(): Promise<void> },
    size: number,
  ): AsyncGenerator<Item[], void, undefined> {
    try {
      for (let items = await iterator.nextv(size); items.length > 0; items = await iterator.nextv(size)) {
        if (performance.now() > this.#untilMs) throw new Error('The query takes too long')
        this.visitedKeys += items.length
        yield items
      }
    } finally {
      await iterator.close()
    }
  }
}
