// Tallies the history of a bucket, including the objects that were replaced while they were only in its origin.
import { codeOf, emptiedAtMs } from '@backpack/protocol'
import { pMapIterable } from 'p-map'
import type { BucketWriteScope } from '../bucket/objects/bucket-scope.js'
import { readProgress } from '../bucket/origin/origin-progress.js'
import { bucketOf } from '../consistency/current-bucket.js'
import type { ObjectHistory } from '../history/versions/history.js'
import { readHistory } from '../history/versions/read-history.js'
import { isUnfetchedErased, mayReplaceUnfetched, originLookupsAtOnce } from '../history/versions/unfetched.js'
import { fetchedVersionOf, isMoving } from '../origin-reader.js'
import { LossTally, type LossVerdict, type Unfetched } from './loss-tally.js'

interface Period {
  readonly sinceMs: number
  readonly nowMs: number
  readonly signal: AbortSignal
}

interface Losses {
  readonly tally: LossTally
  /** The objects without a history in the period. During a move, this is an estimate. */
  readonly unchanged: number
  readonly isComplete: boolean
}

type FindUnfetched = (scope: BucketWriteScope, object: ObjectHistory) => Promise<Unfetched> | Unfetched

/** The origin is asked only if its responses can make a mass deletion. Throws like readLosses(). */
export async function judgeLosses(scope: BucketWriteScope, period: Period): Promise<LossVerdict> {
  const judge = async (find: FindUnfetched) => {
    const { tally, unchanged } = await readLosses(scope, period, find)
    return tally.judge(unchanged)
  }
  let assumed = 0
  const atWorst = await judge(() => {
    assumed++
    return 'lost'
  })
  if (atWorst.loss === undefined || assumed === 0) return atWorst
  try {
    return await judge(askOrigin)
  } catch (error) {
    // A failed origin must not hide the loss of stored objects.
    const atBest = codeOf(error) === 'ORIGIN_AWAY' ? await judge(() => undefined) : undefined
    if (atBest?.loss === undefined) throw error
    return atBest
  }
}

/** Throws ORIGIN_AWAY, and like readHistory(). */
export async function readLosses(
  scope: BucketWriteScope,
  { sinceMs, nowMs, signal }: Period,
  find: FindUnfetched = askOrigin,
): Promise<Losses> {
  const history = await readHistory(scope, { sinceMs, signal })
  const bucket = bucketOf(scope)
  const tally = new LossTally({ sinceMs, nowMs })
  let onlyInOrigin = 0
  if (bucket.origin === undefined) for await (const object of history) tally.add(object)
  else {
    const fetchedVersion = fetchedVersionOf(bucket.origin)
    const emptiedMs = emptiedAtMs(scope.context.watch.snapshot.retention, bucket.namespace)
    const times = await scope.context.versions.times()
    const examine = async (object: ObjectHistory) => {
      const isInTrash = (object.versions.at(-1)?.writtenAtMs ?? 0) > emptiedMs
      const counts =
        isInTrash && mayReplaceUnfetched(scope, object, times) && !isUnfetchedErased(scope, object)
      return { object, unfetched: counts ? await find(scope, object) : undefined }
    }
    let moved = 0
    for await (const { object, unfetched } of pMapIterable(history, examine, {
      concurrency: originLookupsAtOnce,
    })) {
      tally.add(object, unfetched)
      if (unfetched !== undefined || object.versions.at(-1)?.version === fetchedVersion) moved++
    }
    const { total, done } = await readProgress(scope.context.tree, bucket)
    if (isMoving(bucket)) onlyInOrigin = Math.max(0, Math.max(total, done) - moved - history.unchanged)
  }
  return {
    tally,
    unchanged: history.unchanged + onlyInOrigin,
    isComplete: history.completeSinceMs <= sinceMs,
  }
}

/** An object of the same size counts as the same content, which spares the download of large ones. */
async function askOrigin(
  scope: BucketWriteScope,
  { name, versions: [{ photo }] }: ObjectHistory,
): Promise<Unfetched> {
  const { origins } = scope.context
  if (photo === undefined) return (await origins.has(bucketOf(scope), name)) ? 'lost' : undefined
  const item = await origins.find(bucketOf(scope), name)
  return item && (item.sizeBytes === photo.sizeBytes ? 'kept' : 'lost')
}
