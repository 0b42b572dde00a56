// Reads what an S3 service responds: listings, the headers of objects, tags and errors. Pure.
import {
  childrenOf,
  childText,
  guessContentType,
  isStoredHeader,
  parseXmlDocument,
  retryAfterMs,
  type Tags,
  type XmlElement,
} from '@backpack/protocol'
import type { NodeResponse } from '@backpack/store-client'
import { md5In } from '../photo-metadata.js'
import {
  bareEtag,
  checksumIn,
  type ListingEntry,
  type PhotoProperties,
  propertiesOfResponse,
} from '../sources/photo-service.js'
import { rejectionOf, type SourceRejection } from '../sources/source.js'
import { TransferError } from '../transfer-error.js'

/** The type that S3 reports for an object that was stored without one. The name is more informative. */
const noType = 'binary/octet-stream'
const busyStatuses = new Set([408, 429, 500, 502, 503, 504])
const busyCodes = new Set(['RequestTimeout', 'SlowDown'])
/** The codes of MinIO and Ceph, among others. */
const fullCodes = /Quota|StorageFull|^InsufficientStorage$|^storage_cap_exceeded$/i
/** Garage and Backblaze B2 respond with AccessDenied, and give the reason only in the message. */
const fullMessages = /quota is reached|quota exceeded|storage (?:cap|quota)/i
/** A backup makes room on a full target by deleting, which would not help against these limits. */
const otherLimits = /\brate\b|bandwidth|traffic|transaction|requests/i

export interface S3Page {
  readonly objects: readonly (ListingEntry | SourceRejection)[]
  /** The token for the next page. */
  readonly next: string | undefined
}

/** Throws READ_FAILED for anything but a whole page, because what is missing in it would be left out silently. */
export async function readS3Page(text: string): Promise<S3Page> {
  // Without Content-Length, a response that broke off looks complete.
  const isBroken = /^\s*(?:<\?xml[^>]*>\s*)?$|<ListBucketResult/.test(text.slice(0, 200))
  const xml = await parseXmlDocument(Buffer.from(text), 'ListBucketResult', () => noListing(isBroken))
  const isEncoded = textOf(xml, 'EncodingType') === 'url'
  // No request has a delimiter, so a service should not group any keys.
  const folders = childrenOf(xml, 'CommonPrefixes').flatMap((group) => childrenOf(group, 'Prefix'))
  const stated = textOf(xml, 'IsTruncated')?.trim().toLowerCase()
  const isTruncated = stated === undefined ? Boolean(textOf(xml, 'NextContinuationToken')) : stated === 'true'
  return {
    objects: [
      ...childrenOf(xml, 'Contents').map((entry) => entryOf(entry, isEncoded)),
      ...folders.map((folder) =>
        rejectionOf(folder.text, 'the listing does not show what is in this folder'),
      ),
    ],
    next: isTruncated ? required(xml, 'NextContinuationToken') : undefined,
  }
}

