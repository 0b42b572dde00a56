// The connections of a coordinator to the origins of its buckets, with the limits that protect them.
import {
  type BucketOrigin,
  bucketsMapCodec,
  type NamedBucket,
  readIfValid,
  treePaths,
} from '@backpack/cluster-model'
import { within } from '@backpack/system'
import type { Origin, OriginAddress, SourceItem } from '@backpack/transfer'
import { LRUCache } from 'lru-cache'
import type { OriginReader } from '../../origin-reader.js'
import type { BucketWriteContext } from '../objects/bucket-scope.js'
import { FetchSlots } from './fetch-slots.js'
import { originAway, storeFetched } from './store-fetched.js'

/** How long the origin may take to respond, and how slow a download may be on top of that. */
const responseMs = 20_000
const bytesPerMsMin = 256
/** A timer cannot wait longer. */
const fetchMsMax = 2 ** 31 - 1
/** A client gets 503 after this time, and the fetch continues. */
const clientWaitMs = 25_000
/** With the number of slots, this limits the misses of an origin to 160 a second. */
const missMs = 100
const absentMax = 10_000
const absentMs = 60_000

export type FetchOutcome = 'stored' | 'missing' | { readonly refusal: string }

interface Connection {
  readonly changedAtMs: number
  readonly opening: Promise<Origin>
  readonly slots: FetchSlots
}

export class Origins implements OriginReader {
  readonly #context: () => BucketWriteContext
  /** By namespace. */
  readonly #connections = new Map<string, Connection>()
  readonly #inFlight = new Map<string, Promise<FetchOutcome>>()
  readonly #absent = new LRUCache<string, true>({ max: absentMax, ttl: absentMs })
  /** A rewind has hundreds of writes in flight, which must not take the slots of clients. */
  readonly #slotsOfRewinds = new FetchSlots()
  readonly #aborts = new Set<AbortController>()

  /** The context contains this object, so it is only available later. */
  constructor(context: () => BucketWriteContext) {
    this.#context = context
  }

