// What can be wrong with a cluster, how bad it is, and what to do about it. The codes are API: they are in JSON and in metrics.

/** One thing that is wrong with the cluster. */
export interface Alarm {
  readonly code: AlarmCode
  readonly severity: Severity
  /** The ids of what it is about, if it is about one shard or node. */
  readonly shard?: string | undefined
  readonly node?: string | undefined
  /** In ms since 1970. Undefined if unknown. */
  readonly sinceMs?: number | undefined
  /** A sentence. It may change while the alarm lasts. */
  readonly message: string
  /** What to do. */
  readonly remedy: string
}

type AlarmFields = Pick<Alarm, 'shard' | 'node' | 'sinceMs'>

export function raise(code: AlarmCode, message: string, fields: AlarmFields = {}): Alarm {
  const { severity, remedy } = alarmKinds[code]
  return { code, severity, ...fields, message, remedy }
}

/** Two alarms with the same key are about the same thing. */
export function keyOf({ code, shard, node, message }: Alarm): string {
  // The model can have several problems at once, which differ only in their message.
  return JSON.stringify([code, shard, node, code === 'MODEL_PROBLEM' ? message : ''])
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
    meaning: 'No node of a shard answers: its photos cannot be read',
    severity: 'critical',
    remedy:
      'Start at least one of its stores. If they run, see whether their machines can be reached from here.',
  },
  NODE_MISPLACED: {
    meaning: 'A node has the disk of a node of another shard',
    severity: 'critical',
    remedy: 'Put the disks back where they belong, or start the store with an empty directory.',
  },
  NO_WRITABLE_SHARD: {
    meaning: 'No shard takes uploads',
    severity: 'critical',
    remedy:
      'Add a shard with `backpack-cluster shard add`, or enable one with `backpack-cluster shard enable`.',
  },
  DISK_FULL: {
    meaning: 'The disk of a node is full: it takes no photos',
    severity: 'critical',
    remedy: 'Delete photos and run `backpack compact`, or give the store a larger disk.',
  },
  QUEUE_AWAY: {
    meaning: 'No server of the queue takes tasks: uploads need all nodes of a shard',
    severity: 'critical',
    remedy:
      'Start the Redis servers of the queue, or free their memory and disks. `backpack-cluster queue show` gives the reason.',
  },
  NO_REPLICATOR: {
    meaning: 'No replicator is running: nobody makes missing copies',
    severity: 'critical',
    remedy: 'Start `backpack-replicator` on at least one machine. Without it no missing copy is made.',
  },
  NODE_DOWN: {
    meaning: 'A node does not answer',
    severity: 'warning',
    remedy:
      'Start the store. Its log says why it does not stay up. If its disk is lost, start it with an empty directory: it gets its photos again. If its machine is lost, run `backpack-cluster server replace`.',
  },
  NODE_NOT_READY: {
    meaning: 'A node answers, but does not serve photos',
    severity: 'warning',
    remedy:
      'Wait, if the store was just started or is stopping. Otherwise its key map waits for Redis: see its log.',
  },
  NODE_EMPTIED: {
    meaning: 'A node lost its photos, and gets them again',
    severity: 'warning',
    remedy:
      'Nothing, if the disk was replaced: replicators copy its photos. Otherwise see whether the disk is mounted.',
  },
  NODE_PUT_BACK: {
    meaning: 'A node came back from a backup, and gets what it missed',
    severity: 'warning',
    remedy: 'Nothing: replicators bring what it missed. Until then the other nodes answer in its place.',
  },
  NODE_INCOMPLETE: {
    meaning: 'A node was away for so long that it must be compared with the others',
    severity: 'warning',
    remedy: 'Nothing, while replicators and the other nodes of the shard run: they bring what it lacks.',
  },
  REPAIR_INCOMPLETE: {
    meaning: 'The last repair of a shard left something to do',
    severity: 'warning',
    remedy:
      'Mend what the message names, then run `backpack-cluster repair`. Replicators try again by themselves, too.',
  },
  VOLUME_SEALED: {
    meaning: 'A disk failed to write, and the store closed a volume',
    severity: 'warning',
    remedy:
      'Check the disk soon, with `dmesg` and `smartctl`. If it fails, replace it and start the store with an empty directory.',
  },
  PHOTOS_DAMAGED: {
    meaning: 'A node has damaged photos',
    severity: 'warning',
    remedy:
      'Replicators replace them from other nodes. If they stay, `backpack volumes` names them: store them again. Check the disk, too.',
  },
  DISK_NEARLY_FULL: {
    meaning: 'The disk of a node has less than 5 % left',
    severity: 'warning',
    remedy: 'Add a shard on other disks, or delete photos.',
  },
  ROOM_LOW: {
    meaning: 'The shards that take uploads have less than 5 % of their capacity left',
    severity: 'warning',
    remedy: 'Add a shard soon, or give one more capacity with `backpack-cluster shard resize`.',
  },
  CLOCK_DIFFERS: {
    meaning: 'The clocks of a node and a coordinator differ by more than 5 s',
    severity: 'warning',
    remedy: 'Synchronise both machines with NTP. Versions of photos come from these clocks.',
  },
  COPIES_TOGETHER: {
    meaning: 'Two nodes of a shard are on one machine',
    severity: 'warning',
    remedy: 'Use a store on another machine for one of them.',
  },
  QUEUE_SERVER_AWAY: {
    meaning: 'A server of the queue does not answer, or takes no tasks',
    severity: 'warning',
    remedy: 'Start that Redis server, or free its memory and disk. The log of a replicator has the reason.',
  },
  TASKS_PARKED: {
    meaning: 'Copies or deletes could not be made and were set aside',
    severity: 'warning',
    remedy:
      '`backpack-cluster queue parked` gives the reasons. Mend them, then run `backpack-cluster queue retry`.',
  },
  TASKS_LATE: {
    meaning: 'A missing copy has waited for more than 2 minutes',
    severity: 'warning',
    remedy: 'See the logs of the replicators. If they are busy, start more of them or raise `--concurrency`.',
  },
  ZOOKEEPER_AWAY: {
    meaning: 'ZooKeeper does not answer',
    severity: 'warning',
    remedy: 'Start the ZooKeeper servers. Until then the model is as it was last, and edits are refused.',
  },
  MODEL_PROBLEM: {
    meaning: 'A part of the model cannot be used',
    severity: 'warning',
    remedy: 'Correct the model with `backpack-cluster`.',
  },
  NODE_NEW: {
    meaning: 'A node was never compared with its shard',
    severity: 'info',
    remedy: 'Nothing: a replicator compares it with the others of its shard.',
  },
  VERSIONS_MIXED: {
    meaning: 'Daemons of one kind have several versions',
    severity: 'info',
    remedy: 'Finish the upgrade: first the stores, then the replicators, then the coordinators.',
  },
} as const satisfies Record<string, AlarmKind>

export type AlarmCode = keyof typeof alarmKinds

export const alarmCodes = Object.keys(alarmKinds) as AlarmCode[]
