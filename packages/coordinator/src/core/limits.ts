// Every limit and deadline of a coordinator, in one place. docs/reference/limits.md lists the main ones.
import { usableMemoryBytes } from '@backpack/system'

const mebibyte = 1024 * 1024

export const coordinatorLimits = {
  /** The largest blob a store takes. */
  blobBytesMax: 1024 * mebibyte,
  /** A body up to this size is held in memory, a larger one in a spool file. */
  memoryBodyBytesMax: mebibyte,
  /** So is an upload up to this size, while memory is plenty. If it takes longer than this, it moves to a spool file. */
  quickBodyBytesMax: 16 * mebibyte,
  quickBodyMs: 5_000,
  /**
   * The limit for all bodies in memory together. Beyond this, small ones go to spool files, too. Large ones get half of it, which holds
   * the ten parts of 8 MiB that boto3 and the AWS CLI send at once. The default is lower if the machine has less than 3 GiB.
   */
  bodyMemoryBytesMax: 192 * mebibyte,
  /**
   * Large uploads that are sent to stores while they arrive. Further ones are received first, so that slow clients cannot occupy all
   * upload slots of a store.
   */
  sentEarlyMax: 16,
  /** Uploads in flight, from their headers to their response. */
  uploadsMax: 4_096,
  /** How many of them are sent to stores at a time, once they are received. The others wait, and their clients take turns. */
  storingMax: 512,
  /** How long an upload may send no data: a phone loses its signal for minutes. */
  bodySilenceMs: 180_000,
  /** Slowest acceptable upload, measured over each window. */
  bodyBytesPerSecondMin: 1024,
  bodyWindowMs: 300_000,
  /** S3 has no minimum rates. So they apply only beyond this many uploads or connections, unless a rate is configured. */
  slowClientsMax: 256,
  /** An S3 copy or completion that takes longer gets the status 200, and then a space at this interval until its result is known. */
  copyQuietMs: 5_000,
  copySpaceEveryMs: 1_000,
  /** Small uploads go to the same shard if they begin within this time, up to this count and size. */
  sameShardMs: 2,
  sameShardUploadsMax: 64,
  sameShardBytesMax: 256 * 1024,
  /** How long a write or delete may take after its request is complete. Sending the body at this rate is allowed in addition. */
  writeMs: 30_000,
  writeBytesPerSecondMin: mebibyte,
  /** A timer that is this late means that the process has stalled. Waiting writes are then dropped if their client has closed. */
  stallMs: 500,
  /** A client that closes its side within this time after its request has only half-closed, and waits for the response. */
  halfCloseMs: 250,
  /** Undelivered events of one bucket. Further ones are dropped, and their receiver is told so. */
  eventsPerBucketMax: 200_000,
  /** How many shards are tried for one upload. */
  shardsTriedMax: 4,
  /** When one node has stored an upload, the others time out at twice its time plus this. They then get it through the queue. */
  furtherCopiesMs: 2_000,
  /** How often an upload tries a straggler, to see whether it is fast again. */
  lateNodeTriedEveryMs: 10_000,
  /** How long a missing copy that a read found may still be in flight, before it is queued. */
  readRepairAfterMs: 5_000,
  /** How much of a response may be buffered for a slow client. Beyond this the node has to wait (backpressure). */
  answerBufferBytesMax: 128 * 1024,
  /** The memory for image variants that wait for slow clients. */
  imageResponseBytesMax: 256 * mebibyte,
  /** How many requests can wait for variants that are not generated yet. They also get at most half of the connections. */
  imageRequestsWaitingMax: 4_000,
  /** How many uploads can push their tasks to the queue in one batch. */
  pushesPerBatchMax: 256,
  /** After the queue has accepted nothing, it counts as unreachable for this long. */
  queueAwayMs: 1_000,
  /** The maximum age of the queue's figures. */
  queueFiguresMs: 1_000,
  /** Connections to each node; reads have their own. Further requests wait for one. */
  nodeConnectionsMax: 1_024,
  connectMs: 2_000,
  /** How long a node may be silent during a read. Noticed within half a second, so a silent node costs at most 5 s. */
  readSilenceMsMax: 4_000,
  /** From the first byte of a request to the end of its headers. S3 tolerates 20 s of silence. */
  headersMs: 20_000,
  /** How long a kept-alive connection may have no request. */
  keepAliveMs: 72_000,
  /** How long a client may read nothing of its response. */
  stalledMs: 60_000,
  /** The slowest acceptable reader, measured over each window in which a response waits for it. */
  answerBytesPerSecondMin: 1024,
  answerWindowMs: 60_000,
  /** Request line and headers together. */
  headerBytesMax: 16 * 1024,
  headersCountMax: 100,
  /** For each listener. It is lowered to what the file descriptors allow. */
  connectionsMax: 16_384,
  /** How many requests of a connection may wait for responses to earlier ones. Nothing is read after them. */
  pipelinedMax: 16,
  /**
   * How many requests of a client may begin together. The next ones wait for new connections and for the requests of others. Uploads
   * that begin together can share a message to the queue.
   */
  begunTogetherMax: 8,
  /**
   * One client may use up a limit that all clients share. This fraction of the limit is available in addition, for clients with
   * little in flight.
   */
  spareRatio: 0.25,
  /** How often these deadlines are checked. Each may be noticed this much later. */
  checkEveryMs: 1_000,
  /** How long drain() waits for requests in flight. */
  drainMs: 30_000,
  /** How often the leading coordinator polls the stores and publishes the sizes of the shards. It is also the default of `statsEveryMs`. */
  sizesEveryMs: 3_000,
  /** The coordinator logs a warning and raises an alarm if its clock and that of a store differ by more than this. */
  clockDifferenceMsMax: 5_000,
  /** An older reading of a store's clock confirms nothing. */
  clockReadingMsMax: 300_000,
  /** How long a write waits for the stores' clocks after a start or a jump. */
  clockPollMs: 500,
  /** New versions exceed all that are up to this far in the future. */
  versionLeadMsMax: 3_600_000,
  /** The same while a node is unreachable. A version beyond this is exceeded only by writes to its name that find it. */
  versionAheadMsMax: 31 * 86_400_000,
  /** How many nodes are queried for their statistics concurrently. */
  statsAskedMax: 16,
  /** The timeout of requests for the statistics and the bucket digests of a store. */
  statsAnswerMs: 2_000,
  /** After this many rounds without a response, the statistics of a node are forgotten. */
  statsMissedMax: 3,
  /** After this many rounds in which nothing changed, nodes are polled less often. */
  statsQuietRounds: 10,
  /** The factor by which the interval then grows, until something changes. */
  restFactor: 5,
  /** How many orphan copies may wait to be deleted, and how long they wait for an unreachable node. */
  givenUpCopiesMax: 10_000,
  givenUpCopyMs: 3_600_000,
  /** How often a failed node is probed for recovery. */
  probeFailedEveryMs: 1_000,
  /** Every fifth round probes all nodes, not only those that failed. */
  probeAllRounds: 5,
  probeAnswerMs: 2_000,
  /** How long reads of buckets wait for a node that has just failed, and how often they query it again while it is silent. */
  recheckFirstMs: 500,
  recheckEveryMs: 100,
  /** For how many names in buckets, and for how long, a coordinator caches the shard and version that it saw last. */
  knownPlacesMax: 100_000,
  knownPlaceMs: 60_000,
  /** How long a conditional write waits for others of the same name. */
  nameLockMs: 10_000,
  /** How many conditional writes that some nodes may lack are recorded in the tree. Beyond this the oldest are forgotten. */
  intentsMax: 2_048,
  /** How often the leading coordinator removes those that all nodes have, and after what time those that none has. */
  intentsCheckedEveryMs: 30_000,
  intentGraceMs: 3_600_000,
  /** How long a request waits for a change of the cluster configuration that a store already knows. */
  modelCatchUpMs: 3_000,
  /**
   * How long a shard that has joined a bucket takes no uploads while all of the bucket's first shards are unreachable. It exceeds
   * `writeMs` plus a ZooKeeper session.
   */
  announceMsMax: 45_000,
  /** How long a listing waits for a store that is building its name index. */
  nameIndexMs: 5_000,
  /** How many scans of buckets are served at once. */
  scansMax: 16,
  /** How long a scan waits for its copy of a shard, before the shard begins again on another copy. */
  scanCopyWaitMs: 10_000,
  /** The memory for the pages of all nodes while the history of a bucket is read. Each node gets at least 1/32 of it. */
  historyBytesMax: 128 * mebibyte,
  /** How many changed names are searched for renames, for each public object that is restored by name. */
  renameSearchNamesMax: 10_000,
  /** A bucket that is being deleted accepts uploads again after this time. */
  bucketClosedMs: 15_000,
  /** Through S3, every part of a multipart upload but the last needs this size. */
  partBytesMin: 5 * mebibyte,
  /** A multipart upload expires after this time. */
  partUploadMs: 86_400_000,
  /** How long parts remain after their photo or upload is gone, for requests in flight. */
  partsGraceMs: 300_000,
  /** How often the leading coordinator looks for parts that nobody has removed. */
  partsSweepEveryMs: 3_600_000,
  /** The shortest rest between two passes of a bucket's lifecycle rules, and after a failure. */
  lifecycleEveryMs: 60_000,
  /** How many objects these passes list, look up and delete in a second, for all buckets together. */
  lifecycleListedPerSecond: 10_000,
  lifecycleLookupsPerSecond: 500,
  lifecycleDeletesPerSecond: 50,
  /** How often buckets are tried while the status is being requested, and while it is not. */
  bucketCheckMs: 5_000,
  bucketCheckIdleMs: 600_000,
  /** How often buckets that may have changed are counted while the counts are being requested, and while they are not. */
  usageEveryMs: 2_000,
  usageIdleMs: 3_600_000,
  /** How often the leading coordinator checks whether a bucket may have had a mass deletion. */
  massDeletionEveryMs: 5_000,
  /** After a day of a bucket's history was read for that check, only later changes are read for this many times as long. */
  massDeletionRestFactor: 50,
  /** The least time between two alerts, and the first wait before one is sent again. */
  alertsEveryMs: 3_000,
  /** How long an alarm that has recurred, or that an earlier process has reported, must be absent before its end is sent. It doubles with each recurrence. */
  alertQuietMs: 30_000,
  /** How long a job or a share of the requests must keep failing to raise an alarm. */
  failingAfterMs: 60_000,
  /** How long a member that was stopped on purpose causes no alert. */
  plannedStopMs: 300_000,
  /** How often the heartbeat URL is requested. */
  heartbeatEveryMs: 60_000,
  /** How many objects are counted in a second, for all buckets together. That takes about 5% of a core. */
  usageListedPerSecond: 10_000,
  statsdEveryMs: 10_000,
  /** How many parked tasks are listed. */
  parkedListedMax: 1_000,
  /** How often they are listed to find out which nodes wait for them. */
  parkedCountedMs: 10_000,
  /** For how long after a failure a node may lack writes, so that reads wait longer for a sibling that counts as down. */
  nodeRecoveryMs: 60_000,
  /** For how many names a coordinator remembers the version that all nodes have confirmed under their leases. */
  confirmedNamesMax: 100_000,
  /** Deletions that depend on the time wait unless most clocks are within this of the coordinator's. */
  clockAgreementMsMax: 5_000,
  /** How long a write waits for the tree to record a version from the future. */
  versionRecordMs: 500,
  /** How often the deletion of orphan copies is tried again. */
  givenUpCopyRetryMs: 1_000,
} as const

