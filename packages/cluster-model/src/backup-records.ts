// The znode in which backups record their results. It is no part of a saved model, so a restored server inherits none of it.
// Each member changes only its own records, and a failure creates none.
import * as z from 'zod'
import { changeNode } from './change-node.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { ignoreUnreadable, jsonCodec, readNode, type ZnodeCodec } from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** Beyond this, the targets that were used longest ago are forgotten, unless they are scheduled. */
const recordsMax = 32
/** A nightly backup may take half a day. */
const lateAfterMsDefault = 36 * 3_600_000

/** A time that is further ahead comes from a wrong clock. */
const aheadMsMax = 300_000

const recordSchema = z.object({
  /** An absolute path, or an S3 location with its endpoint. */
  target: z.string(),
  /** In a cluster: the member that makes the backup, whose paths these are. */
  machine: z.object({ id: z.string(), host: z.string() }).optional(),
  /** The last run could not prove that the disks of its member were current. */
  isUncertain: z.boolean().optional(),
  /** The time of the state that the last successful run has saved. */
  succeededAtMs: z.number().optional(),
  /** Every file of the target has been verified since then. */
  verifiedAtMs: z.number().optional(),
  /** That verification has downloaded only a sample, and has relied on the checksums of the service for the other files. */
  isSampled: z.boolean().optional(),
  /** When a run last failed. The next run that saves a state removes the field. */
  failedAtMs: z.number().optional(),
  /** When an error last stopped a verification. Only a run that verifies without an error removes the field. */
  verificationFailedAtMs: z.number().optional(),
  /** The damage that the last run could not repair. A record with it has neither `verifiedAtMs` nor `verifying`. */
  damage: z
    .object({
      /** The times of the generations that cannot be restored completely. */
      generationsAtMs: z.array(z.number()),
      /** A few of the damaged files, for the case that the target loses its own list of them. */
      files: z.array(z.object({ volume: z.string(), sha256: z.string() })),
    })
    .optional(),
  /** The verification in progress: the share of the target, from 0 to 1, that it has done since it began. */
  verifying: z.object({ sinceMs: z.number(), share: z.number() }).optional(),
  /** The progress of the run that is copying, as it last reported at `atMs`. */
  progress: z
    .object({
      doneBytes: z.number(),
      totalBytes: z.number(),
      atMs: z.number(),
      endsAtMs: z.number().optional(),
    })
    .optional(),
  generations: z.number().optional(),
  /** The target keeps only the latest state, although nobody has chosen that. */
  lacksKeep: z.boolean().optional(),
  /** How long the target keeps a generation, if it keeps any. */
  keepsMs: z.number().optional(),
  /** The owner has chosen that, so an erasure period does not shorten it. */
  isKeepChosen: z.boolean().optional(),
  /** How many objects have vanished from the server, and are only in generations that the target holds for them. */
  vanishedObjects: z.number().optional(),
  /** 0: never. */
  lateAfterMs: z.number().optional(),
  /** Set while the server runs this backup itself. */
  scheduledSinceMs: z.number().optional(),
})
const recordsCodec = jsonCodec(z.object({ format: z.literal(1), targets: z.array(recordSchema) }))

export type BackupRecord = z.output<typeof recordSchema>

export const backupRecordsCodec: ZnodeCodec<BackupRecord[]> = {
  // An empty znode is a stored form of no records.
  decode: (path, data) => (data.length === 0 ? [] : recordsCodec.decode(path, data).targets),
  encode: (targets) => recordsCodec.encode({ format: 1, targets }),
}

/** The latest success comes first, after a schedule that has had none. Throws MODEL_INVALID, TREE_AWAY and TREE_CLOSED. */
export async function readBackupRecords(tree: ClusterTree): Promise<BackupRecord[]> {
  return (await readNode(tree, treePaths.backups, backupRecordsCodec)) ?? []
}

/** The records of this machine. An unreadable znode gives none, because it must prevent neither a start nor a backup. */
export async function readOwnBackupRecords(tree: ClusterTree): Promise<BackupRecord[]> {
  const records = (await readBackupRecords(tree).catch(ignoreUnreadable)) ?? []
  return records.filter(({ machine }) => machine?.id === tree.machine?.id)
}

/** Members may have targets with the same path. */
export function nameOfTarget({ target, machine }: BackupRecord): string {
  return machine === undefined ? target : `${target} of ${machine.host}`
}

/** `change` gets the records of one member, by default this one. Writes nothing if it returns the same values. Throws like changeNode(). */
export async function changeBackupRecords(
  tree: ClusterTree,
  change: (records: readonly BackupRecord[]) => readonly BackupRecord[],
  member: BackupRecord['machine'] = tree.machine,
): Promise<void> {
  const machine = member && { id: member.id, host: member.host }
  const isOwn = (record: BackupRecord) => record.machine?.id === machine?.id
  const nowMs = Date.now()
  const rank = ({ succeededAtMs }: BackupRecord) =>
    isInFuture(succeededAtMs, nowMs) ? 0 : (succeededAtMs ?? Number.MAX_SAFE_INTEGER)
  await changeNode(tree, treePaths.backups, backupRecordsCodec, (present = []) => {
    const own = change(present.filter(isOwn)).map((record) => ({ ...record, machine }))
    const targets = [...own, ...present.filter((record) => !isOwn(record))]
      .filter(
        ({ succeededAtMs, scheduledSinceMs, progress }) =>
          (succeededAtMs ?? scheduledSinceMs ?? progress) !== undefined,
      )
      .toSorted((one, other) => rank(other) - rank(one))
      .filter(({ scheduledSinceMs }, at) => at < recordsMax || scheduledSinceMs !== undefined)
    return describe(targets) === describe(present) ? undefined : targets
  })
}

/** Adds the record of the target if there is none. */
export function withBackupRecord(records: readonly BackupRecord[], changed: BackupRecord): BackupRecord[] {
  const old = records.find(({ target }) => target === changed.target)
  return [{ ...old, ...changed }, ...records.filter((record) => record !== old)]
}

export function lastBackupAtMs(records: readonly BackupRecord[]): number | undefined {
  return records.find(({ succeededAtMs }) => succeededAtMs !== undefined)?.succeededAtMs
}

/** Each target is judged alone, until it is forgotten. */
export function isBackupLate(record: BackupRecord, nowMs: number): boolean {
  const { succeededAtMs, scheduledSinceMs, lateAfterMs = lateAfterMsDefault } = record
  const sinceMs = succeededAtMs ?? scheduledSinceMs ?? record.progress?.atMs ?? nowMs
  // A backup that is dated in the future may be of any age.
  return lateAfterMs > 0 && (nowMs - sinceMs > lateAfterMs || isInFuture(sinceMs, nowMs))
}

export function isInFuture(timeMs: number | undefined, nowMs: number): boolean {
  return timeMs !== undefined && timeMs > nowMs + aheadMsMax
}

/** The same for the same records, whatever the order of their fields. */
function describe(records: readonly BackupRecord[]): string {
  return JSON.stringify(records.map((record) => recordSchema.parse(record)))
}
