// Recovers the volumes of a store, and makes both passes over their index logs.
import { LocationIndex } from '../engine/key-map/location-index.js'
import { recoverVolumes } from '../engine/recovery/open-directory.js'
import type { RecoverOptions, RecoveryReport } from '../engine/recovery/recover-volume.js'
import type { VolumeSet } from '../engine/volume/volume-set.js'
import { OpeningScan, type OpeningScanOptions, type ScanResult } from './opening-scan.js'

/** What another thread has found in the directory, which it has only read. */
export interface ThreadScan {
  readonly result: ScanResult
  /** See contentsOf(). */
  readonly contents: string
  readonly verifiedLogs: RecoverOptions['verifiedLogs']
}

export interface VolumeScanOptions extends RecoverOptions {
  readonly path: string
  /** Undefined if the key map is no table. */
  readonly scanOptions: OpeningScanOptions | undefined
  /** It replaces the passes, if recovery arrives at the same volumes. */
  readonly threadScan?: ThreadScan | undefined
}

/** `volumes` must be empty. Throws the errors of recoverVolumes(). */
export async function scanVolumes(
  volumes: VolumeSet,
  { path, scanOptions, threadScan, ...options }: VolumeScanOptions,
): Promise<{ scan: OpeningScan | undefined; reports: readonly RecoveryReport[] }> {
  let scan = scanOptions && new OpeningScan(scanOptions)
  const reading = threadScan ? { verifiedLogs: threadScan.verifiedLogs } : { visit: scan?.visit }
  const { volumes: recovered, reports } = await recoverVolumes(path, { ...options, ...reading })
  volumes.adopt(recovered)
  if (scan === undefined || scanOptions === undefined) return { scan, reports }
  if (threadScan !== undefined && threadScan.contents === contentsOf(volumes)) {
    scan.adopt(threadScan.result, volumes)
    return { scan, reports }
  }
  scanOptions.progress.noteDone(0)
  const { recordCount } = new LocationIndex(volumes)
  // The scan may have records of a log that recovery has rejected afterwards.
  if (scan.records !== recordCount || reports.some((each) => each.indexRewritten)) {
    await scan.keyMap.close()
    scan = new OpeningScan(scanOptions, recordCount)
    await volumes.forEachRecord(scan.visit, undefined, () => scanOptions.progress.report())
  }
  await scan.finish(volumes)
  return { scan, reports }
}

/** Two recoveries of one directory can differ, for example if the disk fails a read in one of them. This text then differs too. */
export function contentsOf(volumes: VolumeSet): string {
  return volumes
    .all()
    .map(({ id, file, index, damagedBytes }) => [id, file.committedBytes, index.recordCount, damagedBytes])
    .join(' ')
}
