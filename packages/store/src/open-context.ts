// Opens the components of a store in order: the lock, the identity, the recovered volumes, the key map.
import { hasPeriod } from '@backpack/protocol'
import {
  type Ballast,
  isDiskFull,
  privateDirectoryMode,
  type ProcessLock,
  Jobs,
  makeDirectory,
} from '@backpack/system'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Tombstones } from './replication/digest/tombstones.js'
import { ballastOf, withBallast } from './engine/disk/ballast-files.js'
import { DirectoryLock } from './engine/disk/directory-lock.js'
import { warnOfSmallDisk } from './engine/disk/space-guard.js'
import { hasSchedule, type LoadedVolumes, loadVolumes } from './opening/load-volumes.js'
import { readCleanStop } from './opening/clean-stop.js'
import { StoreClock } from './engine/store-clock.js'
import { StoreRetention } from './engine/store-retention.js'
import { Lineage } from './replication/epochs/lineage.js'
import { statVolumeFiles } from './replication/epochs/volume-files.js'
import { WrittenBytes } from './replication/epochs/written-bytes.js'
import { HistoryBounds } from './replication/history-bounds.js'
import { refuseForeignFiles } from './engine/new-directory.js'
import { type ResolvedOptions, resolveOptions, type StoreOptions } from './engine/options.js'
import {
  prepareFolders,
  readIdentity,
  volumesDirectory,
  writeRetention,
} from './engine/recovery/open-directory.js'
import { migrateDirectory } from './engine/recovery/migrate-directory.js'
import { DamagedNeedles } from './engine/volume/damaged-needles.js'
import { startErasureLog } from './engine/volume/erasure-log.js'
import { addRemovedBytes, beginRemovedBytes, readRemovedBytes } from './engine/volume/removed-bytes.js'
import { VolumeSet } from './engine/volume/volume-set.js'
import { StoreDisk, testBuffer } from './engine/disk/store-disk.js'

export interface StoreContext extends LoadedVolumes {
  readonly options: ResolvedOptions
  readonly storeId: number
  readonly uuid: string | undefined
  readonly lock: ProcessLock | undefined
  readonly ballast: Ballast
  readonly disk: StoreDisk
  readonly volumes: VolumeSet
  readonly tombstones: Tombstones
  readonly lineage: Lineage
  readonly written: WrittenBytes
  readonly history: HistoryBounds
  readonly clock: StoreClock
  readonly retention: StoreRetention
  readonly jobs: Jobs
}

/** Throws the errors of Store.open(). After an error, everything that was opened is closed again. */
export async function openContext(given: StoreOptions): Promise<StoreContext> {
  const options = resolveOptions(given)
  const ballast = ballastOf(options.path)
  // A command that opens the directory of a daemon uses its ballast, too.
  const hasBallast = options.ballast || ballast.sizeBytes > 0
  const disk = new StoreDisk(options)
  const files = hasBallast ? withBallast(disk.files, options.path, ballast) : disk.files
  try {
    return await openComponents({ ...options, files }, ballast, disk)
  } catch (error) {
    await disk.close()
    // Node names no path in the error of a write.
    if (isDiskFull(error)) (error as NodeJS.ErrnoException).path ??= options.path
    throw error
  }
}

async function openComponents(
  options: ResolvedOptions,
  ballast: Ballast,
  disk: StoreDisk,
): Promise<StoreContext> {
  const { path, files, log } = options
  const writable = !options.readOnly
  if (writable) await refuseForeignFiles(path)
  if (writable) await makeDirectory(path, privateDirectoryMode, files)
  const lock = writable ? await ballast.retry(() => DirectoryLock.take(path)) : undefined
  try {
    const directory = volumesDirectory(path)
    const volumeFiles = await statVolumeFiles(directory)
    const isNew = !existsSync(join(path, 'store.json'))
    const identity = await readIdentity(path, { files, writable, log })
    const cleanStop = hasSchedule(options) ? readCleanStop(options) : undefined
    if (writable) {
      await prepareFolders(path, files, await migrateDirectory(identity, options))
      await warnOfSmallDisk(files, path, options)
      if (options.countsWrites === true) await beginRemovedBytes(options)
    }
    const { storeId, uuid } = identity
    const damaged = DamagedNeedles.open({ files, path, writable, log })
    const { volumeBytesMax, standalone } = options
    const tombstones = new Tombstones({ files, path, standalone, log })
    const beforeRemoval = (bytes: number) => addRemovedBytes(options, bytes, 'compacted')
    const volumes = new VolumeSet({ files, directory, storeId, volumeBytesMax, damaged, beforeRemoval })
    let loaded: LoadedVolumes | undefined
    try {
      loaded = await loadVolumes({ options, hashKey: identity.hashKey, volumes, volumeFiles, cleanStop })
      disk.testRead = () => volumes.readAnywhere(testBuffer)
      const lineage = await Lineage.open({ files, path, log, volumes, volumeFiles, standalone, writable })
      const written = new WrittenBytes(volumes, readRemovedBytes(options))
      const jobs = new Jobs(log)
      const retention = new StoreRetention({
        own: options,
        saved: identity.retention,
        isInCluster: !standalone && (identity.retention !== undefined || lineage.report().node !== undefined),
        save: (setting) => writeRetention(path, { files, hashKey: identity.hashKey }, setting),
      })
      // Loading the key map has found the highest version.
      const clock = new StoreClock({
        files,
        path,
        log,
        standalone,
        writable,
        jobs,
        lastWriteMs: volumes.highestVersionMs || undefined,
        hasPeriod: () => hasPeriod(retention),
      })
      const bounded = { files, path, log, volumes, volumeFiles, clock, writable, isNew }
      const history = await HistoryBounds.open(bounded).catch(async (error: unknown) => {
        await clock.close()
        throw error
      })
      if (writable) await startErasureLog({ files, directory, log })
      return {
        options,
        storeId,
        uuid,
        lock,
        ballast,
        disk,
        volumes,
        tombstones,
        lineage,
        written,
        history,
        clock,
        retention,
        jobs,
        ...loaded,
      }
    } catch (error) {
      await loaded?.keyMap.close()
      await volumes.close()
      throw error
    }
  } catch (error) {
    await lock?.release()
    throw error
  }
}
