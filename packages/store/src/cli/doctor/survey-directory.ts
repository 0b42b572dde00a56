// Finds out what is at a path: a store, an empty directory, or nothing yet. Every check begins with it.
import fs from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { DirectoryLock } from '../../engine/disk/directory-lock.js'
import { volumesDirectory } from '../../engine/recovery/open-directory.js'
import { nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { IndexCursor } from '../../engine/volume/index-format.js'
import { IndexLogReader } from '../../engine/volume/index-log-reader.js'
import { indexFilePattern, volumeFilePattern } from '../../engine/volume/volume-file.js'

/** New blobs go to four volumes at a time: one for small blobs and three for large ones. */
const logsRead = 4

export interface FileOfStore {
  readonly path: string
  readonly sizeBytes: number
  readonly changedAtMs: number
}

export interface DirectorySurvey {
  readonly directory: string
  readonly exists: boolean
  /** The directory, or the nearest one above it that exists. A new store gets the disk and the permissions of that one. */
  readonly nearest: string
  /** A file where a directory would have to be. */
  readonly fileInTheWay: string | undefined
  /** The process that writes to the directory. */
  readonly ownerPid: number | undefined
  readonly volumes: readonly FileOfStore[]
  readonly indexLogs: readonly FileOfStore[]
}

export interface PhotoSurvey {
  /**
   * Includes those that were deleted or overwritten. If there are more logs than are read, the rest is estimated from the sizes of the
   * others.
   */
  readonly photos: number
  /** Undefined if there are none. */
  readonly newestAtMs: number | undefined
}

/** Leaves out what it may not read: checkOwnership() reports that. */
export async function surveyDirectory(given: string): Promise<DirectorySurvey> {
  const directory = resolve(given)
  const { nearest, fileInTheWay } = await nearestDirectory(directory)
  const exists = nearest === directory
  const files = exists ? await filesIn(volumesDirectory(directory)) : []
  return {
    directory,
    exists,
    nearest,
    fileInTheWay,
    ownerPid: exists ? ownerOf(directory) : undefined,
    volumes: files.filter(({ path }) => volumeFilePattern.test(basename(path))),
    indexLogs: files.filter(({ path }) => indexFilePattern.test(basename(path))),
  }
}

async function nearestDirectory(
  path: string,
  fileInTheWay?: string,
): Promise<Pick<DirectorySurvey, 'nearest' | 'fileInTheWay'>> {
  const found = await fs.stat(path).catch(() => undefined)
  const parent = dirname(path)
  if (found?.isDirectory() === true || parent === path) return { nearest: path, fileInTheWay }
  return nearestDirectory(parent, found === undefined ? fileInTheWay : path)
}

function ownerOf(directory: string): number | undefined {
  try {
    return DirectoryLock.ownerOf(directory)
  } catch {
    return undefined
  }
}

async function filesIn(folder: string): Promise<FileOfStore[]> {
  const names = await fs.readdir(folder).catch(() => [])
  const files: FileOfStore[] = []
  for (const name of names) {
    const path = join(folder, name)
    // A running store may remove a file meanwhile.
    const found = await fs.stat(path).catch(() => undefined)
    if (found?.isFile() === true) files.push({ path, sizeBytes: found.size, changedAtMs: found.mtimeMs })
  }
  return files
}

/**
 * How many photos a store has, and when the newest one was stored. It reads only a few index logs, because all of them can
 * have many gigabytes: those that changed last, and those of the newest volumes, since logs are flushed together and in any order.
 */
export async function surveyPhotos({ indexLogs }: Pick<DirectorySurvey, 'indexLogs'>): Promise<PhotoSurvey> {
  const byTime = indexLogs.toSorted((one, other) => other.changedAtMs - one.changedAtMs)
  const byNumber = indexLogs.toSorted((one, other) => (one.path < other.path ? 1 : -1))
  const read = [...new Set([...byTime.slice(0, logsRead), ...byNumber.slice(0, logsRead)])]
  let records = 0
  let newestAtMs = 0
  for (const log of read) {
    await forEachRecord(log, (cursor) => {
      if (cursor.damage) return
      records++
      newestAtMs = Math.max(newestAtMs, cursor.versionMs)
    })
  }
  const scale = records === 0 ? 0 : bytesOf(indexLogs) / bytesOf(read)
  return { photos: Math.ceil(records * scale), newestAtMs: records === 0 ? undefined : newestAtMs }
}

async function forEachRecord({ path }: FileOfStore, visit: (cursor: IndexCursor) => void): Promise<void> {
  const file = await nodeDiskFiles.open(path, 'r').catch(() => undefined)
  if (file === undefined) return
  try {
    const reader = await IndexLogReader.open(file)
    const cursor = new IndexCursor()
    for (let chunk = await reader.nextBlocks(); chunk !== undefined; chunk = await reader.nextBlocks()) {
      cursor.visitAll(chunk, visit)
    }
  } finally {
    await file.close()
  }
}

export function bytesOf(files: readonly FileOfStore[]): number {
  return files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}
