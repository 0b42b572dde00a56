// A PUT with only the usual headers, for the fast path and for direct calls.
import type { PutListener, Stored } from '../../engine/blob/blob-writer.js'
import type { PutOptions } from '../../engine/blob/put-rules.js'
import { heldBytesMax } from '../../engine/options.js'
import { wholeChecksumBytesMax } from '../../engine/volume/needle-format.js'
import type { Store } from '../../store.js'
import { contentTypeFor } from '../guess-content-type.js'
import type { StoreHeaders } from './store-request.js'

/** `checksum` is that of the request's permit. */
export function putOptionsOf(
  { fences }: Store,
  name: string,
  { contentType, own }: { readonly contentType: string; readonly own: StoreHeaders | undefined },
  checksum: number | undefined,
): PutOptions {
  return {
    contentType: contentTypeFor(name, contentType),
    headers: own?.attributes,
    version: own?.version,
    checksum,
    checkFence: fences.checkOf(own?.fence, name, own?.version),
  }
}

/** Whether the whole body may be kept in memory now. In the route an upload can wait for memory, or go through a file. */
export function hasRoomFor({ bodies: { budget } }: Store, bodyBytes: number, client: string): boolean {
  if (bodyBytes <= wholeChecksumBytesMax) return budget.isFree(bodyBytes, client)
  return bodyBytes <= heldBytesMax && budget.isPlenty(bodyBytes, client)
}

/** For at most 1 MiB. Uses the write path of batches, which has fewer waits than Store.put(). */
export function putSmall(store: Store, name: string, data: Buffer, options: PutOptions): Promise<Stored> {
  const release = store.batches.writes.tryBegin(data.length)
  if (release === undefined) return store.put(name, data, options)
  return new Promise((resolve, reject) => {
    const onPut: PutListener = (error, result) => {
      release()
      if (result === undefined) reject(error instanceof Error ? error : new Error(String(error)))
      else resolve(result)
    }
    try {
      store.batches.writes.put(name, data, options, onPut)
    } catch (error) {
      onPut(error, undefined)
    }
  })
}
