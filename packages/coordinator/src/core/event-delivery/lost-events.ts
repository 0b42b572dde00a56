// The leading coordinator finds out whether events were lost, and tells their receivers. See docs/design/formats/events.md.
import {
  type EventQueue,
  jsonCodec,
  queueMarks,
  readNode,
  treePaths,
  withFallback,
  writeNode,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import type { PeriodicJob } from '@backpack/system'
import * as z from 'zod'
import { type BucketWriteContext, storedNameOf } from '../bucket/objects/bucket-scope.js'
import { reportRemoval } from '../bucket/objects/report-change.js'
import { findName, existingIn } from '../consistency/find-name.js'
import { targetsIn } from '../events/event-link.js'
import { pendingEventsCodec, removePending, runningSuffix } from '../events/pending-events.js'

const everyMs = 3_000

const targetsCodec = jsonCodec(z.object({ format: z.literal(1), ids: z.array(z.string()) }))

export class LostEvents {
  readonly #context: BucketWriteContext
  readonly #job: PeriodicJob
  /** When each record was first seen, on the clock of performance.now(). */
  #seenAtMs = new Map<string, number>()

  constructor(context: BucketWriteContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'lost-events',
      failure: 'it cannot be checked whether events were lost',
      waitMs: () => everyMs,
      run: (signal) => this.#run(signal),
    })
    void this.#job.runNow()
  }

  close(): Promise<void> {
    return this.#job.close()
  }

  async #run(signal: AbortSignal): Promise<'idle' | undefined> {
    const { tree, events, leadership } = this.#context
    if (!leadership.isLeader) return 'idle'
    await this.#checkQueue(await events.queue())
    const children = (await tree.children(treePaths.pendingEvents)) ?? []
    const left = children.filter(
      (id) => !id.endsWith(runningSuffix) && !children.includes(id + runningSuffix),
    )
    this.#seenAtMs = new Map(left.map((id) => [id, this.#seenAtMs.get(id) ?? performance.now()]))
    const failures: unknown[] = []
    for (const [id, seenAtMs] of this.#seenAtMs)
      if (!signal.aborted)
        await this.#settle(`${treePaths.pendingEvents}/${id}`, seenAtMs).catch((error) =>
          failures.push(error),
        )
    if (failures.length > 0) throw failures[0]
    return undefined
  }

  /** The tree names the targets that have used the queue. Each step can be repeated after a kill. */
  async #checkQueue(queue: EventQueue): Promise<void> {
    const { tree, watch, events } = this.#context
    await queue.markUsed?.()
    const targets = targetsIn(watch)
    const all = { format: 1 as const, ids: targets.map(({ id }) => id) }
    const codec = withFallback(targetsCodec, () => all)
    const { ids = [] } = (await readNode(tree, treePaths.eventTargets, codec)) ?? {}
    const { needsRepair } = await queue.figures()
    const marks = [queueMarks.new, queueMarks.damaged].filter((mark) => mark in needsRepair)
    const lost = targets.filter(({ id }) =>
      marks.some((mark) => mark === queueMarks.damaged || ids.includes(id)),
    )
    // The oldest of the lost events may be as old as the bucket.
    for (const { bucket, createdAtMs } of lost) await events.reportLoss(bucket, createdAtMs)
    for (const mark of marks) await queue.beginRepair(mark).then(() => queue.endRepair(mark))
    await writeNode(tree, treePaths.eventTargets, codec.encode(all))
  }

  async #settle(path: string, seenAtMs: number): Promise<void> {
    const context = this.#context
    const record = await readNode(context.tree, path, pendingEventsCodec).catch(async (error: unknown) => {
      if (codeOf(error) !== 'MODEL_INVALID') throw error
      // An unreadable record may stand for any change of any bucket.
      for (const { bucket, createdAtMs } of targetsIn(context.watch))
        await context.events.reportLoss(bucket, createdAtMs)
      await removePending(context.tree, path)
    })
    if (record === undefined) return
    const { bucket, sinceMs, expired } = record
    if (expired === undefined) await context.events.reportLoss(bucket, sinceMs)
    else if (context.watch.snapshot.buckets.get(bucket)?.events !== undefined) {
      // The delete may be in flight until its deadline.
      const isOver = performance.now() - seenAtMs > 2 * context.limits.writeMs
      const scope = { context, bucketName: bucket }
      const lookup = await findName(scope, storedNameOf(scope, expired.name), 'write')
      const isGone = existingIn(lookup) === undefined && (lookup.newest !== undefined || lookup.isComplete)
      if (isGone)
        await reportRemoval(scope, { ...expired, version: lookup.newest?.version ?? expired.version })
      else if (!isOver || !lookup.isComplete) return
    }
    await removePending(context.tree, path)
  }
}
