// What can be wrong with a cluster, and how bad it is. remedies.ts says what to do. The codes are API: they are in JSON and in metrics.

/** One thing that is wrong with the cluster. */
export interface Alarm {
  readonly code: AlarmCode
  readonly severity: Severity
  /** The ids of what it is about, if it is about one shard or node. */
  readonly shard?: string | undefined
  readonly node?: string | undefined
  /** The name of the bucket, if it is about one. */
  readonly bucket?: string | undefined
  /** The target of a backup, the path of an unreadable record, or the name of a key. */
  readonly target?: string | undefined
  /** The name of the machine of a cluster, if only that one has the trouble. */
  readonly machine?: string | undefined
  /** Only for JOB_FAILING and the alarms about a process, such as CRASH_LOOP: the name of the job. `declaration` for a refused declaration. */
  readonly job?: string | undefined
  /** Only for JOB_FAILING: set if the job makes no progress, and has no error. */
  readonly isStalled?: boolean | undefined
  /** Only for MASS_DELETION: the time, in ms since 1970, to which a rewind undoes it. */
  readonly rewindToMs?: number | undefined
  /** In ms since 1970. Undefined if unknown. */
  readonly sinceMs?: number | undefined
  /** A sentence. It may change while the alarm lasts. */
  readonly message: string
  /** What to do. */
  readonly remedy: string
}

type AlarmFields = Pick<
  Alarm,
  'shard' | 'node' | 'bucket' | 'machine' | 'job' | 'isStalled' | 'target' | 'rewindToMs' | 'sinceMs'
>

/** An alarm before `withRemedy()` has added the remedy for its setup. */
export type RaisedAlarm = Omit<Alarm, 'remedy'>

export function raise(code: AlarmCode, message: string, fields: AlarmFields = {}): RaisedAlarm {
  const alarm = { code, severity: alarmKinds[code].severity, ...fields, message }
  return fields.machine === undefined ? alarm : onMachine(alarm, fields.machine)
}

export function onMachine<T extends RaisedAlarm>(alarm: T, machine: string): T {
  return { ...alarm, machine, message: `On ${machine}: ${alarm.message}` }
}

/** Two alarms with the same key are about the same thing. */
export function keyOf({
  code,
  shard,
  node,
  bucket,
  machine,
  job,
  target,
  rewindToMs,
  message,
}: Omit<RaisedAlarm, 'code'> & { readonly code: string }): string {
  // There can be several of these at once, which differ only in their message.
  const subject = code === 'MODEL_PROBLEM' || code === 'ZOOKEEPER_SERVER_AWAY' ? message : (target ?? '')
  return JSON.stringify([code, shard, node, bucket, machine, job, rewindToMs, subject])
}

/** The worst first. */
export function sortAlarms<T extends Pick<Alarm, 'severity'>>(alarms: readonly T[]): T[] {
  return alarms.toSorted(
    (one, other) => severities.indexOf(one.severity) - severities.indexOf(other.severity),
  )
}

/**
 * 'critical': photos cannot be read, uploaded or copied, or soon will not be. 'warning': something must be fixed, and the cluster
 * works meanwhile. 'info': good to know.
 */
export const severities = ['critical', 'warning', 'info'] as const

export type Severity = (typeof severities)[number]

interface AlarmKind {
  /** Without a full stop. The message of an alarm gives the details. */
  readonly meaning: string
  readonly severity: Severity
}

