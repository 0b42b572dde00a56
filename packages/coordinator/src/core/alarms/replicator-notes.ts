// What replicators write to the tree about nodes and repairs.
import {
  type ClusterTree,
  type EpochRecord,
  epochRecordCodec,
  type RepairState,
  repairStateCodec,
  treePaths,
  WatchedFolder,
} from '@backpack/cluster-model'
import type { ClusterFacts } from './cluster-facts.js'

export class ReplicatorNotes {
  readonly #epochRecords: WatchedFolder<EpochRecord>
  readonly #repairs: WatchedFolder<RepairState>

  constructor(tree: ClusterTree) {
    this.#epochRecords = new WatchedFolder(tree, treePaths.lineage, epochRecordCodec)
    this.#repairs = new WatchedFolder(tree, treePaths.repairStates, repairStateCodec)
  }

  async read(): Promise<Pick<ClusterFacts, 'pasts' | 'repairs'>> {
    const [pasts, repairs] = await Promise.all([this.#epochRecords.read(), this.#repairs.read()])
    return { pasts, repairs }
  }

  close(): void {
    this.#epochRecords.close()
    this.#repairs.close()
  }
}
