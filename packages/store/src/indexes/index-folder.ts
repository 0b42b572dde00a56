// Opens an index of a store, or creates an empty one if the existing one does not match the volumes: they were restored from a
// copy, some were removed without its knowledge, or the index is damaged.
import { isShortage } from '@backpack/protocol'
import { privateDirectoryMode } from '@backpack/system'
import type { ClassicLevel } from 'classic-level'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { nodeDiskFiles } from '../engine/disk/disk-files.js'
import { replaceFile } from '../engine/disk/replace-file.js'
import { IndexDamaged, type Mark } from './checkpoints.js'
import type { IndexKind, IndexTable } from './index-kind.js'
import { TableCheck, type TablePaths } from './table-check.js'

/** This much of the newest tables is verified before the first query, and the rest afterwards. */
const verifiedAtStartBytes = 64 * 1024 * 1024

export interface OpenFolder<Query, Result> {
  readonly table: IndexTable<Query, Result>
  /** Has the table files that are not verified yet. */
  readonly check: TableCheck
}

export interface KnownVolume {
  readonly id: number
  /** The salt of the volume. For a copy, also which one it is. */
  readonly identity: string
  /** Where its last needle ended when the store was opened, or later. */
  readonly endBytes: number
  /** How long its index log is. All of that is written. */
  readonly logBytes: number
}

export interface IndexFolder {
  /** Such as `DIR/names`. */
  readonly path: string
  /** The UUID of the store. */
  readonly uuid: string
}

export interface FolderOptions<Query, Result> extends IndexFolder {
  readonly Level: typeof ClassicLevel
  readonly kind: IndexKind<Query, Result>
  /** `DIR/volumes` */
  readonly volumesPath: string
  /** The tables need no check. */
  readonly isVerified?: boolean | undefined
}

/** Without this file, an index is ignored. */
export function identityPath(path: string): string {
  return join(path, 'index.json')
}

/** Makes the next start rebuild the index. It works even on a full disk. */
export async function disown(path: string): Promise<void> {
  await nodeDiskFiles.remove(identityPath(path))
  await nodeDiskFiles.syncDirectory(path)
}

/** Throws the errors of LevelDB and the disk. */
export async function openFolder<Query, Result>(
  folder: FolderOptions<Query, Result>,
  volumes: readonly KnownVolume[],
  onDamage: (error: unknown) => void,
): Promise<OpenFolder<Query, Result>> {
  const present = await openPresent(folder, volumes).catch((error: unknown) => {
    if (!isDamage(error)) throw error
    onDamage(error)
    return undefined
  })
  if (present !== undefined && fits(present.table.checkpoints, volumes)) return present
  await present?.table.checkpoints.database.close()
  return { table: await makeTable(folder, volumes), check: new TableCheck(tablePaths(folder)) }
}

async function openPresent<Query, Result>(
  folder: FolderOptions<Query, Result>,
  volumes: readonly KnownVolume[],
): Promise<OpenFolder<Query, Result> | undefined> {
  const text = await fs.readFile(identityPath(folder.path), 'utf8').catch((error: unknown) => {
    // A shortage passes, and must not cause a rebuild.
    if (isShortage(error)) throw error
    return ''
  })
  if (text !== identityText(folder)) return undefined
  const paths = tablePaths(folder)
  const check = folder.isVerified === true ? new TableCheck(paths) : await TableCheck.prepare(paths)
  const table = await folder.kind.open({
    ...folder,
    volumes,
    path: paths.level,
    logBytes: logBytesOf(volumes),
  })
  try {
    await check.verify(verifiedAtStartBytes)
    return { table, check }
  } catch (error) {
    await table.checkpoints.database.close()
    throw error
  }
}

async function makeTable<Query, Result>(
  folder: FolderOptions<Query, Result>,
  volumes: readonly KnownVolume[],
): Promise<IndexTable<Query, Result>> {
  const { path } = folder
  await fs.mkdir(path, { recursive: true, mode: privateDirectoryMode })
  await disown(path)
  const { level, unchecked } = tablePaths(folder)
  for (const directory of [level, unchecked]) await fs.rm(directory, { recursive: true, force: true })
  const table = await folder.kind.open({ ...folder, volumes, path: level, logBytes: logBytesOf(volumes) })
  try {
    await table.checkpoints.addVolumes(volumes)
    await replaceFile(nodeDiskFiles, {
      directory: path,
      path: identityPath(path),
      text: identityText(folder),
    })
    return table
  } catch (error) {
    await table.checkpoints.database.close()
    throw error
  }
}

function logBytesOf(volumes: readonly KnownVolume[]): number {
  return volumes.reduce((sum, { logBytes }) => sum + logBytes, 0)
}

function tablePaths({ path }: IndexFolder): TablePaths {
  return { level: join(path, 'level'), unchecked: join(path, 'unchecked') }
}

function identityText({ uuid, kind }: FolderOptions<never, unknown>): string {
  return `${JSON.stringify({ format: kind.format, store: uuid })}\n`
}

/** Whether all that the index has read is still there, and nothing was removed that it has not read. */
export function fits(
  { marks, volumeIdMax }: { readonly marks: ReadonlyMap<number, Mark>; readonly volumeIdMax: number },
  volumes: readonly Omit<KnownVolume, 'logBytes'>[],
): boolean {
  const present = new Map(volumes.map((volume) => [volume.id, volume]))
  for (const [id, { identity, coversToBytes }] of marks) {
    const volume = present.get(id)
    if (volume?.identity !== identity || coversToBytes > volume.endBytes) return false
  }
  const later = volumes.filter(({ id }) => id > volumeIdMax)
  return later.length === Math.max(0, ...volumes.map(({ id }) => id - volumeIdMax))
}

/** Missing files count, and tables that are shorter than LevelDB has noted. Other errors, such as a full disk, leave the index as it is. */
export function isDamage(error: unknown): boolean {
  if (error instanceof IndexDamaged) return true
  const { message = '', cause } = error as Error
  return (
    /corruption|no such file|\.ldb: invalid argument/i.test(message) ||
    (cause instanceof Error && isDamage(cause))
  )
}
