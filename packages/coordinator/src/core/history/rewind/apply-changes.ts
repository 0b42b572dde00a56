// Carries out a rewind: runs the writes of many objects concurrently, repeats those that fail for a moment, and counts the outcomes.
import { codeOf, detailOf, meaningOf } from '@backpack/protocol'
import { noteProgress, sleepUnlessAborted } from '@backpack/system'
import { whileOpen } from '../../consistency/closed-buckets.js'
import type { BucketWriteScope } from '../../bucket/objects/bucket-scope.js'
import type { EventGuard } from '../../bucket/objects/event-guard.js'
import type { RewindCallbacks, RewindOptions, RewindOutcome } from '../../bucket/objects/rewind-types.js'
import { decideObject, isWrite, type RewindRules } from './decide-object.js'
import { deleteNewer, restoreDeletion, restoreObject } from './restore-object.js'
import { type MultipartRestoration, restoreMultipart } from './restore-parts.js'
import type { Change, Changes, RewindSource } from './rewind-source.js'
import type { RewindTally } from './rewind-tally.js'
import { WriteWindow } from './write-window.js'

interface Run extends RewindRules, Pick<RewindOptions, 'signal'>, Pick<RewindCallbacks, 'onProgress'> {
  readonly source: RewindSource
  readonly tally: RewindTally
  readonly guard: EventGuard
  /** The writes in the plan. */
  readonly total: number
}

/** So many multipart objects share one search for their parts. */
const multipartBatchMax = 10_000
/** The waits after a write has failed for a reason that may pass, such as a store that restarts. */
const retryDelaysMs = [100, 400, 1_500, 4_000]

/** Stops at the first write that keeps failing. It settles only when no write is in flight any more. */
export async function applyChanges(scope: BucketWriteScope, changes: Changes, run: Run): Promise<void> {
  const { source, tally, signal } = run
  const window = new WriteWindow()
  const multiparts = new Map<string, MultipartRestoration>()
  let done = 0
  let writtenBytes = 0

  const finish = (change: Change, outcome: RewindOutcome) => {
    noteProgress(signal)
    tally.addChange(change, outcome)
    if (isWrite(outcome)) writtenBytes += sizeOf(change.earlier)
    run.onProgress?.({ done: ++done, total: Math.max(done, run.total), writtenBytes })
  }

  // The cleanup may remove parts after the source has listed them, and before they are locked. So a second search follows for those
  // that seem to be gone. The lock has waited for the removal to end, so that search finds them all.
  const restoreMultiparts = async () => {
    for (const isLast of [false, true]) {
      if (multiparts.size === 0) return
      for await (const upload of source.uploads([...multiparts.keys()].sort())) {
        const object = multiparts.get(upload.uploadId) as MultipartRestoration
        await window.begin(sizeOf(object.earlier), async () => {
          const write = () => restoreMultipart(scope, object, { upload, signal })
          const outcome = await attempt(scope, object, write, run)
          if (outcome === 'unavailable' && !isLast) return
          multiparts.delete(upload.uploadId)
          finish(object, outcome)
        })
      }
      await window.drain()
    }
  }

  try {
    for await (const change of changes) {
      signal?.throwIfAborted()
      const { earlier } = change
      const outcome = decideObject(change, run)
      if (!isWrite(outcome)) {
        tally.addChange(change, outcome)
      } else if (typeof earlier !== 'string' && earlier.pointer !== undefined) {
        multiparts.set(earlier.pointer.uploadId, change as MultipartRestoration)
        if (multiparts.size === multipartBatchMax) await restoreMultiparts()
      } else {
        const write = async () => {
          if (typeof earlier !== 'string') await restoreObject(scope, { ...change, earlier })
          else if (change.lostDeletion === undefined) await deleteNewer(scope, change)
          else await restoreDeletion(scope, change.name, change.lostDeletion)
        }
        await window.begin(sizeOf(earlier), async () =>
          finish(change, await attempt(scope, change, write, run)),
        )
      }
    }
    await restoreMultiparts()
  } finally {
    await window.drain()
  }
}

async function attempt(
  scope: BucketWriteScope,
  { name, current, earlier }: Change,
  write: () => Promise<void>,
  { guard, signal }: Run,
): Promise<RewindOutcome> {
  for (let tries = 0; ; tries++) {
    signal?.throwIfAborted()
    try {
      await guard.run(name, () => whileOpen(scope, write))
      if (typeof earlier === 'string') return 'deleted'
      return current.isDeletion || current.isDamaged === true ? 'restored' : 'reverted'
    } catch (error) {
      signal?.throwIfAborted()
      if (codeOf(error) === 'PRECONDITION_FAILED') return 'skipped'
      // Stores refuse an expiry that has passed.
      const hasExpired = typeof earlier !== 'string' && (earlier.photo.expiresAtMs ?? Infinity) <= Date.now()
      if (detailOf(error, 'code') === 'VERSION_GONE' || hasExpired) return 'unavailable'
      // One unreadable file must not stop the rest. If the whole origin fails, so does the lookup of the next name.
      if (codeOf(error) === 'ORIGIN_AWAY') return 'unavailable'
      const delayMs = retryDelaysMs[tries]
      if (delayMs === undefined || !mayPass(error)) throw error
      await sleepUnlessAborted(delayMs, { signal })
    }
  }
}

function mayPass(error: unknown): boolean {
  const { status } = meaningOf(error)
  return status === 503 || (status === 500 && codeOf(error) === 'NO_NODE_TOOK_IT')
}

function sizeOf(earlier: Change['earlier']): number {
  return typeof earlier === 'string' ? 0 : earlier.photo.sizeBytes
}
