// What each znode survives, and what it means if one is missing or unreadable. The type of the table requires every decision for every
// path. Saved configurations, backups, takeovers and migrations follow it, and docs/reference/records.md is generated from it.
import type { treePaths } from './znode-paths.js'

/** 'rewrite': the operation writes a record of its own. A list names the only fields that are kept. */
type Fate = 'keep' | 'drop' | 'rewrite' | readonly string[]

export interface RecordRules {
  /** 'configuration' is what `model save` writes. Without 'evidence', a verdict could be too good. Everything else is 'working' state. */
  readonly kind: 'configuration' | 'evidence' | 'working'
  readonly restart: 'keep' | 'drop' | 'rewrite'
  readonly restore: Fate
  readonly takeover: Fate
  /** 'member': a member keeps it, and separate daemons have no use for it. */
  readonly migration: 'keep' | 'drop' | 'rewrite' | 'member'
  readonly ifAbsent: string
  /**
   * 'refuse': whatever needs the record fails. 'alarm': it stays, and raises MODEL_PROBLEM until the owner dismisses that.
   * 'repeat': its reader assumes the worst, or repeats the work. 'ignore': its content decides nothing.
   */
  readonly ifUnreadable: 'refuse' | 'alarm' | 'repeat' | 'ignore'
  /** How the content becomes known again after the record was dropped or unreadable. */
  readonly unknownEnds: string
}

/** `repairState` is a child of `repairStates`. */
export type ZnodeName = Exclude<keyof typeof treePaths, 'repairState'>

/** The common combinations. */
export const survives = {
  everything: { restart: 'keep', restore: 'keep', takeover: 'keep', migration: 'keep' },
  migration: { restart: 'keep', restore: 'drop', takeover: 'drop', migration: 'keep' },
  restart: { restart: 'keep', restore: 'drop', takeover: 'drop', migration: 'drop' },
} as const

const configuration = {
  kind: 'configuration',
  ...survives.everything,
  ifUnreadable: 'refuse',
  unknownEnds: 'Correct it, or restore a saved configuration or a backup',
} as const

const ephemeral = {
  kind: 'working',
  ...survives.restart,
  restart: 'drop',
  ifAbsent: 'No process holds it',
  ifUnreadable: 'ignore',
  unknownEnds: 'Its process creates it again',
} as const

const dismissal = '`backpack alarm dismiss PATH`'
const comparison = 'The shard is compared automatically'
/** The new server may lack what the old one had copied, so the result of a move does not hold there. The count of the origin does. */
const countOfOrigin = ['format', 'of', 'entriesMax']

