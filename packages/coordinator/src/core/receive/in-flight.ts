// Counts what this coordinator is sending to each shard, because the model does not include it yet.

export class InFlight {
  readonly #bytes = new Map<string, number>()
  readonly #uploads = new Map<string, number>()

  get bytesByShard(): ReadonlyMap<string, number> {
    return this.#bytes
  }

  get uploadsByShard(): ReadonlyMap<string, number> {
    return this.#uploads
  }

  /** Adds an upload. remove() must follow with the same arguments. */
  add(shardId: string, sizeBytes: number): void {
    change(this.#bytes, shardId, sizeBytes)
    change(this.#uploads, shardId, 1)
  }

  remove(shardId: string, sizeBytes: number): void {
    change(this.#bytes, shardId, -sizeBytes)
    change(this.#uploads, shardId, -1)
  }
}

function change(counts: Map<string, number>, shardId: string, by: number): void {
  const left = (counts.get(shardId) ?? 0) + by
  if (left > 0) counts.set(shardId, left)
  else counts.delete(shardId)
}
