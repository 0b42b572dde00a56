// The code of the commands of `backpack` that act on a server, and of those that `backpack-cluster` shares with it. The store's package
// has only their descriptions, and loads this entry of the coordinator's build at run time.
import { usageError, type Work } from '@backpack/command-line'
import { codeOf, messageOf } from '@backpack/protocol'

/** By the words that select the command. */
export const serverWork = {
  start: async () => (await import('../start/run-start.js')).runStart,
  backup: async () => (await import('../backup/run-backup.js')).runBackup,
  restore: async () => (await import('../backup/run-restore.js')).runRestore,
  takeover: async () => (await import('../takeover/run-takeover.js')).runTakeover,
  migrate: async () => (await import('../migrate/run-migrate.js')).runMigrate,
  status: async () => (await import('../admin/run/status.js')).runStatus,
  'alarm test': async () => (await import('../admin/run/alarm.js')).runAlarmTest,
  'alarm threshold': async () => (await import('../admin/run/alarm-threshold.js')).runAlarmThreshold,
  'alarm dismiss': async () => (await import('../admin/run/alarm.js')).runAlarmDismiss,
  retention: async () => (await import('../admin/run/retention.js')).runRetention,
  audit: async () => (await import('../admin/run/audit.js')).runAudit,
  repair: async () => (await import('../admin/run/repair.js')).runRepair,
  acl: async () => (await import('../admin/run/acl.js')).runAcl,
  lost: async () => (await import('../admin/run/lost.js')).runLost,
  compact: async () => (await import('../admin/run/compact.js')).runCompact,
  doctor: async () => (await import('../admin/run/doctor.js')).runDoctor,
  undelete: async () => (await import('../admin/run/undelete.js')).runUndelete,
  'bucket add': async () => (await import('../admin/run/bucket-edits.js')).runBucketAdd,
  'bucket list': async () => (await import('../admin/run/bucket.js')).runBucketList,
  'bucket namespaces': async () => (await import('../admin/run/bucket.js')).runBucketNamespaces,
  'bucket grow': async () => (await import('../admin/run/bucket-edits.js')).runBucketGrow,
  'bucket allow': async () => (await import('../admin/run/bucket-edits.js')).runBucketAllow,
  'bucket deny': async () => (await import('../admin/run/bucket-edits.js')).runBucketDeny,
  'bucket cors': async () => (await import('../admin/run/bucket-edits.js')).runBucketCors,
  'bucket object-acls': async () => (await import('../admin/run/bucket-edits.js')).runBucketObjectAcls,
  'bucket etags': async () => (await import('../admin/run/bucket-edits.js')).runBucketEtags,
  'bucket variants': async () =>
    withUsageErrors((await import('../admin/run/bucket-edits.js')).runBucketVariants),
  'bucket apply': async () => (await import('../admin/run/bucket-apply.js')).runBucketApply,
  'bucket remove': async () => (await import('../admin/run/bucket-remove.js')).runBucketRemove,
  'bucket quota': async () => (await import('../admin/run/bucket-quota.js')).runBucketQuota,
  'bucket strip-slashes': async () => (await import('../admin/run/bucket-slashes.js')).runBucketStripSlashes,
  'bucket accept': async () =>
    withUsageErrors((await import('../admin/run/bucket-edits.js')).runBucketAccept),
  'bucket origin': async () => (await import('../admin/run/bucket-origin.js')).runBucketOrigin,
  'bucket notify': async () => (await import('../admin/run/bucket-notify.js')).runBucketNotify,
  'bucket orphans': async () => (await import('../admin/run/bucket-orphans.js')).runBucketOrphans,
  'bucket import': async () => (await import('../admin/run/bucket.js')).runBucketImport,
  'bucket show': async () => (await import('../admin/run/bucket.js')).runBucketShow,
  'key create': async () => (await import('../admin/run/key.js')).runKeyCreate,
  'key list': async () => (await import('../admin/run/key.js')).runKeyList,
  'key revoke': async () => (await import('../admin/run/key.js')).runKeyRevoke,
  'trash list': async () => (await import('../admin/run/trash-list.js')).runTrashList,
  'trash empty': async () => (await import('../admin/run/trash-empty.js')).runTrashEmpty,
  erased: async () => (await import('../admin/run/erased.js')).runErased,
  grow: async () => (await import('../admin/run/disk-add.js')).runGrow,
  'disk list': async () => (await import('../admin/run/disk-add.js')).runDiskList,
  'disk add': async () => (await import('../admin/run/disk-add.js')).runDiskAdd,
  'disk replace': async () => (await import('../admin/run/disk-replace.js')).runDiskReplace,
  'disk remove': async () => (await import('../admin/run/disk-replace.js')).runDiskRemove,
  'machine promote': async () => (await import('../admin/run/machine-promote.js')).runMachinePromote,
  'machine remove': async () => (await import('../admin/run/machine-remove.js')).runMachineRemove,
  rewind: async () => (await import('../admin/run/rewind.js')).runRewind,
  generate: async () => (await import('../admin/run/generate.js')).runGenerate,
  'shard add': async () => (await import('../admin/run/shard.js')).runShardAdd,
  'shard list': async () => (await import('../admin/run/shard.js')).runShardList,
  'shard enable': async () => (await import('../admin/run/shard.js')).runShardEnable,
  'shard disable': async () => (await import('../admin/run/shard.js')).runShardDisable,
  'shard resize': async () => (await import('../admin/run/shard.js')).runShardResize,
  'shard max-age': async () => (await import('../admin/run/shard.js')).runShardMaxAge,
  'queue set': async () => (await import('../admin/run/model.js')).runQueueSet,
  'queue show': async () => (await import('../admin/run/queue.js')).runQueueShow,
  'queue parked': async () => (await import('../admin/run/queue.js')).runQueueParked,
  'queue retry': async () => (await import('../admin/run/queue.js')).runQueueRetry,
  sign: async () => (await import('../admin/run/sign.js')).runSign,
  why: async () => (await import('../admin/run/why.js')).runWhy,
  'bucket check': async () => (await import('../admin/run/check.js')).runCheck,
  'disk set-url': async () => (await import('../admin/run/disk-set-url.js')).runDiskSetUrl,
  import: async () => (await import('../admin/run/import.js')).runImport,
  export: async () => (await import('../admin/run/export.js')).runExport,
  list: async () => (await import('../admin/run/list.js')).runList,
  erase: async () => (await import('../admin/run/erase.js')).runErase,
  du: async () => (await import('../admin/run/du.js')).runDu,
  get: async () => (await import('../admin/run/read-object.js')).runGetObject,
  info: async () => (await import('../admin/run/read-object.js')).runObjectInfo,
} satisfies Record<string, () => Promise<Work>>

export type WorkName = keyof typeof serverWork

/** For a command whose settings the console and a declaration take too. Here an invalid one is a mistake in the command line. */
function withUsageErrors(work: (given: unknown, signal: AbortSignal) => Promise<void>): Work {
  return (given, signal) =>
    work(given, signal).catch((error: unknown) => {
      throw codeOf(error) === 'INVALID_OPTIONS' ? usageError(messageOf(error)) : error
    })
}
