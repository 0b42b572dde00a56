// The algorithms of the `x-amz-checksum-…` headers. CRC-32 is not computed here, because every upload has it anyway.
import type { IHasher } from 'hash-wasm'
import { createHash } from 'node:crypto'

export interface Digester {
  update(bytes: Buffer): unknown
  digest(): Buffer
}

export interface ChecksumKind {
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
