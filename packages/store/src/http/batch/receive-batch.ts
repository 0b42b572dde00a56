// Receives the body of a request that is a batch of records, and compares it with what was signed.
import { type BodyReader, expectsContinue } from '@backpack/http-server'
import { batchBytesMax, readBatch, type ReceivedRecord } from '@backpack/protocol'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { StoreError } from '../../errors.js'
import type { Permit } from '../auth/request-access.js'
import { requireMac } from '../auth/body-mac.js'

/** The length that the head of the request announces. Throws LENGTH_REQUIRED and BLOB_TOO_LARGE. */
export function announcedBatchBytes({ headers }: FastifyRequest): number {
  const length = headers['content-length']
  if (length === undefined || headers['transfer-encoding'] !== undefined)
    throw new StoreError('LENGTH_REQUIRED', 'A batch needs a Content-Length')
  const sizeBytes = Number(length)
  if (sizeBytes > batchBytesMax)
    throw new StoreError(
      'BLOB_TOO_LARGE',
      `A batch may have at most ${batchBytesMax} bytes, this one has ${length}`,
    )
  return sizeBytes
}

interface BatchSource {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
  readonly bodies: BodyReader
}

/**
 * The data of the records is not verified yet. Throws BATCH_INVALID if the body is no batch, CHECKSUM_MISMATCH, SIGNATURE_INVALID and
 * the errors of the reader.
 */
export async function receiveBatch(
  { request, reply, bodies }: BatchSource,
  sizeBytes: number,
): Promise<readonly ReceivedRecord[]> {
  const { checksum, seal } = request.getDecorator<Permit>('permit')
  if (expectsContinue(request.raw)) reply.raw.writeContinue()
  return recordsIn(await bodies.collect(request.raw, sizeBytes), { checksum, seal })
}

/** Throws like receiveBatch(). */
export function recordsIn(
  body: Buffer,
  { checksum, seal }: Pick<Permit, 'checksum' | 'seal'>,
): readonly ReceivedRecord[] {
  const batch = readBatch(requireMac(body, seal))
  if (typeof batch === 'string')
    throw new StoreError('BATCH_INVALID', `The body is not a valid batch of photos: ${batch}`)
  if (checksum !== undefined && checksum !== batch.checksum)
    throw new StoreError('CHECKSUM_MISMATCH', 'The batch does not have the checksum that was signed')
  return batch.records
}
