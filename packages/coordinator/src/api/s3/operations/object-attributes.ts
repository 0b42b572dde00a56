// GetObjectAttributes.
import { type PhotoLayout, s3EtagOf, s3ModifiedAtMs } from '../../../core/index.js'
import { ApiError, noSuchKey } from '../../common/api-error.js'
import type { ApiResponse, RequestHeaders } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { checksumFields, checksumOf } from '../body/checksums.js'
import { bucketOf, type Call } from '../call.js'
import { element, fields, xmlResponse } from '../xml.js'
import { isUnchanged } from './conditions.js'
import { pageSizeIn } from './listings.js'

const attributesHeader = 'x-amz-object-attributes'
const known = ['ETag', 'Checksum', 'ObjectParts', 'StorageClass', 'ObjectSize']

export async function getObjectAttributes(call: Call): Promise<ApiResponse> {
  const { headers } = call.request
  const { key } = call.target
  const names = headers.get(attributesHeader)?.match(/[^, \t]+/g) ?? []
  const wanted = new Set(names)
  if (wanted.size === 0 || names.some((name) => !known.includes(name))) {
    const message = `${attributesHeader} must list some of ${known.join(', ')}`
    throw new ApiError(wanted.size === 0 ? 'InvalidRequest' : 'InvalidArgument', message)
  }
  const bucket = bucketOf(call)
  const layout = wanted.has('ObjectParts')
    ? await bucket.layout(key)
    : { photo: await bucket.head(key), parts: undefined }
  const { photo, parts } = layout ?? {}
  if (photo === undefined) throw noSuchKey(key)
  const lastModified = new Date(s3ModifiedAtMs(photo)).toUTCString()
  if (isUnchanged(photo, headers)) return { status: 304, headers: { 'Last-Modified': lastModified } }
  const checksum = checksumOf(photo)
  // Unlike all other responses of S3, this one has a composite checksum without the number of parts.
  const digest = checksumFields({ ...checksum, value: checksum.value.replace(/-\d+$/, '') })
  const elements: Record<string, string> = {
    ETag: fields({ ETag: s3EtagOf(photo).slice(1, -1) }),
    Checksum: element('Checksum', fields({ ...digest, ChecksumType: checksum.type })),
    ObjectParts: parts === undefined ? '' : objectParts(parts, headers),
    StorageClass: fields({ StorageClass: 'STANDARD' }),
    ObjectSize: fields({ ObjectSize: photo.sizeBytes }),
  }
  const shown = known.filter((name) => wanted.has(name)).map((name) => elements[name] ?? '')
  const response = xmlResponse('GetObjectAttributesResponse', ...shown)
  response.headers['Last-Modified'] = lastModified
  return response
}

/** Parts are numbered by their position, as for reads by partNumber. */
function objectParts(parts: NonNullable<PhotoLayout['parts']>, headers: RequestHeaders): string {
  const limit = pageSizeIn(headers, 'x-amz-max-parts')
  const marker = wholeNumberIn(headers, 'x-amz-part-number-marker') ?? 0
  const page = parts.slice(marker, marker + limit)
  const head = fields({
    PartsCount: parts.length,
    PartNumberMarker: marker,
    NextPartNumberMarker: marker + page.length,
    MaxParts: limit,
    IsTruncated: limit > 0 && marker + limit < parts.length,
  })
  const entries = page.map(({ sizeBytes, checksum }, at) =>
    element('Part', fields({ PartNumber: marker + at + 1, Size: sizeBytes, ...checksumFields(checksum) })),
  )
  return element('ObjectParts', head, ...entries)
}
