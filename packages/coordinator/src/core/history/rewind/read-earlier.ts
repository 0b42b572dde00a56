// Reads a deleted or overwritten version without restoring it.
import type { ObjectVersion } from '../versions/history.js'
import { openVersion } from '../versions/open-version.js'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import { listPrefix } from '../../bucket/objects/part-list.js'
import { historySource } from './history-source.js'
import { findBlob, readList } from './restore-parts.js'

/** For a multipart object, the stores have to search for the parts. Throws like openVersion(). */
export async function* readEarlier(
  scope: BucketWriteScope,
  version: ObjectVersion,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { pointer, writtenAtMs } = version
  if (pointer === undefined) {
    yield* chunksOf(await openVersion(scope, version, signal))
    return
  }
  const source = historySource(scope, { toMs: writtenAtMs, signal })
  for await (const upload of source.uploads([pointer.uploadId])) {
    const find = (id: string) => findBlob(scope, { upload, id, isInUse: false })
    const { parts } = await readList(await find(listPrefix + pointer.listId))
    for (const { id } of parts) yield* chunksOf(await (await find(id)).open())
  }
}

function chunksOf(body: Uint8Array | AsyncIterable<Uint8Array>): Uint8Array[] | AsyncIterable<Uint8Array> {
  return body instanceof Uint8Array ? [body] : body
}
