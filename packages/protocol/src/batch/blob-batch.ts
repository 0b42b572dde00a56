// Many photos in one body, as daemons send them to each other. Requests and responses have the same form; docs/design/formats/batch.md
// describes every byte. All heads come first, so that their checksum, with the checksums of the data in them, covers everything.
import { isUtf8 } from 'node:buffer'
import { crc32 } from '../checksums.js'

export const batchTarget = '/-/blobs'
export const batchReadTarget = '/-/blobs/read'
export const batchHeadTarget = '/-/blobs/head'
export const batchTombstonesTarget = '/-/blobs/tombstones'

export const batchBytesMax = 8 * 1024 * 1024
export const batchRecordsMax = 1_000
/** Larger photos need a checksum for each chunk, so they are sent one by one. */
export const batchBlobBytesMax = 1024 * 1024
/** The status of a photo in a request that stores it only if there is none of its name. */
export const onlyNewStatus = 412
/** The status of a photo in a request that has an expected version, like the fence of a conditional write. */
const conditionalStatus = 409
/** The status of a lookup's result whose data is a variant of the photo. */
export const withVariantStatus = 203
/** The status of a lookup that must not wait for the disk, and of its result if it would have to. */
export const onDiskStatus = 202
/** The status of such a lookup that also fences the name, and of its result if the name is being written. */
export const fencingStatus = 423

const magic = 0x5441_4250 // "PBAT"
const formatVersion = 1
export const startBytes = 16
export const headBytes = 32
const nothing = Buffer.alloc(0)

/** Provides the memory of an encoded batch. It may contain old bytes. */
export interface Allocator {
  take(bytes: number): Buffer
  giveBack(memory: Buffer): void
}

/** What is sent, requested or reported about a photo. Omitted fields are 0 or empty. */
export interface BatchRecord {
  /** The status that a request for this photo alone would get. In a request: 0, `onlyNewStatus`, `onDiskStatus` or `fencingStatus`. */
  readonly status?: number
  /** The index of the photo in the request, from 0. Only in a response. */
  readonly place?: number
  /** 0n: none. */
  readonly version?: bigint
  /** Seconds since 1970; 0: none. */
  readonly expirySeconds?: number
  /** Empty, except after withExpected(). */
  readonly namespace?: string
  readonly name?: string
  /** Printable ASCII. */
  readonly contentType?: string
  /** Header lines, as a needle has them. */
  readonly metadata?: Buffer
  readonly data?: Buffer
  /** CRC-32 of the data, if it is known. */
  readonly checksum?: number | undefined
}

export type ReceivedRecord = Required<Omit<BatchRecord, 'checksum'>> & { readonly checksum: number }

export interface EncodedBatch {
  readonly bytes: Buffer
  /** It stands for the CRC-32 of the body where a request is signed. */
  readonly checksum: number
  /** The whole buffer that holds the bytes. */
  readonly memory: Buffer
}

/** The expected version is in a field that is empty in other records. */
export function withExpected<Record extends BatchRecord>(record: Record, expected: string): Record {
  return { ...record, status: conditionalStatus, namespace: expected }
}

export function expectedIn({ status, namespace }: ReceivedRecord): string | undefined {
  return status === conditionalStatus && /^[0-9a-f]{16}$/.test(namespace) ? namespace : undefined
}

/** How many bytes a record takes at most. */
export function batchRecordBytes(record: BatchRecord): number {
  return headBytesOf(record) + (record.data?.length ?? 0)
}

function headBytesOf({ namespace = '', name = '', contentType = '', metadata }: BatchRecord): number {
  // No character has more than three bytes for each unit of a string.
  return headBytes + namespace.length + name.length * 3 + contentType.length + (metadata?.length ?? 0)
}

/** `buffers` provides the memory, and the caller returns it. Without it, the memory is newly allocated. */
export function encodeBatch(records: readonly BatchRecord[], buffers?: Allocator): EncodedBatch {
  let dataBytes = 0
  for (const { data = nothing } of records) dataBytes += data.length
  const { bytes: heads, checksum, memory } = encodeHeads(records, { buffers, dataBytes })
  let at = heads.length
  for (const { data } of records) {
    if (data === undefined) continue
    memory.set(data, at)
    at += data.length
  }
  return { bytes: memory.subarray(0, at), checksum, memory }
}

/** Everything before the data. After it there is room for `dataBytes`. */
export function encodeHeads(
  records: readonly BatchRecord[],
  { buffers, dataBytes = 0 }: { buffers?: Allocator | undefined; dataBytes?: number } = {},
): EncodedBatch {
  let bytesMax = startBytes + dataBytes
  for (const record of records) bytesMax += headBytesOf(record)
  const memory = buffers === undefined ? Buffer.allocUnsafe(bytesMax) : buffers.take(bytesMax)
  let at = startBytes
  for (const record of records) at = writeHead(memory, at, record)
  return finishHeads(memory, records.length, at)
}

/** Writes the start of a batch whose heads are in `memory` from `startBytes` to `end`. */
export function finishHeads(memory: Buffer, count: number, end: number): EncodedBatch {
  memory.writeUInt32LE(magic, 0)
  memory.writeUInt16LE(formatVersion, 4)
  memory.writeUInt16LE(count, 6)
  memory.writeUInt32LE(end - startBytes, 8)
  const checksum = checksumOfHeads(memory, end)
  memory.writeUInt32LE(checksum, 12)
  return { bytes: memory.subarray(0, end), checksum, memory }
}

