// Recovers the volumes of a store, and computes from their index logs what the store keeps in memory.
import type { BucketSizes } from '../engine/bucket-sizes.js'
import { createKeyMap } from '../engine/key-map/create-key-map.js'
import type { KeyMap } from '../engine/key-map/key-map.js'
import { LocationIndex } from '../engine/key-map/location-index.js'
import type { ResolvedOptions } from '../engine/options.js'
import { OpeningProgress } from '../engine/opening-progress.js'
import type { RecoveryReport } from '../engine/recovery/recover-volume.js'
import { StoreClock } from '../engine/store-clock.js'
import type { VolumeSet } from '../engine/volume/volume-set.js'
import { type CleanStop, type FullScanSchedule, resume } from './clean-stop.js'
import { scanInThread } from './scan-in-thread.js'
import { scanVolumes } from './scan-volumes.js'
import type { VolumeFiles } from '../replication/epochs/volume-files.js'
import { sumsFromMs, type VersionSums } from '../replication/version-sums.js'

export interface LoadContext {
  readonly options: ResolvedOptions
  readonly hashKey: string
  /** It is empty, and gets the volumes. The caller closes it, also after an error. */
  readonly volumes: VolumeSet
  readonly volumeFiles: VolumeFiles
  readonly cleanStop: CleanStop | undefined
}

export interface LoadedVolumes {
  readonly keyMap: KeyMap
  readonly reports: readonly RecoveryReport[]
  /** Undefined if a scan must compute them. */
  readonly sums?: VersionSums | undefined
  /** Undefined with a key map in Redis. */
  readonly bucketSizes?: BucketSizes | undefined
  /** These two are set only if the store is as its last run left it at a clean stop. */
  readonly fullScan?: FullScanSchedule | undefined
  readonly resumedSum?: string | undefined
}

/** Throws the errors of recoverVolume() and createKeyMap(). */
export async function loadVolumes(context: LoadContext): Promise<LoadedVolumes> {
  const { options, hashKey, volumes, cleanStop } = context
  const { path, files, log, readOnly, standalone } = options
  const progress = await OpeningProgress.open(volumes.directory, options.onOpening)
  const isSound = volumes.damaged.notedCount === 0
  const scanOptions = {
    hashKey,
    hashBits: options.hashBits,
    progress,
    sumsFromMs:
      isSound && !readOnly && !standalone ? sumsFromMs(StoreClock.passedAtStartMs(options)) : undefined,
    sumsAllNames: cleanStop !== undefined,
  }
  const isTable = options.keyMap.kind === 'table'
  const { scan, reports } = await scanVolumes(volumes, {
    path,
    files,
    writable: !readOnly,
    log,
    progress,
    scanOptions: isTable ? scanOptions : undefined,
    threadScan: isTable ? await scanInThread(options, scanOptions) : undefined,
  })
  const source = new LocationIndex(volumes, progress)
  const keyMap = scan?.keyMap ?? (await createKeyMap({ options, hashKey, source }))
  progress.finish()
  if (isSound && hasSchedule(options)) scan?.measure(volumes)
  const isUntouched =
    isSound &&
    volumes.markersNoted === 0 &&
    reports.every((each) => !each.indexRewritten && each.adopted + each.tornBytes === 0)
  const resumed = isUntouched && cleanStop !== undefined ? resume(cleanStop, context) : undefined
  // The clock of a new store may not be set yet, and its scan costs nothing.
  const sums = source.recordCount === 0 ? undefined : scan?.bucketSums
  return {
    keyMap,
    reports,
    sums,
    bucketSizes: scan?.bucketSizes,
    fullScan: resumed?.fullScan,
    resumedSum: resumed && scan?.sumOfAllNames(),
  }
}

/** Whether the store compacts or scrubs in the background. */
export function hasSchedule({
  readOnly,
  maintenance,
  compactGarbageRatio,
  scrubDays,
}: ResolvedOptions): boolean {
  return !readOnly && maintenance && (compactGarbageRatio !== undefined || scrubDays !== undefined)
}
