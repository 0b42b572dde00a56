// The model as last seen, and freshly read where that matters. The watch may be a moment behind a change, or longer while the
// tree is unreachable.
import {
  type ClusterSnapshot,
  type ClusterTree,
  type ClusterWatch,
  copyLeaseMsOf,
  type CopyRecord,
  markIncomplete,
  readCluster,
  readLatestCopyRecord,
} from '@backpack/cluster-model'
import { Sequence, sleep } from '@backpack/system'

export class CurrentModel {
  readonly #tree: ClusterTree
  readonly #watch: Pick<ClusterWatch, 'snapshot' | 'hasCluster'>
  readonly #freshMs: number
  #fresh: Promise<ClusterSnapshot> | undefined
  #freshAtMs = 0
  readonly #reads = new Sequence()
  /** A read of the record of current copies that has not begun yet. */
  #nextRead: Promise<CopyRecord> | undefined
  /** By shard id: the last call of markIncomplete(), and the end of its wait. */
  readonly #marks = new Map<string, { readonly atMs: number; readonly known: Promise<void> }>()

  constructor(tree: ClusterTree, watch: Pick<ClusterWatch, 'snapshot' | 'hasCluster'>, freshMs: number) {
    this.#tree = tree
    this.#watch = watch
    this.#freshMs = freshMs
  }

  get snapshot(): ClusterSnapshot {
    return this.#watch.snapshot
  }

  get hasCluster(): boolean {
    return this.#watch.hasCluster
  }

  /** See readLatestCopyRecord(). Concurrent calls share one read. */
  readCopyRecord(): Promise<CopyRecord> {
    return (this.#nextRead ??= this.#reads.run(() => {
      this.#nextRead = undefined
      return readLatestCopyRecord(this.#tree)
    }))
  }

  /** Resolves when every coordinator knows it. Calls that follow each other closely share that wait. Throws the errors of the tree. */
  async markIncomplete(shardId: string, versionMs: number): Promise<void> {
    const isNew = await markIncomplete(this.#tree, shardId, versionMs)
    const [atMs, leaseMs, last] = [performance.now(), copyLeaseMsOf(this.#tree), this.#marks.get(shardId)]
    const known = !isNew && last !== undefined && atMs - last.atMs < 2 * leaseMs ? last.known : sleep(leaseMs)
    this.#marks.set(shardId, { atMs, known })
    await known
  }

  /** Read from the tree, at most freshMs ago. Throws TREE_AWAY, TREE_CLOSED, MODEL_MISSING. */
  fresh(): Promise<ClusterSnapshot> {
    const nowMs = performance.now()
    if (this.#fresh === undefined || nowMs - this.#freshAtMs > this.#freshMs) {
      this.#fresh = readCluster(this.#tree)
      this.#freshAtMs = nowMs
    }
    return this.#fresh
  }
}

/** Whether a bucket has this shard and another one. */
export function sharesBuckets({ buckets }: Pick<ClusterSnapshot, 'buckets'>, shardId: string): boolean {
  return [...buckets.values()].some(
    ({ shards }) => shards.length > 1 && shards.some(({ id }) => id === shardId),
  )
}
