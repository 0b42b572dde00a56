// The records of the stores' epochs are in the tree, so they persist when another replicator takes over.
import {
  type EpochRecord,
  type ClusterTree,
  epochRecordCodec,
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

  readonly #noteQueue: () => Promise<void>

  /** `noteQueue` records the misses that only the queue knows of, if the shard was never compared. */
  constructor(tree: ClusterTree, noteQueue: () => Promise<void> = async () => undefined) {
    this.#noteQueue = noteQueue
    this.#tree = tree
  }

  /** Undefined if there is none, or none that can be read. Throws TREE_AWAY and TREE_CLOSED. */
  read(nodeId: string): Promise<EpochRecord | undefined> {
    return readIfValid(this.#tree, pathOf(nodeId), epochRecordCodec)
  }

  /** Resolves when no coordinator takes the node for current any more. Throws the errors of the tree and the queue. */
  async noteLost(nodeId: string, { isReplaced = false } = {}): Promise<void> {
    if (!isReplaced) await this.#noteQueue()
    await reduceCopyRecord(this.#tree, (copies) => planLost(copies, [nodeId], { isReplaced }))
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
