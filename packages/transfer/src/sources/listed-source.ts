// A source that lists its photos and returns them one by one: a bucket, a store, a service that speaks S3.
import { createHash } from 'node:crypto'
import type { Readable } from 'node:stream'
import { crc32, parseEtag, parseHttpDate } from '@backpack/protocol'
import type { NodeResponse } from '@backpack/store-client'
import { TransferError } from '../transfer-error.js'
import { type Finding, smallBytesMax, type Source, type SourceItem, type SourceRejection } from './source.js'

/** How many objects are downloaded to learn whether ETags are MD5s, and how many of them must differ to conclude that they are not. */
const etagSample = { listedMax: 1_000, objectsMax: 8, mismatchesMin: 3 }

export interface ListingEntry
  extends Pick<SourceItem, 'name' | 'sizeBytes' | 'modifiedAtMs' | 'checksum' | 'md5' | 'version'> {
  readonly etag: string | undefined
  /** The ETag is known not to be an MD5, whatever its form. */
  readonly hasOpaqueEtag?: boolean
}

export type PhotoProperties = ListingEntry & Pick<SourceItem, 'contentType' | 'headers' | 'expiresAtMs'>

export interface FoundPhoto {
  readonly properties: PhotoProperties
  readonly body: Readable
}

export interface PhotoService {
  list(prefix: string, signal: AbortSignal): AsyncIterable<ListingEntry | SourceRejection>
  /** Undefined if there is no such photo. With HEAD, the body is empty and need not be read. */
  get(name: string, signal?: AbortSignal, method?: 'GET' | 'HEAD'): Promise<FoundPhoto | undefined>
  close(): Promise<void>
}

interface ListedSourceOptions {
  /** Only the names that begin with this. */
  readonly prefix: string
  /** The name at the target. A photo for which it is empty is left out: it stands for the folder that is read. */
  readonly rename: (name: string) => string
  /** Never takes an ETag for an MD5 that a download must have. */
  readonly ignoreEtags?: boolean
  readonly signal: AbortSignal
}

/** One photo of the listing, and what its downloads have shown. */
interface Download {
  readonly listed: ListingEntry
  isUnverified: boolean
}

export class ListedSource implements Source {
  readonly unit = 'bytes'
  readonly #service: PhotoService
  readonly #options: ListedSourceOptions
  #areEtagsOpaque: Promise<boolean> | undefined

  /** Takes ownership of the service: close() closes it. */
  constructor(service: PhotoService, options: ListedSourceOptions) {
    this.#service = service
    this.#options = options
  }

  async measure(signal: AbortSignal): Promise<number> {
    let bytes = 0
    for await (const listed of this.#service.list(this.#options.prefix, signal)) {
      signal.throwIfAborted()
      if ('name' in listed) bytes += listed.sizeBytes
    }
    return bytes
  }

  async *findings(): AsyncGenerator<Finding, void, undefined> {
    const { prefix, rename, signal } = this.#options
    try {
      for await (const listed of this.#service.list(prefix, signal)) {
        if ('kind' in listed) yield listed
        else if (rename(listed.name) !== '' || listed.sizeBytes > 0) {
          const download = { listed, isUnverified: false }
          const item = this.#itemOf({ ...listed, contentType: undefined }, download, signal)
          yield {
            ...item,
            load: (stop) => this.#load(download, stop),
            isUnverified: () => download.isUnverified,
          }
        }
      }
    } catch (error) {
      if (!signal.aborted) throw error
    }
  }

  close(): Promise<void> {
    return this.#service.close()
  }

  /** A small photo costs one request. */
  async #load(download: Download, signal: AbortSignal): Promise<SourceItem | undefined> {
    const { name, sizeBytes } = download.listed
    const isLarge = sizeBytes > smallBytesMax
    const found = await this.#service.get(name, signal, isLarge ? 'HEAD' : 'GET')
    if (found === undefined) return this.#requireGone(name, signal)
    const item = this.#itemOf(found.properties, download, signal)
    if (isLarge) return item
    if (item.sizeBytes > smallBytesMax) {
      found.body.destroy()
      return item
    }
    const chunks: Buffer[] = []
    for await (const chunk of this.#checked(found, download, signal)) chunks.push(chunk)
    return {
      ...item,
      async *open() {
        yield* chunks
      },
    }
  }

