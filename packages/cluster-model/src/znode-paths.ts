// The paths in the tree, below the cluster's root. The first four are from 2013. Each needs a row in znode-table.ts.
import { ClusterError } from '@backpack/protocol'

export const treePaths = {
  /** The stores and their addresses. */
  serversMap: '/servers-map',
  /** The shards and their stores. */
  shardsMap: '/shards-map',
  /** The Redis servers of the replication queue. */
  queue: '/queue',
  /** The capacity of a shard, and its used bytes. */
  shardSize: (shardId: string) => `/shard-size-${shardId}`,
  /** Who may use a shard, and its limits. Without it everybody may use the shard. */
  shardAcl: (shardId: string) => `/shard-acl-${shardId}`,
  /** The format of the configuration. A migration writes it last. */
  format: '/format',
  /** Its children are copies of the znodes that a migration has replaced. A FileTree keeps a copy of its file instead. */
  beforeUpgrade: '/before-upgrade',
  /** The named buckets. */
  bucketsMap: '/buckets-map',
  /** The records of removed buckets, from which a rewind brings one back. */
  removedBuckets: '/removed-buckets',
  /** One ephemeral child for each name that is being written conditionally. */
  nameLocks: '/name-locks',
  /** Its 16 children hold one znode for each conditional write that some nodes may lack. */
  writeIntents: '/write-intents',
  /** How far the unfinished passes of lifecycle rules have come. */
  lifecycleProgress: '/lifecycle-progress',
  /** The latest generation of variants for stored photos: what it is for, and how far it has come. */
  generation: '/generation',
  /** One child per bucket with an origin, by its namespace: how far its copy has come. */
  originProgress: '/origin-progress',
  /** One child for each command or expiry whose changes may lack their events. */
  pendingEvents: '/pending-events',
  /** The targets that have used the queue of events. */
  eventTargets: '/event-targets',
  /** When each key was last used, and which keys have deleted objects in the last day. */
  keyActivity: '/key-activity',
  /** The objects and bytes of each bucket, as last counted. */
  bucketUsage: '/bucket-usage',
  /** Exists while somebody waits for the leading coordinator to update those counts. */
  bucketUsageRequest: '/bucket-usage-request',
  /** The latest uploads whose private or public ACL was ignored, for each bucket that had one. */
  privateUploads: '/private-uploads',
  /** When `backpack backup` last succeeded, for each target. */
  backups: '/backups',
  /** One child per bucket, by its namespace, in which a mass deletion was found or dismissed. */
  massDeletions: '/mass-deletions',
  /** The alarms of which the receiver of alerts has been told that they have begun. */
  alerts: '/alerts',
  /** Ephemeral: held by the coordinator that sends the alerts of a cluster. */
  alertSender: '/alert-sender',
  /** The identity of a one-process server, and the number of its latest configuration. */
  serverIdentity: '/server-identity',
  /** Names the server whose migration has begun. While it exists, a repeated command may replace what the first one wrote. */
  migration: '/migration',
  /** The options of the last `backpack start`. */
  startOptions: '/start-options',
  /** One child per member, by its id. Its child `start-options` has the options of that member's last start. */
  machines: '/machines',
  /** One ephemeral child per member, by its id, from before it opens its stores. */
  runningMachines: '/running-machines',
  /** One child per member, by its id, by which it recognises a ZooKeeper that was restored to an older state. */
  checkpoints: '/checkpoints',
  /** Ephemeral: held while a member joins, or adds disks. */
  machinesLock: '/machines-lock',
  /** Added to the version of /buckets-map to make the model version. */
  modelOffset: '/model-offset',
  /** How long stores keep deleted and overwritten objects. */
  retention: '/retention',
  /** Who may administer. */
  adminAcl: '/admin-acl',
  /** Its children are the segments of the audit log. A FileTree keeps them in files instead. */
  auditLog: '/audit-log',
  /** One ephemeral child per running daemon. */
  daemons: '/daemons',
  /** One child per separate coordinator or replicator that runs or has crashed: its crashes in a row. */
  crashes: '/crashes',
  /** The daily samples of the used space. Only separate daemons keep them here. */
  growth: '/growth',
  /** One ephemeral child per daemon that follows the model, and one per request to confirm that it has seen an edit. */
  modelReaders: '/model-readers',
  /** Ephemeral: held while the model is edited. */
  editLock: '/edit-lock',
  /** Ephemeral: held by the coordinator that publishes the shards' sizes. */
  sizeLeader: '/size-turn',
  /** How long versions stay ahead of the cluster's time. Missing if they never were. */
  versionClock: '/version-clock',
  /** One ephemeral child per shard: the replicator that compares and repairs it. */
  repairs: '/repairs',
  /** One child per server: its epoch when a replicator last saw it, and its problem, if any. */
  lineage: '/lineage',
  /** One child per requested repair: `<shard>.<any word>`. The replicator that leads the shard writes the result into it. */
  repairRequests: '/repair-requests',
  /** One child per shard that missed a change of a bucket, until a repair has compared it with the other shards. */
  incompleteShards: '/incomplete-shards',
  /** Which stores have every acknowledged write of their shard. */
  currentCopies: '/current-copies',
  /** How much each disk of `backpack start` has written, and whether a disk may be an older copy. */
  diskRecords: '/disk-records',
  /** One child per shard: the progress of its repair, and the result of the last one. */
  repairStates: '/repair-state',
  /** The progress of a shard's repair, and the result of the last one. Written by the replicator that leads the shard. */
  repairState: (shardId: string) => `/repair-state/${shardId}`,
  /** The coordinators that the leader of a shard has seen, and how many have ended since it compared the shard. */
  shardCoordinators: (shardId: string) => `/shard-coordinators/${shardId}`,
} as const

/** The error for a cluster that lacks the map at `path`. */
export function notInitialised(path: string): ClusterError {
  return new ClusterError('MODEL_MISSING', `The cluster is not initialised: there is no ${path}`, { path })
}
