// CopyObject and UploadPartCopy. The bytes go through the coordinator, and the copy is an upload like any other.
import {
  type ListedPhoto,
  type ObjectChecksum,
  type OpenPhoto,
  type PutRequest,
  s3EtagOf,
  type StoredSums,
} from '../../../core/index.js'
import { checkRight, readingRight } from '../../auth/bucket-rights.js'
import { refuseForeignPage } from '../../auth/cors.js'
import { ApiError } from '../../common/api-error.js'
import type { ApiResponse } from '../../common/messages.js'
import { normalTarget } from '../../common/normal-target.js'
import { parseTarget, type Target } from '../../common/target.js'
import { algorithmHeader, checksumFields, checksumOf, fullChecksum, kindOf } from '../body/checksums.js'
import { bucketOf, type Call, found, readableObjects } from '../call.js'
import { keptAlive } from '../keep-alive.js'
import { aclOfUpload } from '../public-access/object-acl.js'
import { warnOfIgnoredAcl } from '../public-access/ignored-acls.js'
import { taggingHeader, tagsInHeader } from '../tags.js'
import { fields, xmlResponse, xmlTime } from '../xml.js'
import { checkVersionId, conditionFailed, isUnchanged, writeConditionsOf } from './conditions.js'
import { addExpiration } from './lifecycle.js'
import { partAddressOf, preparePart } from './multipart.js'
import { photoOptionsOf, statedExpiryOf } from './put-object.js'
import { maySeeTags } from './tagging.js'

export const copySourceHeader = 'x-amz-copy-source'
/** As in S3. Clients copy larger objects in parts. */
const copyBytesMax = 5 * 1024 ** 3

type Copy = Pick<ListedPhoto, 'etag' | 'modifiedAtMs' | 'checksum' | 'attributes'>

export async function copyObject(call: Call): Promise<ApiResponse> {
  const { headers, client } = call.request
  const { bucket, key } = call.target
  const source = sourceOf(call)
  const directive = directiveIn(call, 'x-amz-metadata-directive')
  const copiesTags = directiveIn(call, 'x-amz-tagging-directive') === 'COPY'
  const givenTags = copiesTags ? undefined : tagsInHeader(headers.get(taggingHeader))
  const acl = aclOfUpload(call)
  const conditions = writeConditionsOf(call)
  const isOntoItself = source.bucket === bucket && source.key === key
  const stated = statedExpiryOf(headers)
  const requested = headers.get(algorithmHeader)?.toUpperCase()
  if (requested !== undefined) kindOf(requested)
  const changesNothing =
    stated === undefined && requested === undefined && !headers.has('x-amz-storage-class')
  if (directive === 'COPY' && isOntoItself && changesNothing)
    throw new ApiError('InvalidRequest', 'To copy an object to itself, set x-amz-metadata-directive: REPLACE')
  const replaced = directive === 'REPLACE' ? photoOptionsOf(headers) : undefined
  const result = copyFrom(call, { source, range: undefined }, async ({ photo, body }) => {
    const { sizeBytes, contentType } = photo
    if (sizeBytes > copyBytesMax)
      throw new ApiError('InvalidRequest', 'Copy an object of more than 5 GiB in parts')
    const metadata = replaced ?? { contentType, headers: photo.headers }
    // The expiry belongs to the key. Clients rename with a copy, and edit metadata with a copy onto itself.
    const expiresAtMs = stated === undefined && isOntoItself ? photo.expiresAtMs : (stated ?? undefined)
    const own = checksumOf(photo)
    const algorithm = requested ?? own.algorithm
    // A copy has no parts, so a composite checksum is computed anew, over all bytes.
    const isKept = algorithm === own.algorithm && own.type === 'FULL_OBJECT'
    const copy = await hashing(call, body, sumsOf(photo), isKept ? undefined : algorithm)
    const tags = copiesTags && maySeeTags(call, source) ? photo.attributes?.tags : givenTags
    return bucketOf(call).put(key, copy.body, {
      ...metadata,
      attributes: { checksum: isKept ? photo.attributes?.checksum : undefined, tags, acl },
      checksumsOf: async () => ({ whole: copy.checksum() }),
      expiresAtMs,
      ...conditions,
      sizeBytes,
      client,
      operation: 'Copy',
    })
  })
  return keptAlive(
    call,
    result.then((copy) => {
      warnOfIgnoredAcl(call)
      const response = xmlResponse(
        'CopyObjectResult',
        resultOf(copy),
        fields({ ChecksumType: 'FULL_OBJECT' }),
      )
      addExpiration(response.headers, call, copy)
      return response
    }),
  )
}

