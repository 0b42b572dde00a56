// A folder of an S3 bucket as an origin.
import type { S3Folder } from '../cli/remote-arguments.js'
import { S3Photos } from '../s3/s3-photos.js'
import { ListedSource } from '../sources/listed-source.js'
import type { ListingEntry, PhotoService } from '../sources/photo-service.js'
import { rejectionOf, type SourceEntry, type SourceItem, type SourceRejection } from '../sources/source.js'
import type { SourceOptions } from '../sources/source-options.js'
import { TransferError } from '../transfer-error.js'
import type { Origin } from './origin.js'

/** A client is waiting, so a failure is retried only briefly. */
const retryMs = 1_000
const connectionsMax = 32
/** A missing bucket looks like a missing object. So a miss needs a listing that has succeeded within this time. */
const availableMs = 1_000

export class S3Origin implements Origin {
  readonly #photos: S3Photos
  readonly #folder: string
  readonly #options: SourceOptions
  readonly #closed = new AbortController()
  #availableUntilMs = 0

  constructor({ address, folder }: S3Folder, options: SourceOptions) {
    this.#photos = new S3Photos(address, { connectionsMax, waitMs: retryMs, signal: this.#closed.signal })
    this.#folder = folder
    this.#options = options
  }

  get isMinio(): boolean {
    return this.#photos.isMinio
  }

  async find(name: string, signal: AbortSignal, listed?: SourceItem): Promise<SourceItem | undefined> {
    const item = listed ?? (await this.#itemOf(name, signal))
    if (item === undefined) return undefined
    // Nothing loads the item again if its download shows tags that a HEAD did not count.
    const loaded = await item.load?.(signal, { mayHaveTags: true })
    if (loaded === undefined) await this.requireAvailable(signal)
    return loaded
  }

  async has(name: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#entryOf(name, signal)) !== undefined
  }

  async *entries(signal: AbortSignal): AsyncIterable<SourceEntry> {
    yield* this.#sourceOf((prefix, stop) => this.#list(prefix, stop), signal).entries()
    // The source ends quietly when it is aborted.
    signal.throwIfAborted()
  }

  async requireAvailable(signal: AbortSignal): Promise<void> {
    if (performance.now() < this.#availableUntilMs) return
    const { objects, next } = await this.#photos.page({ prefix: this.#folder, 'max-keys': '1' }, signal)
    if (objects.length === 0 && next === undefined)
      throw new TransferError('READ_FAILED', 'It has no objects')
    this.#availableUntilMs = performance.now() + availableMs
  }

  close(): Promise<void> {
    this.#closed.abort()
    return this.#photos.close()
  }

  /** The source verifies downloads, as it does for an import. `list` replaces the listing of the service. */
  #sourceOf(list: PhotoService['list'], signal: AbortSignal): ListedSource {
    const { prefix = '', ignoreEtags = false, acls } = this.#options
    const service: PhotoService = {
      list,
      get: (key, options) => this.#photos.get(key, options),
      tags: (key, stop) => this.#photos.tags(key, stop),
      isPublic: (key, stop) => this.#photos.isPublic(key, stop),
      close: () => Promise.resolve(),
    }
    const rename = (key: string) => prefix + key.slice(this.#folder.length)
    return new ListedSource(service, { prefix: this.#folder, rename, ignoreEtags, acls, signal })
  }

  async *#list(prefix: string, signal: AbortSignal): AsyncGenerator<ListingEntry | SourceRejection> {
    for await (const entry of this.#photos.list(prefix, signal)) {
      if ('kind' in entry || !this.#isMarker(entry)) yield entry
      else
        yield {
          ...rejectionOf(entry.name, 'the empty object that marks the folder', 'skipped'),
          cause: 'hidden',
        }
    }
  }

  /** The first listing of its source has only this object. */
  async #itemOf(name: string, signal: AbortSignal): Promise<SourceItem | undefined> {
    const entry = await this.#entryOf(name, signal)
    if (entry === undefined) return undefined
    const photos = this.#photos
    let isFirst = true
    const source = this.#sourceOf(async function* (prefix, stop) {
      if (!isFirst) return yield* photos.list(prefix, stop)
      isFirst = false
      yield entry
    }, signal)
    for await (const item of source.entries()) if (item.kind === 'item') return item
    signal.throwIfAborted()
    return undefined
  }

  async #entryOf(name: string, signal: AbortSignal): Promise<ListingEntry | undefined> {
    const { prefix = '' } = this.#options
    if (!name.startsWith(prefix)) return undefined
    const path = name.slice(prefix.length)
    const key = this.#folder + path
    // A name that might be taken for another one counts only if the service lists it exactly.
    const entry = await (isPlainPath(path)
      ? this.#photos.lookUp(key, signal)
      : this.#photos.listed(key, signal))
    if (entry === undefined) await this.requireAvailable(signal)
    if (entry === undefined || this.#isMarker(entry)) return undefined
    return !key.startsWith('/') || (await this.#hasLeadingSlashes(signal)) ? entry : undefined
  }

  /** For the prefix `/a`, MinIO lists the object `a` as `/a`. A listing without a prefix shows whether such keys really exist. */
  async #hasLeadingSlashes(signal: AbortSignal): Promise<boolean> {
    // The dot is the character before the slash.
    const { objects } = await this.#photos.page({ 'start-after': '.\u{10fffd}', 'max-keys': '1' }, signal)
    return objects.some((entry) => entry.name?.startsWith('/'))
  }

  #isMarker({ name, sizeBytes }: ListingEntry): boolean {
    return name === this.#folder && sizeBytes === 0
  }
}

/** False for a name that a proxy or a service may take for another one, such as `a//b` or `a/../b`. */
function isPlainPath(name: string): boolean {
  return !/[\\\0]/.test(name) && name.split('/').every((part) => !['', '.', '..'].includes(part))
}
