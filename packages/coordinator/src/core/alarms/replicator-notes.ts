// What replicators write to the tree about nodes and repairs.
import {
  type ClusterTree,
  type NodePast,
  nodePastCodec,
  type RepairState,
  repairStateCodec,
  treePaths,
  WatchedFolder,
} from '@backpack/cluster-model'
import type { ClusterFacts } from './cluster-facts.js'

export class ReplicatorNotes {
  readonly #pasts: WatchedFolder<NodePast>
  readonly #repairs: WatchedFolder<RepairState>

  constructor(tree: ClusterTree) {
    this.#pasts = new WatchedFolder(tree, treePaths.lineage, nodePastCodec)
    this.#repairs = new WatchedFolder(tree, treePaths.repairStates, repairStateCodec)
  }

  async read(): Promise<Pick<ClusterFacts, 'pasts' | 'repairs'>> {
    const [pasts, repairs] = await Promise.all([this.#pasts.read(), this.#repairs.read()])
    return { pasts, repairs }
  }

  close(): void {
    this.#pasts.close()
    this.#repairs.close()
  }
}
