// The interface to a service that lists its photos and returns them one by one, and how their bytes are checked.
import { createHash } from 'node:crypto'
import type { Readable } from 'node:stream'
import { crc32, parseEtag, parseHttpDate, type Tags } from '@backpack/protocol'
import type { NodeResponse } from '@backpack/store-client'
import { TransferError } from '../transfer-error.js'
import type { SourceItem, SourceRejection } from './source.js'

export interface ListingEntry
  extends Pick<
    SourceItem,
    'name' | 'sizeBytes' | 'modifiedAtMs' | 'checksum' | 'md5' | 'version' | 'attributes'
  > {
  readonly etag: string | undefined
  /** The ETag is known not to be an MD5, whatever its form. */
  readonly hasOpaqueEtag?: boolean
  /** The text in the listing, if decoding has changed it or has failed. */
  readonly listedAs?: string | undefined
}

/** `sizeBytes` is NaN if the response does not announce it. */
export interface PhotoProperties
  extends ListingEntry,
    Pick<SourceItem, 'contentType' | 'headers' | 'expiresAtMs'> {
  /** The photo has tags that must be requested separately. */
  readonly hasTags?: boolean
}

export interface FoundPhoto {
  readonly properties: PhotoProperties
  readonly body: Readable
}

export interface GetOptions {
  /** With HEAD, the body is empty and need not be read. Default: GET. */
  readonly method?: 'GET' | 'HEAD'
  readonly signal?: AbortSignal
  readonly listed?: ListingEntry
  /** Only for S3: the first and the last byte. If the service ignores it, the body continues beyond the last. */
  readonly range?: { readonly start: number; readonly end: number } | undefined
  /** Only for S3: replaces its backoff. It is called for each request, and again whenever the body makes progress. */
  readonly retries?: (() => Retries) | undefined
}

/** Decides over a series of transient failures. */
export interface Retries {
  /** Waits for the next attempt, or returns false to give up. `askedMs` is the wait that the service has asked for. */
  pause(askedMs: number | undefined, error: unknown): Promise<boolean>
}

export interface PhotoService {
  list(prefix: string, signal: AbortSignal): AsyncIterable<ListingEntry | SourceRejection>
  /** Undefined if there is no such photo. */
  get(name: string, options?: GetOptions): Promise<FoundPhoto | undefined>
  /** Only S3 has it. Whether the ACL lets anybody read the object. Throws if the service does not show the ACL. */
  isPublic?(name: string, signal: AbortSignal): Promise<boolean>
  /** Only S3 has it. Undefined if the service does not show tags. */
  tags?(name: string, signal: AbortSignal): Promise<Tags | undefined>
  close(): Promise<void>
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
export async function* checked(
  { properties, body }: FoundPhoto,
  signal?: AbortSignal,
  checkMd5?: (hex: string) => Promise<void>,
): AsyncGenerator<Buffer, void, undefined> {
  const md5 = checkMd5 && createHash('md5')
  let checksum = 0
  let sizeBytes = 0
  let last: Buffer | undefined
  for await (const chunk of body as AsyncIterable<Buffer>) {
    signal?.throwIfAborted()
    sizeBytes += chunk.length
    if (sizeBytes > properties.sizeBytes) break
    if (last !== undefined) yield last
    last = chunk
    checksum = crc32(chunk, checksum)
    md5?.update(chunk)
  }
  const hasItsSize = sizeBytes === properties.sizeBytes || Number.isNaN(properties.sizeBytes)
  if (!hasItsSize || checksum !== (properties.checksum ?? checksum)) {
    throw new TransferError(
      'CHECKSUM_MISMATCH',
      'Its data does not match the size and checksum that the source reported',
    )
  }
  if (md5 !== undefined) await checkMd5?.(md5.digest('hex'))
  if (last !== undefined) yield last
}

export function changedMeanwhile(): TransferError {
  return new TransferError(
    'READ_FAILED',
    'It was replaced or deleted while it was read; run the command again',
  )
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

/** Without its quotes, and without the mark that a proxy adds. */
export function bareEtag(etag: string | undefined): string | undefined {
  return etag?.replace(/^(?:W\/)?"?|"$/g, '')
}
