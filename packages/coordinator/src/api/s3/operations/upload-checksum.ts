// The checksum of a multipart object, which follows from those of its parts without reading a byte. Only checksums that Backpack has
// computed itself are stored.
import type {
  CompletedChecksums,
  ObjectChecksum,
  PartsToComplete,
  UploadedPart,
} from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'
import type { RequestHeaders } from '../../common/messages.js'
import {
  algorithmHeader,
  algorithms,
  checksumOf,
  combineCrcs,
  decodeChecksum,
  digestOf,
  headerOf,
  kindOf,
  typeHeader,
} from '../body/checksums.js'

type ChecksumType = ObjectChecksum['type']

export interface ListedPart {
  readonly number: number
  /** What the client says, by algorithm. */
  readonly checksums: ReadonlyMap<string, string>
}

export interface CheckedUpload extends CompletedChecksums {
  /** The checksums in the headers of the request that match the parts. */
  readonly confirmed: readonly ObjectChecksum[]
}

/** What CreateMultipartUpload requests, with an empty value. Undefined if it names no algorithm. Throws InvalidRequest. */
export function plannedChecksumOf(headers: RequestHeaders): ObjectChecksum | undefined {
  const algorithm = headers.get(algorithmHeader)?.toUpperCase()
  const type = statedTypeOf(headers)
  if (algorithm === undefined && type !== undefined)
    throw new ApiError('InvalidRequest', `${typeHeader} can only be used with ${algorithmHeader}`)
  if (algorithm === undefined) return undefined
  const types = typesOf(algorithm)
  if (type !== undefined && !types.includes(type))
    throw new ApiError('InvalidRequest', `The ${type} checksum type cannot be used with ${algorithm}`)
  return { algorithm, type: type ?? types[0], value: '' }
}

/** In Base64. Undefined if the part was not stored with this algorithm. */
export function checksumOfPart(part: UploadedPart, algorithm: string): string | undefined {
  const checksum = checksumOf(algorithm === 'CRC32' ? { checksum: part.checksum } : part)
  return checksum.algorithm === algorithm ? checksum.value : undefined
}

/** Compares everything that CompleteMultipartUpload declares with the parts. Throws InvalidPart, InvalidRequest and BadDigest. */
export async function checkUpload(
  headers: RequestHeaders,
  listed: readonly ListedPart[],
  { planned, parts: withoutChecksums, lookUpChecksums }: PartsToComplete,
): Promise<CheckedUpload> {
  const statedType = statedTypeOf(headers)
  if (planned !== undefined && (statedType ?? planned.type) !== planned.type)
    throw new ApiError('BadDigest', `The upload was created with the checksum type ${planned.type}`)
  const named = algorithms.filter(
    (each) => headers.has(headerOf(each)) || listed.some(({ checksums }) => checksums.has(each)),
  )
  const others = named.filter((each) => each !== 'CRC32')
  // In the order of preference. Every part has a CRC-32.
  const candidates = [...new Set([planned?.algorithm ?? [], others, 'CRC32'].flat())]
  const parts = candidates.length > 1 ? await lookUpChecksums() : withoutChecksums
  const sizesBytes = parts.map(({ sizeBytes }) => sizeBytes)
  const confirmed: ObjectChecksum[] = []
  let kept: CompletedChecksums | undefined
  for (const algorithm of candidates) {
    const stored = parts.map((part) => checksumOfPart(part, algorithm))
    const declared = headers.get(headerOf(algorithm))
    for (const [at, { number, checksums }] of listed.entries()) {
      if (stored[at] === undefined && (declared ?? checksums.get(algorithm)) !== undefined)
        throw new ApiError(
          'InvalidPart',
          `Part ${number} has no ${algorithm} to verify: name the algorithm in CreateMultipartUpload, or leave the checksum out`,
        )
      if ((checksums.get(algorithm) ?? stored[at]) !== stored[at])
        throw new ApiError('InvalidPart', `The checksum of part ${number} does not match`)
    }
    if (!stored.every((value) => value !== undefined)) continue
    const match =
      declared === undefined
        ? undefined
        : await findMatch(declared, { algorithm, values: stored, sizesBytes })
    if (match !== undefined) confirmed.push(match)
    if (kept !== undefined) continue
    const isPlanned = algorithm === planned?.algorithm
    const unplannedType = algorithm === 'CRC32' ? 'FULL_OBJECT' : typesOf(algorithm)[0]
    const type = match?.type ?? (isPlanned ? planned.type : unplannedType)
    // The pointer to the parts has the CRC-32 of the whole object.
    const isOwn = algorithm === 'CRC32' && type === 'FULL_OBJECT'
    const whole = isOwn
      ? undefined
      : (match ?? (await combine(type, { algorithm, values: stored, sizesBytes })))
    kept = { whole, ofParts: { algorithm, values: stored } }
  }
  return { ...kept, confirmed }
}

interface PartChecksums {
  readonly algorithm: string
  readonly values: readonly string[]
  readonly sizesBytes: readonly number[]
}

/** Clients omit `-N` from a composite checksum, so both types are tried. */
async function findMatch(
  declared: string,
  { algorithm, values, sizesBytes }: PartChecksums,
): Promise<ObjectChecksum> {
  decodeChecksum(algorithm, declared.replace(/-\d+$/, ''))
  const types: ChecksumType[] = kindOf(algorithm).polynomial ? ['COMPOSITE', 'FULL_OBJECT'] : ['COMPOSITE']
  for (const type of types) {
    const checksum = await combine(type, { algorithm, values, sizesBytes })
    if (checksum.value === declared || checksum.value === `${declared}-${values.length}`) return checksum
  }
  throw new ApiError('BadDigest', `The parts do not match ${headerOf(algorithm)}`)
}

async function combine(
  type: ChecksumType,
  { algorithm, values, sizesBytes }: PartChecksums,
): Promise<ObjectChecksum> {
  const digests = values.map((value) => decodeChecksum(algorithm, value))
  const value =
    type === 'COMPOSITE'
      ? `${await digestOf(algorithm, Buffer.concat(digests))}-${values.length}`
      : combineCrcs(algorithm, digests, sizesBytes)
  return { algorithm, type, value }
}

/** The default comes first. */
function typesOf(algorithm: string): readonly [ChecksumType, ...ChecksumType[]] {
  if (algorithm === 'CRC64NVME') return ['FULL_OBJECT']
  return kindOf(algorithm).polynomial === undefined ? ['COMPOSITE'] : ['COMPOSITE', 'FULL_OBJECT']
}

function statedTypeOf(headers: RequestHeaders): ChecksumType | undefined {
  const type = headers.get(typeHeader)?.toUpperCase()
  if (type === undefined || type === 'COMPOSITE' || type === 'FULL_OBJECT') return type
  throw new ApiError('InvalidRequest', `${typeHeader} must be COMPOSITE or FULL_OBJECT`)
}
