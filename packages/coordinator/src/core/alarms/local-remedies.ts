// The remedies for a one-process server, which has neither Redis nor ZooKeeper, and no daemons to start one by one. Pure.
import type { AlarmCode } from './alarm-kinds.js'
import type { Alarm } from './alarm.js'
import type { ClusterFacts } from './cluster-facts.js'

const start = 'Run `backpack start` with the data directory.'
const replace = 'run `backpack-cluster server replace <id> <empty directory>`'

const remedies: Partial<Record<AlarmCode, string>> = {
  SHARD_AWAY: `${start} If it is running, check that its disks are mounted and its replicas are reachable.`,
  NODE_DOWN: `${start} If it is running, check that the disk is mounted: its log has the cause. If the disk is lost, ${replace}.`,
  NODE_MISPLACED: `Mount the disks where they belong, or ${replace}.`,
  NODE_NOT_READY: 'Wait, if `backpack start` is starting or stopping. Otherwise see its log.',
  VOLUME_SEALED: `Check the disk soon, with \`dmesg\` and \`smartctl\`. If it fails, ${replace}.`,
  DISK_FULL:
    'Free some space on the disk, enlarge it, or give `backpack start` a lower `--reserve-bytes`. Reads and deletes still work.',
  DISK_NEARLY_FULL: 'Enlarge the disk, delete photos, or give `backpack start` a lower `--reserve-bytes`.',
  ROOM_LOW:
    'Enlarge the disks or delete photos. If the disks have more room than the shard, run `backpack-cluster shard resize`.',
  QUEUE_AWAY: `${start} If it is running, check that the disk of that directory is neither full nor failing.`,
  NO_REPLICATOR: start,
  TASKS_LATE: 'See the log of `backpack start`, and check that its disks and replicas respond.',
  ZOOKEEPER_AWAY:
    'Check the disk of the data directory and its `cluster.json`. Until then `backpack start` uses the last model that it read.',
  VERSIONS_MIXED: 'Finish the upgrade: first the replicas, then `backpack start`.',
}

const messages: Partial<Record<AlarmCode, string>> = {
  ZOOKEEPER_AWAY: 'The file of the model cannot be read',
  QUEUE_AWAY: 'The queue is unavailable: uploads need all nodes of a shard',
}

/** An alarm about a replica stays as it is, because that store runs by itself. */
export function withLocalRemedy(alarm: Alarm, { servers }: ClusterFacts['model']): Alarm {
  const { code, node, message, remedy } = alarm
  if (node !== undefined && servers.get(node)?.localDirectory === undefined) return alarm
  return { ...alarm, message: messages[code] ?? message, remedy: remedies[code] ?? remedy }
}