function entryOf(entry: XmlElement, isEncoded: boolean): ListingEntry | SourceRejection {
  const key = required(entry, 'Key')
  const decoded = isEncoded ? decodeKey(key) : key
  const name = decoded ?? key
  const size = textOf(entry, 'Size')?.trim() ?? ''
  if (!/^\d+$/.test(size)) return rejectionOf(name, 'the listing does not give its size')
  const etag = textOf(entry, 'ETag')?.replace(/^[^"]+$/, '"$&"')
  const modifiedAtMs = Date.parse(textOf(entry, 'LastModified') ?? '')
  return {
    name,
    listedAs: decoded === key ? undefined : key,
    sizeBytes: Number(size),
    modifiedAtMs: Number.isNaN(modifiedAtMs) ? undefined : modifiedAtMs,
    etag,
    checksum: checksumIn(etag),
    md5: md5In(etag),
  }
}

/** Undefined if the service has not encoded the key although it says so, or if the key is not UTF-8. */
function decodeKey(key: string): string | undefined {
  try {
    return decodeURIComponent(key.replaceAll('+', ' '))
  } catch {
    return undefined
  }
}

export function propertiesOfObject(name: string, response: NodeResponse): PhotoProperties {
  const properties = propertiesOfResponse(name, response)
  const stored = Object.entries(response.headers).filter(([header]) => isStoredHeader(header))
  const headers = Object.fromEntries(stored.map(([header, value]) => [header, String(value)]))
  // Some services store this encoding of the upload, although the bytes are no longer chunk-encoded.
  if (headers['content-encoding'])
    headers['content-encoding'] = headers['content-encoding'].replace('aws-chunked', '')
  // The checksum of a multipart upload has the number of parts as a suffix.
  const reported = /^[\w+/]{6}==$/.exec(String(response.headers['x-amz-checksum-crc32']))?.[0]
  const isWhole = reported !== undefined && response.headers['x-amz-checksum-type'] !== 'COMPOSITE'
  const checksum = isWhole ? Buffer.from(reported, 'base64').readUInt32BE() : properties.checksum
  return {
    ...properties,
    headers,
    checksum,
    md5: md5In(properties.etag),
    hasOpaqueEtag: hasOpaqueEtag(response),
    hasTags: Number(response.headers['x-amz-tagging-count']) > 0,
    contentType: properties.contentType === noType ? undefined : properties.contentType,
  }
}

/** Whether a response has the marks of an S3 object. The maintenance page of a web server may have an ETag too, in another form. */
export function looksLikeObject(response: NodeResponse): boolean {
  const etag = response.headers['etag']?.toString()
  if (etag === undefined || isWebPage(response)) return false
  return (
    isFromS3(response) ||
    /^[\da-f]{32}(?:-\d+)?$/i.test(bareEtag(etag) ?? '') ||
    checksumIn(etag) !== undefined
  )
}

/** Whether a response is the object of a listing. Some services have the ETag only in the listing, or another one there. */
export function isListedObject(response: NodeResponse, listed: ListingEntry): boolean {
  const { etag, 'content-length': length } = response.headers
  if (etag !== undefined && bareEtag(String(etag)) === bareEtag(listed.etag)) return true
  if (isWebPage(response) && guessContentType(listed.name) !== 'text/html') return false
  // Without a length, the size is checked during the download.
  return length === undefined || Number(length) === listed.sizeBytes
}

export function isWebPage({ headers }: NodeResponse): boolean {
  return /^text\/html/i.test(String(headers['content-type']))
}

/** False proves nothing: some services lack this header, and some proxies remove it. */
function isFromS3({ headers }: NodeResponse): boolean {
  return headers['x-amz-request-id'] !== undefined
}

export function notFromS3(): TransferError {
  return new TransferError(
    'READ_FAILED',
    'The response is not the S3 object; does a proxy respond in place of the service?',
  )
}

/** Of the kinds of encryption, only SSE-S3 leaves the MD5 as the ETag. A listing does not show the kind. */
function hasOpaqueEtag({ headers }: NodeResponse): boolean {
  return (
    (headers['x-amz-server-side-encryption'] ?? 'AES256') !== 'AES256' ||
    headers['x-amz-server-side-encryption-customer-algorithm'] !== undefined
  )
}

/** Undefined if the text is not a tag set. A service that does not know `?tagging` may respond with the object. */
export async function readTags(text: string): Promise<Tags | undefined> {
  try {
    const xml = await parseXmlDocument(Buffer.from(text), 'Tagging', () => noListing())
    const tags = childrenOf(xml, 'TagSet').flatMap((set) => childrenOf(set, 'Tag'))
    return Object.fromEntries(tags.map((tag) => [required(tag, 'Key'), textOf(tag, 'Value') ?? '']))
  } catch {
    return undefined
  }
}

/** Whether an ACL lets anybody read. Throws READ_FAILED if the text is no ACL. */
export async function readIsPublic(text: string): Promise<boolean> {
  const noAcl = () => new TransferError('READ_FAILED', 'The service does not show its ACL')
  const xml = await parseXmlDocument(Buffer.from(text), 'AccessControlPolicy', noAcl)
  return childrenOf(xml, 'AccessControlList')
    .flatMap((list) => childrenOf(list, 'Grant'))
    .filter((grant) => ['READ', 'FULL_CONTROL'].includes(textOf(grant, 'Permission') ?? ''))
    .flatMap((grant) => childrenOf(grant, 'Grantee'))
    .some((grantee) => textOf(grantee, 'URI') === 'http://acs.amazonaws.com/groups/global/AllUsers')
}

/** `details` has `status`, `isTransient`, `isFull`, `retryAfterMs`, and `isFromS3` if it is certainly not the page of a proxy. */
export async function s3Error(response: NodeResponse, text: string): Promise<TransferError> {
  const { status, headers } = response
  const xml = await parseXmlDocument(Buffer.from(text), 'Error', () => noListing()).catch(() => undefined)
  const field = (name: string) => xml && childrenOf(xml, name)[0]?.text
  const code = status === 412 ? 'PRECONDITION_FAILED' : (field('Code') ?? 'REQUEST_REFUSED')
  // Redirects are not followed, so that requests and photos go only to the address that the user gave.
  const location = status < 400 ? (headers['location'] ?? field('Endpoint')) : undefined
  const redirect = location === undefined ? '' : `; it redirects to ${String(location)}`
  const message = field('Message') ?? 'The S3 service refuses'
  const isTransient = busyStatuses.has(status) || busyCodes.has(code)
  const namesQuota = (fullCodes.test(code) || fullMessages.test(message)) && !otherLimits.test(message)
  return new TransferError(code, `${message} [HTTP ${status}]${redirect}`, {
    status,
    isTransient,
    isFromS3: xml !== undefined || (isFromS3(response) && !isWebPage(response)),
    isFull: status === 507 || (namesQuota && !isTransient),
    retryAfterMs: retryAfterMs(headers),
  })
}

function textOf(xml: XmlElement, element: string): string | undefined {
  return childText(xml, element, () => noListing())
}

function required(xml: XmlElement, element: string): string {
  const text = textOf(xml, element)
  if (text === undefined) throw noListing()
  return text
}

export function noListing(isTransient = false): TransferError {
  const message = 'The response of the endpoint is not an S3 listing (ListObjectsV2)'
  return new TransferError('READ_FAILED', message, { isTransient })
}
