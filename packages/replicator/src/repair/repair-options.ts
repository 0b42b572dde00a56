// What the repair of a shard is given, and its limits.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import type { RepairProgress } from './repair-progress.js'
import type { CopyTask, CopyBatch } from './repair-tasks.js'
import type { ShardTombstones } from './shard-tombstones.js'

export const repairLimits = {
  /**
   * How many names are listed at once. A store looks through its index logs for each slice, and reads photos fastest that stand side by
   * side. With three nodes that takes 50 MB for names of 50 bytes.
   */
  sliceNamesMax: 80_000,
  /** If the names of a node take more, slices get an eighth of the names. With the longest names that takes 75 MB. */
  sliceBytesMax: 8 * 1024 * 1024,
  /** Of an hour that is copied while it is listed, so much of the listing is taken at once. */
  pageBytesMax: 2 * 1024 * 1024,
  /** How many copies run at once. */
  tasksAtOnce: 8,
  /** After this many failed copies in a row, a node is left out of the rest. */
  failuresMax: 20,
} as const

export type RepairLimits = { readonly [Limit in keyof typeof repairLimits]: number }

export interface RepairOptions {
  readonly shard: Pick<Shard, 'id' | 'nodes'>
  readonly nodes: Pick<NodeClient, 'getStream'>
  /**
   * In ms since 1970. Versions from this time until now are not compared, because they may still be on their way. Versions from a
   * clock that ran ahead are compared, except those of the present hour.
   */
  readonly beforeMs: number
  readonly copyTask: CopyTask
  readonly copyBatch?: CopyBatch | undefined
  /** False for a node of an earlier release, which gets nothing that has headers or an end. Default: all nodes keep them. */
  readonly keepsDetails?: ((node: ServerNode) => Promise<boolean>) | undefined
  /** Default: no node has dropped any. */
  readonly tombstones?: Pick<ShardTombstones, 'droppedBeforeMs' | 'canBeLeftOut' | 'outdated'> | undefined
  /** Nodes that came back from a backup, and how to delete a photo there. Default: there are none. */
  readonly putBack?: { readonly nodeIds: ReadonlySet<string>; readonly forget: CopyTask } | undefined
  /** The errors of nodes that count as unreachable from the start, by id. */
  readonly silent?: ReadonlyMap<string, unknown>
  /** Only these nodes get what they lack. Default: all nodes do. */
  readonly mended?: ReadonlySet<string> | undefined
  /** Finds the differences, but copies nothing. */
  readonly dryRun?: boolean | undefined
  /** Is told what is found. */
  readonly progress?: RepairProgress | undefined
  readonly signal: AbortSignal
  /** Called before each slice. False ends the repair. */
  readonly mayGoOn?: () => boolean
  readonly limits?: Partial<RepairLimits>
}
