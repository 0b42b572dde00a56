// Migrates a store's directory that a release from 1.0.0 to 1.7.0 has written. No volume changes. Every step can be repeated, and the
// format number is raised last, so the migration can be killed at any line. See docs/design/formats/migration.md.
import { type DaemonLog, isDiskFull, parseJson } from '@backpack/system'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DiskFiles } from '../disk/disk-files.js'
import { replaceFile } from '../disk/replace-file.js'
import { directoryFormat, type StoreIdentity, volumesDirectory, writeIdentity } from './open-directory.js'

/** An empty file in `volumes/`. Up to 1.2.0, a store drops versions without updating history.json, but it also removes this file. */
const historyMarkerName = '00000000.index.history.tmp'

interface MigrationOptions {
  readonly path: string
  readonly files: DiskFiles
  readonly log: DaemonLog
  /** False: the format number stays. */
  readonly migrates?: boolean | undefined
}

/**
 * Call it with the directory's lock, which also keeps out every earlier release. Returns the temporary files in `volumes/` that the
 * directory still needs. On a full disk the store opens in its former format. Throws the other errors of the disk.
 */
export async function migrateDirectory(
  identity: StoreIdentity,
  { path, files, log, migrates = true }: MigrationOptions,
): Promise<readonly string[]> {
  if (identity.formatVersion === directoryFormat) return []
  try {
    if (existsSync(join(path, 'history.json')) && hasStaleHistory(path)) {
      await files.rename(join(path, 'history.json'), join(path, 'history.json.before-upgrade'))
      await files.syncDirectory(path)
    }
    if (!migrates) return [historyMarkerName]
    const text = readFileSync(join(path, 'store.json'), 'utf8')
    await replaceFile(files, { directory: path, path: join(path, 'store.json.before-upgrade'), text })
    await writeIdentity(path, { ...identity, formatVersion: directoryFormat }, files)
    log.info({ path, formatVersion: directoryFormat }, 'the store was migrated')
    return []
  } catch (err) {
    if (!isDiskFull(err)) throw err
    log.warn({ err }, 'the store could not be migrated; the next start tries again')
    return [historyMarkerName]
  }
}

/** Whether history.json may claim versions that are gone. Only a directory that is not migrated can have such a file. */
export function hasStaleHistory(path: string): boolean {
  if (existsSync(join(volumesDirectory(path), historyMarkerName))) return false
  const file = join(path, 'store.json')
  const identity = existsSync(file) ? (parseJson(readFileSync(file, 'utf8')) as StoreIdentity | null) : null
  return identity?.formatVersion !== directoryFormat
}
