// A rewind reads the changes twice, so that its memory is bounded: once for the plan, and once to write. See docs/design/rewind.md.
import { changeNode, formatSize, massDeletionCodec, treePaths } from '@backpack/cluster-model'
import { ClusterError, msOfVersion } from '@backpack/protocol'
import { anySignal, parseOptions, sleep } from '@backpack/system'
import { setMaxListeners } from 'node:events'
import * as z from 'zod'
import { requireMerged } from '../../consistency/completeness.js'
import { bucketOf } from '../../consistency/current-bucket.js'
import { holdTrash } from '../trash/hold-trash.js'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import { textSchema } from '../../bucket/objects/list-names.js'
import type { RewindCallbacks, RewindOptions, RewindReport } from '../../bucket/objects/rewind-types.js'
import { EventGuard } from '../../bucket/objects/event-guard.js'
import { applyChanges } from './apply-changes.js'
import { decideObject, isWrite, type RewindRules } from './decide-object.js'
import { type ChooseVersion, historySource } from './history-source.js'
import { keepPrivate } from './keep-private.js'
import { PrivateRenames } from './private-renames.js'
import type { Change, Changes, RewindSource } from './rewind-source.js'
import { RewindTally } from './rewind-tally.js'
import { type SavedBucket, savedSource } from './saved-source.js'
import { SpaceBudget, type SpaceReport } from './space-budget.js'
import { isDuringMove } from '../../origin-reader.js'

/** A backup, or chosen versions of the bucket's own history. Default: its state at the time. */
export type RewindOrigin = SavedBucket | ChooseVersion

interface Rewind extends RewindOptions, RewindRules {
  readonly source: RewindSource
  readonly renames: PrivateRenames
  readonly lacksOrigin: boolean
}

const callbackSchema = z.custom((value) => typeof value === 'function', 'must be a function').optional()

/** A misspelt `prefix` must not rewind the whole bucket, so unknown options are refused. */
const optionsSchema = z
  .strictObject({
    prefix: textSchema,
    toMs: z.int().min(0),
    deleteNewer: z.boolean().optional(),
    restoreNewer: z.boolean().optional(),
    includeUncertain: z.boolean().optional(),
    includeErased: z.boolean().optional(),
    signal: z.instanceof(AbortSignal).optional(),
    onObject: callbackSchema,
    onLeftPrivate: callbackSchema,
    onPlan: callbackSchema,
    onProgress: callbackSchema,
  })
  .refine(
    ({ deleteNewer, restoreNewer }) => !(deleteNewer && restoreNewer),
    'deleteNewer and restoreNewer exclude each other',
  )

/** See Bucket.planRewind(). */
export async function planRewind(
  scope: BucketWriteScope,
  options: RewindOptions,
  from?: RewindOrigin,
): Promise<RewindReport> {
  return plan(scope, await begin(scope, options, from))
}

/** See Bucket.rewind(). */
export async function rewindBucket(
  scope: BucketWriteScope,
  options: RewindOptions & RewindCallbacks,
  from?: RewindOrigin,
): Promise<RewindReport> {
  const rewind = await begin(scope, options, from)
  const hold = typeof from === 'object' ? undefined : await holdTrash(scope.context, bucketOf(scope).shards)
  try {
    const planned = await plan(scope, { ...rewind, onObject: undefined, onLeftPrivate: undefined })
    await options.onPlan?.(planned)
    if (!planned.hasSpace) throw lacksSpace(planned)
    const total = planned.restored + planned.reverted + planned.deleted
    await using guard = new EventGuard(scope)
    if (total > 0) await guard.begin()
    await untilAfter(scope, planned.startedAtMs)
    const changes = await readChanges(scope, rewind)
    const tally = new RewindTally(options)
    await applyChanges(scope, changes, { ...rewind, onProgress: options.onProgress, total, tally, guard })
    await noteRewind(scope)
    return reportOf(rewind, { changes, tally, space: planned })
  } finally {
    await hold?.release()
  }
}

/** Makes the leader judge the alarm of a mass deletion again. After a failure, it does so at its next regular check. */
async function noteRewind(scope: BucketWriteScope): Promise<void> {
  const path = `${treePaths.massDeletions}/${bucketOf(scope).namespace}`
  await changeNode(scope.context.tree, path, massDeletionCodec, (record) =>
    record?.found === undefined ? undefined : { ...record, rewoundAtMs: Date.now() },
  ).catch(() => undefined)
}

