// The nodes that were wiped, restored or replaced, and not repaired since. Replicators find that out from each store's epochs, and
// record it in the tree. This is a copy of their records, which a watch marks as stale. completeness.ts draws the conclusions.
import {
  type ClusterTree,
  type EpochRecord,
  epochRecordCodec,
  treePaths,
  WatchedFolder,
} from '@backpack/cluster-model'

export class IncompleteNodes {
  readonly #records: WatchedFolder<EpochRecord>
  #refreshing: Promise<unknown> | undefined

  constructor(tree: ClusterTree) {
    this.#records = new WatchedFolder(tree, treePaths.lineage, epochRecordCodec)
  }

  /** The records of all nodes, by node id. While the tree is unreachable, these are the ones that were read last. */
  records(): Promise<ReadonlyMap<string, EpochRecord>> {
    return this.#records.read()
  }

  /** Also true for a node that has never been compared with its shard. */
  async has(nodeId: string): Promise<boolean> {
    return (await this.records()).get(nodeId)?.problem !== undefined
  }

  /** Call it every few seconds, so that the copy is recent when the tree becomes unreachable. */
  refresh(): void {
    // A failure is repeated by the next call of has(), whose caller reports it.
    this.#refreshing ??= Promise.allSettled([this.records()]).finally(() => {
      this.#refreshing = undefined
    })
  }

  close(): void {
    this.#records.close()
  }
}
