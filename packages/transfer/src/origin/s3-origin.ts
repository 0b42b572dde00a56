// A folder of an S3 bucket as an origin.
import { detailOf } from '@backpack/protocol'
import type { S3Folder } from '../cli/remote-arguments.js'
import { S3Photos } from '../s3/s3-photos.js'
import { ListedSource } from '../sources/listed-source.js'
import type { ListingEntry, PhotoService } from '../sources/photo-service.js'
import type { SourceEntry, SourceItem } from '../sources/source.js'
import { TransferError } from '../transfer-error.js'
import { isPlainPath, type Origin } from './origin.js'

/** A client is waiting, so a failure is retried only briefly. */
const retryMs = 1_000
const connectionsMax = 32
/** A missing bucket looks like a missing object. So a miss needs a listing that has succeeded within this time. */
const availableMs = 1_000

export class S3Origin implements Origin {
  readonly #photos: S3Photos
  readonly #folder: string
  readonly #closed = new AbortController()
  #availableUntilMs = 0

  constructor({ address, folder }: S3Folder) {
    this.#photos = new S3Photos(address, { connectionsMax, waitMs: retryMs, signal: this.#closed.signal })
    this.#folder = folder
  }

  async find(name: string, signal: AbortSignal, listed?: SourceItem): Promise<SourceItem | undefined> {
    const item = listed ?? (await this.#itemOf(name, signal))
    if (item === undefined) return undefined
    const loaded = await item.load?.(signal)
    if (loaded === undefined) await this.requireAvailable(signal)
    return loaded
  }

  async has(name: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#entryOf(name, signal)) !== undefined
  }

  entries(signal: AbortSignal): AsyncIterable<SourceEntry> {
    return this.#sourceOf(this.#photos, signal).entries()
  }

  async requireAvailable(signal: AbortSignal): Promise<void> {
    if (performance.now() < this.#availableUntilMs) return
    const { objects } = await this.#photos.page({ prefix: this.#folder, 'max-keys': '1' }, signal)
    if (objects.length === 0) throw new TransferError('READ_FAILED', 'It has no objects')
    this.#availableUntilMs = performance.now() + availableMs
  }

  close(): Promise<void> {
    this.#closed.abort()
    return this.#photos.close()
  }

  #sourceOf(service: PhotoService, signal: AbortSignal): ListedSource {
    const prefix = this.#folder
    return new ListedSource(service, { prefix, rename: (name) => name.slice(prefix.length), signal })
  }

  /** The source verifies the download, as it does for an import. Its first listing has only this object. */
  async #itemOf(name: string, signal: AbortSignal): Promise<SourceItem | undefined> {
    const entry = await this.#entryOf(name, signal)
    if (entry === undefined) return undefined
    const photos = this.#photos
    let isFirst = true
    const service: PhotoService = {
      async *list(prefix, stop) {
        if (!isFirst) return yield* photos.list(prefix, stop)
        isFirst = false
        yield entry
      },
      get: (key, options) => photos.get(key, options),
      tags: (key, stop) => photos.tags(key, stop),
      close: () => Promise.resolve(),
    }
    for await (const item of this.#sourceOf(service, signal).entries()) if (item.kind === 'item') return item
    signal.throwIfAborted()
    return undefined
  }

  async #entryOf(name: string, signal: AbortSignal): Promise<ListingEntry | undefined> {
    const key = this.#folder + name
    const entry = isPlainPath(name)
      ? (await this.#photos.get(key, { method: 'HEAD', signal }))?.properties
      : await this.#listedAs(key, signal)
    if (entry === undefined) await this.requireAvailable(signal)
    return entry
  }

  /** A name that might be taken for another one counts only if the service lists it exactly. MinIO refuses such a prefix. */
  async #listedAs(key: string, signal: AbortSignal): Promise<ListingEntry | undefined> {
    try {
      const [first] = (await this.#photos.page({ prefix: key, 'max-keys': '1' }, signal)).objects
      return first !== undefined && 'name' in first && first.name === key ? first : undefined
    } catch (error) {
      if (detailOf(error, 'status') === 400) return undefined
      throw error
    }
  }
}
