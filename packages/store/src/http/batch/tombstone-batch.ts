// Handles POST /-/blobs/tombstones: stores the tombstones of names that the store does not know, which then share their syncs. A known
// name would cost a seek, so it gets the status 202, and is left to a DELETE. 404 means that a tombstone of this age may be dropped already.
import {
  type BatchRecord,
  encodeBatch,
  type Fence,
  onDiskStatus,
  type ReceivedRecord,
} from '@backpack/protocol'
import { StoreError } from '../../errors.js'
import type { Store } from '../../store.js'
import { responseCatalogue } from '../response-codes.js'
import { errorRecord } from './store-batch.js'

/** Returns the body of the response. Never rejects because of a record. */
export async function tombstoneBatch(
  store: Store,
  records: readonly ReceivedRecord[],
  fence: Fence | undefined,
): Promise<Buffer> {
  const responses = records.map((record, place) =>
    storeTombstone(store, record, fence).then(
      (status): BatchRecord => ({ status, place }),
      (error: Error) => errorRecord(error, place),
    ),
  )
  return encodeBatch(await Promise.all(responses)).bytes
}

async function storeTombstone(
  store: Store,
  { name, version, status, namespace, data }: ReceivedRecord,
  fence: Fence | undefined,
): Promise<number> {
  if (status !== 0 || namespace !== '' || data.length > 0)
    throw new StoreError('BATCH_INVALID', 'A tombstone in a batch may have neither data nor a condition')
  if (version === 0n) throw new StoreError('VERSION_REQUIRED', 'A tombstone in a batch must have a version')
  if ((await store.findInMemory(name)) !== undefined) return onDiskStatus
  const { outcome } = await store.delete(name, {
    version,
    checkFence: store.fences.checkOf(fence, name, version),
  })
  return outcome === 'missing' ? responseCatalogue.NOT_FOUND : 204
}
