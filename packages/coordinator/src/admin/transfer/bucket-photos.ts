// A bucket of the cluster, as the source of an export and as the target of an import.
import { CliError } from '@backpack/command-line'
import { codeOf, detailOf, messageOf } from '@backpack/protocol'
import type { ImportTarget, StoredBlob, TargetBlob, TargetPut } from '@backpack/transfer'
import { setTimeout as delay } from 'node:timers/promises'
import type { Bucket, ListedPhoto } from '../../core/index.js'
import {
  type FoundPhoto,
  type ListedFacts,
  type PhotoService,
  readFrom,
  type WholeFacts,
} from '../../../../transfer/src/sources/listed-source.js'

type Codes = ReadonlySet<string | undefined>

/** These errors stop when a store has restarted, or has built its name index. */
const transient: Codes = new Set([
  'NODE_AWAY',
  'NODES_AWAY',
  'NO_NODE_TOOK_IT',
  'QUEUE_AWAY',
  'COORDINATOR_BUSY',
  'NOTHING_FITS',
])
/** The next photo would fail, too. */
const permanent: Codes = new Set([
  'BUCKET_UNKNOWN',
  'NO_WRITABLE_SHARD',
  'OUT_OF_SPACE',
  'SHARD_FULL',
  'SPOOL_FAILED',
])
const pauseMsMin = 100
const pauseMsMax = 2_000

export interface BucketPhotosOptions {
  readonly smallAtOnceMax: number
  /** How long a call is retried. */
  readonly waitMs: number
  readonly signal: AbortSignal
}

export class BucketPhotos implements PhotoService, ImportTarget {
  readonly smallAtOnceMax: number
  readonly #bucket: Bucket
  readonly #options: BucketPhotosOptions

  constructor(bucket: Bucket, options: BucketPhotosOptions) {
    this.smallAtOnceMax = options.smallAtOnceMax
    this.#bucket = bucket
    this.#options = options
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListedFacts, void, undefined> {
    let after: string | undefined
    do {
      const page = await this.#withRetries(() => this.#bucket.list({ prefix, after }), signal)
      yield* page.photos.map(factsOf)
      after = page.next
    } while (after !== undefined)
  }

  async head(name: string, signal?: AbortSignal): Promise<(WholeFacts & TargetBlob) | undefined> {
    const photo = await this.#withRetries(() => this.#bucket.head(name), signal)
    return photo && factsOf(photo)
  }

  async get(name: string, signal?: AbortSignal): Promise<FoundPhoto | undefined> {
    const found = await this.#withRetries(() => this.#bucket.get(name), signal)
    return found && { facts: factsOf(found.photo), body: found.body }
  }

  async put({
    name,
    sizeBytes,
    contentType,
    headers,
    end,
    onlyNew,
    signal,
    open,
  }: TargetPut): Promise<StoredBlob> {
    const expiresAtMs = end === undefined || 'atMs' in end ? end?.atMs : Date.now() + end.afterMs
    const options = { sizeBytes, contentType, headers, expiresAtMs, ifNoneMatch: onlyNew ? '*' : undefined }
    return factsOf(await this.#withRetries(() => this.#bucket.put(name, open(), options), signal))
  }

  read(name: string): AsyncIterable<Buffer> {
    return readFrom(this, name)
  }

  close(): Promise<void> {
    return Promise.resolve()
  }

  /** Throws CliError if the command cannot continue. */
  async #withRetries<Result>(call: () => Promise<Result>, signal = this.#options.signal): Promise<Result> {
    let untilMs: number | undefined
    for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
      try {
        return await call()
      } catch (error) {
        const code = codeOf(error)
        if (isUnsigned(error)) {
          const advice = 'Give their secret with --cluster-secret-file, or in BACKPACK_CLUSTER_SECRET.'
          throw new CliError('The stores of the cluster refuse this command.', { advice, cause: error })
        }
        // This error affects only one photo.
        if (detailOf(error, 'damaged') === true) throw error
        if (!transient.has(code) && !permanent.has(code)) throw error
        untilMs ??= performance.now() + this.#options.waitMs
        if (permanent.has(code) || performance.now() >= untilMs) {
          const advice =
            code === 'SPOOL_FAILED'
              ? 'Choose another directory with --spool.'
              : 'See what is wrong: backpack-cluster status'
          throw new CliError(`${messageOf(error)} (${code})`, { advice, cause: error })
        }
      }
      await delay(pauseMs, undefined, { signal })
    }
  }
}

function isUnsigned(error: unknown): boolean {
  return error instanceof Error && (detailOf(error, 'status') === 403 || isUnsigned(error.cause))
}

function factsOf<Photo extends ListedPhoto>({ checksum, version, ...photo }: Photo) {
  return { ...photo, checksum: Number.parseInt(checksum, 16), version: BigInt(`0x${version}`) }
}
