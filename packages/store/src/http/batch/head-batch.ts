// Handles POST /-/blobs/head: returns for each name what the response to a HEAD would contain, and a variant of the photo if the
// record names one.
import {
  batchBytesMax,
  type BatchRecord,
  encodeBatch,
  formatChecksum,
  type ReceivedRecord,
  withVariantStatus,
} from '@backpack/protocol'
import type { DaemonLog, ReusedBuffers } from '@backpack/system'
import type { Store } from '../../store.js'
import { metadataIn } from '../../engine/volume/needle-format.js'
import type { BatchReadRequest } from './read-batch.js'
import { responseCatalogue, errorResponseOf } from '../response-codes.js'

interface HeadContext {
  readonly store: Store
  readonly log: DaemonLog
}

/** Throws STORE_MISPLACED. */
export async function headBatch(
  context: HeadContext,
  records: readonly ReceivedRecord[],
  buffers: ReusedBuffers,
): Promise<BatchReadRequest> {
  await context.store.lineage.verdictAwaited
  context.store.lineage.requirePlace()
  const { downloads } = context.store
  let heldBytes = 0
  const reserve = (bytes: number) => {
    const hasRoom = heldBytes + bytes <= batchBytesMax && downloads.tryHold(bytes)
    if (hasRoom) heldBytes += bytes
    return hasRoom
  }
  const responses = records.map((record, place) => headOne(context, record, place, reserve))
  const { bytes, memory } = encodeBatch(await Promise.all(responses), buffers)
  const release = () => {
    buffers.giveBack(memory)
    downloads.release(heldBytes)
  }
  return { chunks: [bytes], sizeBytes: bytes.length, release }
}

/** Never rejects. */
async function headOne(
  { store, log }: HeadContext,
  { name, namespace, contentType: variantKey }: ReceivedRecord,
  place: number,
  reserve: (bytes: number) => boolean,
): Promise<BatchRecord> {
  try {
    const blob = namespace === '' ? await store.openBlob(name, { withData: false }) : undefined
    if (blob === undefined) return { status: responseCatalogue.NOT_FOUND, place }
    store.lineage.requireKnown(blob.info.location)
    const { sizeBytes, checksum, version, contentType = '', expiresAtMs = 0 } = blob.info
    const expirySeconds = expiresAtMs / 1000
    if (blob.deleted) return { status: responseCatalogue.DELETED, place, version, expirySeconds }
    const metadata = metadataIn(blob.needle.bytes, 0, blob.needle.header)
    const variant = variantKey === '' ? 'later' : await store.sizes.read(blob.info, variantKey, reserve)
    const variantType = variant === 'later' ? undefined : (variant?.contentType ?? null)
    const facts = JSON.stringify({ sizeBytes, checksum: formatChecksum(checksum), variantType })
    if (typeof variant !== 'object')
      return { status: 200, place, version, expirySeconds, contentType, metadata, data: Buffer.from(facts) }
    const { data } = variant
    const status = withVariantStatus
    return {
      status,
      place,
      version,
      expirySeconds,
      name: facts,
      contentType,
      metadata,
      data,
      checksum: variant.checksum,
    }
  } catch (thrown) {
    const { status, error, code } = errorResponseOf(thrown as Error)
    if (status >= 500 && code !== 'STORE_IN_DOUBT')
      log.error({ err: thrown, method: 'HEAD', name }, 'request failed')
    return { status, place, data: Buffer.from(JSON.stringify({ error, code })) }
  }
}
