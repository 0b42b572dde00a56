// Handles POST /-/blobs/head: returns for each name what the response to a HEAD would contain.
import { type BatchRecord, encodeBatch, formatChecksum, type ReceivedRecord } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { Store } from '../../store.js'
import { encodeMetadata } from '../../engine/volume/blob-metadata.js'
import { responseCatalogue, errorResponseOf } from '../response-codes.js'

interface HeadContext {
  readonly store: Store
  readonly log: DaemonLog
}

/** Returns the body of the response. Throws STORE_MISPLACED. */
export async function headBatch(context: HeadContext, records: readonly ReceivedRecord[]): Promise<Buffer> {
  await context.store.lineage.verdictAwaited
  context.store.lineage.requirePlace()
  const responses = records.map(async (record, place) => ({ place, ...(await headOne(context, record)) }))
  return encodeBatch(await Promise.all(responses)).bytes
}

async function headOne(
  { store, log }: HeadContext,
  { name, namespace }: ReceivedRecord,
): Promise<BatchRecord> {
  try {
    const blob = namespace === '' ? await store.openBlob(name, { withData: false }) : undefined
    if (blob === undefined) return { status: responseCatalogue.NOT_FOUND }
    store.lineage.requireKnown(blob.info.location)
    const { sizeBytes, checksum, version, contentType = '', headers, expiresAtMs = 0 } = blob.info
    const about = { version, expirySeconds: expiresAtMs / 1000 }
    if (blob.deleted) return { status: responseCatalogue.DELETED, ...about }
    const data = jsonOf({ sizeBytes, checksum: formatChecksum(checksum) })
    return { status: 200, ...about, contentType, metadata: encodeMetadata(headers), data }
  } catch (thrown) {
    const { status, error, code } = errorResponseOf(thrown as Error)
    if (status >= 500 && code !== 'STORE_IN_DOUBT')
      log.error({ err: thrown, method: 'HEAD', name }, 'request failed')
    return { status, data: jsonOf({ error, code }) }
  }
}

function jsonOf(value: object): Buffer {
  return Buffer.from(JSON.stringify(value))
}
