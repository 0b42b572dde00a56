// Whether a server is backed up, with history, and to a safe place.
import {
  type ClusterSnapshot,
  type ClusterTree,
  isBackupLate,
  readOwnBackupRecords,
} from '@backpack/cluster-model'
import type { Finding } from '@backpack/command-line'
import { generalRemedy } from '@backpack/coordinator/core'
import { isAbsolute, join, resolve } from 'node:path'
import { findRisks } from '../../backup/target-risks.js'
import { dataFiles } from '../../directory/data-directory.js'
import { localStoresIn } from '../../disks/local-stores.js'
import type { ClusterStatus } from '../status/collect-status.js'
import { describeBackup } from '../status/describe-figures.js'

const check = 'backup'

/** Looks at the targets that are directories, as far as they are mounted. */
export async function examineBackupPlaces(
  tree: ClusterTree,
  snapshot: ClusterSnapshot,
  directory: string,
): Promise<Finding[]> {
  const stores = localStoresIn({ snapshot }).map((store) => resolve(directory, store.directory))
  const targets = (await readOwnBackupRecords(tree)).map(({ target }) => target).filter(isAbsolute)
  const risks = await Promise.all(targets.map((target) => findRisks(join(target, dataFiles.backup), stores)))
  return risks.flat().map((risk) => ({ check, state: 'warn', ...risk }))
}

export function examineBackups({ backups, atMs }: ClusterStatus): Finding[] {
  if (backups === undefined) return []
  if (backups.length === 0) {
    const remedy =
      'To back up every night, restart the server with: backpack start --backup-to /backup/photos'
    return [{ check, state: 'warn', says: 'No backup of this server is recorded', remedy }]
  }
  return backups.map((record): Finding => {
    const says = describeBackup(record, atMs)
    if ((record.vanishedObjects ?? 0) > 0)
      return { check, state: 'warn', says, remedy: generalRemedy('OBJECTS_VANISHED', 'server') }
    if (record.damage !== undefined)
      return { check, state: 'warn', says, remedy: generalRemedy('BACKUP_DAMAGED', 'server') }
    if ((record.failedAtMs ?? record.verificationFailedAtMs) !== undefined)
      return { check, state: 'warn', says, remedy: generalRemedy('BACKUP_FAILING', 'server') }
    if (record.isUncertain === true)
      return {
        check,
        state: 'warn',
        says,
        remedy: 'Bring back the other disks, machines and Redis servers, and back up again',
      }
    if (isBackupLate(record, atMs))
      return {
        check,
        state: 'warn',
        says: `${says}. It is late`,
        remedy: 'Run `backpack backup` by hand to see why, or with --forget if the target is no longer used',
      }
    if (record.succeededAtMs === undefined && record.progress === undefined) {
      const remedy = 'Unless the server has just started, its log says why the backup has failed'
      return { check, state: 'warn', says, remedy }
    }
    if (record.lacksKeep !== true) return { check, state: 'ok', says }
    return {
      check,
      state: 'warn',
      says: `${says}. It keeps only the latest state, so deletions reach it`,
      remedy:
        'Keep history: run `backpack backup` once with --keep 7d,4w, or pass --backup-keep 7d,4w to the server',
    }
  })
}
