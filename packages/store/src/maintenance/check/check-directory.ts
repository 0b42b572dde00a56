// The read-only checker. It checks every volume of a data directory, whether a daemon runs there or not.
import { ifMissing } from '@backpack/system'
import { existsSync } from 'node:fs'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { DirectoryLock } from '../../engine/disk/directory-lock.js'
import { type DiskFiles, nodeDiskFiles } from '../../engine/disk/disk-files.js'
import { StoreError } from '../../errors.js'
import { isUnborn, readIdentity, volumesDirectory } from '../../engine/recovery/open-directory.js'
import {
  indexFileName,
  indexFilePattern,
  volumeFileName,
  volumeFilePattern,
} from '../../engine/volume/volume-file.js'
import type { CheckReport, VolumeReport } from './check-report.js'
import { checkVolume } from './check-volume.js'

export interface CheckOptions {
  /** Called often, with the number of bytes that were checked so far and the number of all bytes. */
  readonly onProgress?: (doneBytes: number, totalBytes: number) => void
  /** Called with the name and the kind of every needle. */
  readonly onName?: (name: Buffer, kind: number) => void
  readonly signal?: AbortSignal
  readonly files?: DiskFiles
}

const silentLog = { info() {}, warn() {}, error() {} }

/**
 * Reads every needle of every volume, verifies it, and compares the index logs with the volumes. It takes no lock and changes
 * nothing. Damage is reported, not thrown. Throws FORMAT_UNKNOWN if `directory` is not a store, and the reason of the signal.
 */
export async function checkDirectory(directory: string, options: CheckOptions = {}): Promise<CheckReport> {
  const { files = nodeDiskFiles, signal, onProgress } = options
  const identity = await readIdentity(directory, { files, writable: false, log: silentLog })
  const ownerPid = DirectoryLock.ownerOf(directory)
  const { volumes: found, problems } = await findVolumes(directory)
  const volumes: VolumeReport[] = []
  const totalBytes = found.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  let doneBytes = 0
  for (const { path, sizeBytes } of found) {
    signal?.throwIfAborted()
    try {
      const report = await checkVolume(path, {
        files,
        signal,
        onName: options.onName,
        owned: ownerPid !== undefined,
        onProgress: (bytes) => onProgress?.(doneBytes + bytes, totalBytes),
      })
      volumes.push(report)
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      problems.push(error.message)
    }
    doneBytes += sizeBytes
    onProgress?.(doneBytes, totalBytes)
  }
  const clean = problems.length === 0 && volumes.every((volume) => volume.problems.length === 0)
  return { directory, storeId: identity.storeId, ownerPid, volumes, problems, clean }
}

/** Finds the volumes in order of id. A log without its volume is a problem, because a volume is always made before its log. */
async function findVolumes(
  directory: string,
): Promise<{ volumes: { path: string; sizeBytes: number }[]; problems: string[] }> {
  const folder = volumesDirectory(directory)
  const names = await fs.readdir(folder).catch(ifMissing)
  if (names === undefined) return { volumes: [], problems: ['the folder volumes/ is missing'] }
  names.sort()
  const volumes: { path: string; sizeBytes: number }[] = []
  const problems: string[] = []
  for (const name of names) {
    const path = join(folder, name)
    if (indexFilePattern.test(name)) {
      const volumeId = Number.parseInt(name, 10)
      const volume = volumeFileName(volumeId)
      // The volume may be new: the listing is not a snapshot, and a running daemon adds volumes.
      if (names.includes(volume) || existsSync(join(folder, volume))) continue
      problems.push(`${volume} is missing, though ${indexFileName(volumeId)} exists`)
    } else if (volumeFilePattern.test(name) && !(await isUnborn(folder, name))) {
      volumes.push({ path, sizeBytes: (await fs.stat(path)).size })
    }
  }
  return { volumes, problems }
}
