// `backpack backup --forget`. It changes only the server's records, so it needs neither the target nor its key.
import { type BackupRecord, changeBackupRecords } from '@backpack/cluster-model'
import { countOf } from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { dataFiles } from '../directory/data-directory.js'
import { openServerTree } from '../directory/server-tree.js'
import { refuse } from './problems.js'
import { recordsOfTarget } from './record-run.js'

export interface ForgetOptions {
  readonly directory: string
  /** As it was given to a backup, or as `status` shows it. */
  readonly target: string
  readonly force: boolean
}

/** Returns the ID of the target. */
export async function forgetTarget(options: ForgetOptions): Promise<string> {
  const path = join(options.directory, dataFiles.model)
  if (!existsSync(path))
    refuse(`${options.directory} is not the directory of a server`, 'Only a server records its targets.')
  await using tree = await openServerTree(path)
  let forgotten = ''
  await changeBackupRecords(tree, (records) => {
    forgotten = chooseForgotten(records, options)
    return records.filter(({ target }) => target !== forgotten)
  })
  return forgotten
}

function chooseForgotten(records: readonly BackupRecord[], { target, force }: ForgetOptions): string {
  const [found, ...others] = recordsOfTarget(records, target)
  if (found === undefined || others.length > 0)
    refuse(
      `The server has ${found === undefined ? 'no record' : 'several records'} of ${target}`,
      `Give one of its targets: ${records.map((record) => `'${record.target}'`).join(', ') || '(none)'}.`,
    )
  if (found.scheduledSinceMs !== undefined)
    refuse(`The server backs up to ${target} every night`, 'First start it without this --backup-to.')
  if ((found.vanishedObjects ?? 0) > 0 && !force)
    refuse(
      `${target} has the only copy of ${countOf(found.vanishedObjects ?? 0, 'object')}`,
      'Restore them with `backpack rewind BUCKET --to now --from-backup TARGET`, and back up again. --force forgets the target anyway.',
    )
  return found.target
}
