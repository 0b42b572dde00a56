// A source that lists its photos and returns them one by one: a bucket, a store, a service that speaks S3.
import { createHash } from 'node:crypto'
import { md5In, type ObjectAttributes } from '../photo-metadata.js'
import { TransferError } from '../transfer-error.js'
import {
  bareEtag,
  changedMeanwhile,
  checked,
  type FoundPhoto,
  type ListingEntry,
  type PhotoProperties,
  type PhotoService,
} from './photo-service.js'
import {
  type SourceEntry,
  type LoadOptions,
  smallBytesMax,
  type Source,
  type SourceItem,
  StaleItem,
} from './source.js'

/** How many objects are downloaded to learn whether ETags are MD5s, and how many of them must differ to conclude that they are not. */
const etagSample = { listedMax: 1_000, objectsMax: 8, mismatchesMin: 3 }

interface ListedSourceOptions {
  /** Only the names that begin with this. */
  readonly prefix: string
  /** The name at the target. A photo for which it is empty is left out: it stands for the folder that is read. */
  readonly rename: (name: string) => string
  /** Never takes an ETag for an MD5 that a download must have. */
  readonly ignoreEtags?: boolean
  /** Requests the ACL of each object. */
  readonly acls?: boolean | undefined
  readonly signal: AbortSignal
}

/** One photo of the listing, and what its downloads have shown. */
interface Download {
  readonly listed: ListingEntry
  isUnverified: boolean
  /** Its ETag looks like an MD5, but is not that of its bytes. */
  hasFalseMd5: boolean
  /** Some services count the tags only in the response to a GET. */
  mayHaveTags: boolean
}

export class ListedSource implements Source {
  readonly unit = 'bytes'
  readonly #service: PhotoService
  readonly #options: ListedSourceOptions
  #sample: Promise<boolean> | undefined
  #areEtagsOpaque: boolean
  #headCountsTags = false

  /** Takes ownership of the service: close() closes it. */
  constructor(service: PhotoService, options: ListedSourceOptions) {
    this.#service = service
    this.#options = options
    this.#areEtagsOpaque = options.ignoreEtags === true
  }

  async measure(signal: AbortSignal): Promise<number> {
    let bytes = 0
    for await (const listed of this.#service.list(this.#options.prefix, signal)) {
      signal.throwIfAborted()
      if (!('kind' in listed)) bytes += listed.sizeBytes
    }
    return bytes
  }

