// The options and limits of the repair of a shard.
import type { ServerNode, Shard } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import type { RepairProgress } from './repair-progress.js'
import type { CopyTask, CopyBatch } from './repair-tasks.js'
import type { ShardTombstones } from './shard-tombstones.js'

export const repairLimits = {
  /**
   * How many names are listed at once. A store scans its index logs for each slice, and reads photos fastest when they are
   * adjacent. With three nodes that takes 50 MB for names of 50 bytes.
   */
  sliceNamesMax: 80_000,
  /** If the names of a node take more, slices get an eighth of the names. With the longest names that takes 75 MB. */
  sliceBytesMax: 8 * 1024 * 1024,
  /** For an hour that is copied while it is listed, this much of the listing is processed at once. */
  pageBytesMax: 2 * 1024 * 1024,
  /** How many copies run at once. */
  tasksAtOnce: 8,
  /** After this many consecutive failed copies, a node is excluded from the rest of the repair. */
  failuresMax: 20,
} as const

export type RepairLimits = { readonly [Limit in keyof typeof repairLimits]: number }

export interface RepairOptions {
  readonly shard: Pick<Shard, 'id' | 'nodes'>
  readonly nodes: Pick<NodeClient, 'getStream'>
  /**
   * In ms since 1970. Versions from this time until now are not compared, because they may still be in flight. Versions from a
   * clock that ran ahead are compared, except those of the current hour.
   */
  readonly beforeMs: number
  readonly copyTask: CopyTask
  readonly copyBatch?: CopyBatch | undefined
  /** False for a node of an earlier release, which gets no blob with headers or an expiry. Default: all nodes store them. */
  readonly keepsDetails?: ((node: ServerNode) => Promise<boolean>) | undefined
  /** Default: no node has dropped any. */
  readonly tombstones?: Pick<ShardTombstones, 'droppedBeforeMs' | 'canBeLeftOut' | 'outdated'> | undefined
  /** Nodes that were restored from a backup, and how to delete a photo there. Default: there are none. */
  readonly putBack?: { readonly nodeIds: ReadonlySet<string>; readonly forget: CopyTask } | undefined
  /** The errors of nodes that count as unreachable from the start, by id. */
  readonly silent?: ReadonlyMap<string, unknown>
  /** Only these nodes get what they lack. Default: all nodes do. */
  readonly mended?: ReadonlySet<string> | undefined
  /** Finds the differences, but copies nothing. */
  readonly dryRun?: boolean | undefined
  /** Receives the differences that are found. */
  readonly progress?: RepairProgress | undefined
  readonly signal: AbortSignal
  /** Called before each slice. False ends the repair. */
  readonly mayGoOn?: () => boolean
  readonly limits?: Partial<RepairLimits>
}
