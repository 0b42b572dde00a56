// Reads the metadata of a blob from a store's response: its stored headers and its expiry.
import { type BlobMetadata, type BlobHeaders, isStoredHeader, photoCachingOf } from '@backpack/protocol'

/** Names in lower case. */
type Headers = Readonly<Record<string, string | string[] | undefined>>

/** Whether the response is for a blob with metadata. Few blobs have any, and only their responses have additional headers. */
export function hasMetadata(headers: Headers): boolean {
  return headers['x-backpack-details'] !== undefined
}

/** The stored headers as they appear in the response. Cache-Control is excluded, because it is the store's own. */
export function storedHeadersIn(headers: Headers): Record<string, string> {
  const stored: Record<string, string> = {}
  for (const name in headers) {
    if (isStoredHeader(name) && name !== 'cache-control') stored[name] = String(headers[name])
  }
  return stored
}

/** What another store must get to have the same blob. */
export function metadataOfResponse(headers: Headers): BlobMetadata {
  const { own, expiresAtMs } = photoCachingOf(headers)
  const stored: BlobHeaders =
    own === undefined ? storedHeadersIn(headers) : { ...storedHeadersIn(headers), 'cache-control': own }
  return { headers: Object.keys(stored).length === 0 ? undefined : stored, expiresAtMs }
}
