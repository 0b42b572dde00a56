// Handles POST /-/blobs: stores the photos of a batch, and reports for each what the response to a single PUT would contain. Each photo
// succeeds or fails independently, and after a 503 it may still be stored later. A truncated body stores nothing.
import {
  batchBlobBytesMax,
  type BatchRecord,
  type Fence,
  headersInLines,
  encodeBatch,
  expectedIn,
  onlyNewStatus,
  type ReceivedRecord,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { PutListener } from '../../engine/blob/blob-writer.js'
import type { PutOptions } from '../../engine/blob/put-rules.js'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { encodeMetadata } from '../../engine/volume/blob-metadata.js'
import { statusOfPut } from '../put-result.js'
import { errorResponseOf } from '../response-codes.js'
import { contentTypeFor } from '../guess-content-type.js'

/**
 * How long the batch waits for a photo that is delayed by a concurrent write to its name. Then its client is told to retry, which is
 * safe.
 */
const stragglerMs = 2_000

export interface StoredBatch {
  /** The body of the response. */
  readonly body: Buffer
  /** Never rejects. Until then the store needs the data. */
  readonly settled: Promise<unknown>
}

const stragglerError = new StoreError('STORE_BUSY', 'Another write to this name is in progress')

/** With `isSigned`, every photo must have a version. Throws the errors of a store that takes no writes. */
export async function storeBatch(
  { store, log }: { readonly store: Store; readonly log: DaemonLog },
  records: readonly ReceivedRecord[],
  { isSigned, fence }: { readonly isSigned: boolean; readonly fence: Fence | undefined },
): Promise<StoredBatch> {
  await store.batches.writes.begin()
  const responses: BatchRecord[] = []
  const work = new BatchWork(records.length, stragglerMs)
  for (const [place, record] of records.entries()) {
    const onPut: PutListener = (error, result) => {
      responses[place] =
        result === undefined
          ? errorRecord(error as Error, place)
          : { status: statusOfPut(result), place, version: result.version }
      if ((responses[place].status ?? 0) >= 500)
        log.error({ err: error, method: 'PUT', name: record.name }, 'request failed')
      work.done()
    }
    try {
      const expected = expectedIn(record)
      const checkFence = store.fences.checkOf(
        expected ? { ...fence, expected } : fence,
        record.name,
        record.version,
      )
      store.batches.writes.put(record.name, record.data, optionsOf(record, isSigned, checkFence), onPut)
    } catch (error) {
      onPut(error, undefined)
    }
  }
  await work.most
  for (let place = 0; place < records.length; place++) responses[place] ??= errorRecord(stragglerError, place)
  return { body: encodeBatch(responses).bytes, settled: work.all }
}

/** Applies what node:http and the route of a PUT check, and throws the same errors. */
function optionsOf(
  record: ReceivedRecord,
  isSigned: boolean,
  checkFence: PutOptions['checkFence'],
): PutOptions {
  const { namespace, name, data, metadata, expirySeconds, checksum } = record
  const version = record.version === 0n ? undefined : record.version
  if (namespace !== '' && expectedIn(record) === undefined)
    throw new StoreError('FORMAT_UNKNOWN', 'Only a newer release can store photos in a namespace')
  if (isSigned && version === undefined)
    throw new StoreError('VERSION_REQUIRED', 'A signed PUT of a blob must include its version')
  if (data.length === 0 && version === undefined)
    throw new StoreError('LENGTH_REQUIRED', 'An upload needs at least one byte')
  if (data.length > batchBlobBytesMax)
    throw new StoreError('BLOB_TOO_LARGE', `A blob in a batch may have at most ${batchBlobBytesMax} bytes`)
  const contentType = contentTypeFor(name, record.contentType)
  const ifNoneMatch = record.status === onlyNewStatus ? '*' : undefined
  if (metadata.length === 0 && expirySeconds === 0)
    return { contentType, version, checksum, ifNoneMatch, checkFence }
  const headers = headersInLines(metadata)
  // Otherwise some of the headers would be lost.
  if (!encodeMetadata(headers).equals(metadata))
    throw new StoreError('HEADERS_INVALID', 'The headers of the blob are not in canonical form')
  const expiresAtMs = expirySeconds === 0 ? undefined : expirySeconds * 1000
  // A copy may arrive after its blob has expired: it still replaces the previous version.
  if (expiresAtMs !== undefined && expiresAtMs <= Date.now() && version === undefined)
    throw new StoreError('HEADERS_INVALID', 'The expiry time of the blob has passed')
  return { contentType, version, checksum, headers, expiresAtMs, ifNoneMatch, checkFence }
}

export function errorRecord(thrown: Error, place: number): BatchRecord {
  const { status, error, code, version = 0n } = errorResponseOf(thrown)
  return { status, place, version, data: Buffer.from(JSON.stringify({ error, code })) }
}

/** Counts tasks that usually finish together, so that callers need not wait long for a straggler. */
class BatchWork {
  /** Resolves when all have ended. */
  readonly all: Promise<void>
  /** Resolves when all have ended, or `graceMs` after the first one that did. */
  readonly most: Promise<void>
  readonly #graceMs: number
  #left: number
  #timer: NodeJS.Timeout | undefined
  #resolveAll: () => void = () => undefined
  #resolveMost: () => void = () => undefined

  constructor(count: number, graceMs: number) {
    this.#left = count
    this.#graceMs = graceMs
    this.all = new Promise((resolve) => (this.#resolveAll = resolve))
    this.most = new Promise((resolve) => (this.#resolveMost = resolve))
    if (count === 0) this.#end()
  }

  /** Call it once for each task. */
  done(): void {
    if (--this.#left === 0) this.#end()
    else this.#timer ??= setTimeout(this.#resolveMost, this.#graceMs)
  }

  #end(): void {
    clearTimeout(this.#timer)
    this.#resolveMost()
    this.#resolveAll()
  }
}