  /** A proxy that normalizes paths returns 404 for names such as `a//b`. */
  async #requireGone(name: string, signal: AbortSignal): Promise<undefined> {
    for await (const listed of this.#service.list(name, signal)) {
      if ('kind' in listed || listed.name !== name) break
      throw new TransferError(
        'READ_FAILED',
        'It is listed, but not found under its name; does a proxy change the path?',
      )
    }
  }

  #itemOf(properties: PhotoProperties, download: Download, signal: AbortSignal): SourceItem {
    const name = this.#options.rename(properties.name)
    return {
      ...properties,
      kind: 'item',
      origin: properties.name,
      name,
      open: () => this.#read(properties, download, signal),
    }
  }

  async *#read(
    { name, etag }: ListingEntry,
    download: Download,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer, void, undefined> {
    const found = await this.#service.get(name, signal)
    if (found === undefined || found.properties.etag !== etag) {
      found?.body.destroy()
      throw new TransferError(
        'READ_FAILED',
        'It was replaced or deleted while it was read; run the command again',
      )
    }
    yield* this.#checked(found, download, signal)
  }

  /** Compares the MD5 if the source has no CRC-32. */
  #checked(found: FoundPhoto, download: Download, signal: AbortSignal): AsyncIterable<Buffer> {
    if (found.properties.checksum !== undefined) return checked(found, signal)
    const expected = expectedMd5(found.properties, download.listed)
    if (expected === undefined) {
      download.isUnverified = true
      return checked(found, signal)
    }
    return checked(found, signal, async (md5) => {
      if (md5 === expected) return
      download.isUnverified = true
      if (this.#options.ignoreEtags === true || (await (this.#areEtagsOpaque ??= this.#sampleEtags()))) return
      throw new TransferError(
        'CHECKSUM_MISMATCH',
        'Its bytes do not match the MD5 in its ETag, so it is damaged at the source or in transit; if the ETags of this service are not MD5s, use --ignore-etags',
      )
    })
  }

  /** Whether the ETags of the service only look like MD5s. Damage hits single objects, but such ETags match for none. */
  async #sampleEtags(): Promise<boolean> {
    const { prefix, signal } = this.#options
    const candidates: ListingEntry[] = []
    let count = 0
    for await (const listed of this.#service.list(prefix, signal)) {
      if ('name' in listed && listed.md5 !== undefined && listed.sizeBytes > 0) candidates.push(listed)
      if (++count === etagSample.listedMax) break
    }
    candidates.sort((one, other) => one.sizeBytes - other.sizeBytes)
    let mismatches = 0
    for (const listed of candidates.slice(0, etagSample.objectsMax)) {
      // An object that cannot be read proves nothing. It is reported when it is transferred.
      const matches = await this.#matchesMd5(listed).catch(() => undefined)
      if (matches === true) return false
      if (matches === false) mismatches++
    }
    return mismatches >= etagSample.mismatchesMin
  }

  /** Undefined if the object is gone, or is not expected to match. */
  async #matchesMd5(listed: ListingEntry): Promise<boolean | undefined> {
    const { signal } = this.#options
    const found = await this.#service.get(listed.name, signal)
    if (found === undefined) return undefined
    const md5 = createHash('md5')
    for await (const chunk of checked(found, signal)) md5.update(chunk)
    const expected = expectedMd5(found.properties, listed)
    return expected === undefined ? undefined : md5.digest('hex') === expected
  }
}

/** The response takes precedence, because the object may have been replaced since the listing. */
function expectedMd5(response: ListingEntry, listed: ListingEntry): string | undefined {
  if (response.hasOpaqueEtag === true) return undefined
  return response.etag === undefined ? listed.md5 : response.md5
}

/** For a service that is the target, to read a photo back. */
export async function* readFrom(
  service: PhotoService,
  name: string,
): AsyncGenerator<Buffer, void, undefined> {
  const found = await service.get(name)
  if (found === undefined) throw new TransferError('READ_FAILED', 'There is no photo of this name')
  yield* checked(found)
}

/** Holds the last chunk back until all is known to be right, so that no target gets the whole of a damaged photo. */
async function* checked(
  { properties, body }: FoundPhoto,
  signal?: AbortSignal,
  checkMd5?: (hex: string) => Promise<void>,
): AsyncGenerator<Buffer, void, undefined> {
  const md5 = checkMd5 && createHash('md5')
  let [checksum, sizeBytes] = [0, 0]
  let last: Buffer | undefined
  for await (const chunk of body as AsyncIterable<Buffer>) {
    signal?.throwIfAborted()
    if (last !== undefined) yield last
    last = chunk
    checksum = crc32(chunk, checksum)
    md5?.update(chunk)
    sizeBytes += chunk.length
  }
  if (sizeBytes !== properties.sizeBytes || checksum !== (properties.checksum ?? checksum)) {
    throw new TransferError(
      'CHECKSUM_MISMATCH',
      'Its data does not match the size and checksum that the source reported',
    )
  }
  if (md5 !== undefined) await checkMd5?.(md5.digest('hex'))
  if (last !== undefined) yield last
}

/** Reads a photo's properties from response headers, as far as stores and S3 report them in the same way. */
export function propertiesOfResponse(name: string, { headers }: NodeResponse): PhotoProperties {
  const etag = headers['etag']?.toString()
  return {
    name,
    etag,
    sizeBytes: Number(headers['content-length']),
    checksum: checksumIn(etag),
    contentType: headers['content-type']?.toString(),
    modifiedAtMs: parseHttpDate(String(headers['last-modified'])),
  }
}

/** Undefined if the ETag is not from Backpack. */
export function checksumIn(etag: string | undefined): number | undefined {
  const tag = parseEtag(etag)
  return tag && Number.parseInt(tag.checksum, 16)
}
