// Handles POST /-/blobs/history: the bytes of many small earlier versions in one body.
import { batchBytesMax, type BatchRecord, encodeBatch, type ReceivedRecord } from '@backpack/protocol'
import type { ReusedBuffers } from '@backpack/system'
import { parseHint } from '../../maintenance/history/location-hint.js'
import type { Store } from '../../store.js'
import type { BatchReadRequest } from './read-batch.js'

/** The client then requests the version on its own, and learns the reason from that response. */
const requestAloneStatus = 413

export async function historyBatch(
  { store }: { readonly store: Store },
  records: readonly ReceivedRecord[],
  buffers: ReusedBuffers,
): Promise<BatchReadRequest> {
  let heldBytes = 0
  const readOne = async ({ name, version, contentType }: ReceivedRecord, place: number) => {
    const hint = parseHint(contentType)
    const bytes = hint?.lengthBytes ?? Number.POSITIVE_INFINITY
    if (heldBytes + bytes > batchBytesMax || !store.downloads.tryHold(bytes))
      return { status: requestAloneStatus, place }
    heldBytes += bytes
    const { data, needle } = await store.history.open({ name, version, hint })
    if (data === undefined || data.length > bytes) return { status: requestAloneStatus, place }
    return { status: 200, place, data, checksum: needle.header.dataChecksum }
  }
  const results = await Promise.allSettled(records.map(readOne))
  const responses = results.map(
    (result, place): BatchRecord =>
      result.status === 'fulfilled' ? result.value : { status: requestAloneStatus, place },
  )
  const { bytes, memory } = encodeBatch(responses, buffers)
  const release = () => {
    buffers.giveBack(memory)
    store.downloads.release(heldBytes)
  }
  return { chunks: [bytes], sizeBytes: bytes.length, release }
}