async function begin(
  scope: BucketWriteScope,
  options: RewindOptions,
  from: RewindOrigin | undefined,
): Promise<Rewind> {
  const { toMs } = parseOptions(optionsSchema, options, ClusterError)
  await requireMerged(scope)
  if (isDuringMove(bucketOf(scope), toMs) && options.deleteNewer === true)
    throw new ClusterError(
      'HISTORY_INCOMPLETE',
      'Newer objects cannot be deleted: the bucket was moving in at that time, so they may have replaced objects of its origin',
      { isDuringMove: true },
    )
  const startVersion = await scope.context.versions.next()
  const { versions, limits } = scope.context
  if (toMs > Math.max(Date.now(), msOfVersion(startVersion), (await versions.times()).latestMs))
    throw new ClusterError('INVALID_OPTIONS', 'The time of a rewind must not be in the future', {
      problems: ['toMs: must not be in the future'],
    })
  // Every write in flight listens to it.
  const signal = options.signal && anySignal([options.signal])
  if (signal !== undefined) setMaxListeners(0, signal)
  const shared = { ...options, signal }
  const source =
    typeof from === 'object' ? savedSource(scope, from, shared) : historySource(scope, shared, from)
  const isAhead = (timeMs: number) =>
    timeMs > Math.max(versions.timeMs, msOfVersion(startVersion)) + limits.versionLeadMsMax
  const bucket = bucketOf(scope)
  const lacksOrigin = typeof from !== 'function' && bucket.origin === undefined && isDuringMove(bucket, toMs)
  const renames = new PrivateRenames(scope, signal, typeof from === 'function' ? from.objectsMax : undefined)
  return { ...shared, startVersion, isAhead, source, renames, lacksOrigin }
}

async function plan(scope: BucketWriteScope, rewind: Rewind): Promise<RewindReport> {
  const [changes] = await Promise.all([readChanges(scope, rewind), scope.context.nodeStats.pollNow()])
  const tally = new RewindTally(rewind)
  const budget = new SpaceBudget(scope)
  for await (const change of changes) {
    const outcome = decideObject(change, rewind)
    tally.addChange(change, outcome)
    if (isWrite(outcome) && typeof change.earlier !== 'string') budget.add(change, change.earlier)
  }
  requireCompleteToDelete(rewind, changes)
  return reportOf(rewind, { changes, tally, space: budget.report })
}

async function readChanges(scope: BucketWriteScope, rewind: Rewind): Promise<Changes> {
  rewind.signal?.throwIfAborted()
  const changes = await rewind.source.changes()
  requireCompleteToDelete(rewind, changes)
  return {
    leftOut: changes.leftOut,
    get completeSinceMs() {
      return changes.completeSinceMs
    },
    get unchanged() {
      return changes.unchanged
    },
    async *[Symbol.asyncIterator]() {
      // Like the erasure of `users/1`, its undoing must leave `users/10/` alone.
      const isOneObject = rewind.includeErased === true && rewind.prefix?.endsWith('/') !== true
      for await (const found of changes) {
        if (isOneObject && found.name !== rewind.prefix) continue
        const wanted = rewind.restoreNewer === true ? withNewer(found) : found
        const bucket = bucketOf(scope)
        yield bucket.objectAcls === undefined
          ? wanted
          : keepPrivate(bucket, await rewind.renames.mark(wanted))
      }
    },
  }
}

/** An object that was created and deleted after the time returns as if it had existed then. */
function withNewer(change: Change): Change {
  return change.newer === undefined ? change : { ...change, earlier: change.newer, isCertain: true }
}

/** An object without a version from before the time may be newer, or its earlier versions may have been dropped. */
function requireCompleteToDelete({ deleteNewer, toMs }: Rewind, { completeSinceMs }: Changes): void {
  if (deleteNewer !== true || completeSinceMs <= toMs) return
  const isKnown = Number.isFinite(completeSinceMs)
  const why = isKnown
    ? `is complete only since ${new Date(completeSinceMs).toISOString()}`
    : 'is not known to be complete, because a store is unreachable'
  const details = isKnown ? { completeSinceMs } : {}
  throw new ClusterError('HISTORY_INCOMPLETE', `Newer objects cannot be deleted: the history ${why}`, details)
}

/** A rewind to `startedAtMs` keeps the writes of that millisecond, so this one must have none. */
async function untilAfter({ context }: BucketWriteScope, startedAtMs: number): Promise<void> {
  // The clock may have been set back, so the wait is bounded.
  for (let tries = 0; tries < 5 && msOfVersion(await context.versions.next()) <= startedAtMs; tries++)
    await sleep(1)
}

function reportOf(
  { toMs, startVersion, lacksOrigin }: Rewind,
  { changes, tally, space }: { changes: Changes; tally: RewindTally; space: SpaceReport },
): RewindReport {
  const { neededBytes, availableBytes, hasSpace, shards } = space
  return {
    toMs,
    newerDeleted: tally.newerDeleted,
    startedAtMs: msOfVersion(startVersion),
    completeSinceMs: Number.isFinite(changes.completeSinceMs) ? changes.completeSinceMs : undefined,
    ...(lacksOrigin && { lacksOrigin }),
    ...(tally.keptPrivate > 0 && { keptPrivate: tally.keptPrivate }),
    ...(changes.leftOut && { leftOut: changes.leftOut }),
    ...tally.counts,
    unchanged: tally.counts.unchanged + changes.unchanged,
    neededBytes,
    availableBytes,
    hasSpace,
    shards,
    sample: tally.sample,
  }
}

function lacksSpace({ neededBytes, availableBytes }: SpaceReport): ClusterError {
  const where = neededBytes > availableBytes ? '' : ', spread over shards that are too small for some objects'
  const message = `The rewind needs ${formatSize(neededBytes)}, but only ${formatSize(availableBytes)} can be written${where}: add space, or rewind a smaller prefix`
  return new ClusterError('OUT_OF_SPACE', message, { neededBytes, availableBytes })
}
