// Adds the counts of this coordinator to /key-activity. It writes once a day for a key in use, and every few seconds during deletions.
import {
  type ClusterSnapshot,
  type ClusterTree,
  type ClusterWatch,
  changeNode,
  isInFuture,
  type KeyActivity,
  keyActivityCodec,
  keyIdOf,
  type MassDeletion,
  readKeyActivity,
  treePaths,
} from '@backpack/cluster-model'
import { codeOf } from '@backpack/protocol'
import { type Jobs, type PeriodicJob, within } from '@backpack/system'
import { allKeysOf, type KeyCounts, type KeyMeter } from './key-meter.js'

const dayMs = 86_400_000
/** Deletions are recorded for periods of this length, for a little more than the day of the alarm. */
const periodMs = 900_000
const keptMs = dayMs + 2 * periodMs
const entriesMax = 2_000
/** Fewer deletions wait for more, for up to a minute. So a crash can lose their count. */
const deletionsMin = 10
const delayMsMax = 60_000
const closeMsMax = 2_000
const namedKeysMax = 3

interface RecorderContext {
  readonly tree: ClusterTree
  readonly watch: Pick<ClusterWatch, 'snapshot'>
  readonly served: {
    readonly keys: KeyMeter
    readonly workers: { readonly group: { collect(): Promise<void> } } | undefined
  }
  readonly jobs: Jobs
}

export class KeyRecorder {
  readonly #context: RecorderContext
  readonly #job: PeriodicJob
  /** The keys whose use this process has recorded for the day. */
  #recorded = { dayStartMs: 0, ids: new Set<string>() }
  #writtenAtMs = performance.now()

  constructor(context: RecorderContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'key-activity',
      failure: 'the use of keys cannot be recorded',
      run: () => this.#write(),
    })
  }

  /** Call it every few seconds. */
  noteRound(): void {
    const { keys } = this.#context.served
    const counts = this.#take()
    keys.add(counts)
    const deletions = [...counts.deletions.values()].flatMap((byKey) => [...byKey.values()])
    const isDue =
      counts.usedIds.size > 0 ||
      deletions.reduce((sum, objects) => sum + objects, 0) >= deletionsMin ||
      (deletions.length > 0 && performance.now() - this.#writtenAtMs >= delayMsMax)
    if (isDue && !this.#job.status.running) void this.#job.runNow()
  }

  /** The keys that have deleted or overwritten most since about that time. Throws the errors of the tree. */
  async deletersOf(namespace: string, sinceMs: number): Promise<NonNullable<MassDeletion['found']>['keys']> {
    await this.#context.served.workers?.group.collect()
    await this.#job.runNow()
    const byKey = new Map<string | null, number>()
    for (const { key, objects, ...entry } of (await readKeyActivity(this.#context.tree))?.deletions ?? [])
      if (entry.namespace === namespace && entry.fromMs + periodMs > sinceMs)
        byKey.set(key, (byKey.get(key) ?? 0) + objects)
    const keys = [...byKey].map(([key, objects]) => ({ key, objects }))
    return keys.length === 0 ? undefined : keys.sort(byObjects).slice(0, namedKeysMax)
  }

  /** Call it when the last request has been counted. Never rejects. */
  async close(): Promise<void> {
    await within(closeMsMax, this.#job.runNow())
    await this.#job.close()
  }

  /** Without the keys whose use is recorded already. */
  #take(): KeyCounts {
    const counts = this.#context.served.keys.take()
    const dayStartMs = startOf(Date.now(), dayMs)
    if (dayStartMs !== this.#recorded.dayStartMs) this.#recorded = { dayStartMs, ids: new Set() }
    for (const id of counts.usedIds) if (this.#recorded.ids.has(id)) counts.usedIds.delete(id)
    return counts
  }

  async #write(): Promise<'idle' | undefined> {
    const { tree, watch, served } = this.#context
    const counts = this.#take()
    const recorded = this.#recorded
    if (counts.usedIds.size + counts.deletions.size === 0) return 'idle'
    try {
      await changeNode(tree, treePaths.keyActivity, keyActivityCodec, (present) =>
        withCounts(present, counts, watch.snapshot),
      )
    } catch (error) {
      served.keys.add(counts)
      // An unreachable tree has an alarm of its own.
      if (codeOf(error) === 'TREE_AWAY') return 'idle'
      if (codeOf(error) !== 'MODEL_INVALID') throw error
      // An unreadable record must not end the recording for good.
      await tree.remove(treePaths.keyActivity)
      return undefined
    }
    for (const id of counts.usedIds) recorded.ids.add(id)
    this.#writtenAtMs = performance.now()
    return undefined
  }
}

function withCounts(
  present: KeyActivity | undefined,
  counts: KeyCounts,
  snapshot: ClusterSnapshot,
): KeyActivity {
  const nowMs = Date.now()
  const fromMs = startOf(nowMs, periodMs)
  // A configuration that cannot be read lacks keys that still exist.
  const ids = snapshot.problems.length === 0 ? new Set(allKeysOf(snapshot).map(keyIdOf)) : undefined
  const lastUsedMs = Object.fromEntries([
    ...Object.entries(present?.lastUsedMs ?? {}).filter(([id]) => ids?.has(id) !== false),
    ...[...counts.usedIds].map((id) => [id, startOf(nowMs, dayMs)] as const),
  ])
  const deletions = (present?.deletions ?? []).filter(
    (entry) => nowMs - entry.fromMs < keptMs && !isInFuture(entry.fromMs, nowMs),
  )
  for (const [namespace, byKey] of counts.deletions)
    for (const [key, objects] of byKey) {
      const entry = deletions.find(
        (each) => each.fromMs === fromMs && each.namespace === namespace && each.key === key,
      )
      if (entry === undefined) deletions.push({ namespace, key, fromMs, objects })
      else entry.objects += objects
    }
  return { format: 1, lastUsedMs, deletions: deletions.sort(byObjects).slice(0, entriesMax) }
}

function byObjects(one: { objects: number }, other: { objects: number }): number {
  return other.objects - one.objects
}

function startOf(timeMs: number, lengthMs: number): number {
  return Math.floor(timeMs / lengthMs) * lengthMs
}
