// The algorithms of the `x-amz-checksum-…` headers. CRC-32 is not computed here, because every upload has it anyway.
import type { IHasher } from 'hash-wasm'
import { createHash } from 'node:crypto'
import { ApiError } from '../../common/api-error.js'

export interface Digester {
  update(bytes: Buffer): unknown
  digest(): Buffer
}

interface ChecksumKind {
  readonly sizeBytes: number
  /** Of a CRC, with its bits reversed. */
  readonly polynomial?: bigint
  readonly begin?: () => Digester | Promise<Digester>
}

export const crc32Header = 'x-amz-checksum-crc32'

/** By header. Other algorithms are accepted without a check. */
export const checksumKinds: ReadonlyMap<string, ChecksumKind> = new Map<string, ChecksumKind>([
  [crc32Header, { sizeBytes: 4 }],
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

function wasm() {
  return import('hash-wasm')
}

/** An instance of WebAssembly is expensive. So all uploads use one, and each keeps only its state. */
function shared(create: () => Promise<IHasher>): () => Promise<Digester> {
  let created: Promise<IHasher> | undefined
  return async () => {
    const hasher = await (created ??= create())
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

/** The checksum of a photo as S3 writes it. */
export function crc32InBase64(checksum: string): string {
  return Buffer.from(checksum, 'hex').toString('base64')
}

interface DeclaredChecksums {
  readonly header: string
  /** With `-<count of parts>` it can only be the checksum of the checksums. */
  readonly whole: string
  readonly parts: readonly (string | undefined)[]
  readonly sizesBytes: readonly number[]
}

/**
 * Compares the checksum of an object with those of its parts, without reading a byte. For the algorithms that stores do not record.
 * Returns the type of checksum that matches, or undefined if that of a part is missing. Throws InvalidRequest and BadDigest.
 */
export async function checkWholeChecksum(
  { sizeBytes, polynomial, begin }: ChecksumKind,
  { header, whole, parts, sizesBytes }: DeclaredChecksums,
): Promise<'COMPOSITE' | 'FULL_OBJECT' | undefined> {
  const decode = (text = '') => {
    const digest = decodeDigest(text, sizeBytes)
    if (digest === undefined) throw new ApiError('InvalidRequest', `A value for ${header} is invalid.`)
    return digest
  }
  const [text, count] = whole.split('-')
  const declared = decode(text)
  if (begin === undefined || !parts.every(Boolean)) return undefined
  const digests = parts.map(decode)
  const digester = await begin()
  digester.update(Buffer.concat(digests))
  if (digester.digest().equals(declared) && Number(count ?? parts.length) === parts.length) return 'COMPOSITE'
  if (count === undefined && polynomial !== undefined) {
    const append = appender(polynomial, sizeBytes)
    const sum = digests.reduce(
      (before, digest, at) => append(before, sizesBytes[at] ?? 0) ^ numberOf(digest),
      0n,
    )
    if (sum === numberOf(declared)) return 'FULL_OBJECT'
  }
  throw new ApiError('BadDigest', `The parts do not match ${header}`)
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
