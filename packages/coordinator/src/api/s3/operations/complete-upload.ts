// CompleteMultipartUpload: checks the list of parts and what the client declares about the whole object, and creates the object.
import { childrenOf, parseEtag, quoteEtag, type XmlElement } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import { s3EtagOf } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { RequestHeaders, ApiResponse } from '../../common/messages.js'
import { encodePath, wholeNumberIn } from '../../common/target.js'
import {
  checksumKinds,
  crc32Header,
  crc32InBase64,
  decodeDigest,
  checkWholeChecksum,
} from '../body/checksums.js'
import { documentOf } from '../body/payload.js'
import { bucketOf, type Call } from '../call.js'
import { keptAlive } from '../keep-alive.js'
import { malformedXml, textOf, fields, xmlResponse } from '../xml.js'
import { writeConditionsOf } from './conditions.js'
import { partsMax, uploadAddressOf } from './multipart.js'
import { statedExpiryOf } from './put-object.js'

const partBytesMin = 5 * 1024 * 1024
/** 10,000 parts with their checksums have about 2 MB. */
const documentBytesMax = 3 * 1024 * 1024

interface NamedPart {
  readonly number: number
  readonly etag: string
  /** Taken from the ETag, which the bucket compares. */
  readonly checksum: string
  readonly element: XmlElement
}

export async function completeMultipartUpload(call: Call): Promise<ApiResponse> {
  const rules = { bytesMax: documentBytesMax, ignoresChecksums: true }
  const parts = readParts(await documentOf(call, 'CompleteMultipartUpload', rules))
  return keptAlive(call, complete(call, parts))
}

async function complete(call: Call, parts: readonly NamedPart[]): Promise<ApiResponse> {
  const { headers } = call.request
  const { bucket, key, path } = call.target
  const checksum = wholeChecksumOf(headers, parts)
  let others = {}
  const checkSizes = async (sizesBytes: readonly number[]) => {
    checkSize(headers, sizesBytes)
    others = await checkOtherChecksums(headers, parts, sizesBytes)
  }
  const options = {
    ...writeConditionsOf(headers),
    partBytesMin,
    checksum,
    checkSizes,
    expiresAtMs: statedExpiryOf(headers),
  }
  const photo = await bucketOf(call).uploads.complete(uploadAddressOf(call), parts, options)
  // Libraries store this as the address of the photo. Only its sender gets it, so the headers can be trusted.
  const scheme = headers.get('x-forwarded-proto') === 'https' ? 'https' : 'http'
  const result = {
    Location: `${scheme}://${headers.get('host') ?? ''}${encodePath(path)}`,
    Bucket: bucket,
    Key: key,
    ETag: s3EtagOf(photo),
    ChecksumCRC32: headers.get(crc32Header),
    ChecksumType: checksum && 'FULL_OBJECT',
    ...others,
  }
  return xmlResponse('CompleteMultipartUploadResult', fields(result))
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
  const etag = quoteEtag(given)
  const checksum = parseEtag(etag)?.checksum ?? ''
  const declared = textOf(part, 'ChecksumCRC32')?.trim()
  if (declared && declared !== crc32InBase64(checksum))
    throw new ApiError('InvalidPart', `The checksum of part ${number} does not match`)
  return { number: Number(number), etag, checksum, element: part }
}

/** The header has the CRC-32 of all bytes, which is returned, or the CRC-32 of the checksums of the parts, which is checked here. */
function wholeChecksumOf(headers: RequestHeaders, parts: readonly NamedPart[]): string | undefined {
  const [text, count] = headers.get(crc32Header)?.split('-') ?? []
  if (text === undefined) return undefined
  const declared = decodeDigest(text, 4)
  if (declared === undefined)
    throw new ApiError('InvalidRequest', `Value for ${crc32Header} header is invalid.`)
  const composite = crc32(Buffer.from(parts.map(({ checksum }) => checksum).join(''), 'hex'))
  if (declared.readUInt32BE() === composite && Number(count ?? parts.length) === parts.length)
    return undefined
  if (count !== undefined) throw new ApiError('BadDigest', `The parts do not match ${crc32Header}`)
  return declared.toString('hex')
}

/** Returns the fields that confirm them. */
async function checkOtherChecksums(
  headers: RequestHeaders,
  named: readonly NamedPart[],
  sizesBytes: readonly number[],
): Promise<Record<string, string>> {
  const confirmed: Record<string, string> = {}
  for (const [header, kind] of checksumKinds) {
    const whole = headers.get(header)
    if (whole === undefined || header === crc32Header) continue
    const field = `Checksum${header.slice(header.lastIndexOf('-') + 1).toUpperCase()}`
    const parts = named.map(({ element }) => textOf(element, field)?.trim())
    const type = await checkWholeChecksum(kind, { header, whole, parts, sizesBytes })
    if (type !== undefined) Object.assign(confirmed, { [field]: whole, ChecksumType: type })
  }
  return confirmed
}

function checkSize(headers: RequestHeaders, sizesBytes: readonly number[]): void {
  const declaredBytes = wholeNumberIn(headers, 'x-amz-mp-object-size')
  if (
    declaredBytes !== undefined &&
    sizesBytes.reduce((sum, sizeBytes) => sum + sizeBytes, 0) !== declaredBytes
  )
    throw new ApiError('InvalidRequest', 'The total size of the parts does not match x-amz-mp-object-size')
}
