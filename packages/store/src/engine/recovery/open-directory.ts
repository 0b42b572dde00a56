// Finds what is in a data directory and opens its volumes. docs/design/formats/store-directory.md lists the files.
import { closeToOthers, ifMissing, privateDirectoryMode, retentionSchema } from '@backpack/system'
import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { type Retention, storeUuidPattern } from '@backpack/protocol'
import { incomingDirectory } from '../blob/incoming/body-receiver.js'
import type { DiskFiles } from '../disk/disk-files.js'
import { replaceFile } from '../disk/replace-file.js'
import { StoreError } from '../../errors.js'
import { hashKeyBytes } from '../key-map/name-hash.js'
import { erasureLogName } from '../volume/erasure-log.js'
import { IndexLogReader, salvageRecords, sharedWindow } from '../volume/index-log-reader.js'
import { removedBytesName } from '../volume/removed-bytes.js'
import { decodeSuperblock, superblockBytes } from '../volume/superblock.js'
import type { Volume } from '../volume/volume.js'
import {
  indexFileName,
  indexFilePattern,
  sealFileName,
  volumeFileName,
  volumeFilePattern,
} from '../volume/volume-file.js'
import { LossRecorder } from './loss-recorder.js'
import { readSeal, type RecoverOptions, type RecoveryReport, recoverVolume } from './recover-volume.js'

export const directoryFormat = 3

const identitySchema = z.object({
  /** The lower numbers have the same fields, and belong to a directory that is not migrated. */
  formatVersion: z.literal([1, 2, directoryFormat]),
  /** This becomes the low bits of the versions that this store assigns. */
  storeId: z.int().min(0).max(65_535),
  /** Signatures name the store by it. A store without one gets one when it is opened for writing. */
  uuid: z.string().regex(storeUuidPattern).optional(),
  hashKey: z.string().regex(/^[0-9a-f]{16}$/),
  createdAt: z.string(),
  /** The newest setting that the store has received from its cluster. */
  retention: retentionSchema.optional(),
})

export type StoreIdentity = z.output<typeof identitySchema>

export function volumesDirectory(path: string): string {
  return join(path, 'volumes')
}

export function variantsDirectory(path: string): string {
  return join(path, 'sizes')
}

/**
 * Reads the identity of a store. If `writable` is set, it makes a store.json if there is none, and adds a UUID if that is missing.
 * Throws FORMAT_UNKNOWN.
 */
