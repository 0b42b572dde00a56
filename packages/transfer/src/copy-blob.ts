// Copies one blob. If it is already stored, it is left alone. If it is small, it is read only once.
import { createHash } from 'node:crypto'
import { crc32, versionOfTime } from '@backpack/protocol'
import { lacksMetadata, type PhotoMetadata } from './photo-metadata.js'
import { smallBytesMax, type SourceItem } from './sources/source.js'
import { type BlobTarget, type CopiedBlob, deletedMeanwhile, type TargetBlob } from './targets/target.js'
import { hasCode, TransferError } from './transfer-error.js'

/** These types carry no information about a photo, so the target's type may be more accurate. */
const vagueType = /^[^/]*$|\/(?:\*|octet-stream|x-www-form-urlencoded)/i

interface CopyBlobOptions {
  readonly target: BlobTarget
  readonly keep: boolean
  /** Metadata for every blob. It takes precedence over that of the source. */
  readonly overrides: PhotoMetadata
  readonly signal: AbortSignal
}

/** Throws the errors of source and target. Throws LENGTH_MISMATCH if the source does not have the length that it announced. */
export async function copyBlob(found: SourceItem, options: CopyBlobOptions): Promise<CopiedBlob> {
  const { target, keep, signal } = options
  target.checkName?.(found.name)
  const present = await target.head(found.name)
  if (found.load === undefined) return storeBlob(found, present, options)
  if (present !== undefined) {
    const { checksum, shardId, sizeBytes } = present
    if (await isAsListed(found, present, options)) return { outcome: 'present', checksum, shardId }
    if (keep && sizeBytes !== found.sizeBytes) return { outcome: 'kept', checksum: undefined, shardId }
  }
  const item = await found.load(signal)
  if (item === undefined) return deletedMeanwhile
  return {
    ...(await storeBlob(item, present, { ...options, isFromService: true })),
    sizeBytes: item.sizeBytes,
  }
}

/** Saves the download when a run is repeated. A blob that was written again since may have other headers. */
async function isAsListed(
  item: SourceItem,
  present: TargetBlob,
  { target, overrides, signal }: CopyBlobOptions,
): Promise<boolean> {
  const isLater = (present.modifiedAtMs ?? 0) >= (item.modifiedAtMs ?? Infinity)
  if (!isLater || present.sizeBytes !== item.sizeBytes || lacksMetadata(present, overrides)) return false
  if (item.md5 === undefined) return item.checksum === present.checksum
  const md5 = createHash('md5')
  for await (const bytes of target.read(item.name)) {
    signal.throwIfAborted()
    md5.update(bytes)
  }
  return md5.digest('hex') === item.md5
}

async function storeBlob(
  item: SourceItem,
  present: TargetBlob | undefined,
  { target, keep, overrides, signal, isFromService = false }: CopyBlobOptions & { isFromService?: boolean },
): Promise<CopiedBlob> {
  const small = item.sizeBytes <= smallBytesMax ? await readWhole(item) : undefined
  const shardId = present?.shardId
  let metadata = { contentType: item.contentType, ...metadataOf(item, overrides) }
  if (present?.sizeBytes === item.sizeBytes) {
    const checksum =
      small === undefined ? (item.checksum ?? (await checksumOf(item.open(), signal))) : crc32(small)
    if (checksum === present.checksum) {
      // A store or bucket would have reported an expiry and a type. A plain file cannot.
      const isExpiryRemoved =
        isFromService && metadata.expiry === undefined && present.expiresAtMs !== undefined
      const isRetyped =
        isFromService &&
        !vagueType.test(metadata.contentType ?? '') &&
        metadata.contentType !== present.contentType
      if (keep || !(isExpiryRemoved || isRetyped || lacksMetadata(present, metadata)))
        return { outcome: 'present', checksum, shardId }
      if (!isExpiryRemoved) metadata = mergeMetadata(present, metadata)
    }
  }
  if (present !== undefined && keep) return { outcome: 'kept', checksum: undefined, shardId }
  let checksum = 0
  const put = (version: bigint | undefined) =>
    target.put({
      name: item.name,
      sizeBytes: item.sizeBytes,
      ...metadata,
      version,
      signal,
      onlyNew: keep,
      open() {
        if (small !== undefined) {
          checksum = crc32(small)
          return small
        }
        checksum = 0
        return tap(item.open(), (bytes) => {
          signal.throwIfAborted()
          checksum = crc32(bytes, checksum)
        })
      },
    })
  try {
    const stored = await (present === undefined ? putWithItsTime(item, put) : put(undefined))
    if (stored.checksum !== checksum)
      throw new TransferError('BLOB_DAMAGED', 'The stored blob does not have the checksum of its source')
    return { outcome: 'imported', checksum, shardId: stored.shardId, reason: item.note }
  } catch (error) {
    if (keep && hasCode(error, 'PRECONDITION_FAILED')) {
      return { outcome: 'kept', checksum: undefined }
    }
    throw error
  }
}

