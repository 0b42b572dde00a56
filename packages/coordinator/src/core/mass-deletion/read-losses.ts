// Tallies the history of a bucket, including the objects that were replaced while they were only in its origin. Of very many
// changes it reads a sample, so that the time of a reading does not grow with a wipe.
import type { MassDeletion } from '@backpack/cluster-model'
import { codeOf, emptiedAtMs } from '@backpack/protocol'
import type { HistorySelection } from '@backpack/store-client'
import { pMapIterable } from 'p-map'
import type { BucketWriteScope } from '../bucket/objects/bucket-scope.js'
import { readProgress } from '../bucket/origin/origin-progress.js'
import { bucketOf } from '../consistency/current-bucket.js'
import type { ObjectHistory } from '../history/versions/history.js'
import { readHistory } from '../history/versions/read-history.js'
import { isUnfetchedErased, mayReplaceUnfetched, originLookupsAtOnce } from '../history/versions/unfetched.js'
import { fetchedVersionOf, isMoving } from '../origin-reader.js'
import {
  type Loss,
  type LossRule,
  LossTally,
  type LossVerdict,
  massDeletionRule,
  ordinaryLossesPerMs,
  resolvingNames,
  type Unfetched,
} from './loss-tally.js'
import { findMoved } from './moves.js'

const sampleSizes = {
  /** The first sample has about so many of all names. */
  first: 2_048,
  /** The last sample has about so many of the changed names, and at least so many of the objects. */
  changed: 8_192,
  objects: 2_048,
  /** A known loss is counted again among so many of the objects. */
  known: 8_192,
}
/** It is practically impossible that a sample misses the losses of so many of its names. */
const missedSamplesMax = 16

export interface Period {
  readonly sinceMs: number
  readonly nowMs: number
  /** The number of names in the bucket's shards, including deleted ones. Infinity if it is unknown. */
  readonly names: number
  readonly rule: LossRule
  readonly moves?: MassDeletion['moves']
  readonly signal: AbortSignal
}

export interface Losses extends LossVerdict {
  readonly tally: LossTally
  /** The objects without a history in the period. During a move, this is an estimate. */
  readonly unchanged: number
  readonly isComplete: boolean
}

type FindUnfetched = (scope: BucketWriteScope, object: ObjectHistory) => Promise<Unfetched> | Unfetched

/** The origin is asked only if its responses can make a mass deletion. Throws like readLosses(). */
export async function judgeLosses(scope: BucketWriteScope, period: Period): Promise<Losses> {
  const judge = (find: FindUnfetched) => readSamples(scope, period, find)
  let assumed = 0
  const atWorst = await judge(() => {
    assumed++
    return 'lost'
  })
  if (atWorst.loss === undefined || assumed === 0) return withStart(scope, period, atWorst, () => 'lost')
  try {
    return await withStart(scope, period, await judge(askOrigin), askOrigin)
  } catch (error) {
    // A failed origin must not hide the loss of stored objects.
    const atBest = codeOf(error) === 'ORIGIN_AWAY' ? await judge(() => undefined) : undefined
    if (atBest?.loss === undefined) throw error
    return withStart(scope, period, atBest, () => undefined)
  }
}

/** For a known loss among `objects`, which may be few of those that the bucket has by now. Throws ORIGIN_AWAY, and like readHistory(). */
export function readLosses(
  scope: BucketWriteScope,
  period: Period,
  { objects, lost }: Pick<Loss, 'objects' | 'lost'>,
): Promise<Losses> {
  const sample = Math.max(1, Math.floor(scaleOf(period.rule, objects, lost) / sampleSizes.known))
  return readSample(scope, period, { sample, isTrashOnly: sample === 1 && !hasOrigin(scope) }, askOrigin)
}

/** The number of objects for which a sample is sized. A low threshold needs as fine a sample as a smaller bucket, unless the loss is large. */
function scaleOf({ allowedOf }: LossRule, objects: number, lost = 0): number {
  return Math.min(objects, Math.max(allowedOf(objects), lost) / massDeletionRule.ratio)
}

/** Each sample shows how large the next one must be. */
async function readSamples(scope: BucketWriteScope, period: Period, find: FindUnfetched): Promise<Losses> {
  const names = Math.min(period.names, 2 ** 28)
  let sample = names < 2 * sampleSizes.changed ? 1 : Math.floor(names / sampleSizes.first)
  while (true) {
    const losses = await readSample(scope, period, { sample }, find)
    const { tally, objectsMax } = losses
    const finer = Math.min(
      tally.atMost(tally.changed) / sampleSizes.changed,
      scaleOf(period.rule, tally.atMost(objectsMax), losses.loss?.lost) / sampleSizes.objects,
    )
    const isRuledOut = period.rule.allowedOf(objectsMax) >= 2 * resolvingNames * sample && losses.headroom > 0
    if (sample === 1 || (finer >= 2 && (isRuledOut || finer > sample / 2))) return losses
    sample = Math.max(1, Math.floor(finer))
  }
}

/** The first loss in a sample is not the first one of all. A rewind to its time would leave photos out. */
async function withStart(
  scope: BucketWriteScope,
  period: Period,
  losses: Losses,
  find: FindUnfetched,
): Promise<Losses> {
  const { loss, tally } = losses
  if (loss === undefined || tally.sample === 1) return losses
  const marginMs = Math.ceil(
    (missedSamplesMax * tally.sample) / ordinaryLossesPerMs(period.rule, loss.objects),
  )
  const before = { ...period, sinceMs: Math.max(period.sinceMs, loss.atMs - marginMs) }
  const isTrashOnly = !hasOrigin(scope)
  const exact = await readSample(scope, before, { untilMs: loss.atMs, isTrashOnly }, find)
  return { ...losses, loss: { ...loss, atMs: exact.tally.startOf(loss) } }
}

/** If so, even the first write of a name may have replaced an object. */
function hasOrigin(scope: BucketWriteScope): boolean {
  return bucketOf(scope).origin !== undefined
}

async function readSample(
  scope: BucketWriteScope,
  { sinceMs, nowMs, rule, moves = [], signal }: Period,
  selection: HistorySelection,
  find: FindUnfetched,
): Promise<Losses> {
  const countsUnchanged = selection.untilMs === undefined
  const history = await readHistory(scope, {
    ...selection,
    sinceMs,
    countsUnchanged,
    includesErased: true,
    signal,
  })
  const bucket = bucketOf(scope)
  const tally = new LossTally({ sinceMs, nowMs, rule }, selection.sample)
  let onlyInOrigin = 0
  const movedOf = (object: ObjectHistory) =>
    moves.length === 0 ? undefined : findMoved(scope, object, moves)
  if (bucket.origin === undefined)
    for await (const object of history) tally.add(object, undefined, await movedOf(object))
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
      tally.add(object, unfetched, await movedOf(object))
      if (unfetched !== undefined || object.versions.at(-1)?.version === fetchedVersion) moved += tally.sample
    }
    const { total, done } = await readProgress(scope.context.tree, bucket)
    if (isMoving(bucket)) onlyInOrigin = Math.max(0, Math.max(total, done) - moved - history.unchanged)
  }
  const unchanged = history.unchanged + onlyInOrigin
  return { ...tally.judge(unchanged), tally, unchanged, isComplete: history.completeSinceMs <= sinceMs }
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
