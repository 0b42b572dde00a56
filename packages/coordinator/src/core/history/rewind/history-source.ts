// The history in a bucket's own stores, as the source of a rewind.
import { pMapIterable } from 'p-map'
import type { VersionTimes } from '../../clock/version-times.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import type { ObjectHistory, ObjectVersion } from '../versions/history.js'
import { openVersion } from '../versions/open-version.js'
import { readHistory } from '../versions/read-history.js'
import { isUnfetchedErased, mayReplaceUnfetched, originLookupsAtOnce } from '../versions/unfetched.js'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { RewindOptions } from '../../bucket/objects/rewind-types.js'
import { laterStatesOf } from './keep-private.js'
import { originBlobOf } from './origin-blob.js'
import { type Change, type RewindSource, type SourceBlob, uploadsAmong } from './rewind-source.js'
import { fetchedVersionOf } from '../../origin-reader.js'

/**
 * Picks the version that an object returns to, instead of the one at the time of the rewind. Undefined leaves the object out. Unless
 * `mayReplace` is set, an object that differs from that version counts as skipped. It is called for the plan, and again for the writes.
 */
export interface ChooseVersion {
  (object: ObjectHistory): { readonly version: ObjectVersion; readonly mayReplace: boolean } | undefined
  /** Set if it picks only versions that are in the trash. The other objects are then not read. */
  isTrashOnly?: boolean
  /** Set if it picks only objects that cannot be read. They are written even if they seem to have the chosen content. */
  isLostOnly?: boolean
  /** Set if it picks at most so many objects. That limits the search for their renames. */
  objectsMax?: number
}

export function historySource(
  scope: BucketWriteScope,
  options: Pick<RewindOptions, 'prefix' | 'toMs' | 'includeUncertain' | 'includeErased' | 'signal'>,
  choose?: ChooseVersion,
): RewindSource {
  const { prefix, toMs, signal } = options
  return {
    async changes() {
      const selection = {
        isTrashOnly: choose?.isTrashOnly,
        countsUnchanged: choose === undefined,
        includesErased: options.includeErased,
      }
      const history = await readHistory(scope, { ...selection, prefix, sinceMs: toMs, signal })
      return {
        get completeSinceMs() {
          return history.completeSinceMs
        },
        get unchanged() {
          return history.unchanged
        },
        async *[Symbol.asyncIterator]() {
          const { origin, movedUntilMs } = bucketOf(scope)
          if (choose === undefined && (origin ?? movedUntilMs) !== undefined) {
            const times = await scope.context.versions.times()
            const compare = async (object: ObjectHistory) => ({
              ...laterStatesOf(object, history),
              ...(await changeWithOrigin(scope, object, { times, signal })),
            })
            yield* pMapIterable(history, compare, { concurrency: originLookupsAtOnce })
            return
          }
          for await (const object of history) {
            const chosen = choose?.(object)
            const later = laterStatesOf(object, history)
            if (choose === undefined) yield Object.assign(changeOf(scope, object, signal), later)
            else if (chosen !== undefined) {
              const change = changeOf(scope, { ...object, earlier: chosen.version, isComplete: true }, signal)
              const current = { ...change.current, isDamaged: choose.isLostOnly }
              // The lost version may have replaced it in order to withdraw it.
              const privateIfPublic = choose.isLostOnly === true ? 'unknown' : undefined
              yield { ...change, ...later, current, privateIfPublic, isProtected: !chosen.mayReplace }
            }
          }
        },
      }
    },
    // Without its change index, a store scans its logs for each reading. So all uploads share one pass.
    uploads: (uploadIds) =>
      uploadsAmong(uploadIds, async function* (start) {
        // Parts are removed after their object. Only an uncertain version may have been replaced before the time.
        const sinceMs = options.includeUncertain === true ? 0 : toMs
        const query = { kind: 'part', prefix: start, after: uploadIds[0], sinceMs, signal } as const
        for await (const { name, versions } of await readHistory(scope, query)) {
          // Parts and lists never change, so any of their versions will do.
          const stored = versions.find(({ photo }) => photo !== undefined)
          yield { name, blob: stored && blobOf(scope, stored, signal) }
        }
      }),
  }
}

/** Before its first write, a name had the origin's object, whether that was fetched or not. Throws ORIGIN_AWAY. */
export async function changeWithOrigin(
  scope: BucketWriteScope,
  object: ObjectHistory,
  { times, signal }: { readonly times: VersionTimes; readonly signal?: AbortSignal | undefined },
): Promise<Change> {
  const bucket = bucketOf(scope)
  const { origin } = bucket
  const earlier =
    object.earlier ?? (origin && object.versions.find(({ version }) => version === fetchedVersionOf(origin)))
  const change = changeOf(scope, { ...object, earlier }, signal)
  if (!mayReplaceUnfetched(scope, object, times)) return change
  const lost = { ...change, earlier: 'lost', newer: undefined, isCertain: true } as const
  // Nobody can tell any more what the origin had, but a name that was only ever deleted has probably existed.
  if (origin === undefined)
    return object.isComplete && object.versions.every(({ isDeletion }) => isDeletion) ? lost : change
  // An incomplete history may lack a deletion from before the time, or the trash was emptied.
  if (!object.isComplete || isUnfetchedErased(scope, object))
    return (await scope.context.origins.has(bucket, object.name)) ? lost : change
  const blob = await originBlobOf(scope, change)
  if (blob === undefined) return change
  const isOnlyDeleted = object.versions.every(({ isDeletion }) => isDeletion)
  return { ...change, earlier: blob, newer: undefined, ...(isOnlyDeleted && { lastPhoto: blob.photo }) }
}

function changeOf(
  scope: BucketWriteScope,
  { name, versions, earlier, isComplete }: ObjectHistory,
  signal: AbortSignal | undefined,
): Change {
  const { version, writtenAtMs, isDeletion, photo, pointer, copies } = versions[0]
  const wasAbsent = earlier === undefined || earlier.isDeletion
  const last = wasAbsent && isDeletion ? versions.find((each) => !each.isDeletion) : undefined
  const nodes = bucketOf(scope).shards.find(({ id }) => id === photo?.shardId)?.nodes ?? []
  const lacksCopy = copies.length < nodes.filter(scope.context.isUp).length
  return {
    name,
    current: { version, writtenAtMs, isDeletion, photo, pointer, lacksCopy },
    earlier: wasAbsent ? 'absent' : (blobOf(scope, earlier, signal) ?? 'lost'),
    newer: last && blobOf(scope, last, signal),
    isCertain: isComplete,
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
