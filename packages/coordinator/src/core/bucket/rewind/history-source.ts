// The history in a bucket's own stores, as the source of a rewind.
import { bucketOf } from '../../consistency/current-bucket.js'
import type { ObjectHistory, ObjectVersion } from '../history/history.js'
import { openVersion } from '../history/open-version.js'
import { readHistory } from '../history/read-history.js'
import type { BucketWriteScope } from '../objects/bucket-scope.js'
import type { RewindOptions } from '../objects/rewind-types.js'
import type { Change, RewindSource, SourceBlob, SourceUpload } from './rewind-source.js'

export function historySource(scope: BucketWriteScope, options: RewindOptions): RewindSource {
  const { prefix, toMs, signal } = options
  return {
    async changes() {
      const history = await readHistory(scope, { prefix, sinceMs: toMs, signal })
      return {
        get completeSinceMs() {
          return history.completeSinceMs
        },
        get unchanged() {
          return history.unchanged
        },
        async *[Symbol.asyncIterator]() {
          for await (const object of history) yield changeOf(scope, object, signal)
        },
      }
    },
    uploads: (uploadIds) => readUploads(scope, uploadIds, options),
  }
}

function changeOf(
  scope: BucketWriteScope,
  { name, versions: [newest], earlier, isComplete }: ObjectHistory,
  signal: AbortSignal | undefined,
): Change {
  const { version, writtenAtMs, isDeletion, photo, pointer, copies } = newest
  const nodes = bucketOf(scope).shards.find(({ id }) => id === photo?.shardId)?.nodes ?? []
  const lacksCopy = copies.length < nodes.filter(scope.context.isUp).length
  return {
    name,
    current: { version, writtenAtMs, isDeletion, photo, pointer, lacksCopy },
    earlier:
      earlier === undefined || earlier.isDeletion ? 'absent' : (blobOf(scope, earlier, signal) ?? 'lost'),
    isCertain: isComplete,
  }
}

/** Reading the history costs a scan of every store, however short the result is. So all uploads share one pass. */
async function* readUploads(
  scope: BucketWriteScope,
  uploadIds: readonly string[],
  { toMs, includeUncertain, signal }: RewindOptions,
): AsyncGenerator<SourceUpload> {
  const [first = '', last = ''] = [uploadIds[0], uploadIds.at(-1)]
  let prefix = first
  while (!last.startsWith(prefix)) prefix = prefix.slice(0, -1)
  // Parts are removed after their object. Only an uncertain version may have been replaced before the time.
  const sinceMs = includeUncertain === true ? 0 : toMs
  const history = await readHistory(scope, { kind: 'part', prefix, after: first, sinceMs, signal })
  const needles = history[Symbol.asyncIterator]()
  try {
    let next = await needles.next()
    for (const uploadId of uploadIds) {
      const blobs = new Map<string, SourceBlob>()
      // A 0 sorts directly after the slash.
      for (; next.done !== true && next.value.name < `${uploadId}0`; next = await needles.next()) {
        const { name, versions } = next.value
        // Parts and lists never change, so any of their versions will do.
        const stored = versions.find(({ photo }) => photo !== undefined)
        const blob = stored && name.startsWith(`${uploadId}/`) ? blobOf(scope, stored, signal) : undefined
        if (blob !== undefined) blobs.set(name.slice(uploadId.length + 1), blob)
      }
      yield { uploadId, blobs }
    }
  } finally {
    await needles.return?.()
  }
}

function blobOf(
  scope: BucketWriteScope,
  version: ObjectVersion,
  signal: AbortSignal | undefined,
): SourceBlob | undefined {
  const { photo, pointer } = version
  return photo && { photo, pointer, open: () => openVersion(scope, version, signal) }
}
