// Publishes the progress of this process's repairs. Every write stays in ZooKeeper's log permanently. So all repairs share one write
// every few seconds, except for the beginning and the end of requested repairs.
import {
  type ClusterTree,
  type RepairResult,
  type RepairState,
  repairStateCodec,
  treePaths,
  writeNode,
  readIfValid,
} from '@backpack/cluster-model'
import type { DaemonLog, Jobs, PeriodicJob } from '@backpack/system'
import { hostname } from 'node:os'
import type { RepairProgress } from './progress.js'

export interface StatePublisherContext {
  readonly tree: ClusterTree
  readonly log: Pick<DaemonLog, 'info'>
  readonly jobs: Jobs
  readonly writeEveryMs: number
}

export interface ShownRepair {
  readonly shardId: string
  readonly progress: RepairProgress
  readonly dryRun: boolean
  /** Whether this process still leads the shard. Otherwise nothing is written. */
  readonly mayWrite: () => boolean
}

type Results = Partial<Pick<RepairState, 'last' | 'lastDryRun'>>

interface Shown extends ShownRepair {
  /** The results of repairs that ended before their turn to be written. */
  readonly earlier: Results
  result?: RepairResult
}

export const thisProcess = { hostname: hostname(), pid: process.pid }

export class StatePublisher {
  readonly #context: StatePublisherContext
  /** By shard: the repair that is running, or has ended and is not written yet. The most recently written one is last. */
  readonly #shown = new Map<string, Shown>()
  readonly #job: PeriodicJob
  /** One write at a time: of two concurrent writes for the same shard, one would fail. */
  #writing: Promise<void> = Promise.resolve()

  constructor(context: StatePublisherContext) {
    this.#context = context
    this.#job = context.jobs.start({
      name: 'repair-progress',
      failure: 'the state of a repair was not written',
      waitMs: () => (this.#shown.size > 0 ? context.writeEveryMs : undefined),
      run: () => this.#writeNext(),
    })
  }

  /** Undefined if there was no repair yet. Throws TREE_AWAY and TREE_CLOSED. */
  read(shardId: string): Promise<RepairState | undefined> {
    return readIfValid(this.#context.tree, treePaths.repairState(shardId), repairStateCodec)
  }

  /** From now on the progress is written when it is its turn. */
  begin(repair: ShownRepair): void {
    const before = this.#shown.get(repair.shardId)
    this.#shown.set(repair.shardId, { ...repair, earlier: before === undefined ? {} : resultsOf(before) })
    this.#job.runWithin(this.#context.writeEveryMs)
  }

  end(shardId: string, result: RepairResult): void {
    const shown = this.#shown.get(shardId)
    if (shown !== undefined) shown.result = result
  }

  /** Writes the state of this shard at once. Never rejects. */
  async writeNow(shardId: string): Promise<void> {
    const shown = this.#shown.get(shardId)
    if (shown !== undefined) await this.#write(shown)
  }

  /** An aborted repair stays unfinished in the tree, so that the next leader resumes it at once. */
  async leave(shardId: string): Promise<void> {
    await this.writeNow(shardId)
    this.#shown.delete(shardId)
  }

  /** Writes what has not been written yet. */
  async close(): Promise<void> {
    await this.#job.close()
    await Promise.all([...this.#shown.keys()].map((shardId) => this.writeNow(shardId)))
  }

  async #writeNext(): Promise<void> {
    const [next] = this.#shown.values()
    if (next !== undefined) await this.#write(next)
  }

  #write(shown: Shown): Promise<void> {
    this.#writing = this.#writing.then(() => this.#writeAlone(shown))
    return this.#writing
  }

  async #writeAlone(shown: Shown): Promise<void> {
    const { shardId, progress, dryRun, mayWrite, result } = shown
    // Another repair of the shard may have begun meanwhile.
    if (this.#shown.get(shardId) === shown) {
      this.#shown.delete(shardId)
      if (result === undefined) this.#shown.set(shardId, shown)
    }
    if (!mayWrite()) return
    const { phase, ...figures } = progress.figures()
    const results = resultsOf(shown)
    const isDone = result !== undefined
    try {
      const { last, lastDryRun } = (await this.read(shardId)) ?? {}
      const ended = { last, lastDryRun, ...results }
      const state: RepairState = {
        phase: isDone ? 'done' : phase,
        by: thisProcess,
        dryRun,
        ...figures,
        ...ended,
        startedAtMs: progress.startedAtMs,
        updatedAtMs: Date.now(),
      }
      const path = treePaths.repairState(shardId)
      await writeNode(this.#context.tree, path, repairStateCodec.encode(state))
    } catch (err) {
      this.#context.log.info({ err, shard: shardId }, 'the state of a repair was not written')
    }
  }
}

function resultsOf({ earlier, result, dryRun }: Shown): Results {
  if (result === undefined) return earlier
  return dryRun ? { ...earlier, lastDryRun: result } : { ...earlier, last: result }
}
