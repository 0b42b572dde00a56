// What can be wrong with a cluster, how bad it is, and what to do about it. The codes are API: they are in JSON and in metrics.

/** One thing that is wrong with the cluster. */
export interface Alarm {
  readonly code: AlarmCode
  readonly severity: Severity
  /** The ids of what it is about, if it is about one shard or node. */
  readonly shard?: string | undefined
  readonly node?: string | undefined
  /** The name of the bucket, if it is about one. */
  readonly bucket?: string | undefined
  /** Only for BACKUP_LATE: the target of the backup. */
  readonly target?: string | undefined
  /** Only for MASS_DELETION: the time, in ms since 1970, to which a rewind undoes it. */
  readonly rewindToMs?: number | undefined
  /** In ms since 1970. Undefined if unknown. */
  readonly sinceMs?: number | undefined
  /** A sentence. It may change while the alarm lasts. */
  readonly message: string
  /** What to do. */
  readonly remedy: string
}

type AlarmFields = Pick<Alarm, 'shard' | 'node' | 'bucket' | 'target' | 'rewindToMs' | 'sinceMs'>

export function raise(code: AlarmCode, message: string, fields: AlarmFields = {}): Alarm {
  const { severity, remedy } = alarmKinds[code]
  return { code, severity, ...fields, message, remedy }
}

/** Two alarms with the same key are about the same thing. */
export function keyOf({ code, shard, node, bucket, target, rewindToMs, message }: Alarm): string {
  // There can be several of these at once, which differ only in their message.
  const subject = code === 'MODEL_PROBLEM' || code === 'ZOOKEEPER_SERVER_AWAY' ? message : (target ?? '')
  return JSON.stringify([code, shard, node, bucket, rewindToMs, subject])
}

/** The worst first. */
export function sortAlarms(alarms: readonly Alarm[]): Alarm[] {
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
  readonly remedy: string
}

