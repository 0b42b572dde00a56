// What a run of a backup records in the configuration of its server, for `status` and the alarms.
import {
  type BackupRecord,
  changeBackupRecords,
  readCluster,
  runsStores,
  withBackupRecord,
} from '@backpack/cluster-model'
import { join } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { openServerTree } from '../directory/server-tree.js'
import type { BackupResult, Committed } from './back-up.js'
import type { Generation } from './generations.js'

type Fields = Omit<BackupRecord, 'target'>

/** Other fields keep their values. Throws the errors of the tree. */
export async function recordRun(directory: string, record: BackupRecord): Promise<void> {
  await using tree = await openServerTree(join(directory, dataFiles.model))
  // The backups of a removed machine would be reported as late for ever.
  if (tree.machine !== undefined && !runsStores(await readCluster(tree))) return
  await changeBackupRecords(tree, (records) => withBackupRecord(records, record))
}

export function fieldsOfCommit({ contents, generations, held, isAllNew }: Committed): Fields {
  const succeededAtMs = Date.parse(contents.createdAt)
  return {
    succeededAtMs,
    progress: undefined,
    generations,
    isUncertain: contents.isUncertain,
    lacksKeep: contents.keep === undefined,
    vanishedObjects: countVanished(held) || undefined,
    ...(isAllNew && { verifiedAtMs: succeededAtMs }),
  }
}

export function fieldsOfVerification({ verification }: Pick<BackupResult, 'verification'>): Fields {
  const { completeSinceMs, pass } = verification
  return {
    verifying: pass && { sinceMs: pass.sinceMs, share: Number(pass.share.toFixed(4)) },
    ...(completeSinceMs !== undefined && { verifiedAtMs: completeSinceMs }),
  }
}

export function countVanished(held: readonly Generation[]): number {
  return held.reduce((sum, { contents }) => sum + (contents?.vanished?.objects ?? 0), 0)
}