  async fetch(bucket: NamedBucket, name: string): Promise<boolean> {
    const key = keyOf(bucket, name)
    if (this.#absent.has(key)) return false
    const outcome = await within(clientWaitMs, this.copy(bucket, name))
    if (outcome === undefined) throw originAway(new Error('It is too slow'))
    if (outcome !== 'stored') this.#absent.set(key, true)
    return outcome === 'stored'
  }

  /** Simultaneous calls for a name share one fetch. `listed` is the name's entry in a listing of the origin. */
  copy(bucket: NamedBucket, name: string, listed?: SourceItem): Promise<FetchOutcome> {
    const key = keyOf(bucket, name)
    let fetching = this.#inFlight.get(key)
    if (fetching === undefined) {
      fetching = this.#copy(bucket, name, listed).finally(() => this.#inFlight.delete(key))
      // Every caller may have given up by the time that it fails.
      fetching.catch(() => undefined)
      this.#inFlight.set(key, fetching)
    }
    return fetching
  }

  async find(bucket: NamedBucket, name: string): Promise<SourceItem | undefined> {
    const origin = await this.open(bucket)
    const abort = new AbortController()
    const inTime = async <Result>(work: Promise<Result>) => {
      try {
        const done = await within(responseMs, Promise.all([work]))
        if (done === undefined) throw new Error('It does not respond')
        return done[0]
      } catch (error) {
        abort.abort(error)
        throw originAway(error)
      }
    }
    const item = await inTime(origin.find(name, abort.signal))
    const slots = this.#slotsOfRewinds
    async function* read(found: SourceItem): AsyncGenerator<Buffer> {
      const chunks = found.open()[Symbol.asyncIterator]()
      const release = await slots.take()
      try {
        for (let next = await inTime(chunks.next()); next.done !== true; next = await inTime(chunks.next()))
          yield next.value
      } finally {
        release()
        // This does not settle while a read hangs.
        chunks.return?.().catch(() => undefined)
      }
    }
    return item && { ...item, open: () => read(item) }
  }

  async has(bucket: NamedBucket, name: string): Promise<boolean> {
    const origin = await this.open(bucket)
    const asking = origin.has(name, AbortSignal.timeout(responseMs))
    const found = await within(responseMs, asking).catch((error: unknown) =>
      Promise.reject(originAway(error)),
    )
    if (found === undefined) throw originAway(new Error('It does not respond'))
    return found
  }

  /** Throws ORIGIN_AWAY. */
  open(bucket: NamedBucket): Promise<Origin> {
    return this.#connectionOf(bucket).opening
  }

  /** Closes the connections of buckets that need none any more. */
  async keepOnly(buckets: readonly NamedBucket[]): Promise<void> {
    const unused = [...this.#connections].filter(
      ([namespace]) => !buckets.some((bucket) => bucket.namespace === namespace),
    )
    for (const [namespace] of unused) this.#connections.delete(namespace)
    await Promise.all(unused.map(([, connection]) => closeConnection(connection)))
  }

  async close(): Promise<void> {
    for (const abort of this.#aborts) abort.abort(new Error('The server is stopping'))
    await this.keepOnly([])
  }

  async #copy(bucket: NamedBucket, name: string, listed: SourceItem | undefined): Promise<FetchOutcome> {
    const { opening, slots } = this.#connectionOf(bucket)
    const origin = await opening
    const release = await slots.take()
    const abort = new AbortController()
    const expireIn = (ms: number) => setTimeout(() => abort.abort(new Error('It is too slow')), ms).unref()
    let timer = expireIn(fetchMsOf(listed?.sizeBytes ?? 0))
    let outcome: FetchOutcome = 'missing'
    this.#aborts.add(abort)
    try {
      const item = await origin
        .find(name, abort.signal, listed)
        .catch((error: unknown) => Promise.reject(originAway(error)))
      if (item === undefined) return outcome
      clearTimeout(timer)
      timer = expireIn(fetchMsOf(item.sizeBytes))
      const scope = { context: this.#context(), bucketName: bucket.name, namespace: bucket.namespace }
      const refusal = await storeFetched(scope, settingOf(bucket), {
        ...item,
        open: () => abortable(item.open(), abort.signal),
      })
      outcome = refusal === undefined ? 'stored' : { refusal }
      return outcome
    } finally {
      clearTimeout(timer)
      this.#aborts.delete(abort)
      if (outcome === 'missing') setTimeout(release, missMs).unref()
      else release()
    }
  }

  #connectionOf(bucket: NamedBucket): Connection {
    const { namespace } = bucket
    const { changedAtMs } = settingOf(bucket)
    const present = this.#connections.get(namespace)
    if (present?.changedAtMs === changedAtMs) return present
    // Clients are waiting for the fetches that have begun, and each of these has a deadline.
    if (present !== undefined)
      void Promise.allSettled(this.#inFlight.values()).then(() => closeConnection(present))
    const opening = this.connect(bucket).catch((error: unknown) => {
      if (this.#connections.get(namespace)?.opening === opening) this.#connections.delete(namespace)
      throw originAway(error)
    })
    const connection: Connection = { changedAtMs, opening, slots: new FetchSlots() }
    this.#connections.set(namespace, connection)
    return connection
  }

  async connect(bucket: NamedBucket, planned?: Pick<OriginAddress, 'key'>): Promise<Origin> {
    const setting = settingOf(bucket)
    const { openOrigin } = await import('@backpack/transfer')
    if (setting.endpoint === undefined) return openOrigin(setting)
    const buckets = await readIfValid(this.#context().tree, treePaths.bucketsMap, bucketsMapCodec)
    return openOrigin({ ...setting, key: buckets?.get(bucket.name)?.originKey, ...planned })
  }
}

export function fetchMsOf(sizeBytes: number): number {
  return Math.min(fetchMsMax, Math.ceil(responseMs + sizeBytes / bytesPerMsMin))
}

export function settingOf({ origin }: NamedBucket): BucketOrigin {
  if (origin === undefined) throw originAway(new Error('It was removed from the bucket'))
  return origin
}

/** A name that was absent may be there after a change of the origin, or of what the bucket accepts. */
function keyOf({ namespace, origin, acceptedImages }: NamedBucket, name: string): string {
  return JSON.stringify([namespace, origin?.changedAtMs, acceptedImages, name])
}

async function* abortable(chunks: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    signal.throwIfAborted()
    yield chunk
  }
}

function closeConnection({ opening }: Connection): Promise<void> {
  return opening.then((origin) => origin.close()).catch(() => undefined)
}