export const alarmKinds = {
  SHARD_AWAY: {
    meaning: 'All stores of a shard are unreachable, so its photos cannot be read',
    severity: 'critical',
    remedy:
      'Start at least one of its stores. If they are running, check the network connection to their machines.',
  },
  NODE_MISPLACED: {
    meaning: 'A store is using a disk that belongs to another shard',
    severity: 'critical',
    remedy: 'Mount the correct disk, or start the store with an empty directory.',
  },
  NO_WRITABLE_SHARD: {
    meaning: 'No shard accepts uploads',
    severity: 'critical',
    remedy:
      'Add a shard with `backpack-cluster shard add`, or enable one with `backpack-cluster shard enable`.',
  },
  DISK_FULL: {
    meaning: 'The disk of a store or a spool has no room for a large photo, so uploads fail',
    severity: 'critical',
    remedy:
      'Delete photos, free some space on the disk, or enlarge it. If deleted photos still occupy space, the alarm says why.',
  },
  QUEUE_AWAY: {
    meaning: 'No queue server accepts tasks, so an upload fails unless every store of its shard is reachable',
    severity: 'critical',
    remedy:
      'Start the Redis servers of the queue, or free their memory and disks. `backpack-cluster queue show` gives the reason.',
  },
  BUCKET_UNREADABLE: {
    meaning: 'A lookup of a missing object in a bucket fails, so some of its reads and deletes fail',
    severity: 'critical',
    remedy:
      'Make at least one complete store reachable in each shard of the bucket. The message names the shard.',
  },
  BUCKET_UNLISTABLE: {
    meaning: 'A bucket cannot be listed, so its listings and multipart uploads fail',
    severity: 'critical',
    remedy:
      'If the shard waits for a current copy, follow `COPY_OUTDATED`. Otherwise start the stores of the shard that the message names, without `--no-name-index`. If they are building their name index, wait. If their disks are full, free some space.',
  },
  PARTS_MISSING: {
    meaning: 'Multipart objects are listed, but cannot be read because parts are missing',
    severity: 'critical',
    remedy:
      '`backpack-cluster check` names all such objects. Restore their shards from a backup, or upload them again, or delete them.',
  },
  EVENTS_DROPPED: {
    meaning: 'The undelivered events of a bucket have reached their limit, so new ones are dropped',
    severity: 'critical',
    remedy:
      'Start or repair the receiver. It gets a notice when it has caught up, and must then compare its data with a listing of the bucket.',
  },
  NO_REPLICATOR: {
    meaning: 'No replicator is running, so missing replicas are not created',
    severity: 'critical',
    remedy: 'Start `backpack-replicator` on at least one machine.',
  },
  NODE_DOWN: {
    meaning: 'A store is unreachable',
    severity: 'warning',
    remedy:
      'Start the store, and check its log if it exits again. If its disk has failed, start it with an empty directory, and replication refills it. If its machine is lost, run `backpack-cluster server replace`.',
  },
  NODE_NOT_READY: {
    meaning: 'A store is reachable, but is not serving photos',
    severity: 'warning',
    remedy:
      'Wait if the store is starting or stopping. Otherwise its key map is waiting for Redis: check its log.',
  },
  NODE_EMPTIED: {
    meaning: 'A store lost its photos and is being refilled',
    severity: 'warning',
    remedy:
      'No action is needed if you replaced the disk: replicators copy its photos. Otherwise check that the disk is mounted.',
  },
  NODE_PUT_BACK: {
    meaning: 'A store was restored from a backup and is catching up',
    severity: 'warning',
    remedy:
      'No action is needed: replicators copy what it missed, and the other stores serve its requests until then.',
  },
  NODE_INCOMPLETE: {
    meaning: 'A store was unreachable for so long that it needs a full repair',
    severity: 'warning',
    remedy: 'No action is needed while replicators and the other stores of the shard are running.',
  },
  COPY_OUTDATED: {
    meaning: 'A store has missed writes, so requests fail unless they reach a current copy of its shard',
    severity: 'warning',
    remedy:
      'Keep the current copy running until `backpack repair --watch` has ended. If it is unreachable, `backpack status` shows the choices.',
  },
  SHARD_INCOMPLETE: {
    meaning:
      'A shard missed changes of a bucket, so reading its objects requires the other shards of the bucket',
    severity: 'warning',
    remedy:
      'Start all stores of these shards, and a replicator with repairs enabled. It then repairs the shard automatically.',
  },
  REPAIR_INCOMPLETE: {
    meaning: 'The last repair of a shard did not finish',
    severity: 'warning',
    remedy:
      'Fix the cause that the message names, then run `backpack-cluster repair`. Replicators also retry automatically.',
  },
  DISK_SLOW: {
    meaning: 'A disk is very slow, or hangs',
    severity: 'warning',
    remedy:
      'Check the disk with `dmesg` and `smartctl`. The store returns by itself if the disk recovers. If it is failing, stop the store, replace the disk and start the store with an empty directory.',
  },
  VOLUME_SEALED: {
    meaning: 'A disk write failed, and the store sealed the volume',
    severity: 'warning',
    remedy:
      'Check the disk soon with `dmesg` and `smartctl`. If it is failing, replace it and start the store with an empty directory.',
  },
  PHOTOS_DAMAGED: {
    meaning: 'A store contains damaged photos',
    severity: 'warning',
    remedy:
      'Check the disk. Replicators restore the photos from other stores. If the alarm persists, upload the photos that `backpack volumes` lists again.',
  },
  DISK_NEARLY_FULL: {
    meaning: 'The disk of a store has less than 5 % free space',
    severity: 'warning',
    remedy: 'Add a shard on other disks, or delete photos.',
  },
  TRASH_SHORTENED: {
    meaning: 'A store has dropped the oldest part of its trash, because its disk was nearly full',
    severity: 'warning',
    remedy:
      'Enlarge the disk, or free some space on it. The alarm ends a day after the trash was last shortened.',
  },
  BACKUP_LATE: {
    meaning: 'The last successful backup to a target is more than 36 hours old',
    severity: 'warning',
    remedy:
      'Run `backpack backup` by hand, and check the output of the server or of cron. For a longer interval, pass it `--late-after`, and for a target that is no longer used, `--forget`.',
  },
  OBJECTS_VANISHED: {
    meaning: 'Objects have vanished from the server without having been deleted, and only a backup has them',
    severity: 'warning',
    remedy:
      'Restore them for each bucket with `backpack rewind BUCKET --to now --from-backup TARGET`, and back up again. To give them up, run `backpack backup` with `--release`.',
  },
  MASS_DELETION: {
    meaning:
      'More than a fifth of a large bucket was deleted or overwritten within a day, and can still be restored',
    severity: 'warning',
    remedy:
      'Undo it with the `rewind` command that the alarm gives. If it was intended, run `backpack alarm dismiss BUCKET`.',
  },
  ERASURE_LATE: {
    meaning: 'Deleted objects may not be erased within the period of --erase-after',
    severity: 'warning',
    remedy:
      'Fix the cause that the message names: erasure then continues by itself. Wipe or destroy a disk that does not return. `backpack erased` shows what remains of an object.',
  },
  TIME_IN_FUTURE: {
    meaning: 'A change is dated in the future, so the clock is wrong or has been',
    severity: 'warning',
    remedy:
      'Check the clock, and synchronise it with NTP. If it is right, the alarm ends at that time. Until then, take the times for a rewind from `trash list`.',
  },
  ROOM_LOW: {
    meaning: 'The writable shards have less than 5 % of their capacity left',
    severity: 'warning',
    remedy: 'Add a shard soon, or increase the capacity of one with `backpack-cluster shard resize`.',
  },
  CLOCK_DIFFERS: {
    meaning: 'The clocks of a store and a coordinator differ by more than 5 s',
    severity: 'warning',
    remedy:
      'Synchronise both machines with NTP. Their clocks determine which version of a photo is the newest.',
  },
  COPIES_TOGETHER: {
    meaning: 'Two stores of a shard are on the same machine',
    severity: 'warning',
    remedy: 'Replace one of them with a store on another machine.',
  },
  QUEUE_SERVER_AWAY: {
    meaning: 'A queue server is unreachable or rejects tasks',
    severity: 'warning',
    remedy: 'Start that Redis server, or free its memory and disk. The log of a replicator gives the reason.',
  },
  TASKS_PARKED: {
    meaning: 'Replication tasks failed permanently and were parked',
    severity: 'warning',
    remedy:
      '`backpack-cluster queue parked` gives the reasons. Fix them, then run `backpack-cluster queue retry`.',
  },
  TASKS_LATE: {
    meaning: 'A replication task has been waiting for more than 2 minutes',
    severity: 'warning',
    remedy:
      'Check the logs of the replicators. If they are busy, start more of them or raise their concurrency.',
  },
  ZOOKEEPER_AWAY: {
    meaning: 'ZooKeeper is unreachable',
    severity: 'warning',
    remedy:
      'Start the ZooKeeper servers. Until then, daemons use the last known cluster configuration, and it cannot be changed.',
  },
  ZOOKEEPER_SERVER_AWAY: {
    meaning: 'A ZooKeeper server does not respond, so one more failure may stop ZooKeeper',
    severity: 'warning',
    remedy: 'Start that ZooKeeper server, or its machine.',
  },
  MACHINES_DISAGREE: {
    meaning:
      'The machines of a cluster were started with different keys, access, retention or image settings',
    severity: 'warning',
    remedy: 'Give every machine the same options, and restart those that you have changed, one at a time.',
  },
  SHARD_UNEVEN: {
    meaning: 'A machine has no copy of a shard, or a new shard has too few copies to take uploads',
    severity: 'warning',
    remedy: 'Run `backpack grow` with an empty directory on each machine that has no copy of it.',
  },
  EVENTS_DELAYED: {
    meaning:
      'An event has waited for ten minutes, or the undelivered events of a bucket have reached a tenth of their limit',
    severity: 'warning',
    remedy: 'Start or repair the receiver. `backpack bucket notify BUCKET --test` shows how it responds.',
  },
  MODEL_PROBLEM: {
    meaning: 'Part of the cluster configuration is invalid',
    severity: 'warning',
    remedy: 'Correct the cluster configuration with `backpack-cluster`.',
  },
  NODE_NEW: {
    meaning: 'A store has not yet been compared with the rest of its shard',
    severity: 'info',
    remedy: 'No action is needed: a replicator compares the stores automatically.',
  },
  VERSIONS_MIXED: {
    meaning: 'Daemons of the same kind are running different versions',
    severity: 'info',
    remedy: 'Finish the upgrade: first the stores, then the replicators, then the coordinators.',
  },
} as const satisfies Record<string, AlarmKind>

export type AlarmCode = keyof typeof alarmKinds

export const alarmCodes = Object.keys(alarmKinds) as AlarmCode[]
