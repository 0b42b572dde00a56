// CompleteMultipartUpload: checks the list of parts and what the client declares about the whole object, and creates the object.
import { childrenOf, quoteEtag, type XmlElement } from '@backpack/protocol'
import { type ObjectChecksum, type PartsToComplete, s3EtagOf } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { RequestHeaders, ApiResponse } from '../../common/messages.js'
import { wholeNumberIn } from '../../common/target.js'
import { algorithms, checksumFields, checksumOf, kindOf } from '../body/checksums.js'
import { documentOf } from '../body/payload.js'
import { bucketOf, type Call, urlOf } from '../call.js'
import { keptAlive } from '../keep-alive.js'
import { malformedXml, textOf, fields, xmlResponse } from '../xml.js'
import { writeConditionsOf } from './conditions.js'
import { partsMax, uploadAddressOf } from './multipart.js'
import { addExpiration } from './lifecycle.js'
import { statedExpiryOf } from './put-object.js'
import { checkUpload, type ListedPart } from './upload-checksum.js'

/** 10,000 parts with their checksums have about 2 MB. */
const documentBytesMax = 3 * 1024 * 1024

interface NamedPart extends ListedPart {
  readonly etag: string
}

export async function completeMultipartUpload(call: Call): Promise<ApiResponse> {
  const rules = { bytesMax: documentBytesMax, ignoresChecksums: true }
  const parts = readParts(await documentOf(call, 'CompleteMultipartUpload', rules))
  return keptAlive(call, complete(call, parts))
}

async function complete(call: Call, parts: readonly NamedPart[]): Promise<ApiResponse> {
  const { headers } = call.request
  const { bucket, key } = call.target
  let confirmed: readonly ObjectChecksum[] = []
  const checksumsOf = async (upload: PartsToComplete) => {
    checkSize(
      headers,
      upload.parts.map(({ sizeBytes }) => sizeBytes),
    )
    const checked = await checkUpload(headers, parts, upload)
    confirmed = checked.confirmed
    return checked
  }
  const options = {
    ...writeConditionsOf(call),
    partBytesMin: call.core.limits.partBytesMin,
    checksumsOf,
    client: call.request.client,
    expiresAtMs: statedExpiryOf(headers),
  }
  const photo = await bucketOf(call).uploads.complete(uploadAddressOf(call), parts, options)
  // Before 8.6, minio-java asks for no checksum, and drops a result with an element that it does not know.
  const isStrict = /\bminio-java\/(?:[0-7]|8\.[0-5])\./.test(headers.get('user-agent') ?? '')
  const stored = isStrict ? [] : [checksumOf(photo)]
  // A checksum that the client has declared is confirmed even if another one is stored.
  const checksums = confirmed.length === 0 ? stored : confirmed
  const result = {
    Location: urlOf(call),
    Bucket: bucket,
    Key: key,
    ETag: s3EtagOf(photo),
    ...Object.fromEntries(checksums.flatMap((each) => Object.entries(checksumFields(each)))),
    ChecksumType: checksums[0]?.type,
  }
  const response = xmlResponse('CompleteMultipartUploadResult', fields(result))
  addExpiration(response.headers, call, photo)
  return response
}

function readParts(document: XmlElement): NamedPart[] {
  const parts = childrenOf(document, 'Part').map(readPart)
  if (parts.length === 0 || parts.length > partsMax) throw malformedXml(`it must name 1 to ${partsMax} parts`)
  if (parts.some(({ number }, at) => number <= (parts[at - 1]?.number ?? -1)))
    throw new ApiError(
      'InvalidPartOrder',
      'The parts must be listed in the order of their numbers, each once',
    )
  return parts
}

function readPart(part: XmlElement): NamedPart {
  const number = textOf(part, 'PartNumber')?.trim() ?? ''
  const given = textOf(part, 'ETag')
  if (!/^\d{1,9}$/.test(number) || given === undefined)
    throw malformedXml('each Part needs a PartNumber and an ETag')
  for (const { name, text } of part.children)
    if (name.startsWith('Checksum') && text.trim() !== '') kindOf(name.slice('Checksum'.length))
  const checksums = new Map<string, string>()
  for (const algorithm of algorithms) {
    const value = textOf(part, `Checksum${algorithm}`)?.trim()
    if (value) checksums.set(algorithm, value)
  }
  return { number: Number(number), etag: quoteEtag(given), checksums }
}

function checkSize(headers: RequestHeaders, sizesBytes: readonly number[]): void {
  const declaredBytes = wholeNumberIn(headers, 'x-amz-mp-object-size')
  if (
    declaredBytes !== undefined &&
    sizesBytes.reduce((sum, sizeBytes) => sum + sizeBytes, 0) !== declaredBytes
  )
    throw new ApiError('InvalidRequest', 'The total size of the parts does not match x-amz-mp-object-size')
}
