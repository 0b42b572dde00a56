// The interface of the replication queue: RedisQueue for a cluster (N independent servers, every task on all of them), LocalQueue
// for one process (a log file). Both pass test/queue/queue-contract.ts. A task is delivered at least once. That is safe, because
// copies are idempotent. No queued task is lost: complete() closes it, it is parked, or a repair of its node replaces it.
// Events have a separate instance of the same queue, in which the target of a bucket takes the place of a node.
import type { QueueLimitOptions } from './queue-limits.js'

/** What a queue needs to know of its items. */
export interface Addressed {
  readonly to: string
  readonly path?: string
}

/** A message for the target of a bucket's events, whose id is `to`. */
export interface QueuedEvent {
  readonly to: string
  /** A version of the model in which that target existed. */
  readonly modelVersion: number
  /** JSON. */
  readonly body: string
}

export type EventQueue = ReplicationQueue<QueuedEvent>

/** Something to do at the node `to`. */
export interface Task {
  readonly op: 'copy' | 'delete'
  /** Undefined for tasks in the 2013 format and for tasks pushed by hand. */
  readonly shard: string | undefined
  /** The blob's target on its nodes: `/` and the percent-encoded name. */
  readonly path: string
  /** Sixteen hex digits: the version to copy, or that of the tombstone. Undefined: the version that the source has. */
  readonly version: string | undefined
  /** Ids of servers that may have the blob. Not needed for 'delete'. */
  readonly from: readonly string[]
  readonly to: string
}

/** A task that one replicator holds until its lease ends. */
export interface Claim<Item = Task> {
  readonly task: Item
  /** The member as stored. The other calls name the task by it. */
  readonly id: string
  /** The failures before this claim. */
  readonly attempts: number
  /** When the task was queued, in ms since 1970 by the queue's clock. Undefined: unknown. */
  readonly queuedAtMs: number | undefined
}

export interface ParkedTask<Item = Task> {
  readonly id: string
  /** When the member cannot be read, the path is the beginning of its text and `to` is `?`. Such a task cannot be retried. */
  readonly task: Item
  readonly reason: string
  readonly parkedAtMs: number
}

export interface QueueFigures {
  /** Due now and not leased. */
  readonly due: number
  /** Tasks that wait for their backoff, their server's deferral, or a paused target. */
  readonly delayed: number
  readonly leased: number
  readonly parked: number
  /** due + delayed + leased. Each task counts once. */
  readonly total: number
  /** The age of the oldest task that is not parked. 0: there is none. */
  readonly oldestAgeMs: number
  /** How many of the tasks in `total` each node waits for, by its id. Tasks in the 2013 format are left out. */
  readonly byTarget?: Readonly<Record<string, number>> | undefined
  /** Nodes that need a repair or are under repair, and since when (ms since 1970). A repair must compare all their blobs. */
  readonly needsRepair: Readonly<Record<string, number>>
  /** How many servers of the queue respond, and how many there are. A local queue has 1 of 1. */
  readonly serversUp: number
  /** How many of those that respond accept new tasks; by default all. Others are full, cannot save, or are replicas. */
  readonly serversTaking?: number | undefined
  readonly servers: number
}

export interface ClaimOptions {
  readonly limit: number
  /** A claim is due again when it is neither completed nor renewed for this long. */
  readonly leaseMs: number
  /** Claim no tasks for these nodes. */
  readonly exceptTo?: readonly string[]
}

export interface ReplicationQueue<Item = Task> extends AsyncDisposable {
  /**
   * Queues tasks. Resolves when at least one server has all of them. A task that is already queued stays as it is. A parked one is
   * due again. A task whose node needs a repair is not stored, but counts as queued. Throws QUEUE_AWAY (it is unknown which tasks
   * were queued), QUEUE_CLOSED, TASK_INVALID.
   */
  push(tasks: readonly Item[]): Promise<void>

  /** Takes due tasks. Returns an empty list when nothing is due; it never waits. Throws QUEUE_AWAY when no server responds. */
  claim(options: ClaimOptions): Promise<Claim<Item>[]>

  /**
   * Calls the listener soon after a task arrives that is due at once. One of the listening processes is notified, and others if
   * there is more to do than it claims. Poll periodically anyway: tasks that waited become due without a call. Returns a function
   * that removes the listener.
   */
  onTask?(listener: () => void): () => void

  /** Extends leases, but not those that were taken over or ended by a pause. */
  renew(ids: readonly string[], leaseMs: number): Promise<void>

  /**
   * Closes tasks on all servers. A server that is unreachable hands them out again later. That is harmless, because they are
   * idempotent.
   */
  complete(ids: readonly string[]): Promise<void>

  /**
   * Counts one more failure after the claim's `attempts`. The task is due again after a backoff, which grows up to a limit and is
   * partly random.
   */
  fail(id: string, attempts: number): Promise<void>

  /**
   * Call this when the target is unreachable, which is no fault of its tasks. For this long none of them are claimed. Leased ones
   * are due again at the end of the pause, and no failure is counted. 0 ends a pause.
   */
  pauseTarget(to: string, pauseMs: number): Promise<void>

  /**
   * Records whether the target responds. When 'failing' is repeated, the first time counts. After hours of failures the tasks of a
   * target are no longer stored: it needs a repair. complete() for one of its tasks and beginRepair() also mean that it responds.
   */
  markTarget(to: string, state: 'failing' | 'answering'): Promise<void>

  /** Sets a task aside until somebody retries it. When too many are parked already, its node needs a repair instead. */
  park(id: string, reason: string): Promise<void>

  parked(limit: number): Promise<ParkedTask<Item>[]>

  /** Makes parked tasks due now and forgets their attempts. Undefined: all of them. Returns how many. */
  retry(ids?: readonly string[]): Promise<number>

  /** Records that a node needs a repair since `sinceMs`, unless an earlier need is recorded already. */
  requireRepair?(to: string, sinceMs: number): Promise<void>

  /** @internal Each server that lacks the repair mark `used` gets it, together with the mark `new`. */
  markUsed?(): Promise<void>

  /** @internal Removes closed tasks from the files of the queue. Redis does that in the background. Throws QUEUE_AWAY. */
  purge?(): Promise<void>

  /** Tasks for this node are stored again from now on. Returns since when it needed a repair. Undefined: it needed none. */
  beginRepair(to: string): Promise<number | undefined>

  /** The repair is over. If the node has come to need another one since beginRepair(), it still does. */
  endRepair(to: string): Promise<void>

  figures(): Promise<QueueFigures>

  /**
   * @internal Whether the node has every write of this path that was ever queued for it. Only a queue that would notice the loss of a task can
   * tell.
   */
  isDelivered?(to: string, path: string): Promise<boolean>

  /** Opens the queue of events, which is in the same place and shares no tasks or limits. The caller closes it. */
  openEvents?(limits?: QueueLimitOptions): Promise<EventQueue>

  /** Idempotent. The tasks stay in the queue. */
  close(): Promise<void>
}