export async function uploadPartCopy(call: Call): Promise<ApiResponse> {
  const { headers, client } = call.request
  const part = partAddressOf(call)
  const algorithm = await preparePart(call)
  const range = sourceRangeOf(headers.get('x-amz-copy-source-range'))
  const result = copyFrom(call, { source: sourceOf(call), range }, async ({ photo, body }) => {
    if (range !== undefined && range.end >= photo.sizeBytes)
      throw new ApiError('InvalidRange', `The source has only ${photo.sizeBytes} bytes`)
    const sizeBytes = range === undefined ? photo.sizeBytes : range.end - range.start + 1
    call.core.receiver.checkSize(sizeBytes)
    const copy = await hashing(call, body, range === undefined ? sumsOf(photo) : { sizeBytes }, algorithm)
    return bucketOf(call).uploads.putPart(part, copy.body, { sizeBytes, client })
  })
  return keptAlive(
    call,
    result.then((copy) => xmlResponse('CopyPartResult', resultOf(copy))),
  )
}

interface HashedBody {
  readonly body: AsyncIterable<Buffer> | PutRequest['receive']
  /** Call it when the body has ended. Undefined if none was computed. */
  readonly checksum: () => ObjectChecksum | undefined
}

/** An ETag that came with a date was imported or restored, and need not be an MD5. */
function sumsOf({
  sizeBytes,
  checksum,
  attributes: { etag = '', modifiedAtMs } = {},
}: ListedPhoto): StoredSums {
  const isMd5 = /^[0-9a-f]{32}$/.test(etag) && modifiedAtMs === undefined
  return { sizeBytes, checksum, md5: isMd5 ? etag : undefined }
}

/** Computes a checksum while the bytes are copied, unless it is a CRC-32. */
async function hashing(
  { core }: Call,
  body: AsyncIterable<Buffer>,
  sums: StoredSums,
  algorithm = 'CRC32',
): Promise<HashedBody> {
  const digester = await kindOf(algorithm).begin?.()
  const checksum = () => digester && fullChecksum(algorithm, digester.digest())
  async function* chunks() {
    for await (const chunk of body) {
      digester?.update(chunk)
      yield chunk
    }
  }
  const source = digester === undefined ? body : chunks()
  // The bucket stores this in parts, and asks for the checksum when it completes them.
  if (sums.sizeBytes > core.limits.blobBytesMax) return { body: source, checksum }
  const receive: PutRequest['receive'] = async (_, needsMd5, checkSize) => {
    checkSize?.(sums.sizeBytes)
    const received = await core.receiver.receiveStored(source, sums, needsMd5)
    return digester === undefined ? received : { ...received, attributes: { checksum: checksum() } }
  }
  return { body: receive, checksum: () => undefined }
}

function resultOf(copy: Copy): string {
  return fields({
    LastModified: xmlTime(copy.modifiedAtMs),
    ETag: s3EtagOf(copy),
    ...checksumFields(checksumOf(copy)),
  })
}

async function copyFrom<Stored extends Copy>(
  call: Call,
  { source, range }: { readonly source: Target; readonly range: OpenPhoto['range'] },
  store: (open: OpenPhoto) => Promise<Stored>,
): Promise<Stored> {
  const { core, request, signature } = call
  const right = readingRight(core.snapshot(), signature, source)
  const reader = { core, target: source, right }
  const { cors } = checkRight(core.snapshot(), signature, source.bucket, right, source.key, 'read')
  // A page must not get at another bucket by copying from it.
  refuseForeignPage(cors, request, 'GET')
  const open = found(await readableObjects(reader).open(source.key, { range }), reader)
  // The body can fail before the upload reads it. The upload still learns of that.
  open.body.on('error', () => undefined)
  try {
    // The read may have shown that the configuration has changed.
    if (right === 'getObject' && readingRight(core.snapshot(), signature, source) !== right) {
      open.body.destroy()
      return await copyFrom(call, { source, range }, store)
    }
    checkRight(core.snapshot(), signature, source.bucket, right, source.key, 'read')
    if (isUnchanged(open.photo, request.headers, `${copySourceHeader}-`)) throw conditionFailed()
    return await store(open)
  } finally {
    open.body.destroy()
  }
}

function directiveIn({ request }: Call, name: string): 'COPY' | 'REPLACE' {
  const directive = request.headers.get(name) ?? 'COPY'
  if (directive === 'COPY' || directive === 'REPLACE') return directive
  throw new ApiError('InvalidArgument', `${name} must be COPY or REPLACE`)
}

function sourceOf({ core, request, logged }: Call): Target {
  const text = Buffer.from(request.headers.get(copySourceHeader) ?? '', 'latin1').toString()
  const source = normalTarget(core.snapshot(), parseTarget(text.replace(/^(?:\/|%2F)?/i, '/')))
  if (logged !== undefined) logged.source = source
  if (
    source.key === '' ||
    source.isQueryMalformed ||
    source.parameters.some(([name]) => name !== 'versionId')
  )
    throw new ApiError('InvalidArgument', `${copySourceHeader} must be bucket/key, percent-encoded`)
  checkVersionId(source.query.get('versionId'))
  return source
}

function sourceRangeOf(header: string | undefined): OpenPhoto['range'] {
  if (header === undefined) return undefined
  const [, start, end] = /^bytes=(\d{1,15})-(\d{1,15})$/.exec(header)?.map(Number) ?? []
  if (start !== undefined && end !== undefined && start <= end) return { start, end }
  throw new ApiError('InvalidArgument', 'x-amz-copy-source-range must have the form bytes=first-last')
}
