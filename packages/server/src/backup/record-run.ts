// What a run of a backup records in the configuration of its server, for `status` and the alarms.
import {
  type BackupRecord,
  changeBackupRecords,
  readCluster,
  withBackupRecord,
} from '@backpack/cluster-model'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { openServerTree } from '../directory/server-tree.js'
import type { BackupResult, Committed } from './back-up.js'
import type { Generation } from './generations.js'
import { keepsHistory, periodMsOf } from './keep-policy.js'

type Fields = Omit<BackupRecord, 'target'>

/** The records of all targets share one znode. */
const damagedFilesMax = 8

/** Other fields keep their values. Throws the errors of the tree. */
export function recordRun(directory: string, record: BackupRecord): Promise<void> {
  return changeRecords(directory, (records) => withBackupRecord(records, record))
}

/** Only a target that has a record gets the failure, so that a mistyped path raises no alarm. Throws the errors of the tree. */
export function recordFailure(directory: string, target: string): Promise<void> {
  return changeRecords(directory, (records) => {
    const [found, ...others] = recordsOfTarget(records, target)
    if (found === undefined || others.length > 0) return records
    return withBackupRecord(records, { ...found, failedAtMs: Date.now() })
  })
}

/** `target` is the ID of a target, or what was given to a command. Several services may have the same S3 location. */
export function recordsOfTarget(records: readonly BackupRecord[], target: string): BackupRecord[] {
  const onS3 = `${target.replace(/\/$/, '')}/ at `
  return records.filter(({ target: id }) => id === target || id === resolve(target) || id.startsWith(onS3))
}

async function changeRecords(
  directory: string,
  change: (records: readonly BackupRecord[]) => readonly BackupRecord[],
): Promise<void> {
  const path = join(directory, dataFiles.model)
  // A single store has no configuration.
  if (!existsSync(path)) return
  await using tree = await openServerTree(path)
  // The backups of a removed machine would be reported as late for ever.
  if (tree.machine !== undefined && (await readCluster(tree)).setup === 'daemons') return
  await changeBackupRecords(tree, change)
}

export function fieldsOfCommit({ contents, generations, held, isAllNew }: Committed): Fields {
  const succeededAtMs = Date.parse(contents.createdAt)
  return {
    succeededAtMs,
    failedAtMs: undefined,
    progress: undefined,
    generations,
    isUncertain: contents.isUncertain,
    lacksKeep: contents.keep === undefined,
    keepsMs: keepsHistory(contents.keep) ? periodMsOf(contents.keep) : undefined,
    isKeepChosen: contents.keep?.isChosen || undefined,
    vanishedObjects: countVanished(held) || undefined,
    ...(isAllNew && { verifiedAtMs: succeededAtMs, isSampled: undefined, verificationFailedAtMs: undefined }),
  }
}

/** A target with damage does not count as verified. */
export function fieldsOfVerification({
  verification,
  damaged,
}: Pick<BackupResult, 'verification' | 'damaged'>): Fields {
  const { completeSinceMs, isSampled, pass } = verification
  if (damaged?.length !== 0) return { verifying: undefined, verifiedAtMs: undefined, isSampled: undefined }
  return {
    verifying: pass && { sinceMs: pass.sinceMs, share: Number(pass.share.toFixed(4)) },
    ...(completeSinceMs !== undefined && { verifiedAtMs: completeSinceMs, isSampled }),
  }
}

/** What the run has not looked at keeps its recorded value. */
export function fieldsOfProblems({ verification, verificationOutcome, damaged }: BackupResult): Fields {
  const fields: Fields = {}
  if (verificationOutcome !== 'skipped')
    fields.verificationFailedAtMs = verificationOutcome === 'failed' ? Date.now() : undefined
  if (damaged !== undefined) {
    const generationsAtMs = damaged.map(({ generation }) => generation.createdAtMs)
    const files = verification.damaged.slice(0, damagedFilesMax)
    fields.damage = damaged.length === 0 ? undefined : { generationsAtMs, files }
  }
  return fields
}

export function countVanished(held: readonly Generation[]): number {
  return held.reduce((sum, { contents }) => sum + (contents?.vanished?.objects ?? 0), 0)
}
