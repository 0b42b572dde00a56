// CompleteMultipartUpload: checks the list of parts and what the client says about the whole, and makes the object.
import { codeOf, parseEtag } from '@backpack/protocol'
import { crc32 } from 'node:zlib'
import { checksumKinds, crc32Header, crc32InBase64, decodeDigest } from '../body/checksums.js'
import { checkWholeChecksum } from '../body/whole-checksum.js'
import type { RequestHeaders, S3Answer } from '../wire/messages.js'
import { childrenOf, malformedXml, textOf, type XmlElement } from '../wire/read-xml.js'
import { S3Error } from '../wire/s3-error.js'
import { encodePath, wholeNumberIn } from '../wire/target.js'
import { fields, xmlAnswer } from '../wire/write-xml.js'
import { bucketOf, type Call, documentOf } from './call.js'
import { quoted, writeConditionsOf } from './conditions.js'
import { partsMax, uploadAddressOf } from './multipart.js'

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

export async function completeMultipartUpload(call: Call): Promise<S3Answer> {
  const { headers } = call.request
  const { bucket, key, path } = call.target
  const rules = { bytesMax: documentBytesMax, ignoresChecksums: true }
  const parts = readParts(await documentOf(call, 'CompleteMultipartUpload', rules))
  await checkSize(call, parts)
  const checksum = wholeChecksumOf(headers, parts)
  const others = await checkOtherChecksums(call, parts)
  const options = { ...writeConditionsOf(headers), partBytesMin, checksum }
  const photo = await bucketOf(call).uploads.complete(uploadAddressOf(call), parts, options)
  // Libraries keep this as the address of the photo. Only its sender gets it, so the headers can be believed.
  const scheme = headers.get('x-forwarded-proto') === 'https' ? 'https' : 'http'
  const result = {
    Location: `${scheme}://${headers.get('host') ?? ''}${encodePath(path)}`,
    Bucket: bucket,
    Key: key,
    ETag: photo.etag,
    ChecksumCRC32: headers.get(crc32Header),
    ChecksumType: checksum && 'FULL_OBJECT',
    ...others,
  }
  return xmlAnswer('CompleteMultipartUploadResult', fields(result))
}

function readParts(document: XmlElement): NamedPart[] {
  const parts = childrenOf(document, 'Part').map(readPart)
  if (parts.length === 0 || parts.length > partsMax) throw malformedXml(`it must name 1 to ${partsMax} parts`)
  if (parts.some(({ number }, at) => number <= (parts[at - 1]?.number ?? -1)))
    throw new S3Error('InvalidPartOrder', 'The parts must be listed in the order of their numbers, each once')
  return parts
}

function readPart(part: XmlElement): NamedPart {
  const number = textOf(part, 'PartNumber')?.trim() ?? ''
  const given = textOf(part, 'ETag')
  if (!/^\d{1,9}$/.test(number) || given === undefined)
    throw malformedXml('each Part needs a PartNumber and an ETag')
  const etag = quoted(given)
  const checksum = parseEtag(etag)?.checksum ?? ''
  const said = textOf(part, 'ChecksumCRC32')?.trim()
  if (said && said !== crc32InBase64(checksum))
    throw new S3Error('InvalidPart', `Part ${number} has another checksum`)
  return { number: Number(number), etag, checksum, element: part }
}

/** The header has the CRC-32 of all bytes, which is returned, or the CRC-32 of the checksums of the parts, which is checked here. */
function wholeChecksumOf(headers: RequestHeaders, parts: readonly NamedPart[]): string | undefined {
  const [text, count] = headers.get(crc32Header)?.split('-') ?? []
  if (text === undefined) return undefined
  const said = decodeDigest(text, 4)
  if (said === undefined) throw new S3Error('InvalidRequest', `Value for ${crc32Header} header is invalid.`)
  const composite = crc32(Buffer.from(parts.map(({ checksum }) => checksum).join(''), 'hex'))
  if (said.readUInt32BE() === composite && Number(count ?? parts.length) === parts.length) return undefined
  if (count !== undefined) throw new S3Error('BadDigest', `The parts do not fit ${crc32Header}`)
  return said.toString('hex')
}

/** Returns the fields that confirm them. */
async function checkOtherChecksums(call: Call, named: readonly NamedPart[]): Promise<Record<string, string>> {
  const confirmed: Record<string, string> = {}
  for (const [header, kind] of checksumKinds) {
    const whole = call.request.headers.get(header)
    if (whole === undefined || header === crc32Header) continue
    const field = `Checksum${header.slice(header.lastIndexOf('-') + 1).toUpperCase()}`
    const parts = named.map(({ element }) => textOf(element, field)?.trim())
    const type = await checkWholeChecksum(kind, {
      header,
      whole,
      parts,
      sizesBytes: () => sizesOf(call, named),
    })
    if (type !== undefined) Object.assign(confirmed, { [field]: whole, ChecksumType: type })
  }
  return confirmed
}

async function checkSize(call: Call, parts: readonly NamedPart[]): Promise<void> {
  const saidBytes = wholeNumberIn(call.request.headers, 'x-amz-mp-object-size')
  const sizes = saidBytes === undefined ? undefined : await sizesOf(call, parts)
  if (sizes !== undefined && sizes.reduce((sum, sizeBytes) => sum + sizeBytes, 0) !== saidBytes)
    throw new S3Error('InvalidRequest', 'The parts have another size than x-amz-mp-object-size says')
}

/** Undefined if a part is missing, which the completion reports. */
async function sizesOf(call: Call, parts: readonly NamedPart[]): Promise<number[] | undefined> {
  try {
    const stored = await bucketOf(call).uploads.parts(uploadAddressOf(call))
    const byNumber = new Map(stored.map(({ number, sizeBytes }) => [number, sizeBytes]))
    const sizes = parts.flatMap(({ number }) => byNumber.get(number) ?? [])
    return sizes.length === parts.length ? sizes : undefined
  } catch (error) {
    // The request may repeat one that has succeeded.
    if (codeOf(error) !== 'UPLOAD_UNKNOWN') throw error
    return undefined
  }
}
