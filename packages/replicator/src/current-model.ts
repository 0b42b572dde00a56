// The model as last seen, and freshly read where that matters. The watch may be a moment behind a change, or longer while the
// tree is unreachable.
import {
  type ClusterSnapshot,
  type ClusterTree,
  type ClusterWatch,
  type CopyRecord,
  readCluster,
  readCopyRecord,
} from '@backpack/cluster-model'

export class CurrentModel {
  readonly #tree: ClusterTree
  readonly #watch: Pick<ClusterWatch, 'snapshot' | 'hasCluster'>
  readonly #freshMs: number
  #fresh: Promise<ClusterSnapshot> | undefined
  #freshAtMs = 0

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

  /** Undefined if it cannot be read. */
  copyRecord(): Promise<CopyRecord | undefined> {
    return readCopyRecord(this.#tree).catch(() => undefined)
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
