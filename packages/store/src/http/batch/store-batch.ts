// Stores the photos of a batch, and says for each of them what the answer to a PUT of its own would say.
import {
  batchBlobBytesMax,
  type BatchRecord,
  encodeBatch,
  onlyNewStatus,
  type ReceivedRecord,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { PutListener } from '../../engine/blob/blob-writer.js'
import type { PutOptions } from '../../engine/blob/put-rules.js'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { decodeDetails, encodeMetadata } from '../../engine/volume/blob-metadata.js'
import { errorResponseOf } from '../response-codes.js'
import { contentTypeFor } from '../guess-content-type.js'
import { BatchWork } from './batch-work.js'

/**
 * How long the others wait for a photo that takes longer, because somebody else is writing under its name. Then its client is told to try
 * again, which is safe.
 */
const stragglerMs = 2_000

export interface StoredBatch {
  /** The body of the answer. */
  readonly answer: Buffer
  /** Never rejects. Until then the store needs the data. */
  readonly settled: Promise<unknown>
}

/** With `isSigned`, every photo must have a version. Throws the errors of a store that takes no writes. */
export async function storeBatch(
  { store, log }: { readonly store: Store; readonly log: DaemonLog },
  records: readonly ReceivedRecord[],
  isSigned: boolean,
): Promise<StoredBatch> {
  await store.batches.writes.begin()
  const answers: BatchRecord[] = []
  const work = new BatchWork(records.length, stragglerMs)
  for (const [place, record] of records.entries()) {
    const onPut: PutListener = (error, result) => {
      answers[place] =
        result === undefined
          ? refusal(error as Error, place)
          : { status: result.created ? 201 : 204, place, version: result.version }
      if ((answers[place].status ?? 0) >= 500)
        log.error({ err: error, method: 'PUT', name: record.name }, 'request failed')
      work.done()
    }
    try {
      store.batches.writes.put(record.name, record.data, optionsOf(record, isSigned), onPut)
    } catch (error) {
      onPut(error, undefined)
    }
  }
  await work.most
  for (let place = 0; place < records.length; place++) answers[place] ??= refusal(late, place)
  return { answer: encodeBatch(answers).bytes, settled: work.all }
}

const late = new StoreError('STORE_BUSY', 'Somebody else is writing under this name')

/** Applies what node:http and the route of a PUT check, and throws the same errors. */
function optionsOf(record: ReceivedRecord, isSigned: boolean): PutOptions {
  const { namespace, name, data, details, endSeconds, checksum } = record
  const version = record.version === 0n ? undefined : record.version
  if (namespace !== '')
    throw new StoreError('FORMAT_UNKNOWN', 'Only a newer release can store photos in a namespace')
  if (isSigned && version === undefined)
    throw new StoreError('VERSION_REQUIRED', 'A signed PUT of a blob must say its version')
  if (data.length === 0 && version === undefined)
    throw new StoreError('LENGTH_REQUIRED', 'An upload needs at least one byte')
  if (data.length > batchBlobBytesMax)
    throw new StoreError('BLOB_TOO_LARGE', `A blob in a batch may have ${batchBlobBytesMax} bytes`)
  const contentType = contentTypeFor(name, record.contentType)
  const ifNoneMatch = record.status === onlyNewStatus ? '*' : undefined
  if (details.length === 0 && endSeconds === 0) return { contentType, version, checksum, ifNoneMatch }
  const headers = decodeDetails(details)
  // Otherwise something of them would be lost.
  if (!encodeMetadata(headers).equals(details))
    throw new StoreError(
      'HEADERS_INVALID',
      'The headers of the blob are not in the form in which it keeps them',
    )
  const expiresAtMs = endSeconds === 0 ? undefined : endSeconds * 1000
  // A copy may come after the end of its blob: it still replaces what was there before.
  if (expiresAtMs !== undefined && expiresAtMs <= Date.now() && version === undefined)
    throw new StoreError('HEADERS_INVALID', 'The time at which the blob ends has passed')
  return { contentType, version, checksum, headers, expiresAtMs, ifNoneMatch }
}

function refusal(thrown: Error, place: number): BatchRecord {
  const { status, error, code, version = 0n } = errorResponseOf(thrown)
  return { status, place, version, data: Buffer.from(JSON.stringify({ error, code })) }
}