export async function readIdentity(path: string, options: RecoverOptions): Promise<StoreIdentity> {
  const { files, writable } = options
  const identityPath = join(path, 'store.json')
  try {
    const json = JSON.parse(await fs.readFile(identityPath, 'utf8')) as object
    const parsed = identitySchema.safeParse(json)
    if (parsed.success && writable && parsed.data.uuid === undefined) {
      return await addUuid(path, { ...json, ...parsed.data }, options)
    }
    if (parsed.success) return parsed.data
    throw new StoreError(
      'FORMAT_UNKNOWN',
      `${identityPath} is damaged, or was written by a later version of Backpack`,
      {
        cause: parsed.error,
      },
    )
  } catch (error) {
    if (error instanceof SyntaxError) {
      throw new StoreError(
        'FORMAT_UNKNOWN',
        `${identityPath} is not valid JSON; remove it to have it recreated`,
        {
          cause: error,
        },
      )
    }
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
  if (!writable) {
    const why = existsSync(join(path, 'cluster.json'))
      ? `it is the data directory of a server, whose stores are its disks or ${join(path, 'store-1')}`
      : 'it has no store.json'
    throw new StoreError('FORMAT_UNKNOWN', `${path} is not a store: ${why}`, { path })
  }
  const identity: StoreIdentity = {
    formatVersion: directoryFormat,
    storeId: randomInt(65_536),
    uuid: randomUUID(),
    hashKey: randomBytes(hashKeyBytes).toString('hex'),
    createdAt: new Date().toISOString(),
  }
  await writeIdentity(path, identity, files)
  return identity
}

/** A full disk must not prevent a store from being opened. Without a UUID, daemons sign for any store. */
async function addUuid(
  path: string,
  identity: StoreIdentity,
  { files, log }: RecoverOptions,
): Promise<StoreIdentity> {
  const named = { ...identity, uuid: randomUUID() }
  try {
    await writeIdentity(path, named, files)
    return named
  } catch (err) {
    log.warn({ err }, 'store.json could not get a UUID; the next start tries again')
    return identity
  }
}

/** Atomic. Throws the errors of the disk. */
export async function writeRetention(
  path: string,
  { files, hashKey }: { files: DiskFiles; hashKey: string },
  retention: Retention,
): Promise<void> {
  // If the disk has gone, its mount point must stay empty, and another store that is mounted there must stay as it is.
  const identity = JSON.parse(await fs.readFile(join(path, 'store.json'), 'utf8')) as StoreIdentity
  if (identity.hashKey !== hashKey) throw new Error(`${path} now contains another store`)
  await writeIdentity(path, { ...identity, retention }, files)
}

export async function writeIdentity(path: string, identity: StoreIdentity, files: DiskFiles): Promise<void> {
  const text = `${JSON.stringify(identity, undefined, 2)}\n`
  await replaceFile(files, { directory: path, path: join(path, 'store.json'), text })
}

/**
 * Makes the folders, denies other users access to everything, and empties `incoming/`, because nothing in there was ever acknowledged.
 * Removes leftover temporary files, except those of `kept`.
 */
export async function prepareFolders(path: string, files: DiskFiles, kept: readonly string[]): Promise<void> {
  const volumes = volumesDirectory(path)
  for (const folder of [volumes, incomingDirectory(path)]) {
    await fs.mkdir(folder, { recursive: true, mode: privateDirectoryMode })
    await closeToOthers(folder)
  }
  await closeToOthers(path)
  for (const name of await fs.readdir(path)) if (name.endsWith('.json')) await closeToOthers(join(path, name))
  for (const name of await fs.readdir(volumes)) {
    // The process that was writing it has died.
    if (name.endsWith('.tmp') && ![erasureLogName, removedBytesName, ...kept].includes(name))
      await files.remove(join(volumes, name))
    else await closeToOthers(join(volumes, name))
  }
  for (const name of await fs.readdir(incomingDirectory(path)))
    await files.remove(join(incomingDirectory(path), name))
  await files.syncDirectory(path)
}

/** Recovers every volume. Returns them in order of id, followed by the new ones with loss markers. */
export async function recoverVolumes(
  path: string,
  options: RecoverOptions,
): Promise<{ volumes: Volume[]; reports: RecoveryReport[] }> {
  const directory = volumesDirectory(path)
  const volumes: Volume[] = []
  const reports: RecoveryReport[] = []
  const entries = new Set((await fs.readdir(directory)).sort())
  const names = [...entries].filter((name) => volumeFilePattern.test(name))
  const losses = new LossRecorder({ ...options, path, directory })
  const window = names.length > 1 ? sharedWindow() : undefined
  try {
    for (const name of entries) {
      const volumeId = Number.parseInt(name, 10)
      if (!indexFilePattern.test(name) || entries.has(volumeFileName(volumeId))) continue
      // A listing is no snapshot, and a running store adds volumes.
      if (!existsSync(join(directory, volumeFileName(volumeId))))
        await recoverFromLog(directory, volumeId, losses, options)
    }
    for (const name of names) {
      const { size } = await fs.stat(join(directory, name))
      const isLost =
        size < superblockBytes &&
        (await recoverFromLog(directory, Number.parseInt(name, 10), losses, options))
      if (isLost || (size <= superblockBytes && (await isUnborn(directory, name)))) {
        if (options.writable) await options.files.remove(join(directory, name))
        continue
      }
      const { volume, report } = await recoverVolume(join(directory, name), { ...options, window, losses })
      volumes.push(volume)
      reports.push(report)
    }
  } catch (error) {
    for (const each of [losses, ...volumes]) await each.close()
    throw error
  }
  return { volumes: [...volumes, ...losses.volumes], reports }
}

/** For a volume of which nothing is left: turns its index log into loss markers. Returns false if no log lists a needle. */
async function recoverFromLog(
  directory: string,
  volumeId: number,
  losses: LossRecorder,
  { files, writable }: RecoverOptions,
): Promise<boolean> {
  const indexPath = join(directory, indexFileName(volumeId))
  const file = await files.open(indexPath, 'r').catch(ifMissing)
  if (file === undefined) return false
  try {
    const { superblock } = await IndexLogReader.open(file)
    if (superblock !== undefined && superblock.volumeId !== volumeId) return false
    const needles = await losses.preserve({
      superblock: superblock ?? { volumeId, storeId: 0 },
      listed: salvageRecords(file, superblock?.format ?? 2, await file.size()),
      damage: [],
      broken: [],
      endBytes: 0,
      sealedAtBytes: await readSeal(join(directory, sealFileName(volumeId))),
    })
    // The log is then the only sign that the volume existed.
    if (needles === 0) return false
  } finally {
    await file.close()
  }
  if (!writable) return true
  await files.remove(indexPath)
  await files.syncDirectory(directory)
  return true
}

/** Whether the creation of a volume was interrupted. Such a volume has no superblock, no needle and no index log. */
export async function isUnborn(directory: string, name: string): Promise<boolean> {
  const path = join(directory, name)
  const { size } = await fs.stat(path)
  if (size > superblockBytes) return false
  const indexed = await fs
    .stat(join(directory, indexFileName(Number.parseInt(name, 10))))
    .catch(() => undefined)
  return indexed === undefined && decodeSuperblock(await fs.readFile(path)) === undefined
}