export const alarmKinds = {
  SHARD_AWAY: {
    meaning: 'All stores of a shard are unreachable, so its photos cannot be read',
    severity: 'critical',
  },
  NODE_MISPLACED: {
    meaning: 'A store is using a disk that belongs to another shard',
    severity: 'critical',
  },
  NO_WRITABLE_SHARD: {
    meaning: 'No shard accepts uploads',
    severity: 'critical',
  },
  DISK_FULL: {
    meaning: 'The disk of a store or a spool has no room for a large photo, so uploads fail',
    severity: 'critical',
  },
  QUEUE_AWAY: {
    meaning: 'No queue server accepts tasks, so an upload fails unless every store of its shard is reachable',
    severity: 'critical',
  },
  BUCKET_UNREADABLE: {
    meaning: 'A lookup of a missing object in a bucket fails, so some of its reads and deletes fail',
    severity: 'critical',
  },
  BUCKET_UNLISTABLE: {
    meaning: 'A bucket cannot be listed, so its listings and multipart uploads fail',
    severity: 'critical',
  },
  PHOTOS_LOST: {
    meaning: 'The newest version of some photos is lost or damaged on every copy, so reading them fails',
    severity: 'critical',
  },
  PARTS_MISSING: {
    meaning: 'Multipart objects are listed, but cannot be read because parts are missing',
    severity: 'critical',
  },
  EVENTS_DROPPED: {
    meaning: 'The undelivered events of a bucket have reached their limit, so new ones are dropped',
    severity: 'critical',
  },
  NO_REPLICATOR: {
    meaning: 'No replicator is running, so missing replicas are not created',
    severity: 'critical',
  },
  REQUESTS_FAILING: {
    meaning:
      'At least 5 % of the reads, listings, writes or image requests have failed for a minute, and no other alarm explains that',
    severity: 'critical',
  },
  ORIGIN_FAILING: {
    meaning:
      'The copy from the origin of a bucket keeps failing, so photos that are only there may be unreadable',
    severity: 'critical',
  },
  JOB_FAILING: {
    meaning:
      'A background job has made no progress for 30 minutes, or has kept failing for a minute while no other alarm explains that',
    severity: 'warning',
  },
  CRASH_LOOP: {
    meaning:
      'A process has crashed or was killed three times, with less than 30 minutes of running in between',
    severity: 'warning',
  },
  RESTART_NEEDED: {
    meaning: 'The installed files of a running process were upgraded or removed',
    severity: 'warning',
  },
  OPTIONS_DROPPED: {
    meaning:
      'A restart without an earlier option has ended the nightly backup, the alerts, the heartbeat or the image settings',
    severity: 'warning',
  },
  KEY_EXPIRING: {
    meaning: 'A key that is in use expires within two weeks, or has expired',
    severity: 'warning',
  },
  MARK_MISSING: {
    meaning: 'A bucket requires a watermark that the server lacks, so its public variants fail',
    severity: 'warning',
  },
  MACHINE_STOPPING: {
    meaning: 'A machine of a cluster is finishing its requests before it stops',
    severity: 'warning',
  },
  NODE_DOWN: {
    meaning: 'A store is unreachable',
    severity: 'warning',
  },
  NODE_NOT_READY: {
    meaning: 'A store is reachable, but is not serving photos',
    severity: 'warning',
  },
  NODE_EMPTIED: {
    meaning: 'A store lost its photos and is being refilled',
    severity: 'warning',
  },
  NODE_PUT_BACK: {
    meaning: 'A store is an older copy or was restored from a backup, so it may lack writes',
    severity: 'warning',
  },
  NODE_INCOMPLETE: {
    meaning: 'A store was unreachable for so long that it needs a full repair',
    severity: 'warning',
  },
  COPY_OUTDATED: {
    meaning: 'A store has missed writes, so requests fail unless they reach a current copy of its shard',
    severity: 'warning',
  },
  SHARD_INCOMPLETE: {
    meaning:
      'A shard missed changes of a bucket, so reading its objects requires the other shards of the bucket',
    severity: 'warning',
  },
  REPAIR_INCOMPLETE: {
    meaning: 'The last repair of a shard did not finish',
    severity: 'warning',
  },
  DISK_SLOW: {
    meaning: 'A disk is very slow, or hangs',
    severity: 'warning',
  },
  VOLUME_SEALED: {
    meaning: 'A disk write failed, and the store sealed the volume',
    severity: 'warning',
  },
  PHOTOS_DAMAGED: {
    meaning: 'A store contains damaged photos',
    severity: 'warning',
  },
  SCRUB_LATE: {
    meaning:
      'The scrub of a store is too slow to verify every photo within its period, so damage is found late',
    severity: 'warning',
  },
  DISK_NEARLY_FULL: {
    meaning: 'The disk of a store has less than 5 % free space',
    severity: 'warning',
  },
  TRASH_SHORTENED: {
    meaning: 'A store has dropped the oldest part of its trash, because its disk was nearly full',
    severity: 'warning',
  },
  BACKUP_LATE: {
    meaning: 'The last successful backup to a target is more than 36 hours old',
    severity: 'warning',
  },
  BACKUP_FAILING: {
    meaning: 'The last attempt to back up to a target, or to verify it, has failed',
    severity: 'warning',
  },
  BACKUP_DAMAGED: {
    meaning: 'A backup has damaged or missing files that could not be copied again',
    severity: 'warning',
  },
  OBJECTS_VANISHED: {
    meaning: 'Objects have vanished from the server without having been deleted, and only a backup has them',
    severity: 'warning',
  },
  MASS_DELETION: {
    meaning:
      'More than a fifth of a large bucket was deleted or overwritten within a day, and can still be restored',
    severity: 'warning',
  },
  ERASURE_LATE: {
    meaning: 'Deleted objects may not be erased in time',
    severity: 'warning',
  },
  TIME_IN_FUTURE: {
    meaning: 'A change is dated in the future, so the clock is wrong or has been',
    severity: 'warning',
  },
  ROOM_LOW: {
    meaning:
      'The writable shards have less than 5 % of their capacity left, or a bucket with a quota has used 90 % of it or has an unknown size',
    severity: 'warning',
  },
  FULL_SOON: {
    meaning: 'At their recent growth, the writable shards will be full in about three weeks or less',
    severity: 'warning',
  },
  OPEN_FILES_LOW: {
    meaning: 'A process is close to its limit on open files, at which new clients get 503',
    severity: 'warning',
  },
  MEMORY_LOW: {
    meaning: 'The memory of a container, of a machine or of the heap of a process is nearly used up',
    severity: 'warning',
  },
  CLOCK_DIFFERS: {
    meaning: 'The clocks of a store and a coordinator differ by more than 5 s',
    severity: 'warning',
  },
  COPIES_TOGETHER: {
    meaning: 'Two stores of a shard are on the same machine',
    severity: 'warning',
  },
  QUEUE_SERVER_AWAY: {
    meaning: 'A queue server is unreachable or rejects tasks',
    severity: 'warning',
  },
  TASKS_PARKED: {
    meaning: 'Replication tasks failed permanently and were parked',
    severity: 'warning',
  },
  TASKS_LATE: {
    meaning: 'A replication task has been waiting for more than 2 minutes',
    severity: 'warning',
  },
  ZOOKEEPER_AWAY: {
    meaning: 'ZooKeeper is unreachable',
    severity: 'warning',
  },
  ZOOKEEPER_SERVER_AWAY: {
    meaning: 'A ZooKeeper server does not respond, so one more failure may stop ZooKeeper',
    severity: 'warning',
  },
  MACHINES_DISAGREE: {
    meaning:
      'The machines of a cluster were started with different keys, access, retention or image settings',
    severity: 'warning',
  },
  SINGLE_MACHINE: {
    meaning: 'A cluster has only one data machine, so no other one can take over',
    severity: 'warning',
  },
  SHARD_UNEVEN: {
    meaning: 'A machine has no copy of a shard, or a new shard has too few copies to take uploads',
    severity: 'warning',
  },
  EVENTS_DELAYED: {
    meaning:
      'Deliveries have failed for 90 seconds, an event has waited for ten minutes, or the undelivered events of a bucket have reached a tenth of their limit',
    severity: 'warning',
  },
  MODEL_PROBLEM: {
    meaning: 'Part of the cluster configuration is invalid or unsafe, or a stored record cannot be read',
    severity: 'warning',
  },
  NODE_NEW: {
    meaning: 'A store has not yet been compared with the rest of its shard',
    severity: 'info',
  },
  VERSIONS_MIXED: {
    meaning: 'Daemons of the same kind are running different versions',
    severity: 'info',
  },
} as const satisfies Record<string, AlarmKind>

export type AlarmCode = keyof typeof alarmKinds

export const alarmCodes = Object.keys(alarmKinds) as AlarmCode[]
