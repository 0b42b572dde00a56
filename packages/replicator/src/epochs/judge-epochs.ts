// Decides from its epoch history whether a store is still the node that the cluster has a record of. The records are in the tree, so
// they persist when another replicator takes over.
import {
  type EpochRecord,
  type ClusterTree,
  epochRecordCodec,
  treePaths,
  writeNode,
  readIfValid,
} from '@backpack/cluster-model'
import type { LineageReport } from '@backpack/protocol'

const pathOf = (nodeId: string) => `${treePaths.lineage}/${nodeId}`

export type EpochProblem = NonNullable<EpochRecord['problem']>

/** The tolerance between the clock of a store and the timestamps of its files. */
const fileTimesMs = 1_000

/** Undefined if the store is unchanged. `isForeign` returns whether a node belongs to another shard. */
export function judgeEpochs(
  known: Pick<EpochRecord, 'run' | 'changedAtMs'> | undefined,
  report: LineageReport,
  isForeign: (nodeId: string) => boolean,
): EpochProblem | undefined {
  const { run, earlierRuns, node, isEmpty, inDoubt, openedWithChangeMs } = report
  if (node !== undefined && isForeign(node)) return 'misplaced'
  if (inDoubt) return 'put back'
  if (known?.run === undefined) return 'new'
  if (known.run === run) return undefined
  if (!earlierRuns.includes(known.run)) return isEmpty ? 'emptied' : 'put back'
  // The epoch began with less data than the previous one had: the disk was rolled back, or lost what was never synced.
  return openedWithChangeMs + fileTimesMs < (known.changedAtMs ?? 0) ? 'put back' : undefined
}

export class EpochRecords {
  readonly #tree: ClusterTree

  constructor(tree: ClusterTree) {
    this.#tree = tree
  }

  /** Undefined if there is none, or none that can be read. Throws TREE_AWAY and TREE_CLOSED. */
  read(nodeId: string): Promise<EpochRecord | undefined> {
    return readIfValid(this.#tree, pathOf(nodeId), epochRecordCodec)
  }

  /** Throws TREE_AWAY, TREE_CLOSED, and VERSION_MISMATCH or NODE_EXISTS if another replicator writes at the same time. */
  write(nodeId: string, record: EpochRecord): Promise<void> {
    return writeNode(this.#tree, pathOf(nodeId), epochRecordCodec.encode(record))
  }
}
