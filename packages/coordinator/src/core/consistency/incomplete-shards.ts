// The shards that missed a change of a bucket and were not repaired since. For example, x is overwritten in shard 2 while shard 1 is
// down, so shard 1 still has the old x and no sign that it was replaced. completeness.ts draws the conclusions.
//
// The shards are recorded in the tree, so that every coordinator knows them. Reads use a copy in memory, which a watch keeps current.
import {
  type ClusterTree,
  copyLeaseMsOf,
  markIncomplete,
  readIncomplete,
  syncWithMajority,
  treePaths,
} from '@backpack/cluster-model'
import { ClusterError, msOfVersion } from '@backpack/protocol'
import { type Jobs, type PeriodicJob, sleep } from '@backpack/system'

const retryMs = 1_000

export class IncompleteShards {
  readonly #tree: ClusterTree
  readonly #job: PeriodicJob
  readonly #stopWatching: () => void
  #recorded: ReadonlySet<string> = new Set()
  /** What is not in the tree yet, by shard id: the time of the oldest missed version. */
  readonly #unrecorded = new Map<string, { readonly versionMs: number }>()
  #isTreeLate = false

  private constructor({ tree, jobs }: { readonly tree: ClusterTree; readonly jobs: Jobs }) {
    this.#tree = tree
    this.#job = jobs.start({
      name: 'incomplete-shards',
      failure: 'the incomplete shards cannot be read or recorded',
      waitMs: () => (this.#isTreeLate ? retryMs : undefined),
      run: () => this.#sync(),
    })
    this.#stopWatching = tree.watchChildren(treePaths.incompleteShards, () => void this.#job.runNow())
  }

  /** Never rejects. */
  static async open(context: { readonly tree: ClusterTree; readonly jobs: Jobs }): Promise<IncompleteShards> {
    const shards = new IncompleteShards(context)
    await shards.#job.runNow()
    return shards
  }

  get ids(): ReadonlySet<string> {
    return new Set([...this.#recorded, ...this.#unrecorded.keys()])
  }

  has(shardId: string): boolean {
    return this.#recorded.has(shardId) || this.#unrecorded.has(shardId)
  }

  /**
   * Call it after the change is stored elsewhere, and before it is acknowledged. Resolves when CurrentCopies.isIncomplete() says so on
   * every coordinator. Concurrent calls share their requests to the tree. Throws NODES_AWAY and TREE_AWAY, and then writes the record later.
   */
  async recordMissed(shardId: string, version: string): Promise<void> {
    this.#note(shardId, version)
    try {
      await syncWithMajority(this.#tree)
    } finally {
      await this.#job.runNow()
    }
    if (this.#isTreeLate || this.#job.signal.aborted)
      throw new ClusterError(
        'NODES_AWAY',
        `Shard ${shardId} is unreachable, and that cannot be recorded: try again`,
      )
    await sleep(copyLeaseMsOf(this.#tree))
  }

  /** Idempotent. */
  close(): Promise<void> {
    this.#stopWatching()
    return this.#job.close()
  }

  #note(shardId: string, version: string): void {
    const before = this.#unrecorded.get(shardId)?.versionMs ?? Number.POSITIVE_INFINITY
    this.#unrecorded.set(shardId, { versionMs: Math.min(before, msOfVersion(version)) })
  }

  async #sync(): Promise<void> {
    try {
      const missed = [...this.#unrecorded]
      await Promise.all(missed.map(([id, { versionMs }]) => markIncomplete(this.#tree, id, versionMs)))
      this.#recorded = await readIncomplete(this.#tree)
      for (const [id, entry] of missed) if (this.#unrecorded.get(id) === entry) this.#unrecorded.delete(id)
      this.#isTreeLate = false
    } catch (error) {
      this.#isTreeLate = true
      throw error
    }
  }
}
