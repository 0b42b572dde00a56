// The records of the stores' epochs are in the tree, so they persist when another replicator takes over.
import {
  type EpochRecord,
  type ClusterTree,
  epochRecordCodec,
  hasOlderReleaseRun,
  planLost,
  readCopyRecord,
  reduceCopyRecord,
  treePaths,
  writeNode,
  readIfValid,
} from '@backpack/cluster-model'

const pathOf = (nodeId: string) => `${treePaths.lineage}/${nodeId}`

export class EpochRecords {
  readonly #tree: ClusterTree
  /** Whether there is a record of current copies. */
  readonly #keepsCopies: () => boolean

  constructor(tree: ClusterTree, keepsCopies = () => false) {
    this.#keepsCopies = keepsCopies
    this.#tree = tree
  }

  /** Undefined if there is none, or none that can be read. Throws TREE_AWAY and TREE_CLOSED. */
  async read(nodeId: string): Promise<EpochRecord | undefined> {
    const record = await readIfValid(this.#tree, pathOf(nodeId), epochRecordCodec)
    if (record !== undefined && record.keepsCopies !== true && this.#keepsCopies()) {
      // The write removes the trace of an older release.
      await reduceCopyRecord(this.#tree, (copies) =>
        hasOlderReleaseRun(copies, nodeId, record) ? {} : copies.stores,
      )
      await this.write(nodeId, record)
    }
    return record
  }

  /** Resolves when no coordinator takes the node for current any more. Throws the errors of the tree. */
  async noteLost(nodeId: string): Promise<void> {
    if (this.#keepsCopies()) await reduceCopyRecord(this.#tree, (copies) => planLost(copies, [nodeId]))
  }

  /** Whether the owner has made the node current. Throws the errors of the tree. */
  async isPromoted(nodeId: string): Promise<boolean> {
    const entry = this.#keepsCopies() ? (await readCopyRecord(this.#tree)).stores[nodeId] : undefined
    return entry?.state === 'current' && entry.isPromoted === true
  }

  /** Throws TREE_AWAY, TREE_CLOSED, and VERSION_MISMATCH or NODE_EXISTS if another replicator writes at the same time. */
  write(nodeId: string, record: EpochRecord): Promise<void> {
    const marked = this.#keepsCopies() ? { ...record, keepsCopies: true } : record
    return writeNode(this.#tree, pathOf(nodeId), epochRecordCodec.encode(marked))
  }
}
