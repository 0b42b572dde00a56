export { adoptModelVersion, readModelVersion } from './model-version.js'
export { type Actor, type ClientActor, processActor } from './audit/actor.js'
export type { AuditEvent, AuditRecord } from './audit/audit-format.js'
export { copyAuditLog, readAuditLog, withAudit } from './audit/audit-log.js'
export {
  type BackupRecord,
  changeBackupRecords,
  isBackupLate,
  isInFuture,
  lastBackupAtMs,
  nameOfTarget,
  backupRecordsCodec,
  readBackupRecords,
  readOwnBackupRecords,
  withBackupRecord,
} from './backup-records.js'
export { setStoreUuid } from './store-uuid.js'
export {
  type EpochProblem,
  hasBeenFilled,
  hasOtherDisk,
  judgeEpochs,
  lineageReportSchema,
} from './judge-epochs.js'
export { claimIncomplete, markIncomplete, readIncomplete } from './incomplete-shards.js'
export { hasKeptOrigin, objectAclsWords } from './kept-public.js'
export { requestRepair, type RequestedRepair } from './request-repair.js'
export {
  type AnonymousAccess,
  anonymousAccessOf,
  grantsNothing,
  matchesPattern,
  noAnonymousAccess,
  withPublicObjects,
  sumOfAccess,
} from './anonymous-access.js'
export {
  type AccessChange,
  describeAccessChanges,
  describePublicBucket,
  describeRights,
  type PublicRight,
  publicRightsOf,
} from './public-rights.js'
export { rightsOfEntry } from './edit/plans/public-access.js'
export type { AccessKind } from './edit/plans/replace-access.js'
export { operatorAccessOf } from './public-grants.js'
export { readIgnoredAcls, recordIgnoredAcl } from './ignored-acls.js'
export {
  adoptRetention,
  enableErasure,
  lowerEmptied,
  readRetention,
  recordEmptied,
  setRetention,
} from './edit/edit-retention.js'
export {
  changeRetention,
  describeShortening,
  type RetentionChange,
  withErasureEnabled,
} from './edit/plans/retention.js'
export { normalKeyOf, refuseLeadingSlash } from './leading-slashes.js'
export { asNamedBucket, readRemovedBuckets, type RemovedBucket } from './removed-buckets.js'
export { confirmEdits } from './watch/confirm-edits.js'
export {
  describeAdminFlags,
  describeFlags,
  type AcceptedImages,
  type AclEntry,
  aclFlags,
  bucketOfName,
  type BucketEvents,
  type BucketOrigin,
  type BucketSettings,
  type PublicGrants,
  type PublicVariants,
  type ClusterSnapshot,
  type CorsRule,
  type DaemonEntry,
  type LifecycleRule,
  ownMachineId,
  type Setup,
  setups,
  programFor,
  type LimitedKey,
  type NamedBucket,
  type QueueAddresses,
  reservedUser,
  type ServerNode,
  type Shard,
  type ShardAccess,
} from './cluster-snapshot.js'
export {
  addCopies,
  addServer,
  addShard,
  beginDrain,
  dropCopies,
  endDrain,
  importBuckets,
  initCluster,
  removeServer,
  replaceDisk,
  replaceServer,
  resizeShard,
  setMaxAge,
  setQueue,
  setShardWritable,
} from './edit/edit-cluster.js'
export {
  addBucket,
  allowUser,
  changeAnonymousAccess,
  changePublicGrants,
  denyUser,
  growBucket,
  closeBucket,
  reopenBucket,
  recoverBucket,
  removeBucket,
  removeClosedBucket,
  markOriginCopied,
  removeEvents,
  removeOrigin,
  declareBuckets,
  setBucketSettings,
  setEvents,
  setObjectAcls,
  setOrigin,
  createKey,
  provisionAccess,
  revokeKey,
} from './edit/edit-buckets.js'
export { type EditOptions, type EditReport, questionsOf } from './edit/apply-edit.js'
export { defaultOriginBytesPerSecond, originAfter, originSetAtMs } from './edit/plans/bucket-origin.js'
export type { DeclarationRequest, DeclaredBucket } from './edit/plans/declaration.js'
export { describeKeyLimits, hasKeyExpired } from './limited-keys.js'
export { noPublicVariants } from './private-originals.js'
export { acceptedImageLimits, lifecycleLimits, settingsOf } from './schema/bucket-settings.js'
export { generateToken } from './edit/plans/access-lists.js'
export { whyReserved } from './edit/plans/buckets.js'
export { checkKey } from './edit/plans/keys.js'
export {
  addressMemberStores,
  addStores,
  isAddressOf,
  adoptLocalStores,
  type LocalStore,
  moveLocalStores,
  setLocalStores,
} from './edit/edit-local-stores.js'
export {
  loadModel,
  type ModelNodes,
  readModelNodes,
  restoreModel,
  saveModel,
} from './edit/saved-model.js'
export { type ShardStore, writeModelForStores } from './edit/model-for-stores.js'
export { copyQueue } from './queue/copy-queue.js'
export { queueMarks } from './queue/event-codec.js'
export { LocalQueue, readLoggedEvents } from './queue/local/local-queue.js'
export { inspectRedis, type RedisInspection } from './queue/redis/inspect-redis.js'
export { openQueue } from './queue/open-queue.js'
export { RedisQueue } from './queue/redis/redis-queue.js'
export type {
  Claim,
  ClaimOptions,
  EventQueue,
  ParkedTask,
  QueuedEvent,
  QueueFigures,
  ReplicationQueue,
  Task,
} from './queue/replication-queue.js'
export { closeAll, type Closer, clusterPlaceShape, type OpenCluster, openCluster } from './open-cluster.js'
export { digestOfBucket } from './watch/build-snapshot.js'
export { readCluster, type ClusterWatch, watchCluster } from './watch/watch-cluster.js'
export { watchDaemon } from './watch-daemon.js'
export { registerDaemon } from './register-daemon.js'
export { warnOfSharedHosts } from './edit/plans/shard-warnings.js'
export { addressListSchema, parseServerUrl } from './schema/addresses.js'
export { clusterSecretSchema, type RedisAccessOptions, type ShapeOf } from './schema/option-schemas.js'
export { formatSize } from './schema/format-size.js'
export type { NodeDifferences, RepairRequest, RepairResult, RepairState } from './schema/repair-schemas.js'
export {
  idTextSchema,
  localHost,
  type EpochRecord,
  type MachineRecord,
  unverifiedProblem,
} from './schema/znode-schemas.js'
export { chooseZooKeeperClient } from './tree/zookeeper/choose-client.js'
export type { ClusterTree, OwnMachine } from './tree/cluster-tree.js'
export { FileTree } from './tree/file/file-tree.js'
export { openMemberTree, openTree, type TreeAddress } from './tree/open-tree.js'
export {
  type Checkpoint,
  detectOlderTree,
  hasCheckpoint,
  raiseCheckpoint,
  readCheckpoint,
  saveCheckpoint,
} from './tree/checkpoints.js'
export { keepRestricted } from './keep-restricted.js'
export { keepNode, type HeldNode } from './tree/keep-node.js'
export { takeLock, type TreeLock } from './tree/tree-lock.js'
export { makeFolder, retryOnConflict, writeNode } from './tree/write-node.js'
export { ZooKeeperTree } from './tree/zookeeper/zookeeper-tree.js'
export { WatchedFolder } from './watch/watched-folder.js'
export { treePaths } from './znode-paths.js'
export { type RecordRules, survives, type ZnodeName, znodeTable } from './znode-table.js'
export {
  carriedPaths,
  migrateRecords,
  readCarriedRecords,
  readSubtree,
  rulesOfZnode,
} from './carry-records.js'
export {
  type DroppedOption,
  forgetDroppedOptions,
  readDroppedOptions,
  startOptionsPathOf,
} from './dropped-options.js'
export { changeNode } from './change-node.js'
export { findUnreadableRecords, type UnreadableRecord, UnreadableRecords } from './unreadable-records.js'
export {
  bucketsMapCodec,
  epochRecordCodec,
  machineRecordCodec,
  massDeletionCodec,
  readIfValid,
  repairRequestCodec,
  jsonCodec,
  repairStateCodec,
  shardSizeCodec,
  versionClockCodec,
  ignoreUnreadable,
  readNode,
  withFallback,
} from './znode-codec.js'
export { type NamedStores, nameOfStore } from './name-of-store.js'
export { type KeyActivity, keyActivityCodec, keyIdOf, readKeyActivity } from './key-activity.js'
export type { MassDeletion } from './schema/mass-deletion-schema.js'
export {
  clusterIdOf,
  describeShortfall,
  isMachineRunning,
  type Machine,
  machinesOf,
  shortfallOf,
} from './machines.js'
export {
  labelOfOptionKey,
  type SharedOption,
  sharedOptionKeys,
  sharedOptionLabels,
} from './shared-options.js'
export { type Member, readMemberFile, writeMemberFile } from './tree/member-file.js'
export { queryZooKeeper, type ZooKeeperState } from './tree/zookeeper/query-server.js'
export {
  changeCopyRecord,
  type CopyEntries,
  copyLeaseMsOf,
  type CopyPlan,
  type CopyRecord,
  copyRecordCodec,
  emptyCopyRecord,
  readCopyRecord,
  readLatestCopyRecord,
  reduceCopyRecord,
  syncWithMajority,
} from './copies/copy-record.js'
export {
  planEarlyMiss,
  planJoined,
  planJoining,
  planLost,
  planMissedWrite,
  planOriginals,
  planPromotion,
  planRemounted,
  planRemovals,
  planReturned,
  type ShardNodes,
} from './copies/copy-plans.js'
export {
  acceptDisks,
  changeDiskRecords,
  type DiskDoubt,
  type DiskRecord,
  type DiskRecords,
  doubtOf,
  isRefused,
  readDiskRecords,
  unansweredDoubtOf,
} from './copies/disk-records.js'
export { noteQueuedMisses, recordLoss, recordOtherStore } from './copies/queued-misses.js'
export {
  allNodesOf,
  awaitedSiblingsOf,
  copyEntryOf,
  emptiedStoreOf,
  hasMissedWrites,
  requiredStoresOf,
  type ShardCopies,
  shardCopiesOf,
  siblingsAheadOf,
} from './copies/shard-copies.js'
export {
  judgeCopyRecord,
  migrateConfiguration,
  migratedText,
  raiseCopyRecord,
} from './migrate-configuration.js'
export { describeOwnProcess, refuseOtherProtocols } from './running-processes.js'
