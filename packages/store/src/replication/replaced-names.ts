// Records the names in buckets that writes replace during a repair. A scan of the index logs can miss such a name, because its old needle
// is no longer current, and its new one may lie where the scan has passed. See docs/design/protocol.md#becoming-current-again.

/** About 70,000 names of the usual length. */
const bytesMax = 8 * 2 ** 20
/** What a name costs in a set, beside its text. */
const entryBytes = 64

export class ReplacedNames {
  /** Only the replicator that leads the shard repairs it, so there is one record at most. */
  #record: { readonly id: string; readonly names: Set<string>; bytes: number } | undefined

  /** Discards any earlier record. */
  begin(id: string): void {
    this.#record = { id, names: new Set(), bytes: 0 }
  }

  note(name: Buffer): void {
    const record = this.#record
    if (record === undefined) return
    const { size } = record.names
    if (record.names.add(name.toString()).size > size) record.bytes += entryBytes + name.length
    if (record.bytes > bytesMax) this.#record = undefined
  }

  /** Undefined if there were too many names, another record has begun, or the store was restarted. */
  end(id: string): string[] | undefined {
    if (this.#record?.id !== id) return undefined
    const { names } = this.#record
    this.#record = undefined
    return [...names]
  }
}
