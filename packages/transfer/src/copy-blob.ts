// Copies one blob. If it is already stored, it is left alone. If it is small, it is read only once.
import { createHash } from 'node:crypto'
import { crc32, versionOfTime } from '@backpack/protocol'
import { type Comparison, compareMetadata, describeAclChange, metadataFor } from './compare-metadata.js'
import { md5In } from './photo-metadata.js'
import { smallBytesMax, type SourceItem, StaleItem } from './sources/source.js'
import { type BlobTarget, type CopiedBlob, deletedMeanwhile, type TargetBlob } from './targets/target.js'
import { hasCode, TransferError } from './transfer-error.js'

/** The tags and the ETag of an item can each turn out to be wrong once. */
const loadsMax = 3

interface CopyBlobOptions extends Pick<Comparison, 'overrides'> {
  readonly target: BlobTarget
  readonly keep: boolean
  /** Takes no shortcut that could leave a difference for the verification to find. */
  readonly verify: boolean
  readonly signal: AbortSignal
}

/** Throws the errors of source and target. Throws LENGTH_MISMATCH if the source does not have the length that it announced. */
export async function copyBlob(found: SourceItem, options: CopyBlobOptions): Promise<CopiedBlob> {
  const { target, keep, signal } = options
  target.checkName?.(found.name)
  const present = await target.head(found.name, found)
  const comparison = { ...options, isFromService: found.load !== undefined }
  if (found.load === undefined) return storeBlob(found, present, comparison)
  const mayHaveTags = options.verify || Object.keys(present?.attributes?.tags ?? {}).length > 0
  if (present !== undefined) {
    const { checksum, shardId, sizeBytes } = present
    if (keep && sizeBytes !== found.sizeBytes) return { outcome: 'kept', checksum: undefined, shardId }
    // This saves the download when a run is repeated. A listing shows no metadata, and tags change without the date.
    if (sizeBytes === found.sizeBytes) {
      const item = await found.load(signal, { isHeadOnly: true, mayHaveTags })
      if (item === undefined) return deletedMeanwhile
      const isRight = keep || compareMetadata(item, present, comparison) === undefined
      if (isRight && (await hasSameBytes(item, present, options)))
        return { outcome: 'present', checksum, shardId }
    }
  }
  const copied = await withLoaded(found, signal, async (item) => ({
    ...(await storeBlob(item, present, comparison)),
    sizeBytes: item.sizeBytes,
  }))
  return copied ?? deletedMeanwhile
}

/** Calls `use` with the complete item, and again if that turns out to be stale. Undefined if the blob is gone. */
export async function withLoaded<Result>(
  found: SourceItem,
  signal: AbortSignal,
  use: (item: SourceItem) => Promise<Result>,
): Promise<Result | undefined> {
  for (let loads = 1; ; loads++) {
    try {
      const item = found.load === undefined ? found : await found.load(signal)
      return item && (await use(item))
    } catch (error) {
      if (!(error instanceof StaleItem) || loads === loadsMax) throw error
    }
  }
}

/** False if it takes a download to know. */
async function hasSameBytes(
  item: SourceItem,
  present: TargetBlob,
  { target, verify, signal }: CopyBlobOptions,
): Promise<boolean> {
  if (item.sizeBytes !== present.sizeBytes) return false
  if (item.checksum !== undefined) return item.checksum === present.checksum
  const { etag, modifiedAtMs } = item.attributes ?? {}
  const stored = present.attributes ?? {}
  const wanted = item.md5 ?? md5In(etag)
  if (wanted === undefined)
    return !verify && etag !== undefined && etag === stored.etag && modifiedAtMs === stored.modifiedAtMs
  if (md5In(stored.etag) !== undefined) return stored.etag === wanted
  const md5 = createHash('md5')
  for await (const bytes of target.read(item.name)) {
    signal.throwIfAborted()
    md5.update(bytes)
  }
  return md5.digest('hex') === wanted
}

async function storeBlob(
  item: SourceItem,
  present: TargetBlob | undefined,
  options: CopyBlobOptions & Comparison,
): Promise<CopiedBlob> {
  const { target, keep, signal } = options
  const small = item.sizeBytes <= smallBytesMax ? await readWhole(item) : undefined
  const shardId = present?.shardId
  let metadata = metadataFor(item, options)
  if (present?.sizeBytes === item.sizeBytes) {
    const checksum =
      small === undefined ? (item.checksum ?? (await checksumOf(item.open(), signal))) : crc32(small)
    if (checksum === present.checksum) {
      const repair = keep ? undefined : compareMetadata(item, present, options)
      if (repair === undefined) return { outcome: 'present', checksum, shardId }
      metadata = repair.metadata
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
    const notes = [item.note, metadata.note, describeAclChange(metadata, present), stored.note]
    const reason = notes.filter(Boolean).join('; ') || undefined
    return { outcome: 'imported', checksum, shardId: stored.shardId, reason }
  } catch (error) {
    if (keep && hasCode(error, 'PRECONDITION_FAILED')) {
      return { outcome: 'kept', checksum: undefined }
    }
    throw error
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