type TypedMetadata = PhotoMetadata & Pick<SourceItem, 'contentType'>

function metadataOf(
  { headers, expiresAtMs }: Pick<SourceItem, 'headers' | 'expiresAtMs'>,
  given: PhotoMetadata,
): PhotoMetadata {
  const expiry = expiresAtMs === undefined ? undefined : { atMs: expiresAtMs }
  return { headers: { ...headers, ...given.headers }, expiry: given.expiry ?? expiry }
}

/** The same photo is stored again to add metadata. Its existing metadata is retained, and its expiry is not extended. */
function mergeMetadata(present: TargetBlob, metadata: TypedMetadata): TypedMetadata {
  const { headers, expiry } = metadataOf(present, metadata)
  const wouldExtendExpiry = present.expiresAtMs !== undefined && expiry !== undefined && 'afterMs' in expiry
  return {
    contentType: metadata.contentType ?? present.contentType,
    headers,
    expiry: wouldExtendExpiry ? { atMs: present.expiresAtMs } : expiry,
  }
}

/** The time of a blob is in its version. If the name was deleted after that time, the blob gets a new version. */
async function putWithItsTime<T>(
  { modifiedAtMs }: SourceItem,
  put: (version: bigint | undefined) => Promise<T>,
): Promise<T> {
  const known = modifiedAtMs !== undefined && modifiedAtMs > 0 && modifiedAtMs < Date.now()
  if (!known) return put(undefined)
  try {
    return await put(versionOfTime(modifiedAtMs))
  } catch (error) {
    if (!hasCode(error, 'VERSION_CONFLICT')) throw error
    return put(undefined)
  }
}

/** Returns the CRC-32 if the stored bytes are exactly those of the item, which is read again, and otherwise undefined. */
export async function verifyBlob(
  item: SourceItem,
  storedBytes: AsyncIterable<Buffer>,
): Promise<number | undefined> {
  let checksum = 0
  const stored = storedBytes[Symbol.asyncIterator]()
  let rest: Buffer = Buffer.alloc(0)
  try {
    for await (let wanted of item.open()) {
      checksum = crc32(wanted, checksum)
      while (wanted.length > 0) {
        if (rest.length === 0) {
          const next = await stored.next()
          if (next.done === true) return undefined
          rest = next.value
        }
        const length = Math.min(rest.length, wanted.length)
        if (!rest.subarray(0, length).equals(wanted.subarray(0, length))) return undefined
        rest = rest.subarray(length)
        wanted = wanted.subarray(length)
      }
    }
    return rest.length === 0 && (await stored.next()).done === true ? checksum : undefined
  } finally {
    await stored.return?.()
  }
}

async function readWhole(item: SourceItem): Promise<Buffer> {
  const chunks: Buffer[] = []
  let sizeBytes = 0
  for await (const chunk of item.open()) {
    chunks.push(chunk)
    sizeBytes += chunk.length
    if (sizeBytes > item.sizeBytes) break
  }
  if (sizeBytes !== item.sizeBytes) {
    throw new TransferError(
      'LENGTH_MISMATCH',
      `It had ${item.sizeBytes} bytes when it was listed, but its size has changed`,
    )
  }
  return chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
}

async function checksumOf(source: AsyncIterable<Buffer>, signal: AbortSignal): Promise<number> {
  let checksum = 0
  for await (const bytes of source) {
    signal.throwIfAborted()
    checksum = crc32(bytes, checksum)
  }
  return checksum
}

async function* tap(
  source: AsyncIterable<Buffer>,
  see: (bytes: Buffer) => void,
): AsyncGenerator<Buffer, void, undefined> {
  for await (const bytes of source) {
    see(bytes)
    yield bytes
  }
}
