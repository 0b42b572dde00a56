// What `backpack start` last saw on each of its own disks, and the doubts that have arisen from that. See
// docs/design/formats/disk-records.md.
import * as z from 'zod'
import { changeNode } from '../change-node.js'
import type { ServerNode, Shard } from '../cluster-snapshot.js'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { jsonCodec, readNode } from '../znode-codec.js'
import { treePaths } from '../znode-paths.js'
import type { CopyRecord } from './copy-record.js'
import { copyEntryOf } from './shard-copies.js'

const count = z.int().min(0)
const folderSchema = z.object({ inode: z.number(), existsSinceMs: z.number().optional() })

const recordSchema = z.object({
  /** The entry counts only while the store has this UUID. */
  uuid: z.string(),
  /** When the figures were taken, in ms since 1970. It is shown to the owner, and orders nothing. */
  atMs: z.number(),
  /** See WrittenFigures in the store. */
  countId: z.string().optional(),
  writtenBytes: count,
  lostBytes: count,
  ends: z.record(z.string(), count),
  /** Whether the store has taken no write after these figures. */
  isFinal: z.boolean(),
  /** A copy of these folders differs in one of the two values. */
  volumesFolder: folderSchema,
  dataDirectory: folderSchema,
  doubt: z
    .object({
      /**
       * 'lacking': the disk provably has less than the figures, which then stay as they are, so that the right disk can end the doubt.
       * 'copied': it seems to be a copy, and nothing proves that it is complete.
       */
      kind: z.enum(['lacking', 'copied']),
      /** The writes after this time may be missing, and for 'lacking' some before it are. */
      recordedAtMs: z.number(),
      /** The revision of the record of current copies when the doubt arose. */
      revision: count,
    })
    .optional(),
})

export type DiskRecord = z.output<typeof recordSchema>
export type DiskDoubt = NonNullable<DiskRecord['doubt']>
/** By server id. */
export type DiskRecords = Readonly<Record<string, DiskRecord>>

export const diskRecordsCodec = jsonCodec(
  z.object({ format: z.literal(1), stores: z.record(z.string(), recordSchema) }),
)

/** Throws MODEL_INVALID and the errors of the tree. */
export async function readDiskRecords(tree: ClusterTree): Promise<DiskRecords> {
  return (await readNode(tree, treePaths.diskRecords, diskRecordsCodec))?.stores ?? {}
}

/** `plan` changes the records that it gets. It is called again if somebody else writes first. Throws like readDiskRecords(). */
export async function changeDiskRecords(
  tree: ClusterTree,
  plan: (records: Record<string, DiskRecord>) => void,
): Promise<void> {
  await changeNode(tree, treePaths.diskRecords, diskRecordsCodec, (present) => {
    const stores = present?.stores ?? {}
    plan(stores)
    return present === undefined && Object.keys(stores).length === 0
      ? undefined
      : { format: 1 as const, stores }
  })
}

/** Undefined also if the record is that of a disk which this one has replaced. */
export function doubtOf(
  records: DiskRecords | undefined,
  { id, storeUuid }: ServerNode,
): DiskDoubt | undefined {
  const record = records?.[id]
  return record?.uuid === storeUuid ? record?.doubt : undefined
}

/** Whether every copy of the shard provably lacks writes. None of them is opened then, until the owner accepts the loss. */
export function isRefused(records: DiskRecords | undefined, { nodes, leaving = [] }: Shard): boolean {
  return (
    nodes.length > 0 && [...nodes, ...leaving].every((node) => doubtOf(records, node)?.kind === 'lacking')
  )
}

/** The doubt about this node, unless a sibling that has been current ever since can supply what the node lacks. */
export function unansweredDoubtOf(
  { diskRecords, copyRecord }: { diskRecords?: DiskRecords | undefined; copyRecord?: CopyRecord | undefined },
  shard: Shard,
  node: ServerNode,
): DiskDoubt | undefined {
  const doubt = doubtOf(diskRecords, node)
  if (doubt === undefined || copyRecord === undefined) return doubt
  const hasSource = [...shard.nodes, ...(shard.leaving ?? [])].some((sibling) => {
    const entry = copyEntryOf(copyRecord, shard, sibling)
    const isCurrent = entry?.state === 'current' && entry.revision <= doubt.revision
    return isCurrent && doubtOf(diskRecords, sibling) === undefined
  })
  return hasSource ? undefined : doubt
}

/** The owner accepts these disks as they are. Throws like readDiskRecords(). */
export function acceptDisks(tree: ClusterTree, nodes: readonly ServerNode[]): Promise<void> {
  return changeDiskRecords(tree, (records) => {
    for (const { id } of nodes) {
      if (records[id]?.doubt?.kind === 'lacking') delete records[id]
      else delete records[id]?.doubt
    }
  })
}