export type CoordinatorLimits = { readonly [Limit in keyof typeof coordinatorLimits]: number }

export function unknownLimitsIn(overrides: object): string[] {
  return Object.keys(overrides).filter((name) => !Object.hasOwn(coordinatorLimits, name))
}

/** Adds the defaults, also for overrides that are undefined. */
export function resolveLimits(overrides: Partial<CoordinatorLimits>): CoordinatorLimits {
  const entries = Object.entries(overrides).filter(([, value]) => value !== undefined)
  const given: Partial<CoordinatorLimits> = Object.fromEntries(entries)
  const affordableBytes = Math.max(64 * mebibyte, Math.floor(usableMemoryBytes() / 16))
  const bodyMemoryBytesMax = Math.min(coordinatorLimits.bodyMemoryBytesMax, affordableBytes)
  const limits = { ...coordinatorLimits, bodyMemoryBytesMax, ...given }
  const hasRate = (given.bodyBytesPerSecondMin ?? given.answerBytesPerSecondMin) !== undefined
  const share = Math.min(limits.slowClientsMax, limits.uploadsMax / 2, limits.connectionsMax / 4)
  return { ...limits, slowClientsMax: given.slowClientsMax ?? (hasRate ? 0 : Math.floor(share)) }
}

/** The fractions of a shard's capacity that uploads leave free, each 0 to 1. */
export interface FreeSpaceLimits {
  /** A shard with less free space is used only if nothing better exists. */
  readonly soft: number
  /** A shard with less free space is never used. */
  readonly hard: number
}

/** Without a configuration, shards are filled to the last byte, as in 2013. */
export const noFreeSpaceLimits: FreeSpaceLimits = Object.freeze({ soft: 0, hard: 0 })
