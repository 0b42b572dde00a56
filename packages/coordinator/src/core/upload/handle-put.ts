// An upload outside of buckets: admit → receive → store.
import { type BlobMetadata, checkName } from '@backpack/protocol'
import type { ReceiveBody } from '../receive/receive-upload.js'
import type { PlainWrite, PutReceipt, UploadContext, UploadRequest } from './upload-request.js'
import { Upload } from './upload.js'

export interface PutRequest extends Omit<UploadRequest, 'write'>, Omit<PlainWrite, 'kind'> {
  /** Called once, after the upload was admitted. */
  readonly receive: ReceiveBody
  /** The stored headers and the expiry of the blob. */
  readonly metadata?: BlobMetadata | undefined
}

/**
 * Resolves when every node of a shard has the blob, with its own durability, or a task in the queue. At least one has it.
 * Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, COORDINATOR_BUSY, what `receive` throws, SHARD_UNKNOWN,
 * SHARD_READ_ONLY, SHARD_FULL, NOTHING_FITS, OUT_OF_SPACE, ACCESS_DENIED, NO_NODE_TOOK_IT, COPIES_MISSING (details.copies),
 * QUEUE_AWAY (details.copies), DEADLINE_EXCEEDED, and NODE_REFUSED if a store blames the request (details.status, details.code).
 */
export async function handlePut(context: UploadContext, request: PutRequest): Promise<PutReceipt> {
  const { name, client, requester, announcedBytes, contentType, mayUse, metadata } = request
  const { shardId, copies, onChoice } = request
  const write: PlainWrite = { kind: 'plain', shardId, copies, onChoice }
  const upload = new Upload(context, { name, write, client, requester, announcedBytes, contentType, mayUse })
  try {
    checkName(name)
    await upload.admit()
    const received = await request.receive(
      upload.maySendEarly
        ? (arriving) => upload.sendEarly({ arriving, metadata, hasPlaceholders: false })
        : undefined,
    )
    upload.hold(received)
    return await upload.store(received, metadata)
  } catch (error) {
    upload.abort(error)
    throw error
  }
}
