// One scan, which advances when it is told to. It checks each entry against the history, and its completeness at the end.
import { expect } from 'vitest'
import { type BucketScanEntry, scanBucket } from '../../../../coordinator/src/client.js'
import { bodyOf, type History } from './history.js'

export interface ReaderPlan {
  readonly endpoint: string
  readonly prefix: string
  /** Each gets its own requests. Undefined stands for all shards. */
  readonly shards: readonly (string | undefined)[]
}

interface Stream {
  readonly shard: string | undefined
  cursor?: string
  /** The client may have sent later requests, for which fewer writes are possible. */
  requestedAt: number
  entries?: AsyncGenerator<BucketScanEntry, void, undefined> | undefined
}

export class Reader {
  restarts = 0
  readonly #history: History
  readonly #plan: ReaderPlan
  readonly #beganAt: number
  readonly #ended = new AbortController()
  readonly #arrived = new Set<string>()
  #streams: Stream[]

  constructor(history: History, plan: ReaderPlan) {
    this.#history = history
    this.#plan = plan
    this.#beganAt = history.tick()
    this.#streams = plan.shards.map((shard) => ({ shard, requestedAt: 0 }))
  }

  get isDone(): boolean {
    return this.#streams.length === 0
  }

  /** The id of a store that it is reading. */
  get nodeId(): string | undefined {
    return placeOf(this.#streams[0]?.cursor).nodeId
  }

  /** Reads this many entries of each stream. */
  async advance(count: number): Promise<void> {
    await Promise.all(this.#streams.map((stream) => this.#advance(stream, count)))
    if (!this.isDone) return
    const missing = [...this.#history.writes.keys()].filter(
      (key) =>
        key.startsWith(this.#plan.prefix) &&
        this.#history.isUnchangedSince(key, this.#beganAt) &&
        !this.#arrived.has(key),
    )
    expect(missing, 'the unchanged objects that have not arrived').toEqual([])
  }

  /** Ends the requests. The next ones begin from the saved cursors. */
  async hangUp(): Promise<void> {
    for (const stream of this.#streams) {
      await stream.entries?.return()
      stream.entries = undefined
    }
  }

  close(): void {
    this.#ended.abort()
  }

  async #advance(stream: Stream, count: number): Promise<void> {
    const { endpoint, prefix } = this.#plan
    for (let left = count; left > 0; left--) {
      const { shard, cursor } = stream
      if (stream.entries === undefined) stream.requestedAt = this.#history.tick()
      const { signal } = this.#ended
      stream.entries ??= scanBucket({ endpoint, bucket: 'photos', prefix, shard, cursor, signal })
      const { done, value: entry } = await stream.entries.next()
      if (done === true) return void (this.#streams = this.#streams.filter((each) => each !== stream))
      await this.#check(entry, stream)
      stream.cursor = entry.cursor
    }
  }

  async #check(entry: BucketScanEntry, { shard, cursor, requestedAt }: Stream): Promise<void> {
    if (entry.type === 'lost') expect.fail(`${entry.key} is named as lost: ${entry.message}`)
    expect(entry.shard).toBe(shard ?? entry.shard)
    if (entry.type === 'restart') {
      this.restarts++
      return
    }
    const { key } = entry
    const [before, now] = [placeOf(cursor), placeOf(entry.cursor)]
    if (before.shard === now.shard)
      expect(now.copy, `the copy of ${key}, without a restart`).toBe(before.copy)
    expect(key.startsWith(this.#plan.prefix), `${key} has the prefix`).toBe(true)
    const possible = this.#history.possibleSince(key, requestedAt)
    const write = possible.find(({ sentAt }) => `${sentAt}` === entry.headers['x-amz-meta-at'])
    if (write === undefined)
      expect.fail(`${key} has arrived in a version that was replaced before the request`)
    const bytes = await entry.bytes().catch((error: unknown) => {
      // A cut download of a huge object continues only if the object is still there.
      if (write === this.#history.writes.get(key)?.at(-1) && write.ackedAt < Infinity) throw error
    })
    expect(bytes?.equals(bodyOf(write)) ?? true, `${key} has its bytes`).toBe(true)
    this.#arrived.add(key)
  }
}

/** The coordinator's scan-cursor.ts has the elements of a cursor. */
function placeOf(cursor: string | undefined) {
  const elements =
    cursor === undefined ? [] : (JSON.parse(Buffer.from(cursor, 'base64url').toString()) as string[])
  return { shard: elements[2], nodeId: elements[3], copy: elements[4] }
}
