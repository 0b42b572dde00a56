// Migrates a configuration that a release from 1.0.0 to 1.7.0 has written. Every step can be repeated, and /format is written last, so
// the migration can be killed at any line. See docs/design/formats/migration.md.
import { ClusterError, unreportedProtocol } from '@backpack/protocol'
import { parseJson, replacePrivateFile } from '@backpack/system'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { changeNode } from './change-node.js'
import { copyRecordCodec, emptyCopyRecord, readCopyRecord, reduceCopyRecord } from './copies/copy-record.js'
import { takeEditLock, type WaitOptions } from './edit-lock.js'
import { formerQueueOwner } from './queue/local/former-locks.js'
import { otherProtocolError, refuseOtherProtocols } from './running-processes.js'
import { migrateBuckets } from './schema/migrate-buckets.js'
import { isRunByStart } from './schema/znode-schemas.js'
import type { ClusterTree } from './tree/cluster-tree.js'
import { retryOnConflict, writeNode } from './tree/write-node.js'
import {
  epochRecordCodec,
  formatCodec,
  ignoreUnreadable,
  machineRecordCodec,
  readIfValid,
  serversMapCodec,
} from './znode-codec.js'
import { treePaths } from './znode-paths.js'

/** The same as the `formatVersion` of the file that holds such a configuration. */
const format = 3

/**
 * Call it before a daemon registers. Throws PROTOCOL_MISMATCH while a daemon of 1.x uses the configuration, and if a later release has
 * migrated it. Then nothing has changed. Also throws EDIT_LOCKED and the errors of the tree.
 */
export async function migrateConfiguration(tree: ClusterTree, options: WaitOptions = {}): Promise<void> {
  if (await isMigrated(tree)) return
  const lock = await takeEditLock(tree, options)
  try {
    await migrateUnderLock(tree, options)
  } finally {
    await lock.release()
  }
}

/** The same for a caller that holds the edit lock. Returns false if there was nothing to do. */
export async function migrateUnderLock(tree: ClusterTree, options: WaitOptions): Promise<boolean> {
  if (await isMigrated(tree)) return false
  await refuseOtherProtocols(tree, options)
  // A server registers only after it has opened its disks, but it locks its queue first.
  const pid = tree.file === undefined ? undefined : await formerQueueOwner(join(tree.file.path, '../queue'))
  if (pid !== undefined) throw otherProtocolError(`Process ${pid}`, unreportedProtocol)
  await keepCopy(tree)
  if (tree.file === undefined) await raiseCopyRecord(tree)
  await judgeCopyRecord(tree)
  await retryOnConflict(async () => {
    const { node, migrated } = await readBuckets(tree)
    if (node !== undefined && migrated !== undefined)
      await tree.set(treePaths.bucketsMap, migrated, node.version)
  })
  await writeNode(tree, treePaths.format, formatCodec.encode({ format }))
  return true
}

/** The text of a znode as the migration leaves it, for a configuration that is only read. Pure. */
export function migratedText(path: string, text: string): string {
  const json = path === treePaths.bucketsMap ? parseJson(text) : undefined
  const migrated = migrateBuckets(json)
  return migrated === json ? text : JSON.stringify(migrated)
}

/**
 * Empties the record of current copies if 1.4.0 has run since it was written, because that release acknowledges writes without it. The
 * releases 1.5.0 to 1.7.0 set `keepsCopies` in the records of machines and epochs, and 1.4.0 rewrites those without it. A command that
 * uses the stores without a migration calls this too.
 */
export async function judgeCopyRecord(tree: ClusterTree): Promise<void> {
  if (await isMigrated(tree)) return
  // An unreadable record stops the start, until the owner discards it.
  const entries = Object.entries((await readCopyRecord(tree).catch(ignoreUnreadable))?.stores ?? {})
  if (entries.length === 0) return
  const servers = await readIfValid(tree, treePaths.serversMap, serversMapCodec)
  const machines = new Set([...(servers?.values() ?? [])].flatMap(({ machine }) => machine?.id ?? []))
  const records = await Promise.all([
    ...[...machines].map((id) => readIfValid(tree, `${treePaths.machines}/${id}`, machineRecordCodec)),
    ...entries
      .filter(([, { state }]) => state !== 'new')
      .map(([id]) => readIfValid(tree, `${treePaths.lineage}/${id}`, epochRecordCodec)),
  ])
  // Separate daemons of 1.x did not keep a record that they had inherited.
  const isInherited = servers !== undefined && ![...servers.values()].some(isRunByStart)
  if (isInherited || records.some((record) => record !== undefined && record['keepsCopies'] !== true))
    await reduceCopyRecord(tree, () => ({}))
}

/**
 * Gives the record of current copies in ZooKeeper a format that 1.x refuses. A machine that returns with 1.5.0 to 1.7.0 then does not
 * start. Otherwise it would take this release for 1.4.0, and empty the record. An unreadable record has the same effect, and stays.
 */
export async function raiseCopyRecord(tree: ClusterTree): Promise<void> {
  await changeNode(tree, treePaths.currentCopies, copyRecordCodec, (record = emptyCopyRecord) => ({
    ...record,
    format: 2 as const,
  })).catch(ignoreUnreadable)
}

async function isMigrated(tree: ClusterTree): Promise<boolean> {
  const found = (await readIfValid(tree, treePaths.format, formatCodec))?.format ?? 0
  if (found <= format) return found === format
  const message = `A later version of Backpack has migrated the configuration to format ${found}. Install that version`
  throw new ClusterError('PROTOCOL_MISMATCH', message)
}

/** A repeated migration must not replace the copy with what the first attempt has written. */
async function keepCopy(tree: ClusterTree): Promise<void> {
  const { node, migrated } = await readBuckets(tree)
  if (tree.file === undefined) {
    if (node !== undefined && migrated !== undefined)
      await writeNode(tree, treePaths.beforeUpgrade + treePaths.bucketsMap, node.data)
    const record = await readCopyRecord(tree).catch(ignoreUnreadable)
    if (record?.format === 1 && record.revision > 0)
      await writeNode(tree, treePaths.beforeUpgrade + treePaths.currentCopies, copyRecordCodec.encode(record))
  } else if (node === undefined ? tree.file.formatVersion < format : migrated !== undefined) {
    const { path } = tree.file
    await replacePrivateFile(`${path}.before-upgrade`, await readFile(path))
  }
}

/** `migrated` is undefined unless the znode has format 1. */
async function readBuckets(tree: ClusterTree) {
  const node = await tree.get(treePaths.bucketsMap)
  const text = node?.data.toString() ?? ''
  const migrated = migratedText(treePaths.bucketsMap, text)
  return { node, migrated: migrated === text ? undefined : Buffer.from(migrated) }
}
