// Everything that the alarms depend on: plain values of one moment. A coordinator has them anyway. `backpack-cluster status` requests
// them if no coordinator responds.
import type { ClusterSnapshot, EpochRecord, QueueFigures, RepairState } from '@backpack/cluster-model'
import type { NodeFigures } from '../nodes/measurements.js'

export interface NodeFacts {
  readonly isUp: boolean
  /** Undefined if it is up, or the time is unknown. */
  readonly downSinceMs: number | undefined
  /** Undefined if it did not report them recently. */
  readonly figures: NodeFigures | undefined
}

export interface ClusterFacts {
  readonly atMs: number
  readonly model: Pick<ClusterSnapshot, 'servers' | 'shards' | 'daemons' | 'problems'>
  readonly isTreeAway: boolean
  /** Undefined if no server of the queue responds. */
  readonly queue: QueueFigures | undefined
  /** How many parked copies each node waits for, by its id. */
  readonly parked: ReadonlyMap<string, number>
  readonly node: (id: string) => NodeFacts
  /** What replicators know of the nodes, by node id. */
  readonly pasts: ReadonlyMap<string, EpochRecord>
  /** How many photos the shards had when a node of theirs last responded, by shard id. */
  readonly photosBefore: ReadonlyMap<string, number>
  /** The progress of repairs, by shard id. */
  readonly repairs: ReadonlyMap<string, RepairState>
  readonly clockDifferenceMsMax: number
}