  async *entries(): AsyncGenerator<SourceEntry, void, undefined> {
    const { prefix, rename, signal } = this.#options
    try {
      for await (const listed of this.#service.list(prefix, signal)) {
        if ('kind' in listed) yield listed
        else if (rename(listed.name) !== '' || listed.sizeBytes > 0) {
          const download = { listed, isUnverified: false, hasFalseMd5: false, mayHaveTags: false }
          const item = this.#itemOf({ ...listed, contentType: undefined }, download, signal)
          yield {
            ...item,
            load: (stop, options = {}) => this.#load(download, stop, options),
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

  /** A small photo without tags costs one request. */
  async #load(
    download: Download,
    signal: AbortSignal,
    options: LoadOptions,
  ): Promise<SourceItem | undefined> {
    const { listed } = download
    const method = options.isHeadOnly === true || listed.sizeBytes > smallBytesMax ? 'HEAD' : 'GET'
    const found = await this.#get(download, signal, method)
    if (found === undefined) return this.#requireGone(listed, signal)
    const { properties } = found
    download.isUnverified = properties.checksum === undefined && expectedMd5(properties, listed) === undefined
    this.#headCountsTags ||= method === 'HEAD' && properties.hasTags === true
    const isUnsure = method === 'HEAD' && !this.#headCountsTags && options.mayHaveTags === true
    download.mayHaveTags ||= properties.hasTags === true || isUnsure
    let chunks: Buffer[] | undefined
    if (method === 'GET' && properties.sizeBytes > smallBytesMax) found.body.destroy()
    else if (method === 'GET') {
      chunks = []
      for await (const chunk of this.#checked(found, download, signal)) chunks.push(chunk)
    }
    const described = { ...properties, ...(await this.#attributesOf(properties, download, signal)) }
    const item = this.#itemOf(described, download, signal)
    if (chunks === undefined) return item
    return {
      ...item,
      async *open() {
        yield* chunks
      },
    }
  }

  /** Fills in from the listing what the response lacks. */
  async #get({ listed }: Download, signal: AbortSignal, method: 'GET' | 'HEAD') {
    const found = await this.#service.get(listed.name, { signal, method, listed })
    if (found === undefined || !Number.isNaN(found.properties.sizeBytes)) return found
    return { ...found, properties: { ...found.properties, sizeBytes: listed.sizeBytes } }
  }

  /** A bucket has its attributes at hand, and a store has only a date. */
  async #attributesOf(
    properties: PhotoProperties,
    download: Download,
    signal: AbortSignal,
  ): Promise<{ attributes: ObjectAttributes; note?: string | undefined }> {
    const { listed, hasFalseMd5, mayHaveTags } = download
    if (properties.attributes !== undefined) return { attributes: properties.attributes }
    const modifiedAtMs = preciseTime(properties.modifiedAtMs, listed.modifiedAtMs)
    if (this.#service.tags === undefined) return { attributes: { modifiedAtMs } }
    const given = bareEtag(properties.etag ?? listed.etag)
    // Clients would report an ETag that only looks like an MD5 as corruption. A true one is checked before the photo is stored.
    const isFalse = hasFalseMd5 || this.#areEtagsOpaque || properties.hasOpaqueEtag === true
    const etag = md5In(given) === undefined ? given : isFalse ? undefined : md5In(given)
    const tags = mayHaveTags ? await this.#service.tags(listed.name, signal) : {}
    const isHidden = tags === undefined && properties.hasTags === true
    const note = isHidden
      ? 'the source does not let this key read its tags, so they were not copied'
      : undefined
    const acl = this.#options.acls === true && {
      isPublic: await this.#isPublic(properties, download, signal),
    }
    return { attributes: { etag, modifiedAtMs, tags, ...acl }, note }
  }

  /** The ACL may be that of a public object which has just replaced a private one, so the ETag is compared afterwards. */
  async #isPublic({ etag }: PhotoProperties, download: Download, signal: AbortSignal): Promise<boolean> {
    if ((await this.#service.isPublic?.(download.listed.name, signal)) !== true) return false
    if ((await this.#get(download, signal, 'HEAD'))?.properties.etag !== etag) throw changedMeanwhile()
    return true
  }

  /** A proxy that normalizes paths returns 404 for names such as `a//b`, and a service may only claim to encode its listing. */
  async #requireGone({ name, listedAs }: ListingEntry, signal: AbortSignal): Promise<undefined> {
    const unreachable = (how: string, why: string) =>
      new TransferError('READ_FAILED', `It is listed${how}, but not found under its name; ${why}`)
    if (await this.#isListed(name, name, signal)) throw unreachable('', 'does a proxy change the path?')
    if (listedAs === name || (listedAs !== undefined && (await this.#isListed(listedAs, name, signal))))
      throw unreachable(` as ${listedAs}`, 'the service does not list it as URL-encoded UTF-8')
    return undefined
  }

  async #isListed(prefix: string, name: string, signal: AbortSignal): Promise<boolean> {
    for await (const listed of this.#service.list(prefix, signal))
      return !('kind' in listed) && listed.name === name
    return false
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

  /** Throws StaleItem if the download shows that the attributes are wrong. */
  async *#read(
    { etag, attributes }: ListingEntry,
    download: Download,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer, void, undefined> {
    const found = await this.#get(download, signal, 'GET')
    if (found === undefined || found.properties.etag !== etag) {
      found?.body.destroy()
      throw changedMeanwhile()
    }
    if (found.properties.hasTags === true && !download.mayHaveTags) {
      found.body.destroy()
      download.mayHaveTags = true
      throw new StaleItem()
    }
    yield* this.#checked(found, download, signal, () => {
      if (md5In(attributes?.etag) !== undefined) throw new StaleItem()
    })
  }

  /** Compares the MD5, if there is one. A mismatch is an error unless a CRC-32 has matched, or the ETags of the service are opaque. */
  #checked(
    found: FoundPhoto,
    download: Download,
    signal: AbortSignal,
    onFalseMd5?: () => void,
  ): AsyncIterable<Buffer> {
    const expected = expectedMd5(found.properties, download.listed)
    if (expected === undefined) return checked(found, signal)
    return checked(found, signal, async (md5) => {
      if (md5 === expected) return
      if (found.properties.checksum === undefined) {
        download.isUnverified = true
        if (!this.#areEtagsOpaque) this.#areEtagsOpaque = await (this.#sample ??= this.#sampleEtags())
        if (!this.#areEtagsOpaque) {
          throw new TransferError(
            'CHECKSUM_MISMATCH',
            'Its bytes do not match the MD5 in its ETag, so it is damaged at the source or in transit; if the ETags of this service are not MD5s, copy it with `import --ignore-etags` or `bucket origin --ignore-etags`',
          )
        }
      }
      download.hasFalseMd5 = true
      onFalseMd5?.()
    })
  }

  /** Whether the ETags of the service only look like MD5s. Damage hits single objects, but such ETags match for none. */
  async #sampleEtags(): Promise<boolean> {
    const { prefix, signal } = this.#options
    const candidates: ListingEntry[] = []
    let count = 0
    for await (const listed of this.#service.list(prefix, signal)) {
      if (!('kind' in listed) && listed.md5 !== undefined && listed.sizeBytes > 0) candidates.push(listed)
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
    const found = await this.#service.get(listed.name, { signal, listed })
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

/** A header has whole seconds. A listing may have milliseconds, and rclone compares those. */
function preciseTime(headerMs: number | undefined, listedMs: number | undefined): number | undefined {
  if (headerMs === undefined || listedMs === undefined) return headerMs ?? listedMs
  return Math.abs(headerMs - listedMs) < 1000 ? listedMs : headerMs
}
