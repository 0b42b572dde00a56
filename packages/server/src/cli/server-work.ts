// The code of the commands of `backpack` that act on a server, and of those that `backpack-cluster` shares with it. The store's package
// has only their descriptions, and loads this entry of the coordinator's build at run time.
import type { Work } from '@backpack/command-line'

/** By the words that select the command. */
export const serverWork = {
  start: async () => (await import('../start/run-start.js')).runStart,
  backup: async () => (await import('../backup/run-backup.js')).runBackup,
  restore: async () => (await import('../backup/run-restore.js')).runRestore,
  takeover: async () => (await import('../takeover/run-takeover.js')).runTakeover,
  migrate: async () => (await import('../takeover/run-migrate.js')).runMigrate,
  status: async () => (await import('../admin/run/status.js')).runStatus,
  retention: async () => (await import('../admin/run/retention.js')).runRetention,
  audit: async () => (await import('../admin/run/audit.js')).runAudit,
  repair: async () => (await import('../admin/run/repair.js')).runRepair,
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
  'bucket etags': async () => (await import('../admin/run/bucket-edits.js')).runBucketEtags,
  'bucket variants': async () => (await import('../admin/run/bucket-edits.js')).runBucketVariants,
  'bucket accept': async () => (await import('../admin/run/bucket-edits.js')).runBucketAccept,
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
  rewind: async () => (await import('../admin/run/rewind.js')).runRewind,
} satisfies Record<string, () => Promise<Work>>

export type WorkName = keyof typeof serverWork
