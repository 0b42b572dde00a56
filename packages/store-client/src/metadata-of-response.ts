// Reads the details of a blob in a store's answer: the headers that it keeps and its end.
import { type BlobMetadata, type BlobHeaders, isStoredHeader, photoCachingOf } from '@backpack/protocol'

/** Names in lower case. */
type Headers = Readonly<Record<string, string | string[] | undefined>>

/** Whether the answer is about a blob with details. Few are, and only their answers have more headers than others. */
export function hasMetadata(headers: Headers): boolean {
  return headers['x-backpack-details'] !== undefined
}

/** The kept headers as they are in the answer. Its Cache-Control is the store's, and not among them. */
export function storedHeadersIn(headers: Headers): Record<string, string> {
  const kept: Record<string, string> = {}
  for (const name in headers) {
    if (isStoredHeader(name) && name !== 'cache-control') kept[name] = String(headers[name])
  }
  return kept
}

/** What another store must get to have the same blob. */
export function metadataOfResponse(headers: Headers): BlobMetadata {
  const { own, expiresAtMs } = photoCachingOf(headers)
  const kept: BlobHeaders =
    own === undefined ? storedHeadersIn(headers) : { ...storedHeadersIn(headers), 'cache-control': own }
  return { headers: Object.keys(kept).length === 0 ? undefined : kept, expiresAtMs }
}
