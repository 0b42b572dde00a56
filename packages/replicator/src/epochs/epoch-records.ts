// The cluster's record of each node's epoch history. It persists when another replicator takes over.
import {
  type ClusterTree,
  type EpochRecord,
  epochRecordCodec,
  treePaths,
  writeNode,
} from '@backpack/cluster-model'

const pathOf = (nodeId: string) => `${treePaths.lineage}/${nodeId}`

export class EpochRecords {
  readonly #tree: ClusterTree

  constructor(tree: ClusterTree) {
    this.#tree = tree
  }

  /** Undefined if there is none, or none that can be read. Throws TREE_AWAY and TREE_CLOSED. */
  async read(nodeId: string): Promise<EpochRecord | undefined> {
    const node = await this.#tree.get(pathOf(nodeId))
    if (node === undefined) return undefined
    try {
      return epochRecordCodec.decode(pathOf(nodeId), node.data)
    } catch {
      return undefined
    }
  }

  /** Throws TREE_AWAY, TREE_CLOSED, and VERSION_MISMATCH or NODE_EXISTS if another replicator writes at the same time. */
  write(nodeId: string, record: EpochRecord): Promise<void> {
    return writeNode(this.#tree, pathOf(nodeId), epochRecordCodec.encode(record))
  }
}
