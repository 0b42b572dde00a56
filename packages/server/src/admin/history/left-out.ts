// A rewind from a backup keeps the deletions from before its time. This says which saved objects it leaves out, and how to restore them.
import type { RewindReport } from '@backpack/coordinator/core'
import { countOf, formatLocalTime } from '@backpack/system'
import type { OpenSavedBucket } from '../../backup/names/saved-bucket.js'
import { type TargetArguments, targetWords } from '../../backup/open-target.js'
import type { CoreArguments } from '../cluster-options.js'
import { commandText, folderText } from '../command-text.js'

export interface SearchedBackup extends OpenSavedBucket {
  /** Plans the rewind of the same folder to the time of another generation. Undefined if that fails. */
  readonly planAt: (atMs: number) => Promise<RewindReport | undefined>
}

/** `command` plans a rewind to the generation of `backupAtMs`, which restores the deleted objects and reverts the overwritten ones. */
export interface LeftOutAdvice {
  readonly deleted: number
  readonly overwritten: number
  readonly backupAtMs: number
  readonly command: string
}

interface Arguments extends CoreArguments, TargetArguments {
  readonly folder: { readonly bucket: string; readonly prefix: string }
  readonly fromBackup?: string | undefined
}

/** Undefined if no such object is found. An earlier generation costs another plan, so only one is tried, and only as a last resort. */
export async function findLeftOut(
  args: Arguments,
  from: SearchedBackup,
  report: RewindReport,
): Promise<LeftOutAdvice | undefined> {
  const { folder, fromBackup = '' } = args
  const advise = (backupAtMs: number, deleted: number, overwritten: number) => {
    const words = ['rewind', folderText(folder.bucket, folder.prefix), '--to', formatLocalTime(backupAtMs)]
    const command = commandText(args, [...words, '--from-backup', fromBackup, ...targetWords(args)])
    return deleted === 0 ? undefined : { deleted, overwritten, backupAtMs, command }
  }
  const { deleted = 0, overwritten = 0, lastDeletionMs = 0 } = report.leftOut ?? {}
  const earlierMs = from.earlierMs.find((atMs) => atMs < lastDeletionMs)
  if (deleted > 0 || !isIdle(report) || earlierMs === undefined)
    return advise(from.createdAtMs, deleted, overwritten)
  const plan = await from.planAt(earlierMs)
  return plan && advise(earlierMs, plan.restored, plan.reverted)
}

export function describeLeftOut(
  report: RewindReport,
  from: SearchedBackup | undefined,
  advice: LeftOutAdvice | undefined,
): string[] {
  if (advice === undefined)
    return isIdle(report) && from !== undefined && from.earlierMs.length > 0
      ? [
          'Objects that were deleted before that backup are left out. An earlier generation may have them: `backpack restore --list` shows the times to give as --to.',
        ]
      : []
  const { deleted, overwritten, backupAtMs, command } = advice
  return [
    `Left out: the backup of ${formatLocalTime(backupAtMs)} has ${countOf(deleted, 'object')} that ${deleted === 1 ? 'was' : 'were'} deleted since. To plan the rewind that restores such objects, run:`,
    `  ${command}`,
    `It undoes intended deletions too, and also reverts ${countOf(overwritten, 'object')} whose content, metadata or ACL has changed since that backup. Later uploads under new names stay.`,
  ]
}

function isIdle({ restored, reverted, deleted }: RewindReport): boolean {
  return restored + reverted + deleted === 0
}
