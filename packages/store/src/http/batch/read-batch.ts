// Answers POST /-/blobs/read: many photos in one body. Each of them is verified, and says what the answer to a GET of its own would say.
import {
  type ReusedBuffers,
  batchBlobBytesMax,
  type BatchRecord,
  encodeBatch,
  encodeHeads,
  type ReceivedRecord,
} from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { BatchRead, ReadBatch } from '../../batch-reads.js'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { hasEnded } from '../../engine/volume/blob-metadata.js'
import { metadataIn, headerVersion, isServable } from '../../engine/volume/needle-format.js'
import { contentTypeOf, type NeedleRead } from '../../engine/volume/needle-reader.js'
import { responseCatalogue, errorResponseOf } from '../response-codes.js'

/** What one answer may have. The client asks again for the rest. */
const answerBytesMax = 2 * 1024 * 1024
/** The same while there is no memory in which an answer can wait for its client. */
const shortAnswerBytesMax = 64 * 1024
/** What the photos of an answer were read into, with what stands between them. */
const readBytesMax = 3 * 1024 * 1024
/** On average. Smaller ones cost less to copy together than to send as parts of their own. */
const partBytesMin = 8 * 1024

export interface BatchReadRequest {
  /** The heads of the answer, and the data as it was read. */
  readonly parts: readonly Buffer[]
  readonly sizeBytes: number
  /** Call it when the answer has left the memory. */
  readonly release: () => void
}

/** Never rejects because of a photo. */
export async function readBatch(
  { store, log }: { readonly store: Store; readonly log: DaemonLog },
  records: readonly ReceivedRecord[],
  buffers: ReusedBuffers,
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
    read = await store.batches.reads.read(names, mayWait ? answerBytesMax : shortAnswerBytesMax)
    const { blobs } = read
    const answers = blobs.map((each) => responseOf(each, records[each.place] as ReceivedRecord, log))
    const tookMs = performance.now() - startedAtMs
    for (const { status, data } of answers)
      if (status === 200) store.gets.add(data?.length ?? 0, tookMs / blobs.length)
    const data = answers.flatMap((answer) => answer.data ?? [])
    if (!mayWait || !canWaitApart(data)) {
      const { bytes, memory: copied } = encodeBatch(answers, buffers)
      memory = copied
      read.release()
      return { parts: [bytes], sizeBytes: bytes.length, release }
    }
    const heads = encodeHeads(answers, { buffers })
    memory = heads.memory
    const parts = [heads.bytes, ...data]
    return { parts, sizeBytes: bytesIn(parts), release }
  } catch (error) {
    release()
    throw error
  }
}

/** Whether the photos can leave from where they were read. */
function canWaitApart(data: readonly Buffer[]): boolean {
  let readBytes = 0
  for (const memory of new Set(data.map(({ buffer }) => buffer))) readBytes += memory.byteLength
  return readBytes <= readBytesMax && bytesIn(data) >= data.length * partBytesMin
}

function bytesIn(parts: readonly Buffer[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0)
}

function responseOf(
  { place, needle, error }: BatchRead,
  { name, namespace, version: atLeast }: ReceivedRecord,
  log: DaemonLog,
): BatchRecord {
  if (error !== undefined) return refusalAt(place, error as Error, { name, log })
  try {
    if (needle === undefined || namespace !== '') return { status: responseCatalogue.NOT_FOUND, place }
    return contentsOf(needle, { place, atLeast })
  } catch (thrown) {
    return refusalAt(place, thrown as Error, { name, log })
  }
}

function refusalAt(
  place: number,
  thrown: Error,
  { name, log }: { readonly name: string; readonly log: DaemonLog },
): BatchRecord {
  const { status, error, code } = errorResponseOf(thrown)
  if (status >= 500) log.error({ err: thrown, method: 'GET', name }, 'request failed')
  return { status, place, data: Buffer.from(JSON.stringify({ error, code })) }
}

function contentsOf(
  needle: NeedleRead,
  { place, atLeast }: { readonly place: number; readonly atLeast: bigint },
): BatchRecord {
  const { header, bytes, dataVerified } = needle
  const version = headerVersion(header)
  const { tombstone, endSeconds, dataLength, dataChecksum: checksum, prefixBytes } = header
  if (tombstone || hasEnded(endSeconds))
    return { place, status: responseCatalogue.DELETED, version, endSeconds }
  if (!isServable(bytes, 0, header))
    throw new StoreError('FORMAT_UNKNOWN', 'A newer release wrote this blob, and only that can serve it')
  if (version < atLeast) return { place, status: 412, version }
  if (!dataVerified || dataLength > batchBlobBytesMax) return { place, status: 413, version }
  const details = metadataIn(bytes, 0, header)
  const data = bytes.subarray(prefixBytes, prefixBytes + dataLength)
  return {
    place,
    status: 200,
    version,
    endSeconds,
    contentType: contentTypeOf(needle),
    details,
    data,
    checksum,
  }
}
