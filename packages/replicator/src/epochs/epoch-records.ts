// The records of the stores' epochs are in the tree, so they persist when another replicator takes over.
import {
  type EpochRecord,
  type ClusterTree,
  epochRecordCodec,
  readCopyRecord,
  treePaths,
  writeNode,
  readIfValid,
} from '@backpack/cluster-model'

const pathOf = (nodeId: string) => `${treePaths.lineage}/${nodeId}`

export class EpochRecords {
  readonly #tree: ClusterTree

  constructor(tree: ClusterTree) {
    this.#tree = tree
  }

  /** Undefined if there is none, or none that can be read. Throws TREE_AWAY and TREE_CLOSED. */
  read(nodeId: string): Promise<EpochRecord | undefined> {
    return readIfValid(this.#tree, pathOf(nodeId), epochRecordCodec)
  }

  /** Whether the owner has made the node current. Throws the errors of the tree. */
  async isPromoted(nodeId: string): Promise<boolean> {
    const entry = (await readCopyRecord(this.#tree)).stores[nodeId]
    return entry?.state === 'current' && entry.isPromoted === true
  }

  /** Throws TREE_AWAY, TREE_CLOSED, and VERSION_MISMATCH or NODE_EXISTS if another replicator writes at the same time. */
  write(nodeId: string, record: EpochRecord): Promise<void> {
    return writeNode(this.#tree, pathOf(nodeId), epochRecordCodec.encode(record))
  }
}
