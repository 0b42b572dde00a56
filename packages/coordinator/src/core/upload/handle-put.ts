// An upload, step by step: receive → choose a shard → send it to its nodes → queue what they did not take.
import { type BlobMetadata, checkName, meaningOf, pathOfName } from '@backpack/protocol'
import { WriteDeadline } from '../consistency/write-deadline.js'
import { checkMayWrite, chooseShard } from '../placement/choose-shard.js'
import { type ArrivingBody, noChecksum, type ReceivedBody } from '../receive/receive-upload.js'
import { UploadMoved, type UploadOutcome } from '../receive/upload-counters.js'
import { EarlyUpload } from './early-upload.js'
import { storeSomewhere } from './store-somewhere.js'
import { copiesOf, type PutReceipt, type PutRequest, type UploadContext } from './upload-request.js'

/**
 * Resolves when every node of a shard has the blob, with its own durability, or a task in the queue. At least one has it.
 * Throws NAME_INVALID, NAME_RESERVED, NAME_TOO_LONG, COORDINATOR_BUSY, what `receive` throws, SHARD_UNKNOWN,
 * SHARD_READ_ONLY, SHARD_FULL, NOTHING_FITS, OUT_OF_SPACE, ACCESS_DENIED, NO_NODE_TOOK_IT, COPIES_MISSING (details.copies),
 * QUEUE_AWAY (details.copies), DEADLINE_EXCEEDED, and NODE_REFUSED if a store blames the request (details.status, details.code).
 */
export async function handlePut(context: UploadContext, request: PutRequest): Promise<PutReceipt> {
  const startedAtMs = performance.now()
  const { uploads } = context
  const { client = '', requester } = request
  uploads.begin(client)
  const deadline = request.deadline ?? new WriteDeadline(context.limits, requester)
  let received: ReceivedBody | undefined
  const early: { upload?: EarlyUpload | undefined } = {}
  const onArriving = (arriving: ArrivingBody) => {
    const metadata = metadataOf(request, { checksum: noChecksum, attributes: arriving.attributes })
    early.upload = EarlyUpload.begin(context, {
      arriving,
      blob: {
        name: request.name,
        path: pathOfName(request.name),
        contentType: request.contentType,
        metadata,
        deadline,
      },
      hasPlaceholders: metadata !== request.metadata,
      placement: { ...request, copies: copiesOf(context, request) },
      review: request.review,
    })
  }
  try {
    if (request.predecessor === undefined) checkName(request.name)
    checkMayWrite(context, request)
    await checkRoom(context, request)
    const watcher = request.isInternal === true ? undefined : context.images.watcher
    // The facts of a picture go into its headers, and need the whole body.
    received = await request.receive(watcher === undefined ? onArriving : undefined)
    const { body, sizeBytes, image, contentType = request.contentType } = received
    deadline.start(sizeBytes)
    const given = metadataOf(request, received)
    const described =
      watcher &&
      (await watcher.describe({ body, sizeBytes, contentType, metadata: given, image, client, requester }))
    const metadata = described?.metadata ?? given
    if (
      early.upload !== undefined &&
      (contentType !== request.contentType || !early.upload.hasRoomFor(metadata))
    ) {
      early.upload.end()
      early.upload = undefined
    }
    const upload = { received, metadata, early: early.upload, deadline }
    const store = () => storeSomewhere(context, request, upload)
    // The stores already hold most of an early upload.
    const receipt = await (early.upload === undefined
      ? uploads.inTurn(client, deadline.deadlineMs ?? 0, store)
      : store())
    watcher?.stored({ name: request.name, shardId: receipt.shardId }, described?.image, client)
    uploads.end(client, 'uploaded', {
      sizeBytes: received.sizeBytes,
      tookMs: performance.now() - startedAtMs,
    })
    return described === undefined ? receipt : { ...receipt, image: described.image }
  } catch (error) {
    uploads.end(client, outcomeOf(error), { sizeBytes: 0, tookMs: performance.now() - startedAtMs })
    throw error
  } finally {
    early.upload?.end()
    received?.release()
  }
}

function metadataOf(
  { metadata, metadataFor }: PutRequest,
  body: Pick<ReceivedBody, 'checksum' | 'md5' | 'attributes'>,
): BlobMetadata | undefined {
  return metadataFor === undefined ? metadata : metadataFor(body)
}

function outcomeOf(error: unknown): UploadOutcome {
  if (error instanceof UploadMoved) return 'moved'
  return meaningOf(error).status < 500 ? 'refused' : 'failed'
}

/**
 * Refuses a large body before it is sent if neither the spool nor a shard would take it. The shard itself is chosen later, by
 * storeSomewhere().
 */
async function checkRoom(
  context: UploadContext,
  { announcedBytes = 0, ...request }: PutRequest,
): Promise<void> {
  if (announcedBytes <= context.limits.memoryBodyBytesMax) return
  context.receiver.checkSize(announcedBytes)
  await context.receiver.checkSpace(announcedBytes)
  chooseShard(context, {
    ...request,
    copies: copiesOf(context, request),
    sizeBytes: announcedBytes,
    tried: new Set(),
  })
}
