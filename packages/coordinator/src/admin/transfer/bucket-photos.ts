// A bucket of the cluster, as the source of an export and as the target of an import.
import { CliError } from '@backpack/command-line'
import { codeOf, detailOf, messageOf } from '@backpack/protocol'
import {
  type BlobTarget,
  expiresAtMsOf,
  type FoundPhoto,
  type ListingEntry,
  type PhotoProperties,
  type PhotoService,
  readFrom,
  type StoredBlob,
  type TargetBlob,
  type TargetPut,
} from '@backpack/transfer'
import { Readable } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import type { Bucket, ListedPhoto } from '../../core/index.js'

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

interface BucketPhotosOptions {
  readonly smallInFlightMax: number
  /** How long a call is retried. */
  readonly waitMs: number
  readonly signal: AbortSignal
}

export class BucketPhotos implements PhotoService, BlobTarget {
  readonly smallInFlightMax: number
  readonly #bucket: Bucket
  readonly #options: BucketPhotosOptions

  constructor(bucket: Bucket, options: BucketPhotosOptions) {
    this.smallInFlightMax = options.smallInFlightMax
    this.#bucket = bucket
    this.#options = options
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListingEntry, void, undefined> {
    let after: string | undefined
    do {
      const page = await this.#withRetries(() => this.#bucket.list({ prefix, after }), signal)
      yield* page.photos.map(propertiesOf)
      after = page.next
    } while (after !== undefined)
  }

  async head(name: string, signal?: AbortSignal): Promise<(PhotoProperties & TargetBlob) | undefined> {
    const photo = await this.#withRetries(() => this.#bucket.head(name), signal)
    return photo && propertiesOf(photo)
  }

  async get(name: string, signal?: AbortSignal, method = 'GET'): Promise<FoundPhoto | undefined> {
    if (method === 'HEAD') {
      const properties = await this.head(name, signal)
      return properties && { properties, body: Readable.from([]) }
    }
    const found = await this.#withRetries(() => this.#bucket.get(name), signal)
    return found && { properties: propertiesOf(found.photo), body: found.body }
  }

  async put(put: TargetPut): Promise<StoredBlob> {
    const { name, sizeBytes, contentType, headers, onlyNew, signal, open } = put
    const expiresAtMs = expiresAtMsOf(put)
    const options = { sizeBytes, contentType, headers, expiresAtMs, ifNoneMatch: onlyNew ? '*' : undefined }
    return propertiesOf(await this.#withRetries(() => this.#bucket.put(name, open(), options), signal))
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
          throw new CliError('The stores of the cluster rejected this command.', { advice, cause: error })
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

function propertiesOf<Photo extends ListedPhoto>({ checksum, version, ...photo }: Photo) {
  return { ...photo, checksum: Number.parseInt(checksum, 16), version: BigInt(`0x${version}`) }
}
