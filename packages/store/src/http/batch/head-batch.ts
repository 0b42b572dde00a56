// Handles POST /-/blobs/head: returns for each name what the response to a HEAD would contain, and a variant of the photo if the
// record names one. A record can also ask only for what the store knows without its disk, and fence its name.
//
// The key of the variant is in the field for the content type. The data of a result is JSON, in which `variantType` is null if the variant
// is not stored, and missing if it must be requested by itself. With the status 203, the data is the variant, and the JSON is the name.
import {
  batchBytesMax,
  type BatchRecord,
  encodeBatch,
  fencingStatus,
  formatChecksum,
  onDiskStatus,
  type ReceivedRecord,
  withVariantStatus,
} from '@backpack/protocol'
import { type DaemonLog, ReusedBuffers } from '@backpack/system'
import type { Store } from '../../store.js'
import { requireServable } from '../../engine/blob/blob-info.js'
import { hasExpired } from '../../engine/volume/blob-metadata.js'
import { headerVersion, metadataIn } from '../../engine/volume/needle-format.js'
import { contentTypeOf } from '../../engine/volume/needle-reader.js'
import type { VariantMemory } from '../../variants/variants.js'
import { admitRequest, rejectionOf } from '../admit-request.js'
import type { BatchReadRequest } from './read-batch.js'
import { responseCatalogue, errorJson, errorResponseOf } from '../response-codes.js'

/** Each is in use until its variant has been copied into a response. */
const variantBuffers = new ReusedBuffers({ freeBytesMax: 2 * 1024 * 1024, freeMax: 32 })

interface HeadContext {
  readonly store: Store
  readonly log: DaemonLog
}

/** Throws STORE_MISPLACED. */
export async function headBatch(
  context: HeadContext,
  records: readonly ReceivedRecord[],
  buffers: ReusedBuffers,
  isAbandoned?: () => boolean,
): Promise<BatchReadRequest> {
  const { store } = context
  // The batch was admitted with its fence before its body arrived. Unlike other batches, it serves clients, so it waits as their reads do.
  if (admitRequest(store, 'read', undefined) === 'wait') await store.lineage.verdictAwaited
  const rejection = rejectionOf(store, admitRequest(store, 'read', undefined))
  if (rejection !== undefined) throw rejection
  const { downloads } = store
  let heldBytes = 0
  const reserve = (bytes: number) => {
    const hasRoom = heldBytes + bytes <= batchBytesMax && downloads.tryHold(bytes)
    if (hasRoom) heldBytes += bytes
    return hasRoom
  }
  const taken: Buffer[] = []
  const take = (bytes: number) => {
    const buffer = variantBuffers.take(bytes)
    taken.push(buffer)
    return buffer
  }
  const responses = records.map((record, place) =>
    headOne(context, record, place, {
      reserve,
      take,
      isAbandoned,
      isOnlyCached: record.status === onDiskStatus || record.status === fencingStatus,
    }),
  )
  const { bytes, memory } = encodeBatch(await Promise.all(responses), buffers)
  for (const buffer of taken) variantBuffers.giveBack(buffer)
  const release = () => {
    buffers.giveBack(memory)
    downloads.release(heldBytes)
  }
  return { chunks: [bytes], sizeBytes: bytes.length, release }
}

/** Never rejects. */
async function headOne(
  { store, log }: HeadContext,
  { name, namespace, contentType: variantKey, status: requested }: ReceivedRecord,
  place: number,
  memory: VariantMemory,
): Promise<BatchRecord> {
  try {
    if (namespace !== '') return { status: responseCatalogue.NOT_FOUND, place }
    if (requested === fencingStatus && !store.fences.fenceName(name)) return { status: fencingStatus, place }
    const { isOnlyCached = false } = memory
    const startedAtMs = performance.now()
    const both =
      variantKey === '' ? undefined : await store.variants.readWithOriginal(name, variantKey, memory)
    if (both === 'later' && isOnlyCached) return { status: onDiskStatus, place }
    const known = typeof both === 'object' ? both : undefined
    const found =
      known ?? (await (isOnlyCached ? store.findInMemory(name) : store.findNeedle(name, memory.isAbandoned)))
    if (found === undefined) return { status: responseCatalogue.NOT_FOUND, place }
    store.lineage.requireVerified(found.entry)
    const { needle } = found
    if (needle === undefined) return { status: onDiskStatus, place }
    requireServable(needle)
    const { tombstone, expirySeconds, dataLength: sizeBytes, dataChecksum: checksum } = needle.header
    const version = headerVersion(needle.header)
    if (tombstone || hasExpired(expirySeconds))
      return { status: responseCatalogue.DELETED, place, version, expirySeconds }
    const contentType = contentTypeOf(needle)
    const metadata = metadataIn(needle.bytes, 0, needle.header)
    const variant =
      variantKey === '' ? 'later' : (known?.variant ?? (await store.sizes.read(needle, variantKey, memory)))
    if (variant === 'later' && variantKey !== '' && isOnlyCached) return { status: onDiskStatus, place }
    const variantType = variant === 'later' ? undefined : (variant?.contentType ?? null)
    const facts = JSON.stringify({ sizeBytes, checksum: formatChecksum(checksum), variantType })
    if (typeof variant !== 'object')
      return { status: 200, place, version, expirySeconds, contentType, metadata, data: Buffer.from(facts) }
    const { data } = variant
    store.gets.add(data.length, performance.now() - startedAtMs)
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
    const { status, error, code, version } = errorResponseOf(thrown as Error)
    if (status >= 500 && code !== 'STORE_IN_DOUBT' && code !== 'DISK_SLOW')
      log.error({ err: thrown, method: 'HEAD', name }, 'request failed')
    return { status, place, data: Buffer.from(JSON.stringify(errorJson({ error, code, version }))) }
  }
}
