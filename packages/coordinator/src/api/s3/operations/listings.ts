// ListObjects in both versions, ListObjectVersions and ListMultipartUploads. They differ mostly in how they name the continuation marker.
import type { LinePage, PageOptions } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { encodePath, type Target, wholeNumberIn } from '../../common/target.js'
import { bucketOf, type Call } from '../call.js'
import { listingXml } from '../listing-xml.js'
import { documentResponse, documentStart, element, fields, xmlResponse, xmlText, xmlTime } from '../xml.js'
import { owner, ownerFields } from './fixed-responses.js'

const entriesMax = 1_000
const keyBytesMax = 1_024
/** By length in UTF-8. */
const lastCharacters = ['', '\u007f', '\u07ff', '\uffff']

export function pageSizeIn(query: Target['query'], name: string): number {
  return Math.min(wholeNumberIn(query, name) ?? entriesMax, entriesMax)
}

class Listing {
  readonly limit: number
  readonly #call: Call
  readonly #prefix: string
  readonly #delimiter: string | undefined
  readonly #encoding: string | undefined

  constructor(call: Call, limitName: string) {
    const { query } = call.target
    this.#call = call
    this.limit = pageSizeIn(query, limitName)
    this.#prefix = query.get('prefix') ?? ''
    this.#delimiter = query.get('delimiter') || undefined
    this.#encoding = query.get('encoding-type') || undefined
    if ((this.#encoding ?? 'url') !== 'url')
      throw new ApiError('InvalidArgument', 'encoding-type must be url')
  }

  optionsAfter(after: string | undefined): PageOptions {
    const delimiter = fitsKey(this.#delimiter ?? '') ? this.#delimiter : undefined
    return {
      prefix: this.#prefix,
      delimiter,
      after: after ? cutToKey(this.#folderOr(after)) : undefined,
      limit: this.limit,
    }
  }

  /** Whether no key can be listed. */
  get isEmpty(): boolean {
    return this.limit === 0 || !fitsKey(this.#prefix)
  }

  /** A folder sorts before its keys, so a listing that starts after one of them omits the folder. */
  #folderOr(key: string): string {
    if (this.#delimiter === undefined || !key.startsWith(this.#prefix)) return key
    const at = key.indexOf(this.#delimiter, this.#prefix.length)
    return at < 0 ? key : key.slice(0, at + this.#delimiter.length)
  }

  async photosAfter(after: string | undefined): Promise<LinePage> {
    if (this.isEmpty) return { prefix: '', lines: [], prefixes: [], next: undefined }
    // The console asks for this, because it tells its user when a bucket is still moving in. No S3 client does.
    const mayBePartial = this.#call.target.query.has('backpack-partial')
    return bucketOf(this.#call).listLines(this.optionsAfter(after), mayBePartial)
  }

  encode(name: string | undefined): string | undefined {
    return name === undefined || this.#encoding === undefined ? name : encodePath(name)
  }

  /** Has an element for each photo, which ends with the XML in `more`. */
  response(root: string, head: string, page: LinePage, [elementName, more]: [string, string]): ApiResponse {
    const before = documentStart(root) + head + this.commonFields(page)
    const after = `${this.folders(page)}</${root}>`
    const encodeKey = this.#encoding === undefined ? undefined : encodePath
    return documentResponse(listingXml(page, { before, after, elementName, more, encodeKey }))
  }

  commonFields({ next }: { readonly next: unknown }): string {
    return fields({
      Prefix: this.encode(this.#prefix),
      Delimiter: this.encode(this.#delimiter),
      EncodingType: this.#encoding,
      IsTruncated: next !== undefined,
    })
  }

  folders({ prefixes }: { readonly prefixes: readonly string[] }): string {
    let xml = ''
    for (const prefix of prefixes)
      xml += `<CommonPrefixes><Prefix>${xmlText(this.encode(prefix) as string)}</Prefix></CommonPrefixes>`
    return xml
  }
}

function fitsKey(text: string): boolean {
  return Buffer.byteLength(text) <= keyBytesMax
}

/** The last possible key that does not sort after the marker. The same keys follow both. */
function cutToKey(marker: string): string {
  if (fitsKey(marker)) return marker
  const { read, written } = new TextEncoder().encodeInto(marker, new Uint8Array(keyBytesMax))
  return marker.slice(0, read) + (lastCharacters[keyBytesMax - written] ?? '')
}

export async function listObjects(call: Call): Promise<ApiResponse> {
  const { query, bucket } = call.target
  if (query.get('list-type') === '2') return listObjectsV2(call)
  const listing = new Listing(call, 'max-keys')
  const marker = query.get('marker') ?? ''
  const page = await listing.photosAfter(marker)
  const head = {
    Name: bucket,
    Marker: listing.encode(marker),
    NextMarker: listing.encode(page.next),
    MaxKeys: listing.limit,
  }
  return listing.response('ListBucketResult', fields(head), page, ['Contents', owner])
}

async function listObjectsV2(call: Call): Promise<ApiResponse> {
  const { query, bucket } = call.target
  const listing = new Listing(call, 'max-keys')
  const token = query.get('continuation-token')
  const startAfter = query.get('start-after')
  const page = await listing.photosAfter(token ? nameOfToken(token) : startAfter)
  const shownOwner = query.get('fetch-owner') === 'true' ? owner : ''
  const head = {
    Name: bucket,
    StartAfter: listing.encode(startAfter),
    ContinuationToken: token,
    NextContinuationToken: page.next && tokenOf(page.next),
    KeyCount: page.lines.length + page.prefixes.length,
    MaxKeys: listing.limit,
  }
  return listing.response('ListBucketResult', fields(head), page, ['Contents', shownOwner])
}

function tokenOf(name: string): string {
  return Buffer.from(name).toString('base64url')
}

function nameOfToken(token: string): string {
  const name = Buffer.from(token, 'base64url').toString()
  if (tokenOf(name) !== token)
    throw new ApiError('InvalidArgument', 'The continuation token provided is incorrect')
  return name
}

/** Tools that empty a bucket request this, even if it never had versions. */
export async function listObjectVersions(call: Call): Promise<ApiResponse> {
  const { query, bucket } = call.target
  const listing = new Listing(call, 'max-keys')
  const marker = query.get('key-marker') ?? ''
  const page = await listing.photosAfter(marker)
  const version = fields({ VersionId: 'null', IsLatest: true })
  const head = {
    Name: bucket,
    KeyMarker: listing.encode(marker),
    VersionIdMarker: query.get('version-id-marker') ?? '',
    NextKeyMarker: listing.encode(page.next),
    NextVersionIdMarker: page.next && 'null',
    MaxKeys: listing.limit,
  }
  return listing.response('ListVersionsResult', fields(head), page, ['Version', version + owner])
}

export async function listMultipartUploads(call: Call): Promise<ApiResponse> {
  const { query, bucket } = call.target
  const listing = new Listing(call, 'max-uploads')
  const marker = query.get('key-marker') ?? ''
  const afterUploadId = (marker && query.get('upload-id-marker')) || undefined
  const page = listing.isEmpty
    ? { uploads: [], prefixes: [], next: undefined }
    : await bucketOf(call).uploads.list({ ...listing.optionsAfter(marker), afterUploadId })
  const entries = page.uploads.map(({ name, uploadId, startedAtMs }) => {
    const upload = {
      Key: listing.encode(name),
      UploadId: uploadId,
      StorageClass: 'STANDARD',
      Initiated: xmlTime(startedAtMs),
    }
    return element('Upload', fields(upload), element('Initiator', ownerFields), owner)
  })
  const head = {
    Bucket: bucket,
    KeyMarker: listing.encode(marker),
    UploadIdMarker: afterUploadId ?? '',
    NextKeyMarker: listing.encode(page.next?.after ?? ''),
    NextUploadIdMarker: page.next?.afterUploadId ?? '',
    MaxUploads: listing.limit,
  }
  return xmlResponse(
    'ListMultipartUploadsResult',
    fields(head),
    listing.commonFields(page),
    ...entries,
    listing.folders(page),
  )
}
