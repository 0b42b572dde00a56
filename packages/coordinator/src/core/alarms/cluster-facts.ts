// Everything that the alarms depend on: plain values of one moment. A coordinator has them anyway. `backpack-cluster status` requests
// them if no coordinator responds.
import type {
  BackupRecord,
  ClusterSnapshot,
  CopyRecord,
  DiskRecords,
  DroppedOption,
  EpochRecord,
  KeyActivity,
  MachineRecord,
  MassDeletion,
  ParkedTask,
  QueueFigures,
  RepairState,
  UnreadableRecord,
} from '@backpack/cluster-model'
import type { ReportedJob } from '@backpack/system'
import type { FailingRequests } from '../request-outcomes.js'
import type { AlarmCode, RaisedAlarm } from './alarm.js'
import type { NodeFigures } from '../nodes/measurements.js'
import type { EventBacklog } from '../events/event-link.js'

export interface NodeFacts {
  readonly isUp: boolean
  /** Undefined if it is up, or the time is unknown. */
  readonly downSinceMs: number | undefined
  /** Undefined if it did not report them recently. */
  readonly figures: NodeFigures | undefined
}

/** What went wrong when a bucket was tried. */
export interface BucketFacts {
  readonly name: string
  /** Why the lookup of a missing name failed. */
  readonly lookupError: string | undefined
  readonly listingError: string | undefined
  /** How many multipart photos are known to lack parts. */
  readonly damaged: number
}

export interface MoveProblem {
  readonly bucket: string
  readonly problem: string
}

export interface FailureFacts {
  /** See the limit `failingAfterMs`. */
  readonly afterMs: number
  /** The failing jobs of this process and its workers. */
  readonly jobs: readonly ReportedJob[]
  readonly replicators: readonly { readonly host: string; readonly jobs: readonly ReportedJob[] }[]
  readonly requests: readonly FailingRequests[]
  readonly moves: readonly MoveProblem[]
  /** The time since an alarm with each code was last seen. */
  readonly raisedAgoMs: ReadonlyMap<AlarmCode, number>
}

export interface ClusterFacts {
  /** The name of this machine. Undefined on a server. */
  readonly machine?: string | undefined
  /** Only a coordinator has them. */
  readonly failures?: FailureFacts | undefined
  /** Only a coordinator has them. See WorkWatch and GrowthWatch. */
  readonly workAlarms?: readonly RaisedAlarm[] | undefined
  readonly atMs: number
  readonly model: Pick<
    ClusterSnapshot,
    'setup' | 'servers' | 'dataDirectory' | 'shards' | 'daemons' | 'problems'
  > &
    Partial<Pick<ClusterSnapshot, 'buckets' | 'retention' | 'requiresKeys' | 'hasKeys' | 'metricsKeys'>>
  readonly isTreeUnreachable: boolean
  /** Undefined if no server of the queue responds. */
  readonly queue: QueueFigures | undefined
  /** How many parked copies each node waits for, by its id. */
  readonly parked: ReadonlyMap<string, number>
  readonly node: (id: string) => NodeFacts
  /** What replicators know of the nodes, by node id. */
  readonly epochs: ReadonlyMap<string, EpochRecord>
  /** Which stores are current. Undefined if that cannot be read. */
  readonly copyRecord?: CopyRecord | undefined
  readonly diskRecords?: DiskRecords | undefined
  /** How many photos the shards had when a node of theirs last responded, by shard id. */
  readonly photosBefore: ReadonlyMap<string, number>
  /** The progress of repairs, by shard id. */
  readonly repairs: ReadonlyMap<string, RepairState>
  /** The ids of the shards that missed a change of a bucket. */
  readonly incompleteShards: ReadonlySet<string>
  readonly buckets: readonly BucketFacts[]
  /** Only a coordinator has them. */
  readonly events?: readonly EventBacklog[] | undefined
  /** Only a server has them. */
  readonly backups?: readonly BackupRecord[] | undefined
  /** Only a member has these two: the records by machine id, and the addresses of the ZooKeeper servers that do not respond. */
  readonly machines?: ReadonlyMap<string, MachineRecord> | undefined
  readonly silentZooKeepers?: readonly string[] | undefined
  readonly droppedOptions?: readonly DroppedOption[] | undefined
  readonly declarationProblem?: string | undefined
  /** The names of this coordinator's watermarks. Undefined unless it serves variants. */
  readonly marks?: readonly string[] | undefined
  readonly unreadableRecords?: readonly UnreadableRecord[] | undefined
  readonly massDeletions?: readonly MassDeletion[] | undefined
  readonly keyActivity?: KeyActivity | undefined
  /** Set if a command judges a server that is not running. */
  readonly isStopped?: boolean | undefined
  /** A fact of this coordinator. */
  readonly isSpoolFull?: boolean | undefined
  /** See PartsMaintenance.isOverdue. */
  readonly arePartsOverdue?: boolean | undefined
  readonly clockDifferenceMsMax: number
}

/** How many of these copies each node waits for, by its id. */
export function countByTarget(parked: readonly ParkedTask[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { task } of parked) {
    if (task.op === 'copy') counts.set(task.to, (counts.get(task.to) ?? 0) + 1)
  }
  return counts
}
