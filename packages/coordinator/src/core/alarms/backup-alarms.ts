// The failures and the damage that the runs of a backup have recorded. Pure.
import { type BackupRecord, nameOfTarget } from '@backpack/cluster-model'
import { countOf, formatTime } from '@backpack/system'
import { raise, type RaisedAlarm } from './alarm.js'

export function alarmsOfTarget(record: BackupRecord): RaisedAlarm[] {
  const { failedAtMs, verificationFailedAtMs, damage } = record
  const target = nameOfTarget(record)
  const alarms: RaisedAlarm[] = []
  const atMs = failedAtMs ?? verificationFailedAtMs
  if (atMs !== undefined) {
    const work = failedAtMs === undefined ? 'verification of the backup in' : 'backup to'
    alarms.push(raise('BACKUP_FAILING', `The ${work} ${target} failed at ${formatTime(atMs)}`, { target }))
  }
  if (damage !== undefined) {
    const generations = countOf(damage.generationsAtMs.length, 'damaged generation')
    const isLatest = damage.generationsAtMs.includes(record.succeededAtMs ?? 0)
    const message = `The backup in ${target} has ${generations}${isLatest ? ', including the latest' : ''}`
    alarms.push(raise('BACKUP_DAMAGED', message, { target }))
  }
  return alarms
}