/** The configuration is restored in this order, so that nothing uses a shard before all of it is there. */
export const znodeTable = {
  shardAcl: { ...configuration, ifAbsent: 'The shard has no access rules of its own' },
  shardSize: { ...configuration, ifAbsent: 'The capacity is unknown' },
  adminAcl: { ...configuration, ifAbsent: 'No administrator has a key' },
  removedBuckets: {
    ...configuration,
    ifAbsent: 'No bucket was removed',
    ifUnreadable: 'alarm',
    unknownEnds: dismissal,
  },
  bucketsMap: { ...configuration, ifAbsent: 'There has never been a bucket' },
  queue: { ...configuration, migration: 'rewrite', ifAbsent: 'The cluster has no queue' },
  retention: { ...configuration, ifAbsent: 'Each store follows its own options' },
  serversMap: {
    ...configuration,
    restore: 'rewrite',
    takeover: 'rewrite',
    migration: 'rewrite',
    ifAbsent: 'The cluster is not initialised',
  },
  shardsMap: {
    ...configuration,
    restore: 'rewrite',
    takeover: 'rewrite',
    ifAbsent: 'The cluster is not initialised',
  },

  originProgress: {
    kind: 'evidence',
    ...survives.migration,
    restore: countOfOrigin,
    takeover: countOfOrigin,
    ifAbsent: 'An unfinished copy begins again. The result of a finished copy is unknown',
    ifUnreadable: 'repeat',
    unknownEnds: '`backpack bucket origin BUCKET --list`',
  },
  pendingEvents: {
    kind: 'evidence',
    ...survives.migration,
    ifAbsent: 'Every change has its event, except after a restore or takeover',
    ifUnreadable: 'repeat',
    unknownEnds: 'Every receiver gets the notice of dropped events',
  },
  eventTargets: {
    kind: 'evidence',
    ...survives.migration,
    ifAbsent: 'No target has used the queue, except before a restore or takeover',
    ifUnreadable: 'repeat',
    unknownEnds: 'If the queue is new, every receiver gets the notice of dropped events',
  },
  privateUploads: {
    kind: 'evidence',
    ...survives.everything,
    ifAbsent: 'No such upload was seen',
    ifUnreadable: 'alarm',
    unknownEnds: dismissal,
  },
  massDeletions: {
    kind: 'evidence',
    ...survives.everything,
    ifAbsent: 'None was found. Each start reads the history of the last day',
    ifUnreadable: 'alarm',
    unknownEnds: dismissal,
  },
  backups: {
    kind: 'evidence',
    ...survives.restart,
    migration: 'member',
    ifAbsent: 'No backup is known, and `doctor` warns of that',
    ifUnreadable: 'alarm',
    unknownEnds: `Back up to each target. If the record is unreadable, first run ${dismissal}`,
  },
  incompleteShards: {
    kind: 'evidence',
    ...survives.everything,
    ifAbsent: 'The shard has missed no change',
    ifUnreadable: 'repeat',
    unknownEnds: comparison,
  },
  currentCopies: {
    kind: 'evidence',
    ...survives.migration,
    ifAbsent:
      'No store is known to be outdated. A backup or takeover that drops the record warns of outdated stores',
    ifUnreadable: 'refuse',
    unknownEnds: `${comparison}. If the record is unreadable, first run ${dismissal}`,
  },
  diskRecords: {
    kind: 'evidence',
    ...survives.restart,
    migration: 'member',
    ifAbsent: 'Each disk is recorded as it is at its next start',
    ifUnreadable: 'alarm',
    unknownEnds: dismissal,
  },
  lineage: {
    kind: 'evidence',
    ...survives.migration,
    ifAbsent: 'The store counts as new',
    ifUnreadable: 'repeat',
    unknownEnds: comparison,
  },
  repairStates: {
    kind: 'evidence',
    ...survives.migration,
    ifAbsent: 'The stores are not known to be equal',
    ifUnreadable: 'repeat',
    unknownEnds: comparison,
  },
  shardCoordinators: {
    kind: 'evidence',
    ...survives.migration,
    ifAbsent: 'No replicator has led the shard yet',
    ifUnreadable: 'repeat',
    unknownEnds: comparison,
  },
  checkpoints: {
    kind: 'evidence',
    ...survives.restart,
    ifAbsent:
      'ZooKeeper is new or was restored with `model restore`. A member refuses it if `/machines` still has that member',
    ifUnreadable: 'refuse',
    unknownEnds:
      'Follow the refusal, which names `model restore`. If the number of the member is intact, it rewrites the parent znode instead',
  },

  format: {
    kind: 'working',
    ...survives.restart,
    migration: 'rewrite',
    ifAbsent: 'The next start or edit migrates the configuration',
    ifUnreadable: 'repeat',
    unknownEnds: 'The next start or edit writes it',
  },
  beforeUpgrade: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'No upgrade has replaced a znode',
    ifUnreadable: 'ignore',
    unknownEnds: 'Nothing reads it',
  },
  serverIdentity: {
    kind: 'working',
    ...survives.restart,
    takeover: 'rewrite',
    ifAbsent: 'The server is unrelated to any earlier one',
    ifUnreadable: 'refuse',
    unknownEnds: '`backpack takeover DISK`',
  },
  startOptions: {
    kind: 'working',
    restart: 'rewrite',
    restore: 'rewrite',
    takeover: 'rewrite',
    migration: 'rewrite',
    ifAbsent: 'The options of the last start are unknown',
    ifUnreadable: 'repeat',
    unknownEnds: 'The next start records its options',
  },
  auditLog: {
    kind: 'working',
    ...survives.restart,
    migration: 'rewrite',
    ifAbsent: 'No change was recorded. The log of a new server begins with its restore or takeover',
    ifUnreadable: 'ignore',
    unknownEnds: 'Lost entries stay lost',
  },
  machines: {
    kind: 'working',
    ...survives.restart,
    migration: 'rewrite',
    ifAbsent: 'The member has not run with this ZooKeeper',
    ifUnreadable: 'repeat',
    unknownEnds: 'The next start of the member writes it',
  },
  writeIntents: {
    kind: 'working',
    ...survives.migration,
    ifAbsent: 'No conditional write is on only some stores of its shard',
    ifUnreadable: 'ignore',
    unknownEnds: comparison,
  },
  versionClock: {
    kind: 'working',
    ...survives.migration,
    ifAbsent: 'No version is known to be ahead of the clock',
    ifUnreadable: 'repeat',
    unknownEnds: 'The stores report their highest versions',
  },
  modelOffset: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'The offset is 0',
    ifUnreadable: 'repeat',
    unknownEnds: 'It is written when a store reports a higher version',
  },
  alerts: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'The receiver knows of no alarm',
    ifUnreadable: 'repeat',
    unknownEnds: 'Every lasting alarm is sent again',
  },
  crashes: {
    kind: 'working',
    ...survives.restart,
    restart: 'rewrite',
    ifAbsent: 'The last stop was clean',
    ifUnreadable: 'repeat',
    unknownEnds: 'The count begins again with one crash',
  },
  growth: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'There is no forecast',
    ifUnreadable: 'repeat',
    unknownEnds: 'The leader takes new samples',
  },
  lifecycleProgress: {
    kind: 'working',
    ...survives.migration,
    ifAbsent: 'No pass is unfinished',
    ifUnreadable: 'repeat',
    unknownEnds: 'The passes begin again',
  },
  generation: {
    kind: 'working',
    ...survives.migration,
    ifAbsent: 'No variants are being generated for stored photos',
    ifUnreadable: 'repeat',
    unknownEnds: '`backpack generate BUCKET --yes`, which skips what exists',
  },
  keyActivity: {
    kind: 'working',
    ...survives.migration,
    ifAbsent: 'No use of a key is known',
    ifUnreadable: 'repeat',
    unknownEnds: 'The next use of each key',
  },
  bucketUsage: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'The buckets are not counted yet',
    ifUnreadable: 'repeat',
    unknownEnds: 'The buckets are counted again',
  },
  bucketUsageRequest: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'Nobody waits for a count',
    ifUnreadable: 'ignore',
    unknownEnds: 'Repeat the command',
  },
  repairRequests: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'Nobody waits for a repair',
    ifUnreadable: 'ignore',
    unknownEnds: '`backpack repair`',
  },
  migration: {
    kind: 'working',
    ...survives.restart,
    ifAbsent: 'No migration is unfinished',
    ifUnreadable: 'refuse',
    unknownEnds: 'Migrate to another root',
  },

  nameLocks: ephemeral,
  alertSender: ephemeral,
  runningMachines: ephemeral,
  machinesLock: ephemeral,
  daemons: ephemeral,
  modelReaders: ephemeral,
  editLock: ephemeral,
  sizeLeader: ephemeral,
  repairs: ephemeral,
} as const satisfies Record<ZnodeName, RecordRules>
