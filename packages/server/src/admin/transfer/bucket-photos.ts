// A bucket of the cluster, as the source of an export and as the target of an import.
import { type NamedBucket, normalKeyOf } from '@backpack/cluster-model'
import { CliError, showName } from '@backpack/command-line'
import { codeOf, detailOf, guessContentType, messageOf, withoutMeasurements } from '@backpack/protocol'
import {
  type AdaptedMetadata,
  type BlobTarget,
  expiresAtMsOf,
  type FoundPhoto,
  type GetOptions,
  type ListingEntry,
  type ObjectMetadata,
  type PhotoProperties,
  type PhotoService,
  readFrom,
  type ScannedPhoto,
  type StoredBlob,
  type TargetBlob,
  type TargetPut,
} from '@backpack/transfer'
import {
  type CoreBucket,
  isPublicObject,
  type ListedPhoto,
  type PageOptions,
  type PhotoPage,
  s3ModifiedAtMs,
  storableMetadata,
} from '@backpack/coordinator/core'
import { Backoff } from '@backpack/system'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'

type Codes = ReadonlySet<string | undefined>

/** These errors stop when a store has restarted, or has built its name index. */
const transient: Codes = new Set([
  'NODE_AWAY',
  'NODES_AWAY',
  'NO_NODE_TOOK_IT',
  'QUEUE_AWAY',
  'TREE_AWAY',
  'COORDINATOR_BUSY',
  'NOTHING_FITS',
])
/** The next photo would fail, too. */
const permanent: Codes = new Set([
  'BUCKET_UNKNOWN',
  'EDIT_REFUSED',
  'NOT_CONFIGURED',
  'NO_WRITABLE_SHARD',
  'OUT_OF_SPACE',
  'SHARD_FULL',
  'SPOOL_FAILED',
])

/** A scan leaves larger photos out. They would fill the memory, and their seeks hardly count. */
const scannedBytesMax = 8 * 1024 * 1024

interface BucketPhotosOptions {
  readonly smallInFlightMax: number
  /** How long a call is retried. */
  readonly waitMs: number
  /** Whether the bucket measures the images that it stores. */
  readonly measures: boolean
  /** Whether objects that are public at their source stay public. */
  readonly takesAcls?: boolean
  /** Whether every object becomes public. */
  readonly publishes?: boolean
  /** The program to name in advice. */
  readonly program: string
  readonly signal: AbortSignal
}

export class BucketPhotos implements PhotoService, BlobTarget {
  readonly smallInFlightMax: number
  readonly #bucket: CoreBucket
  readonly #options: BucketPhotosOptions
  readonly #guard: ReturnType<CoreBucket['guardEvents']>

  constructor(bucket: CoreBucket, options: BucketPhotosOptions) {
    this.smallInFlightMax = options.smallInFlightMax
    this.#bucket = bucket
    this.#options = options
    this.#guard = bucket.guardEvents()
  }

  model(): NamedBucket {
    return this.#bucket.model()
  }

  /** The key that a name of the source has in the bucket. */
  keyOf(name: string): string {
    return normalKeyOf(this.model(), name)
  }

  async *list(prefix: string, signal: AbortSignal): AsyncGenerator<ListingEntry, void, undefined> {
    for await (const page of this.pages({ prefix }, signal))
      yield* page.photos.map((photo) => propertiesOf(photo))
  }

  async *pages(options: PageOptions, signal: AbortSignal): AsyncGenerator<PhotoPage, void, undefined> {
    let { after } = options
    do {
      const page = await this.#withRetries(() => this.#bucket.list({ ...options, after }), { signal })
      yield page
      after = page.next
    } while (after !== undefined)
  }

