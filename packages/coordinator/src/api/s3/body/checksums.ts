// The algorithms of the `x-amz-checksum-…` headers. CRC-32 is not computed here, because every upload has it anyway.
import { lazily } from '@backpack/system'
import type { IHasher } from 'hash-wasm'
import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import type { ListedPhoto, ObjectChecksum } from '../../../core/index.js'
import { ApiError } from '../../common/api-error.js'

export interface Digester {
  update(bytes: Buffer): unknown
  digest(): Buffer
}

interface ChecksumKind {
  readonly sizeBytes: number
  /** The polynomial of a CRC, with its bits reversed. */
  readonly polynomial?: bigint
  readonly begin?: () => Digester | Promise<Digester>
}

const headerPrefix = 'x-amz-checksum-'
export const crc32Header = 'x-amz-checksum-crc32'
export const algorithmHeader = 'x-amz-checksum-algorithm'
export const typeHeader = 'x-amz-checksum-type'

/** The SDK for JavaScript puts the CRC-32 of an empty body into every link for an upload. */
export const checksumOfNothing = 'AAAAAA=='

/** By header. */
export const checksumKinds: ReadonlyMap<string, ChecksumKind> = new Map<string, ChecksumKind>([
  [crc32Header, { sizeBytes: 4, polynomial: 0xedb8_8320n }],
  [
    'x-amz-checksum-crc32c',
    {
      sizeBytes: 4,
      polynomial: 0x82f6_3b78n,
      begin: shared(async () => (await wasm()).createCRC32(0x82f6_3b78)),
    },
  ],
  [
    'x-amz-checksum-crc64nvme',
    {
      sizeBytes: 8,
      polynomial: 0x9a6c_9329_ac4b_c9b5n,
      begin: shared(async () => (await wasm()).createCRC64('9a6c9329ac4bc9b5')),
    },
  ],
  ['x-amz-checksum-md5', { sizeBytes: 16, begin: () => createHash('md5') }],
  ['x-amz-checksum-sha1', { sizeBytes: 20, begin: () => createHash('sha1') }],
  ['x-amz-checksum-sha256', { sizeBytes: 32, begin: () => createHash('sha256') }],
  ['x-amz-checksum-sha512', { sizeBytes: 64, begin: () => createHash('sha512') }],
  ['x-amz-checksum-xxhash64', { sizeBytes: 8, begin: shared(async () => (await wasm()).createXXHash64()) }],
  ['x-amz-checksum-xxhash3', { sizeBytes: 8, begin: shared(async () => (await wasm()).createXXHash3()) }],
  [
    'x-amz-checksum-xxhash128',
    { sizeBytes: 16, begin: shared(async () => (await wasm()).createXXHash128()) },
  ],
])

/** As S3 names them, such as `CRC32C`. */
export const algorithms: readonly string[] = [...checksumKinds.keys()].map((header) =>
  header.slice(headerPrefix.length).toUpperCase(),
)

export function headerOf(algorithm: string): string {
  return headerPrefix + algorithm.toLowerCase()
}

/** Throws InvalidRequest. */
export function kindOf(algorithm: string): ChecksumKind {
  const kind = checksumKinds.get(headerOf(algorithm))
  if (kind !== undefined) return kind
  throw new ApiError('InvalidRequest', `The checksum algorithm must be one of ${algorithms.join(', ')}`)
}

/** The stored checksum of an object or a part, or else its CRC-32. */
export function checksumOf({
  checksum,
  attributes,
}: Pick<ListedPhoto, 'checksum' | 'attributes'>): ObjectChecksum {
  return attributes?.checksum ?? fullChecksum('CRC32', Buffer.from(checksum, 'hex'))
}

export function fullChecksum(algorithm: string, digest: Buffer): ObjectChecksum {
  return { algorithm, type: 'FULL_OBJECT', value: digest.toString('base64') }
}

/** For an XML document. */
export function checksumFields(checksum: Omit<ObjectChecksum, 'type'> | undefined): Record<string, string> {
  return checksum === undefined ? {} : { [`Checksum${checksum.algorithm}`]: checksum.value }
}

function wasm() {
  return import('hash-wasm')
}

/** An instance of WebAssembly is expensive. So all uploads use one, and each keeps only its state. */
function shared(create: () => Promise<IHasher>): () => Promise<Digester> {
  const createOnce = lazily(create)
  return async () => {
    const hasher = await createOnce()
    let state = hasher.init().save()
    return {
      update: (bytes) => (state = hasher.load(state).update(bytes).save()),
      digest: () => Buffer.from(hasher.load(state).digest('binary')),
    }
  }
}

/** Undefined unless the text is the base64 of exactly `sizeBytes` bytes. */
export function decodeDigest(text: string, sizeBytes: number): Buffer | undefined {
  const bytes = Buffer.from(text, 'base64')
  return bytes.length === sizeBytes && bytes.toString('base64') === text ? bytes : undefined
}

/** Throws InvalidRequest. */
export function decodeChecksum(algorithm: string, text: string): Buffer {
  const digest = decodeDigest(text, kindOf(algorithm).sizeBytes)
  if (digest !== undefined) return digest
  throw new ApiError('InvalidRequest', `Value for ${headerOf(algorithm)} header is invalid.`)
}

/** In Base64. */
export async function digestOf(algorithm: string, bytes: Buffer): Promise<string> {
  const digester = await kindOf(algorithm).begin?.()
  if (digester === undefined) return base64Of(BigInt(crc32(bytes)), 4)
  digester.update(bytes)
  return digester.digest().toString('base64')
}

/** The CRC of consecutive parts, from their CRCs and sizes. In Base64. */
export function combineCrcs(
  algorithm: string,
  crcs: readonly Buffer[],
  sizesBytes: readonly number[],
): string {
  const { polynomial = 0n, sizeBytes } = kindOf(algorithm)
  const append = appender(polynomial, sizeBytes)
  const sum = crcs.reduce((before, crc, at) => append(before, sizesBytes[at] ?? 0) ^ numberOf(crc), 0n)
  return base64Of(sum, sizeBytes)
}

function base64Of(crc: bigint, sizeBytes: number): string {
  return Buffer.from(crc.toString(16).padStart(2 * sizeBytes, '0'), 'hex').toString('base64')
}

function numberOf(digest: Buffer): bigint {
  return BigInt(`0x${digest.toString('hex')}`)
}

/** The effect of appended bytes on a CRC: each multiplies it by x^8. As in combineChecksums(), but for any width. */
function appender(polynomial: bigint, widthBytes: number): (crc: bigint, lengthBytes: number) => bigint {
  const one = 1n << BigInt(8 * widthBytes - 1)
  const multiply = (left: bigint, right: bigint) => {
    let product = 0n
    for (let bit = one, shifted = right; bit > 0n; bit >>= 1n) {
      if (left & bit) product ^= shifted
      shifted = shifted & 1n ? (shifted >> 1n) ^ polynomial : shifted >> 1n
    }
    return product
  }
  const powers = new Map([
    [0, one],
    [1, one >> 8n],
  ])
  const powerOf = (lengthBytes: number): bigint => {
    const half = Math.floor(lengthBytes / 2)
    const power = powers.get(lengthBytes) ?? multiply(powerOf(half), powerOf(lengthBytes - half))
    powers.set(lengthBytes, power)
    return power
  }
  return (crc, lengthBytes) => multiply(powerOf(lengthBytes), crc)
}