function writeHead(bytes: Buffer, at: number, record: BatchRecord): number {
  const { version = 0n, data = nothing, metadata = nothing, contentType = '', name = '' } = record
  const namespaceLength = record.namespace ? bytes.write(record.namespace, at + headBytes, 'latin1') : 0
  const nameAt = at + headBytes + namespaceLength
  const nameLength = bytes.write(name, nameAt, 'utf8')
  const typeAt = nameAt + nameLength
  bytes.writeBigUInt64LE(version, at)
  bytes.writeUInt32LE(data.length, at + 8)
  bytes.writeUInt32LE(record.checksum ?? crc32(data), at + 12)
  bytes.writeUInt32LE(record.expirySeconds ?? 0, at + 16)
  bytes.writeUInt16LE(nameLength, at + 20)
  bytes.writeUInt16LE(metadata.length, at + 22)
  bytes.writeUInt8(contentType.length, at + 24)
  bytes.writeUInt8(namespaceLength, at + 25)
  bytes.writeUInt16LE(record.status ?? 0, at + 26)
  bytes.writeUInt16LE(record.place ?? 0, at + 28)
  bytes.writeUInt16LE(0, at + 30)
  bytes.write(contentType, typeAt, 'latin1')
  const metadataAt = typeAt + contentType.length
  if (metadata.length > 0) bytes.set(metadata, metadataAt)
  return metadataAt + metadata.length
}

/** Covers the first 12 bytes, and everything from the first head up to `end`. */
function checksumOfHeads(bytes: Buffer, end: number): number {
  return crc32(bytes.subarray(startBytes, end), crc32(bytes.subarray(0, 12)))
}

/** Calls `visit` for each head with its offset, and where its data begins and ends. It returns what is wrong with a head. */
export type HeadVisitor = (at: number, dataAt: number, dataEnd: number) => string | undefined

/** Verifies the heads of a whole batch, and visits them. Returns their checksum, or what is wrong if this is no batch. */
export function visitHeads(bytes: Buffer, visit: HeadVisitor): number | string {
  if (bytes.length < startBytes || bytes.readUInt32LE(0) !== magic)
    return 'it does not begin with a batch header'
  const format = bytes.readUInt16LE(4)
  if (format !== formatVersion) return `its format is ${format}, and only ${formatVersion} is supported`
  const count = bytes.readUInt16LE(6)
  const headsEnd = startBytes + bytes.readUInt32LE(8)
  if (count > batchRecordsMax) return `it has ${count} records instead of at most ${batchRecordsMax}`
  if (headsEnd > bytes.length) return 'its record headers are incomplete'
  const checksum = bytes.readUInt32LE(12)
  if (checksumOfHeads(bytes, headsEnd) !== checksum) return 'its record headers are damaged'
  let dataAt = headsEnd
  let at = startBytes
  for (let read = 0; read < count; read++) {
    const end = at + headBytes > headsEnd ? Number.POSITIVE_INFINITY : endOfHead(bytes, at)
    if (end > headsEnd) return `record ${read} extends beyond the record headers`
    const dataEnd = dataAt + bytes.readUInt32LE(at + 8)
    const wrong = dataEnd > bytes.length ? 'has more data than was received' : visit(at, dataAt, dataEnd)
    if (wrong !== undefined) return `record ${read} ${wrong}`
    dataAt = dataEnd
    at = end
  }
  if (at !== headsEnd || dataAt !== bytes.length) return 'its length does not match its record headers'
  return checksum
}

/**
 * Reads the heads of a whole batch, and verifies them. The data is not verified yet: see isIntact(). Returns what is wrong if this is
 * no batch. The data stays in `bytes`.
 */
export function readBatch(bytes: Buffer): { records: ReceivedRecord[]; checksum: number } | string {
  const records: ReceivedRecord[] = []
  const checksum = visitHeads(bytes, (at, dataAt, dataEnd) => {
    const record = readRecord(bytes, at, { dataAt, dataEnd })
    if (typeof record === 'string') return record
    records.push(record)
    return undefined
  })
  return typeof checksum === 'string' ? checksum : { records, checksum }
}

/** Whether the data arrived as it was sent. */
export function isIntact({ data, checksum }: ReceivedRecord): boolean {
  return crc32(data) === checksum
}

function endOfHead(bytes: Buffer, at: number): number {
  const texts = bytes.readUInt16LE(at + 20) + bytes.readUInt16LE(at + 22)
  return at + headBytes + texts + bytes.readUInt8(at + 24) + bytes.readUInt8(at + 25)
}

function readRecord(
  bytes: Buffer,
  at: number,
  { dataAt, dataEnd }: { dataAt: number; dataEnd: number },
): ReceivedRecord | string {
  const namespaceLength = bytes.readUInt8(at + 25)
  const nameAt = at + headBytes + namespaceLength
  const typeAt = nameAt + bytes.readUInt16LE(at + 20)
  const metadataAt = typeAt + bytes.readUInt8(at + 24)
  const metadataLength = bytes.readUInt16LE(at + 22)
  if (!isUtf8(bytes.subarray(at + headBytes, typeAt))) return 'has a name that is not UTF-8'
  return {
    status: bytes.readUInt16LE(at + 26),
    place: bytes.readUInt16LE(at + 28),
    version: bytes.readBigUInt64LE(at),
    expirySeconds: bytes.readUInt32LE(at + 16),
    namespace: namespaceLength === 0 ? '' : bytes.toString('utf8', at + headBytes, nameAt),
    name: bytes.toString('utf8', nameAt, typeAt),
    contentType: bytes.toString('latin1', typeAt, metadataAt),
    metadata: metadataLength === 0 ? nothing : bytes.subarray(metadataAt, metadataAt + metadataLength),
    data: dataAt === dataEnd ? nothing : bytes.subarray(dataAt, dataEnd),
    checksum: bytes.readUInt32LE(at + 12),
  }
}
