// Handles POST /-/blobs/read: many photos in one body. Each is verified, and its record has what the response to a single GET would.
// The records follow the order of the volumes, and have a `place` instead of a name. The status 412 means that the store has only an
// older version than the requested one, and 413 that the photo must be requested by itself.
import {
  batchBlobBytesMax,
  type BatchRecord,
  encodeBatch,
  encodeHeads,
  type ReceivedRecord,
} from '@backpack/protocol'
import type { DaemonLog, ReusedBuffers } from '@backpack/system'
import type { BatchRead, BatchReads, ReadBatch } from '../../batch-reads.js'
import type { Store } from '../../store.js'
import { requireServable } from '../../engine/blob/blob-info.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import { metadataIn, headerVersion } from '../../engine/volume/needle-format.js'
import { contentTypeOf, type NeedleRead } from '../../engine/volume/needle-reader.js'
import { responseCatalogue, errorJson, errorResponseOf } from '../response-codes.js'

/** The maximum size of one response. The client requests the rest again. */
const responseBytesMax = 2 * 1024 * 1024
/** The same limit while there is no memory to buffer a response for its client. */
const shortResponseBytesMax = 64 * 1024
/** Limits the buffers that the photos of a response were read into. */
const readBytesMax = 3 * 1024 * 1024
/** The minimum average. Smaller photos are cheaper to copy into one buffer than to send as separate chunks. */
const chunkBytesMin = 8 * 1024

interface ReadContext {
  readonly store: Store
  readonly log: DaemonLog
  /** Default: those that all repairs share. */
  readonly reads?: BatchReads | undefined
}

export interface BatchReadRequest {
  /** The heads of the response, and the data as it was read. */
  readonly chunks: readonly Buffer[]
  readonly sizeBytes: number
  /** Call it when the response is no longer buffered. */
  readonly release: () => void
}

/** Never rejects because of a photo. */
export async function readBatch(
  { store, log, reads = store.batches.reads }: ReadContext,
  records: readonly ReceivedRecord[],
  buffers: ReusedBuffers,
  _isAbandoned?: () => boolean,
): Promise<BatchReadRequest> {
  const startedAtMs = performance.now()
  const { downloads } = store
  const mayWait = downloads.tryHold(readBytesMax)
  let read: ReadBatch | undefined
  let memory: Buffer | undefined
  const release = () => {
    read?.release()
    if (memory !== undefined) buffers.giveBack(memory)
    if (mayWait) downloads.release(readBytesMax)
  }
  try {
    const names = records.map(({ name }) => name)
    read = await reads.read(names, mayWait ? responseBytesMax : shortResponseBytesMax)
    const { blobs } = read
    const responses = blobs.map((each) => responseOf(each, records[each.place] as ReceivedRecord, log))
    const tookMs = performance.now() - startedAtMs
    for (const { status, data } of responses)
      if (status === 200) store.gets.add(data?.length ?? 0, tookMs / blobs.length)
    const data = responses.flatMap((response) => response.data ?? [])
    if (!mayWait || !canSendInPlace(data)) {
      const { bytes, memory: copied } = encodeBatch(responses, buffers)
      memory = copied
      read.release()
      return { chunks: [bytes], sizeBytes: bytes.length, release }
    }
    const heads = encodeHeads(responses, { buffers })
    memory = heads.memory
    const chunks = [heads.bytes, ...data]
    return { chunks, sizeBytes: bytesIn(chunks), release }
  } catch (error) {
    release()
    throw error
  }
}

/** Whether the photos can be sent directly from the buffers they were read into. */
function canSendInPlace(data: readonly Buffer[]): boolean {
  let readBytes = 0
  for (const memory of new Set(data.map(({ buffer }) => buffer))) readBytes += memory.byteLength
  return readBytes <= readBytesMax && bytesIn(data) >= data.length * chunkBytesMin
}

function bytesIn(chunks: readonly Buffer[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0)
}

function responseOf(
  { place, needle, error }: BatchRead,
  { name, namespace, version: atLeast }: ReceivedRecord,
  log: DaemonLog,
): BatchRecord {
  if (error !== undefined) return errorResponseAt(place, error as Error, { name, log })
  try {
    if (needle === undefined || namespace !== '') return { status: responseCatalogue.NOT_FOUND, place }
    return contentsOf(needle, { place, atLeast })
  } catch (thrown) {
    return errorResponseAt(place, thrown as Error, { name, log })
  }
}

function errorResponseAt(
  place: number,
  thrown: Error,
  { name, log }: { readonly name: string; readonly log: DaemonLog },
): BatchRecord {
  const { status, error, code, version } = errorResponseOf(thrown)
  if (status >= 500) log.error({ err: thrown, method: 'GET', name }, 'request failed')
  return { status, place, data: Buffer.from(JSON.stringify(errorJson({ error, code, version }))) }
}

function contentsOf(
  needle: NeedleRead,
  { place, atLeast }: { readonly place: number; readonly atLeast: bigint },
): BatchRecord {
  const { header, bytes, dataVerified } = needle
  const version = headerVersion(header)
  const { tombstone, expirySeconds, dataLength, dataChecksum: checksum, prefixBytes } = header
  if (tombstone || hasExpired(expirySeconds))
    return { place, status: responseCatalogue.DELETED, version, expirySeconds }
  requireServable(needle)
  if (version < atLeast) return { place, status: 412, version }
  if (!dataVerified || dataLength > batchBlobBytesMax) return { place, status: 413, version }
  const metadata = metadataIn(bytes, 0, header)
  const data = bytes.subarray(prefixBytes, prefixBytes + dataLength)
  return {
    place,
    status: 200,
    version,
    expirySeconds,
    contentType: contentTypeOf(needle),
    metadata,
    data,
    checksum,
  }
}