  /** Leaves out what it cannot read, such as a shard whose stores have no scan. Reading those photos by name reports the cause. */
  async *scan(prefix: string, signal: AbortSignal): AsyncGenerator<ScannedPhoto, void, undefined> {
    for (const shardId of this.#bucket.shardIds()) {
      let cursor: string | undefined
      /** Only a scan that has begun is resumed. */
      let backoff: Backoff | undefined
      for (let isOver = false; !isOver && !signal.aborted;) {
        try {
          for await (const item of this.#bucket.scan({ prefix, shardId, cursor, signal })) {
            if (item.cursor !== cursor) backoff = new Backoff({ withinMs: this.#options.waitMs, signal })
            cursor = item.cursor
            if (item.kind !== 'object' || item.photo.sizeBytes > scannedBytesMax) continue
            const data = item.data ?? (await buffer(item.open()).catch(() => undefined))
            if (data !== undefined) yield { ...propertiesOf(item.photo, this.#bucket.model()), data }
          }
          isOver = true
        } catch (error) {
          if (codeOf(error) === undefined && !signal.aborted) throw error
          isOver = !transient.has(codeOf(error)) || (await backoff?.pause().catch(() => false)) !== true
        }
      }
    }
  }

  adapt(metadata: ObjectMetadata): AdaptedMetadata {
    const { acceptedImages, objectAcls } = this.#bucket.model()
    // The bucket finds the type itself. Another one at the source is no reason to store an image again.
    const contentType = acceptedImages === undefined ? metadata.contentType : undefined
    const target = { measures: this.#options.measures, hasAcls: objectAcls !== undefined }
    const storable = storableMetadata({ ...metadata, contentType }, Date.now(), target)
    if (!this.#setsAcls) return storable
    const isPublic = this.#options.publishes === true || metadata.attributes?.isPublic === true
    return { ...storable, attributes: { ...storable.attributes, isPublic } }
  }

  async head(name: string): Promise<TargetBlob | undefined> {
    const present = await this.#head(name, undefined).catch((error: unknown) => {
      if (detailOf(error, 'damaged') !== true) throw error
      return 'lost' as const
    })
    // A lost object exists, but equals no source.
    if (present === 'lost') return { sizeBytes: -1, checksum: 0, contentType: undefined }
    if (present?.headers === undefined || !this.#options.measures) return present
    // The measurements are not from the source, so they are not compared with it.
    return { ...present, headers: withoutMeasurements(present.headers) }
  }

  async get(name: string, { method, signal }: GetOptions = {}): Promise<FoundPhoto | undefined> {
    if (method === 'HEAD') {
      const properties = await this.#head(name, signal)
      return properties && { properties, body: Readable.from([]) }
    }
    const found = await this.#withRetries(() => this.#bucket.open(this.keyOf(name)), { name, signal })
    return found && { properties: propertiesOf(found.photo, this.#bucket.model()), body: found.body }
  }

  async put(put: TargetPut): Promise<StoredBlob> {
    const { sizeBytes, contentType, headers, onlyNew, signal, open } = put
    const name = this.keyOf(put.name)
    const { isPublic, ...given } = put.attributes ?? {}
    const acl = isPublic === true && this.#setsAcls ? this.#bucket.model().objectAcls?.id : undefined
    const attributes = put.attributes && { ...given, acl }
    const expiresAtMs = expiresAtMsOf(put)
    const options = { sizeBytes, contentType, headers, attributes, expiresAtMs }
    let condition: { ifNoneMatch?: string; ifMatch?: string } = onlyNew ? { ifNoneMatch: '*' } : {}
    const attempt = () =>
      this.#guard
        .run(name, () => this.#bucket.put(name, open(), { ...options, ...condition }))
        .catch((error: unknown) => {
          // The object was stored without its event. The next attempt may replace that version, and no other.
          const ifMatch = detailOf(error, 'storedEtag')
          if (onlyNew && typeof ifMatch === 'string') condition = { ifMatch }
          throw error
        })
    const stored = propertiesOf(await this.#withRetries(attempt, { name, signal }))
    const isUnmeasured = this.#options.measures && stored.image === undefined
    return isUnmeasured && (contentType ?? guessContentType(name))?.startsWith('image/') === true
      ? {
          ...stored,
          note: 'it has no dimensions, because it could not be measured; request it with ?fm=json for the reason',
        }
      : stored
  }

  read(name: string): AsyncIterable<Buffer> {
    return readFrom(this, name)
  }

  close(): Promise<void> {
    return this.#guard[Symbol.asyncDispose]()
  }

  get #setsAcls(): boolean {
    return this.#options.takesAcls === true || this.#options.publishes === true
  }

  async #head(
    name: string,
    signal: AbortSignal | undefined,
  ): Promise<(PhotoProperties & TargetBlob) | undefined> {
    const photo = await this.#withRetries(() => this.#bucket.head(this.keyOf(name)), { name, signal })
    return photo && propertiesOf(photo, this.#bucket.model())
  }

  /** Throws CliError if the command cannot continue. */
  async #withRetries<Result>(
    call: () => Promise<Result>,
    { name, signal = this.#options.signal }: { name?: string; signal: AbortSignal | undefined },
  ): Promise<Result> {
    const backoff = new Backoff({ withinMs: this.#options.waitMs, signal })
    for (;;) {
      try {
        return await call()
      } catch (error) {
        const code = codeOf(error)
        if (isUnsigned(error)) {
          const advice =
            'Give their secret in BACKPACK_CLUSTER_SECRET, or to `backpack-cluster` with --cluster-secret-file. If the secret is right, check the clock of this machine.'
          throw new CliError('The stores of the cluster rejected this command.', { advice, cause: error })
        }
        // This error affects only one photo.
        if (detailOf(error, 'damaged') === true) throw error
        if (!transient.has(code) && !permanent.has(code)) throw error
        if (permanent.has(code) || !(await backoff.pause())) {
          const advice =
            code === 'SPOOL_FAILED'
              ? 'Choose another directory with --spool.'
              : `See what is wrong: ${this.#options.program} status`
          const subject = name === undefined ? '' : `${showName(name)}: `
          throw new CliError(`${subject}${messageOf(error)} (${code})`, { advice, cause: error })
        }
      }
    }
  }
}

export function isUnsigned(error: unknown): boolean {
  return error instanceof Error && (detailOf(error, 'status') === 403 || isUnsigned(error.cause))
}

/** Without `bucket`, the ACL stays unknown. A listing does not have it. */
function propertiesOf<Photo extends ListedPhoto>(
  { checksum, version, ...photo }: Photo,
  bucket?: NamedBucket,
) {
  const { acl: _, ...stored } = photo.attributes ?? {}
  const attributes = {
    ...stored,
    ...(bucket?.objectAcls && { isPublic: isPublicObject(bucket, photo) }),
    modifiedAtMs: s3ModifiedAtMs(photo),
    tags: photo.attributes?.tags ?? {},
  }
  return { ...photo, attributes, checksum: Number.parseInt(checksum, 16), version: BigInt(`0x${version}`) }
}
