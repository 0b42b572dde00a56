// Finds all needles of some names without the change index, by reading the index logs. Searches that wait for another one are batched,
// so that restoring many blobs does not read the logs once for each.
import { randomBytes } from 'node:crypto'
import { type LogScanContext, scanIndexLogs } from '../engine/index-scan/scan-index-logs.js'
import { hashKeyBytes, NameHash } from '../engine/key-map/name-hash.js'
import type { IndexCursor } from '../engine/volume/index-format.js'
import { type KnownNeedle, needleAt, newestFirst } from './known-needle.js'

type NeedlesByName = Map<string, KnownNeedle[]>

export class NeedleScan {
  readonly #context: LogScanContext
  readonly #throwIfStopped: () => void
  #next: { readonly found: NeedlesByName; readonly done: Promise<void> } | undefined
  #last: Promise<unknown> = Promise.resolve()

  constructor(context: LogScanContext, throwIfStopped: () => void) {
    this.#context = context
    this.#throwIfStopped = throwIfStopped
  }

  /** Returns the needles of each name, the newest first. Throws what `throwIfStopped` throws, and the errors of the disk. */
  async find(names: readonly string[]): Promise<KnownNeedle[][]> {
    if (this.#next === undefined) {
      const found: NeedlesByName = new Map()
      this.#next = { found, done: this.#last.then(() => this.#scan(found)) }
      this.#last = this.#next.done.catch(() => undefined)
    }
    const { found, done } = this.#next
    for (const name of names) found.set(name, [])
    await done
    return names.map((name) => (found.get(name) as KnownNeedle[]).sort(newestFirst))
  }

  async #scan(found: NeedlesByName): Promise<void> {
    // Requests that arrived together are searched together.
    await new Promise(setImmediate)
    this.#next = undefined
    const hash = new NameHash(randomBytes(hashKeyBytes))
    const keyOf = (bytes: Buffer, start: number, end: number) => {
      hash.hash(bytes, start, end)
      // V8 finds small integers in a set much faster than other numbers, or than names.
      return hash.low >>> 2
    }
    const lengths = new Set<number>()
    const keys = new Set<number>()
    for (const name of found.keys()) {
      const bytes = Buffer.from(name)
      lengths.add(bytes.length)
      keys.add(keyOf(bytes, 0, bytes.length))
    }
    const visit = (cursor: IndexCursor) => {
      const { bytes, nameStart, nameEnd } = cursor
      if (lengths.has(nameEnd - nameStart) && keys.has(keyOf(bytes, nameStart, nameEnd)))
        found.get(bytes.toString('utf8', nameStart, nameEnd))?.push(needleAt(cursor))
      return false
    }
    await scanIndexLogs(this.#context, { visit, throwIfStopped: this.#throwIfStopped })
  }
}
